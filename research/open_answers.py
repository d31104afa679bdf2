#!/usr/bin/env python3
"""The paper's Table II on prompts of AlpacaEval, judged blind.

    research/open_answers.py alpaca_eval.json A.gguf B.gguf C.gguf D.gguf --large E.gguf \\
        --out texts.jsonl --marks marks.jsonl --judge https://api.openai.com/v1#MODEL

The first file has AlpacaEval's instructions with their reference outputs. Each text is drawn once,
and serves every row that needs it. The same command resumes; with all texts drawn, it opens no
model. The judge's key is OPENAI_API_KEY. docs/research/plans.md has the method.
"""

import argparse
import functools
import json
import pathlib
import random
import re
import sys
from collections.abc import Callable, Iterable, Iterator
from statistics import fmean

from support.plans.judge import Judge
from support.plans.open_rows import SETTINGS, Answer, Call, Household, NotDrawnError
from support.plans.open_texts import Texts
from support.plans.trials import TEMPERATURE
from testbed.api import Json
from testbed.statistics import estimate
from testbed.tables import print_table
from testbed.waiting import LabError

Row = Callable[[Household], Answer]
Answers = dict[str, list[Answer]]
REFERENCE_CHARS_MIN = 150  # shorter ones are mostly single words, which need no judge


def choose_prompts(args: argparse.Namespace) -> list[Json]:
    usable = [
        it
        for number, it in enumerate(json.loads(args.prompts.read_text(encoding="utf-8")))
        if REFERENCE_CHARS_MIN <= len(it["output"]) <= args.chars
        and len(it["instruction"]) <= args.chars
        and number not in args.skip
    ]
    if len(usable) < args.count:
        raise LabError(f"only {len(usable)} prompts are short enough; raise --chars")
    random.Random(1).shuffle(usable)
    return usable[: args.count]


def rows_of(models: list[str], large: str) -> dict[str, Row]:
    rows: dict[str, Row] = {"M=0": lambda it: it.alone(it.seats()[0], TEMPERATURE)}
    rows["M=0 at 0"] = lambda it: it.alone(it.seats()[0])
    for m, k in SETTINGS:
        rows[f"M={m},k={k}"] = functools.partial(Household.moa, layers=m, fan_out=k)
    for model in models:
        rows[model] = functools.partial(Household.alone, model=model, temperature=TEMPERATURE)
    for model in [*models, large]:
        rows[f"{model} at 0"] = functools.partial(Household.alone, model=model)
    return rows


def missing_calls(rows: Iterable[Row], turns: list[Household]) -> set[Call]:
    calls: set[Call] = set()
    for row in rows:
        for turn in turns:
            try:
                row(turn)
            except NotDrawnError as missing:
                calls.update(missing.args)
    return calls


def draw(rows: dict[str, Row], turns: list[Household], texts: Texts) -> Answers:
    while calls := missing_calls(rows.values(), turns):
        for model in texts.files:
            if own := {it for it in calls if it.model == model}:
                texts.draw(model, own)
    answers = {name: list(map(row, turns)) for name, row in rows.items()}
    return answers | {"auto": texts.by_auto(turns)}


def export(folder: pathlib.Path, prompts: list[Json], answers: Answers) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "reference.json").write_text(json.dumps(prompts))
    for row, its in answers.items():
        name = re.sub("[=,]", "", row).replace(" ", "_")
        pairs = zip(prompts, its, strict=True)
        outputs = [prompt | {"output": it.text, "generator": name} for prompt, it in pairs]
        (folder / f"{name}.json").write_text(json.dumps(outputs))


def difference(ours: list[float], theirs: list[float]) -> str:
    mean, low, high = estimate(a - b for a, b in zip(ours, theirs, strict=True))
    return "" if ours is theirs else f"{mean:+.1f} [{low:+.1f}..{high:+.1f}]"


def report(answers: Answers, turns: list[Household], speeds: dict[str, Json], judge: Judge) -> None:
    sheets = [judge.mark(t.question, (it[t.turn].text for it in answers.values())) for t in turns]
    marks = {row: [sheets[i][it.text] for i, it in enumerate(its)] for row, its in answers.items()}
    models = turns[0].models
    greedy = [f"{it} at 0" for it in models]
    best = max(greedy, key=lambda it: fmean(marks[it]))
    baselines = {
        name: [fmean(marks[row][it.turn] for row in rows) for it in turns]
        for name, rows in (("the mean device", models), ("the mean device at 0", greedy))
    } | {best: marks[best]}

    def lines() -> Iterator[list[str]]:
        for row, its in answers.items():
            yield [
                row,
                f"{fmean(marks[row]):.1f}",
                *(difference(marks[row], it) for it in baselines.values()),
                f"{fmean(it.seconds(speeds) for it in its):.0f}",
                f"{fmean(it.bytes_sent for it in its) / 1e3:.1f}",
                str(sum(it.is_cut for it in its)),
            ]

    against = [f"over {name} ({fmean(its):.1f})" for name, its in baselines.items()]
    print_table(["", "mark", *against, "seconds", "kB of text", "cut off"], lines())


def add_prompt_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("prompts", type=pathlib.Path)
    add("--out", type=pathlib.Path, required=True, help="the file of texts")
    add("--marks", type=pathlib.Path, required=True, help="the file of one judge's marks")
    add("--judge", default="", metavar="URL#MODEL", help="any server with OpenAI's API")
    add("--count", type=int, default=40, help="of prompts; default: 40")
    add("--chars", type=int, default=500, help="most in a prompt or reference; default: 500")
    add("--skip", type=int, nargs="+", default=[], help="numbers of prompts, from 0")
    add("--tokens", type=int, default=384, help="of a text; default: 384")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add_prompt_options(parser)
    add = parser.add_argument
    add("models", nargs=4, type=pathlib.Path, help="those of four devices")
    add("--large", type=pathlib.Path, required=True, help="a model that answers alone")
    add("--alpaca-eval", type=pathlib.Path, metavar="FOLDER", help="gets each row's outputs")
    args = parser.parse_args()
    models = [it.stem for it in args.models]
    if len(set(models)) < len(models):
        parser.error("the four models need different file names")
    judge = Judge(args.judge, args.marks)
    prompts = choose_prompts(args)
    texts = Texts(args.out, [*args.models, args.large], args.tokens)
    turns = [Household(models, i, it["instruction"], texts.find) for i, it in enumerate(prompts)]
    answers = draw(rows_of(models, args.large.stem), turns, texts)
    if args.alpaca_eval:
        export(args.alpaca_eval, prompts, answers)
    report(answers, turns, {it: texts.speed_of(it) for it in texts.files}, judge)


if __name__ == "__main__":
    try:
        main()
    except (LabError, OSError) as error:
        sys.exit(str(error))
