"""Raw records as JSON lines, from which an interrupted run resumes. Each names its `trial`."""

import json
import pathlib
import sys

from testbed.api import Json


def read_records(path: pathlib.Path) -> list[Json]:
    """Returns the last record of each trial. Skips a line that an interrupted run left open."""
    records = {}
    for line in path.read_text(encoding="utf-8").split("\n") if path.exists() else []:
        try:
            record = json.loads(line or "null")
        except ValueError:
            print(f"{path}: skipped a line that is not JSON", file=sys.stderr)
            continue
        if record:
            records[record["trial"]] = record
    return list(records.values())


def append(path: pathlib.Path, record: Json) -> None:
    """Writes a record on a line of its own."""
    is_open = path.exists() and path.read_bytes()[-1:] not in (b"", b"\n")
    with path.open("a", encoding="utf-8") as out:
        print("\n" * is_open + json.dumps(record, ensure_ascii=False), file=out)


def finished_in(path: pathlib.Path) -> set[str]:
    """Returns the trials that need no repetition."""
    return {it["trial"] for it in read_records(path) if "error" not in it}
