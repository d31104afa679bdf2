#!/usr/bin/env python3
"""Measures what a flood costs other users, with scripted engines on loopback.

  research/flood.py node        one client sends ten times what a node can answer
  research/flood.py neighbour   100 clients keep one node busy, whose runs ask a slower neighbour

The flood never waits. Of its refused requests, a share (--returning) is sent once more after its
Retry-After; the run lasts until the last of these. Polite users ask one question at a time, from
another address or as another program at the flood's address. Goodput is the answers per second
during the flood, divided by those of the same node with four requests open.
"""

import argparse
import asyncio
import contextlib
import itertools
import json
import pathlib
import random
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import NamedTuple

from testbed import program
from testbed.servers import Server, free_port

OVERLOAD = 10
NUMBERS = itertools.count()


class Client(NamedTuple):
    port: int
    address: str
    program: str
    model: str


class Reply(NamedTuple):
    status: int
    retry_after_s: int
    seconds: float


def new_question() -> str:
    return f"Tell me about the number {next(NUMBERS)}."


async def ask(client: Client, question: str) -> Reply:
    body = json.dumps({"model": client.model, "messages": [{"role": "user", "content": question}]})
    request = (
        f"POST /v1/chat/completions HTTP/1.0\r\nHost: 127.0.0.1\r\nUser-Agent: {client.program}\r\n"
        f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n{body}"
    )
    started = time.monotonic()
    reader, writer = await asyncio.open_connection(
        "127.0.0.1", client.port, local_addr=(client.address, 0)
    )
    try:
        writer.write(request.encode())
        head, _, answer = (await reader.read()).decode().partition("\r\n\r\n")
    finally:
        writer.close()
    first, *lines = head.lower().split("\r\n")
    headers = dict(line.split(": ", 1) for line in lines)
    status = int(first.split()[1])
    if status == 200 and "choices" not in json.loads(answer):  # it failed after its head
        status = 500
    return Reply(status, int(headers.get("retry-after", 0)), time.monotonic() - started)


async def keep_asking(client: Client, until: float, pause_s: float = 0) -> list[Reply]:
    """Asks one question at a time, and ignores Retry-After."""
    replies = []
    while time.monotonic() < until:
        replies.append(await ask(client, new_question()))
        await asyncio.sleep(pause_s if replies[-1].status == 200 else max(pause_s, 0.2))
    return replies


async def capacity_per_s(client: Client, seconds: float) -> float:
    started = time.monotonic()
    replies = await asyncio.gather(*(keep_asking(client, started + seconds) for _ in range(4)))
    return sum(map(len, replies)) / (time.monotonic() - started)


class Flood:
    """Sends new requests at a steady rate, whatever the node answers."""

    def __init__(self, client: Client, returning: float) -> None:
        self.client = client
        self.returning = returning
        self.chance = random.Random(1)
        self.answered_at: list[float] = []
        self.returns: list[tuple[int, Reply]] = []  # the advice, and what came of it
        self.may_return = True
        self.waiting = 0

    async def one(self) -> None:
        question = new_question()
        reply = await ask(self.client, question)
        if reply.status == 429 and self.may_return and self.chance.random() < self.returning:
            self.waiting += 1
            await asyncio.sleep(reply.retry_after_s)
            self.waiting -= 1
            advice, reply = reply.retry_after_s, await ask(self.client, question)
            self.returns.append((advice, reply))
        if reply.status == 200:
            self.answered_at.append(time.monotonic())

    async def run(self, rate_per_s: float, until: float) -> None:
        """Goes on after `until` while refused requests are still to return."""
        started = time.monotonic()
        tasks = []
        for number in itertools.count():
            self.may_return = time.monotonic() < until
            if not self.may_return and self.waiting == 0:
                break
            tasks.append(asyncio.create_task(self.one()))
            await asyncio.sleep(started + number / rate_per_s - time.monotonic())
        await asyncio.gather(*tasks)


def summary(replies: list[Reply]) -> str:
    seconds = [reply.seconds for reply in replies if reply.status == 200]
    text = f"{len(seconds)} of {len(replies)}"
    return f"{text}, median {statistics.median(seconds):.2f} s" if seconds else text


def report_death(node: Server) -> None:
    if node.process.poll() is not None:
        node.log.seek(0)
        log = node.log.read().decode(errors="replace")[-2000:]
        sys.exit(f"error: a node ended with status {node.process.returncode}:\n{log}")


@contextlib.contextmanager
def nodes(slownesses: list[int], options: argparse.Namespace) -> Iterator[list[int]]:
    """Starts nodes that name each other as peers, and yields their ports."""
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        ports = [free_port() for _ in slownesses]
        limit = ["--queue-jobs", options.queue_jobs] if options.queue_jobs else []
        for port, slowness in zip(ports, slownesses, strict=True):
            script = folder / f"{port}.json"
            rule = {"answer": "It is a number.", "ttft_ms": 1000 * options.service * slowness}
            script.write_text(json.dumps({"model": "bench", "rules": [rule]}))
            peers = [f"--peer=n{at}=http://127.0.0.1:{at}" for at in ports if at != port]
            place = ["--name", f"n{port}", "--port", port, "--script", script, "--slots", 1]
            node = Server(["serve", *place, *peers, *limit, "--log-level", "error"], port)
            stack.callback(report_death, stack.enter_context(node))
        yield ports


async def flood_node(port: int, options: argparse.Namespace) -> None:
    flooder = Client(port, "127.0.0.1", "flood", options.model)
    capacity = await capacity_per_s(flooder, 25 * options.service)
    flood = Flood(flooder, options.returning)
    started = time.monotonic()
    until = started + options.seconds
    flooding = asyncio.create_task(flood.run(OVERLOAD * capacity, until))
    await asyncio.sleep(10 * options.service)  # until the queue is full
    polite = (flooder._replace(address="127.0.0.2"), flooder._replace(program="polite"))
    far, near = await asyncio.gather(*(keep_asking(it, until, 1) for it in polite))
    await flooding
    answers = sum(at <= until for at in flood.answered_at)
    answers += sum(reply.status == 200 for reply in far + near)
    print(f"capacity {capacity:.1f}/s, flood {OVERLOAD * capacity:.0f}/s for {options.seconds} s")
    print(f"goodput: {answers / options.seconds / capacity:.2f}")
    print(f"polite user at another address, first try: {summary(far)}")
    print(f"polite program at the same address, first try: {summary(near)}")
    if flood.returns:
        advice = [seconds for seconds, _ in flood.returns]
        admitted = sum(reply.status == 200 for _, reply in flood.returns)
        print(f"admitted after Retry-After: {admitted} of {len(advice)}")
        print(f"Retry-After: median {statistics.median(advice):.0f} s, at most {max(advice)} s")


async def flood_neighbour(ports: list[int], options: argparse.Namespace) -> None:
    flooder = Client(ports[0], "127.0.0.1", "flood", options.plan)
    until = time.monotonic() + options.seconds
    flooding = asyncio.gather(*(keep_asking(flooder, until) for _ in range(100)))
    await asyncio.sleep(10 * options.service)
    owner = Client(ports[1], "127.0.0.2", "polite", "local")
    beside = flooder._replace(address="127.0.0.2")
    own, same = await asyncio.gather(keep_asking(owner, until, 1), keep_asking(beside, until, 1))
    await flooding
    print(f"100 clients ask {options.plan} at one of two nodes for {options.seconds} s")
    print(f"the neighbour's own user: {summary(own)}")
    print(f"a polite user of the flooded node, with the same plan: {summary(same)}")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("what", choices=["node", "neighbour", "all"])
    parser.add_argument("--murmur", type=pathlib.Path, default=program.MURMUR, help="the program")
    parser.add_argument("--seconds", type=int, default=30, help="of each flood")
    parser.add_argument("--service", type=float, default=0.1, help="seconds for one answer")
    parser.add_argument("--returning", type=float, default=0.1, help="share from 0 to 1")
    parser.add_argument("--model", default="murmur", help="that the clients of `node` ask")
    parser.add_argument("--plan", default="murmur:moa", help="that those of `neighbour` ask")
    parser.add_argument("--queue-jobs", type=int, help="of each node; default: not set")
    options = parser.parse_args()
    program.MURMUR = options.murmur
    if options.what in ("node", "all"):
        with nodes([1], options) as ports:
            asyncio.run(flood_node(ports[0], options))
    if options.what in ("neighbour", "all"):
        with nodes([1, 4], options) as ports:
            asyncio.run(flood_neighbour(ports, options))


if __name__ == "__main__":
    main()
