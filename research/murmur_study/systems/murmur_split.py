"""Murmur's split: a head whose `--memory` is too small for the model, and members that lend."""

import contextlib
import json
import math
import pathlib
import re
from collections.abc import Iterator, Sequence

from murmur_study.study import Study
from murmur_study.systems.service import Service
from murmur_study.weights import layer_bytes_of
from support.split.devices import MIB, Household, Setup
from testbed.clusters import HostCluster
from testbed.lab import Host, Lab
from testbed.waiting import LabError

UNITS = {"kB": 1e3, "KB": 1e3, "MB": 1e6, "GB": 1e9}
SIZE = r"([\d.]+) ([kKMG]B)"
SMALLEST_BYTES = 50e6  # of the layers; nodes state what they need to a megabyte only


class Lenders(Household):
    """A household whose nodes learn their limits from flags, not from control groups."""

    def __init__(self, study: Study, hosts: Sequence[Host]) -> None:
        logs = study.out / "logs" / "split"
        self.study = study
        self.setup = Setup(study.murmur, study.model.gguf, study.link(0), study.cores_each, logs)
        self.hosts = hosts
        self.head, *self.lenders = hosts
        self.cluster = HostCluster(study.murmur, pathlib.Path(study.scratch("split")))

    def start(self, host: Host, model: object, *more: object) -> None:
        flags = ["--model", model, "--threads", self.study.threads, "--gpu", "off"]
        flags += ["--ctx", 1024, "--slots", self.study.slots]
        self.cluster.add(host, [*flags, *more], self.setup.log(host))

    def start_short_of_memory(self, memory: float, pattern: str) -> float:
        """Starts the head anew with so many bytes, and returns the size that its refusal names."""
        self.head.shut_down()
        before = len(self.head.printed())
        self.start(self.head, self.setup.model, "--memory", f"{math.ceil(memory / MIB)}MiB")
        found = self.head.wait_until(
            lambda: re.search(pattern, self.head.printed()[before:]), "a refusal", 60
        )
        return float(found[1]) * UNITS[found[2]]


def offer_of(missing: float, lent: float, lenders: int, layer: float) -> int:
    """Returns the bytes with which each lender holds its part of the `lent` weights, and a layer
    more. A single one would need `missing`, which includes the buffers that each one needs."""
    return MIB * math.ceil((missing - lent + lent / lenders + layer) / MIB)


@contextlib.contextmanager
def split(study: Study, lab: Lab) -> Iterator[Service]:
    """Gives each host of the lab about as many layers. The planner then has to use them all."""
    weights, devices = layer_bytes_of(study.model.gguf), len(lab.hosts)
    if weights < SMALLEST_BYTES:
        raise LabError("the model is too small to be split; name another with --models")
    home = Lenders(study, lab.hosts)
    lent = weights * (devices - 1) / devices
    needed = home.start_short_of_memory(MIB, f"needs {SIZE}")
    missing = home.start_short_of_memory(needed - lent, f"{SIZE} more must be lent")
    home.limit = offer_of(missing, lent, devices - 1, weights / study.model.layers)
    for lender in home.lenders:
        home.start_lender(lender)
    home.wait_until_loaded(0)
    if (used := len(home.plan()["split"])) != devices:
        raise LabError(f"the model stands on {used} devices, not on {devices}")
    name = json.loads(home.head.api.get("/health")[1])["model"]  # a split model refuses "local"
    yield Service(home.head, name, {"ignore_eos": True})
