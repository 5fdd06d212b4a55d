"""Finds what is wrong with an application's imports: missing modules, and replacements that match none."""

import ast
import contextlib
import importlib.util
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

from . import host, modules, replacements, scheduler, stacks, threads

_MOST_MISSING = 20


def refuse_missing(first: ModuleNotFoundError, construct: Callable[[], object]) -> None:
    """Ends the run. Before that it goes on with inert modules, to name all that are missing in one message."""
    text, stack, names = stacks.explain(first), stacks.of_error(first), [first.name or ""]
    sent = host.pending()

    def probe() -> None:
        with contextlib.suppress(Exception), modules.constructing():
            while len(names) < _MOST_MISSING and not replacements.covers(names[-1]):
                modules.replace(names[-1])
                try:
                    construct()
                except ModuleNotFoundError as error:
                    names.append(error.name or "")

    def report() -> None:
        host.retract(sent)
        replacements.unused.of(scheduler.machine).clear()
        others = ", ".join(name for name in dict.fromkeys(names) if name and name != first.name)
        stacks.report("refuse 0", f"{text}; also missing: {others}" if others else text, stack)

    if not scheduler.machine.preemptible:  # or its actions could be sent before they are retracted
        threads.spawn(probe)
    threads.spawn(report)  # runs when the probe ends or waits


def _imported_by(path: str, package: str) -> Iterator[str]:
    with contextlib.suppress(OSError, SyntaxError, ValueError, ImportError):
        for node in ast.walk(ast.parse(Path(path).read_bytes())):
            if isinstance(node, ast.Import):
                yield from (alias.name for alias in node.names)
            elif isinstance(node, ast.ImportFrom):
                base = importlib.util.resolve_name("." * node.level + (node.module or ""), package)
                yield from (f"{base}.{alias.name}" for alias in node.names)


def send_unmatched() -> None:
    """A function of the application may import a module later, so its import statements count as matches."""
    unused = replacements.unused.of(scheduler.machine)
    if not unused or modules.is_constructing():
        return
    imported: list[str] = []
    for name in scheduler.machine.module_names & sys.modules.keys():
        members = getattr(sys.modules[name], "__dict__", {})
        if (path := members.get("__file__")) and not stacks.installed_name(path):
            imported.extend(_imported_by(path, members.get("__package__", "")))
    for name, stack in unused.items():
        if not any(f"{each}.".startswith(f"{name}.") for each in imported):
            stacks.report("unmatched 0", name, stack)
