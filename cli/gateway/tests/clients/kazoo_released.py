"""A client that was written for release 0.1.4 still gets its answers: python kazoo_released.py QUORUMSCOPE"""

import json
import subprocess
import sys
from pathlib import Path

SAMPLES = Path(__file__).resolve().parents[4] / "tests/released/b96f713a/serve"

for options in [[], [SAMPLES / "recording.scope", "--again"]]:
    command = [sys.executable, "-B", SAMPLES / "client.py", sys.argv[1], *options]
    result = subprocess.run(command, capture_output=True, text=True, timeout=120)
    assert result.returncode == 0, result.stderr
    assert json.loads(result.stdout) == json.loads((SAMPLES / "answers.json").read_text()), result.stdout
print("the released client, in a new run and with --again: test result: 2 passed; 0 failed")
