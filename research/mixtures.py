#!/usr/bin/env python3
"""Does a large model gain by joining small models' answers, or its own? Judged blind, in pairs.

    research/mixtures.py alpaca_eval.json LARGE.gguf A.gguf B.gguf C.gguf --out texts.jsonl \\
        --marks marks.jsonl --judge https://api.openai.com/v1#MODEL

Four real nodes answer the prompts of open_answers.py with each plan. The same command resumes.
The judge's key is OPENAI_API_KEY. docs/research/plans.md has the method.
"""

import argparse
import json
import pathlib
import sys
import time
from statistics import fmean, median

from open_answers import add_prompt_options, choose_prompts
from support.client import RefusedError, post
from support.plans.judge import Judge
from support.plans.open_rows import key_of
from support.plans.open_texts import CHAT, CONTEXT_TOKENS, request, text_of
from testbed.api import Json
from testbed.clusters import household
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.statistics import estimate
from testbed.tables import print_table
from testbed.waiting import LabError

ALONE = "local"
# With one seed, `select` gets the proposals of `moa`.
PLANS: dict[str, Json] = {
    ALONE: {"temperature": 0},
    "murmur:moa": {"murmur": {"layers": 1, "fan_out": 3}},
    "murmur:select": {"murmur": {"layers": 1, "fan_out": 3, "wait_for_all": True}},
    "murmur:self-moa": {"murmur": {"samples": 4}},
    "murmur:self-moa-seq": {"murmur": {"samples": 7}},
}


def trial_of(args: argparse.Namespace, question: str, plan: str) -> str:
    return key_of([it.stem for it in args.models], question, plan, args.tokens)


def answer_missing(args: argparse.Namespace, questions: list[str]) -> None:
    """Asks the large model's node. The nodes share the cores, so guesses would slow them down."""
    finished = finished_in(args.out)
    trials = [(i, it, plan) for i, it in enumerate(questions) for plan in PLANS]
    missing = [it for it in trials if trial_of(args, *it[1:]) not in finished]
    if not missing:
        return
    flags = ["--no-exam", "--guesser", "off", "--ctx", CONTEXT_TOKENS, "--layer-deadline", 86400]
    with household([["--model", it, *flags] for it in args.models]) as nodes:
        for number, question, plan in missing:
            say(f"prompt {number + 1} of {len(questions)}: {plan}")
            body = request(question, args.tokens, model=plan, seed=number, **PLANS[plan])
            began = time.monotonic()
            reply = post(nodes[0], CHAT, json.dumps(body).encode())
            seconds = round(time.monotonic() - began, 1)
            head = {"trial": trial_of(args, question, plan), "plan": plan, "seconds": seconds}
            append(args.out, head | text_of(reply))


def interval(values: list[float]) -> str:
    mean, low, high = estimate(values)
    return f"{mean:+.1f} [{low:+.1f} .. {high:+.1f}]"


def row_of(plan: str, answers: list[Json], leads: list[float]) -> list[str]:
    wins = [50.0 * ((it > 0) - (it < 0)) for it in leads]
    return [
        plan,
        *(["", ""] if plan == ALONE else [interval(wins), interval(leads)]),
        f"{fmean(len(it['text'].split()) for it in answers):.0f}",
        str(sum(it["is_cut"] for it in answers)),
        f"{median(it['seconds'] for it in answers):.0f}",
    ]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add_prompt_options(parser)
    parser.add_argument("models", nargs=4, type=pathlib.Path, help="the large one first")
    args = parser.parse_args()
    judge = Judge(args.judge, args.marks)
    questions = [it["instruction"] for it in choose_prompts(args)]
    answer_missing(args, questions)
    known = {it["trial"]: it for it in read_records(args.out)}
    answers = {plan: [known[trial_of(args, it, plan)] for it in questions] for plan in PLANS}
    rows = []
    for plan, its in answers.items():
        texts = [[it["text"].strip() for it in side] for side in (its, answers[ALONE])]
        leads = list(map(judge.lead, questions, *texts, strict=True))
        rows.append(row_of(plan, its, leads))
    heads = ["plan", "win rate, points over 50%", "mark, over the large model alone"]
    print_table([*heads, "words", "cut off", "seconds"], rows)


if __name__ == "__main__":
    try:
        main()
    except (LabError, OSError, RefusedError) as error:
        sys.exit(str(error))
