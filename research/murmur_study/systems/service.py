"""What every system of the study offers: an OpenAI API on one of the hosts."""

import dataclasses
import json
import subprocess
import sys

from murmur_study.ask import Answer, Order
from testbed.lab import PORT, Host
from testbed.waiting import LabError


@dataclasses.dataclass(frozen=True)
class Service:
    """`host` is where the user sits, who reaches the API over loopback."""

    host: Host
    model: str
    body: dict = dataclasses.field(default_factory=dict)  # further members of each request
    proposers: list = dataclasses.field(default_factory=list)  # of a central Mixture-of-Agents
    layers: int = 0
    most: int | None = None  # questions that are worth the wait; None: any number

    url = f"http://127.0.0.1:{PORT}/v1"

    def ask(self, prompts, tokens, timeout_s=300.0):
        """Yields an Answer to each prompt. The next one is asked when the caller wants it."""
        order = Order(
            url=self.url,
            model=self.model,
            prompts=prompts,
            tokens=tokens,
            body=self.body,
            proposers=self.proposers,
            layers=self.layers,
            timeout_s=timeout_s,
        )
        words = [sys.executable, "-m", "murmur_study.ask", json.dumps(dataclasses.asdict(order))]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        with subprocess.Popen(self.host.beside(words), **pipes) as client:
            for _ in prompts:
                client.stdin.write("\n")
                client.stdin.flush()
                line = client.stdout.readline()
                if not line:
                    raise LabError("the client ended")
                yield Answer(**json.loads(line))

    def wait(self, timeout_s=300.0):
        """Returns when it can answer; raises LabError if it does not come to that."""
        self.host.wait_until(self.host.api.is_ready, "an answer", timeout_s)
