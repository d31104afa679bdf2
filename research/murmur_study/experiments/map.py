"""Which way is best for your devices: alone, together, or one model split up?"""

import matplotlib.pyplot as plt
import numpy
import pandas

import arrange
from murmur_study import abstract
from murmur_study.experiments import peers
from murmur_study.section import Section, svg
from testbed.program import ROOT
from testbed.records import read_records
from testbed.statistics import Estimate

READING_TOKENS_PER_S = 5.0  # about 230 words a minute, as fast as people read
SLOWEST, FASTEST = 1, 100  # tokens/s on the map
ROUND_TRIPS_MS = numpy.linspace(0, 150, 76)
WAYS = {  # in the order of preference: the command, and the colour
    "split": ("murmur join --lend SIZE", "#66aad1"),
    "together": ("murmur join --model MODEL", "#66c5ab"),
    "alone": ("murmur run MODEL", "#f0c566"),
    "a smaller model": ("murmur run SMALLER", "#c2c2c2"),
}
SPLIT, TOGETHER, ALONE, SMALLER = (
    {"label": f"{way}: {command}", "color": colour} for way, (command, colour) in WAYS.items()
)

measure = peers.measure


def show(study, records):
    section = Section(__doc__)
    two, four = (peers.relative_cost(records, name) for name in (peers.LENT, peers.LENT_WIDER))
    joined = peers.cost_of_joining(records)
    if not (two and four and joined):
        section.notes.append("The map needs a real model, split at two round-trip times.")
        return section
    costs = {2: two, 3: tuple(map(halfway, two, four)), 4: four}
    caption = f"The best way to an answer, with links of {study.link(0).mbit_per_s:g} Mbit/s"
    section.figures[caption] = plot(costs, joined.mean)
    needs = {devices: border(devices, *costs[devices], peers.HOME_MS) for devices in (2, 4)}
    section.estimates[abstract.READING_SPEED] = tuple(needs[2])
    section.headline = (
        f"At home ({peers.HOME_MS:g} ms), a split reaches reading speed if each of 2 devices "
        f"writes {needs[2]} tokens/s alone. With 4 devices, each needs {needs[4]}."
    )
    ways = ", ".join(f"{way} (`{command}`)" for way, (command, _) in WAYS.items())
    section.findings.append(
        "Measure one device with the largest model that fits on it, and ping another. The map "
        f"shows the first of these ways that gives {READING_TOKENS_PER_S:g} tokens/s, as fast as "
        f"people read: {ways}."
    )
    section.notes.append(
        "That order assumes that a larger model knows more, and that the devices' models know "
        "different things. The borders are calculated from one small model: one that needs n "
        "devices takes n times as long for a token, and waits for the network. Dashed lines take "
        "both costs at the ends of their intervals; 3 devices are interpolated. Together is priced "
        "as the plan `moa`, which is slower than a vote. `murmur arrange` decides for real "
        "devices; the table has its offers to three households, recorded by `research/arrange.py`."
    )
    offers = read_records(ROOT / "docs/research/arranging/households.jsonl")
    rows = arrange.household_rows([it for it in offers if "plan" in it])
    section.tables["Predicted and measured offers"] = pandas.DataFrame(rows, columns=arrange.HEADS)
    return section


def halfway(one, other):
    return Estimate(*((a + b) / 2 for a, b in zip(one, other, strict=True)))


def border(devices, work, waits, rtt_ms):
    """Returns the tokens/s that each device needs for the split model to reach reading speed."""

    def needed(its_work, its_waits):
        left_s = 1 / READING_TOKENS_PER_S - max(its_waits, 0) * rtt_ms / 1000
        return devices * max(its_work, 0) / left_s if left_s > 0 else numpy.inf

    return Estimate(*map(needed, work, waits))


def plot(costs, joined):
    """`joined`: how many times as long an answer takes if several devices are asked."""
    figure, panels = plt.subplots(1, len(costs), figsize=(10, 3.8), sharey=True)
    for axes, (devices, cost) in zip(panels, costs.items(), strict=True):
        borders = [tuple(border(devices, *cost, rtt_ms)) for rtt_ms in ROUND_TRIPS_MS]
        mean, *ends = numpy.clip(borders, SLOWEST, 10 * FASTEST).T
        # Each way covers the less preferred ones.
        axes.axhspan(SLOWEST, FASTEST, **SMALLER)
        axes.axhspan(READING_TOKENS_PER_S, FASTEST, **ALONE)
        axes.axhspan(READING_TOKENS_PER_S * joined, FASTEST, **TOGETHER)
        axes.fill_between(ROUND_TRIPS_MS, mean, 10 * FASTEST, **SPLIT)
        for end in ends:
            axes.plot(ROUND_TRIPS_MS, end, "k--", lw=0.8)
        axes.set(yscale="log", xlim=ROUND_TRIPS_MS[[0, -1]], ylim=(SLOWEST, FASTEST))
        axes.set_yticks([1, 2, 5, 10, 20, 50, 100], ["1", "2", "5", "10", "20", "50", "100"])
        axes.set_title(f"the big model needs {devices} devices", fontsize=10)
    panels[0].set_ylabel("a device's speed with its own model, tokens/s")
    panels[1].set_xlabel("round-trip time between devices, ms")
    place = {"loc": "lower center", "bbox_to_anchor": (0.5, -0.13)}
    figure.legend(*panels[0].get_legend_handles_labels(), ncols=2, reverse=True, **place)
    figure.tight_layout()
    return svg(figure)
