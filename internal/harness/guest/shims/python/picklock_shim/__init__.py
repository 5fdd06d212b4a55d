"""Replaces threads, clocks, randomness and sockets with those of a simulated machine."""


def patch(target: object, **replacements: object) -> None:
    for name, value in replacements.items():
        setattr(target, name, value)
