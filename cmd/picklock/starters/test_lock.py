"""Runs picklock's suite on lock.py, and fails with the defects that it finds."""

import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

import pytest


def test_lock():
    picklock = shutil.which("picklock", path=sysconfig.get_path("scripts")) or "picklock"
    command = [picklock, "run", "--in", "lock.py", "--runtime", sys.executable]
    run = subprocess.run(command, cwd=Path(__file__).parent, capture_output=True, text=True, check=False)
    if run.returncode != 0:
        pytest.fail(run.stdout or run.stderr, pytrace=False)
    print(run.stdout)
