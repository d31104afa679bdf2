"""Nodes and engines on loopback."""

import os
import pathlib
import socket
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from typing import Self

from testbed import program
from testbed.api import Api
from testbed.groups import Group
from testbed.waiting import LabError, wait_until

# One, so that the client and the node have a core of their own on a machine of two: ggml's threads
# wait for each other by spinning, and the one that is preempted stops all.
THREADS = 1
ALL_THREADS = len(os.sched_getaffinity(0))


def free_port() -> int:
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return int(listener.getsockname()[1])


class Server(Api):
    """One process of Murmur. It is ready within the `with` block, and ends with it."""

    def __init__(
        self,
        arguments: Sequence[object],
        port: int,
        group: Group | None = None,
        murmur: pathlib.Path | None = None,
    ) -> None:
        super().__init__(port)
        self.log = tempfile.TemporaryFile()  # noqa: SIM115 (it lives as long as the server)
        words = [str(word) for word in (murmur or program.MURMUR, *arguments)]
        self.process = subprocess.Popen(
            group.command(words) if group else words,
            env=program.environment(),
            stdin=subprocess.DEVNULL,
            stdout=self.log,
            stderr=self.log,
        )

    def __enter__(self) -> Self:
        try:
            wait_until(lambda: self.process.poll() is not None or self.is_ready(), "a server")
        except LabError:
            self.stop()
        if self.process.poll() is not None:
            sys.exit("a server did not start:\n" + self.printed()[-2000:])
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def printed(self) -> str:
        """Returns its output so far."""
        size = os.fstat(self.log.fileno()).st_size
        return os.pread(self.log.fileno(), size, 0).decode(errors="replace")

    def stop(self) -> None:
        self.process.terminate()
        try:
            self.process.wait(10)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()


def start_node(arguments: Sequence[object], group: Group | None = None) -> Server:
    """Starts a node or an engine at a free port. Without a group it may use the whole machine."""
    port = free_port()
    return Server([*arguments, "--port", port], port, group)


def engine_only(model: pathlib.Path, slots: int, context: int, threads: int = THREADS) -> Server:
    """Starts llama.cpp's server without a node."""
    flags = ["--model", model, "--host", "127.0.0.1", "--alias", "bench", "--threads", threads]
    flags += ["--parallel", slots, "--ctx-size", slots * context, "--batch-size", 256]
    return start_node(["engine", *flags])
