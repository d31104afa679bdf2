"""A server that gives a model's recorded texts to real nodes, in place of their engines."""

import contextlib
import json
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from testbed.api import Json


@dataclass
class Deck:
    """The answers to one question. The first serves temperature 0, and each other one a sample."""

    answers: list[Json] = field(default_factory=list)
    samples: int = 0  # that were asked for, even if the recording has fewer
    lock: threading.Lock = field(default_factory=threading.Lock)

    def draw(self, temperature: float | None) -> Json | None:
        with self.lock:
            self.samples += temperature != 0
            return next(iter(self.answers[0 if temperature == 0 else self.samples :]), None)


@contextlib.contextmanager
def serving(deck: Deck) -> Iterator[str]:
    """Yields the server's URL."""

    class Handler(BaseHTTPRequestHandler):
        def log_message(self, *_: object) -> None:
            pass

        def send(self, status: int, text: str, kind: str = "application/json") -> None:
            self.send_response(status)
            self.send_header("Content-Type", kind)
            self.send_header("Content-Length", str(len(text)))
            with contextlib.suppress(ConnectionError):  # the node no longer needs the text
                self.end_headers()
                self.wfile.write(text.encode())

        def do_GET(self) -> None:
            models = {"data": [{"id": "recorded", "max_model_len": 4096}]}
            self.send(200 if self.path == "/v1/models" else 404, json.dumps(models))

        def do_POST(self) -> None:
            body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            answer = deck.draw(body.get("temperature")) if "messages" in body else None
            if answer is None:
                self.send(400, '{"error": {"message": "no such text was recorded"}}')
                return
            end = "length" if answer["tokens"] >= body["max_tokens"] else "stop"
            choice = {"index": 0, "delta": {"content": answer["text"]}, "finish_reason": end}
            chunk = json.dumps({"choices": [choice]})
            self.send(200, f"data: {chunk}\n\ndata: [DONE]\n\n", "text/event-stream")

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
