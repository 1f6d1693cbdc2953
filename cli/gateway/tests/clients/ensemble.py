"""Runs `quorumscope serve` on free ports for a test, and gives it lines of the language through its console."""

import contextlib
import os
import subprocess
import tempfile

PROTOCOLS = ["zab", "raft"]


class Ensemble:
    def __init__(self, process):
        self.process = process
        self.hosts = process.stdout.readline().split()[-1]

    def run(self, line):
        print(line, file=self.process.stdin, flush=True)
        answer = next(it for it in self.process.stdout if it.startswith(("ok:", "error:")))
        assert answer.startswith("ok:"), answer


@contextlib.contextmanager
def serve(program, protocol):
    """At the end, no invariant may be violated, and the recording must replay to the same state."""
    with tempfile.TemporaryDirectory() as folder:
        recording = os.path.join(folder, "run.scope")
        command = [program, "serve", "--port", "0", "--protocol", protocol, "--console", "--save", recording]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
            try:
                yield Ensemble(process)
            finally:
                process.communicate()
        assert process.returncode == 0, f"serve exits with {process.returncode}"
        subprocess.run([program, "run", "--state", recording], stdout=subprocess.DEVNULL, check=True)
