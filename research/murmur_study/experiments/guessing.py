"""Does a second device do more by guessing a large model's tokens, or by holding half of it?"""

import pandas

from murmur_study.records import Records
from murmur_study.section import Section, intervals
from murmur_study.study import Study
from murmur_study.turns import mean_of_positive
from testbed.api import Json
from testbed.records import read_records
from writing import PLAIN

NAMES = {"near": "Murmur, a second device guesses", "one-device": "Murmur, one device"}


def measure(study: Study, records: Records) -> None:
    """Takes the answers of writing.py, whose models are too large for the study's devices."""
    if study.writing and not records.rows:
        records.add(
            {
                "writer": record["trial"].partition(",")[0],
                "system": NAMES.get(name, name),
                "ratio": it["tokens_per_s"] / record["answers"][PLAIN]["tokens_per_s"],
                "bytes_per_token": it["bytes_per_token"],
            }
            for record in read_records(study.writing)
            for name, it in record["answers"].items()
            if name != PLAIN
        )


def show(_study: Study, records: Records) -> Section:
    section = Section(__doc__)
    if not records.rows:
        return section
    writer = records.rows[0]["writer"]
    systems: dict[str, list[Json]] = {}
    for row in records.having(writer=writer):
        systems.setdefault(row["system"], []).append(row)
    ratios = {name: mean_of_positive(it["ratio"] for it in its) for name, its in systems.items()}
    title = f"How fast {writer} writes, against one device without guesses"
    section.figures[title] = intervals(ratios, "times as fast", reference=1)
    section.tables["Speeds and bytes with guesses"] = pandas.DataFrame(records.rows).drop(
        columns="build"
    )
    section.notes.append(
        "These are recorded answers of `research/writing.py`, with their own build and machine. "
        "Each device has a whole core. The plot has geometric means; the page on writing with "
        "guesses gives the figures, as medians."
    )
    return section
