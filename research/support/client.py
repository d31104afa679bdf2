"""Sends a request to a node, and waits for the whole reply."""

import contextlib
import http.client
import json

from testbed.api import Json
from testbed.servers import Server


class RefusedError(Exception):
    """A node answered with an error."""

    def __init__(self, status: int, body: str) -> None:
        super().__init__(f"HTTP {status}: {body[:500]}")


def post(node: Server, target: str, body: bytes, media_type: str = "application/json") -> Json:
    """Waits for the reply without a time limit. Raises RefusedError."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port)) as connection:
        connection.request("POST", target, body, {"content-type": media_type})
        response = connection.getresponse()
        reply = response.read().decode()
    if response.status != http.HTTPStatus.OK:
        raise RefusedError(response.status, reply)
    return dict(json.loads(reply))


def complete(node: Server, content: object, fields: Json) -> Json:
    """Returns the greedy answer to one message, with its usage and what the node reports."""
    body = {"messages": [{"role": "user", "content": content}], "temperature": 0, **fields}
    reply = post(node, "/v1/chat/completions", json.dumps(body).encode())
    told = reply.get("murmur", {})
    return {
        "answer": reply["choices"][0]["message"]["content"] or "",
        "usage": reply.get("usage"),
        **{name: told[name] for name in ("reason", "reading") if name in told},
    }
