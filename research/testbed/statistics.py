"""Estimates with their 95% intervals, and medians with their spreads."""

import dataclasses
import math
import statistics
from collections.abc import Collection, Iterable, Iterator

# Two-sided 95% quantiles of Student's t for 1, 2, ... degrees of freedom, and of the normal law.
STUDENT = (12.71, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228)
NORMAL = 1.96


def student(freedom: int) -> float:
    if freedom <= len(STUDENT):
        return STUDENT[freedom - 1]
    return NORMAL + 2.37 / freedom + 2.8 / freedom**2  # within 0.002


@dataclasses.dataclass(frozen=True)
class Estimate:
    mean: float
    low: float
    high: float

    def __str__(self) -> str:
        if math.isinf(self.low):
            return short(self.mean)
        return f"{short(self.mean)} [{short(self.low)} .. {short(self.high)}]"

    def __iter__(self) -> Iterator[float]:
        return iter((self.mean, self.low, self.high))

    def times(self, factor: float) -> Estimate:
        return Estimate(self.mean * factor, self.low * factor, self.high * factor)

    def __truediv__(self, other: Estimate) -> Estimate:
        """The ratio, with an interval that holds for independent estimates of positive values."""
        ratio = self.mean / other.mean
        spread = math.hypot(*((each.high - each.low) / 2 / each.mean for each in (self, other)))
        return Estimate(ratio, ratio * max(0.0, 1 - spread), ratio * (1 + spread))


def short(value: float) -> str:
    """With three significant digits, and no exponent."""
    if value == 0 or not math.isfinite(value):
        return f"{value:g}"
    digits = max(0, 2 - math.floor(math.log10(abs(value))))
    return f"{value:,.{digits}f}"


def estimate(samples: Iterable[float]) -> Estimate:
    """The mean of independent values; with a single one, the interval is unknown (infinite)."""
    values = [float(value) for value in samples]
    mean = statistics.fmean(values)
    if len(values) < 2:
        return Estimate(mean, -math.inf, math.inf)
    half = student(len(values) - 1) * statistics.stdev(values) / math.sqrt(len(values))
    return Estimate(mean, mean - half, mean + half)


def share(successes: float, trials: int) -> Estimate:
    """Wilson's interval for a share."""
    if trials == 0:
        return Estimate(math.nan, 0.0, 1.0)
    observed, square = successes / trials, NORMAL**2
    middle = (observed + square / (2 * trials)) / (1 + square / trials)
    half = NORMAL / (1 + square / trials)
    half *= math.sqrt(observed * (1 - observed) / trials + square / (4 * trials**2))
    return Estimate(observed, max(0.0, middle - half), min(1.0, middle + half))


def figure(values: Collection[float], unit: str = "", digits: int = 3) -> str:
    """Returns "median [smallest .. largest]", with `unit` after the median."""
    low, mid, high = min(values), statistics.median(values), max(values)
    return f"{mid:.{digits}f}{unit} [{low:.{digits}f} .. {high:.{digits}f}]"


def quantile(values: Iterable[float], part: float) -> float:
    """Returns the value below which that part of the values lies."""
    ordered = sorted(values)
    return ordered[min(len(ordered) - 1, int(part * len(ordered)))]
