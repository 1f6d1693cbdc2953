"""A first draft of a leader election. It works while nothing goes wrong, and it has three mistakes.

    pip install kazoo
    python election.py [HOSTS]
"""

import sys
import time
from threading import Event

from kazoo.client import KazooClient
from kazoo.retry import KazooRetry

HOSTS = sys.argv[1] if len(sys.argv) > 1 else "127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183"

# kazoo connects again by itself, and opens a new session when the old one has expired.
# zk.retry(call, ...) repeats a call until it gets an answer.
FOREVER = KazooRetry(max_tries=-1, max_delay=0.5)
zk = KazooClient(HOSTS, timeout=4, connection_retry=FOREVER, command_retry=FOREVER)


def join():
    """Creates the znode of this copy, and returns its name."""
    path = zk.retry(zk.create, "/election/number-", ephemeral=True, sequence=True)
    return path.removeprefix("/election/")


def wait_for_turn(mine):
    """Returns when no znode is ahead of `mine`."""
    while True:
        queue = zk.retry(zk.get_children, "/election")
        place = queue.index(mine)
        if place == 0:
            return
        print("I wait for", queue[place - 1])
        changed = Event()
        if zk.retry(zk.exists, "/election/" + queue[place - 1], watch=lambda event: changed.set()):
            changed.wait()


def lead():
    """Does the leader's work. The fault scripts look at /work to see whether this copy leads."""
    print("I lead.")
    while True:
        zk.retry(zk.set, "/work", b"busy")
        time.sleep(0.5)


zk.add_listener(lambda state: print("The connection is", state))
zk.start()
zk.retry(zk.ensure_path, "/election")
zk.retry(zk.ensure_path, "/work")
wait_for_turn(join())
lead()
