"""Keeps a model's replies, so that a run can be repeated in seconds after a change of the code."""

import contextlib
import hashlib
import http.server
import json
import pathlib
import threading
from collections.abc import Iterator

from support.client import RefusedError, post
from testbed.api import Json
from testbed.records import append, read_records
from testbed.servers import ALL_THREADS, Server, engine_only

CONTEXT = 4096


class Turns:
    """Gives the processor to one model at a time, because engines that share it only spin."""

    def __init__(self) -> None:
        self.changed = threading.Condition()
        self.working: list[pathlib.Path] = []

    @contextlib.contextmanager
    def taken_by(self, model: pathlib.Path) -> Iterator[None]:
        with self.changed:
            self.changed.wait_for(lambda: set(self.working) <= {model})
            self.working.append(model)
        try:
            yield
        finally:
            with self.changed:
                self.working.pop()
                self.changed.notify_all()


class Recording:
    """The replies of one model. It runs only for a request that its file lacks."""

    turns = Turns()

    def __init__(
        self, model: pathlib.Path, folder: pathlib.Path, slots: int, context: int = CONTEXT
    ) -> None:
        self.model = model
        self.path = folder / f"{model.stem}.jsonl"
        self.replies = {it["trial"]: it for it in read_records(self.path)}
        self.slots = slots
        self.context = context
        self.lock = threading.Lock()
        self.stack = contextlib.ExitStack()
        self.engine: Server | None = None

    def close(self) -> None:
        self.stack.close()

    def running_engine(self) -> Server:
        with self.lock:
            if not self.model.exists():
                raise RefusedError(500, f"{self.path} lacks a reply, and there is no {self.model}")
            self.engine = self.engine or self.stack.enter_context(
                engine_only(self.model, self.slots, self.context, ALL_THREADS)
            )
            return self.engine

    def reply_to(self, request: Json) -> Json:
        """Returns the record. Samples differ only if their seeds do. Raises RefusedError."""
        asked = [request.get(it) for it in ("messages", "grammar", "max_tokens")]
        if request.get("chat_template_kwargs", {}).get("enable_thinking", True):
            asked.append("may think")
        if request.get("temperature") != 0 and "seed" in request:
            asked += [request.get("temperature"), request["seed"]]
        key = hashlib.sha256(json.dumps(asked).encode()).hexdigest()[:16]
        if key not in self.replies:
            body = json.dumps(request | {"stream": False, "stream_options": None}).encode()
            with self.turns.taken_by(self.model):
                reply = post(self.running_engine(), "/v1/chat/completions", body)
            choice, usage = reply["choices"][0], reply["usage"]
            record = {"text": choice["message"]["content"], "finish": choice["finish_reason"]}
            cost = {"read": usage["prompt_tokens"], "wrote": usage["completion_tokens"]}
            with self.lock:
                self.replies[key] = {"trial": key} | record | cost
                append(self.path, self.replies[key])
        return self.replies[key]


@contextlib.contextmanager
def replaying(recording: Recording, said: list[Json]) -> Iterator[str]:
    """Yields the URL of a server that looks like llama.cpp's. It adds each reply to `said`."""
    facts = {
        "/v1/models": {"data": [{"id": recording.model.stem, "owned_by": "llamacpp"}]},
        "/props": {"default_generation_settings": {"n_ctx": recording.context}, "total_slots": 1},
        "/health": {"status": "ok"},
    }

    class Handler(http.server.BaseHTTPRequestHandler):
        def reply(self, status: int, body: str, media_type: str = "application/json") -> None:
            with contextlib.suppress(ConnectionError):  # a node may cancel its request
                self.send_response(status)
                self.send_header("Content-Type", media_type)
                self.send_header("Content-Length", str(len(body.encode())))
                self.end_headers()
                self.wfile.write(body.encode())

        def do_GET(self) -> None:
            self.reply(200 if self.path in facts else 404, json.dumps(facts.get(self.path, {})))

        def do_POST(self) -> None:
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            if self.path != "/v1/chat/completions":
                self.reply(404, "{}")
                return
            try:
                kept = recording.reply_to(request)
            except RefusedError as error:
                self.reply(500, json.dumps({"error": {"message": str(error)}}))
                return
            said.append(kept)
            choice = {"delta": {"content": kept["text"]}, "finish_reason": kept["finish"]}
            chunk = json.dumps({"choices": [{"index": 0, **choice}]})
            self.reply(200, f"data: {chunk}\n\ndata: [DONE]\n\n", "text/event-stream")

        def log_message(self, *_: object) -> None:
            """Keeps quiet."""

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
