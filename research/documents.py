#!/usr/bin/env python3
"""Measures how well and how fast nodes read documents. research/README.md has the method.

  research/documents.py questions FOLDER --models STRONGEST.gguf OTHER.gguf --out answers.jsonl
  research/documents.py scaling TEXT --model MODEL.gguf --out scaling.jsonl
  research/documents.py summary answers.jsonl scaling.jsonl

Each result is appended to --out at once, and the same command resumes. Needs a release build:
scripts/setup --for bench.
"""

import argparse
import contextlib
import os
import pathlib
import signal
import sys
import tempfile
from typing import Any

from support.client import RefusedError
from support.documents.report import is_right, print_questions, print_scaling
from support.documents.sets import Choice, Question, by_document, chosen, half_of, read_set
from support.documents.systems import Alone, Murmur, Script, Setup, System, Text, cluster
from support.documents.timing import (
    WARM_UP,
    WARM_UP_QUESTION,
    WARM_UP_TOKENS,
    read_all,
    read_text,
    timed,
)
from testbed.records import append, finished_in, read_records

Json = dict[str, Any]

SYSTEMS = ("alone", "script", "murmur", "murmur-reranker")


def start_system(name: str, options: argparse.Namespace, stack: contextlib.ExitStack) -> System:
    """Starts and warms up a system. It has its own nodes, so that no other fills its cache."""
    setup = Setup(options.ctx, options.threads, options.node_flag)
    if name in ("alone", "script"):
        node = stack.enter_context(cluster(options.models[:1], setup))
        Script(node, WARM_UP_TOKENS).ask(WARM_UP, WARM_UP_QUESTION)
        if name == "alone":
            return Alone(node, options.answer_tokens)
        return Script(node, options.answer_tokens)
    reranker = options.reranker if name == "murmur-reranker" else None
    node = stack.enter_context(cluster(options.models, setup, reranker))
    Murmur(node, "murmur:lookup", WARM_UP_TOKENS).ask(WARM_UP, WARM_UP_QUESTION)
    return Murmur(node, options.plan, options.answer_tokens)


def open_trials(options: argparse.Namespace) -> list[tuple[Json, Question]]:
    """Returns the trials that the output lacks, each as the beginning of its record."""
    choice = Choice(options.half, options.kinds, options.documents, options.limit)
    sets = options.sets or sorted(path.stem for path in options.folder.glob("*.jsonl"))
    questions = [it for name in sets for it in chosen(read_set(options.folder, name), choice)]
    if not questions:
        raise ValueError(f"{options.folder} has no such questions")
    finished = finished_in(options.out)
    trials = []
    for it in by_document(questions):
        for name in options.systems:
            system = f"{name} {options.label}".strip() if name.startswith("murmur") else name
            head = {"trial": f"{it.set_name}/{it.name}/{system}", "set": it.set_name}
            head |= {"id": it.name, "system": system, "question": it.text}
            if head["trial"] not in finished:
                trials.append(({**head, "answers": it.answers}, it))
    return trials


def run_questions(options: argparse.Namespace) -> None:
    """Asks the systems in turns, so that a machine that slows down slows all."""
    trials = open_trials(options)
    if options.embedder:
        models = pathlib.Path(os.environ["XDG_DATA_HOME"], "murmur", "models")
        models.mkdir(parents=True)
        (models / options.embedder.name).symlink_to(options.embedder.resolve())
    systems: dict[str, System] = {}
    with contextlib.ExitStack() as stack:
        for number, (head, question) in enumerate(trials, 1):
            name = head["system"].split()[0]
            if name not in systems:
                systems[name] = start_system(name, options, stack)
            record = head | timed(systems[name], read_text(question.document), question.text)
            if name == "murmur-reranker" and record.get("reading", {}).get("reranker", 0) is None:
                print("  the reranker took no part in this answer", file=sys.stderr)
            append(options.out, record)
            mark = "right" if is_right(record) else "wrong" if question.answers else "unanswerable"
            told = record.get("error") or f"{mark}: {record['answer'][:70]!r}"
            print(
                f"{number}/{len(trials)} {head['trial']} {record['seconds']:.1f} s {told}",
                file=sys.stderr,
            )


def run_scaling(options: argparse.Namespace) -> None:
    """Measures each number of devices in each round."""
    whole = read_text(options.text)
    text = Text(whole.name, whole.content[: options.characters])
    setting = f"{len(text.content)} characters of {text.name}, {options.model.name}, "
    setting += f"{options.cores} cores each {options.label}".strip()
    finished = finished_in(options.out)
    for turn in range(options.rounds):
        for devices in options.devices:
            head = {"trial": f"{setting}/{devices}/{turn}", "setting": setting, "devices": devices}
            if head["trial"] not in finished:
                answers = read_all(devices, text, options)
                append(options.out, head | answers)
                seconds = ", ".join(f"{it['seconds']:.1f} s" for it in answers.values())
                print(f"{devices} devices: {seconds}", file=sys.stderr)


def run_summary(options: argparse.Namespace) -> None:
    """Prints the tables of all records."""
    for path in options.files:
        path.stat()
    records = [it for path in options.files for it in read_records(path)]
    answers = [it for it in records if "set" in it and options.half in (None, half_of(it["id"]))]
    if answers:
        print_questions(answers, options.together)
    print_scaling([it for it in records if "devices" in it])


def positive(text: str) -> int:
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def add_node_options(parser: argparse.ArgumentParser, answer_tokens: int) -> None:
    add = parser.add_argument
    add("--out", type=pathlib.Path, required=True, help="JSON lines; appended to")
    add("--ctx", type=positive, default=4096, help="each model's context")
    add("--answer-tokens", type=positive, default=answer_tokens, help="the most in an answer")
    add("--label", default="", help="keeps Murmur's results apart from earlier ones in --out")
    add("--node-flag", action="append", default=[], help="for murmur serve: --node-flag=--slots=2")


def add_questions_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("folder", type=pathlib.Path, help="with a file SET.jsonl for each set of questions")
    add("--models", type=pathlib.Path, nargs="+", required=True, help="the strongest first")
    add("--systems", nargs="+", choices=SYSTEMS, default=SYSTEMS[:3])
    add("--reranker", type=pathlib.Path, help="a GGUF file, for the system murmur-reranker")
    add("--embedder", type=pathlib.Path, help="a GGUF file, with which Murmur searches by meaning")
    add("--plan", default="murmur", help="the model's name in Murmur's requests")
    add("--threads", type=int, default=0, help="of each engine; 0: one for each core")
    add("--sets", nargs="+", help="default: all")
    add("--half", choices=("tune", "held-out"), help="default: both")
    add("--kinds", nargs="+", help="default: all but clause and summary")
    add("--documents", type=positive, help="the most documents of each set")
    add("--limit", type=positive, help="the most questions of each set")
    add_node_options(parser, answer_tokens=64)
    parser.set_defaults(run=run_questions)


def add_scaling_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("text", type=pathlib.Path, help="a document in UTF-8")
    add("--characters", type=positive, help="use only so many of it")
    add("--model", type=pathlib.Path, required=True, help="a GGUF file, for every device")
    add("--devices", type=positive, nargs="+", default=[1, 2, 4])
    add("--cores", type=float, default=0.45, help="each device's quota")
    add("--rounds", type=positive, default=1)
    add("--first", default="Summarise the document.", help="the first question")
    add("--second", default="List the main topics of the document.", help="empty: none")
    add_node_options(parser, answer_tokens=128)
    parser.set_defaults(run=run_scaling)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    commands = parser.add_subparsers(required=True, dest="command")
    add_questions_options(commands.add_parser("questions", help="compare answers and times"))
    add_scaling_options(commands.add_parser("scaling", help="read everything on more devices"))
    summary = commands.add_parser("summary", help="print the tables")
    summary.add_argument("files", type=pathlib.Path, nargs="+")
    summary.add_argument("--half", choices=("tune", "held-out"), help="default: both")
    summary.add_argument("--together", nargs="+", default=["wiki", "multihop"], metavar="SET")
    summary.set_defaults(run=run_summary)
    options = parser.parse_args()
    if options.command == "questions" and (
        ("murmur-reranker" in options.systems) != (options.reranker is not None)
    ):
        parser.error("--reranker and the system murmur-reranker need each other")
    if options.command == "scaling" and not (0 < options.cores <= 1 and options.first):
        parser.error("--cores must be in (0, 1], and --first must not be empty")
    return options


def main() -> None:
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the nodes end too
    try:
        with tempfile.TemporaryDirectory() as data:
            os.environ["XDG_DATA_HOME"] = data  # so that no node finds a pulled reranker
            options.run(options)
    except (OSError, ValueError, RefusedError) as error:
        sys.exit(f"documents.py: {error}")
    except KeyboardInterrupt:
        sys.exit(128 + signal.SIGINT)


if __name__ == "__main__":
    main()
