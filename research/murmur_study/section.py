"""An experiment's part of the report, in a form that HTML and Markdown can both show."""

import dataclasses
import io
import json

import matplotlib
import pandas

from murmur_study.files import write_whole
from testbed.statistics import Estimate

matplotlib.use("svg")
import matplotlib.pyplot as plt

# Okabe and Ito's colours, which colour-blind people can tell apart, too.
COLOURS = ("#0072b2", "#d55e00", "#009e73", "#e69f00", "#cc79a7", "#56b4e9", "#000000", "#999999")
plt.rcParams.update(
    {
        "svg.fonttype": "none",  # text stays text
        "svg.hashsalt": "murmur",  # the same data give the same file
        "font.size": 10,
        "axes.spines.top": False,
        "axes.spines.right": False,
        "axes.grid": True,
        "grid.color": "#dddddd",
        "axes.prop_cycle": plt.cycler(color=COLOURS),
        "legend.frameon": False,
    }
)


@dataclasses.dataclass
class Section:
    question: str
    headline: str = ""  # the main finding, which comes first
    estimates: dict = dataclasses.field(default_factory=dict)  # mean, low, high, for abstract.py
    findings: list = dataclasses.field(default_factory=list)  # sentences, each with an interval
    figures: dict = dataclasses.field(default_factory=dict)  # SVG by caption
    shown: list = dataclasses.field(default_factory=list)  # rows of a small table, the heads first
    tables: dict = dataclasses.field(default_factory=dict)  # data frames by caption, for CSV files
    notes: list = dataclasses.field(default_factory=list)  # how it was measured, what is missing

    def explain_gaps(self, failures):
        """Says what did not run. `failures`: the errors, by the system's name."""
        for error in dict.fromkeys(failures.values()):
            names = "; ".join(name for name in failures if failures[name] == error)
            self.notes.append(f"Not measured: {names} ({error}).")
        if not self.figures and not self.notes:
            self.notes.append("This was not measured.")

    def save(self, file):
        file.parent.mkdir(exist_ok=True)
        tables = {caption: frame.to_dict("list") for caption, frame in self.tables.items()}
        write_whole(file, json.dumps(vars(self) | {"tables": tables}))

    @classmethod
    def load(cls, file):
        section = cls(**json.loads(file.read_text()))
        section.tables = {name: pandas.DataFrame(table) for name, table in section.tables.items()}
        return section


def rows_of(estimates, subject, unit):
    """Returns a table for Section.shown, with a row for each estimate."""
    return [[subject, unit], *([name, str(it)] for name, it in estimates.items())]


def points(one, name="mean"):
    """Returns a share of `murmur eval` with its interval, in percent."""
    return Estimate(*(100 * one[key] for key in (name, "ci_low", "ci_high")))


def svg(figure):
    """The figure as text; closes it."""
    text = io.StringIO()
    figure.savefig(text, format="svg", bbox_inches="tight", metadata={"Date": None})
    plt.close(figure)
    whole = text.getvalue()
    return whole[whole.index("<svg") :]


def intervals(estimates, unit, reference=0):
    """Returns a figure with a row for each estimate, by its name, and a line at `reference`."""
    figure, axes = plt.subplots(figsize=(5.5, 1 + 0.35 * len(estimates)))
    means, lows, highs = zip(*estimates.values(), strict=True)
    axes.hlines(list(estimates), lows, highs)
    axes.plot(means, list(estimates), "o")
    axes.axvline(reference, color="#777777", lw=1)
    axes.set(xlabel=unit, ylim=(len(estimates) - 0.5, -0.5))
    return svg(figure)
