#!/usr/bin/env python3
"""What a second equal device adds to the answers to word problems (docs/research/together.md).

  research/together.py questions gsm8k.test.jsonl de.tsv es.tsv --out questions.jsonl
  research/together.py record questions.jsonl MODEL.gguf --out answers.jsonl
  research/together.py replay questions.jsonl answers.jsonl --half held-out
  research/together.py join recording.jsonl MODEL.gguf --count 30
  research/together.py live questions.jsonl MODEL.gguf --count 10

`questions` takes problems of GSM8K and of MGSM's tables in turn, each problem once. `record` has
the model answer each at temperature 0, and then at 0.7 until one result leads; the same command
resumes. `replay` gives those answers to two nodes, with `auto` and `best`. `live` times two real
nodes against one. `join` has a model join recorded reasonings as `moa` does, at temperature 0.
"""

import argparse
import collections
import concurrent.futures
import json
import pathlib
import re
import statistics
import time

from checking import is_right
from support.plans.template import joining
from support.recordings import lines as recordings
from support.recordings.server import Deck, serving
from testbed.api import Api, Json
from testbed.clusters import household
from testbed.servers import ALL_THREADS, engine_only
from testbed.statistics import estimate, figure
from testbed.tables import print_table

TEXTS = 8
LEAD = 2  # at which `best` stops
SLOTS = 16
HALVES = ("tune", "held-out")
ANSWER_TOKENS = 400
CONTEXT_TOKENS = 1024
LOOPING_MODEL = "Llama"  # half of its published answers repeat themselves
MGSM_PROBLEMS = 250  # the first ones of GSM8K


def write_questions(options: argparse.Namespace) -> None:
    """Every second question is English, and the tables take turns for the others."""
    english = recordings.read_lines(options.gsm8k)[MGSM_PROBLEMS:]
    tables = [(it.stem, it.read_text(encoding="utf-8").splitlines()) for it in options.tables]
    lines: list[Json] = []
    for number in range(min(len(rows) for _, rows in tables)):
        language, rows = tables[number % len(tables)]
        text, answer = rows[number].split("\t")
        problem = english[number]
        result = problem["answer"].rpartition("#### ")[2]
        lines.append({"id": f"en-{number}", "question": problem["question"], "answer": result})
        lines.append({"id": f"{language}-{number}", "question": text, "answer": answer})
    recordings.write_lines(options.out, lines)


def body_for(question: Json, **fields: object) -> Json:
    messages = [{"role": "user", "content": question["question"]}]
    fields["chat_template_kwargs"] = {"enable_thinking": False}
    return {"messages": messages, "max_tokens": ANSWER_TOKENS, **fields}


def half_of(questions: pathlib.Path, half: str) -> list[Json]:
    """Four questions at a time go to each half in turn, so that both have all languages."""
    listed = enumerate(recordings.questions_in(questions).values())
    return [it for i, it in listed if i // 4 % 2 == HALVES.index(half)]


def last_number(text: str) -> float | None:
    numbers = re.findall(r"[0-9]+(?:\.[0-9]+)?", re.sub(r"(?<=\d)[,.](?=\d{3}(?!\d))", "", text))
    return float(numbers[-1]) if numbers else None


def lead_of(answers: list[Json]) -> int:
    """Returns how many more texts end in the most frequent number than do not."""
    votes = collections.Counter(last_number(it["text"]) for it in answers)
    del votes[None]
    return 2 * max(votes.values(), default=0) - len(answers)


def answers_to(engine: Api, slot: int, question: Json) -> list[Json]:
    """Draws texts in pairs until one result leads."""
    answers: list[Json] = []
    while len(answers) < TEXTS and (len(answers) % 2 == 1 or lead_of(answers) < LEAD):
        temperature = 0.7 if answers else 0
        body = body_for(question, temperature=temperature, seed=len(answers), id_slot=slot)
        reply = engine.json("/v1/chat/completions", body)
        choice, tokens = reply["choices"][0], reply["usage"]["completion_tokens"]
        answer = {"text": choice["message"]["content"], "tokens": tokens}
        answers.append(answer if answers else answer | {"temperature": 0})
    return answers


def record(options: argparse.Namespace) -> None:
    done = recordings.read_lines(options.out) if options.out.exists() else []
    known = {line.get("id") for line in done}
    questions = [it for half in options.half for it in half_of(options.questions, half)]
    left = iter([it for it in questions if it["id"] not in known])
    with (
        engine_only(options.model, SLOTS, CONTEXT_TOKENS, ALL_THREADS) as engine,
        concurrent.futures.ThreadPoolExecutor(SLOTS) as pool,
        options.out.open("a", encoding="utf-8") as out,
    ):

        def work(slot: int) -> None:
            for question in left:
                answers = {"model": answers_to(engine, slot, question)}
                line = recordings.by_id({"answers": answers}, question)
                out.write(json.dumps(line, ensure_ascii=False) + "\n")
                out.flush()

        list(pool.map(work, range(SLOTS)))


def replayed(node: Api, deck: Deck, question: Json, answers: list[Json]) -> Json:
    """Returns what the model alone, `auto` and `best` make of one question's texts."""
    question = question | {"answer": last_number(question["answer"])}
    result = {"id": question["id"], "alone": is_right(question, answers[0]["text"])}
    for plan in ("auto", "best"):
        deck.answers, deck.samples = answers, 0
        body = body_for(question, model=f"murmur:{plan}", murmur={"trace": True})
        reply = node.json("/v1/chat/completions", body)
        trace = reply["murmur"]
        result[plan] = is_right(question, reply["choices"][0]["message"]["content"])
        signs = [it["id"] for it in [*trace.get("checks", []), *trace.get("remarks", [])]]
        verdict = next((it for it in signs if it.startswith("second_")), "nothing")
        result[f"{plan} says"] = trace.get("vote", {}).get("sureness", verdict)
    tokens = [it["tokens"] for it in answers[: deck.samples + 1]]
    rounds = [max(tokens[i : i + 2]) for i in range(0, len(tokens), 2)]
    return result | {"tokens": tokens, "rounds": rounds, "lacks": deck.samples >= len(answers)}


def gains_of(results: list[Json]) -> list[str]:
    mean, low, high = estimate(100 * (it["best"] - it["alone"]) for it in results)
    return [
        str(len(results)),
        *(str(sum(it[system] for it in results)) for system in ("alone", "auto", "best")),
        f"{mean:+.0f} [{low:+.0f}..{high:+.0f}]",
        f"{statistics.fmean(len(it['tokens']) for it in results):.1f}",
        f"{sum(sum(it['rounds']) for it in results) / sum(it['tokens'][0] for it in results):.1f}",
    ]


def replay(options: argparse.Namespace) -> None:
    questions = {it["id"]: it for half in options.half for it in half_of(options.questions, half)}
    recorded = recordings.read_lines(options.answers)
    lines = [recordings.joined(it, questions) for it in recorded if it["id"] in questions]
    deck = Deck()
    with serving(deck) as url, household([["--engine", url, "--slots", 1]] * 2) as nodes:
        results = [replayed(nodes[0], deck, it, it["answers"]["model"]) for it in lines]
    groups = collections.defaultdict(list)
    for it in results:
        says = [f"{plan} says {it[f'{plan} says']}" for plan in ("auto", "best")]
        for name in ("all", f"in {it['id'].partition('-')[0]}", *says):
            groups[name].append(it)
    print_table(
        ["problems", "count", "right alone", "auto", "best", "its gain", "texts", "times as long"],
        ([name, *gains_of(its)] for name, its in sorted(groups.items())),
    )
    print(f"{sum(it['lacks'] for it in results)} votes wanted more texts than were recorded")


def proposals_in(line: Json) -> list[str]:
    """Returns the texts of several models, or four samples of a single one."""
    if "model" in line["answers"]:
        return [it["text"] for it in line["answers"]["model"][1:5]]
    return [text for name, text in line["answers"].items() if LOOPING_MODEL not in name]


def join(options: argparse.Namespace) -> None:
    lines = [it for it in recordings.read_lines(options.recording) if "answers" in it]
    with (
        engine_only(options.model, SLOTS, 3 * CONTEXT_TOKENS) as engine,
        concurrent.futures.ThreadPoolExecutor(SLOTS) as pool,
    ):

        def points(line: Json) -> tuple[float, bool, bool]:
            texts = proposals_in(line)
            prompt = joining(line["question"], texts)
            body = body_for({"question": prompt}, temperature=0)
            reply = engine.json("/v1/chat/completions", body)
            joined = last_number(reply["choices"][0]["message"]["content"])
            right, results = last_number(line["answer"]), [last_number(it) for it in texts]
            print(line["id"], right, results, joined, flush=True)
            vote = statistics.mode(results)
            return results.count(right) / len(results), vote == right, joined == right

        columns = zip(*pool.map(points, lines[: options.count]), strict=True)
    for name, column in zip(("one proposal", "their vote", "joined"), columns, strict=True):
        print(f"{name}: {sum(column):.1f} of {len(column)} right")


def live(options: argparse.Namespace) -> None:
    flags = ["--model", options.model, "--threads", 1, "--gpu", "off", "--slots", options.slots]
    flags += ["--ctx", CONTEXT_TOKENS]
    seconds: dict[str, list[float]] = {"local": [], "murmur:best": []}
    questions = list(recordings.questions_in(options.questions).values())[: options.count]
    with household([flags, flags]) as nodes:
        for question in questions:
            # The other node answers alone, last, so that no prompt is in a cache for `best`.
            for model, node, fields in (
                ("murmur:best", nodes[0], {"murmur": {"trace": True}}),
                ("local", nodes[1], {"temperature": 0, "cache_prompt": False}),
            ):
                began = time.monotonic()
                reply = node.json("/v1/chat/completions", body_for(question, model=model, **fields))
                seconds[model].append(time.monotonic() - began)
                end = reply["choices"][0]["message"]["content"][-50:]
                reason = reply.get("murmur", {}).get("reason", "")
                print(question["id"], question["answer"], model, repr(end), reason, flush=True)
    alone, best = seconds.values()
    ratios = [together / one for together, one in zip(best, alone, strict=True)]
    print(f"time of best over that of one device: {figure(ratios, digits=2)}")
    print(f"the same for all questions together: {sum(best) / sum(alone):.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    commands = parser.add_subparsers(required=True, dest="command")
    path = pathlib.Path
    add = commands.add_parser("questions").add_argument
    add("gsm8k", type=path)
    add("tables", type=path, nargs="+", help="question, tab, answer")
    add("--out", type=path, required=True)
    add = commands.add_parser("record").add_argument
    add("questions", type=path)
    add("model", type=path)
    add("--out", type=path, required=True)
    add("--half", choices=HALVES, nargs="+", default=HALVES)
    add = commands.add_parser("replay").add_argument
    add("questions", type=path)
    add("answers", type=path)
    add("--half", choices=HALVES, nargs="+", required=True)
    add = commands.add_parser("join").add_argument
    add("recording", type=path)
    add("model", type=path)
    add("--count", type=int, default=30)
    add = commands.add_parser("live").add_argument
    add("questions", type=path)
    add("model", type=path)
    add("--count", type=int, default=10)
    add("--slots", type=int, default=4)
    options = parser.parse_args()
    run = {it.__name__: it for it in (record, replay, join, live)} | {"questions": write_questions}
    run[options.command](options)


if __name__ == "__main__":
    main()
