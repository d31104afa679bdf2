#!/usr/bin/env python3
"""Measures what samples of one prompt gain if the engine reads it once for all of them.

Sends a node as many requests for proposals as it has slots, at the same time, with and without the
header Murmur-Siblings, in turns. No prompt is in the engine's cache. Each figure is the median
[smallest .. largest]. Needs a release build: scripts/setup --for bench.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import http.client
import json
import pathlib
import re
import socket
import time

from testbed.servers import THREADS, Server, free_port
from testbed.statistics import figure

SENTENCE = "A river bends because its water runs faster along one bank and wears that bank away. "
CONTEXT_TOKENS = 4096


@dataclasses.dataclass(frozen=True)
class Samples:
    texts: list[str]
    prompt_tokens: int  # that the engine evaluated for all of them
    seconds: float


def prompt_tokens_evaluated(node: Server) -> int:
    """Returns the count of the node's engine, which listens on a Unix socket."""
    pid = node.process.pid
    engine = pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split()[0]
    arguments = pathlib.Path(f"/proc/{engine}/cmdline").read_text().split("\0")
    with contextlib.closing(http.client.HTTPConnection("engine")) as connection:
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.connect(arguments[arguments.index("--host") + 1])
        connection.request("GET", "/metrics")
        metrics = connection.getresponse().read().decode()
    return int(float(re.findall(r"(?m)^llamacpp:prompt_tokens_total (\S+)$", metrics)[0]))


def ask(node: Server, options: argparse.Namespace, round_: int, way: str) -> Samples:
    """Asks for the samples in one of three ways: shared, separate, or in turn."""
    headers = {"Murmur-Run": "0" * 16, "Murmur-Layer": "1", "Murmur-Time-Left-Ms": "600000"}
    if way == "shared":
        headers["Murmur-Siblings"] = str(options.samples)
    question = f"{round_}. {SENTENCE * options.sentences}Explain this to a child."
    body = {
        "model": "local",
        "messages": [{"role": "user", "content": question}],
        "max_tokens": options.tokens,
        "temperature": 0.7,
        "ignore_eos": True,
    }

    def sample(seed: int) -> str:
        connection, response = node.stream({**body, "seed": seed}, headers)
        with contextlib.closing(connection):
            return str(json.load(response)["choices"][0]["message"]["content"])

    before, started = prompt_tokens_evaluated(node), time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(1 if way == "in turn" else options.samples) as pool:
        texts = list(pool.map(sample, range(1, options.samples + 1)))
    seconds = time.monotonic() - started
    return Samples(texts, prompt_tokens_evaluated(node) - before, seconds)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    add = parser.add_argument
    add("--model", type=pathlib.Path, required=True, help="a GGUF file")
    add("--samples", type=int, choices=range(2, 17), default=4, metavar="N", help="and slots")
    add("--sentences", type=int, default=24, help="in the prompt")
    add("--tokens", type=int, default=64, help="in each sample")
    add("--rounds", type=int, choices=range(1, 100), default=5, metavar="N")
    options = parser.parse_args()

    port = free_port()
    flags = ["serve", "--model", options.model, "--port", port, "--slots", options.samples]
    flags += ["--ctx", CONTEXT_TOKENS, "--threads", THREADS, "--gpu", "off", "--log-level", "warn"]
    rounds: dict[str, list[Samples]] = {"separate": [], "shared": []}
    with Server([*flags, "--", "--metrics", "--no-cache-prompt"], port) as node:
        alone = ask(node, options, 1, "in turn")  # also warms it up
        for round_ in range(1, options.rounds + 1):
            for way in sorted(rounds, reverse=round_ % 2 == 0):
                rounds[way].append(ask(node, options, round_, way))
    for way, each in rounds.items():
        tokens = figure([samples.prompt_tokens for samples in each], digits=0)
        seconds = figure([samples.seconds for samples in each], " s", 2)
        same = sum(a == b for a, b in zip(each[0].texts, alone.texts, strict=True))
        print(f"{way}: {tokens} prompt tokens evaluated, {seconds}")
        print(f"  {same} of the first {options.samples} texts equal those written alone")
    pairs = zip(rounds["shared"], rounds["separate"], strict=True)
    print("ratio of the times:", figure([a.seconds / b.seconds for a, b in pairs], digits=2))


if __name__ == "__main__":
    main()
