#!/usr/bin/env python3
"""Asks four real nodes short questions with every plan (docs/research/plans.md).

  research/plans.py A.gguf B.gguf C.gguf D.gguf --out answers.jsonl

`murmur eval` measures the same, but takes one setting after the other and turns the prompt cache
off. This script takes one question after the other, so that the engines read each question once,
and so that an interrupted run has equally many answers of each plan. The same command resumes.
research/plans_table.py prints the results. Needs a release build: scripts/setup --for bench.
"""

import argparse
import json
import pathlib

from support.plans.questions import questions
from support.plans.trials import PLANS, ask, household, trials_of


def recorded_in(path: pathlib.Path) -> set[tuple[str, str, str]]:
    """Returns the question, row and asked node of each record in the file."""
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    return {(it["question"], it["row"], it["asked"]) for it in map(json.loads, lines)}


def parse_arguments() -> argparse.Namespace:
    """Returns the options of the command line."""
    rows = ["alone", "greedy", *PLANS]
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("models", nargs=4, type=pathlib.Path)
    parser.add_argument("--out", type=pathlib.Path, required=True)
    parser.add_argument("--limit", type=int, default=60, help="number of questions")
    parser.add_argument("--rows", nargs="+", choices=rows, default=rows)
    parser.add_argument("--keep-replies", action="store_true", help="with all texts and traces")
    return parser.parse_args()


def main() -> None:
    """Runs the trials that the output file lacks."""
    options = parse_arguments()
    recorded = recorded_in(options.out)
    with household(options.models) as nodes, options.out.open("a", encoding="utf-8") as out:
        for question in questions()[: options.limit]:
            for trial in trials_of(question.number, list(nodes)):
                is_new = (question.name, trial.row, trial.asked) not in recorded
                if is_new and trial.row in options.rows:
                    node = nodes[trial.asked]
                    record = ask(node, question, trial, keep_replies=options.keep_replies)
                    print(json.dumps(record, separators=(",", ":")), file=out, flush=True)


if __name__ == "__main__":
    main()
