"""Reads and writes a recording's lines, with or without their questions."""

import hashlib
import pathlib
from collections.abc import Callable, Iterable
from typing import Any

from support.recordings import published as recordings_published
from testbed.api import Json

ECHO = "\ufffc"  # stands for the question in an answer that repeats it
ESCAPE = "\ufffb"


def read_lines(path: pathlib.Path) -> list[Json]:
    return recordings_published.lines_of(path.read_bytes())


def write_lines(path: pathlib.Path, lines: Iterable[Json]) -> None:
    path.write_bytes(recordings_published.bytes_of(lines))


def questions_in(path: pathlib.Path) -> dict[str, Json]:
    """Returns the questions by id. Raises ValueError unless each has its own id and a text."""
    questions: dict[str, Json] = {}
    for number, line in enumerate(read_lines(path), 1):
        text = line.get("question", line.get("prompt", line.get("instruction")))
        if not isinstance(text, str) or not text or "id" not in line:
            raise ValueError(f"{path}: question {number} needs an id and a text")
        if str(line["id"]) in questions:
            raise ValueError(f"{path}: the id {line['id']} occurs twice")
        kept: Json = {name: line[name] for name in ("skill", "answer") if name in line}
        questions[str(line["id"])] = {"id": str(line["id"]), "question": text, **kept}
    return questions


def fingerprint(question: Json) -> str:
    return hashlib.sha256(question["question"].encode()).hexdigest()


def with_texts(answer: Any, change: Callable[[str], str]) -> Any:
    """Changes the texts of a recorded answer: a text, an object with one, or a list of these."""
    if isinstance(answer, list):
        return [with_texts(each, change) for each in answer]
    if isinstance(answer, dict):
        return answer | {"text": change(answer["text"])}
    return change(answer)


def by_id(line: Json, question: Json) -> Json:
    """Returns a recording's line without its question. `joined` undoes it."""

    def hide(text: str) -> str:
        pieces = text.split(question["question"])
        escaped = (it.replace(ESCAPE, f"{ESCAPE}0").replace(ECHO, f"{ESCAPE}1") for it in pieces)
        return ECHO.join(escaped)

    answers = {model: with_texts(answer, hide) for model, answer in line["answers"].items()}
    return {"id": question["id"], "question_sha256": fingerprint(question), "answers": answers}


def without_times(line: Json) -> Json:
    """Times belong to one run on one machine. Without them, a new recording can equal the old."""

    def timeless(answer: Any) -> Any:
        if isinstance(answer, list):
            return [timeless(each) for each in answer]
        if isinstance(answer, dict):
            return {name: value for name, value in answer.items() if name != "seconds"}
        return answer

    return line | {"answers": {model: timeless(it) for model, it in line["answers"].items()}}


def joined(line: Json, questions: dict[str, Json]) -> Json:
    """Returns a recording's line. Raises ValueError if its question is missing or another one."""
    question = questions.get(line["id"])
    if question is None:
        raise ValueError(f"the questions lack the id {line['id']}")
    if fingerprint(question) != line["question_sha256"]:
        raise ValueError(f"question {line['id']} is not the text that the models answered")

    def show(text: str) -> str:
        pieces = text.split(ECHO)
        plain = (it.replace(f"{ESCAPE}1", ECHO).replace(f"{ESCAPE}0", ESCAPE) for it in pieces)
        return str(question["question"]).join(plain)

    answers = {model: with_texts(answer, show) for model, answer in line["answers"].items()}
    return question | {"answers": answers}
