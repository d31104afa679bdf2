"""Scores the recorded trials of a plan."""

import collections
import itertools
import statistics
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

Record = dict[str, Any]
Scores = dict[str, float]  # the share of right answers to each question


@dataclass(frozen=True)
class Row:
    """A way to answer, with its mean cost for a question."""

    name: str
    scores: Scores
    texts: float
    read: float
    written: float


def vote_score(answers: Iterable[str | None], expected: str) -> float:
    """Returns the chance that the most frequent answer is right, if a tie is drawn."""
    counts = collections.Counter(answer for answer in answers if answer is not None)
    leaders = [answer for answer, count in counts.items() if count == max(counts.values())]
    return 1 / len(leaders) if expected in leaders else 0.0


def row_of(name: str, records: list[Record], votes: int = 1) -> Row:
    """Scores a vote of `votes` answers, as the mean over all choices of so many in a record."""
    scores = {
        it["question"]: statistics.fmean(
            vote_score(chosen, it["expected"])
            for chosen in itertools.combinations(it["answers"], votes)
        )
        for it in records
    }
    texts = statistics.fmean(it["texts"] / len(it["answers"]) for it in records)
    read = statistics.fmean(it["read"] for it in records)
    written = statistics.fmean(it["written"] for it in records)
    return Row(name, scores, votes * texts, votes * read, votes * written)


def model_of(record: Record) -> str:
    """Returns the model of the node that was asked."""
    return str(record["asked"]).partition("-")[2]
