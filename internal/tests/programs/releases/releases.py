#!/usr/bin/env python3
"""Installs the releases of pairs.toml and runs picklock on them. See README.md."""

import argparse
import dataclasses
import hashlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

HERE = Path(__file__).resolve().parent
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "picklock" / "releases"
PICKLOCK = os.path.abspath(shutil.which(os.environ.get("PICKLOCK", "picklock")) or "picklock")
SIDES = ("buggy", "fixed")


@dataclasses.dataclass(frozen=True)
class Pair:
    """An entry of pairs.toml, which describes the fields."""

    name: str
    library: str
    buggy: str
    fixed: str
    files: list[str]
    lock: str
    clients: dict[str, str] = dataclasses.field(default_factory=dict)
    flags: list[str] = dataclasses.field(default_factory=list)
    scenario: str = ""
    seed: int = 0
    defect: str = ""
    warning: str = ""


@dataclasses.dataclass(frozen=True)
class Release:
    """An installed release: where picklock runs, and with which flags."""

    directory: Path
    flags: list[str]


def call(directory: Path, *command: str) -> None:
    subprocess.run(command, cwd=directory, check=True, stdout=sys.stderr)


def install_python(directory: Path, packages: dict[str, str]) -> None:
    pip = [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-deps"]
    call(directory, *pip, "--target", ".", *(f"{name}=={version}" for name, version in packages.items()))


def install_node(directory: Path, packages: dict[str, str]) -> None:
    (directory / "package.json").write_text(json.dumps({"dependencies": packages}))
    call(directory, "npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel", "error")


def install_java(directory: Path, packages: dict[str, str]) -> None:
    artifact = "<groupId>{}</groupId><artifactId>{}</artifactId><version>{}</version>".format
    dependencies = "".join(f"<dependency>{artifact(*name.split(':'), v)}</dependency>" for name, v in packages.items())
    (directory / "pom.xml").write_text(
        f"<project><modelVersion>4.0.0</modelVersion>{artifact('example', 'release', 1)}"
        f"<dependencies>{dependencies}</dependencies></project>"
    )
    goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies"
    call(directory, "mvn", "-q", "-B", goal, "-DoutputDirectory=lib")


def install_go(directory: Path, packages: dict[str, str]) -> None:
    for name in ("go.mod", "go.sum"):
        shutil.copy(HERE / "go" / name, directory)
    # Only a replacement can select a release older than one that picklock itself requires.
    edits = [f"-replace={name}={name}@{version}" for name, version in packages.items()]
    call(directory, "go", "mod", "edit", f"-replace=github.com/picklock-dev/picklock={HERE.parents[3]}", *edits)
    call(directory, "go", "list", "-mod=mod", "-test", "-deps", "-f", "{{if false}}{{end}}", ".")


INSTALLERS = {".py": install_python, ".js": install_node, ".java": install_java, ".go": install_go}


def install(pair: Pair, side: str) -> Release:
    """Puts one release, its clients and the adapter into a directory of the cache."""
    packages = {pair.library: getattr(pair, side), **pair.clients}
    adapter = Path(pair.files[0])
    digest = hashlib.sha256(repr((packages, pair.files)).encode()).hexdigest()[:12]
    directory = CACHE / f"{pair.name}-{side}-{digest}"
    directory.mkdir(parents=True, exist_ok=True)
    for file in pair.files:
        shutil.copy(HERE / file, directory)
    # A Go module refers to this checkout, so it is written each time.
    if adapter.suffix == ".go" or not (directory / "installed").exists():
        INSTALLERS[adapter.suffix](directory, packages)
        (directory / "installed").touch()
    flags = {
        ".py": ["--in", adapter.name, "--runtime", sys.executable],
        ".js": ["--in", adapter.name],
        ".java": ["--in", adapter.name, "--classpath", "lib/*"],
        ".go": ["--in", "."],
    }[adapter.suffix]
    return Release(directory, [*flags, "--impl", pair.lock, *pair.flags])


def shows(pair: Pair, side: str) -> bool:
    """Runs the pair's pinned case on one release, and reports whether it has the defect or warning."""
    release = install(pair, side)
    with tempfile.TemporaryDirectory() as out:
        command = [PICKLOCK, "run", pair.scenario, "--seeds", str(pair.seed), *release.flags, "--out", out]
        command += ["--jobs", "1", "--shrink-budget", "0s", "--result-format", "json"]
        if pair.warning:
            command += ["--strict", pair.warning]
        done = subprocess.run(command, cwd=release.directory, capture_output=True, text=True)
    result = json.loads(done.stdout) if done.returncode in (0, 1, 2) and done.stdout else {}
    # One seed may leave a scenario unexercised, but a release that did not run has not shown that it is fixed.
    kinds = {problem["kind"] for row in result.get("rows", []) for problem in row.get("problems") or []}
    if not result.get("seeds") or kinds & {"failed", "unsupported", "crashed", "test-failed"}:
        sys.exit(f"{done.stdout}{done.stderr}{pair.name}: the {side} release did not run (exit code {done.returncode})")
    return (pair.defect or pair.warning) in {defect["name"] for defect in result.get("defects") or []}


def check(pairs: list[Pair]) -> int:
    failed = 0
    for pair in pairs:
        buggy, fixed = (shows(pair, side) for side in SIDES)
        passed = buggy and not fixed
        failed += not passed
        print(
            f"{'ok  ' if passed else 'FAIL'} {pair.name}, {pair.scenario} {pair.seed}, {pair.defect or pair.warning}:",
            f"{pair.buggy} {'has' if buggy else 'lacks'} it, {pair.fixed} {'has' if fixed else 'lacks'} it",
            flush=True,
        )
    print(f"{len(pairs) - failed} passed, {failed} failed")
    return 1 if failed else 0


def main() -> int:
    pairs = {name: Pair(name, **entry) for name, entry in tomllib.loads((HERE / "pairs.toml").read_text()).items()}
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("check", help="run the pinned cases").add_argument("pairs", nargs="*", metavar="PAIR")
    for name, about in ("install", "install one release and print its directory"), ("run", "run the suite on it"):
        command = commands.add_parser(name, help=about)
        command.add_argument("pair", choices=pairs, metavar="PAIR")
        command.add_argument("side", choices=SIDES)
        if name == "run":
            command.add_argument("more", nargs=argparse.REMAINDER, help="scenarios and flags for picklock run")
    arguments = parser.parse_args()

    if arguments.command == "check":
        pinned = [name for name, pair in pairs.items() if pair.scenario]
        for name in arguments.pairs:
            if name not in pinned:
                parser.error(f"{name} has no pinned case; choose from {', '.join(pinned)}")
        return check([pairs[name] for name in arguments.pairs or pinned])
    release = install(pairs[arguments.pair], arguments.side)
    if arguments.command == "install":
        print(release.directory)
        return 0
    print(f"in {release.directory}:", file=sys.stderr)
    os.chdir(release.directory)
    os.execvp(PICKLOCK, [PICKLOCK, "run", *release.flags, *arguments.more])


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (subprocess.CalledProcessError, FileNotFoundError) as error:
        sys.exit(str(error))
