"""Runs kazoo's own tests against the simulated ensemble: python kazoo_suite.py QUORUMSCOPE

The tests mostly sleep, so each protocol's tests are dealt out to several processes, each with its own ensemble.
"""

import gc
import re
import subprocess
import sys
import types
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ensemble import PROTOCOLS, serve

RECIPES = "barrier counter election lease lock partitioner party queue watchers".split()
CLIENT = "TestClient TestClientTransactions TestAuthentication".split()
TESTS = 186
SHARES = 4
# These tests allow a thread at most a second, which a busy machine may not grant. Only they get a second try.
TIMED = {
    "TestAuthentication": "connect_auth",
    "TestClient": "exists_watch exists_watcher_exception",
    "KazooLockingQueueTests": "concurrent_execution consume holds_lock priority queue release",
    "KazooPartitionerTests": "connection_loss party_expansion party_of_two",
    "KazooPatientChildrenWatcherTests": "watch watch_iterations",
}


def is_timed(nodeid):
    """Takes an ID such as `test_queue.py::KazooLockingQueueTests::test_consume`."""
    return any(nodeid.endswith(f"::{group}::test_{name}") for group, names in TIMED.items() for name in names.split())


class Server:
    """A server as kazoo's harness wants it."""

    running = True

    def __init__(self, ensemble, name, address):
        self.ensemble, self.name, self.address = ensemble, name, address

    def stop(self):
        self.ensemble.run(f"crash {self.name}")
        self.running = False

    def run(self):
        if not self.running:
            self.ensemble.run(f"restart {self.name}")
            self.ensemble.run(f"until {self.name} serving")
            self.running = True


class Cluster(list):
    def start(self):
        for server in self:
            server.run()

    def terminate(self):
        pass

    def get_logs(self):
        return []


class Share:
    """Selects one process's tests, and in a second run those that have failed."""

    def __init__(self, number):
        self.number, self.failed = number, set()

    def pytest_collection_modifyitems(self, items):
        items[:] = [it for it in items[self.number :: SHARES] if not self.failed or it.nodeid in self.failed]

    def pytest_runtest_logreport(self, report):
        if report.failed:
            self.failed.add(report.nodeid)


def run_share(program, protocol, share):
    # The harness needs these only to make certificates for a cluster of its own.
    for name in ["OpenSSL", "jks"]:
        sys.modules[name] = types.ModuleType(name)
    import kazoo.client
    import kazoo.testing.harness
    import pytest

    tests = Path(kazoo.__file__).parent / "tests"
    chosen = [f"{tests}/test_{name}.py" for name in RECIPES]
    chosen += [f"{tests}/test_client.py::{name}" for name in CLIENT]
    with serve(program, protocol) as ensemble:
        addresses = enumerate(ensemble.hosts.split(","), 1)
        cluster = Cluster(Server(ensemble, f"S{number}", address) for number, address in addresses)
        kazoo.testing.harness.get_global_cluster = lambda: cluster
        options = ["-q", "--disable-warnings", "-p", "no:cacheprovider", "--rootdir", str(tests)]
        plugin = Share(int(share))
        code = pytest.main(options + chosen, [plugin])
        if plugin.failed and all(map(is_timed, plugin.failed)):
            print("second try:", *plugin.failed)
            code = pytest.main(options + chosen, [plugin])
        # Some tests leave a client behind, which would go on dialling ports that are no longer the ensemble's.
        for client in [it for it in gc.get_objects() if type(it) is kazoo.client.KazooClient]:
            client.stop()
    return code


def run_all(program):
    def start(job):
        command = [sys.executable, "-B", __file__, program, *map(str, job)]
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600)

    jobs = [(protocol, share) for protocol in PROTOCOLS for share in range(SHARES)]
    passed = dict.fromkeys(PROTOCOLS, 0)
    with ThreadPoolExecutor(len(jobs)) as pool:
        results = list(pool.map(start, jobs))
    for (protocol, _), result in zip(jobs, results):
        passed[protocol] += sum(map(int, re.findall(r"(\d+) passed", result.stdout)))
        if result.returncode or "second try:" in result.stdout:
            print(result.stdout)
    for protocol, count in passed.items():
        print(f"{protocol}: test result: {count} passed; {TESTS - count} failed")
    return any(result.returncode for result in results) or set(passed.values()) != {TESTS}


if __name__ == "__main__":
    sys.exit(run_all(sys.argv[1]) if len(sys.argv) == 2 else run_share(*sys.argv[1:]))
