"""A client for the HTTP API of a node or an engine, wherever it listens."""

import contextlib
import http.client
import json
import socket
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from testbed.waiting import LabError

Json = dict[str, Any]
Exchange = tuple[http.client.HTTPConnection, http.client.HTTPResponse]

ANSWER_TIMEOUT_S = 3600.0


class Api:
    """The API at a port of loopback. `connect` opens a socket in the right network."""

    def __init__(
        self,
        port: int,
        connect: Callable[[tuple[str, int]], socket.socket] = socket.create_connection,
    ) -> None:
        self.port = port
        self._connect = connect

    def send(
        self,
        path: str,
        body: object = None,
        headers: Mapping[str, str] | None = None,
        timeout_s: float = ANSWER_TIMEOUT_S,
    ) -> http.client.HTTPConnection:
        """Posts `body` as JSON, or gets the path if there is none. Waits for no response."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port)
        connection.sock = self._connect(("127.0.0.1", self.port))
        connection.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        connection.sock.settimeout(timeout_s)
        if body is None:
            connection.request("GET", path)
        else:
            head = {"content-type": "application/json", **(headers or {})}
            connection.request("POST", path, json.dumps(body), head)
        return connection

    def request(
        self, path: str, body: object = None, timeout_s: float = ANSWER_TIMEOUT_S
    ) -> tuple[int, bytes]:
        """Returns the status and the body of the response."""
        with contextlib.closing(self.send(path, body, timeout_s=timeout_s)) as connection:
            response = connection.getresponse()
            return response.status, response.read()

    def get(self, path: str) -> tuple[int, bytes]:
        """Requests a path that answers at once."""
        return self.request(path, timeout_s=10)

    def json(self, path: str, body: object = None) -> Json:
        """Returns the response's object. Raises LabError unless the status is 200."""
        status, text = self.request(path, body)
        if status != http.HTTPStatus.OK:
            raise LabError(f"{path}: HTTP {status}: {text[:500].decode(errors='replace')}")
        return dict(json.loads(text))

    def status_of(self, path: str) -> int | None:
        """Returns None if nobody answers."""
        try:
            return self.get(path)[0]
        except (OSError, http.client.HTTPException):
            return None

    def is_ready(self) -> bool:
        return self.status_of("/health") == http.HTTPStatus.OK

    def stream(
        self,
        body: Json,
        headers: Mapping[str, str] | list[tuple[str, str]] | None = None,
        timeout_s: float = ANSWER_TIMEOUT_S,
    ) -> Exchange:
        """Posts a chat completion, and leaves its body unread. Raises LabError if it is refused."""
        connection = self.send("/v1/chat/completions", body, dict(headers or {}), timeout_s)
        response = connection.getresponse()
        if response.status != http.HTTPStatus.OK:
            with contextlib.closing(connection):
                reason = response.read()[:500].decode(errors="replace")
            raise LabError(f"HTTP {response.status}: {reason}")
        return connection, response

    def chunks(self, body: Json, timeout_s: float = ANSWER_TIMEOUT_S) -> Iterator[Json]:
        """Yields the chunks of a streamed chat completion as they come. Closing it hangs up."""
        connection, response = self.stream(body, timeout_s=timeout_s)
        with contextlib.closing(connection), response:
            for line in response:
                if line.startswith(b"data: {"):
                    yield json.loads(line.removeprefix(b"data: "))


def chat(prompt: str, tokens: int) -> Json:
    """Returns a request for a streamed answer of the node's own model."""
    return {
        "model": "local",
        "messages": [{"role": "user", "content": prompt}],
        "max_tokens": tokens,
        "temperature": 0.7,
        "seed": 1,
        "stream": True,
    }


def text_in(chunk: Json) -> str:
    """Returns the text that a chunk adds to the answer."""
    return "".join(choice["delta"].get("content") or "" for choice in chunk.get("choices", []))


def writing_speed(
    server: Api, prompt: str, tokens: int, at_first_token: Callable[[], object] = lambda: None
) -> float:
    """Returns the tokens/s of the server's own model, from the first token of a greedy answer to
    its last. Requires two tokens or more."""
    exact = {"temperature": 0, "ignore_eos": True, "stream_options": {"include_usage": True}}
    times: list[float] = []
    written = 0
    for chunk in server.chunks(chat(prompt, tokens) | exact):
        if "error" in chunk:
            raise LabError(f"the answer broke off: {chunk['error']}")
        if text_in(chunk):
            times.append(time.monotonic())
            if len(times) == 1:
                at_first_token()
        written = (chunk.get("usage") or {}).get("completion_tokens", written)
    if written != tokens or len(times) < 2:
        raise LabError(f"{written} of {tokens} tokens came, in {len(times)} pieces")
    return (tokens - 1) / (times[-1] - times[0])


def start(server: Api, body: Json) -> http.client.HTTPConnection:
    """Posts a chat completion, and waits for no response."""
    return server.send("/v1/chat/completions", body)


def hang_up(connection: http.client.HTTPConnection) -> None:
    """Closes at once, whatever of the answer is unread."""
    connection.sock.shutdown(socket.SHUT_RDWR)
    connection.close()
