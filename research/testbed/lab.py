"""Hosts on this machine: each has an address, a link, a share of the processor and of memory."""

import contextlib
import ctypes
import os
import pathlib
import re
import signal
import socket
import subprocess
from collections.abc import Callable, Iterable, Sequence
from typing import Any, Self

from testbed import namespaces, program
from testbed.api import Api
from testbed.groups import Group
from testbed.links import Link, Links, open_device
from testbed.waiting import LabError, wait_until

PORT = 8080  # of each host's API
MTU = 9000  # jumbo frames: Python passes on six times as much as with 1500
LIBC = ctypes.CDLL(None, use_errno=True)


def run(*words: str) -> None:
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise LabError(f"{' '.join(words)}: {done.stderr.strip()}")


def enter_namespaces(command: Sequence[str]) -> None:
    """Returns only inside of them. Outside, `command` starts this program again there."""
    try:
        namespaces.enter(command)
        os.close(open_device("probe"))
    except (namespaces.NotAllowed, OSError) as error:
        raise LabError(f"this machine allows no network of its own: {error}") from None
    os.environ |= {"NO_PROXY": "*", "no_proxy": "*"}  # no proxy can be reached from here
    os.environ["VK_DRIVER_FILES"] = "/dev/null"  # the hosts have no GPU


class Host:
    """A device of an experiment."""

    def __init__(self, name: str, address: str) -> None:
        self.name = name
        self.address = address
        self.group = Group()
        self.api = Api(PORT, self.connect)  # as a user on this host reaches it
        self.processes: list[subprocess.Popen[str]] = []
        self.started: list[tuple[Sequence[object], pathlib.Path, dict[str, str]]] = []
        self.logs: dict[pathlib.Path, int] = {}  # of its processes, and where their part begins

    def beside(self, words: Sequence[object]) -> list[str]:
        """Returns the command that runs `words` in this host's network, outside of its limits."""
        return ["nsenter", f"--net=/run/netns/{self.name}", *map(str, words)]

    def output_of(self, words: Sequence[object]) -> str | None:
        """Runs a command beside this host, and returns what it prints; None if it fails."""
        done = subprocess.run(self.beside(words), capture_output=True, text=True, check=False)
        return done.stdout.strip() if done.returncode == 0 else None

    def start(self, words: Sequence[object], log: pathlib.Path, **environment: str) -> None:
        """Starts a process on this host; it ends with the lab."""
        self.started.append((words, log, environment))
        self.logs.setdefault(log, log.stat().st_size if log.exists() else 0)
        with open(log, "ab") as output:
            self._run(words, environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def talk(
        self, words: Sequence[object], log: pathlib.Path, **environment: str
    ) -> subprocess.Popen[str]:
        """Starts a process with which the experiment speaks in lines of text."""
        self.logs.setdefault(log, log.stat().st_size if log.exists() else 0)
        with open(log, "ab") as output:
            pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
            return self._run(words, environment, stderr=output, **pipes)

    def _run(
        self, words: Sequence[object], environment: dict[str, str], **files: Any
    ) -> subprocess.Popen[str]:
        command = self.beside(self.group.command(words))
        whole = program.environment(**environment)
        process = subprocess.Popen(command, env=whole, start_new_session=True, text=True, **files)
        self.processes.append(process)
        return process

    def connect(self, place: tuple[str, int]) -> socket.socket:
        """Opens a connection from this host; the socket stays in its network."""
        with (
            open("/proc/thread-self/ns/net", "rb") as own,
            open(f"/run/netns/{self.name}", "rb") as its,
        ):
            if LIBC.setns(its.fileno(), 0) != 0:
                raise LabError(f"cannot enter {self.name}: {os.strerror(ctypes.get_errno())}")
            try:
                return socket.create_connection(place, timeout=5)
            finally:
                LIBC.setns(own.fileno(), 0)

    def wait_until[Found](
        self, find: Callable[[], Found | None], what: str, timeout_s: float = 300.0
    ) -> Found:
        """Returns the first true result of `find`. Raises LabError if a process ends before."""

        def find_while_alive() -> Found | None:
            if self.has_failed():
                raise LabError(self.complaint())
            return find()

        return wait_until(find_while_alive, f"{what} on {self.name}", timeout_s, every_s=0.1)

    def wait_for_port(self, port: int, timeout_s: float = 30.0) -> None:
        """Returns when a process listens at this host's address."""

        def listens() -> bool:
            with contextlib.suppress(OSError), self.connect((self.address, port)):
                return True
            return False

        self.wait_until(listens, f"port {port}", timeout_s)

    def has_failed(self) -> bool:
        return any(process.poll() is not None for process in self.processes)

    def printed(self) -> str:
        """Returns the output of its processes."""
        texts = [log.read_bytes()[begin:] for log, begin in self.logs.items()]
        return b"\n".join(texts).decode(errors="replace")

    def complaint(self) -> str:
        """Returns the last error in its processes' logs, in one line."""
        found = re.findall(r"(?im)^.*\berror\b[:,] *(.*)$", self.printed())
        return str(found[-1][:200]) if found else "a process ended without a message"

    def stop(self) -> None:
        """Kills all that runs on this host, as a power cut does."""
        self.signal(signal.SIGKILL)
        for process in self.processes:
            process.wait()
        self.processes = []

    def shut_down(self) -> None:
        """Asks its processes to end, and kills what is left after 15 s."""
        for process in self.processes:
            process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(15)
        self.stop()
        self.started = []

    def start_again(self) -> None:
        """Starts what ran here before stop()."""
        before, self.started = self.started, []
        for words, log, environment in before:
            self.start(words, log, **environment)

    def signal(self, number: int) -> None:
        """Signals its processes and their descendants, also those with a session of their own."""
        for pid in self._pids():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        for process in self.processes:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, number)  # those that lost their parent

    def memory_bytes(self) -> int:
        """Returns what its processes hold in memory now. They share the files that they have
        mapped, so only the largest such part counts."""
        found = [re.findall(r"Rss(?:Anon|File):\s+(\d+)", text) for text in self._read("status")]
        parts = [(int(sizes[0]), int(sizes[1])) for sizes in found if sizes]
        return 1024 * (sum(own for own, _ in parts) + max((file for _, file in parts), default=0))

    def processor_s(self) -> float:
        """Seconds of processor time that its running processes used."""
        fields = [stat.rsplit(")", 1)[1].split() for stat in self._read("stat")]
        return sum(int(f[11]) + int(f[12]) for f in fields) / os.sysconf("SC_CLK_TCK")

    def _pids(self) -> list[int]:
        """Returns its processes and their descendants."""
        pids = [process.pid for process in self.processes if process.returncode is None]
        for pid in pids:  # grows during the loop
            with contextlib.suppress(OSError):  # it may just have ended
                for thread in pathlib.Path(f"/proc/{pid}/task").iterdir():
                    pids += map(int, (thread / "children").read_text().split())
        return pids

    def _read(self, file: str) -> list[str]:
        """Returns this file of /proc for all its processes."""
        texts = []
        for pid in self._pids():
            with contextlib.suppress(OSError):
                texts.append(pathlib.Path(f"/proc/{pid}/{file}").read_text())
        return texts


class Lab:
    """Hosts that reach each other over emulated links. Use it in a `with` block."""

    def __init__(self, hosts: int, cores_each: float, seed: int = 1) -> None:
        self.cores_each = cores_each
        devices = {}
        self.hosts: list[Host] = []
        for number in range(1, hosts + 1):
            name, address = f"host{number}", f"10.66.0.{number}"
            self.hosts.append(Host(name, address))
            run("ip", "netns", "add", name)
            devices[address] = open_device(name)
            run("ip", "link", "set", name, "netns", name)
            for command in (
                "link set lo up",
                f"link set {name} addrgenmode none",
                f"address add {address}/24 dev {name}",
                f"link set {name} mtu {MTU} txqueuelen 10000",
                f"link set {name} up",
            ):
                run("ip", "-n", name, *command.split())
        self.links = Links(devices, seed)
        self.link = Link()  # of a host that works

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for host in self.hosts:
            host.stop()
        self.links.close()
        for host in self.hosts:
            run("ip", "netns", "delete", host.name)
            host.group.close()

    def connect(self, link: Link, hosts: Sequence[Host] | None = None) -> None:
        """Gives these hosts such a link; by default all."""
        if hosts is None:
            self.link = link
        self.links.set({host.address: link for host in hosts or self.hosts})

    def slow_down(self) -> None:
        """From now on each host has its share of the processor only. Until then, models load."""
        for host in self.hosts:
            if host.group.has_share:
                host.group.set(self.cores_each)

    def bytes(self, hosts: Iterable[Host] | None = None) -> int:
        """Counts the IP bytes that these hosts sent so far; by default all."""
        senders = {host.address for host in hosts or self.hosts}
        return sum(size for (source, _), size in self.links.bytes().items() if source in senders)

    def processor_s(self) -> float:
        """Processor time that all running processes used."""
        return sum(host.processor_s() for host in self.hosts)

    def has_shares(self) -> bool:
        """Whether each host is kept to its share of the processor."""
        return all(host.group.has_share for host in self.hosts)
