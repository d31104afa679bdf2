#!/usr/bin/env python3
"""Measures how fast a node reads and writes as its context fills, beside ik_llama.cpp.

    research/kernels.py PATH/llama-sweep-bench MODEL.gguf... --out kernels.jsonl --plot kernels.svg

The programs take turns in each round. The same command resumes. Later rounds may be less deep.
docs/research/kernels.md has the method.
"""

import argparse
import itertools
import json
import pathlib
import random
import statistics
import subprocess

from support import stability_plots as plots
from testbed import program
from testbed.api import Api, Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.servers import start_node
from testbed.statistics import figure
from testbed.tables import print_table
from testbed.waiting import LabError

PROMPT_TOKENS = 512
ANSWER_TOKENS = 32
STRIDE = 2048
TOKEN = 1000  # any ordinary one
CACHES = ("f16", "q8_0")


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
    flags += ["--ctx", args.depth + STRIDE, "--engine-arg=--always-together"]
    points: list[Json] = []
    with start_node(["serve", *flags]) as node:
        chat = Chat(node)
        for depth in range(0, args.depth + 1, STRIDE):
            chat.read(max(depth - len(chat.text), 16))
            writes, reads = chat.write(), chat.read(PROMPT_TOKENS)
            four = statistics.median(chat.step_of_four(TOKEN - 1 - len(points)) for _ in range(5))
            points.append({"reads": reads, "writes": writes, "four": four})
    return points


def by_peer(args: argparse.Namespace, model: pathlib.Path, depth: int, *more: str) -> list[Json]:
    context = max(depth, PROMPT_TOKENS) + PROMPT_TOKENS  # its warm-up needs two steps
    words = [args.bench, "-m", model, "-t", args.threads, "-c", context, *more]
    words += ["-ub", PROMPT_TOKENS, "-n", ANSWER_TOKENS, "--no-mmap", "--warmup-batch"]
    words += ["--sweep-stride", STRIDE // PROMPT_TOKENS, "--output-format", "jsonl"]
    printed = subprocess.run(list(map(str, words)), capture_output=True, text=True, check=True)
    lines = (printed.stdout + printed.stderr).splitlines()
    rows = [json.loads(it) for it in lines if it.startswith('{"n_kv_max"')]
    return [{"reads": it["speed_pp"], "writes": it["speed_tg"]} for it in rows]


def one_round(args: argparse.Namespace, model: pathlib.Path, builds: Json) -> Json:
    starts = [(by_peer(args, model, 0, *it), it) for it in ([], ["-rtr"])]
    (other, _), (_, layout) = sorted(starts, key=lambda it: it[0][0]["reads"])
    record: Json = {"layout": layout, "other layout": other}
    record["f16"] = by_peer(args, model, args.depth, *layout)
    record |= {name: by_node(it, model, args) for name, it in builds.items()}
    record["q8_0"] = by_peer(args, model, args.depth, *layout, "-ctk", "q8_0", "-ctv", "q8_0")
    return record


def speeds(rounds: list[Json], name: str, point: int, work: str) -> list[float]:
    return [it[name][point][work] for it in rounds if point < len(it[name])]


def cells_of(rounds: list[Json], build: str, point: int) -> list[str]:
    cells = []
    for work in ("reads", "writes"):
        own = speeds(rounds, build, point, work)
        peers = CACHES if point > 0 else (*CACHES, "other layout")
        peer = max((speeds(rounds, it, point, work) for it in peers), key=statistics.median)
        cells += [f"{statistics.median(own):.0f}, {statistics.median(peer):.0f}"]
        cells += [figure([a / b for a, b in zip(own, peer, strict=True)], digits=2)]
    return [*cells, figure(speeds(rounds, build, point, "four"), digits=2)]


def plot(path: pathlib.Path, rounds_of: dict[str, list[Json]]) -> None:
    titles = {"this": "Murmur", "f16": "peer, 16-bit cache", "q8_0": "peer, 8-bit cache"}
    styles = [f'w lp lw 2 pt 7 ps 0.5 lc rgb "{plots.COLOURS[i]}"' for i in (5, 1, 3)]
    lines = [f"set multiplot layout 2,{len(rounds_of)} margins .08,.98,.15,.93 spacing .07,.17"]
    lines += ["set yrange [0:*]; set xtics 4; set xlabel 'thousands of tokens before'"]
    blocks: Json = {}
    for work in ("reads", "writes"):
        for model, rounds in rounds_of.items():
            block = f"b{len(blocks)}"
            blocks[block] = [
                [i * STRIDE / 1000]
                + [statistics.median(speeds(rounds, it, i, work)) for it in titles]
                for i in range(len(rounds[0]["this"]))
            ]
            curves = (f"${block} u 1:{i + 2} {it} notitle" for i, it in enumerate(styles))
            lines += [f"set title '{model} {work}, tokens/s'", "plot " + ", ".join(curves)]
    key = plots.key_of(list(zip(titles.values(), styles, strict=True)))
    plots.draw(path, (1000, 680), lines + key, blocks)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("bench", type=pathlib.Path, help="ik_llama.cpp's llama-sweep-bench")
    add("models", type=pathlib.Path, nargs="+", help="GGUF files")
    add("--out", type=pathlib.Path, required=True, help="the file of raw results")
    add("--plot", type=pathlib.Path, help="an SVG file to draw, with gnuplot")
    add("--rounds", type=int, default=3, help="default: 3")
    add("--threads", type=int, default=2, help="default: 2")
    add("--depth", type=int, default=16384, help="a multiple of 2048; default: 16384")
    add("--murmur", type=pathlib.Path, default=program.MURMUR, help="the build to measure")
    add("--other", type=pathlib.Path, metavar="MURMUR", help="measure this build too")
    args = parser.parse_args()
    builds = {"this": args.murmur} | ({"other": args.other} if args.other else {})
    rows, rounds_of = [], {}
    for model in args.models:
        trials = {f"{model.stem}/{i}" for i in range(args.rounds)}
        for trial in sorted(trials - finished_in(args.out)):
            say(trial)
            append(args.out, {"trial": trial} | one_round(args, model, builds))
        rounds = [it for it in read_records(args.out) if it["trial"] in trials]
        rounds_of[model.stem] = rounds
        for point, it in itertools.product(range(0, len(rounds[0]["this"]), 4), builds):
            rows.append([model.stem, it, str(point * STRIDE), *cells_of(rounds, it, point)])
    heads = ["reads: Murmur, peer", "ratio", "writes: Murmur, peer", "ratio", "a step of four"]
    print_table(["model", "build", "depth", *heads], rows)
    if args.plot:
        plot(args.plot, rounds_of)


if __name__ == "__main__":
    main()
