"""The text of a draft. Trials run this text too, so the file that is written is one that has run."""

import json
import os
import textwrap
from dataclasses import dataclass, field, replace

from .target import Target

_WIDTH = 120


def quoted(text: str) -> str:
    return json.dumps(text, ensure_ascii=not text.isprintable())


@dataclass(frozen=True)
class Line:
    """A statement of the constructor, such as app.provide("settings.TTL", 60)."""

    function: str
    name: str
    value: str = ""
    comment: str = field(default="", compare=False)

    def __str__(self) -> str:
        if self.function == "os.environ":
            return f"os.environ[{quoted(self.name)}] = {self.value}"
        return f"{self.function}({', '.join(filter(None, [quoted(self.name), self.value]))})"


@dataclass(frozen=True)
class Draft:
    target: Target
    guesses: tuple[Line, ...] = ()
    items: int = 1  # of a loop over a stub

    def adding(self, *lines: Line) -> Draft:
        return replace(self, guesses=tuple({(g.function, g.name): g for g in self.guesses + lines}.values()))

    def has(self, name: str) -> bool:
        return any(guess.name == name for guess in self.guesses)


@dataclass
class Findings:
    """What the trials of the final draft have shown."""

    options: list[tuple[str, str]] = field(default_factory=list)  # attributes, with their comments
    keys: list[Line] = field(default_factory=list)
    work: list[Line] = field(default_factory=list)
    summary: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


def _printable(text: str) -> str:
    return "".join(each if each.isprintable() else " " for each in text)


def _comment(text: str, depth: int) -> list[str]:
    indent = "    " * depth + "# "
    return textwrap.wrap(_printable(text), _WIDTH, initial_indent=indent, subsequent_indent=indent)


def _statement(code: object, comment: str, depth: int) -> list[str]:
    line = f"{'    ' * depth}{code}"
    if comment and len(line) + len(comment) + 4 <= _WIDTH:
        return [f"{line}  # {_printable(comment)}"]
    return [*_comment(comment, depth), line]


def _section(heading: str, lines: list[Line]) -> list[str]:
    return _comment(heading, 2) + [text for line in lines for text in _statement(line, line.comment, 2)]


def _run(target: Target) -> list[str]:
    call = f"self.target{target.access}({', '.join(target.arguments)})"
    prefix, guess = "async " * target.is_async, "GUESS: the arguments" if target.arguments or "app." in call else ""
    lines = [f"    {prefix}def run(self):"] + ["        app = self.app"] * ("app." in call)
    if target.is_generator:
        return [*lines, *_statement(f"{prefix}for _ in {call}:", guess, 2), "            pass"]
    return lines + _statement("await " * target.is_async + call, guess, 2)


def render(draft: Draft, findings: Findings) -> str:
    target, root = draft.target, os.path.relpath(draft.target.root)
    lines = _comment(f"Tests {target.label}. Code that does not lead to {target.server.name} is replaced by stubs.", 0)
    lines += [line for note in findings.notes for line in _comment(f"CHECK: {note}", 0)]
    lines += ["import os"] * any(guess.function == "os.environ" for guess in draft.guesses)
    lines += ["", "", "class Job:"]
    lines += [line for option, comment in findings.options for line in _statement(option, comment, 1)]
    lines += ["", "    def __init__(self, m):", *_section("", findings.keys)]
    lines += [f"        app = self.app = m.application({quoted(root) if root != '.' else ''})"]
    lines += _statement(f"app.items({draft.items})", "GUESS: how many items a loop over a stub has", 2)
    if draft.guesses:
        lines += _section("GUESS: compare these with production.", list(draft.guesses))
    if findings.work:
        advice = "GUESS: what must run only under the lock. Add what is missing, and delete what needs no lock."
        lines += _section(advice, findings.work)
    else:
        lines += _comment('FILL IN: the call that the lock protects, as in app.work("nightly: order.save")', 2)
    lines += [f"        self.target = app.load({quoted(target.loaded)})", "", *_run(target), ""]
    return "\n".join(lines)
