#!/usr/bin/env python3
"""Does a large model gain by joining small models' answers, or its own? Judged blind, in pairs.

    research/mixtures.py alpaca_eval.json LARGE.gguf A.gguf B.gguf C.gguf --replies FOLDER \\
        --out answers.jsonl --marks marks.jsonl --judge https://api.openai.com/v1#MODEL

Four real nodes answer the prompts of open_answers.py with each plan. Each text is written once, and
serves every plan that asks for it. The same command resumes. The judge's key is OPENAI_API_KEY.
docs/research/plans.md has the method.
"""

import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import sys
import threading
from statistics import fmean

from open_answers import add_prompt_options, choose_prompts
from support.client import RefusedError, post
from support.documents.recorder import CONTEXT, Recording, replaying
from support.documents.systems import Setup, cluster
from support.plans.judge import Judge
from support.plans.open_rows import key_of
from support.plans.open_texts import CHAT, request, text_of
from testbed.api import Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.statistics import estimate
from testbed.tables import print_table
from testbed.waiting import LabError

TOGETHER = 8  # prompts, whose texts an engine writes in little more time than one's
PROPOSER_CONTEXT = 1024
ALONE = "local"
ALL_PROPOSE = {"layers": 1, "fan_out": 3, "wait_for_all": True}
# A node asks this to learn a peer's model, and would not wait for another model's turn to end.
PROBE = {"messages": [{"role": "user", "content": "Hi"}], "max_tokens": 1}
PLANS: dict[str, Json] = {
    ALONE: {"temperature": 0},
    "murmur:moa": {"murmur": ALL_PROPOSE},
    "murmur:select": {"murmur": ALL_PROPOSE},
    "murmur:self-moa": {"murmur": {"samples": 4}},
    "murmur:self-moa-seq": {"murmur": {"samples": 7}},
}


def trial_of(args: argparse.Namespace, question: str, plan: str) -> str:
    return key_of([it.stem for it in args.models], question, plan, args.tokens)


def answers_to(args: argparse.Namespace, seed: int, question: str, of: list[Recording]) -> Json:
    """Asks the first model's node with each plan. A record names the texts that it is made of."""
    said: list[list[Json]] = [[] for _ in of]
    records = {}
    probes = {it.reply_to(PROBE)["trial"] for it in of}
    with contextlib.ExitStack() as stack:
        engines = [stack.enter_context(replaying(*it)) for it in zip(of, said, strict=True)]
        node = stack.enter_context(cluster(engines, Setup(CONTEXT, 0, [])))
        for plan, fields in PLANS.items():
            body = request(question, args.tokens, model=plan, seed=seed, **fields)
            record = text_of(post(node, CHAT, json.dumps(body).encode()))
            used = [[it for it in texts if it["trial"] not in probes] for texts in said]
            if fields.get("murmur") == ALL_PROPOSE and not all(used):
                raise LabError(f"{plan} has missed a model's proposal; run again to resume")
            record |= {name: sum(it[name] for it in used[0]) for name in ("read", "wrote")}
            record["texts"] = [[it["trial"] for it in texts] for texts in used]
            records[plan] = {"trial": trial_of(args, question, plan), "plan": plan} | record
            for texts in said:
                texts.clear()
    return records


def answer_missing(args: argparse.Namespace, questions: list[str]) -> None:
    finished = finished_in(args.out)
    args.replies.mkdir(parents=True, exist_ok=True)
    large, *small = args.models
    recordings = [Recording(large, args.replies, TOGETHER)]
    recordings += [Recording(it, args.replies, TOGETHER, PROPOSER_CONTEXT) for it in small]
    lock = threading.Lock()

    def work(number: int, question: str) -> None:
        if finished >= {trial_of(args, question, it) for it in PLANS}:
            return
        records = answers_to(args, number, question, recordings)
        with lock:
            for it in records.values():
                append(args.out, it)
        say(f"prompt {number + 1} of {len(questions)} is answered")

    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor(TOGETHER) as pool:
        for it in recordings:
            stack.callback(it.close)
        list(pool.map(work, range(len(questions)), questions))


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
        *(f"{fmean(it[name] for it in answers):.0f}" for name in ("read", "wrote")),
    ]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add_prompt_options(parser)
    parser.add_argument("models", nargs=4, type=pathlib.Path, help="the large one first")
    parser.add_argument("--replies", type=pathlib.Path, required=True, help="keeps every text")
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
    print_table([*heads, "words", "cut off", "its tokens read", "written"], rows)


if __name__ == "__main__":
    try:
        main()
    except (LabError, OSError, RefusedError) as error:
        sys.exit(str(error))
