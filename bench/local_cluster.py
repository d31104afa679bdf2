"""Nodes on loopback that find each other by gossip, as the devices of a household do."""

import contextlib
import json
import os
import pathlib
import re
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Sequence

from documents_systems import start_node
from serving import START_TIMEOUT_S, Server

Start = Callable[[list[object]], Server]


def wait_until(condition: Callable[[], object], what: str) -> None:
    end = time.monotonic() + START_TIMEOUT_S
    while not condition():
        if time.monotonic() > end:
            sys.exit(f"error: waited in vain for {what}")
        time.sleep(0.05)


def join_token(node: Server) -> str:
    def find() -> list[bytes]:
        return re.findall(rb"murmur-[0-9a-z-]{20,}", os.pread(node.log.fileno(), 1 << 20, 0))

    wait_until(find, "the join token")
    return max(find(), key=len).decode()


def members_ready(node: Server) -> int:
    """Counts the living members whose model the node knows, itself included."""
    members = json.loads(node.get("/murmur/peers")[1])["members"]
    return sum(member["state"] == "alive" and bool(member.get("model")) for member in members)


@contextlib.contextmanager
def household(
    flags: Sequence[Sequence[object]], starts: Sequence[Start] = ()
) -> Iterator[list[Server]]:
    """Starts a node with each list of flags, and yields them once the first knows all."""
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        nodes: list[Server] = []
        for number, own_flags in enumerate(flags):
            verb = ["join", join_token(nodes[0])] if nodes else ["up"]
            place = ["--gossip", "127.0.0.1:0", "--peer-port", 0, "--data", folder / str(number)]
            start = starts[number] if starts else start_node
            node = start([*verb, "--name", f"n{number}", *place, *own_flags])
            nodes.append(stack.enter_context(node))
        wait_until(lambda: members_ready(nodes[0]) == len(flags), "all members")
        yield nodes
