"""A lock whose only state is its socket, which it never replaces after a reset."""

import socket
import uuid

FREE = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end return 1"


class Lock:
    reconnects = False

    def __init__(self, m):
        self.m, self.sock = m, None

    def ask(self, *words):
        self.sock = self.sock or socket.create_connection((self.m.host, self.m.port), 2)
        try:
            self.sock.sendall((f"*{len(words)}\r\n" + "".join(f"${len(str(w))}\r\n{w}\r\n" for w in words)).encode())
            reply = self.sock.recv(999)
            if reply[:1] in (b"", b"-"):
                raise OSError(reply)
            return reply
        except OSError:
            if self.reconnects:
                self.sock.close()
                self.sock = None
            raise

    def lock(self, call):
        self.token = uuid.uuid4().hex
        return self.ask("SET", self.m.key, self.token, "NX", "PX", int(self.m.lease * 1000)) == b"+OK\r\n"

    def unlock(self):
        self.ask("EVAL", FREE, 1, self.m.key, self.token)


class Repaired(Lock):
    reconnects = True
