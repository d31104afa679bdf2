#!/usr/bin/env python3
"""Measures answers to questions about tables. research/README.md has the method.

    research/tables.py --models MODEL.gguf MODEL.gguf --threads 1 --household --out home.jsonl
    research/tables.py --models MODEL.gguf --half held-out --rows 30 --out tables.jsonl
    research/tables.py --models MODEL.gguf --public FILE --systems murmur alone --out wtq.jsonl
    research/tables.py --models MODEL.gguf --household --replies FOLDER --out replayed.jsonl

Each result is appended to --out at once, and the same command resumes and prints the table.
"""

import argparse
import collections
import concurrent.futures
import contextlib
import json
import os
import pathlib
import re
import statistics
import sys
import tempfile
import threading
import tomllib
from collections.abc import Iterator
from typing import Any

from ordinary_chats import DECLINES, WARNINGS
from support.documents.recorder import CONTEXT, Recording, replaying
from support.documents.sets import digest, holds, read_set
from support.documents.systems import NO_THOUGHTS, Alone, Murmur, Setup, System, Text, cluster
from support.documents.table_questions import Case, cases
from support.documents.timing import read_text, timed
from testbed.records import append, finished_in, read_records
from testbed.tables import print_table

Json = dict[str, Any]

HOUSEHOLD = pathlib.Path(__file__).with_name("household_tables")
DECLINES_IN_CHINESE = re.compile("没有|未提|无法|未给|未记")
ANSWER_TOKENS = 400
RECORDED_TOGETHER = 8  # an engine writes that many replies in little more time than one
MARKS = ("right", "right, warned", "no number", "wrong, warned", "wrong")


def public_cases(folder: pathlib.Path, half: str) -> list[Case]:
    """Reads questions.jsonl in the format of documents.py. A right result has all its answers.

    A file in place of the folder has `id`, `question`, `answers` and `csv` in each line. Its last
    third is held out.
    """
    if folder.is_file():
        lines = [json.loads(it) for it in folder.read_bytes().splitlines()]
        cut = 2 * len(lines) // 3
        return [
            Case(it["id"], "en", "table.csv", it["csv"], it["question"], it["answers"])
            for it in (lines[:cut] if half == "tune" else lines[cut:])
        ]
    read = [(it, read_text(it.document)) for it in read_set(folder, "questions")]
    return [Case(it.name, "en", csv.name, csv.content, it.text, [*it.answers]) for it, csv in read]


def household_cases(half: str) -> list[Case]:
    """Reads household_tables. An answer may have several spellings, with | between them."""
    tables = tomllib.loads((HOUSEHOLD / f"{half}.toml").read_text(encoding="utf-8"))["table"]
    return [
        Case(
            f"{t['file']} {i}",
            t["language"],
            t["file"],
            t["text"],
            it["ask"],
            it.get("answer"),
            (t["second_file"], t["second_text"]) if "second_file" in t else None,
        )
        for t in tables
        for i, it in enumerate(t["questions"])
    ]


def states(text: str, wanted: str) -> bool:
    """Returns whether a text has one spelling of an answer. A number may have either mark."""
    figures = re.findall(r"\d(?:[\d.,]*\d)?", re.sub(r"(?<=\d)\s(?=\d{3}\b)", "", text))
    plain = [it.replace(",", "") for it in figures]
    plain += [it.replace(".", "").replace(",", ".") for it in figures]
    return any(
        any(is_equal(figure, it) for figure in plain)
        if re.fullmatch(r"\d+(\.\d+)?", it)
        else it.lower() in text.lower()
        for it in wanted.split("|")
    )


def is_equal(cell: str, wanted: str) -> bool:
    """Compares numbers to a hundredth, shares to a thousandth, and texts by their words."""
    if all(re.fullmatch(r"-?\d+(\.\d+)?", it) for it in (cell, wanted)):
        return abs(float(cell) - float(wanted)) < (0.001 if 0 < float(wanted) < 1 else 0.0101)
    return holds(cell, [wanted])


def mark_of(record: Json) -> str:
    """Returns one of MARKS. A question that has no answer is right if it gets no number."""
    reading = record.get("reading", {})
    wanted = record["wanted"]
    is_warned = any(it.get("id") in WARNINGS for it in reading.get("notes_coded", []))
    if "error" in record or not (reading.get("found", True) or is_warned):
        return "right" if wanted is None and "error" not in record else "no number"
    # After "No number", only the model's own reading counts.
    answer = record["answer"]
    answer = answer if reading.get("found", True) else answer.rpartition("\n\n")[2]
    if reading.get("other_result"):  # Of two results, the first is marked.
        answer = answer.partition("\n\n")[2]
    lines = [it["cells"] for it in reading.get("result", [])]
    if wanted is None:
        is_right = not lines and bool(DECLINES.search(answer) or DECLINES_IN_CHINESE.search(answer))
    elif "household" in record["setting"]:
        said = answer.partition("\n")[0] if " → " in answer else answer
        is_right = len(lines) <= len(wanted) and all(states(said, it) for it in wanted)
    elif lines:
        is_right = len(lines) == len(wanted) and all(
            any(is_equal(cell, it) for cell in line) for line, it in zip(lines, wanted, strict=True)
        )
    else:
        is_right = all(holds(answer, [it]) for it in wanted)
    return ("right" if is_right else "wrong") + (", warned" if is_warned else "")


def print_summary(records: list[Json]) -> None:
    """Prints the marks for each setting, language and kind of question."""
    groups: dict[tuple[str, str], list[Json]] = collections.defaultdict(list)
    for record in records:
        part = "without an answer" if record["wanted"] is None else record["language"]
        groups[record["setting"], part].append(record)
    lines = []
    for key, group in sorted(groups.items()):
        marks = collections.Counter(map(mark_of, group))
        seconds = statistics.median(it["seconds"] for it in group)
        lines.append([*key, str(len(group)), *(str(marks[it]) for it in MARKS), f"{seconds:.1f}"])
    print_table(["setting", "questions", "count", *MARKS, "median seconds"], lines)


def open_trials(options: argparse.Namespace) -> list[tuple[str, str, Case]]:
    """Returns the system, the setting and the case of each trial that --out lacks."""
    half = "exports-" * options.exports + options.half
    if options.household or options.exports:
        asked, source = household_cases(half), f"household, {half}"
    elif options.public:
        asked, source = public_cases(options.public, half), f"{options.public.stem}, {half}"
    else:
        asked, source = cases(half, options.rows), f"{half}, {options.rows} rows"
    kept = {it.name for it in sorted(asked, key=lambda it: digest(it.name))[: options.limit]}
    finished = finished_in(options.out)
    return [
        (name, f"{name}, {source}", case)
        for name in options.systems
        for case in asked
        if case.name in kept and f"{name}, {source}/{case.name}" not in finished
    ]


def run(options: argparse.Namespace) -> None:
    """Asks all questions that --out lacks. With --replies, several clusters share a model."""
    trials = iter(open_trials(options))
    lock = threading.Lock()
    workers = RECORDED_TOGETHER if options.replies else 1
    recordings = {
        it: Recording(it, options.replies, workers) for it in options.models if options.replies
    }

    @contextlib.contextmanager
    def engines(said: list[Json]) -> Iterator[list[str]]:
        with contextlib.ExitStack() as stack:
            yield [stack.enter_context(replaying(recordings[it], said)) for it in options.models]

    def work(_: int) -> None:
        said: list[Json] = []
        with (
            engines(said) if recordings else contextlib.nullcontext(options.models) as models,
            cluster(models, Setup(CONTEXT, options.threads, [])) as node,
        ):
            murmur = Murmur(node, "murmur", ANSWER_TOKENS if options.public else 4000)
            murmur.fields |= NO_THOUGHTS  # as for the model alone
            systems: dict[str, System] = {"murmur": murmur, "alone": Alone(node, ANSWER_TOKENS)}
            for name, setting, case in trials:
                said.clear()
                trial = f"{setting}/{case.name}"
                record: Json = {"trial": trial, "setting": setting, "language": case.language}
                record |= {"question": case.question, "wanted": case.answer}
                text = Text(case.file_name, case.table, case.second)
                record |= timed(systems[name], text, case.question)
                if recordings:
                    record["replies"] = [it["text"] for it in said]
                with lock:
                    append(options.out, record)
                print(f"{trial} {record['seconds']:.1f} s: {mark_of(record)}", file=sys.stderr)

    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(workers) as pool:
        for it in recordings.values():
            stack.callback(it.close)
        list(pool.map(work, range(workers)))


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("--models", type=pathlib.Path, nargs="+", help="the strongest first; none: only print")
    add("--out", type=pathlib.Path, required=True, help="JSON lines; appended to")
    add("--half", choices=("tune", "held-out"), default="tune")
    add("--rows", type=int, default=30, help="of each table; at least 30")
    add("--household", action="store_true", help="ask about the tables of household_tables")
    add("--exports", action="store_true", help="likewise, about its exports of banks and meters")
    add("--threads", type=int, default=0, help="of each node; 0: its own choice")
    add("--public", type=pathlib.Path, help="other people's questions; see public_cases()")
    add("--replies", type=pathlib.Path, help="a folder that keeps the replies; it spoils the times")
    add("--systems", nargs="+", choices=("murmur", "alone"), default=["murmur"])
    add("--limit", type=int, help="the most questions, in a fixed shuffled order")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as data:
        os.environ["XDG_DATA_HOME"] = data
        if options.models:
            run(options)
    print_summary(read_records(options.out))


if __name__ == "__main__":
    main()
