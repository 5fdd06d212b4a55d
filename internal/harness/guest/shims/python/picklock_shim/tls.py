"""Lets a client with TLS settings reach the simulated server. Nothing is encrypted, and no certificate is read."""

import asyncio
import ssl
from typing import Any

from . import patch, stacks


def _nothing(*_: object, **__: object) -> None:
    pass


def _wrap_socket(context: ssl.SSLContext, sock: Any, *_: object, **__: object) -> Any:
    patch(sock, context=context, pending=int, do_handshake=_nothing, getpeercert=_nothing, unwrap=_nothing)
    return sock


def _transport(loop: Any, sock: object, protocol: object, _: object, waiter: object = None, **__: object) -> Any:
    return loop._make_socket_transport(sock, protocol, waiter)


def install() -> None:
    patch(
        ssl.SSLContext,
        wrap_socket=_wrap_socket,
        wrap_bio=lambda *_, **__: stacks.unsupported("TLS"),
        **dict.fromkeys(("load_cert_chain", "load_verify_locations", "set_default_verify_paths"), _nothing),
    )
    patch(asyncio.SelectorEventLoop, _make_ssl_transport=_transport)
