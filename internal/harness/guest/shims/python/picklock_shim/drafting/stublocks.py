"""Finds the code of a lock that the call took on a stub, such as the property of a model that a query returned."""

import ast
import contextlib
import functools
import os
import re
from collections.abc import Iterator

from ..slicing import project
from .adapter import Line, quoted
from .trial import Trial

_MOST_CLASSES = 3


@functools.cache
def _classes_with(root: str, member: str) -> list[str]:
    """The project's classes that define a method or property, each as MODULE:NAME."""
    found = []
    for path in project.files(root):
        module = os.path.relpath(path, root).removesuffix(".py").replace(os.sep, ".").removesuffix(".__init__")
        with contextlib.suppress(OSError, SyntaxError, ValueError), open(path, "rb") as file:
            text = file.read()
            for node in ast.parse(text).body if f"def {member}".encode() in text else ():
                if isinstance(node, ast.ClassDef) and any(getattr(each, "name", "") == member for each in node.body):
                    found.append(f"{module}:{node.name}")
    return found[:_MOST_CLASSES]


def _taken(trial: Trial) -> Iterator[tuple[str, str, list[str]]]:
    """The owner and the name of each such lock, and the classes that may define it."""
    acquired = [call.path.removesuffix(".acquire") for call in trial.caller.calls if call.path.endswith(".acquire")]
    for path in dict.fromkeys(trial.caller.noted("entered") + acquired):
        owner, _, member = re.sub(r"\([^()]*\)$", "", path).rpartition(".")
        if owner and project.LOCK.search(member):
            yield owner, member, _classes_with(trial.draft.target.root, member)


def owners(trial: Trial) -> Iterator[Line]:
    """Guesses that put a real object in the place of a stub whose lock was taken."""
    for owner, member, classes in () if trial.lock else _taken(trial):
        for name in classes:
            comment = f"its {member} was a stub, and is taken to be {name.partition(':')[2]}.{member}"
            yield Line("app.provide", owner, f"app.load({quoted(name)})()", comment)


def notes(trial: Trial) -> Iterator[str]:
    for owner, member, classes in _taken(trial):
        candidates = " or ".join(f"{name}.{member}" for name in classes)
        advice = f"; if it is {candidates}, pass such an object to app.provide({quoted(owner)}, ...)"
        yield f"{owner}.{member} is a stub, and takes no lock" + advice * bool(classes)
