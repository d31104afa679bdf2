"""Nodes that find each other by gossip, as the devices of a household do."""

import contextlib
import pathlib
import re
import tempfile
from collections.abc import Iterator, Sequence

from testbed.api import Api
from testbed.groups import Group
from testbed.lab import Host
from testbed.servers import Server, start_node
from testbed.waiting import wait_until


def join_token(node: Server) -> str:
    """Waits for the join token in the node's output."""
    pattern = r"murmur-[0-9a-z-]{20,}"
    found = wait_until(lambda: re.findall(pattern, node.printed()), "the join token")
    return str(max(found, key=len))


def members_ready(node: Api) -> int:
    """Counts the living members whose model the node knows, itself included."""
    members = node.json("/murmur/peers")["members"]
    return sum(member["state"] == "alive" and bool(member.get("model")) for member in members)


@contextlib.contextmanager
def household(
    flags: Sequence[Sequence[object]], groups: Sequence[Group] = ()
) -> Iterator[list[Server]]:
    """Starts a node on loopback with each list of flags. Yields them once the first knows all."""
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        nodes: list[Server] = []
        for number, own_flags in enumerate(flags):
            verb = ["join", join_token(nodes[0])] if nodes else ["up"]
            place = ["--gossip", "127.0.0.1:0", "--peer-port", 0, "--data", folder / str(number)]
            arguments = [*verb, "--name", f"n{number}", *place, *own_flags]
            node = start_node(arguments, groups[number] if groups else None)
            nodes.append(stack.enter_context(node))
        wait_until(lambda: members_ready(nodes[0]) == len(flags), "all members")
        yield nodes


class HostCluster:
    """A cluster on the hosts of a lab. Each node has its host's name."""

    def __init__(self, murmur: pathlib.Path, data: pathlib.Path) -> None:
        """`data` gets a data folder for each node."""
        self.murmur = murmur
        self.data = data
        self.token = ""

    def add(self, host: Host, flags: Sequence[object], log: pathlib.Path) -> None:
        """Starts a node and waits until it listens. The first one founds the cluster, and one
        that ran before returns to it."""
        is_new = not (self.data / host.name).exists()
        verb = ["join", self.token] if self.token and is_new else ["up"]
        place = ["--data", self.data / host.name, "--name", host.name]
        place += ["--port", host.api.port, "--gossip", host.address]
        host.start([self.murmur, *verb, *place, *flags], log)
        host.wait_until(lambda: host.api.status_of("/health"), "its API")
        self.token = self.token or self._token_of(host)

    def _token_of(self, host: Host) -> str:
        command = [self.murmur, "keys", "token", "--data", self.data / host.name]
        return host.wait_until(lambda: host.output_of(command), "the join token")
