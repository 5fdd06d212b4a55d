import subprocess
import sys
import sysconfig
from pathlib import Path

from django.test import SimpleTestCase


class BillingLockTest(SimpleTestCase):
    def test_job(self) -> None:
        picklock = Path(sysconfig.get_path("scripts"), "picklock")
        command = [str(picklock), "run", "--in", "job.py", "--runtime", sys.executable]
        run = subprocess.run(command, cwd=Path(__file__).parents[1], stdout=subprocess.PIPE, text=True, check=False)
        self.assertEqual(run.returncode, 0, run.stdout)
