import subprocess
import sys
import sysconfig
from pathlib import Path


def test_job() -> None:
    picklock = Path(sysconfig.get_path("scripts"), "picklock")
    subprocess.run(
        [picklock, "run", "--in", "job.py", "--runtime", sys.executable], cwd=Path(__file__).parent, check=True
    )
