#!/usr/bin/env python3
"""Builds the recordings that `murmur eval --recorded` and research/who_knows.py replay.

  research/recordings.py published --out FOLDER [--from CLONE]
  research/recordings.py arc --out QUESTIONS.jsonl [--from FILE]
  research/recordings.py record QUESTIONS.jsonl A.gguf B.gguf ... --out answers.jsonl
  research/recordings.py join QUESTIONS.jsonl answers.jsonl --out recording.jsonl

`published` builds gsm8k400.jsonl and trivia_qa.jsonl from the files of LLM-PeerReview, and checks
their SHA-256. `arc` does so for the questions of ARC-Easy. `record` asks your models, and keeps the
answers by question id, without the questions and their right answers. `join` puts those back.
research/README.md has the format.
"""

import argparse
import pathlib
import subprocess
import sys

from support.recordings import arc as recordings_arc
from support.recordings import published as recordings_published
from support.recordings.lines import (
    by_id,
    joined,
    questions_in,
    read_lines,
    without_times,
    write_lines,
)
from testbed.program import MURMUR, environment


def record(options: argparse.Namespace) -> None:
    """Runs `murmur eval --record` in the folder --work, from which the same command resumes."""
    questions = questions_in(options.questions)
    work = options.work or options.out.with_suffix(".work")
    work.mkdir(parents=True, exist_ok=True)
    command: list[object] = [MURMUR, "eval", "--dataset", options.questions, "--sweep", "M=0,k=0"]
    command += [word for model in options.models for word in ("--model", model)]
    command += ["--nodes", str(len(options.models)), "--max-tokens", str(options.max_tokens)]
    command += ["--out", work / "eval", "--record", work / "recording.jsonl"]
    subprocess.run(list(map(str, command)), env=environment(), check=True)
    build = subprocess.check_output([MURMUR, "version"], text=True).splitlines()[0]
    head, *lines = read_lines(work / "recording.jsonl")
    answers = (by_id(without_times(line), questions[str(line["id"])]) for line in lines)
    write_lines(options.out, [head | {"build": build}, *answers])
    print(f"{options.out} has the answers. {work} has the questions too; do not publish it.")


def join(options: argparse.Namespace) -> None:
    questions, lines = questions_in(options.questions), read_lines(options.answers)
    if not any("question_sha256" in line for line in lines):
        raise ValueError(f"{options.answers} has no answers by id; `record` writes such a file")
    write_lines(options.out, [joined(it, questions) if "answers" in it else it for it in lines])


def published(options: argparse.Namespace) -> None:
    options.out.mkdir(parents=True, exist_ok=True)
    for source in recordings_published.SETS:
        file = options.out / f"{source.name}.jsonl"
        file.write_bytes(recordings_published.checked(source, options.clone))
        print(file)


def arc(options: argparse.Namespace) -> None:
    write_lines(options.out, recordings_arc.checked(options.file))


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    commands = parser.add_subparsers(required=True, dest="command")
    path = pathlib.Path
    add = commands.add_parser("published",
                              help="the recordings of docs/research/gains.md").add_argument
    add("--from", dest="clone", type=path, help="a clone of LLM-PeerReview [download the files]")
    add("--out", type=path, required=True, help="a folder")
    add = commands.add_parser("arc", help="the questions of our own recording").add_argument
    add("--from", dest="file", type=path, help="LLM-Adapters' ARC-Easy/test.json [download it]")
    add("--out", type=path, required=True)
    add = commands.add_parser("record", help="record answers by question id").add_argument
    add("questions", type=path, help="JSON lines with id, question and answer")
    add("models", type=path, nargs="+", help="GGUF files")
    add("--max-tokens", type=int, default=256, help="of an answer [256]")
    add("--work", type=path, help="a folder from which it resumes [beside --out]")
    add("--out", type=path, required=True)
    add = commands.add_parser("join", help="make a recording of such answers").add_argument
    add("questions", type=path)
    add("answers", type=path)
    add("--out", type=path, required=True)
    return parser.parse_args()


def main() -> None:
    options = parse_options()
    commands = {"published": published, "arc": arc, "record": record, "join": join}
    try:
        commands[options.command](options)
    except (OSError, ValueError, subprocess.CalledProcessError) as error:
        sys.exit(f"error: {error}")
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
