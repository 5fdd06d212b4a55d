"""The pipes to picklock."""

import os

MAX_OUTPUT = 64 << 10  # bytes in one step
_MAX_PENDING = 10_000  # actions

exit_now = os._exit
_events = open(3, "rb")  # noqa: SIM115 - open for the life of the process
_actions: list[str] = []
_logged = 0


def send(action: str) -> None:
    if len(_actions) < _MAX_PENDING:
        _actions.append(action)
    else:  # the host limits the size of a step
        _flush(action + "\n")


def encode(text: str) -> str:
    return text.encode(errors="replace").hex()


def decode(field: str) -> str:
    return bytes.fromhex(field).decode()


def pending() -> int:
    return len(_actions)


def retract(kept: int) -> None:
    """Drops the actions since pending() returned this number."""
    del _actions[kept:]


def log(line: bytes) -> None:
    """Sends a line of output, unless this step has sent too much."""
    global _logged
    if _logged <= MAX_OUTPUT:
        send(f"log 0 {encode(line[: MAX_OUTPUT - _logged].decode(errors='replace'))}")
        _logged += len(line) + 1
        if _logged > MAX_OUTPUT:
            send(f"log 0 {encode('(further output omitted)')}")


def idle(wake_at: float) -> None:
    """Ends a step."""
    global _logged
    _logged = 0
    _flush(f"idle {wake_at}\n")


def ask(action: str) -> str:
    """Sends an action that the host answers within the step."""
    _flush(action + "\n")
    return receive()[0]


def _flush(last: str) -> None:
    _actions.append(last)
    data = "\n".join(_actions).encode()
    _actions.clear()
    while data:
        data = data[os.write(4, data) :]


def receive() -> list[str]:
    line = _events.readline()
    if not line:
        exit_now(0)
    return line[:-1].decode().split(" ")
