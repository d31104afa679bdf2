#!/usr/bin/env python3
"""Measures how fast a node reads and writes, at the start and at depth, beside ik_llama.cpp.

    research/kernels.py PATH/llama-sweep-bench MODEL.gguf... --out kernels.jsonl

The programs take turns in each round. The same command resumes.
docs/research/kernels.md has the method.
"""

import argparse
import json
import os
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

PROMPT_TOKENS = 512
ANSWER_TOKENS = 128
TOKEN = 1000  # any ordinary one
BYTE_CACHE = " -ctk q8_0 -ctv q8_0"
# The peer's own flag for huge pages needs reserved ones. This gives them to its cache too.
HUGE_PAGES = {"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1"}


class Chat:
    """A text that only grows, since a recurrent model cannot go back."""

    def __init__(self, node: Api) -> None:
        self.node = node
        self.text: list[int] = []
        self.chance = random.Random(0)

    def add(self, prompt: list[int], tokens: int, more: Json) -> Json:
        """Returns the timings. The prompt's step gives the first token, and `tokens` follow it."""
        self.text += prompt
        body = {"prompt": self.text, "n_predict": 1 + tokens, "ignore_eos": True}
        # The engine checks no guesses for such a request.
        body |= {"return_tokens": True, "post_sampling_probs": True}
        reply = self.node.json("/completion", body | more)
        if reply["timings"]["prompt_n"] > len(prompt) + PROMPT_TOKENS:
            raise LabError(f"the engine has read earlier tokens again: {reply['timings']}")
        self.text += reply["tokens"]
        return dict(reply["timings"])

    def read(self, tokens: int) -> float:
        prompt = self.chance.choices(range(TOKEN, 30_000), k=tokens - 1)
        return float(self.add(prompt, 0, {})["prompt_per_second"])

    def write(self) -> float:
        return float(1000 * ANSWER_TOKENS / self.add([TOKEN], ANSWER_TOKENS, {})["predicted_ms"])

    def step_of_four(self, token: int) -> float:
        """Returns its cost in single steps. Repeating a new token makes all three guesses right."""
        same = {"logit_bias": [[token, 100]]}
        singles = self.add([token] * 4, 4, same)
        at_once = self.add([token] * 4, 4, same | {"post_sampling_probs": False})
        if "draft_n" in singles or at_once.get("draft_n_accepted") != 3:
            raise LabError(f"the steps had other sizes: {singles}, {at_once}")
        return float(4 * at_once["predicted_ms"] / singles["predicted_ms"])


def by_node(murmur: pathlib.Path, model: pathlib.Path, args: argparse.Namespace) -> list[Json]:
    program.MURMUR = murmur
    flags = ["--model", model, "--threads", args.threads, "--gpu", "off", "--no-exam"]
    flags += ["--ctx", args.depth + 2048, "--engine-arg=--always-together"]
    points: list[Json] = []
    with start_node(["serve", *flags]) as node:
        chat = Chat(node)
        for depth in sorted({0, args.depth}):
            chat.read(max(depth - len(chat.text), 16))
            writes, reads = chat.write(), chat.read(PROMPT_TOKENS)
            four = statistics.median(chat.step_of_four(TOKEN - 1 - len(points)) for _ in range(5))
            points.append({"reads": reads, "writes": writes, "four": four})
    return points


def by_peer(args: argparse.Namespace, model: pathlib.Path, depth: int, flags: str) -> list[Json]:
    context = max(depth, PROMPT_TOKENS) + PROMPT_TOKENS  # its warm-up needs two steps
    words = [args.bench.resolve(), "-m", model.resolve(), *flags.split()]
    words += ["-t", args.threads, "-c", context]
    words += ["-ub", PROMPT_TOKENS, "-n", ANSWER_TOKENS, "--no-mmap", "--warmup-batch"]
    words += ["--sweep-stride", depth // PROMPT_TOKENS or 2, "--output-format", "jsonl"]
    printed = subprocess.run(
        list(map(str, words)),
        capture_output=True,
        text=True,
        check=True,
        env=os.environ | HUGE_PAGES,
        cwd=program.BUILD,  # it leaves a log there
    )
    lines = (printed.stdout + printed.stderr).splitlines()
    rows = [json.loads(it) for it in lines if it.startswith('{"n_kv_max"')]
    return [{"reads": it["speed_pp"], "writes": it["speed_tg"]} for it in rows]


def one_round(args: argparse.Namespace, model: pathlib.Path, builds: Json) -> Json:
    starts = {it: by_peer(args, model, 0, it)[0] for it in ("", "-rtr")}
    flags = max(starts, key=lambda it: starts[it]["reads"]) + BYTE_CACHE
    record: Json = {name: by_node(it, model, args) for name, it in builds.items()}
    sweep = by_peer(args, model, args.depth, flags) if args.depth else []
    return record | {"peer's starts": starts, "peer's flags": flags, "peer": sweep}


def peer_speed(record: Json, point: int, work: str) -> float:
    """Returns its best. At depth, it is spared the time that a better layout saves at the start."""
    starts = {name: 1 / it[work] for name, it in record["peer's starts"].items()}
    sweep = [1 / it[work] for it in record["peer"]]
    if point == 0:
        return float(1 / min([*starts.values(), *sweep[:1]]))
    saved = starts[record["peer's flags"].removesuffix(BYTE_CACHE)] - min(starts.values())
    return float(1 / (sweep[point] - saved))


def cells_of(rounds: list[Json], build: str, point: int) -> list[str]:
    cells = []
    for work in ("reads", "writes"):
        own = [it[build][point][work] for it in rounds]
        peer = [peer_speed(it, point, work) for it in rounds]
        cells += [f"{statistics.median(own):.1f}, {statistics.median(peer):.1f}"]
        cells += [figure([a / b for a, b in zip(own, peer, strict=True)], digits=2)]
    return [*cells, figure([it[build][point]["four"] for it in rounds], digits=2)]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("bench", type=pathlib.Path, help="ik_llama.cpp's llama-sweep-bench")
    add("models", type=pathlib.Path, nargs="+", help="GGUF files")
    add("--out", type=pathlib.Path, required=True, help="the file of raw results")
    add("--rounds", type=int, default=3, help="default: 3")
    add("--threads", type=int, default=2, help="default: 2")
    add("--depth", type=int, default=8192, help="0, or a multiple of 1024; default: 8192")
    add("--murmur", type=pathlib.Path, default=program.MURMUR, help="the build to measure")
    add("--other", type=pathlib.Path, metavar="MURMUR", help="measure this build too")
    args = parser.parse_args()
    builds = {"this": args.murmur} | ({"other": args.other} if args.other else {})
    rows = []
    for model in args.models:
        trials = [f"{model.stem}/{i}" for i in range(args.rounds)]
        for trial in sorted(set(trials) - finished_in(args.out)):
            say(trial)
            append(args.out, {"trial": trial} | one_round(args, model, builds))
        rounds = [it for it in read_records(args.out) if it["trial"] in trials]
        for point, depth in enumerate(sorted({0, args.depth})):
            rows += [[model.stem, it, str(depth), *cells_of(rounds, it, point)] for it in builds]
    heads = ["reads: Murmur, peer", "ratio", "writes: Murmur, peer", "ratio", "a step of four"]
    print_table(["model", "build", "depth", *heads], rows)


if __name__ == "__main__":
    main()
