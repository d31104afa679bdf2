"""The linters: which files each one takes, and how it is run."""

import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from clang_tidy import ClangTidy
from tree import is_test, language_of

HERE = Path(__file__).resolve().parent
ESLINT = HERE / "node_modules/.bin/eslint"
TSC = HERE.parent.parent / "web/node_modules/.bin/tsc"


@dataclass(frozen=True)
class Project:
    root: Path
    build: Path  # has compile_commands.json
    cache: Path  # shared by all clones
    jobs: int


def complaints(root: Path, *command: str | Path) -> list[str]:
    """Returns the command's output if it fails."""
    done = subprocess.run(command, cwd=root, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, check=False)
    return [done.stdout] if done.returncode else []


def clang_format(project: Project, files: list[Path]) -> list[str]:
    return complaints(project.root, "clang-format-14", "--dry-run", "--Werror", *files)


def clang_tidy(project: Project, files: list[Path]) -> list[str]:
    marks = project.cache / "clang-tidy"
    return ClangTidy(project.root, project.build, marks, project.jobs).check(files)


def ruff(project: Project, files: list[Path]) -> list[str]:
    return complaints(project.root, sys.executable, "-m", "ruff", "check", "--no-cache",
                      "--config", HERE / "ruff.toml", *files)


def eslint(project: Project, files: list[Path]) -> list[str]:
    return complaints(project.root, ESLINT, "--config", HERE / "eslint.config.mjs",
                      "--max-warnings=0", *files)


def shellcheck(project: Project, files: list[Path]) -> list[str]:
    return complaints(project.root, "shellcheck", "--norc", "--external-sources", *files)


def grouped(files: list[Path], key: Callable[[Path], Path]) -> dict[Path, list[Path]]:
    groups: dict[Path, list[Path]] = {}
    for file in files:
        groups.setdefault(key(file), []).append(file)
    return groups


def mypy(project: Project, files: list[Path]) -> list[str]:
    def import_root(file: Path) -> Path:
        return next(up for up in file.parents if not (project.root / up / "__init__.py").exists())

    # One run for each folder, because scripts in different folders may have the same name.
    findings = []
    for folder, members in grouped(files, import_root).items():
        findings += complaints(project.root, sys.executable, "-m", "mypy", "--config-file",
                               HERE / "mypy.ini", "--cache-dir", project.build / "mypy" / folder,
                               *members)
    return findings


def tsc_findings(root: Path, config: Path, files: list[Path]) -> list[str]:
    """Checks the whole TypeScript project, and keeps what is not about one of its other files."""
    output = subprocess.run([TSC, "--project", config, "--pretty", "false", "--listFiles"],
                            cwd=root, capture_output=True, text=True, check=False)
    lines = output.stdout.splitlines()
    read = {Path(line) for line in lines if line.startswith("/")}
    others = read - {root / file for file in files}
    errors = [line for line in lines if "error TS" in line and line[0] != " "]
    findings = [line for line in errors if root / line.split("(")[0] not in others]
    unread = [f"{file}: {config} does not include it" for file in files if root / file not in read]
    return findings + unread + output.stderr.splitlines()


def tsc(project: Project, files: list[Path]) -> list[str]:
    def nearest_config(file: Path) -> Path:
        configs = [up / "tsconfig.json" for up in file.parents]
        return next((path for path in configs if (project.root / path).exists()), configs[0])

    return [finding for config, members in grouped(files, nearest_config).items()
            for finding in tsc_findings(project.root, config, members)]


@dataclass(frozen=True)
class Linter:
    name: str
    languages: tuple[str, ...]
    run: Callable[[Project, list[Path]], list[str]]
    checks_tests: bool = True

    def select(self, root: Path, files: list[Path]) -> list[Path]:
        return [file for file in files if language_of(root / file) in self.languages
                and (self.checks_tests or not is_test(file))]


LINTERS = (
    Linter("clang-format", ("c++",), clang_format),
    Linter("ruff", ("python",), ruff),
    Linter("mypy", ("python",), mypy, checks_tests=False),
    Linter("eslint", ("javascript", "typescript"), eslint),
    Linter("tsc", ("typescript",), tsc, checks_tests=False),
    Linter("shellcheck", ("shell",), shellcheck),
    Linter("clang-tidy", ("c++",), clang_tidy),
)
