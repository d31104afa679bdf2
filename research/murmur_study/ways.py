"""The summary's table: each way to use several devices, against what it costs and gives.

The cells come from the sections' own tables. A cell is empty where nothing was measured.
"""

import math
import statistics
from collections.abc import Iterable, Mapping
from typing import Any

from murmur_study.abstract import rounded
from murmur_study.section import Section

Row = Mapping[str, Any]

HEADS = [
    "way",
    "kB sent for a token",
    "time for an answer",
    "tokens/s for three users",
    "each device needs",
    "answers that survive a death",
]
LEGEND = "Times and tokens/s are relative to one device. The last section says how each was taken."
METHOD = (
    "In the summary's table, links have a round trip of 5 ms. `auto`, `moa` and the figures for "
    "three users have three devices, and the others two. Guessing was timed with a larger model, "
    "and without its prompt. Reading together is the wait for the first word after 1,500 tokens, "
    "with the bytes for each of those, from `research/waiting.py`."
)
ALONE = "one device"
GUESSING = "Murmur, a second device guesses"
# As docs/research/waiting.md has them for SmolLM3-3B. The study does not repeat that measurement.
READING_TOGETHER = ["reading together", "50", "0.62", "", "the same model", ""]


def mean_in(cell: object) -> float:
    """Reads the mean of a text such as "1,071 [1,065 .. 1,077]"; NaN if there is none."""
    try:
        return float(str(cell).split(" ")[0].replace(",", ""))
    except ValueError:
        return math.nan


def shown(value: float) -> str:
    return rounded(value) if math.isfinite(value) else ""


class Figures:
    """Finds figures in the tables of all sections."""

    def __init__(self, sections: Iterable[Section]) -> None:
        self.tables = {name: it for one in sections for name, it in one.tables.items()}

    def rows(self, table: str, system: str) -> list[Row]:
        frame = self.tables.get(table)
        rows = [] if frame is None else frame.to_dict("records")
        return [it for it in rows if it["system"] == system]

    def at_home(self, system: str, column: str) -> float:
        rows = self.rows("Times, bytes and memory", system)
        found = (it[column] for it in rows if mean_in(it["round trip, ms"]) == 5)
        return mean_in(next(found, ""))

    def throughput(self, system: str) -> float:
        rows = self.rows("Tokens for all users", system)
        return mean_in(rows[0]["tokens/s"]) if rows else math.nan

    def survivors(self, system: str) -> str:
        rows = self.rows("Answers and lost time for each fault", system)
        return next((str(it["answers"]) for it in rows if it["a device"] == "dies"), "")

    def row(self, way: str, system: str, needs: str) -> list[str]:
        shared = system.replace("2 devices", "3 devices")
        return [
            way,
            shown(self.at_home(system, "kB for each token")),
            shown(self.at_home(system, "answer, s") / self.at_home(ALONE, "answer, s")),
            shown(self.throughput(shared) / self.throughput(ALONE)),
            needs,
            self.survivors(system),
        ]

    def guessing(self) -> list[str]:
        rows = self.rows("Speeds and bytes with guesses", GUESSING)
        sent = statistics.fmean(it["bytes_per_token"] for it in rows) / 1000 if rows else math.nan
        gain = statistics.median(it["ratio"] for it in rows) if rows else math.nan
        return ["guessing", shown(sent), shown(1 / gain), "", "the model, or a small one", ""]


def table(sections: Iterable[Section]) -> list[list[str]]:
    """Returns the rows, with the heads first."""
    figures = Figures(sections)
    return [
        HEADS,
        figures.row("alone", ALONE, "the model"),
        figures.row("a model on each (`auto`)", "Murmur (auto), 3 devices", "any model"),
        figures.row("merged answers (`moa`)", "Murmur (moa), 3 devices", "any model"),
        figures.guessing(),
        READING_TOGETHER,
        figures.row("Murmur's split", "Murmur's split, 2 devices", "a part of the model"),
        figures.row("llama.cpp's RPC", "llama.cpp RPC, 2 devices", "a part of the model"),
    ]
