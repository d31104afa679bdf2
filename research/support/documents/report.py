"""Prints the tables of research/documents.py from its records."""

import statistics
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from support.documents.sets import holds
from testbed.statistics import estimate, figure, share
from testbed.tables import print_table

Record = dict[str, Any]

BASELINE = "script"
# The trace's reason has these words if a look-up needed no second wave.
FIRST_WAVE = "the first wave"


def abstains(record: Record) -> bool:
    """Returns whether the report says that no answer was found."""
    return record.get("reading", {}).get("found") is False


def is_right(record: Record) -> bool:
    """Marks the answer's text only. A failure is wrong, and so is an abstention."""
    return not abstains(record) and holds(record.get("answer", ""), record["answers"])


def is_cited(record: Record) -> bool:
    """Returns whether a quotation holds the answer."""
    return any(holds(it["quote"], record["answers"]) for it in record["reading"]["citations"])


def share_text(marks: Iterable[bool]) -> str:
    """Returns the count, and its percentage with Wilson's 95% interval."""
    listed = list(marks)
    if not listed:
        return ""
    mean, low, high = share(sum(listed), len(listed)).times(100)
    return f"{sum(listed)}/{len(listed)}: {mean:.0f} [{low:.0f} .. {high:.0f}]"


def difference_text(
    pairs: list[tuple[Record, Record]], mark: Callable[[Record], bool] = is_right
) -> str:
    """Returns the mean paired difference in points with its 95% interval, wins and losses."""
    points = [100 * (mark(own) - mark(other)) for own, other in pairs]
    if not points:
        return ""
    mean, low, high = estimate(points)
    interval = f" [{max(low, -100):+.0f} .. {min(high, 100):+.0f}]" if low < high else ""
    return f"{mean:+.0f}{interval}, won {points.count(100)}, lost {points.count(-100)}"


def paired(records: list[Record], others: list[Record]) -> list[tuple[Record, Record]]:
    """Returns the records of the questions that both have."""
    known = {(it["set"], it["id"]): it for it in others}
    return [(it, known[it["set"], it["id"]]) for it in records if (it["set"], it["id"]) in known]


def time_ratio_text(pairs: list[tuple[Record, Record]]) -> str:
    """Compares the times of the look-ups that the first wave settled."""
    ratios = [
        own["seconds"] / other["seconds"]
        for own, other in pairs
        if FIRST_WAVE in own.get("reason", "") and "error" not in other
    ]
    return f"{figure(ratios, digits=2)} of {len(ratios)}" if ratios else ""


def question_rows(name: str, records: list[Record]) -> Iterator[list[str]]:
    """Yields a row for each system."""
    baseline = [it for it in records if it["system"] == BASELINE]
    for system in sorted({it["system"] for it in records}):
        own = [it for it in records if it["system"] == system]
        answerable = [it for it in own if it["answers"]]
        pairs = [] if system == BASELINE else paired(answerable, baseline)
        reported = [it for it in own if "reading" in it]
        yield [
            name,
            system,
            share_text(map(is_right, answerable)),
            difference_text(pairs),
            share_text(is_cited(it) for it in reported if is_right(it)),
            share_text(abstains(it) for it in reported if not it["answers"]),
            share_text(abstains(it) for it in reported if it["answers"]),
            figure([it["seconds"] for it in own], digits=1),
            time_ratio_text(pairs),
            str(sum("error" in it for it in own)),
        ]


def print_questions(records: list[Record], together: list[str]) -> None:
    """Prints each set, then the sets of `together` as one, then all as one."""
    names = sorted({it["set"] for it in records})
    groups = {name: [name] for name in names}
    if set(together) <= set(names):
        groups[" + ".join(together)] = together
    if len(names) > 1:
        groups["all"] = names
    heads = ["set", "system", "% right", "points over the script", "% of right ones cited"]
    heads += ["% not found, without an answer", "% not found, with one", "seconds"]
    heads += ["first wave / script", "failed"]
    rows = (
        row
        for name, sets in groups.items()
        for row in question_rows(name, [it for it in records if it["set"] in sets])
    )
    print_table(heads, rows)


def scaling_row(records: list[Record], alone: list[float]) -> list[str]:
    """Returns the row of one number of devices. `alone` has the seconds of one device."""
    firsts = [it["first"] for it in records]
    again = [(it["second"], it["first"]) for it in records if "second" in it]

    def cell(values: list[float], digits: int = 2) -> str:
        return figure(values, digits=digits) if values else ""

    return [
        str(records[0]["devices"]),
        cell([it["seconds"] for it in firsts], 1),
        cell([statistics.median(alone) / it["seconds"] for it in firsts if alone]),
        ", ".join(str(it["parts"]) for it in firsts[-1]["reading"]["readers"]),
        cell([second["seconds"] / first["seconds"] for second, first in again]),
        cell(
            [
                second["reading"]["reading_ms"] / first["reading"]["reading_ms"]
                for second, first in again
                if first["reading"]["reading_ms"]
            ]
        ),
    ]


def print_scaling(records: list[Record]) -> None:
    """Prints a table for each document, model and quota."""
    heads = ["devices", "seconds", "times as fast", "parts of each reader"]
    heads += ["second question: time / first", "its reading / first"]
    for setting in sorted({it["setting"] for it in records}):
        own = [it for it in records if it["setting"] == setting]
        alone = [it["first"]["seconds"] for it in own if it["devices"] == 1]
        counts = sorted({it["devices"] for it in own})
        groups = ([it for it in own if it["devices"] == count] for count in counts)
        print(setting + "\n")
        print_table(heads, (scaling_row(group, alone) for group in groups))
