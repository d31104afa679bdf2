"""Runs servers within shares of this machine's processor, which stand for devices."""

import contextlib
import subprocess
import sys
import tempfile
from collections.abc import Iterator

from serving import MURMUR, ROOT, Server, free_port

sys.path.insert(0, str(ROOT / "study"))
from murmur_study.lab import Share  # type: ignore[import-not-found]

# In shorter periods, a busy machine cannot give the fast device all of its quota.
PERIOD_US = 50_000


class SharedServer(Server):
    """A server that runs within a share of the processor."""

    def __init__(self, share: Share, arguments: list[object]) -> None:
        self.port = free_port()
        self.log = tempfile.TemporaryFile()  # noqa: SIM115 (it lives as long as the server)
        words = [str(MURMUR), *map(str, arguments), "--port", str(self.port)]
        self.process = subprocess.Popen(
            share.command(words), stdout=self.log, stderr=self.log, stdin=subprocess.DEVNULL
        )


@contextlib.contextmanager
def share_of_processor() -> Iterator[Share]:
    with contextlib.closing(Share(1.0)) as share:
        if share.folder is None:
            sys.exit(f"{sys.argv[0]}: cannot make a control group; run it as root")
        # It weighs as much as nice -10, so that only its quota limits it, not other programs.
        for name, weight in ("cpu.shares", 9548), ("cpu.weight", 932):
            if (share.folder / name).exists():
                (share.folder / name).write_text(str(weight))
        yield share
