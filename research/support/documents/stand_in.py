"""A server that takes a model's place, to show which passages are read."""

import http.server
import json


class StandIn(http.server.BaseHTTPRequestHandler):
    """Says Yes to every passage, and keeps the last prompt."""

    prompt = ""

    def reply(self, body: str, media_type: str) -> None:
        self.send_response(200)
        self.send_header("Content-Type", media_type)
        self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())

    def do_GET(self) -> None:
        if self.path != "/v1/models":
            self.send_error(404)
            return
        self.reply(json.dumps({"data": [{"id": "stand-in"}]}), "application/json")

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path != "/v1/chat/completions":
            self.send_error(404)
            return
        last = body["messages"][-1]["content"]
        if not StandIn.prompt and "</text>" in last:
            StandIn.prompt = last.rpartition("</text>")[0]
        chunk = {"choices": [{"index": 0, "delta": {"content": "Yes"}, "finish_reason": "stop"}]}
        self.reply(f"data: {json.dumps(chunk)}\n\ndata: [DONE]\n\n", "text/event-stream")

    def log_message(self, *_: object) -> None:
        """Keeps quiet."""
