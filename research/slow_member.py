#!/usr/bin/env python3
"""What one hopeless member of four costs the others: median latencies with it and without it.

  research/slow_member.py [--questions N] [--recorded FILE]

Two clusters of four nodes answer the same questions at the same time, by a script: each says a text
of its own at a speed of its own. In one of them the fourth node rambles: it writes on and on and
never comes to an end. The first node is asked, one question after the other.

With a file of `murmur eval --record`, the nodes replay its models' texts in their recorded times.
"""
import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import random
import statistics
import sys
import tempfile
import time

from testbed.servers import Server, free_port
from testbed.statistics import figure
from who_knows import first_sample, load

WORDS = "the sky is blue since air scatters short waves of light more than long ones and so".split()
SPEEDS = (20, 24, 28, 32)  # tokens/s, about a small model on four old laptops
ANSWER_WORDS, RAMBLE_WORDS = 100, 20_000


def invented(index, words):
    """Returns a node's script. No loop is in it: those are ended where they are written."""
    chance = random.Random(index)
    answer = " ".join(chance.choice(WORDS) for _ in range(words)) + "."
    rule = {"answer": answer, "tokens_per_s": SPEEDS[index], "ttft_ms": 300}
    return {"model": f"model-{index}", "rules": [rule]}


def replayed(model, questions):
    """Returns the script of a node that answers as a recorded model did."""
    rules = []
    for question in questions:
        answer = first_sample(question["answers"][model])
        if not answer.get("seconds"):
            sys.exit(f"error: the recording has no time for an answer of {model}")
        tokens = max(1, len(answer["text"].split()))  # a script's tokens are words
        speed = tokens / answer["seconds"]
        rule = {"when": question["question"], "answer": answer["text"], "tokens_per_s": speed}
        rules.append(rule | {"ttft_ms": 1000 / speed})
    return {"model": model, "aggregates": False, "rules": rules}


def workload(options):
    """Returns the prompts, and the scripts of four good nodes."""
    nodes = range(len(SPEEDS))
    if not options.recorded:
        return ["Why?"] * options.questions, [invented(index, ANSWER_WORDS) for index in nodes]
    models, questions = load(options.recorded)
    questions = questions[: options.questions]
    scripts = [replayed(list(models)[index % len(models)], questions) for index in nodes]
    return [question["question"] for question in questions], scripts


def start_cluster(stack, scripts):
    """Returns the node that is asked."""
    folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
    ports = [free_port() for _ in scripts]
    for index, script in enumerate(scripts):
        answers = folder / f"{index}.json"
        answers.write_text(json.dumps(script))
        peers = [f"--peer=n{at}=http://127.0.0.1:{port}" for at, port in enumerate(ports)]
        del peers[index]
        arguments = ["serve", "--name", f"n{index}", "--port", ports[index], "--script", answers]
        node = stack.enter_context(
            Server([*arguments, *peers, "--log-level", "warn"], ports[index])
        )
        first = node if index == 0 else first
    return first


def latencies(node, prompts):
    """Seconds to the end of each answer."""
    seconds = []
    for prompt in prompts:
        messages = [{"role": "user", "content": prompt}]
        body = {"model": "murmur", "messages": messages, "stream": True}
        started = time.monotonic()
        connection, response = node.stream(body)
        response.read()
        seconds.append(time.monotonic() - started)
        connection.close()
    return seconds


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--questions", type=int, default=15)
    parser.add_argument("--recorded", metavar="FILE")
    prompts, scripts = workload(parser.parse_args())
    with_rambler = [*scripts[:3], invented(3, RAMBLE_WORDS)]
    with contextlib.ExitStack() as stack:
        nodes = [start_cluster(stack, scripts), start_cluster(stack, with_rambler)]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            usual, rambling = pool.map(lambda node: latencies(node, prompts), nodes)
    ratio = statistics.median(rambling) / statistics.median(usual)
    print(f"four good nodes: {figure(usual, ' s', 2)}")
    print(f"one of them never ends: {figure(rambling, ' s', 2)}, {ratio:.2f} times the median")


if __name__ == "__main__":
    main()
