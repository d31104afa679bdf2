"""The plan `moa` as calls of models, so that several rows can share a text."""

import dataclasses
import hashlib
import random
from collections.abc import Callable, Mapping
from typing import NamedTuple

from support.plans.template import joining
from support.plans.trials import TEMPERATURE
from testbed.api import Json

SETTINGS = ((1, 1), (1, 3), (2, 3))  # the paper's M and k


def key_of(*parts: object) -> str:
    return hashlib.sha256(repr(parts).encode()).hexdigest()[:16]


class Call(NamedTuple):
    model: str
    prompt: str
    temperature: float = 0
    seed: int = 0


class NotDrawnError(Exception):
    """Its arguments are the calls that a row waits for."""


@dataclasses.dataclass(frozen=True)
class Answer:
    """The generations of a step run side by side. Each has a `model`, and the tokens that it
    `read` and `wrote`. The text has no outer blanks, which would give its model away."""

    text: str
    is_cut: bool
    steps: list[list[Json]]
    bytes_sent: int = 0

    def seconds(self, speeds: Mapping[str, Json]) -> float:
        def of(it: Json) -> float:
            return float(sum(it[work] / speeds[it["model"]][work] for work in ("read", "wrote")))

        return sum(max(map(of, step)) for step in self.steps if step)


@dataclasses.dataclass(frozen=True)
class Household:
    """Devices and one question. They take turns at being asked, and draw their neighbours."""

    models: list[str]
    turn: int
    question: str
    find: Callable[[Call], Json | None]

    def seats(self) -> list[str]:
        others = list(self.models)
        asked = others.pop(self.turn % len(others))
        return [asked, *random.Random(self.turn).sample(others, len(others))]

    def step(self, models: list[str], prompt: str, temperature: float) -> list[Json]:
        calls = [Call(it, prompt, temperature, self.turn) for it in models]
        if missing := [it for it in calls if not self.find(it)]:
            raise NotDrawnError(*missing)
        return list(filter(None, map(self.find, calls)))

    def alone(self, model: str, temperature: float = 0) -> Answer:
        (it,) = self.step([model], self.question, temperature)
        return Answer(it["text"].strip(), it["is_cut"], [[it]])

    def moa(self, layers: int, fan_out: int) -> Answer:
        seats = self.seats()[: fan_out + 1]
        prompt, steps, sent = self.question, [], 0
        for _ in range(layers):
            steps.append(self.step(seats, prompt, TEMPERATURE))
            texts = [it["text"] for it in steps[-1]]
            sent += sum(len((prompt + it).encode()) for it in texts[1:])
            prompt = joining(self.question, [it for it in texts if it.strip()])
        (last,) = self.step(seats[:1], prompt, 0)
        return Answer(last["text"].strip(), last["is_cut"], [*steps, [last]], sent)
