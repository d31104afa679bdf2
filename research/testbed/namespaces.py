"""Namespaces of Linux for an experiment: a network and processes of its own.

They end with the process that made them, however that ends.
"""

import contextlib
import os
import shutil
import signal
import subprocess
import sys
from collections.abc import Mapping, Sequence

INSIDE = "MURMUR_INSIDE_NAMESPACES"  # set for the process that lives in them
TOOLS = dict.fromkeys(("unshare", "nsenter", "setpriv"), "util-linux") | {"ip": "iproute2"}


class NotAllowed(Exception):
    """This machine allows no namespaces; the message says why."""


def ending_with_us(command: Sequence[str], signal_name: str = "KILL") -> list[str]:
    """Returns a command that gets this signal when the thread that starts it is gone."""
    return ["setpriv", "--pdeathsig", signal_name, *command]


def enter(command: Sequence[str], tools: Mapping[str, str] | None = None) -> None:
    """Returns only inside of them. Outside, it runs `command` there, which should be this program
    again, and then ends this one. `tools`: other programs that are needed, with their packages."""
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    if INSIDE in os.environ:
        # Where `ip` keeps the names of namespaces.
        subprocess.run(["mount", "-t", "tmpfs", "none", "/run"], check=True)
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        return
    for tool, package in {**TOOLS, **(tools or {})}.items():
        if shutil.which(tool) is None:
            raise NotAllowed(f"{tool} is missing (Debian's package {package})")
    unshare = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
    if os.geteuid() != 0:
        unshare += ["--user", "--map-root-user"]
    may = subprocess.run([*unshare, "true"], capture_output=True, text=True, check=False)
    if may.returncode != 0:
        raise NotAllowed(f"network namespaces are not allowed here ({may.stderr.strip()})")
    os.environ[INSIDE] = "yes"
    inside = subprocess.Popen(ending_with_us([*unshare, *command]))
    try:
        sys.exit(inside.wait())
    except KeyboardInterrupt:
        sys.exit(130)
    finally:
        with contextlib.suppress(subprocess.TimeoutExpired):
            inside.wait(timeout=5)  # it may have got the signal too, and then cleans up
        inside.kill()  # and with it all that lives inside
        inside.wait()
