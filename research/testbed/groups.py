"""Control groups of either version: a share of the processor, and a limit on memory."""

import contextlib
import os
import pathlib
import secrets
import sys
import time
from collections.abc import Iterator, Sequence

from testbed.waiting import LabError

CGROUPS = pathlib.Path("/sys/fs/cgroup")
PREFIX = "murmur-testbed-"
OLD_S = 3600
SHORT_PERIOD_US = 2_000  # in which a host gets its share, so that it is slow evenly
PERIOD_US = 50_000  # in shorter periods, a busy machine cannot give a fast device all of its quota


def parent_for(controller: str, own_groups: str, root: pathlib.Path = CGROUPS) -> pathlib.Path:
    """Returns the folder in which to make a group. `own_groups` is /proc/self/cgroup.

    In version 1 that is this process's own group, so the limits of a container still hold. In
    version 2 a group with processes can have no limited children, so it is the root.
    """
    if (root / "cgroup.controllers").exists():
        return root
    for line in own_groups.splitlines():
        _, controllers, path = line.split(":", 2)
        own = root / controller / path.lstrip("/")
        if controller in controllers.split(",") and own.is_dir():
            return own
    return root / controller  # a container sees its own group as the root


def remove_old_groups(parent: pathlib.Path) -> None:
    """Removes the groups that a killed run left behind."""
    for group in parent.glob(f"{PREFIX}*"):
        with contextlib.suppress(OSError):  # it may be in use, after all
            if time.time() - group.stat().st_mtime > OLD_S:
                group.rmdir()


class Group:
    """The limits of one device. They hold for all processes that `command` starts."""

    def __init__(self) -> None:
        self.name = PREFIX + secrets.token_hex(4)
        self.folders: dict[str, pathlib.Path] = {}  # by controller; in version 2 they are one
        try:
            self._make("cpu")
            self.set(os.cpu_count() or 1)
        except OSError:
            self.close()  # devices then share the processor as they like

    def _make(self, controller: str) -> pathlib.Path:
        parent = parent_for(controller, pathlib.Path("/proc/self/cgroup").read_text())
        remove_old_groups(parent)
        if (parent / "cgroup.subtree_control").exists():
            (parent / "cgroup.subtree_control").write_text(f"+{controller}")
        (parent / self.name).mkdir(exist_ok=True)
        self.folders[controller] = parent / self.name
        return parent / self.name

    def _write_known(self, controller: str, values: dict[str, object]) -> None:
        """Writes, in their order, those of the files that this version has."""
        for name, value in values.items():
            if (self.folders[controller] / name).exists():
                (self.folders[controller] / name).write_text(str(value))

    @property
    def has_share(self) -> bool:
        """Tells whether this user may limit the processor here."""
        return "cpu" in self.folders

    def set(self, cores: float, period_us: int = SHORT_PERIOD_US) -> None:
        """Sets the share of the processor. Raises LabError unless it `has_share`."""
        if not self.has_share:
            raise LabError("cannot make a control group for the processor; run it as root")
        # The kernel takes no quota below a millisecond.
        period_us = max(period_us, round(1_000 / cores))
        quota_us = round(cores * period_us)
        folder = self.folders["cpu"]
        if (folder / "cpu.max").exists():
            (folder / "cpu.max").write_text(f"{quota_us} {period_us}")
            return
        (folder / "cpu.cfs_quota_us").write_text("-1")  # so that any period fits
        (folder / "cpu.cfs_period_us").write_text(str(period_us))
        (folder / "cpu.cfs_quota_us").write_text(str(quota_us))

    def prefer(self) -> None:
        """Gives it the weight of nice -10, so that only its quota limits it, not other programs."""
        self._write_known("cpu", {"cpu.shares": 9548, "cpu.weight": 932})

    def limit_memory(self, size: int) -> None:
        """Limits the processes that start later to `size` bytes, with no swap. Call it once."""
        try:
            folder = self._make("memory")
            name = "memory.max" if (folder / "memory.max").exists() else "memory.limit_in_bytes"
            (folder / name).write_text(str(size))
            no_swap = {"memory.swap.max": 0, "memory.memsw.limit_in_bytes": size}
            self._write_known("memory", {**no_swap, "memory.swappiness": 0})
        except OSError as error:
            raise LabError(f"cannot limit memory ({error}); run it as root") from None

    def killed_for_memory(self) -> int:
        """Counts the processes that the kernel killed at the limit."""
        folder = self.folders.get("memory")
        files = [folder / "memory.events", folder / "memory.oom_control"] if folder else []
        lines = [line for file in files if file.exists() for line in file.read_text().splitlines()]
        return sum(int(line.split()[1]) for line in lines if line.startswith("oom_kill "))

    def command(self, words: Sequence[object]) -> list[str]:
        """Returns the command that runs `words` within these limits."""
        texts = [str(word) for word in words]
        for folder in sorted({*self.folders.values()}):
            texts = ["sh", "-c", 'echo $$ > "$0" && exec "$@"', f"{folder}/cgroup.procs", *texts]
        return texts

    def close(self) -> None:
        end = time.monotonic() + 5  # a killed process takes a moment to leave
        for folder in self.folders.values():
            while folder.exists() and time.monotonic() < end:
                try:
                    folder.rmdir()
                except OSError:
                    time.sleep(0.05)
        self.folders = {}


@contextlib.contextmanager
def share_of_processor() -> Iterator[Group]:
    """Yields a preferred group with no quota yet. Ends the program if there can be none."""
    with contextlib.closing(Group()) as group:
        if not group.has_share:
            sys.exit(f"{sys.argv[0]}: cannot make a control group; run it as root")
        group.prefer()
        yield group
