"""The questions of research/plans.py, and how an answer is read from a text."""

import functools
import itertools
import json
import pathlib
import random
import re
from collections.abc import Iterator
from dataclasses import dataclass

SKILLS = pathlib.Path(__file__).resolve().parents[3] / "data" / "skills" / "test.jsonl"
SEED = 1
# Another answer can be defended for these: La Paz, Kiev.
AMBIGUOUS = ("Sucre", "Kyiv")


@dataclass(frozen=True)
class Question:
    """A question whose answer is a whole number or a city."""

    number: int
    name: str
    text: str
    answer: str


@functools.cache
def skills_by_capital() -> dict[str, dict[str, str]]:
    """Returns one line of the bundled test set for each capital."""
    lines = map(json.loads, SKILLS.read_text(encoding="utf-8").splitlines())
    return {
        it["answer"]: it
        for it in lines
        if it["skill"] == "capitals" and it["answer"] not in AMBIGUOUS
    }


def capitals() -> Iterator[tuple[str, str, str]]:
    """Yields the name, text and answer of each question for a capital."""
    for city, line in skills_by_capital().items():
        yield line["id"], line["prompt"] + " Answer with the name only.", city


def products(chance: random.Random) -> Iterator[tuple[str, str, str]]:
    """Yields multiplications in English."""
    for index in itertools.count():
        a, b = chance.randint(12, 99), chance.randint(3, 19)
        text = f"What is {a} times {b}? Answer with the number only."
        yield f"products-{index}", text, str(a * b)


def sums(chance: random.Random) -> Iterator[tuple[str, str, str]]:
    """Yields additions in German."""
    for index in itertools.count():
        a, b = chance.randint(100, 999), chance.randint(100, 999)
        yield f"sums-{index}", f"Was ist {a} plus {b}? Antworte nur mit der Zahl.", str(a + b)


def questions() -> list[Question]:
    """Returns one question of each kind in turn, as long as there are capitals."""
    chance = random.Random(SEED)
    kinds = zip(capitals(), products(chance), sums(chance), strict=False)
    mixed = itertools.chain.from_iterable(kinds)
    return [Question(number, *parts) for number, parts in enumerate(mixed)]


def final_answer(text: str, question: Question) -> str | None:
    """Returns the last number of the first line that has one, or the first capital in the text.

    A text without one of the set's capitals counts by its last word, so that a vote can group it.
    """
    if not question.answer.isdigit():
        city = re.search("|".join(skills_by_capital()), text, re.IGNORECASE)
        words = [city.group()] if city else re.findall(r"\w+", text)
        return words[-1].title() if words else None
    for line in text.splitlines():
        if numbers := re.findall(r"[0-9]+", re.sub(r"(?<=\d)[,.](?=\d{3}\b)", "", line)):
            return str(int(numbers[-1]))
    return None
