#!/usr/bin/env python3
"""Measures the wait from the end of the last proposal to the first word of the answer.

Compares Murmur's plan moa with a script over plain llama.cpp servers, which keep their prompt
caches. Both get the same questions and the same template, in turns, on the same devices. A device
is a share of this machine's processor, so the benchmark needs the right to make control groups.
In each round, the script asks every device for as many tokens as that device wrote for Murmur.
Each figure is the median [smallest .. largest]. Needs a release build: scripts/setup --for bench.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import pathlib
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import Any

from support.plans.template import AFTER, BEFORE, EACH
from testbed.api import text_in
from testbed.groups import PERIOD_US, share_of_processor
from testbed.servers import Server, start_node
from testbed.statistics import figure

Json = dict[str, Any]

CONTEXT_TOKENS = 2048
TEMPERATURE = 0.7
QUESTIONS = [
    "Why do rivers bend?",
    "How does a refrigerator keep food cold?",
    "Why is the sky blue?",
    "What is a prime number?",
    "Why do cats purr?",
    "What does yeast do in bread?",
    "Why does ice float?",
    "What is the purpose of a compass?",
    "Why do we have seasons?",
    "How do bees make honey?",
    "What causes the tides?",
]


@dataclasses.dataclass(frozen=True)
class Devices:
    """The first device is the one that is asked."""

    nodes: list[Server]
    servers: list[Server]


@contextlib.contextmanager
def devices_with(cores: list[float], model: pathlib.Path) -> Iterator[Devices]:
    """Starts a node and a plain server on each device."""
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        template = folder / "template.txt"
        template.write_text(BEFORE + "{{#proposals}}" + EACH + "{{/proposals}}" + AFTER)
        shares = [stack.enter_context(share_of_processor()) for _ in cores]
        devices = Devices([], [])
        for number, share in reversed(list(enumerate(shares))):
            node: list[object] = ["serve", "--name", f"n{number}", "--gpu", "off"]
            node += ["--ctx", CONTEXT_TOKENS, "--template", template, "--log-level", "warn"]
            if number == 0:
                node += [
                    f"--peer=n{at}=http://127.0.0.1:{peer.port}"
                    for at, peer in enumerate(devices.nodes, start=1)
                ]
            server = ["engine", "--ctx-size", CONTEXT_TOKENS, "--parallel", 1, "--device", "none"]
            for flags, started in (node, devices.nodes), (server, devices.servers):
                process = start_node([*flags, "--model", model, "--threads", 1], share)
                started.insert(0, stack.enter_context(process))
        for share, its_cores in zip(shares, cores, strict=True):
            share.set(its_cores, PERIOD_US)
        yield devices


def chunks(server: Server, text: str, fields: Json) -> Iterator[Json]:
    """Yields the chunks of the answer. Closing the iterator hangs up."""
    messages = [{"role": "user", "content": text}]
    body = {"messages": messages, "temperature": TEMPERATURE, "stream": True, **fields}
    for chunk in server.chunks(body):
        if "error" in chunk:
            sys.exit(f"read_ahead.py: {chunk['error']}")
        yield chunk


def murmur_wait(devices: Devices, question: str, fields: Json) -> tuple[float, list[Json]]:
    """Returns the wait in seconds, and each device's proposal as the trace has it."""
    count = len(devices.nodes)
    plan = {"layers": 1, "fan_out": count - 1, "trace": "stream"}
    request = {"model": "murmur:moa", "murmur": plan, **fields}
    last_end = first_word = 0.0
    trace: Json = {}
    for chunk in chunks(devices.nodes[0], question, request):
        told = chunk.get("murmur", {})
        if told.get("progress", {}).get("state") in ("done", "cut"):
            last_end = time.monotonic()
        if text_in(chunk) and not first_word:
            first_word = time.monotonic()
        trace = told if "layers" in told else trace
    written = {
        proposal["node"]: proposal
        for proposal in trace["layers"][0]["proposals"]
        if proposal["outcome"] in ("done", "cut")
    }
    if len(written) != count or trace["path"] != "synthesis":
        sys.exit(f"read_ahead.py: the answer is no synthesis of all proposals: {trace}")
    return first_word - last_end, [written[f"n{number}"] for number in range(count)]


def script_wait(devices: Devices, question: str, tokens: list[int]) -> float:
    """Returns the wait in seconds."""

    def propose(server: Server, count: int) -> str:
        fields = {"max_tokens": count, "ignore_eos": True}
        return "".join(map(text_in, chunks(server, question, fields)))

    with concurrent.futures.ThreadPoolExecutor(len(tokens)) as pool:
        proposals = list(pool.map(propose, devices.servers, tokens))
    last_end = time.monotonic()
    blocks = "".join(EACH.replace("{{text}}", text) for text in proposals)
    prompt = (BEFORE + blocks + AFTER).replace("{{question}}", question)
    fields = {"max_tokens": 4, "ignore_eos": True}
    words = [time.monotonic() for c in chunks(devices.servers[0], prompt, fields) if text_in(c)]
    return words[0] - last_end


def measure(cores: list[float], options: argparse.Namespace) -> str:
    """Returns the cells of a row: the measured speed, the tokens, both waits and their ratio."""
    fields: Json = {"max_tokens": options.tokens}
    if options.equal_lengths:
        fields["ignore_eos"] = True
    ours, theirs, lengths, speeds = [], [], [], []
    with devices_with(cores, options.model) as devices:
        murmur_wait(devices, "Hello!", {"max_tokens": 8})  # warms both up
        script_wait(devices, "Hello!", [8] * len(cores))
        for question in QUESTIONS[: options.rounds]:
            prompt = f"{question} {options.instruction}".strip()
            wait, proposals = murmur_wait(devices, prompt, fields)
            tokens = [proposal["tokens"] for proposal in proposals]
            own, *others = (proposal["tokens_per_s"] for proposal in proposals)
            speeds.append(own / statistics.mean(others))
            ours.append(wait)
            theirs.append(script_wait(devices, prompt, tokens))
            lengths += tokens
            print(f"  {tokens} tokens: {wait:.2f} s, script {theirs[-1]:.2f} s", file=sys.stderr)
    ratios = [our / their for our, their in zip(ours, theirs, strict=True)]
    setting = [figure(speeds, digits=1), figure(lengths, digits=0)]
    waits = [figure(ours, " s", 2), figure(theirs, " s", 2)]
    return " | ".join([*setting, *waits, figure(ratios, digits=2)])


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    add = parser.add_argument
    add("--model", type=pathlib.Path, required=True, help="a GGUF file, for every device")
    add("--devices", type=int, nargs="+", choices=range(2, 9), default=[2, 4], metavar="N")
    add("--speeds", type=float, nargs="+", default=[2, 1], help="of the asked device; others: 1")
    add("--cores", type=float, default=0.25, help="of a device of speed 1")
    add("--rounds", type=int, choices=range(1, len(QUESTIONS) + 1), default=7, metavar="N")
    add("--instruction", default="Answer in a few sentences.", help="follows each question")
    add("--tokens", type=int, default=256, help="the most in a proposal")
    add("--equal-lengths", action="store_true", help="every proposal has that many tokens")
    options = parser.parse_args()
    if not all(0 < options.cores * speed <= 1 for speed in [1, *options.speeds]):
        parser.error("a device has one thread: --cores times each speed must be in (0, 1]")
    if options.tokens < 1:
        parser.error("--tokens must be at least 1")
    return options


def main() -> None:
    options = parse_options()
    print("| devices | speed of the asked one | tokens of a proposal | Murmur | script | ratio |")
    print("|---|---|---|---|---|---|", flush=True)
    for speed in options.speeds:
        for count in options.devices:
            cores = [options.cores * speed] + [options.cores] * (count - 1)
            print(f"| {count} | {measure(cores, options)} |", flush=True)


if __name__ == "__main__":
    main()
