"""zkCli and Curator's LeaderLatch, from Debian, survive a crashed leader: python java_suite.py QUORUMSCOPE"""

import contextlib
import subprocess
import sys
import threading
from pathlib import Path

from ensemble import PROTOCOLS, serve

JARS = "zookeeper zookeeper-jute curator-client curator-framework curator-recipes guava slf4j-api slf4j-nop commons-cli"
CLASSPATH = ":".join(f"/usr/share/java/{jar}.jar" for jar in JARS.split())


@contextlib.contextmanager
def java(*arguments):
    """Starts a Java program. Yields a function that types a line, if there is one, and waits for a text."""
    pipes = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    with subprocess.Popen(["java", "-cp", CLASSPATH, *arguments], **pipes) as process:

        def ask(line, answer):
            if line:
                print(line, file=process.stdin, flush=True)
            printed = ""
            while answer not in printed:
                more = process.stdout.readline()
                assert more, f"no {answer!r} after {line!r}:\n{printed}"
                printed += more

        watchdog = threading.Timer(120, process.kill)
        watchdog.start()
        try:
            yield ask
        finally:
            watchdog.cancel()
            process.kill()


def zkcli(ensemble):
    with java("org.apache.zookeeper.ZooKeeperMain", "-server", ensemble.hosts) as ask:
        ask("create -e /mine before", "Created /mine")
        ask("get -w /mine", "before")
        ensemble.run("crash leader")
        ask(None, "state:Disconnected")
        ask(None, "state:SyncConnected")
        # The session, its ephemeral znode and its watch have survived.
        ask("set /mine after", "type:NodeDataChanged path:/mine")
        ask("get /mine", "after")
        ensemble.run("expect znode /mine = after")


def leader_latch(ensemble):
    with java(str(Path(__file__).with_name("Latch.java")), ensemble.hosts) as ask:
        ask("await 0", "done")
        ensemble.run("crash leader")
        ensemble.run("until not client A connected")
        ensemble.run("until client A idle and client B idle for 1s within 60s")
        ask("await 0", "done")
        ask("close 0", "done")
        ask("await 1", "done")


if __name__ == "__main__":
    for protocol in PROTOCOLS:
        for test in [zkcli, leader_latch]:
            with serve(sys.argv[1], protocol) as ensemble:
                test(ensemble)
            print(f"{test.__name__} under {protocol}: test result: 1 passed; 0 failed")
