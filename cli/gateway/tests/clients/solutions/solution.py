"""A correct leader election for the chapter's exercise. A second argument puts one mistake back in.

    python solution.py HOSTS [unsorted|lost-reply|lost-session]
"""

import sys
import time
import uuid
from threading import Event

from kazoo.client import KazooClient
from kazoo.retry import KazooRetry

HOSTS, MISTAKE = (*sys.argv[1:], None)[:2]
PREFIX = f"{uuid.uuid4().hex}-n-"

FOREVER = KazooRetry(max_tries=-1, max_delay=0.5)
zk = KazooClient(HOSTS, timeout=4, connection_retry=FOREVER, command_retry=FOREVER)


def join():
    """Returns the name of this copy's znode, and creates the znode unless an earlier attempt has."""
    if MISTAKE != "lost-reply":
        zk.sync("/election")
        for name in zk.get_children("/election"):
            if name.startswith(PREFIX):
                return name
    return zk.create("/election/" + PREFIX, ephemeral=True, sequence=True).removeprefix("/election/")


def wait_for_turn(mine):
    """Returns whether `mine` has come first. It has not if it was deleted with its session."""
    while True:
        queue = zk.get_children("/election")
        if MISTAKE != "unsorted":
            queue.sort(key=lambda name: name[-10:])
        if mine not in queue or queue[0] == mine:
            return mine in queue
        changed = Event()
        if zk.exists("/election/" + queue[queue.index(mine) - 1], watch=lambda event: changed.set()):
            changed.wait()


def work(mine):
    """Writes only while `mine` exists, and returns whether it wrote."""
    write = zk.transaction()
    if MISTAKE != "lost-session":
        write.check("/election/" + mine, 0)
    write.set_data("/work", b"busy")
    return not any(isinstance(result, Exception) for result in write.commit())


zk.start()
zk.retry(zk.ensure_path, "/election")
zk.retry(zk.ensure_path, "/work")
while True:
    mine = zk.retry(join)
    if zk.retry(wait_for_turn, mine):
        while zk.retry(work, mine):
            time.sleep(0.5)
