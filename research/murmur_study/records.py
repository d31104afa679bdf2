"""What was measured: a file of JSON lines for each experiment, which pandas reads."""

import json
import pathlib
import sys
from collections.abc import Iterable

import pandas

from murmur_study.files import write_whole
from testbed.api import Json


class Records:
    """The lines of one experiment. An interrupted study continues after the last one."""

    def __init__(self, folder: pathlib.Path, name: str, build: str = "") -> None:
        """`build` is written into each new row."""
        self.path = folder / f"{name}.jsonl"
        self.build = build
        self.rows: list[Json] = []
        # Why a system did not run, by its name; the next study tries it again.
        self.failures: dict[str, str] = {}
        if self.path.exists():
            self.rows = [json.loads(line) for line in self.path.read_text().splitlines()]

    def having(self, **values: object) -> list[Json]:
        return [row for row in self.rows if values.items() <= row.items()]

    def add(self, rows: Iterable[Json]) -> None:
        """Adds these rows together: a cell of an experiment is there as a whole or not at all."""
        self.rows += [row | {"build": self.build} for row in rows]
        write_whole(self.path, "".join(json.dumps(row) + "\n" for row in self.rows))

    def frame(self) -> pandas.DataFrame:
        return pandas.DataFrame(self.rows)


def keep_build(folder: pathlib.Path, build: str) -> None:
    """Ends the program if the folder has a record of another build, or of an unnamed one."""
    for file in sorted(folder.glob("*.jsonl")):
        for row in Records(folder, file.stem).rows:
            if row.get("build") != build:
                sys.exit(
                    f"error: {file} was measured with {row.get('build') or 'an unnamed build'}, "
                    f"and this is {build}; choose another folder with --out, or remove it"
                )


def keep_settings(folder: pathlib.Path, settings: Json) -> None:
    """Notes in the folder on what its results depend. Ends the program if that has changed: results
    of different settings must not become one table."""
    file = folder / "settings.json"
    before = json.loads(file.read_text()) if file.exists() else settings
    changed = [name for name in settings if before.get(name, settings[name]) != settings[name]]
    if changed:
        sys.exit(
            f"error: {folder} has results with other {', '.join(changed)}; "
            "choose another folder with --out, or remove it"
        )
    write_whole(file, json.dumps(before | settings, indent=2) + "\n")
