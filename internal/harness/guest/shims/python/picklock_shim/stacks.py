"""Tells the lock's own code from Python, the shim and the client libraries, and reports failures."""

import contextlib
import contextvars
import functools
import os
import re
import sys
import traceback
from collections.abc import Iterable
from types import FrameType
from typing import NoReturn

from . import host, scheduler

MAIN = "picklock_main"
"""The module name of the user's file."""

_SHIM = os.path.dirname(os.path.dirname(__file__))
_STANDARD = os.path.dirname(os.__file__)
_INSTALLED = re.compile(r".*/(?:site|dist)-packages/")
_CLIENT = re.compile(r"(redis|valkey)/(?!(asyncio/)?lock\.py)|kazoo/(?!recipe/)|async_timeout/")
_INERT = re.compile(r"\b(Inert|_InertType|_InertModule)\b")  # Python names the type of a value that does not fit
_RETRY = re.compile(r"/(redis|valkey)/(asyncio/)?retry\.py$")
_MAX_CAUSES = 3

# What these say is wrong with the code, like a panic in Go. Any other exception is the error result of a call.
DEFECTS = (
    ArithmeticError,
    AssertionError,
    AttributeError,
    ImportError,
    LookupError,
    NameError,
    RecursionError,
    SyntaxError,
    TypeError,
)

origin = contextvars.ContextVar("origin", default="")
"""Where the lock's own code started the running asyncio task, or queued the work of this thread."""

CLIENTS = ("redis", "valkey", "kazoo", "hiredis", "libvalkey")


class WorkError(RuntimeError):
    """How the work fails."""


class NativeModuleError(ModuleNotFoundError):
    """Hides a native module, so that an optional import falls back on Python code."""

    def __init__(self, module: str) -> None:
        self.package = module.partition(".")[0]
        self.importer = _replaceable() or self.package
        super().__init__(native_advice([self]))


def native_advice(errors: list[NativeModuleError]) -> str:
    packages = [error.package for error in errors]
    return (
        f"the native code of {', '.join(packages)} is not simulated; {_replace(*(e.importer for e in errors))} or, "
        f"if it uses no socket, clock or thread, allow it with --shared {','.join(packages)}"
    )


def _replace(*modules: str) -> str:
    return "call " + " and ".join(f'm.replace("{name}")' for name in dict.fromkeys(modules)) + " before the import"


def _replaceable() -> str:
    """The module to replace so that the running code is not reached: the package that the application has called."""
    packages: list[str] = []
    for frame, _ in traceback.walk_stack(sys._getframe()):
        path, module = frame.f_code.co_filename, str(frame.f_globals.get("__name__"))
        if _is_runtime(path):
            continue
        if not is_own(path):
            return ""  # a client library is needed
        if installed_name(path):
            packages.append(module.partition(".")[0])
        elif module == MAIN:
            return packages[0] if packages else ""  # the outermost may be the application itself
        else:
            return packages[-1] if packages else module
    return packages[-1] if packages else ""


def advice() -> str:
    """How to do without the running code; empty if no module can be named."""
    module = _replaceable()
    return module and f"{module} needs it, so {_replace(module)}"


def chain(error: BaseException | None, suppressed: bool = False) -> list[BaseException]:
    """An error and its causes, which can form a cycle. The first member of a group counts as its cause."""
    found: dict[int, BaseException] = {}
    while error is not None and id(error) not in found:
        found[id(error)] = error
        context = error.__context__ if suppressed or not error.__suppress_context__ else None
        members = error.exceptions if isinstance(error, BaseExceptionGroup) else ()
        error = next((cause for cause in (*members, error.__cause__, context) if cause is not None), None)
    return list(found.values())


def native_cause(error: BaseException) -> NativeModuleError | None:
    """Finds the hidden module behind an error. Libraries raise their own in its place."""
    return next((cause for cause in chain(error, suppressed=True) if isinstance(cause, NativeModuleError)), None)


def _is_runtime(path: str) -> bool:
    return path.startswith((_SHIM, _STANDARD, "<")) and not _INSTALLED.match(path)


@functools.cache
def is_own(path: str) -> bool:
    """Whether a file is part of the lock itself."""
    if installed := installed_name(path):
        return not _CLIENT.match(installed)
    return not _is_runtime(path)


@functools.cache
def _recorded(directory: str) -> frozenset[str]:
    """The files that an installer has put into a directory, as "pip install --target" does."""
    files: set[str] = set()
    with contextlib.suppress(OSError):
        for name in os.listdir(directory):
            if name.endswith(".dist-info"):
                with contextlib.suppress(OSError), open(f"{directory}/{name}/RECORD", "rb") as record:
                    files.update(os.fsdecode(line.partition(b",")[0]) for line in record)
    return frozenset(files)


@functools.cache
def installed_name(path: str) -> str:
    """The path of a file below the directory into which it was installed; empty if it was not."""
    if installed := _INSTALLED.match(path):
        return path[installed.end() :]
    ends = (slash.end() for slash in re.finditer("/", path))
    return next((path[end:] for end in ends if path[end:] in _recorded(path[:end])), "")


@functools.cache
def marked(path: str) -> str:
    """The same file, with "/./" before an installed package where the directory's name does not tell."""
    name = "" if _INSTALLED.match(path) else installed_name(path)
    return f"{path.removesuffix(name)}./{name}" if name else path


def site() -> str:
    """The lock's own frames on the running stack."""
    return _format(entry for entry in traceback.walk_stack(sys._getframe()) if is_own(entry[0].f_code.co_filename))


def traced_site() -> str:
    """The field STACK of a stand-in's action."""
    return host.encode(site() or origin.get()) if scheduler.machine.traced else ""


def note_sleep(caller: FrameType, seconds: float) -> None:
    """Reports a sleep that is the backoff of a client library."""
    path = caller.f_code.co_filename
    if path.endswith("/kazoo/retry.py"):
        # Before it reconnects, kazoo sleeps in slices of 0.1 s. The first one stands for all.
        seconds = caller.f_locals.get("remain_time", 0)
        if seconds != caller.f_locals.get("sleeptime"):
            return
    elif not _is_retry(path):
        return
    scheduler.machine.send(f"backoff {int(min(seconds, 1e7) * 1e6)}")


@functools.cache
def _is_retry(path: str) -> bool:
    return bool(_RETRY.search(path))


def _format(frames: Iterable[tuple[FrameType, int]]) -> str:
    visible = [(frame.f_code, line) for frame, line in frames if not _is_runtime(frame.f_code.co_filename)]
    return "".join(f"{code.co_name}\n    {marked(code.co_filename)}:{line}\n" for code, line in visible[:40])


def of_frame(frame: FrameType) -> str:
    return _format(traceback.walk_stack(frame))


def of_error(error: BaseException) -> str:
    stack = _format(reversed(list(traceback.walk_tb(error.__traceback__))))
    if isinstance(error, SyntaxError) and error.lineno and str(error.filename).endswith(".py"):  # it has no frame
        return f"<module>\n    {marked(str(error.filename))}:{error.lineno}\n{stack}"
    return stack


def explain(error: BaseException) -> str:
    """Describes an error with its causes. Of a long chain, the last ones say most."""
    text = describe(error)
    for cause in chain(error)[1:][-_MAX_CAUSES:]:
        lines = of_error(cause).splitlines()
        text += f"; caused by {describe(cause)}" + (f" ({os.path.basename(lines[1].strip())})" if lines else "")
    return text


def _importing_client(error: BaseException) -> str:
    """The client library whose import an error has ended, if any."""
    frames = (frame for frame, _ in traceback.walk_tb(error.__traceback__) if frame.f_code.co_name == "<module>")
    packages = (str(frame.f_globals.get("__name__")).partition(".")[0] for frame in frames)
    return next((package for package in packages if package in CLIENTS), "")


def describe(error: BaseException) -> str:
    try:
        text = re.sub(r" at 0x[0-9a-f]+", "", str(error))  # addresses differ between runs
    except Exception:
        text = "<exception str() failed>"
    if isinstance(error, ModuleNotFoundError):
        remedies = f"install it for {sys.executable}, name another interpreter with --runtime"
        if client := _importing_client(error):  # it is loaded once for all machines, without their replacements
            text += f" ({client} imports it: {remedies}, or upgrade {client})"
        else:
            text += f" ({remedies}, or {_replace(error.name or 'NAME')})"
    return f"{type(error).__name__}: {text}".removesuffix(": ")


def follows_fault(error: BaseException) -> bool:
    """Whether a failed request or failed work has led to an error."""
    return any(
        isinstance(cause, WorkError) or type(cause).__module__.startswith(("redis.", "valkey.", "kazoo."))
        for cause in chain(error, suppressed=True)
    )


def is_artifact(error: BaseException) -> bool:
    """Whether a hidden native module or a stub may have caused an error, which production would then not have."""
    return bool(native_cause(error)) or scheduler.machine.may_be_made_up(error)


def is_defect(error: BaseException) -> bool:
    """Whether an error ends the run."""
    if is_artifact(error):
        return True
    if isinstance(error, BaseExceptionGroup):
        return any(map(is_defect, error.exceptions))
    if not isinstance(error, DEFECTS):
        return False
    paths = [frame.f_code.co_filename for frame, _ in traceback.walk_tb(error.__traceback__)]
    return next((is_own(path) for path in reversed(paths) if not _is_runtime(path)), True)


def note_misuse(error: BaseException) -> None:
    """Reports a programming error that is not known as a defect, since a client library has raised it."""
    is_setup = isinstance(error, ImportError | SyntaxError) or _INERT.search(describe(error))
    if isinstance(error, DEFECTS) and type(error).__module__ == "builtins" and not is_setup:
        report("misused 0", explain(error), of_error(error))


def report(action: str, text: str, stack: str) -> None:
    scheduler.machine.send(f"{action} {host.encode(text)} {host.encode(stack)}")


def raised(call: int, error: BaseException) -> None:
    """Reports the exception that ends a call, or with 0 a background task. A failure of the stand-in is no news."""
    if not isinstance(error, WorkError) and not isinstance(error.__cause__, WorkError):
        report(f"raised {call}", explain(error), of_error(error))


def _unusable_module(error: BaseException) -> str:
    """Describes a module that is missing or cannot be parsed. An import that only a fault leads to is a defect."""
    if follows_fault(error):
        return ""
    if isinstance(error, SyntaxError) and str(error.filename).endswith(".py"):  # unlike that of eval
        remedies = "correct it, or name another interpreter with --runtime"
        return f"{describe(error)}; Python {sys.version.split()[0]} cannot parse that file: {remedies}"
    return explain(error) if isinstance(error, ModuleNotFoundError) else ""


def _arose_in_import(error: BaseException) -> bool:
    codes = (frame.f_code for frame, _ in traceback.walk_tb(error.__traceback__))
    at_top_level = any(code.co_name == "<module>" and not _is_runtime(code.co_filename) for code in codes)
    return at_top_level or isinstance(error, ImportError)


def abort(error: BaseException) -> None:
    """Ends the run with a failure of the lock's code."""
    while isinstance(error, BaseExceptionGroup) and any(map(is_defect, error.exceptions)):
        error = next(filter(is_defect, error.exceptions))
    kind = "exit" if isinstance(error, SystemExit) else "assertion" if isinstance(error, AssertionError) else "panic"
    if native := native_cause(error):
        report("refuse 0", str(native), of_error(error))
    elif scheduler.machine.may_be_made_up(error):
        remedy = "a stub or a guess may have caused it: if so, add app.provide, app.assume or app.skip"
        report("refuse 0", f"{describe(error)}; {remedy}", of_error(error))
    elif isinstance(error, TypeError) and _INERT.search(describe(error)):
        remedy = "the value is from a module that m.replace has left inert: give that module what the application needs"
        report("refuse 0", f"{describe(error)}; {remedy}", of_error(error))
    elif problem := _unusable_module(error):
        report("unloaded 0", problem, of_error(error))
        report("refuse 0", problem, of_error(error))
    else:
        if kind != "exit" and _arose_in_import(error):
            remedy = "correct that, or set up what the module needs before the import"
            report("unloaded 0", f"{explain(error)}; {remedy}", of_error(error))
        report(f"abort 0 {kind}", describe(error) if kind == "exit" else explain(error), of_error(error))


def stop(action: str, message: str) -> NoReturn:
    """Ends the run from here, in a way that the lock cannot catch."""
    report(action, message, of_frame(sys._getframe()))
    scheduler.block(lambda: False)
    raise scheduler.Killed


def refuse(message: str) -> NoReturn:
    stop("refuse 0", message)


def unsupported(what: str) -> NoReturn:
    refuse(f"{what} is not simulated; {advice()}".removesuffix("; "))
