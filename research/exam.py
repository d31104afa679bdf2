#!/usr/bin/env python3
"""Gives models the exam, and prints how many questions of each kind and level they get right.

  research/exam.py ANSWERS.jsonl MODEL.gguf... [--script NAME] [--count N] [--seed N]

ANSWERS keeps each answer, and no question in it is asked again. So a run can be stopped and
continued, and a changed grader needs no model. Needs the build of scripts/setup.
"""
import argparse
import json
import pathlib
import subprocess
import urllib.request
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, as_completed
from typing import Any, NamedTuple

from testbed.program import BUILD
from testbed.servers import engine_only

KINDS = ["number", "fact", "choice", "open"]
LEVELS = 6
SLOTS = 12
ANSWER_TIMEOUT_S = 3600
CONTEXT_TOKENS = 1024
Answer = dict[str, Any]


class Question(NamedTuple):
    prompt: str
    max_tokens: int

    def is_answered_by(self, answer: Answer | None) -> bool:
        """Returns whether a kept answer is the one that today's max_tokens would give."""
        if answer is None:
            return False
        written: int = answer["written"]
        return written == self.max_tokens if answer["is_cut"] else written <= self.max_tokens


def exam_question(verb: str, place: list[str], text: str = "") -> str:
    command = [str(BUILD / "bin" / "exam_question"), verb, *place]
    done = subprocess.run(command, input=text, stdout=subprocess.PIPE, encoding="utf-8", check=True)
    return done.stdout


def ask(port: int, question: Question) -> Answer:
    body = {
        "messages": [{"role": "user", "content": question.prompt}],
        "temperature": 0,
        "max_tokens": question.max_tokens,
        "chat_template_kwargs": {"enable_thinking": False},
    }
    url = f"http://127.0.0.1:{port}/v1/chat/completions"
    with urllib.request.urlopen(url, json.dumps(body).encode(), ANSWER_TIMEOUT_S) as response:
        reply = json.load(response)
    return question._asdict() | {
        "text": reply["choices"][0]["message"]["content"],
        "is_cut": reply["choices"][0]["finish_reason"] == "length",
        "read": reply["usage"]["prompt_tokens"],
        "written": reply["usage"]["completion_tokens"],
    }


def ask_all(model: pathlib.Path, questions: list[Question]) -> Iterator[Answer]:
    """Yields the answers as they come. Long ones start first, so that the slots stay full."""
    longest_first = sorted(questions, key=lambda it: -it.max_tokens)
    with engine_only(model, SLOTS, CONTEXT_TOKENS) as server, ThreadPoolExecutor(SLOTS) as pool:
        for done in as_completed(pool.submit(ask, server.port, it) for it in longest_first):
            yield {"model": model.stem} | done.result()


def answers_of(model: pathlib.Path, questions: list[Question], path: pathlib.Path) -> list[Answer]:
    """Returns the model's answers in order. Asks for those that the file lacks, and adds them."""
    path.touch()
    with path.open("r+", encoding="utf-8") as file:
        known = {it["prompt"]: it for it in map(json.loads, file) if it["model"] == model.stem}
        missing = [it for it in questions if not it.is_answered_by(known.get(it.prompt))]
        for answer in ask_all(model, missing) if missing else []:
            known[answer["prompt"]] = answer
            print(json.dumps(answer, ensure_ascii=False), file=file, flush=True)
    return [known[it.prompt] for it in questions]


def examine(model: pathlib.Path, options: argparse.Namespace) -> None:
    places, questions = [], []
    for kind in options.kinds:
        for number in range(options.count):
            place = [str(options.seed), options.script, kind, str(number)]
            max_tokens, _, prompt = exam_question("print", place).partition("\n")
            if prompt:
                places.append(place)
                questions.append(Question(prompt, int(max_tokens)))
    by_kind: dict[str, list[Answer]] = {}
    written_answers = answers_of(model, questions, options.answers)
    for place, answer in zip(places, written_answers, strict=True):
        answer["is_right"] = exam_question("grade", place, answer["text"]) == "1"
        by_kind.setdefault(place[2], []).append(answer)
    for kind, answers in by_kind.items():
        rights = [it["is_right"] for it in answers]
        levels = " ".join(str(sum(rights[level::LEVELS])) for level in range(LEVELS))
        cut = sum(it["is_cut"] for it in answers)
        read, written = (sum(it[key] for it in answers) for key in ("read", "written"))
        print(
            f"{model.stem:16} {kind:6} {sum(rights):2} of {len(answers)} right (by level {levels}),"
            f" {cut} cut; tokens a question: {read / len(answers):.0f} read, "
            f"{written / len(answers):.0f} written",
            flush=True,
        )


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("answers", type=pathlib.Path)
    parser.add_argument("models", nargs="+", type=pathlib.Path)
    parser.add_argument("--script", default="latin", help="latin, chinese, cyrillic and so on")
    parser.add_argument("--kinds", nargs="+", choices=KINDS, default=KINDS)
    parser.add_argument("--count", type=int, default=24, help="questions of each kind")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    for model in options.models:
        examine(model, options)


if __name__ == "__main__":
    main()
