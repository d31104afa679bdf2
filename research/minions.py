#!/usr/bin/env python3
"""Measures how much of a large model's accuracy a supervisor keeps, and for how many of its tokens.

    research/minions.py FOLDER --models LARGE.gguf BEST_SMALL.gguf SMALL.gguf \\
        --out minions.jsonl --marks marks.jsonl --judge https://api.openai.com/v1#MODEL

FOLDER has the sets `wiki` and `multihop`, in the format of documents.py. Each document is cut down
around its questions' evidence. The records hold ids and answers, but no question and no document.
The same command resumes. The judge's key is OPENAI_API_KEY. docs/research/documents.md has the
method.
"""

import argparse
import collections
import contextlib
import itertools
import operator
import os
import pathlib
import random
import statistics
import sys
import tempfile
from collections.abc import Iterator
from unittest import mock

from support.documents.report import difference_text, paired, share_text
from support.documents.sets import Choice, Question, chosen, holds, read_set
from support.documents.systems import Alone, Murmur, Setup, System, Text, cluster
from support.documents.timing import timed
from support.plans.judge import BEST, WORST, Judge
from support.plans.open_rows import key_of
from testbed.api import Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.statistics import figure
from testbed.tables import print_table
from testbed.waiting import LabError

CHARACTERS_PER_TOKEN = 4
ANSWER_TOKENS = 128
CONTEXT = 16384
BASELINE = "large-reads-all"
SYSTEMS = (BASELINE, "minions", "minion", "large-lookup", "small-lookup")
SETS = ("multihop", "wiki")
BOOT_ID = pathlib.Path("/proc/sys/kernel/random/boot_id")
FOR_THE_JUDGE = (
    "{question}\n\n(For the judge: a right answer says this, in any words: {answers}. Give it "
    f"{BEST}. Give {WORST} to an answer whose conclusion is another one, or that has none.)"
)


def cut_down(questions: list[Question], room: int) -> Text:
    """Returns so many characters of their document: its beginning, or the evidence and more."""
    path = questions[0].document
    whole = path.read_text(encoding="utf-8")
    evidence = {it for question in questions for it in question.evidence}
    if not evidence:
        return Text(path.name, whole[:room])
    paragraphs = whole.split("\n\n")
    kept = [it for it in paragraphs if it.strip() in evidence]
    if len(kept) < len(evidence):
        raise LabError(f"{path} lacks the evidence of a question")
    for it in random.Random(path.name).sample(paragraphs, len(paragraphs)):
        if it not in kept and sum(map(len, kept)) + len(it) <= room:
            kept.append(it)
    return Text(path.name, "\n\n".join(it for it in paragraphs if it in kept))


def groups_of(questions: list[Question], limit: int, room: int) -> list[list[Question]]:
    """Groups so many questions by document, because reading each whole takes most of the time."""
    if not any(it.evidence for it in questions):
        questions = [it for it in questions if holds(cut_down([it], room).content, it.answers)]
        # An article's questions with one answer are mostly the same question in other words.
        keys = [(it.document, it.answers) for it in questions]
        questions = [questions[keys.index(it)] for it in dict.fromkeys(keys)]
        counts = collections.Counter(it.document for it in questions)
        questions.sort(key=lambda it: (-counts[it.document], it.document))
    groups = collections.defaultdict(list)
    for it in questions[:limit]:
        groups[it.document].append(it)
    return list(groups.values())


@contextlib.contextmanager
def running(name: str, models: list[pathlib.Path | str]) -> Iterator[System]:
    """Gives a system new nodes, so that it finds no other system's work in a cache."""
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


def record_of(result: Json) -> Json:
    """Leaves out the quotations, and counts the tokens of the model that has led."""
    reading = result.get("reading", {})
    usage = reading.get("supervisor") or result.get("usage") or {}
    tokens = usage.get("prompt_tokens", 0) + usage.get("completion_tokens", 0)
    kept = {name: result[name] for name in ("answer", "error", "seconds") if name in result}
    return kept | {"tokens": tokens, "readers": reading.get("readers", [])}


def trial_of(args: argparse.Namespace, question: Question, system: str) -> str:
    return f"{question.name}/{args.limit}/{args.tokens}/{system}"


def answer_missing(args: argparse.Namespace, group: list[Question], name: str) -> None:
    finished = finished_in(args.out)
    missing = [it for it in group if trial_of(args, it, name) not in finished]
    if not missing:
        return
    text = cut_down(group, args.tokens * CHARACTERS_PER_TOKEN)
    with running(name, args.models) as system:
        for it in missing:
            say(trial := trial_of(args, it, name))
            head: Json = {"trial": trial, "set": it.set_name, "id": it.name, "system": name}
            head |= {"document": text.name, "is_first": it is missing[0]}
            head["machine"] = key_of(BOOT_ID.read_text())
            append(args.out, head | record_of(timed(system, text, it.text)))


def marked(records: list[Json], question: Question, judge: Judge) -> Iterator[Json]:
    """A judge marks, because a wrong answer can quote the expected words."""
    task = FOR_THE_JUDGE.format(question=question.text, answers=" or ".join(question.answers))
    answers = [it.get("answer", "").strip() for it in records]
    marks = judge.mark(task, answers)
    for record, answer in zip(records, answers, strict=True):
        yield record | {"is_right": marks[answer] > (WORST + BEST) / 2}


def row_of(name: str, records: list[Json]) -> list[str]:
    own = [it for it in records if it["system"] == name]
    # A failure is a wrong answer, but it says nothing about tokens, waits or the baseline.
    answered = [it for it in own if "error" not in it]
    baseline = [it for it in records if it["system"] == BASELINE and "error" not in it]
    counts = [[it["is_right"] for it in own if it["set"] == one] for one in reversed(SETS)]
    # Further questions find the whole document in the large model's cache. A run may have gone on
    # elsewhere, so only the times of one machine are compared.
    place = operator.itemgetter("document", "machine")
    reading = {place(it): it["seconds"] for it in baseline if it["is_first"]}
    waits = [
        it["seconds"] / reading[place(it)]
        for it in answered
        if place(it) in reading and (it["is_first"] or name != BASELINE)
    ]
    return [
        name,
        share_text(it["is_right"] for it in own),
        *(f"{sum(it)}/{len(it)}" for it in counts),
        difference_text(paired(own, baseline), lambda it: it["is_right"]),
        f"{statistics.mean(it['tokens'] for it in answered):.0f}" if answered else "",
        figure(waits, digits=2) if waits else "",
        str(len(own) - len(answered)),
    ]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("folder", type=pathlib.Path, help="with wiki.jsonl and multihop.jsonl")
    add("--models", type=pathlib.Path, nargs="+", required=True, help="GGUF files, the best first")
    add("--out", type=pathlib.Path, required=True, help="the file of raw answers")
    add("--marks", type=pathlib.Path, required=True, help="the file of one judge's marks")
    add("--judge", default="", metavar="URL#MODEL", help="any server with OpenAI's API")
    add("--systems", nargs="+", choices=SYSTEMS, default=SYSTEMS, help="default: all")
    add("--half", choices=("tune", "held-out"), default="held-out", help="default: held-out")
    add("--limit", type=int, default=20, help="questions of each set; default: 20")
    add("--tokens", type=int, default=6000, help="of each document; default: 6000")
    args = parser.parse_args()
    if not args.models[1:]:
        parser.error("--models needs a supervisor and at least one reader")
    judge = Judge(args.judge, args.marks)
    choice = Choice(args.half, ["needle", "multi-hop"])
    room = args.tokens * CHARACTERS_PER_TOKEN
    sets = [groups_of(chosen(read_set(args.folder, it), choice), args.limit, room) for it in SETS]
    groups = [it for pair in itertools.zip_longest(*sets) for it in pair if it]
    for group, name in itertools.product(groups, args.systems):
        answer_missing(args, group, name)
    known = {it["trial"]: it for it in read_records(args.out)}
    records: list[Json] = []
    for question in itertools.chain(*groups):
        answers = [known[trial_of(args, question, it)] for it in args.systems]
        records += marked(answers, question, judge)
    heads = ["system", "% right", "one step", "two steps", "points over reading all"]
    heads += ["the leader's tokens", "wait / reading all", "failed"]
    print_table(heads, (row_of(it, records) for it in args.systems))


if __name__ == "__main__":
    try:
        main()
    except (LabError, OSError) as error:
        sys.exit(str(error))
