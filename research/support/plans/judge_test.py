import http.server
import json
import pathlib
import re
import tempfile
import threading
import unittest

from support.plans.judge import Judge, marks_in
from testbed.waiting import LabError

TEXTS = ["x" * length for length in range(1, 9)]


class ByLength(Judge):
    def __init__(self, path):
        super().__init__("http://127.0.0.1#length", path)
        self.orders = []

    def ask(self, text):
        shown = re.findall(r"<answer (\d+)>\n(x+)", text)
        self.orders.append([it for _, it in shown])
        return "My marks: " + json.dumps({number: len(it) for number, it in shown})


class Server(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["content-length"]))
        status, body = self.server.replies.pop(0)
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(body.encode())


class Judging(unittest.TestCase):
    def setUp(self):
        self.path = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "marks.jsonl"

    def test_a_pair_is_read_in_both_orders_and_an_equal_one_in_none(self):
        judge = ByLength(self.path)
        self.assertEqual(judge.lead("Why?", "x", "xxx"), -2)
        self.assertEqual(judge.lead("Why?", "xx", "xx"), 0)
        self.assertEqual(judge.orders, [["x", "xxx"], ["xxx", "x"]])

    def test_marks_return_to_their_texts_from_shuffled_sheets(self):
        judge = ByLength(self.path)
        self.assertEqual(judge.mark("Why?", TEXTS * 2), {it: len(it) for it in TEXTS})
        first, second = judge.orders
        self.assertCountEqual(first, TEXTS)
        self.assertNotEqual(first, second)

    def test_kept_marks_serve_only_the_same_texts_and_judge(self):
        marks = ByLength(self.path).mark("Why?", TEXTS)
        self.assertEqual(Judge("", self.path).mark("Why?", TEXTS), marks)
        with self.assertRaisesRegex(LabError, "add --judge"):
            Judge("", self.path).mark("Why?", TEXTS[1:])
        with self.assertRaisesRegex(LabError, "another judge"):
            Judge("http://127.0.0.1#other", self.path)

    def test_a_missing_or_impossible_mark_is_an_error(self):
        for reply in ("None", '{"1": 5}', '{"1": 5, "2": 11}', '{"1": 5, "2": null}'):
            with self.subTest(reply), self.assertRaises(LabError):
                marks_in(reply, 2)

    def test_a_servers_fault_is_named_and_the_next_run_resumes(self):
        def mark(value):
            content = json.dumps({"1": value})
            return 200, json.dumps({"choices": [{"message": {"content": content}}]})

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Server))
        server.replies = [mark(4), (429, "no credit"), (200, "<html>"), mark(6)]
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        address = f"http://127.0.0.1:{server.server_port}/v1#large"
        for cause in ("429.*no credit", "not a chat completion"):
            with self.assertRaisesRegex(LabError, cause):
                Judge(address, self.path).mark("Why?", ["x"])
        self.assertEqual(Judge(address, self.path).mark("Why?", ["x"]), {"x": 5})
