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

from serving import THREADS, Server, figure, free_port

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


def ask(node: Server, options: argparse.Namespace, round_: int, shares: bool) -> Samples:
    headers = {"Murmur-Run": "0" * 16, "Murmur-Layer": "1", "Murmur-Time-Left-Ms": "600000"}
    if shares:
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
    with concurrent.futures.ThreadPoolExecutor(options.samples) as pool:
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
    add("--rounds", type=int, choices=range(1, 100), default=7, metavar="N")
    options = parser.parse_args()

    port = free_port()
    flags = ["serve", "--model", options.model, "--port", port, "--slots", options.samples]
    flags += ["--ctx", CONTEXT_TOKENS, "--threads", THREADS, "--gpu", "off", "--log-level", "warn"]
    rounds: dict[bool, list[Samples]] = {False: [], True: []}
    with Server([*flags, "--", "--metrics", "--no-cache-prompt"], port) as node:
        ask(node, options, 0, shares=True)  # warms it up
        for round_ in range(1, options.rounds + 1):
            for shares in (False, True) if round_ % 2 else (True, False):
                rounds[shares].append(ask(node, options, round_, shares))
    for shares, name in (False, "separate"), (True, "shared"):
        tokens = figure([samples.prompt_tokens for samples in rounds[shares]], digits=0)
        seconds = figure([samples.seconds for samples in rounds[shares]], " s", 2)
        print(f"{name}: {tokens} prompt tokens evaluated, {seconds}")
    pairs = list(zip(rounds[True], rounds[False], strict=True))
    print("ratio of the times:", figure([a.seconds / b.seconds for a, b in pairs], digits=2))
    same = [x == y for a, b in pairs for x, y in zip(a.texts, b.texts, strict=True)]
    print(f"samples with the same text both ways: {sum(same)} of {len(same)}")


if __name__ == "__main__":
    main()
