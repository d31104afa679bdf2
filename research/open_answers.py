#!/usr/bin/env python3
"""The paper's table on longer texts: prompts of IFEval, whose rules code can check.

    research/open_answers.py ifeval.jsonl A.gguf B.gguf C.gguf D.gguf --out texts.jsonl

The models are those of four devices, the strongest first. Each text is drawn once, and serves every
row and household that needs it. The same command resumes, or only prints the table.
The rules are checked by the package lm_eval: pip install "lm_eval[ifeval]==0.4.13".
"""

import argparse
import concurrent.futures
import contextlib
import hashlib
import importlib
import os
import pathlib
import random
import re
import statistics
import threading
from collections.abc import Callable, Iterator

from support.plans.open_rows import ROWS, Call, Household
from support.recordings.lines import read_lines
from testbed.api import Api, Json
from testbed.records import append, read_records
from testbed.servers import ALL_THREADS, engine_only
from testbed.statistics import estimate
from testbed.tables import print_table

SLOTS = 20
QUESTION_TOKENS = 512
# Most of these need more room than a text gets, or data that NLTK would have to download.
RULES_LEFT_OUT = re.compile("number_words|number_sentences|capital_word_frequency")


class NotDrawnError(Exception):
    """A text needs a model that is not running."""


class Texts:
    """All texts so far, by the hash of the call that drew them."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        self.known: dict[str, str] = {it["trial"]: it["text"] for it in read_records(path)}
        self.lock = threading.Lock()

    def writer(self, engines: dict[str, Api], slot: int = 0) -> Callable[[Call], str]:
        def write(call: Call) -> str:
            trial = hashlib.sha256(repr(tuple(call)).encode()).hexdigest()[:16]
            if trial in self.known:
                return self.known[trial]
            if call.model not in engines:
                raise NotDrawnError(call.model)
            body: Json = {"messages": [{"role": "user", "content": call.prompt}], "id_slot": slot}
            body |= {"temperature": call.temperature, "seed": call.seed, "max_tokens": call.tokens}
            body["chat_template_kwargs"] = {"enable_thinking": False}
            choice = engines[call.model].json("/v1/chat/completions", body)["choices"][0]
            record = {"trial": trial, "model": call.model, "end": choice["finish_reason"]}
            with self.lock:
                self.known[trial] = choice["message"]["content"]
                append(self.path, record | {"text": self.known[trial]})
            return self.known[trial]

        return write


def share_kept(prompt: Json, text: str) -> float:
    """Returns the share of the prompt's rules that a text keeps, by IFEval's strict check."""
    os.environ["LOCAL_RANK"] = "1"  # only rank 0 downloads NLTK's data
    rules = importlib.import_module("lm_eval.tasks.ifeval.utils")
    importlib.import_module("langdetect").DetectorFactory.seed = 0
    marks = rules.test_instruction_following_strict(rules.InputExample(**prompt), text)
    return statistics.fmean(marks.follow_instruction_list)


def answers(args: argparse.Namespace, prompt: Json, write: Callable[[Call], str]) -> Household:
    models = [it.stem for it in args.models]
    return Household(models, args.prompts.index(prompt), prompt["prompt"], args.tokens, write)


def draw(args: argparse.Namespace, texts: Texts, model: str) -> None:
    """Draws what this model can write now. A prompt keeps its slot, so that the cache holds."""
    file = next(it for it in args.models if it.stem == model)
    left = iter(args.prompts)
    with (
        engine_only(file, SLOTS, QUESTION_TOKENS + 5 * args.tokens, ALL_THREADS) as engine,
        concurrent.futures.ThreadPoolExecutor(SLOTS) as pool,
    ):

        def work(slot: int) -> None:
            for prompt in left:
                household = answers(args, prompt, texts.writer({model: engine}, slot))
                household.propose_with(model)
                for row in args.rows:
                    with contextlib.suppress(NotDrawnError):
                        ROWS[row](household)

        list(pool.map(work, range(SLOTS)))


def table(args: argparse.Namespace, texts: Texts) -> Iterator[list[str]]:
    households = [answers(args, it, texts.writer({})) for it in args.prompts]
    written = {row: list(map(ROWS[row], households)) for row in args.rows}
    kept = {row: list(map(share_kept, args.prompts, its)) for row, its in written.items()}
    cut = {it["text"] for it in read_records(texts.path) if it["end"] == "length"}
    for row, shares in kept.items():
        cells = [row, str(sum(it in cut for it in written[row])), str(shares.count(1))]
        cells.append(f"{100 * statistics.fmean(shares):.0f}")
        for other in ("alone", "best at 0"):
            pairs = zip(shares, kept[other], strict=True)
            mean, low, high = estimate(100 * (ours - theirs) for ours, theirs in pairs)
            cells.append("" if row == other else f"{mean:+.0f} [{low:+.0f}..{high:+.0f}]")
        yield cells


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("ifeval", type=pathlib.Path)
    parser.add_argument("models", nargs=4, type=pathlib.Path)
    parser.add_argument("--out", type=pathlib.Path, required=True, help="the file of texts")
    parser.add_argument("--rows", nargs="+", choices=ROWS, default=list(ROWS), metavar="ROW")
    parser.add_argument("--count", type=int, default=60, help="of prompts; default: 60")
    parser.add_argument("--tokens", type=int, default=128, help="of a text; default: 128")
    args = parser.parse_args()
    args.rows = [it for it in ROWS if it in ("alone", "best at 0", *args.rows)]
    prompts = read_lines(args.ifeval)
    random.Random(1).shuffle(prompts)
    usable = [it for it in prompts if not RULES_LEFT_OUT.search(str(it["instruction_id_list"]))]
    args.prompts = usable[: args.count]
    share_kept(usable[0], "")  # a missing package fails now, and not after the work
    texts = Texts(args.out)
    heads = ["", "cut off", "keep all rules", "% of rules", "over alone", "over best at 0"]
    while True:
        try:
            print_table(heads, list(table(args, texts)))
        except NotDrawnError as missing:
            draw(args, texts, str(missing))
        else:
            return


if __name__ == "__main__":
    main()
