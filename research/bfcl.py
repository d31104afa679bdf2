#!/usr/bin/env python3
"""Asks cases of the Berkeley Function Calling Leaderboard (BFCL), and marks them with its checker.

    research/bfcl.py MODEL.gguf --ask murmur local@0 --count 50 --out bfcl.jsonl

  simple_python   one tool and one call
  multiple        several tools, of which one is called
  parallel        several calls
  irrelevance     no tool fits; right if nothing is called

BFCL's own code loads the cases and describes their tools, as it does for OpenAI's chat API. A seed
shuffles each set. The first half is for measuring, and the second for --tune. The same command
resumes, and a larger --count adds cases.
"""

import http.client
import importlib
import json
import pathlib
import random
import re
import sys
import time
from typing import Any
from unittest.mock import MagicMock

from support.acting import runs, sources
from testbed.api import Api, Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.waiting import LabError

SETS = ("simple_python", "multiple", "parallel", "irrelevance")
PROJECT = "berkeley-function-call-leaderboard"
PATHS = (
    *("__init__.py", "constants", "utils.py", "model_handler/utils.py", "eval_checker/ast_eval"),
    *(f"data/BFCL_v4_{name}.json" for name in SETS),
    *(f"data/possible_answer/BFCL_v4_{name}.json" for name in SETS[:3]),
)
BFCL = sources.Source(
    "https://github.com/ShishirPatil/gorilla",
    "6ea57973c7a6097fd7c5915698c54c17c5b1b6c8",
    tuple(f"{PROJECT}/bfcl_eval/{path}" for path in PATHS),
)
# BFCL imports these for locks, retries, calls in plain text and its list of models. With stand-ins,
# it needs no package. The checker reads from the list only that `a.b` is called as `a_b`.
UNUSED = (
    *("filelock", "tenacity", "bfcl_eval.constants.model_config"),
    *(f"bfcl_eval.model_handler.parser.{it}_parser" for it in ("java", "js", "json", "xml")),
)


class Benchmark:
    """BFCL's own code and data."""

    def __init__(self, folder: pathlib.Path) -> None:
        sys.path.append(str(folder / PROJECT))
        sys.modules.update({name: MagicMock() for name in UNUSED})
        self.data, self.tools, self.enums, self.checker = (
            importlib.import_module(f"bfcl_eval.{name}")
            for name in (
                "utils",
                "model_handler.utils",
                "constants.enums",
                "eval_checker.ast_eval.ast_checker",
            )
        )

    def cases(self, name: str) -> list[Json]:
        answers = [] if name == "irrelevance" else self.data.load_ground_truth_entry(name)
        expected = {it["id"]: it["ground_truth"] for it in answers}
        return [
            case | {"set": name, "expected": expected.get(case["id"], [])}
            for case in self.data.load_dataset_entry(name)
        ]

    def request(self, case: Json) -> Json:
        style = self.enums.ModelStyle.OPENAI_COMPLETIONS
        tools = self.tools.convert_to_tool(case["function"], self.tools.GORILLA_TO_OPENAPI, style)
        return {"messages": case["question"][0], "tools": tools}

    def faults(self, case: Json, calls: list[Json]) -> list[Any]:
        """Returns what is wrong with the calls; nothing if they are right."""
        if case["set"] == "irrelevance":
            return ["No tool fits."] if calls else []
        try:
            decoded = [{call["name"]: dict(json.loads(call["arguments"]))} for call in calls]
        except (ValueError, TypeError):
            return ["The arguments are no JSON object."]
        language = self.enums.Language.PYTHON
        verdict = self.checker.ast_checker(
            case["function"], decoded, case["expected"], language, case["set"], "murmur"
        )
        return [] if verdict["valid"] else [verdict["error"]]


def sample(cases: list[Json], count: int, seed: int, is_tuning: bool) -> list[Json]:
    """Returns `count` cases, or half of all. With one seed, the two samples share no case."""
    shuffled = random.Random(seed).sample(cases, len(cases))
    half = len(cases) // 2
    return (shuffled[half:] if is_tuning else shuffled[:half])[:count]


def ask(node: Api, benchmark: Benchmark, case: Json, fields: Json) -> Json:
    request = benchmark.request(case) | fields
    began = time.monotonic()
    try:
        reply = node.json("/v1/chat/completions", request)
    except (LabError, OSError, http.client.HTTPException) as error:
        result: Json = {"right": False, "error": str(error)}
    else:
        calls = [it["function"] for it in reply["choices"][0]["message"].get("tool_calls") or []]
        faults = benchmark.faults(case, calls)
        result = {"right": not faults, "faults": faults, "calls": calls, "reply": reply}
    return result | {"seconds": round(time.monotonic() - began, 3), "request": request}


def main() -> None:
    parser = runs.parser_for(__doc__)
    runs.add_ways(parser)
    add = parser.add_argument
    add("--sets", nargs="+", choices=SETS, default=SETS, help="default: all")
    add("--count", type=int, default=50, help="cases of each set, up to half of it; default: 50")
    add("--seed", type=int, default=1, help="of the shuffle; default: 1")
    add("--only", default="", metavar="REGEX", help="ask only the cases with such an id")
    add("--tune", action="store_true", help="take the cases from the half for tuning")
    add("--cache", type=pathlib.Path, default=sources.CACHE, help="for the source")
    add("--git", type=pathlib.Path, help=f"a local clone of {BFCL.url}")
    args = parser.parse_args()
    origin = runs.origin_of(args.murmur, args.model, args.out)
    benchmark = Benchmark(BFCL.fetch(args.cache.resolve(), args.git))
    finished = finished_in(args.out)
    with runs.node_of(args.murmur, args.model, args.flags) as node:
        for name in args.sets:
            part = f"{name}, tune" if args.tune else name
            for case in sample(benchmark.cases(name), args.count, args.seed, args.tune):
                trials = [f"{origin['model']}/{it.name}/{part}/{case['id']}" for it in args.ask]
                for way, trial in zip(args.ask, trials, strict=True):
                    if trial in finished or not re.search(args.only, case["id"]):
                        continue
                    if args.only_misses and runs.is_solved(args.out, trials[0]):
                        break
                    record = {"trial": trial, **origin, "set": part, "way": way.name}
                    record |= {"id": case["id"], "expected": case["expected"]}
                    fields = {"model": way.model, "max_tokens": args.tokens, **way.sampling()}
                    record |= ask(node, benchmark, case, fields)
                    append(args.out, record)
                    say(runs.progress(record))
    runs.print_marks(read_records(args.out), lambda record: [record["set"]])


if __name__ == "__main__":
    runs.run_command(main)
