"""Runs clang-tidy on some files of a unity build.

Most of clang-tidy's time goes to parsing the headers of Boost and GoogleTest. So the files of one
unit of the build are checked together, without the unit's other files. A clean result holds, in
every clone, until the tool, its configuration, the flags or an included file changes.
"""

import hashlib
import json
import os
import re
import shlex
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from tree import is_test

PROGRAM = "clang-tidy-22"
MARK_LIFETIME_S = 30 * 24 * 3600  # after its last use
DIAGNOSTIC = re.compile(r"^(?=\S.*:\d+:\d+: (?:warning|error): )", re.MULTILINE)
GCC_FLAGS = ("-W", "--param", "-fno-range-for-ext-temps")  # clang may not know them


@dataclass(frozen=True)
class Command:
    """One entry of compile_commands.json."""

    output: str
    folder: Path
    compiler: str
    flags: tuple[str, ...]
    clang_flags: tuple[str, ...] = ()  # what a cross compiler knows by itself


@dataclass(frozen=True)
class Unit:
    """A generated source file that includes the files to check."""

    command: Command
    source: Path
    includes: frozenset[Path]


@cache
def resolved(path: Path) -> Path:
    return path.resolve()


def read_digest(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest() if file.is_file() else ""


digest_of = cache(read_digest)


def read_commands(root: Path, build: Path) -> dict[Path, Command]:
    """Returns the command that compiles each source file, alone or as a part of a unit."""
    commands = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        compiler, *words = shlex.split(entry["command"])
        end = words.index("-o")
        # Warnings are the compilers' business, and clang does not know all of g++'s options.
        flags = tuple(word for word in words[:end] if not word.startswith(GCC_FLAGS))
        command = Command(words[end + 1], Path(entry["directory"]), compiler, flags)
        file = Path(entry["file"])
        is_unit = file.parent.name == "units" and not file.is_relative_to(build / "llama.cpp")
        members = re.findall(r'#include "(.*)"', file.read_text()) if is_unit else [file]
        commands.update({(root / member).resolve(): command for member in members})
    for file in (build.parent / "systems").glob("*.command"):  # from scripts/targets.sh
        compiler, *words = file.read_text().splitlines()
        more = file.with_suffix(".clang").read_text().splitlines()
        command = Command(file.stem, build, compiler, tuple(words), tuple(more))
        for pattern in (f"src/platform/{file.stem}/*.cc", f"tests/{file.stem}/*.h"):
            commands.update(dict.fromkeys(root.glob(pattern), command))
    return commands


class ClangTidy:
    def __init__(self, root: Path, build: Path, marks: Path, jobs: int) -> None:
        self.root = root
        self.work = build / "clang-tidy"
        self.marks = marks
        self.jobs = jobs
        self.commands = read_commands(root, build)
        self.version = subprocess.check_output([PROGRAM, "--version"], text=True)
        self.work.mkdir(exist_ok=True)
        marks.mkdir(parents=True, exist_ok=True)

    def command_for(self, file: Path) -> Command:
        """A header, or a file that this build leaves out, borrows its nearest neighbour's."""

        def nearness(other: Path) -> tuple[int, bool]:
            shared = Path(os.path.commonpath([file, other]))
            return len(shared.parts), is_test(other) == is_test(file)

        return self.commands.get(file) or self.commands[max(self.commands, key=nearness)]

    def make_unit(self, command: Command, files: list[Path]) -> Unit:
        text = "".join(f'#include "{file}"\n' for file in files)
        source = self.work / f"unit-{hashlib.sha256(text.encode()).hexdigest()[:16]}.cc"
        source.write_text(text)
        # With -MG a missing header is no error here; clang-tidy reports it.
        rule = subprocess.run([command.compiler, *command.flags, "-M", "-MG", source],
                              cwd=command.folder, capture_output=True, text=True, check=False)
        words = re.findall(r"(?:\\.|[^\s\\])+", rule.stdout)[1:]  # a rule of make
        names = [re.sub(r"\\(.)|\$(\$)", r"\1\2", word) for word in words]
        includes = {resolved(command.folder / name) for name in names}
        return Unit(command, source, frozenset({*includes, *files} - {source}))

    def make_units(self, files: list[Path]) -> list[Unit]:
        """A source file that the build leaves out may be a program of its own, so it is alone."""
        groups: dict[tuple[Command, Path | None], list[Path]] = {}
        for file in files:
            alone = file if file.suffix == ".cc" and file not in self.commands else None
            groups.setdefault((self.command_for(file), alone), []).append(file)
        with ThreadPoolExecutor(self.jobs) as pool:
            return list(pool.map(self.make_unit, (key[0] for key in groups), groups.values()))

    def clean_mark(self, unit: Unit, checked: set[Path]) -> Path:
        """Returns the file whose presence says that this very input had no findings."""

        def in_any_clone(text: str | Path) -> str:
            return re.sub(rf"{re.escape(str(self.root))}(?=[/\"]|$)", "ROOT", str(text))

        flags = [in_any_clone(flag) for flag in unit.command.flags]
        inputs = sorted((in_any_clone(file), file in checked, digest_of(file))
                        for file in {*unit.includes, self.root / ".clang-tidy"})
        key = repr((self.version, digest_of(Path(__file__)), flags, inputs))
        return self.marks / hashlib.sha256(key.encode()).hexdigest()

    def forget_old_marks(self) -> None:
        for mark in self.marks.iterdir():
            with suppress(FileNotFoundError):  # another clone's run was faster
                if time.time() - mark.stat().st_mtime > MARK_LIFETIME_S:
                    mark.unlink()

    def check_unit(self, unit: Unit, files: set[Path]) -> list[str]:
        checked = files & unit.includes
        mark = self.clean_mark(unit, checked)
        if mark.exists():
            mark.touch()
            return []
        done = subprocess.run(
            [PROGRAM, "--quiet", f"--config-file={self.root / '.clang-tidy'}", "--header-filter=.*",
             "--experimental-custom-checks", unit.source, "--", *unit.command.flags,
             *unit.command.clang_flags, "-w"],
            cwd=unit.command.folder, capture_output=True, text=True, check=False)
        diagnostics = DIAGNOSTIC.split(done.stdout)[1:]
        if done.returncode:  # it does not compile, wherever the cause is
            return [text for text in diagnostics if ": error: " in text] or [done.stderr]
        findings = [text for text in diagnostics if Path(text.split(":")[0]).resolve() in checked]
        # A file that was edited meanwhile may not be the one that the mark stands for.
        if not findings and all(digest_of(file) == read_digest(file) for file in unit.includes
                                if file.is_relative_to(self.root)):
            mark.touch()
        return findings

    def check(self, paths: list[Path]) -> list[str]:
        """Returns the findings in these files, but none in other files that they include."""
        self.forget_old_marks()
        files = [(self.root / path).resolve() for path in paths]
        units = self.make_units([file for file in files if file.suffix == ".cc"])
        reached = {file for unit in units for file in unit.includes}
        units += self.make_units([file for file in files if file not in reached])
        units.sort(key=lambda unit: len(unit.includes), reverse=True)  # the slowest start first
        with ThreadPoolExecutor(self.jobs) as pool:
            results = pool.map(lambda unit: self.check_unit(unit, set(files)), units)
        return sorted({finding for findings in results for finding in findings})
