#!/usr/bin/env python3
"""Measures chats of five questions about a table. research/README.md has the method.

    research/table_chats.py MODEL.gguf --half held-out --alone --out chats.jsonl

Each chat is appended to --out once it is over, and the same command resumes and prints the table.
"""

import argparse
import base64
import collections
import json
import statistics
import time
import tomllib
from collections.abc import Iterator

from ordinary_chats import WARNINGS
from support.acting import runs
from support.client import post
from tables import HOUSEHOLD, is_equal, states
from testbed.api import Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.servers import Server
from testbed.tables import print_table

MARKS = ("right", "right, warned", "two results", "no number", "wrong, warned", "wrong")


def chats_of(half: str) -> Iterator[tuple[str, Json, list[Json]]]:
    """Yields the name, the table and the turns of each chat."""
    text = (HOUSEHOLD / f"chats-{half}.toml").read_text(encoding="utf-8")
    for table in tomllib.loads(text)["table"]:
        for number, turns in enumerate(table["chats"]):
            yield f"{table['file']} {number}", table, turns


def answers_to(node: Server, table: Json, turns: list[Json], tokens: int) -> Iterator[Json]:
    """Asks these turns in a new chat."""
    data = base64.b64encode(table["text"].encode()).decode()
    file = {"type": "file", "file": {"filename": table["file"], "file_data": data}}
    messages: list[Json] = []
    for turn in turns:
        content = turn["ask"] if messages else [file, {"type": "text", "text": turn["ask"]}]
        messages.append({"role": "user", "content": content})
        request = {"model": "murmur", "messages": messages, "max_tokens": tokens}
        began = time.monotonic()
        reply = post(node, "/v1/chat/completions", json.dumps(request).encode())
        seconds = round(time.monotonic() - began, 3)
        said = reply["choices"][0]["message"]["content"] or ""
        messages.append({"role": "assistant", "content": said})
        reading = reply.get("murmur", {}).get("reading", {})
        yield turn | {"said": said, "reading": reading, "seconds": seconds}


def mark_of(turn: Json) -> str:
    """Returns one of MARKS. Only the answer's first paragraph counts."""
    reading, wanted = turn["reading"], turn["answer"]
    if reading.get("other_result"):
        return "two results"
    if not reading.get("found", True):
        return "no number"
    is_right = states(turn["said"].partition("\n\n")[0], wanted)
    # A sentence may also repeat a number of its question.
    if (lines := reading.get("result")) and wanted[0].isdigit():
        is_right &= any(is_equal(it.removeprefix("-"), wanted) for it in lines[0]["cells"])
    is_warned = any(it.get("id") in WARNINGS for it in reading.get("notes_coded", []))
    return ("right" if is_right else "wrong") + (", warned" if is_warned else "")


def print_summary(records: list[Json]) -> None:
    groups: dict[tuple[str, str, str], list[Json]] = collections.defaultdict(list)
    for record in records:
        for turn in record["turns"]:
            for part in ("all", record["language"], *["follow-ups"] * turn.get("follows", False)):
                groups[record["model"], record["half"], part].append(turn)
    lines = []
    for key, turns in sorted(groups.items()):
        marks = collections.Counter(map(mark_of, turns))
        same = [
            it["reading"].get("result") == it["alone"]["reading"].get("result")
            for it in turns
            if "alone" in it
        ]
        seconds = statistics.median(it["seconds"] for it in turns)
        counts = (str(marks[it]) for it in MARKS)
        lines.append([*key, *counts, f"{sum(same)} of {len(same)}", f"{seconds:.1f}"])
    print_table(["model", "half", "questions", *MARKS, "same as alone", "median seconds"], lines)


def measure(args: argparse.Namespace) -> None:
    origin = runs.origin_of(args.murmur, args.model, args.out)
    finished = finished_in(args.out)
    with runs.node_of(args.murmur, args.model, args.flags) as node:
        for name, table, turns in chats_of(args.half):
            if (trial := f"{origin['model']}/{args.half}/{name}") in finished:
                continue
            answers = list(answers_to(node, table, turns, args.tokens))
            for turn, answer in zip(turns[1:], answers[1:], strict=True):
                if args.alone and not turn.get("follows"):
                    answer["alone"] = next(answers_to(node, table, [turn], args.tokens))
            record = {"trial": trial, **origin, "half": args.half, "language": table["language"]}
            append(args.out, record | {"turns": answers})
            say(f"{trial}: {'; '.join(map(mark_of, answers))}")


def main() -> None:
    parser = runs.parser_for(__doc__)
    add = parser.add_argument
    add("--half", choices=("tune", "held-out"), default="tune")
    add("--alone", action="store_true", help="also ask each independent question in a new chat")
    args = parser.parse_args()
    measure(args)
    print_summary(read_records(args.out))


if __name__ == "__main__":
    runs.run_command(main)
