"""Runs kazoo's own tests against `quorumscope serve`: python kazoo_suite.py QUORUMSCOPE PROTOCOL [PYTEST OPTION ...]

kazoo's harness starts a cluster of its own. This file gives it the simulated ensemble instead, whose servers it stops
and starts through the console. At the end, the recording must replay to the same state with no violation.
"""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

import kazoo.testing.harness
import kazoo.tests
import pytest

RECIPES = "barrier counter election lease lock partitioner party queue watchers".split()
CLIENT = "TestClient TestClientTransactions TestAuthentication".split()
EXPECTED = 186


class Server:
    running = True

    def __init__(self, process, name, address):
        self.process, self.name, self.address = process, name, address

    def tell(self, line):
        print(line, file=self.process.stdin, flush=True)
        answer = next(it for it in self.process.stdout if it.startswith(("ok:", "error:")))
        assert answer.startswith("ok:"), answer

    def stop(self):
        self.tell(f"crash {self.name}")
        self.running = False

    def run(self):
        if not self.running:
            self.tell(f"restart {self.name}")
            self.tell(f"until {self.name} serving")
            self.running = True


class Cluster(list):
    def start(self):
        for server in self:
            server.run()

    def terminate(self):
        pass

    def get_logs(self):
        return []


class Count:
    passed = 0

    def pytest_runtest_logreport(self, report):
        self.passed += report.when == "call" and report.passed


def main(program, protocol, *options):
    tests = Path(kazoo.tests.__file__).parent
    chosen = [f"{tests}/test_{name}.py" for name in RECIPES]
    chosen += [f"{tests}/test_client.py::{name}" for name in CLIENT]
    count = Count()
    with tempfile.TemporaryDirectory() as folder:
        recording = os.path.join(folder, "kazoo.scope")
        serve = [program, "serve", "--port", "0", "--protocol", protocol, "--console", "--save", recording]
        with subprocess.Popen(serve, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
            addresses = process.stdout.readline().split()[-1].split(",")
            cluster = Cluster(Server(process, f"S{n}", address) for n, address in enumerate(addresses, 1))
            kazoo.testing.harness.get_global_cluster = lambda: cluster
            failed = pytest.main(["-q", "-p", "no:cacheprovider", "--rootdir", folder, *options, *chosen], [count])
            process.communicate()
        replay = subprocess.run([program, "run", "--state", recording], stdout=subprocess.DEVNULL)
    print(f"{protocol}: test result: {count.passed} passed; {0 if options else EXPECTED - count.passed} failed")
    return bool(failed or process.returncode or replay.returncode or not options and count.passed != EXPECTED)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
