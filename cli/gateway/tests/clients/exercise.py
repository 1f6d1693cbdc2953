"""Runs programs against the fault scripts of the election exercise."""

import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

SOLUTIONS = Path(__file__).resolve().with_name("solutions")
EXERCISE = SOLUTIONS.parents[4] / "course/election"

# Each script, and what it reports of a program that has only this mistake.
NEVER_LEADS = 'not znode /work = "idle"` timed out'
LEADS_WRONGLY = '`expect znode /work = "idle"` failed'
EITHER = [NEVER_LEADS, LEADS_WRONGLY]
# Without sorting, a program leads too early or never. That depends on where its random name stands among the children.
SCRIPTS = {"unsorted": EITHER, "lost-reply": [NEVER_LEADS], "lost-session": [LEADS_WRONGLY]}
# The drafts have all three mistakes. The chapter says that they lead too early in the first script.
DRAFT = {"unsorted": [LEADS_WRONGLY], "lost-reply": EITHER, "lost-session": EITHER}


def failures(script, command, protocol):
    """Starts a program when the script asks for it, as a student does. Returns what the script reports."""
    serve = [sys.argv[1], "serve", EXERCISE / f"{script}.scope", "--port", "0", "--protocol", protocol]
    with subprocess.Popen(serve, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as server:
        hosts = server.stdout.readline().split()[-1]
        next(line for line in server.stdout if "Start your program" in line)
        command = [hosts if word == "HOSTS" else word for word in command]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as program:
            try:
                _, reported = server.communicate(timeout=90)
            finally:
                program.kill()
                server.kill()
    reported = [line for line in reported.splitlines() if f"{script}.scope:" in line]
    assert server.returncode == (1 if reported else 0), f"serve exits with {server.returncode}"
    return reported


def check(name, script, command, expected, protocol="zab"):
    """`expected` lists the reports that are right: one of them must be there, or none if the list is empty."""
    reported = failures(script, command, protocol)
    is_right = any(words in line for words in expected for line in reported[:1]) if expected else not reported
    assert is_right, f"{name} with {script}: {reported}"
    print(f"{name} with {script} under {protocol}: test result: 1 passed; 0 failed", flush=True)


def check_all(cases):
    # The runs mostly wait.
    with ThreadPoolExecutor(len(cases)) as pool:
        list(pool.map(lambda case: check(*case), cases))
