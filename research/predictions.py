#!/usr/bin/env python3
"""The speeds that the page's Models predicts while a toy model runs, and the measured ones.

  research/predictions.py MODEL.gguf... [--threads 1] [--rounds 5] [--tokens 16]

In each round, a node starts with the bundled student and predicts all speeds. Then it uses each
model in turn. The result is the median of the rounds' ratios, because a machine's speed drifts.
A prediction should be right within 20%. While ten pages are read, the node also says how long the
rest will take; the median of those statements counts. The machine must be idle.
"""

import argparse
import pathlib
import random
import statistics
import sys
import tempfile
import time

from testbed import program
from testbed.api import Api, Json, chat
from testbed.servers import start_node
from testbed.statistics import figure
from testbed.tables import judged, print_table
from testbed.waiting import LabError, wait_until

TOY = program.ROOT / "models" / "student.gguf"
ERROR_MAX = 0.2
PAGE_TOKENS = 600


def predictions(node: Api) -> dict[str, Json]:
    """Returns the models by name, once the node has measured its device."""

    def settled() -> Json | None:
        listing = node.json("/murmur/models")
        return None if listing["measuring"] else listing

    listing = wait_until(settled, "the node's measurement", every_s=0.5)
    return {model["name"]: model for model in listing["models"]}


def is_hashed(node: Api) -> bool:
    """Hashing a new file takes a core from the engine."""
    own = node.json("/murmur/peers")["members"][0]
    return bool(own["weights_hash"]) and own["model"] == node.json("/health")["model"]


def ten_pages(node: Api, predicted: Json) -> dict[str, tuple[float, float]]:
    text = ""
    while len(node.json("/tokenize", {"content": text})["tokens"]) < 10 * PAGE_TOKENS - 100:
        text += "".join(f"Room {random.randrange(999)} is free. " for _ in range(10))
    began, said = time.monotonic(), []
    body = chat(text, 1) | {"model": "murmur", "stream": True, "murmur": {"trace": "stream"}}
    for chunk in node.chunks(body, 3600):
        progress = chunk.get("murmur", {}).get("progress", {}).get("prompt_progress", {})
        if left := progress.get("seconds_left"):
            said.append((progress["total"] - progress["processed"], left, time.monotonic()))
    ended = time.monotonic()
    if not said:
        raise LabError("the node has not said how long the reading takes")
    rests = [(tokens / left, tokens / (ended - at)) for tokens, left, at in said]
    rests.sort(key=lambda it: abs(it[0] / it[1] - 1))
    whole = 10 * PAGE_TOKENS / predicted["ten_pages_s"], 10 * PAGE_TOKENS / (ended - began)
    return {"reads ten pages": whole, "reads their rest": rests[len(rests) // 2]}


def one_round(options: argparse.Namespace) -> dict[str, tuple[float, float]]:
    """Returns each model's predicted and measured tokens/s."""
    speeds = {}
    with tempfile.TemporaryDirectory() as data:
        store = pathlib.Path(data, "models")
        store.mkdir()
        files = {file.stem: file for file in options.models}
        for name, file in files.items():
            (store / f"{name}.gguf").symlink_to(file.resolve())
        flags = ["--data", data, "--model", TOY, "--gossip", "127.0.0.1:0", "--peer-port", 0]
        flags += ["--threads", options.threads, "--gpu", "off", "--ctx", 8192, "--guesser", "off"]
        with start_node(["up", *flags]) as node:
            predicted = predictions(node)
            for name in files:
                node.json("/murmur/models/use", {"model": name})
                wait_until(lambda: is_hashed(node), "the file's hash", every_s=0.5)
                node.json("/completion", {"prompt": [100], "n_predict": 2})  # reads the weights
                for verb, tokens, key, field in (
                    ("writes", 20, "tokens_per_s", "predicted_per_second"),
                    ("reads", PAGE_TOKENS, "prompt_tokens_per_s", "prompt_per_second"),
                ):
                    body = {"prompt": random.sample(range(300, 9000), tokens), "ignore_eos": True}
                    body["n_predict"] = options.tokens if verb == "writes" else 1
                    timings = node.json("/completion", body)["timings"]
                    speeds[f"{name} {verb}"] = predicted[name][key], timings[field]
                speeds |= {f"{name} {k}": it for k, it in ten_pages(node, predicted[name]).items()}
    return speeds


def row(name: str, rounds: list[tuple[float, float]]) -> list[str]:
    ratios = [predicted / measured for predicted, measured in rounds]
    error = statistics.median(abs(it - 1) for it in ratios)
    speeds = [figure(list(column), digits=1) for column in zip(*rounds, strict=True)]
    return [name, *speeds, figure(ratios, digits=2), judged(f"{error:.0%}", error <= ERROR_MAX)]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("models", nargs="+", type=pathlib.Path, help="GGUF files")
    parser.add_argument("--murmur", type=pathlib.Path, default=program.MURMUR, help="the program")
    parser.add_argument("--threads", type=int, default=1, help="0: one for each core")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--tokens", type=int, default=16, help="of each answer")
    options = parser.parse_args()
    if options.rounds < 1 or options.tokens < 2:
        parser.error("it takes at least one round and two tokens")
    for file in [*options.models, options.murmur]:
        if not file.is_file():
            parser.error(f"{file} is not a file")
    program.MURMUR = options.murmur
    rounds = [one_round(options) for _ in range(options.rounds)]
    heads = ["model", "predicted tokens/s", "measured", "predicted / measured", "median error"]
    print_table(heads, [row(name, [it[name] for it in rounds]) for name in rounds[0]])


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"error: {error}")
