"""The identity and output of a simulated process, and the ways out of the simulation, which are closed."""

import _posixsubprocess
import atexit
import faulthandler
import io
import os
import platform
import signal
import sys
import threading
from collections.abc import Callable
from typing import Any

from . import host, patch, scheduler, snapshot, stacks

_PROCESSORS = 2  # pools are sized by this number, so it must not depend on the computer

# Audit events come from C, so they also catch code that bypasses the patched modules.
_ESCAPES = {
    **dict.fromkeys(
        ("subprocess.Popen", "os.system", "os.fork", "os.forkpty", "os.exec", "os.posix_spawn"), "a subprocess"
    ),
    **dict.fromkeys(("socket.connect", "socket.bind", "socket.sendto", "socket.sendmsg"), "a native socket"),
    **dict.fromkeys(
        ("socket.getaddrinfo", "socket.gethostbyname", "socket.gethostbyaddr", "socket.getnameinfo"), "a DNS query"
    ),
    **dict.fromkeys(("os.kill", "os.killpg"), "a signal"),
    "ctypes.dlopen": "a native library",
}


class _Output(io.BytesIO):
    """The standard output and error of whichever machine is running."""

    name = "<stdout>"

    def write(self, data: Any) -> int:
        machine = scheduler.machine
        if machine.traced and not machine.ended:
            *lines, rest = (machine.output + data).split(b"\n")
            machine.output = rest[: host.MAX_OUTPUT]
            for line in lines:
                host.log(line)
        return len(data)

    def fileno(self) -> int:
        """The guest's own output, which is shown only if it dies."""
        return 1

    def close(self) -> None:
        """Does nothing: other machines still need it."""


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event in _ESCAPES:
        stacks.unsupported(f"{_ESCAPES[event]} ({event})")
    elif event in {"object.__setattr__", "object.__delattr__"}:  # a second hook would slow down every event
        snapshot.before_assignment(*arguments)


def _refusing(what: str) -> Callable[..., None]:
    return lambda *_: stacks.unsupported(what)


def install() -> None:
    faulthandler.enable(2, all_threads=False)
    system = os.uname()
    output = io.TextIOWrapper(_Output(), "utf-8", "backslashreplace", write_through=True)
    no_input = open(os.devnull)  # noqa: SIM115 - open for the life of the process
    patch(sys, stdin=no_input, stdout=output, stderr=output, unraisablehook=lambda _: None)
    patch(
        os,
        getpid=lambda: scheduler.machine.pid,
        getppid=lambda: 1,
        cpu_count=lambda: _PROCESSORS,
        process_cpu_count=lambda: _PROCESSORS,
        sched_getaffinity=lambda _: set(range(_PROCESSORS)),
        uname=lambda: os.uname_result((system[0], scheduler.machine.hostname, *system[2:])),
        _exit=lambda code: stacks.stop("abort 0 exit", f"os._exit({code})"),
    )
    patch(platform, uname=lambda: platform.uname_result(*os.uname()))
    patch(platform.uname_result, processor=system.machine)  # the original asks a subprocess
    patch(atexit, register=lambda function, *_, **__: function)  # machines crash; they never exit
    patch(signal, signal=lambda *_: signal.SIG_DFL, set_wakeup_fd=lambda *_, **__: -1)
    patch(signal, alarm=_refusing("signal.alarm"), setitimer=_refusing("signal.setitimer"))
    patch(threading, _shutdown=_refusing("threading._shutdown"))  # it would wait for the shim's own threads
    patch(_posixsubprocess, fork_exec=_refusing("a subprocess"))
    sys.addaudithook(_audit)
