#!/usr/bin/env python3
"""The time and the memory that one scripted node needs for a batch of the largest size.

  research/batch_size.py [--lines 50000] [--mb 200]

Prints for each phase its time, the node's peak memory so far, the size of its store, and the
slowest answer to GET /v1/batches/ID, which waits for the store's thread. Run it with a tenth of
both numbers to see whether the memory is flat. Last, it sends a line too many.
"""

import argparse
import contextlib
import http.client
import json
import pathlib
import re
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

from support.batches.files import ENDED, create_batch, request_line, upload
from testbed.servers import Server, start_node

LINES_MAX = 50_000
PHASE_TIMEOUT_S = 3600


class Phases:
    """Prints a row for each phase."""

    def __init__(self, node: Server, data: pathlib.Path) -> None:
        self.node = node
        self.data = data
        self.begin = time.monotonic()
        self.slowest_s = 0.0
        print(f"{'phase':16}{'seconds':>9}{'peak MiB':>10}{'store MiB':>11}{'slowest ms':>12}")

    def store_mib(self) -> float:
        size = 0
        for file in self.data.rglob("*"):
            with contextlib.suppress(FileNotFoundError):
                size += file.stat().st_size
        return size / 2**20

    def end(self, name: str) -> None:
        status = pathlib.Path(f"/proc/{self.node.process.pid}/status").read_text()
        peak_mib = int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) / 1024
        row = f"{name:16}{time.monotonic() - self.begin:9.1f}{peak_mib:10.1f}"
        print(f"{row}{self.store_mib():11.0f}{self.slowest_s * 1000:12.0f}", flush=True)
        self.begin, self.slowest_s = time.monotonic(), 0

    def watch(self, batch_id: str, is_over: Callable[[dict[str, Any]], bool]) -> dict[str, Any]:
        while time.monotonic() < self.begin + PHASE_TIMEOUT_S:
            asked = time.monotonic()
            batch: dict[str, Any] = json.loads(self.node.get(f"/v1/batches/{batch_id}")[1])
            self.slowest_s = max(self.slowest_s, time.monotonic() - asked)
            if is_over(batch):
                return batch
            time.sleep(0.05)
        sys.exit("error: a phase did not end")


def call(node: Server, method: str, path: str) -> list[str]:
    """Returns the custom ids in the answer's lines."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port)) as connection:
        connection.request(method, f"/v1/{path}")
        return [json.loads(line).get("custom_id") for line in connection.getresponse()]


def measure(node: Server, data: pathlib.Path, lines: int, size: int) -> None:
    phases = Phases(node, data)
    phases.end("start")
    names = [f"r{number}" for number in range(lines)]
    file_id = upload(node, (request_line(name, size // lines) for name in names))
    phases.end("upload")
    batch_id = create_batch(node, file_id)
    phases.watch(batch_id, lambda batch: batch["status"] != "validating")
    phases.end("validation")
    phases.watch(batch_id, lambda batch: batch["status"] != "in_progress")
    phases.end("lines")
    done = phases.watch(batch_id, lambda batch: batch["status"] in ENDED)
    phases.end("finalization")
    if call(node, "GET", f"files/{done['output_file_id']}/content") != names:
        sys.exit(f"error: the output lacks lines or their order: {done}")
    phases.end("download")
    call(node, "DELETE", f"files/{file_id}")
    call(node, "DELETE", f"batches/{batch_id}")
    phases.watch(batch_id, lambda _: phases.store_mib() < 5)
    phases.end("deletion")
    too_many = upload(node, (request_line(f"r{n}", 200) for n in range(LINES_MAX + 1)))
    refused = phases.watch(create_batch(node, too_many), lambda it: it["status"] != "validating")
    phases.end("a line too many")
    print(refused["status"], refused["errors"])


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--lines", type=int, default=LINES_MAX)
    parser.add_argument("--mb", type=int, default=200, help="of the input, in MiB")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "echo.json").write_text(json.dumps({"rules": [{"echo": True}]}))
        flags = ["--script", folder / "echo.json", "--data", folder / "data", "--slots", 4]
        with start_node(["serve", *flags]) as node:
            measure(node, folder / "data", options.lines, options.mb << 20)


if __name__ == "__main__":
    main()
