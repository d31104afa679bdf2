"""Files and batches of any size, sent with little memory."""

import contextlib
import http.client
import itertools
import json
from collections.abc import Iterable

from support.client import RefusedError, post
from testbed.servers import Server

CHAT = "/v1/chat/completions"
ENDED = ("completed", "failed", "expired", "cancelled")


def request_line(name: str, size: int) -> bytes:
    """Returns a line of `size` bytes, whose id and question are `name`."""

    def padded(text: str) -> bytes:
        messages = [{"role": "system", "content": text}, {"role": "user", "content": name}]
        body = {"model": "murmur", "messages": messages}
        line = {"custom_id": name, "method": "POST", "url": CHAT, "body": body}
        return json.dumps(line).encode() + b"\n"

    return padded(("word " * size)[: size - len(padded(""))])


def upload(node: Server, lines: Iterable[bytes]) -> str:
    """Sends the lines as they come, and returns the file's id. Raises RefusedError."""
    part = b"--cut\r\nContent-Disposition: form-data; name="
    head = part + b'"purpose"\r\n\r\nbatch\r\n' + part + b'"file"; filename="lines.jsonl"\r\n\r\n'
    form = itertools.chain([head], lines, [b"\r\n--cut--\r\n"])
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", node.port)) as connection:
        headers = {"content-type": "multipart/form-data; boundary=cut"}
        connection.request("POST", "/v1/files", form, headers)
        response = connection.getresponse()
        reply = response.read().decode()
    if response.status != http.HTTPStatus.OK:
        raise RefusedError(response.status, reply)
    return str(json.loads(reply)["id"])


def create_batch(node: Server, file_id: str) -> str:
    """Starts a batch of chat completions on any model, and returns its id."""
    order = {"input_file_id": file_id, "endpoint": CHAT, "completion_window": "24h"}
    body = json.dumps({**order, "murmur": {"models": "any"}})
    return str(post(node, "/v1/batches", body.encode())["id"])
