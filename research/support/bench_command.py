"""Runs `murmur bench` for load.py."""

import pathlib
import signal
import subprocess
import sys
from collections.abc import Mapping

from testbed.program import environment

INTERRUPTED = 128 + signal.SIGINT


def run_bench(murmur: pathlib.Path, name: str, flags: Mapping[str, object]) -> str:
    """Returns what `murmur bench NAME` prints with these flags, which argparse has checked.

    Ends this program with status 1 if the command fails, and with 130 if the user interrupts it.
    """
    words = [str(murmur), "bench", name]
    for key, value in flags.items():
        flag = "--" + key.replace("_", "-")
        if value is True:
            words.append(flag)
        elif value is not None and value is not False:
            words.append(f"{flag}={value}")
    with subprocess.Popen(
        words, env=environment(), stdout=subprocess.PIPE, encoding="utf-8"
    ) as command:
        try:
            printed, _ = command.communicate()
        except KeyboardInterrupt:
            command.send_signal(signal.SIGINT)
            command.communicate()  # it ends its nodes first
            sys.exit(INTERRUPTED)
    if command.returncode != 0:
        sys.exit(1)
    return printed
