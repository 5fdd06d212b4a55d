"""Prints which bugs of shop.py picklock and frontrun find, and the CPU time of each whole command.

Needs redis-server, picklock and frontrun (pip install frontrun==0.7.0 redis) in PATH.
"""

import os
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

import shop

HERE = Path(__file__).resolve().parent


def measure(command: list[str], bug: str, directory: str) -> tuple[subprocess.CompletedProcess[str], float]:
    before = os.times()
    done = subprocess.run(
        command, env=os.environ | {"BUG": bug}, cwd=directory, capture_output=True, text=True, timeout=600, check=False
    )
    after = os.times()
    return done, after.children_user + after.children_system - before.children_user - before.children_system


def compare(port: str, directory: str) -> None:
    hunt = ["picklock", "hunt", "--in", str(HERE / "job.py"), "--runtime", sys.executable, "--jobs=1", "--no-shrink"]
    for bug in shop.BUGS:
        ours, our_time = measure(hunt, bug, directory)
        peer, peer_time = measure(["frontrun", sys.executable, str(HERE / "peer.py"), port], bug, directory)
        if ours.returncode not in (0, 1) or peer.returncode:
            sys.exit(f"{bug}: a tool has failed:\n{ours.stdout}{ours.stderr}{peer.stderr}")
        found = ["found" if failed else "missed" for failed in (ours.returncode, "holds: False" in peer.stdout)]
        print(f"{bug:20} picklock {found[0]:6} {our_time:4.1f} s  frontrun {found[1]:6} {peer_time:4.1f} s", flush=True)


def main() -> None:
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = str(free.getsockname()[1])
    command = ["redis-server", "--bind", "127.0.0.1", "--port", port, "--save", ""]
    with (
        tempfile.TemporaryDirectory() as directory,
        subprocess.Popen(command, cwd=directory, stdout=subprocess.PIPE, text=True) as server,
    ):
        try:
            if not any("Ready to accept" in line for line in server.stdout or ()):
                sys.exit("redis-server did not start")
            compare(port, directory)
        finally:
            server.terminate()


if __name__ == "__main__":
    main()
