"""What the benchmarks of tool calls share: their flags, their node, and their table."""

import argparse
import collections
import contextlib
import dataclasses
import hashlib
import pathlib
import shlex
import signal
import statistics
import sys
import tempfile
from collections.abc import Callable, Iterator

from testbed import program
from testbed.api import Json
from testbed.records import read_records
from testbed.servers import Server, free_port
from testbed.tables import print_table
from testbed.waiting import LabError


@dataclasses.dataclass(frozen=True)
class Way:
    """A way to ask: `murmur`, or with a temperature `local@0`."""

    name: str

    def __post_init__(self) -> None:
        self.sampling()

    @property
    def model(self) -> str:
        return self.name.partition("@")[0]

    def sampling(self) -> Json:
        """Returns the request's fields. Raises ValueError if the temperature is no number."""
        _, has_temperature, temperature = self.name.partition("@")
        return {"temperature": float(temperature)} if has_temperature else {}


def parser_for(description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        description=description, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("model", help="a GGUF file, or the URL of a server for the node's --engine")
    add("--out", type=pathlib.Path, required=True, help="the file of raw records")
    add("--murmur", type=pathlib.Path, default=program.MURMUR, help="the program to measure")
    add("--flags", type=shlex.split, default=[], help="of the node, as in --flags='--threads 1'")
    add("--tokens", type=int, default=300, help="the longest answer; default: 300")
    return parser


def add_ways(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--ask",
        nargs="+",
        type=Way,
        default=[Way("murmur")],
        metavar="NAME[@TEMPERATURE]",
        help="the model names to ask, such as murmur and local@0; default: murmur",
    )
    parser.add_argument(
        "--only-misses",
        action="store_true",
        help="ask the further names only where the first is wrong, which shows what it loses",
    )


def is_solved(out: pathlib.Path, trial: str) -> bool:
    return any(it["trial"] == trial and it["right"] for it in read_records(out))


def origin_of(murmur: pathlib.Path, model: str, out: pathlib.Path) -> Json:
    """Returns the fields that name a run's program and model. Raises LabError if `out` is another
    program's, since resuming would then report its results as this one's."""
    build = hashlib.sha256(murmur.read_bytes()).hexdigest()[:12]
    if any(record["build"] != build for record in read_records(out)):
        raise LabError(f"{out} has the results of another program; choose a new --out")
    return {"build": build, "model": model if "://" in model else pathlib.Path(model).stem}


@contextlib.contextmanager
def node_of(murmur: pathlib.Path, model: str, flags: list[str]) -> Iterator[Server]:
    """Starts a node on loopback, with default settings and an empty data folder."""
    with tempfile.TemporaryDirectory() as data:
        port = free_port()
        source = "--engine" if "://" in model else "--model"
        words = ["serve", "--port", port, "--data", data, source, model, *flags]
        with Server(words, port, murmur=murmur.resolve()) as node:
            yield node


def progress(record: Json) -> str:
    mark = record.get("error") or ("right" if record["right"] else "wrong")
    return f"{record['trial']}: {mark}, {record['seconds']:.1f} s"


def rows_of(records: list[Json], parts: Callable[[Json], list[str]]) -> list[list[str]]:
    """Returns a row for each model, part and way. `parts` names those in which a record counts."""
    groups = collections.defaultdict(list)
    for record in records:
        for part in parts(record):
            groups[record["model"], part, record["way"]].append(record)
    return [
        [
            *key,
            f"{sum(it['right'] for it in group)} of {len(group)}",
            str(sum("error" in it for it in group)),
            f"{statistics.median(it['seconds'] for it in group):.1f}",
        ]
        for key, group in sorted(groups.items())
    ]


def print_marks(records: list[Json], parts: Callable[[Json], list[str]]) -> None:
    heads = ["model", "set", "asked as", "right", "errors", "median time, s"]
    print_table(heads, rows_of(records, parts))


def run_command(main: Callable[[], None]) -> None:
    """Ends without a traceback if something is missing. SIGTERM also stops the nodes."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        main()
    except (LabError, FileNotFoundError) as error:
        sys.exit(f"error: {error}")
    except KeyboardInterrupt:
        sys.exit("Interrupted. The same command resumes.")
