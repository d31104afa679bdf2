#!/usr/bin/env python3
"""Measures how fast a node reads a prompt and then writes, beside OpenVINO GenAI.

    pip install openvino-genai
    research/beside_openvino.py MODEL.gguf --out openvino.jsonl

Both open the same file, and take turns. The same command resumes.
"""

import argparse
import importlib
import pathlib
import random
import statistics

from kernels import ANSWER_TOKENS, TOKEN, Chat
from testbed.api import Json
from testbed.records import append, finished_in, read_records
from testbed.servers import start_node
from testbed.statistics import figure
from testbed.tables import print_table

WARM_UP_TOKENS = 64


def by_node(model: pathlib.Path, threads: int, lengths: list[int]) -> list[Json]:
    flags = ["--model", model, "--threads", threads, "--gpu", "off", "--ctx", max(lengths) + 512]
    points = []
    with start_node(["serve", *flags]) as node:
        for seed, tokens in enumerate([WARM_UP_TOKENS, *lengths]):
            chat = Chat(node)
            chat.chance.seed(seed)  # so that no prompt begins like an earlier one
            points.append({"reads": chat.read(tokens), "writes": chat.write()})
    return points[1:]


def by_openvino(model: pathlib.Path, threads: int, lengths: list[int]) -> list[Json]:
    numpy, openvino, genai = map(importlib.import_module, ("numpy", "openvino", "openvino_genai"))
    pipeline = genai.LLMPipeline(str(model), "CPU", INFERENCE_NUM_THREADS=threads)
    settings = genai.GenerationConfig(max_new_tokens=1 + ANSWER_TOKENS, ignore_eos=True)
    points = []
    for seed, tokens in enumerate([WARM_UP_TOKENS, *lengths]):
        prompt = numpy.array([random.Random(seed).choices(range(TOKEN, 30_000), k=tokens)])
        times = pipeline.generate(openvino.Tensor(prompt), settings).perf_metrics
        reads, writes = tokens / times.get_ttft().mean, 1 / times.get_tpot().mean
        points.append({"reads": 1000 * reads, "writes": 1000 * writes})
    return points[1:]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("model", type=pathlib.Path, help="a GGUF file of Llama's architecture")
    add("--out", type=pathlib.Path, required=True, help="the file of raw results")
    add("--tokens", type=int, nargs="+", default=[512, 4096], help="of the prompts")
    add("--rounds", type=int, default=3, help="default: 3")
    add("--threads", type=int, default=2, help="default: 2")
    args = parser.parse_args()
    systems = {"Murmur": by_node, "OpenVINO": by_openvino}
    for trial in sorted(set(map(str, range(args.rounds))) - finished_in(args.out)):
        results = {name: it(args.model, args.threads, args.tokens) for name, it in systems.items()}
        append(args.out, {"trial": trial} | results)
    rounds = read_records(args.out)
    rows = []
    for point, tokens in enumerate(args.tokens):
        row = [str(tokens)]
        for work in ("reads", "writes"):
            own, peer = ([it[name][point][work] for it in rounds] for name in systems)
            row += [f"{statistics.median(own):.1f}, {statistics.median(peer):.1f}"]
            row += [figure([a / b for a, b in zip(own, peer, strict=True)], digits=2)]
        rows.append(row)
    print_table(["tokens", "reads: Murmur, peer", "ratio", "writes: Murmur, peer", "ratio"], rows)


if __name__ == "__main__":
    main()
