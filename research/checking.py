#!/usr/bin/env python3
"""Measures the checks of an answer: code's arithmetic, the writer's doubts, a second device.

    research/checking.py smollm3-3b --out sums.jsonl --systems murmur alone
    research/checking.py smollm3-3b --out facts.jsonl --questions trivia.jsonl --devices 2

Each line of --questions has a `question` and an `answer`: a number, or a list of right texts.
Lines whose `part` is "tune" are left out. The same command resumes.
"""

import argparse
import collections
import json
import pathlib
import re
import statistics

from scorecard import SYSTEMS, ask
from testbed.api import Json
from testbed.clusters import household
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.servers import ALL_THREADS, start_node
from testbed.statistics import figure
from testbed.tables import print_table

SUMS = pathlib.Path(__file__).parent / "ordinary_chats" / "sums.jsonl"
FIGURE = re.compile(r"\d+(?:[.,]\d+|[ \u00a0\u202f]\d{3}\b)*")
CENT = 0.00501
WARNINGS = {"writer_unsure", "second_differs", "second_result_differs"}


def values_in(text: str) -> list[float]:
    """Returns the numbers of a text under both decimal marks."""
    plain = [
        re.sub(rf"[^\d{mark}]", "", numeral).replace(mark, ".")
        for numeral in FIGURE.findall(re.sub(r"[{}]|\\,", "", text))
        for mark, other in (".,", ",.")
        if not re.search(rf"[{other}](?!\d{{3}}\b)", numeral)
    ]
    return [float(it) for it in plain if it.count(".") < 2]


def words_of(text: str) -> str:
    """Returns a text as TriviaQA compares it: without case, punctuation and articles."""
    words = re.findall(r"[^\W_]+", text.lower())
    return f" {' '.join(it for it in words if it not in ('a', 'an', 'the'))} "


def is_right(question: Json, text: str) -> bool:
    """A number must stand, to the cent, in the last box, or the last line with a new number."""
    if isinstance(question["answer"], list):
        return any(words_of(it) in words_of(text) for it in question["answer"])
    given = set(values_in(question["question"])) - {float(question["answer"])}
    if boxes := re.findall(r"\\boxed(.*)", text):
        text, given = boxes[-1], set()
    lines = [it for it in map(values_in, text.splitlines()) if set(it) - given]
    return any(abs(it - float(question["answer"])) < CENT for line in lines[-1:] for it in line)


def print_results(records: list[Json]) -> None:
    groups = collections.defaultdict(list)
    for it in records:
        warned = ["any warning"] if WARNINGS.intersection(it["notes"]) else []
        for sign in ("all", *warned, *it["checks"], *it["notes"]):
            groups[it["system"], sign].append(it)
    rows = []
    for key, answers in sorted(groups.items()):
        right = sum(is_right(it["asked"], it["text"]) for it in answers)
        seconds = statistics.mean(it["whole_s"] for it in answers)
        rows.append([*key, str(right), str(len(answers) - right), f"{seconds:.1f}"])
    print_table(["system", "answers with", "right", "wrong", "mean time, s"], rows)
    alone = {it["asked"]["question"]: it for it in groups["alone", "all"]}
    pairs = [(it, alone.get(it["asked"]["question"], {})) for it in groups["murmur", "all"]]
    for time in ("first_word_s", "whole_s"):
        if ratios := [a[time] / b[time] for a, b in pairs if time in a and time in b]:
            print(f"{time}, over the model alone, of {len(ratios)}: {figure(ratios, digits=2)}")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("model", help="a GGUF file, or the name of a pulled model")
    parser.add_argument("--out", type=pathlib.Path, required=True, help="the file of raw answers")
    parser.add_argument("--questions", type=pathlib.Path, default=SUMS, help="default: our sums")
    parser.add_argument("--systems", nargs="+", choices=SYSTEMS, default=["murmur"])
    parser.add_argument("--devices", type=int, default=1, help="default: 1")
    parser.add_argument("--every", type=int, default=1, help="ask only every Nth question")
    parser.add_argument("--tokens", type=int, default=400, help="of an answer; default: 400")
    args = parser.parse_args()
    lines = filter(str.strip, args.questions.read_text(encoding="utf-8").split("\n"))
    questions = [it for it in map(json.loads, lines) if it.get("part") != "tune"]
    done = finished_in(args.out)
    model = ["--model", args.model, "--threads", max(1, ALL_THREADS // args.devices)]
    with (
        start_node(["serve", "--temporary-store", *model]) as alone,
        household([model] * args.devices) as nodes,
    ):
        for node in (alone, *nodes):
            ask(node, "alone", [{"role": "user", "content": "Say hi."}], 1)  # loads the weights
        for question in questions[:: args.every]:
            for system in args.systems:
                trial = f"{system}: {question['question']}"
                if trial in done:
                    continue
                say(trial)
                messages = [{"role": "user", "content": question["question"]}]
                node = alone if system == "alone" else nodes[0]
                answer = ask(node, system, messages, args.tokens)
                append(args.out, answer | {"trial": trial, "system": system, "asked": question})
    print_results(read_records(args.out))


if __name__ == "__main__":
    main()
