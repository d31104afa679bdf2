"""The report of experiments that do the same work on 1, 2 and 4 equal devices."""

import pandas

from murmur_study.records import Records
from murmur_study.section import Section, intervals
from murmur_study.turns import mean_of_positive, ratio

DEVICES = (1, 2, 4)


def speedup_section(question: str, records: Records, work: str, unit: str) -> Section:
    """Requires rows with `devices`, `round` and `speed`, which is in `unit`.

    `work` also begins the keys of the estimates, as abstract.BATCH and abstract.SUMMARY expect.
    """
    section = Section(question)
    alone = records.having(devices=1)
    gains = {
        count: gain
        for count in DEVICES[1:]
        if (gain := ratio(records.having(devices=count), alone, "speed", "round"))
    }
    if not gains:
        return section
    told = ", and ".join(f"{gain} times as fast on {count}" for count, gain in gains.items())
    section.headline = f"Against 1 device, {work} is {told}."
    section.estimates = {f"{work} on {count}": tuple(gain) for count, gain in gains.items()}
    single = mean_of_positive(row["speed"] for row in alone)
    section.findings.append(f"One device does {single} {unit}.")
    named = {f"{count} devices": gain for count, gain in gains.items()}
    section.figures[f"Speed of {work}"] = intervals(named, "times as fast as one", reference=1)
    section.tables[f"Speeds of {work}"] = pandas.DataFrame(
        {"devices": count, "rounds": len(speeds), unit: str(mean_of_positive(speeds))}
        for count in (1, *gains)
        for speeds in [[row["speed"] for row in records.having(devices=count)]]
    )
    return section
