"""The devices of research/split.py: Murmur's head and lenders, and llama.cpp's RPC beside them."""

import contextlib
import dataclasses
import os
import pathlib
import re
import tempfile
import time
from collections.abc import Iterator, Sequence

from testbed.api import Json
from testbed.clusters import HostCluster
from testbed.lab import Host, Lab
from testbed.links import Link
from testbed.waiting import LabError

MIB = 2**20
CONTEXT_TOKENS = 512
RPC_PORT = 50052
PERIOD_US = 10_000  # far below a token's time, so that a slow device is slow evenly
PLAN_TIMEOUT_S = 45.0
LOAD_TIMEOUT_S = 240.0
# Words of a node's log.
PLANNED = "plan: "
READY = "engine ready"
LOST = "has lost a part"


@dataclasses.dataclass(frozen=True)
class Setup:
    """The settings that all parts of one model share."""

    murmur: pathlib.Path
    model: pathlib.Path
    link: Link
    cores: float  # of a device that is not slow
    logs: pathlib.Path

    def log(self, host: Host) -> pathlib.Path:
        self.logs.mkdir(parents=True, exist_ok=True)
        return self.logs / f"{host.name}.log"

    def limit(self, part: float) -> int:
        """Returns that part of the model's size, in whole MiB of bytes."""
        return round(part * self.model.stat().st_size / MIB) * MIB


@contextlib.contextmanager
def devices(setup: Setup, cores: Sequence[float]) -> Iterator[Lab]:
    """Yields hosts that have these shares of the processor from the start."""
    with Lab(len(cores), setup.cores) as lab:
        lab.connect(setup.link)
        for host, share in zip(lab.hosts, cores, strict=True):
            host.group.set(share, PERIOD_US)
            host.group.prefer()
        yield lab


def forget(file: pathlib.Path) -> None:
    """Drops a file from the page cache. Pages count against the limit of their first reader."""
    with file.open("rb") as opened:
        os.posix_fadvise(opened.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def start_engine(setup: Setup, host: Host, flags: Sequence[object]) -> None:
    """Starts llama.cpp's server without a node, and waits for it."""
    words = [setup.murmur, "engine", "--model", setup.model, "--port", host.api.port]
    words += ["--threads", 1, "--ctx-size", CONTEXT_TOKENS, "--parallel", 1]
    # Before each new question, the prompt cache would fetch the last one's state from the workers.
    host.start([*words, "--cache-ram", 0, "--no-warmup", *flags], setup.log(host))
    host.wait_until(host.api.is_ready, "the engine", LOAD_TIMEOUT_S)


def start_rpc(setup: Setup, hosts: Sequence[Host]) -> None:
    """Starts a worker on each host, and on the first a server that places the layers itself."""
    for host in hosts:
        flags = ["--host", host.address, "--port", RPC_PORT, "--threads", 1]
        host.start([setup.murmur, "engine", "--rpc-worker", *flags], setup.log(host))
    for host in hosts:
        host.wait_for_port(RPC_PORT)
    workers = ",".join(f"{host.address}:{RPC_PORT}" for host in hosts)
    start_engine(setup, hosts[0], ["--rpc", workers])


class Household:
    """A head and its lenders. Only the control groups tell them how much memory they have."""

    def __init__(self, setup: Setup, hosts: Sequence[Host], limit: int, data: pathlib.Path) -> None:
        self.setup = setup
        self.hosts = hosts
        self.head, *self.lenders = hosts
        self.limit = limit
        self.cluster = HostCluster(setup.murmur, data)
        for host in hosts:
            host.group.limit_memory(limit)

    def start(self, host: Host, model: object, *more: object) -> None:
        flags = ["--model", model, "--threads", 1, "--gpu", "off", "--ctx", CONTEXT_TOKENS]
        self.cluster.add(host, [*flags, *more], self.setup.log(host))

    def start_head(self) -> None:
        forget(self.setup.model)
        self.start(self.head, self.setup.model)

    def start_lender(self, host: Host) -> None:
        """Returns when it has measured its speed, which the next start would disturb."""
        self.start(host, "none", "--lend", f"{self.limit // MIB}MiB")
        host.wait_until(lambda: not host.api.json("/murmur/models")["measuring"], "its speed")

    def refusal(self) -> str:
        """Starts the head alone, and returns why it does not load the model."""
        self.start_head()

        def verdict() -> list[str]:
            if self.count(READY):
                raise LabError(f"{self.limit // MIB} MiB hold the whole model; lower the limit")
            return self.refusals()

        return self.head.wait_until(verdict, "a refusal")[0]

    def refusals(self) -> list[str]:
        return re.findall(rf"{re.escape(self.setup.model.stem)} needs .*", self.head.printed())

    def count(self, words: str) -> int:
        """Counts these words in the head's log."""
        return self.head.printed().count(words)

    def wait_until_loaded(self, loads_before: int) -> None:
        def is_loaded() -> bool:
            if killed := [host.name for host in self.hosts if host.group.killed_for_memory()]:
                raise LabError(f"{', '.join(killed)} ran out of memory")
            if self.count(READY) == loads_before or not self.head.api.is_ready():
                return False
            return bool(self.head.api.json("/health")["status"] == "ok")  # not only its peers

        try:
            self.head.wait_until(
                lambda: self.count(PLANNED) > loads_before, "a plan", PLAN_TIMEOUT_S
            )
        except LabError as error:
            raise LabError(f"{error}: {self.refusals()[-1]}") from None
        self.head.wait_until(is_loaded, "the split model", LOAD_TIMEOUT_S)

    def plan(self) -> Json:
        """Returns the devices in use, and the predicted tokens/s."""
        models = self.head.api.json("/murmur/models")["models"]
        own = next(model for model in models if model["in_use"])
        if not own["split"]:
            raise LabError(f"the head names no devices for its model: {own}")
        return {"split": own["split"], "tokens_per_s": own["tokens_per_s"]}

    def gossip(self) -> Json:
        """Returns how much the members' probes have suffered so far."""
        heard = "".join(host.printed() for host in self.hosts)
        late = [host.api.json("/murmur/peers")["probe_late_max_ms"] for host in self.hosts]
        return {"suspected": len(re.findall(r" host\d+ does not answer", heard)), "late_ms": late}

    def first_start(self, lab: Lab, *, is_head_last: bool) -> Json:
        """Starts the head, then the lenders. With `is_head_last` the head then starts anew, so
        that it chooses among all lenders instead of taking the first that is enough."""
        refusal = self.refusal()
        if is_head_last:
            self.head.shut_down()
            self.start(self.head, "none")
        for lender in self.lenders:
            self.start_lender(lender)
        if is_head_last:
            self.head.shut_down()
            self.start_head()
        began = time.monotonic()
        self.wait_until_loaded(0)
        took = {"seconds": time.monotonic() - began, "bytes": lab.bytes(self.hosts)}
        return {"refusal": refusal, **took, **self.gossip()}

    def second_start(self, lab: Lab) -> Json:
        """Ends all nodes and starts them again, so only the lenders' disks remember weights."""
        for host in self.hosts:
            host.shut_down()
        loads, sent = self.count(READY), lab.bytes(self.hosts)
        for lender in self.lenders:
            self.start_lender(lender)
        began = time.monotonic()
        self.start_head()
        self.wait_until_loaded(loads)
        return {"seconds": time.monotonic() - began, "bytes": lab.bytes(self.hosts) - sent}


@contextlib.contextmanager
def household(setup: Setup, hosts: Sequence[Host], limit: int) -> Iterator[Household]:
    # Beside the logs, since a folder in memory would count against the limits.
    setup.logs.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=setup.logs) as data:
        try:
            yield Household(setup, hosts, limit, pathlib.Path(data))
        finally:
            for host in hosts:
                host.stop()
