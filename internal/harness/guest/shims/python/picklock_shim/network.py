"""TCP client sockets, name resolution and readiness polling."""

from __future__ import annotations

import errno
import fcntl
import os
import select
import selectors
import socket
import weakref
from collections.abc import Callable, Iterable
from typing import Any

from . import host, patch, scheduler, stacks

sockets: scheduler.Local[weakref.WeakValueDictionary[int, Socket]] = scheduler.Local(weakref.WeakValueDictionary)

_ERRORS = {"refused": errno.ECONNREFUSED, "reset": errno.ECONNRESET, "timeout": errno.ETIMEDOUT}
_KEEP_IDLE = getattr(socket, "TCP_KEEPIDLE", None) or vars(socket)["TCP_KEEPALIVE"]
_PEEK, _DONT_WAIT, _WAIT_ALL = int(socket.MSG_PEEK), int(socket.MSG_DONTWAIT), int(socket.MSG_WAITALL)


def _check_address(address: tuple[object, object]) -> None:
    if not isinstance(address[0], str) or not isinstance(address[1], int):
        error = TypeError(f"connect() wants a host name and a port number, not {address!r}")
        if scheduler.machine.may_be_made_up(error):
            stacks.refuse(f"{error}; add app.skip for that call, or app.provide for the stub")
        raise error


def _error(number: int) -> OSError:
    return OSError(number, os.strerror(number))


class Socket:
    """Stands in for socket.socket."""

    family, type, proto = socket.AF_INET, socket.SOCK_STREAM, 0
    makefile = socket.socket.makefile

    def __init__(self, family: int = -1, type: int = -1, proto: int = -1, fileno: int | None = None) -> None:
        self._is_tcp = family != socket.AF_UNIX and type in (-1, socket.SOCK_STREAM) and fileno is None
        self._is_udp = family != socket.AF_UNIX and type == socket.SOCK_DGRAM
        self._home = scheduler.machine
        self._id = self._home.next_id()
        sockets.of(self._home)[self._id] = self
        self._timeout = socket.getdefaulttimeout()
        self._options: dict[tuple[int, int], Any] = {}
        self._address: tuple[str, int] | None = None
        self._twin: Socket | None = None  # of a socket pair
        self._inbox = b""
        self._connected = self._eof = self._shut = self._closed = self._closing = False
        self._errno = 0
        self._io_refs = 0  # files from makefile

    def deliver(self, verb: str, field: str = "") -> None:
        """Takes an event of the host."""
        if verb == "data":
            self._inbox += bytes.fromhex(field)
        elif verb == "open":
            self._connected = True
        elif field == "eof":
            self._eof = True
        else:
            self._errno = _ERRORS[field]

    def readable(self) -> bool:
        return bool(self._inbox or self._eof or self._errno or self._closed)

    def writable(self) -> bool:
        return bool(self._connected or self._errno or self._closed)

    def _check(self) -> None:
        scheduler.check_alive()
        if self._closed:
            raise _error(errno.EBADF)
        if self._home is not scheduler.machine:
            stacks.refuse("two machines use one connection, which a shared package keeps in a global variable")

    def _check_tcp(self) -> None:
        if not self._is_tcp:
            stacks.unsupported("a UDP or Unix socket")

    def _wait(self, ready: Callable[[], bool], timeout: float | None, would_block: int) -> None:
        if not scheduler.block(ready, timeout):
            raise _error(would_block) if timeout == 0 else TimeoutError("timed out")

    def connect(self, address: tuple[str, int]) -> None:
        self._check()
        if self._is_udp:  # sends nothing, and is the usual way to ask for the machine's address
            self._address = address
            return
        self._check_tcp()
        if self._address:
            raise _error(errno.EISCONN if self._connected else errno.EALREADY)
        _check_address(address)
        self._address = address
        if address not in self._home.servers:
            stacks.report("from 0", stacks.advice(), stacks.site())
        self._home.send(f"dial {self._id} {host.encode(address[0])} {address[1]:d}")
        self._send_keep_alive()
        self._wait(self.writable, self._timeout, errno.EINPROGRESS)
        if not self._connected:
            raise _error(self._errno or errno.EBADF)

    def connect_ex(self, address: tuple[str, int]) -> int:
        try:
            self.connect(address)
        except OSError as error:
            return error.errno or errno.EAGAIN
        return 0

    def recv(self, size: int, flags: int = 0) -> bytes:
        self._check()
        if not self._inbox:
            self._check_tcp()
            self._wait(self.readable, 0 if flags & _DONT_WAIT else self._timeout, errno.EAGAIN)
            if not self._inbox and not self._eof:
                raise _error(self._errno or errno.EBADF)
        data = self._inbox[:size]
        if not flags & _PEEK:
            self._inbox = self._inbox[size:]
            if flags & _WAIT_ALL and 0 < len(data) < size:
                data += self.recv(size - len(data), flags)
        return data

    def recv_into(self, buffer: bytearray, nbytes: int = 0, flags: int = 0) -> int:
        data = self.recv(nbytes or len(buffer), flags)
        buffer[: len(data)] = data
        return len(data)

    def send(self, data: bytes, flags: int = 0) -> int:
        self._check()
        if self._errno or self._shut or not self._connected:
            self._check_tcp()
            if self._home.traced:
                host.send(f"broken {self._id}")
            raise _error(self._errno or errno.EPIPE)
        view = memoryview(data)
        if self._twin:
            self._twin._inbox += view
        else:
            site = host.encode(stacks.site() or stacks.origin.get() or self._home.site) if self._home.traced else ""
            host.send(f"write {self._id} {scheduler.purpose.get()} {view.hex()} {site}")
        return view.nbytes

    def sendall(self, data: bytes, flags: int = 0) -> None:
        self.send(data)

    def sendmsg(self, buffers: Iterable[bytes]) -> int:
        return self.send(b"".join(buffers))

    def shutdown(self, how: int) -> None:
        self._eof |= how != socket.SHUT_WR
        self._shut |= how != socket.SHUT_RD
        if how == socket.SHUT_RDWR:
            self._home.send(f"close {self._id}")

    def close(self, *_: object) -> None:
        self._closing = True
        if self._closed or self._io_refs:
            return
        self._closed = True
        if self._twin:
            self._twin._eof = True
        else:
            self._home.send(f"close {self._id}")

    def _decref_socketios(self) -> None:
        self._io_refs -= 1
        if self._closing:
            self.close()

    def __enter__(self) -> Socket:
        return self

    __exit__ = __del__ = close

    def bind(self, address: object) -> None:
        """Does nothing: libraries bind a socket to find out whether there is IPv6."""

    def listen(self, *_: object) -> None:
        stacks.unsupported("a listening socket")

    def sendto(self, *_: object) -> None:
        stacks.unsupported("a UDP or Unix socket")

    def setsockopt(self, level: int, option: int, value: object) -> None:
        self._options[level, option] = value
        self._send_keep_alive()

    def getsockopt(self, level: int, option: int) -> Any:
        if (level, option) == (socket.SOL_SOCKET, socket.SO_ERROR):
            return self._errno
        return self._options.get((level, option), 0)

    def _send_keep_alive(self) -> None:
        enabled = self._options.get((socket.SOL_SOCKET, socket.SO_KEEPALIVE))
        if enabled is None or not self._address:
            return
        linux_defaults = ((_KEEP_IDLE, 7200), (socket.TCP_KEEPINTVL, 75), (socket.TCP_KEEPCNT, 9))
        idle, interval, count = (self._options.get((socket.IPPROTO_TCP, o), value) for o, value in linux_defaults)
        self._home.send(f"keepalive {self._id} {(idle + interval * count) * 10**6 if enabled else 0}")

    def fileno(self) -> int:
        return -1 if self._closed else self._id

    def settimeout(self, seconds: float | None) -> None:
        self._timeout = seconds

    def gettimeout(self) -> float | None:
        return self._timeout

    def setblocking(self, blocking: bool) -> None:
        self._timeout = None if blocking else 0.0

    def getblocking(self) -> bool:
        return self._timeout != 0

    def set_inheritable(self, inheritable: bool) -> None:
        """Does nothing: there are no child processes."""

    def getsockname(self) -> tuple[str, int]:
        return _resolve(self._home.name), 1024 + self._id % 60000

    def getpeername(self) -> tuple[str, int]:
        if not self._address:
            raise _error(errno.ENOTCONN)
        return self._address


def _socketpair(*_: object) -> tuple[Socket, Socket]:
    a, b = Socket(), Socket()
    a._twin, b._twin = b, a
    a._connected = b._connected = True
    return a, b


def _find(file: Any) -> Socket:
    number = file if isinstance(file, int) else file.fileno()
    if number < 0:
        raise ValueError("file descriptor cannot be a negative integer (-1)")
    if number < scheduler.FIRST_ID:
        stacks.unsupported("waiting for a file or a pipe")
    if found := sockets.of(scheduler.machine).get(number):
        return found
    raise _error(errno.EBADF)


def _select(
    readers: Iterable[Any], writers: Iterable[Any], _: object, timeout: float | None = None
) -> tuple[list[Any], list[Any], list[Any]]:
    reads = [(file, _find(file).readable) for file in readers]
    writes = [(file, _find(file).writable) for file in writers]
    both = reads + writes
    scheduler.block(lambda: [file for file, ready in both if ready()], timeout)
    return [file for file, ready in reads if ready()], [file for file, ready in writes if ready()], []


def _resolve(name: str) -> str:
    """The machine's own name has an IP address, which locks use as an identity. A server's address is its name."""
    machine = scheduler.machine
    return machine.ip if name in (machine.name, machine.hostname) else name


def _host_entry(name: str) -> tuple[str, list[str], list[str]]:
    address = _resolve(name)
    return scheduler.machine.hostname if address == scheduler.machine.ip else name, [], [address]


def _getaddrinfo(host: str, port: int | str | None, *_: object, **__: object) -> list[tuple[object, ...]]:
    return [(socket.AF_INET, socket.SOCK_STREAM, socket.IPPROTO_TCP, "", (_resolve(host), int(port or 0)))]


def install() -> None:
    patch(socket, socket=Socket, socketpair=_socketpair, getaddrinfo=_getaddrinfo, gethostbyname=_resolve)
    patch(socket, gethostbyname_ex=_host_entry, gethostbyaddr=_host_entry)
    patch(socket, if_nameindex=lambda: [(1, "lo"), (2, "eth0")])
    patch(socket, gethostname=lambda: scheduler.machine.hostname)
    patch(socket, getfqdn=lambda name="": name or scheduler.machine.hostname)
    patch(select, select=_select)
    patch(selectors.SelectSelector, _select=staticmethod(_select))
    patch(selectors, DefaultSelector=selectors.SelectSelector)
    for name in ("poll", "epoll", "kqueue"):  # libraries fall back on select
        vars(select).pop(name, None)
        vars(selectors).pop(name.title() + "Selector", None)
    real = fcntl.fcntl
    patch(fcntl, fcntl=lambda f, *a: 0 if isinstance(f, Socket) or f in sockets.of(scheduler.machine) else real(f, *a))
