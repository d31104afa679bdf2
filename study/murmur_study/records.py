"""What was measured: a file of JSON lines for each experiment, which pandas reads."""

import json
import sys

import pandas


class Records:
    """The lines of one experiment. An interrupted study continues after the last one."""

    def __init__(self, folder, name):
        self.path = folder / f"{name}.jsonl"
        self.rows = []
        self.failures = {}  # why a system did not run, by its name; the next study tries it again
        if self.path.exists():
            self.rows = [json.loads(line) for line in self.path.read_text().splitlines()]

    def having(self, **values):
        return [row for row in self.rows if values.items() <= row.items()]

    def add(self, rows):
        """Adds these rows together: a cell of an experiment is there as a whole or not at all."""
        self.rows += rows
        part = self.path.with_suffix(".part")
        part.write_text("".join(json.dumps(row) + "\n" for row in self.rows))
        part.replace(self.path)

    def frame(self):
        return pandas.DataFrame(self.rows)


def keep_settings(folder, settings):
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
    file.write_text(json.dumps(before | settings, indent=2) + "\n")
