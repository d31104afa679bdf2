"""AlpacaEval's own package with a stand-in judge, which prefers the reference answer "b" only."""

import http.server
import importlib.util
import json
import pathlib
import subprocess
import sys
import tempfile
import threading
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
SURE, UNLIKELY = -0.01, -8.0
QUESTIONS = ["Name a colour.", "Name a river.", "Name a town."]


class Judge(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        asked = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        text = asked["messages"][-1]["content"]
        shown = [it.partition('"""')[0] for it in text.split('"output": """')[1:]]  # in any order
        best = next((name for name, it in zip("mM", shown, strict=False) if it == "b"), None)
        tokens = [
            {"token": name, "logprob": SURE if name == best else UNLIKELY, "bytes": None}
            for name in "mM"
        ]
        content = [{**tokens[0], "top_logprobs": tokens}]
        message = {"role": "assistant", "content": best or "m"}
        choice = {"index": 0, "finish_reason": "stop", "message": message}
        usage = {"prompt_tokens": 1, "completion_tokens": 1, "total_tokens": 2}
        head = {"id": "1", "object": "chat.completion", "created": 0, "model": asked["model"]}
        choices = [{**choice, "logprobs": {"content": content}}]
        body = json.dumps({**head, "choices": choices, "usage": usage}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@unittest.skipUnless(importlib.util.find_spec("alpaca_eval"), "alpaca_eval is not installed")
class JudgeTest(unittest.TestCase):
    def test_counts_what_the_judge_prefers(self):
        with tempfile.TemporaryDirectory() as folder:
            reference = pathlib.Path(folder) / "reference.json"
            outputs = zip(QUESTIONS, ("b", "b", "a"), strict=True)
            reference.write_text(
                json.dumps(
                    [{"instruction": q, "output": o, "generator": "reference"} for q, o in outputs]
                )
            )
            with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Judge) as server:
                threading.Thread(target=server.serve_forever, daemon=True).start()
                judge = f"http://127.0.0.1:{server.server_port}/v1#stand-in"
                flags = ["--quick", "--only", "quality", "--out", folder]
                flags += ["--judge", judge, "--reference", reference]
                command = [sys.executable, "-m", "murmur_study", *map(str, flags)]
                done = subprocess.run(command, capture_output=True, text=True, cwd=ROOT)
                server.shutdown()
            self.assertEqual(done.returncode, 0, done.stderr[-2000:])
            rows = (pathlib.Path(folder) / "quality.jsonl").read_text().splitlines()
            judged = [row for row in map(json.loads, rows) if row["kind"] == "judged"]
            self.assertEqual([row["judge"] for row in judged], ["stand-in"] * 3)
            for row in judged:
                self.assertEqual([round(win, 1) for win in row["wins"]], [0, 0, 0.5])


if __name__ == "__main__":
    unittest.main()
