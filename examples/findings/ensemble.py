"""Three ZooKeeper servers on loopback, whose followers can be made to lag."""

import contextlib
import os
import queue
import socket
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

HOST = "127.0.0.1"
PATIENCE = 120  # seconds, for the servers to start
CLASSPATH = os.environ.get("ZOOKEEPER_CLASSPATH", "/usr/share/java/zookeeper.jar:/usr/share/java/slf4j-nop.jar")


def _background(task: Callable[[], None]) -> None:
    def run() -> None:
        with contextlib.suppress(OSError):  # a connection has ended
            task()

    threading.Thread(target=run, daemon=True).start()


class Relay:
    """Forwards TCP connections to a port."""

    def __init__(self, target: int) -> None:
        self.delay = 0.0  # in seconds, of what the target sends
        self.cut_after: bytes | None = None  # a request with these bytes is delivered, and its client disconnected
        self._target = target
        self._listener = socket.create_server((HOST, 0))
        self.port: int = self._listener.getsockname()[1]
        _background(self._accept)

    def _accept(self) -> None:
        while True:
            client = self._listener.accept()[0]
            for _ in range(50):  # a new leader opens its port a moment after the election
                with contextlib.suppress(ConnectionRefusedError):
                    self._forward(client, socket.create_connection((HOST, self._target)))
                    break
                time.sleep(0.1)
            else:
                client.close()

    def _forward(self, client: socket.socket, server: socket.socket) -> None:
        replies: queue.SimpleQueue[tuple[float, bytes]] = queue.SimpleQueue()

        def send_requests() -> None:
            while data := client.recv(1 << 16):
                server.sendall(data)
                if self.cut_after and self.cut_after in data:
                    client.shutdown(socket.SHUT_RDWR)
                    return
            server.shutdown(socket.SHUT_WR)

        def read_replies() -> None:
            try:
                while data := server.recv(1 << 16):
                    replies.put((time.monotonic() + self.delay, data))
            finally:
                replies.put((0, b""))

        def send_replies() -> None:
            for due, data in iter(replies.get, (0, b"")):
                time.sleep(max(0, due - time.monotonic()))
                client.sendall(data)
            client.shutdown(socket.SHUT_RDWR)

        for task in (send_requests, read_replies, send_replies):
            _background(task)


@dataclass
class Server:
    client_port: int
    election_port: int
    quorum_port: int
    relay: Relay  # the others reach its quorum port through this

    def mode(self) -> str:
        with contextlib.suppress(OSError), socket.create_connection((HOST, self.client_port), 5) as connection:
            connection.sendall(b"srvr")
            with connection.makefile() as status:
                return status.read().partition("Mode: ")[2].partition("\n")[0]
        return ""


def _start(own: Server, servers: list[Server], directory: Path) -> subprocess.Popen[bytes]:
    lines = [f"dataDir={directory}", f"clientPort={own.client_port}", f"clientPortAddress={HOST}"]
    lines += ["tickTime=2000", "initLimit=15", "syncLimit=15", "admin.enableServer=false"]
    for number, server in enumerate(servers, 1):
        port = server.quorum_port if server is own else server.relay.port
        lines.append(f"server.{number}={HOST}:{port}:{server.election_port}")
    (directory / "myid").write_text(str(servers.index(own) + 1))
    (directory / "zoo.cfg").write_text("\n".join(lines))
    main = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
    return subprocess.Popen(["java", "-XX:TieredStopAtLevel=1", "-cp", CLASSPATH, main, directory / "zoo.cfg"])


@contextlib.contextmanager
def ensemble() -> Iterator[tuple[Server, Server]]:
    """Yields the leader and a follower."""
    with contextlib.ExitStack() as stack:
        with contextlib.ExitStack() as reserved:
            ports = [reserved.enter_context(socket.create_server((HOST, 0))).getsockname()[1] for _ in range(9)]
            servers = [Server(ports[i], ports[i + 1], ports[i + 2], Relay(ports[i + 2])) for i in (0, 3, 6)]
        processes = []
        for server in servers:
            directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            processes.append(stack.enter_context(_start(server, servers, directory)))
            stack.callback(processes[-1].kill)
        deadline = time.monotonic() + PATIENCE
        while sorted(modes := [server.mode() for server in servers]) != ["follower", "follower", "leader"]:
            if time.monotonic() > deadline or any(process.poll() is not None for process in processes):
                raise RuntimeError(f"ZooKeeper did not start from {CLASSPATH}; check ZOOKEEPER_CLASSPATH")
            time.sleep(0.5)
        yield servers[modes.index("leader")], servers[modes.index("follower")]
