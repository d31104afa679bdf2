#!/usr/bin/env python3
"""Compares the plans by the answers that research/plans.py has recorded.

  research/plans_table.py answers.jsonl
"""

import argparse
import collections
import json
import pathlib
import statistics
from collections.abc import Iterable

from support.plans.scores import Row, Scores, model_of, row_of
from support.plans.trials import PLANS, SAMPLES_ALONE
from testbed.statistics import estimate
from testbed.tables import print_table

VOTES = (3, 5, SAMPLES_ALONE)


def difference(scores: Scores, baseline: Scores) -> str:
    """Returns the mean paired difference in points, with its 95% interval."""
    points = [100 * (score - baseline[question]) for question, score in scores.items()]
    mean, low, high = estimate(points)
    return f"{mean:+.0f} [{low:+.0f} .. {high:+.0f}]"


def percent(scores: Iterable[float]) -> str:
    """Returns the mean of some scores in percent."""
    return f"{100 * statistics.fmean(scores):.0f}"


def print_models(alone: list[Row]) -> None:
    """Prints each model's accuracy for each kind of question."""

    def of_kind(row: Row, kind: str) -> str:
        return percent(score for name, score in row.scores.items() if name.startswith(kind))

    kinds = sorted({name.partition("-")[0] for name in alone[0].scores})
    lines = ([row.name, *(of_kind(row, kind) for kind in [*kinds, ""])] for row in alone)
    print_table(["model", *kinds, "all"], lines)


def print_plans(rows: list[Row], votes: dict[int, Row]) -> None:
    """Compares each row with the best model alone, and with its vote of equally many texts."""

    def cells(row: Row) -> list[str]:
        equal = votes[min(round(row.texts), SAMPLES_ALONE)]
        return [
            row.name,
            str(len(row.scores)),
            f"{row.texts:.1f}",
            f"{row.read:.0f}",
            f"{row.written:.0f}",
            percent(row.scores.values()),
            "" if row is votes[1] else difference(row.scores, votes[1].scores),
            difference(row.scores, equal.scores) if row.name in PLANS else "",
        ]

    heads = ["", "questions", "texts", "read", "written", "% right", "over best", "over its vote"]
    print_table(heads, map(cells, rows))


def main() -> None:
    """Prints both tables."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("answers", type=pathlib.Path)
    lines = parser.parse_args().answers.read_text(encoding="utf-8").splitlines()
    records = collections.defaultdict(list)
    for record in map(json.loads, lines):
        model = "" if record["row"] in PLANS else model_of(record)
        records[record["row"], model].append(record)

    alone = [row_of(model, its) for (row, model), its in records.items() if row == "alone"]
    best = max(alone, key=lambda row: statistics.fmean(row.scores.values()))
    votes = {1: best} | {
        count: row_of(f"its vote of {count}", records["alone", best.name], count)
        for count in range(2, SAMPLES_ALONE + 1)
    }
    rows = [best, row_of("at temperature 0", records["greedy", best.name])]
    rows += [votes[count] for count in VOTES]
    rows += [row_of(plan, records[plan, ""]) for plan in PLANS if (plan, "") in records]
    print_models(alone)
    print_plans(rows, votes)


if __name__ == "__main__":
    main()
