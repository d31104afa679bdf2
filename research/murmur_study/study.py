"""What all experiments share: the models, the hosts' speed, the extent, and the folder."""

import dataclasses
import functools
import os
import pathlib
import tempfile

from murmur_study.weights import weights_of
from testbed.links import Link

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUNDLED = ROOT / "models"  # Murmur's own models: tiny, for tests
BUNDLED_QUESTIONS = ROOT / "data/skills/test.jsonl"
PROMPTS = [
    "Why do rivers bend?",
    "Explain to a child how a bicycle stays upright.",
    "What should I know before I plant tomatoes?",
    "Describe how bread is made, step by step.",
    "Why is the sky blue at noon and red in the evening?",
    "Give me five ideas for a rainy Sunday with two children.",
    "How does a refrigerator keep food cold?",
    "What are the advantages and disadvantages of living in a city?",
]


@dataclasses.dataclass(frozen=True)
class Study:
    out: pathlib.Path
    models: list  # the GGUF files of all models, the smallest first
    split: pathlib.Path  # the one that devices share
    leader: pathlib.Path  # the one whose answers are graded
    is_quick: bool
    seed: int
    peers: pathlib.Path | None  # the Python environment of vLLM and DeepSpeed
    systems: str  # in the names of those to measure
    round_trips_ms: list
    network: dict  # the other members of each device's Link
    prompts: list
    tokens: int  # of each answer
    datasets: list  # files for murmur eval
    recorded: list  # answers that models gave before, for murmur eval --recorded
    judge: str | None  # URL#MODEL
    reference: pathlib.Path | None  # AlpacaEval's
    murmur: pathlib.Path
    writing: pathlib.Path | None = None  # the answers that writing.py has timed
    devices: int = 4
    slots: int = 1  # requests that an engine works on at the same time

    @functools.cached_property
    def model(self):
        """The one that is split."""
        return weights_of(self.split, self.models, self.out / "weights", self.peers)

    def link(self, rtt_ms):
        return Link(rtt_ms=rtt_ms, **self.network)

    @property
    def questions(self):
        """From each dataset."""
        return 40 if self.is_quick else 400

    @property
    def cores_each(self):
        """Processor cores of a host. A tenth remains for the links and the clients."""
        return 0.9 * os.cpu_count() / self.devices

    @property
    def threads(self):
        return max(1, int(self.cores_each))

    def log(self, name):
        folder = self.out / "logs"
        folder.mkdir(exist_ok=True)
        return folder / f"{name}.log"

    def scratch(self, name):
        """A new folder, which the namespaces take with them: /run is their own."""
        return tempfile.mkdtemp(prefix=f"{name}-", dir="/run")
