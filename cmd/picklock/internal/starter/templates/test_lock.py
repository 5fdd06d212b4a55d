"""Runs picklock's suite on lock.py, and fails with the defects that it finds."""

import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

import pytest


def test_lock(capfd: pytest.CaptureFixture[str]) -> None:
    picklock = shutil.which("picklock", path=sysconfig.get_path("scripts")) or "picklock"
    command = [picklock, "run", "--in", "lock.py", "--runtime", sys.executable]
    with capfd.disabled():  # progress and errors appear at once
        print(flush=True)
        run = subprocess.run(command, cwd=Path(__file__).parent, stdout=subprocess.PIPE, text=True, check=False)
    if run.returncode != 0:
        pytest.fail(f"picklock exited with code {run.returncode}\n{run.stdout}", pytrace=False)
    print(run.stdout)
    with capfd.disabled():  # pytest would hide what the pass rests on
        print(*(line for line in run.stdout.splitlines() if line.startswith("condition")), sep="\n")
