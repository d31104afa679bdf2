"""Waiting with a time limit."""

import time
from collections.abc import Callable

START_TIMEOUT_S = 120.0


class LabError(Exception):
    """This machine lacks something, or a process that is measured has failed."""


def wait_until[Found](
    find: Callable[[], Found | None],
    what: str,
    timeout_s: float = START_TIMEOUT_S,
    every_s: float = 0.05,
) -> Found:
    """Returns the first true result of `find`. Raises LabError if there is none in time."""
    end = time.monotonic() + timeout_s
    while not (found := find()):
        if time.monotonic() > end:
            raise LabError(f"waited {timeout_s:g} s in vain for {what}")
        time.sleep(every_s)
    return found
