#!/usr/bin/env python3
"""Plays ordinary chats through Murmur's default, and through the same model alone.

    research/scorecard.py smollm3-3b --out scorecard.jsonl
    research/scorecard.py smollm3-3b --out scorecard.jsonl --part held-out
    research/scorecard.py MODEL.gguf --out lease.jsonl --chats lease schule --show

Each finished chat is appended to --out, and the same command resumes and prints the table.
docs/research/scorecard.md has the method.
"""

import argparse
import base64
import pathlib
import statistics
import subprocess
import sys
import time
from collections.abc import Sequence

from ordinary_chats import DECLINES, PARTS, WARNINGS, Chat, Turn, read_chats
from testbed import program
from testbed.api import Api, Json, text_in
from testbed.clusters import household
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.servers import start_node
from testbed.statistics import quantile
from testbed.tables import print_table
from testbed.waiting import LabError

SYSTEMS: dict[str, Json] = {
    "murmur": {"model": "murmur", "seed": 1, "murmur": {"trace": True, "sources": "apart"}},
    "alone": {
        "model": "local",
        "temperature": 0,
        "chat_template_kwargs": {"enable_thinking": False},
    },
}
ANSWER_TOKENS = 200

Played = Sequence[tuple[Turn, Json]]


def first_message(chat: Chat, system: str) -> str | list[Json]:
    """Murmur gets the file attached. The model alone gets it pasted in."""
    question = chat.turns[0].user
    if not chat.file:
        return question
    if system == "alone":
        return f"{chat.file_name()}:\n\n{chat.file_text()}\n{question}"
    data = base64.b64encode(chat.file_text().encode()).decode()
    file = {"filename": chat.file_name(), "file_data": data}
    return [{"type": "file", "file": file}, {"type": "text", "text": question}]


def ask(node: Api, system: str, messages: list[Json], tokens: int = ANSWER_TOKENS) -> Json:
    """Returns one answer. A refusal is a result too: the user would have seen it."""
    body = SYSTEMS[system] | {"messages": messages, "stream": True, "max_tokens": tokens}
    answer: Json = {"text": ""}
    report: Json = {}
    began = time.monotonic()
    try:
        for chunk in node.chunks(body):
            if "error" in chunk:
                raise LabError(str(chunk["error"]))
            answer["text"] += text_in(chunk)
            if answer["text"].strip():
                answer.setdefault("first_word_s", time.monotonic() - began)
            report |= chunk.get("murmur", {})
    except LabError as error:
        answer["refused"] = str(error)
    reading = report.get("reading", {})
    notes = [*reading.get("notes_coded", []), *report.get("remarks", [])]
    answer |= {"found": reading.get("found", True), "notes": [it["id"] for it in notes if it]}
    answer["checks"] = [it["id"] for it in report.get("checks", [])]
    return answer | {"whole_s": time.monotonic() - began}


def play(node: Api, system: str, chat: Chat) -> list[Json]:
    """Each system continues from its own answers."""
    messages: list[Json] = []
    answers = []
    for turn in chat.turns:
        content = turn.user if messages else first_message(chat, system)
        messages.append({"role": "user", "content": content})
        answers.append(ask(node, system, messages))
        messages.append({"role": "assistant", "content": answers[-1]["text"]})
    return answers


def play_missing(chats: Sequence[Chat], setup: Json, out: pathlib.Path) -> None:
    """The systems take turns, so that a machine that slows down slows both."""
    done = finished_in(out)
    missing = [
        (chat, system)
        for number, chat in enumerate(chats)
        for system in sorted(SYSTEMS, reverse=number % 2 == 1)
        if f"{chat.name}/{system}" not in done
    ]
    if not missing:
        return
    model = ["--model", setup["model"]]
    with (
        start_node(["serve", "--temporary-store", *model]) as alone,
        household([model] * setup["devices"]) as nodes,
    ):
        for node in (alone, *nodes):
            ask(node, "alone", [{"role": "user", "content": "Say hi."}])  # loads the weights
        for chat, system in missing:
            say(f"{chat.name}: {system}")
            answers = play(alone if system == "alone" else nodes[0], system, chat)
            append(out, {"trial": f"{chat.name}/{system}", "setup": setup, "answers": answers})


def mark_of(turn: Turn, answer: Json) -> str:
    """Returns "right", "unwarned", or "warned" for a wrong answer that shows a doubt."""
    if "refused" in answer:
        return "warned"
    if turn.is_right(answer["text"], answer["found"]) and not answer.get("is_copy"):
        return "right"
    declines = not answer["found"] or DECLINES.search(answer["text"])
    return "warned" if declines or WARNINGS.intersection(answer["notes"]) else "unwarned"


def cells_of(played: Played) -> list[str]:
    marks = [mark_of(*it) for it in played]
    waits = [float(answer.get("first_word_s") or answer["whole_s"]) for _, answer in played]
    low, high = quantile(waits, 0.25), quantile(waits, 0.75)
    wait = f"{statistics.median(waits):.1f} ({low:.1f} to {high:.1f})"
    return [str(marks.count("right")), str(marks.count("unwarned")), wait]


def print_results(chats: Sequence[Chat], records: Sequence[Json], shows_answers: bool) -> None:
    answers = {it["trial"]: it["answers"] for it in records}
    rows: dict[tuple[int, str], dict[str, list[tuple[Turn, Json]]]] = {}
    for chat in chats:
        for number, turn in enumerate(chat.turns):
            place = "later turns" if number else "first turns"
            for system in SYSTEMS:
                answer = answers[f"{chat.name}/{system}"][number]
                answer["is_copy"] = turn.kind != "code" and chat.is_copied_in(answer["text"])
                for row in enumerate(("all", chat.part, chat.language, place, turn.kind)):
                    rows.setdefault(row, {}).setdefault(system, []).append((turn, answer))
                if shows_answers:
                    text = answer.get("refused", answer["text"])
                    print(f"{turn.user} [{system}: {mark_of(turn, answer)}]\n    {text!r}")
    figures = ("right", "wrong without a warning", "first word, s")
    print_table(
        ["turns", "count", *(f"{system}: {it}" for system in SYSTEMS for it in figures)],
        (
            [name, str(len(row["alone"])), *(it for each in row.values() for it in cells_of(each))]
            for (_, name), row in sorted(rows.items())
        ),
    )


def main() -> None:
    known = read_chats()
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("model", help="a GGUF file, or the name of a pulled model")
    parser.add_argument("--out", type=pathlib.Path, required=True, help="the file of raw answers")
    parser.add_argument("--part", choices=(*PARTS, "all"), default="tune", help="default: tune")
    parser.add_argument("--chats", nargs="+", choices=[it.name for it in known], help="only these")
    parser.add_argument("--devices", type=int, choices=range(1, 5), default=2, help="default: 2")
    parser.add_argument("--show", action="store_true", help="print each answer with its mark")
    args = parser.parse_args()
    names = args.chats or [it.name for it in known if args.part in (it.part, "all")]
    chats = [it for it in known if it.name in names]
    build = subprocess.check_output([program.MURMUR, "version"], text=True).splitlines()[0]
    setup = {"model": args.model, "devices": args.devices, "build": build}
    for record in read_records(args.out):
        if record["setup"] != setup:
            sys.exit(f"{args.out} has the results of {record['setup']}; name another file")
    play_missing(chats, setup, args.out)
    print_results(chats, read_records(args.out), args.show)


if __name__ == "__main__":
    main()
