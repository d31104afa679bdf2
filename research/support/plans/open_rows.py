"""The plans `moa` and `select` as calls of models, so that several plans can share a text."""

import functools
import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple

from support.plans.template import joining, selecting
from support.plans.trials import TEMPERATURE

CHOICE_TOKENS = 64


class Call(NamedTuple):
    model: str
    prompt: str
    tokens: int
    temperature: float = 0
    seed: int = 0


@dataclass(frozen=True)
class Household:
    """Devices and one question. They take turns at being asked, and the next ones help."""

    models: list[str]  # the strongest first
    turn: int
    question: str
    tokens: int
    write: Callable[[Call], str]

    def model_at(self, seat: int) -> str:
        return self.models[(self.turn + seat) % len(self.models)]

    def proposal(self, seat: int, prompt: str) -> str:
        seed = len(self.models) * self.turn + seat
        return self.write(Call(self.model_at(seat), prompt, self.tokens, TEMPERATURE, seed))

    def propose_with(self, model: str) -> None:
        for seat in range(len(self.models)):
            if self.model_at(seat) == model:
                self.proposal(seat, self.question)

    def likeliest(self, model: str, layers: int = 0, fan_out: int = 0) -> str:
        prompt = self.question
        for _ in range(layers):
            prompt = joining(self.question, [self.proposal(i, prompt) for i in range(fan_out + 1)])
        return self.write(Call(model, prompt, self.tokens))

    def moa(self, layers: int, fan_out: int) -> str:
        return self.likeliest(self.model_at(0), layers, fan_out)

    def select(self) -> str:
        texts = [self.proposal(seat, self.question) for seat in range(len(self.models))]
        reply = self.write(Call(self.model_at(0), selecting(self.question, texts), CHOICE_TOKENS))
        number = int(found.group()) if (found := re.search("[0-9]+", reply)) else 0
        return texts[number - 1] if 1 <= number <= len(texts) else texts[0]


# Neighbours in this order have the beginning of a prompt in common.
ROWS: dict[str, Callable[[Household], str]] = {
    "alone": lambda it: it.proposal(0, it.question),
    "alone at 0": lambda it: it.likeliest(it.model_at(0)),
    "best at 0": lambda it: it.likeliest(it.models[0]),
    **{
        f"M={layers},k={fan_out}": functools.partial(Household.moa, layers=layers, fan_out=fan_out)
        for layers, fan_out in ((1, 1), (1, 2), (1, 3), (2, 3), (2, 2), (2, 1))
    },
    "strongest joins": lambda it: it.likeliest(it.models[0], 1, 3),
    "select": Household.select,
}
