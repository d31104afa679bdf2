#!/usr/bin/env python3
"""Times each feature through its command or its API, at two sizes, beside an ordinary tool.

    research/sizes.py --out sizes.jsonl
    research/sizes.py --out tables.jsonl --only csv --seed 7

A script stands in for the model, so only Murmur's own work counts. Each round has new inputs and a
new node. The same command resumes. docs/research/benchmarks.md has the method.
"""

import argparse
import json
import pathlib
import random
import re
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable

from support.sizes import FEATURES, RULES, Bench, Feature
from testbed.api import Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.servers import start_node
from testbed.statistics import figure
from testbed.tables import print_table


def seconds_for(work: Callable[[], object]) -> float:
    began = time.perf_counter()
    work()
    return time.perf_counter() - began


def megabytes_of(process: subprocess.Popen[bytes]) -> float:
    status = pathlib.Path(f"/proc/{process.pid}/status").read_text(encoding="utf-8")
    return int(re.findall(r"VmRSS:\s+(\d+)", status)[0]) * 1024 / 1e6


def measure(feature: Feature, size: int, seed: int) -> Json:
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        script = folder / "script.json"
        script.write_text(
            json.dumps(
                {
                    "context_tokens": 1_000_000 if feature.is_chat else 8192,
                    "rules": RULES,
                }
            )
        )
        with start_node(
            ["serve", "--script", script, "--data", folder / "data"]
        ) as node:
            feature.prepare(
                Bench(node, folder, random.Random(-seed - 1)), 20
            ).murmur()  # a warm-up
            case = feature.prepare(Bench(node, folder, random.Random(seed)), size)
            before = megabytes_of(node.process)
            record = {
                "seconds": seconds_for(case.murmur),
                "input_mb": case.input_bytes / 1e6,
            }
            record["held_mb"] = megabytes_of(node.process) - before
            if case.tool:
                record["tool_seconds"] = seconds_for(case.tool)
            return record


def line_for(feature: Feature, size: int, records: list[Json]) -> list[str]:
    def median(key: str) -> str:
        return f"{max(statistics.median(it[key] for it in records), 0):.1f}"

    ratios = [
        it["seconds"] / it["tool_seconds"] for it in records if "tool_seconds" in it
    ]
    return [
        feature.title if size == feature.sizes[0] else "",
        f"{size:,} {feature.unit}",
        median("input_mb"),
        figure([it["seconds"] for it in records], digits=2),
        f"{figure(ratios, digits=1)} of {feature.tool}" if ratios else "",
        median("held_mb"),
    ]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    )
    parser.add_argument("--out", type=pathlib.Path, required=True)
    parser.add_argument("--only", nargs="+", choices=FEATURES, default=list(FEATURES))
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    done = finished_in(options.out)
    cases = [(name, size) for name in options.only for size in FEATURES[name].sizes]
    for seed in range(options.seed, options.seed + options.rounds):
        for name, size in cases:
            if (trial := f"{name}/{size}/{seed}") not in done:
                say(trial)
                append(
                    options.out, {"trial": trial} | measure(FEATURES[name], size, seed)
                )
    records = read_records(options.out)
    print_table(
        ["what", "size", "MB", "seconds", "times the tool's", "MB held"],
        (
            line_for(
                FEATURES[name],
                size,
                [it for it in records if it["trial"].startswith(f"{name}/{size}/")],
            )
            for name, size in cases
        ),
    )


if __name__ == "__main__":
    main()
