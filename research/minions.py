#!/usr/bin/env python3
"""Measures how much of a large model's accuracy a supervisor keeps, and for how many of its tokens.

    research/minions.py FOLDER --models LARGE.gguf BEST_SMALL.gguf SMALL.gguf --out minions.jsonl

FOLDER has the sets `wiki` and `multihop`, in the format of documents.py. Each document is cut down
around its question's evidence. The records hold ids and answers, but no question and no document.
The same command resumes. docs/research/documents.md has the method.
"""

import argparse
import contextlib
import os
import pathlib
import random
import statistics
import tempfile
from collections.abc import Iterator
from unittest import mock

from support.documents.report import difference_text, is_right, paired, share_text
from support.documents.sets import Choice, Question, chosen, holds, read_set
from support.documents.systems import Alone, Murmur, Setup, System, Text, cluster
from support.documents.timing import timed
from testbed.api import Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.statistics import figure
from testbed.tables import print_table

CHARACTERS_PER_TOKEN = 4
ANSWER_TOKENS = 128
CONTEXT = 16384
BASELINE = "large-reads-all"
SYSTEMS = (BASELINE, "minions", "minion", "large-lookup", "small-lookup")


def cut_down(question: Question, tokens: int) -> str:
    """Returns about so many tokens of the document, with the evidence at a random place."""
    whole = question.document.read_text(encoding="utf-8")
    chance = random.Random(question.name)
    room = tokens * CHARACTERS_PER_TOKEN
    if not question.evidence:
        lines = whole.splitlines(keepends=True)
        first = next((i for i, it in enumerate(lines) if holds(it, question.answers)), 0)
        at = len("".join(lines[: first + 1]))
        start = max(0, min(at - chance.randrange(room // 2, room), len(whole) - room))
        return whole[start : start + room]
    paragraphs = whole.split("\n\n")
    kept = [it for it in paragraphs if it.strip() in question.evidence]
    if len(kept) < len(question.evidence):
        raise ValueError(f"{question.document} lacks the evidence of {question.name}")
    for it in chance.sample(paragraphs, len(paragraphs)):
        if it not in kept and sum(map(len, kept)) + len(it) <= room:
            kept.append(it)
    return "\n\n".join(it for it in paragraphs if it in kept)


@contextlib.contextmanager
def running(name: str, models: list[pathlib.Path | str]) -> Iterator[System]:
    """Gives a system new nodes, so that it finds nothing in a cache."""
    members = models if name.startswith("minion") else [models[name == "small-lookup"]]
    with (
        tempfile.TemporaryDirectory() as data,
        mock.patch.dict(os.environ, XDG_DATA_HOME=data),  # so that none finds a pulled reranker
        cluster(members, Setup(CONTEXT, 0, [])) as node,
    ):
        if name == BASELINE:
            yield Alone(node, ANSWER_TOKENS)
            return
        system = Murmur(node, "murmur:" + name.split("-")[-1], ANSWER_TOKENS)
        if name.startswith("minion"):
            system.options["supervisor"] = "n0"
        yield system


def record_of(result: Json, question: Question) -> Json:
    """Leaves out the quotations, and counts the tokens of the model that has led."""
    reading = result.get("reading", {})
    usage = reading.get("supervisor") or result.get("usage") or {}
    return {name: result[name] for name in ("answer", "error", "seconds") if name in result} | {
        "answers": question.answers,
        "reading": {"found": reading.get("found")},
        "tokens": usage.get("prompt_tokens", 0) + usage.get("completion_tokens", 0),
    }


def row_of(name: str, records: list[Json]) -> list[str]:
    own = [it for it in records if it["system"] == name]
    pairs = paired(own, [it for it in records if it["system"] == BASELINE and it["tokens"]])
    counts = [[is_right(it) for it in own if it["set"] == one] for one in ("wiki", "multihop")]
    return [
        name,
        share_text(map(is_right, own)),
        *(f"{sum(it)}/{len(it)}" for it in counts),
        difference_text(pairs),
        f"{statistics.mean(it['tokens'] for it in own):.0f}",
        figure([it["seconds"] for it in own], digits=0),
    ]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("folder", type=pathlib.Path, help="with wiki.jsonl and multihop.jsonl")
    add("--models", type=pathlib.Path, nargs="+", required=True, help="GGUF files, the best first")
    add("--out", type=pathlib.Path, required=True, help="the file of raw answers")
    add("--systems", nargs="+", choices=SYSTEMS, default=SYSTEMS, help="default: all")
    add("--half", choices=("tune", "held-out"), default="held-out", help="default: held-out")
    add("--limit", type=int, default=20, help="questions of each set; default: 20")
    add("--tokens", type=int, default=6000, help="of each document; default: 6000")
    args = parser.parse_args()
    if not args.models[1:]:
        parser.error("--models needs a supervisor and at least one reader")
    choice = Choice(args.half, ["needle", "multi-hop"], limit=args.limit)
    sets = [chosen(read_set(args.folder, it), choice) for it in ("multihop", "wiki")]
    finished = finished_in(args.out)
    trials = set()
    for question in (it for pair in zip(*sets, strict=False) for it in pair):
        text = Text(question.document.name, cut_down(question, args.tokens))
        for name in args.systems:
            trials.add(trial := f"{question.name}/{args.tokens}/{name}")
            if trial in finished:
                continue
            say(trial)
            with running(name, args.models) as system:
                result = timed(system, text, question.text)
            head = {"trial": trial, "set": question.set_name, "id": question.name, "system": name}
            append(args.out, head | record_of(result, question))
    records = [it for it in read_records(args.out) if it["trial"] in trials]
    heads = ["system", "% right", "one step", "two steps", "points over reading all"]
    heads += ["the leader's tokens", "seconds"]
    print_table(heads, (row_of(it, records) for it in args.systems))


if __name__ == "__main__":
    main()
