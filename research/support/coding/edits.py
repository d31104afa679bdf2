"""The edits of edits.toml, and their checks."""

import dataclasses
import pathlib
import subprocess
import sys
import tomllib

CHECK_TIMEOUT_S = 60


@dataclasses.dataclass(frozen=True)
class Edit:
    task: str
    check: str
    files: dict[str, str]
    solution: dict[str, str]

    def fault_in(self, project: pathlib.Path) -> str:
        """Returns the last line of a check that fails, and nothing if it passes."""
        try:
            ran = subprocess.run(
                [sys.executable, "-B", "-c", self.check],
                cwd=project,
                env={},
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                timeout=CHECK_TIMEOUT_S,
                check=False,
            )
        except subprocess.TimeoutExpired:
            return "the check did not end"
        return (ran.stderr.splitlines() or ["the check failed"])[-1] if ran.returncode else ""


def write_files(project: pathlib.Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (project / name).write_text(text, encoding="utf-8")


_TEXT = pathlib.Path(__file__).with_suffix(".toml").read_text(encoding="utf-8")
EDITS = {name: Edit(**it) for name, it in tomllib.loads(_TEXT).items()}
