"""Runs an adapter against real servers. examples/libraries/internal/contender describes the protocol."""

import os
import runpy
import sys
from types import SimpleNamespace


def say(*words: object) -> None:
    os.write(1, (" ".join(map(str, words)) + "\n").encode())  # one write, since several threads report


class Call:
    wait = None

    def __init__(self, number: str) -> None:
        self.number = number

    def lost(self) -> None:
        say("lost", self.number)


def main(file: str, name: str, servers: str, key: str) -> None:
    adapter = runpy.run_path(file)[name]
    host, port = servers.split(":")
    say("lease", int(adapter.lease * 1000))
    sys.stdin.readline()
    lock = adapter(SimpleNamespace(servers=servers, host=host, port=int(port), key=key, lease=adapter.lease))
    say("ok")
    for line in sys.stdin:
        command, number = line.split()
        try:
            if command == "lock":
                say("ok" if lock.lock(Call(number)) else "error taken")
            else:
                lock.unlock()
                say("ok")
        except Exception as error:
            say("error", repr(error))


if __name__ == "__main__":
    main(*sys.argv[1:])
