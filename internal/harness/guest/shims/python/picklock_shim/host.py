"""The pipes to picklock."""

import os

exit_now = os._exit
_events = open(3, encoding="ascii")  # noqa: SIM115 - open for the life of the process
_actions: list[str] = []
send = _actions.append


def encode(text: str) -> str:
    return text.encode(errors="replace").hex()


def decode(field: str) -> str:
    return bytes.fromhex(field).decode()


def idle(wake_at: float) -> None:
    """Ends a step."""
    _flush(f"idle {wake_at}\n")


def ask(action: str) -> int:
    """Sends an action that the host answers within the step."""
    _flush(action + "\n")
    return int(receive()[0])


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
    return line[:-1].split(" ")
