#!/usr/bin/env python3
"""How much faster several equal devices serve one client than one device does.

  research/throughput.py [--devices 4] [--open 12] [--seconds 10] [--rounds 3]

The engines are scripted: each answer takes a quarter of a second, and one is written at a time.
The client keeps its requests open at the first node. One device and the cluster are measured at the
same time. A line for each kind of request: the ratio's median [smallest .. largest].
"""

import argparse
import concurrent.futures
import json
import pathlib
import tempfile
import time

from support.client import complete
from testbed.clusters import household
from testbed.servers import Server
from testbed.statistics import figure

SCRIPT = {
    "model": "equal-1b",
    "aggregates": False,
    "rules": [{"answer": "42", "ttft_ms": 250}],
}
SCHEMA = {"type": "json_schema", "json_schema": {"name": "age", "schema": {"type": "integer"}}}
KINDS: dict[str, tuple[str, dict[str, object]]] = {
    "texts": ("Write a letter to my landlord about the heating.", {"model": "murmur"}),
    "short answers": ("What is 6 times 7?", {"model": "murmur"}),
    "short answers in German": ("Wie viel ist 6 mal 7?", {"model": "murmur"}),
    "fast": ("What is 6 times 7?", {"model": "murmur:fast"}),
    "a schema": ("Ada is 42. How old is she?", {"model": "murmur", "response_format": SCHEMA}),
}


def answers_per_s(node: Server, kind: str, options: argparse.Namespace) -> float:
    """Counts the answers of a window that begins when the queues have filled."""
    begin = time.monotonic() + 2
    end = begin + options.seconds

    def keep_asking(_: int) -> int:
        count = 0
        while time.monotonic() < end:
            complete(node, *KINDS[kind])
            count += begin <= time.monotonic() < end
        return count

    with concurrent.futures.ThreadPoolExecutor(options.open) as pool:
        return float(sum(pool.map(keep_asking, range(options.open))) / options.seconds)


def ratio(one: Server, several: Server, kind: str, options: argparse.Namespace) -> float:
    with concurrent.futures.ThreadPoolExecutor() as pool:
        alone, together = pool.map(lambda node: answers_per_s(node, kind, options), (one, several))
    return together / alone


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--devices", type=int, default=4)
    parser.add_argument("--open", type=int, default=12, help="requests at a time")
    parser.add_argument("--seconds", type=float, default=10)
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        script = pathlib.Path(folder, "script.json")
        script.write_text(json.dumps(SCRIPT))
        flags = ["--script", script]
        with household([flags]) as one, household([flags] * options.devices) as several:
            for kind in KINDS:
                ratios = [ratio(one[0], several[0], kind, options) for _ in range(options.rounds)]
                print(f"{kind}: {figure(ratios, ' times', 2)}", flush=True)


if __name__ == "__main__":
    main()
