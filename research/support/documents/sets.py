"""Loads the questions of documents.py, and marks answers. research/README.md has the format."""

import hashlib
import json
import pathlib
import re
import unicodedata
from collections.abc import Iterable
from dataclasses import dataclass

HAN = "\u3400-\u9fff\uf900-\ufaff"
WORD = re.compile(f"[{HAN}]|[^\\W_{HAN}]+")
# The answers of these kinds are whole sentences, which a match of words cannot mark.
UNMARKED_KINDS = ("clause", "summary")


@dataclass(frozen=True)
class Question:
    """A question about a document. It has no answers if the document does not answer it."""

    set_name: str
    name: str
    document: pathlib.Path
    text: str
    answers: tuple[str, ...]
    kind: str
    evidence: tuple[str, ...] = ()  # whole paragraphs of the document


@dataclass(frozen=True)
class Choice:
    """Selects some questions of a set. None means all."""

    half: str | None = None
    kinds: list[str] | None = None
    documents: int | None = None
    limit: int | None = None


def words(text: str) -> list[str]:
    """Returns the words without case and punctuation. Each Chinese character is a word."""
    return WORD.findall(unicodedata.normalize("NFKC", text).casefold())


def holds(text: str, answers: Iterable[str]) -> bool:
    """Returns whether one of the answers occurs in the text as whole words."""
    spaced = f" {' '.join(words(text))} "
    return any(f" {' '.join(its)} " in spaced for its in map(words, answers) if its)


def digest(text: str) -> int:
    """Returns the text's SHA-256 as a number."""
    return int(hashlib.sha256(text.encode()).hexdigest(), 16)


def half_of(name: str) -> str:
    """Returns the half to which the question with this id belongs."""
    return "held-out" if digest(name) % 2 else "tune"


def read_set(folder: pathlib.Path, set_name: str) -> list[Question]:
    """Returns all questions of a set. Raises ValueError for a line of another format."""
    path = folder / f"{set_name}.jsonl"
    questions = []
    for number, line in enumerate(path.read_text(encoding="utf-8").split("\n"), 1):
        if not line.strip():
            continue
        try:
            it = json.loads(line)
            about = (folder / it["document"], it["question"], tuple(it["answers"]))
            more = (it.get("kind", ""), tuple(it.get("evidence", ())))
            questions.append(Question(set_name, str(it["id"]), *about, *more))
        except (ValueError, KeyError, TypeError) as error:
            needs = "an object with id, document, question and answers"
            raise ValueError(f"{path}:{number}: expected {needs}") from error
    return questions


def chosen(questions: list[Question], choice: Choice) -> list[Question]:
    """Returns questions in a fixed shuffled order. A larger limit adds to those of a smaller."""
    kept = [
        it
        for it in sorted(questions, key=lambda it: digest(it.name))
        if choice.half in (None, half_of(it.name))
        and (it.kind in choice.kinds if choice.kinds else it.kind not in UNMARKED_KINDS)
    ]
    documents = list(dict.fromkeys(it.document for it in kept))[: choice.documents]
    return [it for it in kept if it.document in documents][: choice.limit]


def by_document(questions: Iterable[Question]) -> list[Question]:
    """Puts the questions of each document in a row, and mixes the documents of all sets."""
    return sorted(questions, key=lambda it: digest(it.document.name))
