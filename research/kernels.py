#!/usr/bin/env python3
"""Measures how fast a node reads and writes, beside ik_llama.cpp's llama-bench.

    research/kernels.py PATH/llama-bench MODEL.gguf... --out kernels.jsonl

The programs take turns in each round. The same command resumes.
docs/research/kernels.md has the method.
"""

import argparse
import json
import pathlib
import random
import statistics
import subprocess

from testbed import program
from testbed.api import Api, Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.servers import start_node
from testbed.statistics import figure
from testbed.tables import print_table
from testbed.waiting import LabError

PROMPT_TOKENS = 256
ANSWER_TOKENS = 32
TOKEN = 1000  # any ordinary one


def timings(node: Api, prompt: list[int], tokens: int, more: Json) -> Json:
    """The prompt's step gives the first token, and `tokens` follow it."""
    body = {"prompt": prompt, "n_predict": 1 + tokens, "cache_prompt": False, "ignore_eos": True}
    # The engine checks no guesses for such a request.
    return dict(node.json("/completion", body | {"post_sampling_probs": True} | more)["timings"])


def step_of_four(node: Api) -> float:
    """Returns its cost in single steps. A text of one token makes all three guesses right."""
    same = {"logit_bias": [[TOKEN, 100]]}
    singles = timings(node, [TOKEN] * 4, 4, same)
    at_once = timings(node, [TOKEN] * 4, 4, same | {"post_sampling_probs": False})
    if "draft_n" in singles or at_once.get("draft_n_accepted") != 3:
        raise LabError(f"the steps had other sizes: {singles}, {at_once}")
    return float(4 * at_once["predicted_ms"] / singles["predicted_ms"])


def by_node(murmur: pathlib.Path, model: pathlib.Path, threads: int) -> Json:
    program.MURMUR = murmur
    flags = ["--model", model, "--threads", threads, "--gpu", "off", "--no-exam"]
    with start_node(["serve", *flags, "--engine-arg=--always-together"]) as node:
        four = statistics.median(step_of_four(node) for _ in range(5))
        read = timings(node, random.Random(0).sample(range(TOKEN, 30_000), PROMPT_TOKENS), 0, {})
        written = timings(node, [TOKEN], ANSWER_TOKENS, {})
    writes = 1000 * ANSWER_TOKENS / written["predicted_ms"]
    return {"reads": read["prompt_per_second"], "writes": writes, "four": four}


def by_peer(bench: pathlib.Path, model: pathlib.Path, threads: int, layout: int) -> Json:
    words = [bench, "-m", model, "-t", threads, "-p", PROMPT_TOKENS, "-n", ANSWER_TOKENS]
    words += ["-rtr", layout, "-mmp", 0, "-r", 1, "-o", "json"]
    printed = subprocess.run(list(map(str, words)), capture_output=True, text=True, check=True)
    read, written = json.loads(printed.stdout)
    return {"reads": read["avg_ts"], "writes": written["avg_ts"]}


def cells_of(rounds: list[Json], build: str) -> list[str]:
    cells = []
    for work in ("reads", "writes"):
        own = [it[build][work] for it in rounds]
        layouts = [[it["peer"][layout][work] for it in rounds] for layout in (0, 1)]
        peer = max(layouts, key=statistics.median)
        cells += [f"{statistics.median(own):.1f}, {statistics.median(peer):.1f}"]
        cells += [figure([a / b for a, b in zip(own, peer, strict=True)], digits=2)]
    return [*cells, figure([it[build]["four"] for it in rounds], digits=2)]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("bench", type=pathlib.Path, help="ik_llama.cpp's llama-bench")
    add("models", type=pathlib.Path, nargs="+", help="GGUF files")
    add("--out", type=pathlib.Path, required=True, help="the file of raw results")
    add("--rounds", type=int, default=3, help="default: 3")
    add("--threads", type=int, default=2, help="default: 2")
    add("--other", type=pathlib.Path, metavar="MURMUR", help="measure this build too")
    args = parser.parse_args()
    builds = {"this": program.MURMUR} | ({"other": args.other} if args.other else {})
    rows = []
    for model in args.models:
        trials = {f"{model.stem}/{i}" for i in range(args.rounds)}
        for trial in sorted(trials - finished_in(args.out)):
            record: Json = {"trial": trial, "peer": [by_peer(args.bench, model, args.threads, 0)]}
            record |= {name: by_node(it, model, args.threads) for name, it in builds.items()}
            record["peer"].append(by_peer(args.bench, model, args.threads, 1))
            say(json.dumps(record))
            append(args.out, record)
        rounds = [it for it in read_records(args.out) if it["trial"] in trials]
        rows += [[model.stem, build, *cells_of(rounds, build)] for build in builds]
    speeds = ["reads: Murmur, peer", "ratio", "writes: Murmur, peer", "ratio"]
    print_table(["model", "build", *speeds, "a step of four"], rows)


if __name__ == "__main__":
    main()
