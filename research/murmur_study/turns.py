"""Systems that run side by side and are measured in turns, so that a machine's drift cancels."""

import contextlib
import copy
import dataclasses
import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from murmur_study.study import Study
from testbed.api import Json
from testbed.lab import Lab
from testbed.say import say
from testbed.statistics import Estimate, estimate
from testbed.waiting import LabError

RESTING_CORES = 0.02


@dataclasses.dataclass(frozen=True)
class System:
    """A way to answer. `start` yields a service on the hosts of the lab that it is given."""

    devices: int
    start: Callable[[Study, Lab], contextlib.AbstractContextManager[Any]]
    polls: bool = False  # its processes may use the processor while they wait


@dataclasses.dataclass(frozen=True)
class Running:
    """A system that has started, with a lab that has only its own hosts."""

    system: System
    lab: Lab
    service: Any

    def rest(self) -> None:
        """Leaves the processor to the others, until `lab.slow_down()` gives it its share again."""
        if self.system.polls and self.lab.has_shares():
            for host in self.lab.hosts:
                host.group.set(RESTING_CORES)


def give_up(name: str, lab: Lab, error: LabError, failures: dict[str, str]) -> None:
    """Ends a system, and notes why."""
    say(f"  {name}: {error}")
    failures[name] = str(error)
    for host in lab.hosts:
        host.stop()


@contextlib.contextmanager
def side_by_side(
    study: Study, systems: Mapping[str, System], failures: dict[str, str]
) -> Iterator[dict[str, Running]]:
    """Starts each system on hosts of its own. One that does not start is noted in `failures`."""
    with contextlib.ExitStack() as stack:
        count = sum(system.devices for system in systems.values())
        whole = stack.enter_context(Lab(count, study.cores_each, study.seed))
        unused = iter(whole.hosts)
        running = {}
        for name, system in systems.items():
            say(f"  {name}: starting")
            lab = copy.copy(whole)
            lab.hosts = [next(unused) for _ in range(system.devices)]
            try:
                running[name] = Running(system, lab, stack.enter_context(system.start(study, lab)))
                running[name].rest()
            except LabError as error:
                give_up(name, lab, error, failures)
        yield running


def in_turn[Item](items: Iterable[Item], number: int) -> list[Item]:
    """Returns the order of a round. Every second one goes backwards."""
    return list(items)[:: -1 if number % 2 else 1]


def mean_of_positive(values: Iterable[float]) -> Estimate:
    """Returns the geometric mean, whose interval stays above 0. Ratios need it."""
    mean, low, high = estimate(map(math.log, values))
    if math.isinf(low):
        return Estimate(math.exp(mean), low, high)
    return Estimate(math.exp(mean), math.exp(low), math.exp(high))


def ratio(rows: Sequence[Json], others: Sequence[Json], column: str, by: str) -> Estimate | None:
    """Returns a column of `rows` over that of `others`, taken within each round. The column `by`
    names the round. Returns None if they have no round in common."""

    def by_round(some: Sequence[Json]) -> dict[object, float]:
        values: dict[object, list[float]] = {}
        for row in some:
            if row.get(column) and not row.get("error"):
                values.setdefault(row[by], []).append(row[column])
        return {name: mean_of_positive(each).mean for name, each in values.items()}

    above, below = by_round(rows), by_round(others)
    ratios = [value / below[name] for name, value in above.items() if name in below]
    return mean_of_positive(ratios) if ratios else None
