"""Hosts on this machine: each has an address, a link, and its share of the processor."""

import contextlib
import ctypes
import os
import pathlib
import re
import secrets
import signal
import socket
import subprocess
import sys
import time

from murmur_study import namespaces
from murmur_study.links import Link, Links, open_device

PERIOD_US = 2_000  # in which a host gets its share of the processor
OLD_S = 3600
MTU = 9000  # jumbo frames: Python passes on six times as much as with 1500
LIBC = ctypes.CDLL(None, use_errno=True)
CGROUPS = pathlib.Path("/sys/fs/cgroup")


class LabError(Exception):
    """What this machine lacks."""


def run(*words):
    done = subprocess.run(words, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise LabError(f"{' '.join(words)}: {done.stderr.strip()}")


def enter_namespaces():
    """Returns only inside of them."""
    try:
        namespaces.enter([sys.executable, "-m", "murmur_study", *sys.argv[1:]])
        os.close(open_device("probe"))
    except (namespaces.NotAllowed, OSError) as error:
        raise LabError(f"this machine allows no network of its own: {error}") from None
    os.environ |= {"NO_PROXY": "*", "no_proxy": "*"}  # no proxy can be reached from here
    os.environ["VK_DRIVER_FILES"] = "/dev/null"  # the hosts have no GPU


class Share:
    """A share of the processor, held by a control group of either version."""

    def __init__(self, cores):
        is_second = (CGROUPS / "cgroup.controllers").exists()
        parent = CGROUPS if is_second else CGROUPS / "cpu"
        remove_old_groups(parent)
        self.folder = parent / f"murmur-study-{secrets.token_hex(4)}"
        try:
            if is_second:
                (CGROUPS / "cgroup.subtree_control").write_text("+cpu")
            self.folder.mkdir()
            self.set(cores)  # fails here, if at all
            self.set(os.cpu_count())
        except OSError:
            self.folder = None  # hosts then share the processor as they like

    def set(self, cores, period_us=PERIOD_US):
        # The kernel takes no quota below a millisecond.
        period_us = max(period_us, round(1_000 / cores))
        quota_us = round(cores * period_us)
        if (self.folder / "cpu.max").exists():
            (self.folder / "cpu.max").write_text(f"{quota_us} {period_us}")
            return
        (self.folder / "cpu.cfs_quota_us").write_text("-1")  # so that any period fits
        (self.folder / "cpu.cfs_period_us").write_text(str(period_us))
        (self.folder / "cpu.cfs_quota_us").write_text(str(quota_us))

    def command(self, words):
        """The command that runs `words` within this share."""
        if self.folder is None:
            return words
        return ["sh", "-c", f'echo $$ > {self.folder}/cgroup.procs && exec "$@"', "sh", *words]

    def close(self):
        end = time.monotonic() + 2  # a killed process takes a moment to leave
        while self.folder and self.folder.exists() and time.monotonic() < end:
            try:
                self.folder.rmdir()
            except OSError:
                time.sleep(0.05)


def remove_old_groups(parent):
    """Those that a killed study left behind."""
    for group in parent.glob("murmur-study-*"):
        with contextlib.suppress(OSError):  # it may be in use, after all
            if time.time() - group.stat().st_mtime > OLD_S:
                group.rmdir()


class Host:
    """A device of an experiment."""

    def __init__(self, name, address, share):
        self.name = name
        self.address = address
        self.share = share
        self.processes = []
        self.started = []  # what start() was told
        self.logs = {}  # of this lab's processes, and where their part begins

    def beside(self, words):
        """The command that runs `words` in this host's network, at no cost to its share."""
        return ["nsenter", f"--net=/run/netns/{self.name}", *map(str, words)]

    def start(self, words, log, **environment):
        """Starts a process on this host; it ends with the lab."""
        self.started.append((words, log, environment))
        self.logs.setdefault(log, log.stat().st_size if log.exists() else 0)
        with open(log, "ab") as output:
            self._run(words, environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def talk(self, words, log, **environment):
        """The same, for a process with which the experiment speaks in lines of text."""
        self.logs.setdefault(log, log.stat().st_size if log.exists() else 0)
        with open(log, "ab") as output:
            pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
            return self._run(words, environment, stderr=output, **pipes)

    def _run(self, words, environment, **files):
        command = self.beside(self.share.command([str(word) for word in words]))
        # Murmur's exam would use the idle time of nodes that are being measured.
        whole = {**os.environ, "MURMUR_NO_EXAM": "1", **environment}
        process = subprocess.Popen(command, env=whole, start_new_session=True, **files)
        self.processes.append(process)
        return process

    def connect(self, address, port):
        """A connection from this host; the socket stays in its network."""
        with (
            open("/proc/thread-self/ns/net", "rb") as own,
            open(f"/run/netns/{self.name}", "rb") as its,
        ):
            LIBC.setns(its.fileno(), 0)
            try:
                return socket.create_connection((address, port), timeout=5)
            finally:
                LIBC.setns(own.fileno(), 0)

    def has_failed(self):
        return any(process.poll() is not None for process in self.processes)

    def complaint(self):
        """The last error in its processes' logs, in one line."""
        texts = [log.read_bytes()[begin:] for log, begin in self.logs.items()]
        text = b"\n".join(texts).decode(errors="replace")
        found = re.findall(r"(?im)^.*\berror\b[:,] *(.*)$", text)
        return found[-1][:200] if found else "a process ended without a message"

    def stop(self):
        """Kills all that runs on this host, as a power cut does."""
        for process in self.processes:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        self.processes = []

    def start_again(self):
        """Starts what ran here before stop()."""
        before, self.started = self.started, []
        for words, log, environment in before:
            self.start(words, log, **environment)

    def signal(self, number):
        for process in self.processes:
            os.killpg(process.pid, number)

    def memory_bytes(self):
        """What its processes hold in memory now. They share the files that they have mapped, so
        only the largest such part counts."""
        parts = [
            [int(re.search(rf"{part}:\s+(\d+)", status)[1]) for part in ("RssAnon", "RssFile")]
            for status in self._read("status")
            if "RssAnon" in status
        ]
        return 1024 * (sum(own for own, _ in parts) + max((file for _, file in parts), default=0))

    def processor_s(self):
        """Seconds of processor time that its running processes used."""
        fields = [stat.rsplit(")", 1)[1].split() for stat in self._read("stat")]
        return sum(int(f[11]) + int(f[12]) for f in fields) / os.sysconf("SC_CLK_TCK")

    def _read(self, file):
        """This file of /proc, of all its processes and their descendants."""
        texts, pids = [], [process.pid for process in self.processes]
        while pids:
            process = pathlib.Path(f"/proc/{pids.pop()}")
            with contextlib.suppress(OSError):  # it may just have ended
                texts.append((process / file).read_text())
                pids += (process / f"task/{process.name}/children").read_text().split()
        return texts


class Lab:
    """Hosts that reach each other over emulated links. Use it in a `with` block."""

    def __init__(self, hosts, cores_each, seed=1):
        self.cores_each = cores_each
        devices = {}
        self.hosts = []
        for number in range(1, hosts + 1):
            name, address = f"host{number}", f"10.66.0.{number}"
            self.hosts.append(Host(name, address, Share(cores_each)))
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

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for host in self.hosts:
            host.stop()
        self.links.close()
        for host in self.hosts:
            run("ip", "netns", "delete", host.name)
            host.share.close()

    def connect(self, link, hosts=None):
        """Gives these hosts such a link; by default all."""
        if hosts is None:
            self.link = link
        self.links.set({host.address: link for host in hosts or self.hosts})

    def slow_down(self):
        """From now on each host has its share of the processor only. Until then, models load."""
        for host in self.hosts:
            if host.share.folder:
                host.share.set(self.cores_each)

    def bytes(self):
        """IP bytes that all hosts sent so far."""
        return sum(self.links.bytes().values())

    def processor_s(self):
        """Processor time that all running processes used."""
        return sum(host.processor_s() for host in self.hosts)

    def has_shares(self):
        """Whether each host is kept to its share of the processor."""
        return all(host.share.folder for host in self.hosts)


def wait_for_port(host, port, timeout_s=30, address=None):
    """Returns when a process of this host listens there; raises LabError if none does."""
    end = time.monotonic() + timeout_s
    while True:
        try:
            host.connect(address or host.address, port).close()
            return
        except OSError:
            if host.has_failed():
                raise LabError(host.complaint()) from None
            if time.monotonic() > end:
                raise LabError(f"{host.name}:{port}: nobody listens after {timeout_s} s") from None
            time.sleep(0.1)
