#!/usr/bin/env python3
"""A batch with real models on unequal devices, beside what those devices can do.

  research/batch_speed.py MODEL.gguf [MODEL.gguf ...] [--cores 0.6 0.4 0.25 0.15] [--lines 120]

Each device is a node with one slot within a quota of the processor, which needs root. The devices
take the models in turn. Each round measures, with the same kind of lines:

  sum        a llama-server on each device, all at the same time, each with lines of its own
  batch      one batch at the first node, from its creation to its end, on any model
  one        one llama-server on the first device, with as many slots as there are devices

Last, the owner of each device asks a question, while it is idle and during a batch of long lines.
The quotas together must stay below the machine's cores.
"""

import argparse
import concurrent.futures
import contextlib
import functools
import itertools
import json
import time
from collections.abc import Sequence

from support.batches.timing import CONTEXT, batch_lines_per_s, first_word_s, request, start_batch
from support.client import post
from testbed.clusters import household
from testbed.groups import PERIOD_US, share_of_processor
from testbed.servers import Server, start_node
from testbed.statistics import figure


def lines_per_s(server: Server, slots: int, seconds: float) -> float:
    """Keeps a request waiting beside those in the server's slots."""
    begin = time.monotonic()

    def keep_asking(_: int) -> int:
        count = 0
        while time.monotonic() < begin + seconds:
            post(server, "/v1/chat/completions", json.dumps(request()).encode())
            count += 1
        return count

    with concurrent.futures.ThreadPoolExecutor(slots + 1) as pool:
        return sum(pool.map(keep_asking, range(slots + 1))) / (time.monotonic() - begin)


def report_owners_wait(nodes: Sequence[Server]) -> None:
    def waits(node: Server) -> list[float]:
        seconds = []
        for _ in range(5):
            time.sleep(3)  # for the batch to come back
            seconds.append(first_word_s(node))
        return seconds

    with concurrent.futures.ThreadPoolExecutor(len(nodes)) as pool:
        idle = list(pool.map(waits, nodes))
        batch = start_batch(nodes[0], 500, sentences=20)
        busy = list(pool.map(waits, nodes))
    post(nodes[0], f"/v1/batches/{batch}/cancel", b"{}")
    for number, (without, beside) in enumerate(zip(idle, busy, strict=True)):
        print(
            f"first word on device {number + 1}: {figure(without, ' s', 2)} idle,",
            f"{figure(beside, ' s', 2)} during a batch",
        )


def engine_flags(model: str, slots: int) -> list[object]:
    sizes = ["--parallel", slots, "--ctx-size", slots * CONTEXT, "--threads", 1]
    return ["engine", "--model", model, "--host", "127.0.0.1", *sizes]


def measure(options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
    shares = [stack.enter_context(share_of_processor()) for _ in options.cores]
    models = list(itertools.islice(itertools.cycle(options.models), len(shares)))
    servers = [
        stack.enter_context(start_node(engine_flags(model, 1), share))
        for share, model in zip(shares, models, strict=True)
    ]
    one = stack.enter_context(start_node(engine_flags(models[0], len(shares)), shares[0]))
    flags = [["--model", it, "--ctx", CONTEXT, "--threads", 1, "--gpu", "off"] for it in models]
    nodes = stack.enter_context(household(flags, shares))
    for server in [*servers, one]:
        lines_per_s(server, 0, 0.1)  # reads the weights
    for node in nodes:
        first_word_s(node)
    for share, cores in zip(shares, options.cores, strict=True):
        share.set(cores, PERIOD_US)
    of_sum, of_one = [], []
    for _ in range(options.rounds):
        batch = batch_lines_per_s(nodes[0], options.lines)
        seconds = options.lines / batch / 2
        with concurrent.futures.ThreadPoolExecutor(len(servers)) as pool:
            each = pool.map(functools.partial(lines_per_s, slots=1, seconds=seconds), servers)
        summed = sum(each)
        alone = lines_per_s(one, len(shares), seconds)
        print(f"lines per second: sum {summed:.2f}, batch {batch:.2f}, one {alone:.2f}", flush=True)
        of_sum.append(batch / summed)
        of_one.append(batch / alone)
    print(f"batch / sum: {figure(of_sum, '', 2)}\nbatch / one: {figure(of_one, '', 2)}")
    report_owners_wait(nodes)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("models", nargs="+", metavar="MODEL.gguf")
    parser.add_argument("--cores", type=float, nargs="+", default=[0.6, 0.4, 0.25, 0.15])
    parser.add_argument("--lines", type=int, default=120)
    parser.add_argument("--rounds", type=int, default=3)
    with contextlib.ExitStack() as stack:
        measure(parser.parse_args(), stack)


if __name__ == "__main__":
    main()
