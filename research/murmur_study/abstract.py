"""The report's summary: the question, the method, the main findings and the main limit.

Each figure and each verdict comes from the sections' estimates, so the summary is true of any run.
A finding that was not measured is left out.
"""

import math
from collections.abc import Iterable, Mapping

from murmur_study.section import Section
from testbed.api import Json
from testbed.statistics import Estimate

Estimates = Mapping[str, Estimate]

# The keys of Section.estimates. One that ends with a space is followed by a number or a name.
BATCH = "a batch on "
SUMMARY = "a summary on "
SPLIT_SPEED = "split over one device, at ms "
RPC_BYTES = "bytes of RPC over the split's"
READING_SPEED = "tokens/s that each of 2 devices needs"
CHOOSING = "points by choosing, on "
JOINING = "points by joining"

QUESTION = (
    "With a few devices at home, is it better to run a small model on each, or to split a big one "
    "over all of them? We measured both ways with Murmur. The devices and their network are "
    "emulated on one machine, and systems that are compared answer in turns."
)
SUBJECTS = {"gsm8k400": "arithmetic", "trivia_qa": "facts", "arc_easy": "school science"}
ALIKE = 0.1  # two speeds are about the same if the interval of their ratio is this close to 1


def rounded(value: float, digits: int = 2) -> str:
    return f"{float(f'{value:.{digits}g}'):,.10g}"


def as_fast(ratio: Estimate) -> str:
    is_alike = ratio.low >= 1 - ALIKE and ratio.high <= 1 + ALIKE
    return "about as fast" if is_alike else f"{rounded(ratio.mean)} times as fast"


def in_points(gain: Estimate) -> str:
    count = abs(round(gain.mean))
    return f"about {count} point{'' if count == 1 else 's'}" if count else "less than a point"


def following(start: str, estimates: Estimates) -> dict[str, Estimate]:
    """Returns the estimates whose key begins with `start`, by the rest of the key."""
    return {key.removeprefix(start): it for key, it in estimates.items() if key.startswith(start)}


def divided_work(estimates: Estimates) -> list[str]:
    works = {BATCH: "finish a batch of prompts", SUMMARY: "summarise a long document"}
    by_devices: dict[str, list[str]] = {}
    for start, work in works.items():
        if gains := following(start, estimates):
            most = max(gains, key=int)
            by_devices.setdefault(most, []).append(f"{work} {as_fast(gains[most])}")
    return [
        f"With a model on each, {devices} devices {', and '.join(told)}, compared with one."
        for devices, told in by_devices.items()
    ]


def split_model(estimates: Estimates) -> list[str]:
    told = []
    for rtt_ms, speed in following(SPLIT_SPEED, estimates).items():
        told.append(
            f"A model that Murmur splits over 2 devices, {rtt_ms} ms apart, writes "
            f"{as_fast(speed)} as on one."
        )
    if sent := estimates.get(RPC_BYTES):
        told.append(f"For this, llama.cpp's plain RPC sends {rounded(sent.mean)} times the bytes.")
    if (needed := estimates.get(READING_SPEED)) and math.isfinite(needed.mean):
        told.append(
            "By calculation, a model of twice the size keeps up with a reader on a home network if "
            f"each device alone writes about {rounded(needed.mean)} tokens a second."
        )
    return told


def subject(name: str) -> str:
    parts = [SUBJECTS.get(part, part) for part in name.split(" and ")]
    return parts[0] if len(parts) == 1 else f"a mix of {' and '.join(parts)}"


def choosing(estimates: Estimates) -> list[str]:
    gains = following(CHOOSING, estimates)
    if not gains:
        return []

    def told(verb: str, clear: Estimates) -> str:
        where = ", and ".join(f"by {in_points(it)} on {subject(on)}" for on, it in clear.items())
        return f"{verb} the best model in {len(clear)} of {len(gains)} comparisons, {where}"

    better = {name: gain for name, gain in gains.items() if gain.low > 0}
    worse = {name: gain for name, gain in gains.items() if gain.high < 0}
    clear = [told(verb, it) for verb, it in (("beat", better), ("lost to", worse)) if it]
    start = "Choosing among the answers of several models"
    if not clear:
        return [f"{start} was neither better nor worse than the best model, beyond chance."]
    rest = "; the other differences may be chance" if len(better | worse) < len(gains) else ""
    return [f"{start} {', and '.join(clear)}{rest}."]


def joining(estimates: Estimates) -> list[str]:
    if not (gain := estimates.get(JOINING)):
        return []
    start = "Letting a small model merge the answers"
    if gain.low <= 0 <= gain.high:
        return [f"{start} changed the accuracy by no more than chance."]
    return [f"{start} {'raised' if gain.mean > 0 else 'lowered'} accuracy by {in_points(gain)}."]


def limit(about: Json) -> str:
    settings = about["settings"]
    text = (
        f"The main limit is the hardware: all devices share {about['cores']} cores and have no "
        f"GPU, and most speeds are those of one model, {settings['split']}. "
        "Other devices and models may give other ratios."
    )
    if settings.get("quick"):
        text += " This quick run also has few samples, so its figures are rough."
    return f"{text} The sections give each figure with its 95% interval in brackets."


def abstract(sections: Iterable[Section], about: Json) -> list[str]:
    """Returns the paragraphs."""
    estimates = {key: Estimate(*it) for one in sections for key, it in one.estimates.items()}
    speed = divided_work(estimates) + split_model(estimates)
    accuracy = choosing(estimates) + joining(estimates)
    return [QUESTION, *(" ".join(told) for told in (speed, accuracy) if told), limit(about)]
