"""The links between the hosts of an experiment, emulated packet by packet.

Each host has one link to a common switch, with a delay, jitter, loss and a rate. What hosts send
arrives here through TUN devices. This works on every Linux kernel; the `netem` queue is missing in
many. A process of its own does it (`python -m testbed.links`), so that nothing else delays
packets. It obeys lines of JSON and answers each with one.
"""

import contextlib
import dataclasses
import fcntl
import heapq
import json
import os
import pathlib
import random
import select
import signal
import socket
import struct
import subprocess
import sys
import time
from collections.abc import Mapping
from typing import Any

TUNSETIFF = 0x400454CA
TUN_WITHOUT_HEADER = 0x1001  # IFF_TUN | IFF_NO_PI
PACKETS_AT_A_TIME = 64
BUFFER_S = 0.1  # a link drops what would wait longer than this

Route = tuple[bytes, bytes]  # the source's address and the destination's


@dataclasses.dataclass(frozen=True)
class Link:
    """One host's link. The round trip between two hosts passes two links, twice each."""

    rtt_ms: float = 0.0  # between this host and another one with the same link
    jitter_ms: float = 0.0  # standard deviation of a packet's delay, on each link
    loss: float = 0.0  # share of packets, on each link
    mbit_per_s: float = 1000.0  # in each direction
    is_up: bool = True


class Switch:
    """Passes packets on, each when it is due."""

    def __init__(self, devices: Mapping[str, int], seed: int) -> None:
        """`devices`: the file descriptor of each host's TUN device, by address."""
        self.devices = {socket.inet_aton(address): device for address, device in devices.items()}
        self.links = {address: Link() for address in self.devices}
        # By (address, direction): when the link has sent what it was given.
        self.free_at: dict[tuple[bytes, str], float] = {}
        self.last_due: dict[Route, float] = {}  # packets of one path stay in order
        self.waiting: list[tuple[float, int, int, bytes]] = []  # (due, number, device, packet)
        self.sent: dict[Route, int] = {}  # bytes
        self.packets = 0
        self.random = random.Random(seed)

    def forward_until_ready(self, control: int) -> None:
        """Returns when `control` can be read."""
        readable = [control, *self.devices.values()]
        while True:
            wait_s = max(0.0, self.waiting[0][0] - time.monotonic()) if self.waiting else None
            ready, _, _ = select.select(readable, [], [], wait_s)
            for device in ready:
                if device == control:
                    return
                self.take_from(device)
            self.deliver()

    def take_from(self, device: int) -> None:
        for _ in range(PACKETS_AT_A_TIME):
            try:
                packet = os.read(device, 65536)
            except BlockingIOError:
                return
            if packet[0] >> 4 == 4:  # IPv6 is not used
                self.take(packet)

    def take(self, packet: bytes) -> None:
        source, destination = packet[12:16], packet[16:20]
        device = self.devices.get(destination)
        if device is None:
            return
        self.packets += 1
        path = source, destination
        self.sent[path] = self.sent.get(path, 0) + len(packet)
        due = time.monotonic()
        for address, direction in ((source, "up"), (destination, "down")):
            left = self.pass_link(address, direction, due, len(packet))
            if left is None:
                return
            due = left
        due = self.last_due[path] = max(due, self.last_due.get(path, 0.0))
        heapq.heappush(self.waiting, (due, self.packets, device, packet))

    def pass_link(self, address: bytes, direction: str, at: float, size: int) -> float | None:
        """Returns when the packet leaves the link, or None if it is lost there."""
        link = self.links[address]
        free_at = max(at, self.free_at.get((address, direction), 0.0))
        is_lost = not link.is_up or free_at - at > BUFFER_S or self.random.random() < link.loss
        if is_lost:
            return None
        free_at += 8 * size / (1e6 * link.mbit_per_s)
        self.free_at[address, direction] = free_at
        delay_ms = link.rtt_ms / 4
        if link.jitter_ms:
            delay_ms = max(0.0, self.random.gauss(delay_ms, link.jitter_ms))
        return free_at + delay_ms / 1000

    def deliver(self) -> None:
        now = time.monotonic()
        while self.waiting and self.waiting[0][0] <= now:
            _, _, device, packet = heapq.heappop(self.waiting)
            with contextlib.suppress(OSError):  # the receiver's queue is full, or it is gone
                os.write(device, packet)

    def obey(self, order: Mapping[str, Any]) -> dict[str, Any]:
        for address, link in order.get("links", {}).items():
            self.links[socket.inet_aton(address)] = Link(**link)
        return {
            "bytes": [
                [socket.inet_ntoa(source), socket.inet_ntoa(destination), count]
                for (source, destination), count in self.sent.items()
            ]
        }


def open_device(name: str) -> int:
    """Creates a TUN device and returns its file descriptor, which works across namespaces."""
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), TUN_WITHOUT_HEADER))
    return device


class Links:
    """The process that emulates the links, seen from the experiment."""

    def __init__(self, devices: Mapping[str, int], seed: int) -> None:
        self.process = subprocess.Popen(
            [sys.executable, "-m", "testbed.links", json.dumps(devices), str(seed)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            pass_fds=list(devices.values()),
            cwd=pathlib.Path(__file__).parents[1],  # where Python finds this package
        )
        for device in devices.values():
            os.close(device)  # so that each ends with that process

    def set(self, links: Mapping[str, Link]) -> None:
        """`links`: by address."""
        self._order({"links": {at: dataclasses.asdict(link) for at, link in links.items()}})

    def bytes(self) -> dict[tuple[str, str], int]:
        """IP bytes that were sent so far, by (source, destination)."""
        return {(source, to): count for source, to, count in self._order({})["bytes"]}

    def _order(self, order: Mapping[str, Any]) -> Any:
        assert self.process.stdin and self.process.stdout
        self.process.stdin.write(json.dumps(order) + "\n")
        self.process.stdin.flush()
        return json.loads(self.process.stdout.readline())

    def close(self) -> None:
        self.process.kill()
        self.process.wait()


def before_all_others() -> None:
    """Lets this process run as soon as a packet comes, however busy the models are."""
    try:
        os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(1))
    except OSError:
        with contextlib.suppress(OSError):
            os.nice(-20)


def main() -> None:
    devices, seed = json.loads(sys.argv[1]), int(sys.argv[2])
    before_all_others()
    switch = Switch(devices, seed)
    while True:
        switch.forward_until_ready(sys.stdin.fileno())
        order = sys.stdin.readline()
        if not order:
            return
        print(json.dumps(switch.obey(json.loads(order))), flush=True)


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C needs no traceback
    main()
