#!/usr/bin/env python3
"""Measures who knows what a column's values mean: the built-in list of words, a model, or both.

    research/table_meanings.py MODEL.gguf --half held-out --out meanings.jsonl

A node sums a table for each column of household_tables/meanings.toml. Its engine is a relay that
writes the query itself, and passes only the question about meanings to the model. A column is
right if each of its values is added, subtracted or left out as it should be. The command resumes.
"""

import argparse
import http.server
import json
import os
import pathlib
import re
import tempfile
import threading
import tomllib

from support.client import post
from support.documents.systems import NO_THOUGHTS, Murmur, Text
from testbed.api import Json
from testbed.records import append, finished_in, read_records
from testbed.servers import ALL_THREADS, Server, engine_only, start_node
from testbed.tables import print_table

COLUMNS = pathlib.Path(__file__).with_name("household_tables") / "meanings.toml"
SOURCE = COLUMNS.parents[2] / "src/answers/reading/table/read/meanings.cc"
FACTORS = {"out": -1, "failed": 0}
SYSTEMS = ("list", "model", "both")


class Relay(http.server.BaseHTTPRequestHandler):
    engine: Server
    passes = False
    labels = ""

    def log_message(self, *_: object) -> None:
        pass

    def send(self, status: int, kind: str, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self) -> None:
        status, body = self.engine.request(self.path)
        self.send(status, "application/json", body)

    def do_POST(self) -> None:
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        said = 'SELECT SUM("amount") FROM t;'
        if self.passes and "withdrawal" in body.get("grammar", ""):
            asked = json.dumps(body | NO_THOUGHTS | {"stream": False}).encode()
            reply = post(self.engine, self.path, asked)
            said = Relay.labels = reply["choices"][0]["message"]["content"]
        chunk = json.dumps({"choices": [{"delta": {"content": said}, "finish_reason": "stop"}]})
        self.send(200, "text/event-stream", f"data: {chunk}\n\ndata: [DONE]\n\n".encode())


def factor_of(value: str, labels: str) -> int:
    """Returns what the model's labels alone would make of a value, by the rules of meanings.cc."""
    words = dict(re.findall(r'k(\w+)Labels =\s+"(.*)"', SOURCE.read_text(encoding="utf-8")))
    kinds = {word: kind for kind, listed in words.items() for word in listed.split(", ")}
    said = {text: kinds.get(it, it) for text, it in re.findall(r"(.+) = (.+)", labels)}
    if {"name", "category"} & {*said.values()}:
        return 1
    has_in = "In" in said.values() or ("Vague" in said.values() and not [*said][3:])
    has_sides = has_in and "Unsigned" not in said.values()
    return {"Failed": 0, "Out": -1 if has_sides else 1}.get(said.get(value, ""), 1)


def measure(column: Json, node: Server) -> Json:
    factors = {value: FACTORS.get(it, 1) for value, it in column["values"].items()}
    values = [*factors, *3 * [value for value, it in factors.items() if it]]
    rows = [(value, 1000 + pow(7, i + 9, 997)) for i, value in enumerate(values)]
    marks: Json = {}
    Relay.labels = ""
    for system in ("list", "both"):
        Relay.passes = system == "both"
        lines = [f"2026-03-{i:02};{system} {i};{it[0]};{it[1]}" for i, it in enumerate(rows, 1)]
        table = Text("a.csv", "\n".join([";".join([*column["header"][:3], "amount"]), *lines]))
        reading = Murmur(node, "murmur", 4000).ask(table, "What is the sum of amount?")["reading"]
        wanted = sum(factors[value] * amount for value, amount in rows)
        marks[system] = reading["result"] == [{"cells": [str(wanted)]}]
    is_right = all(factor_of(value, Relay.labels) == it for value, it in factors.items())
    return marks | {"model": is_right, "labels": Relay.labels}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("model", type=pathlib.Path)
    parser.add_argument("--half", choices=("tune", "held-out"), default="tune")
    parser.add_argument("--out", type=pathlib.Path, required=True)
    args = parser.parse_args()
    setting = f"{args.model.stem}, {args.half}"
    relay = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Relay)
    threading.Thread(target=relay.serve_forever, daemon=True).start()
    with (
        tempfile.TemporaryDirectory() as os.environ["XDG_DATA_HOME"],
        engine_only(args.model, 1, 4096, ALL_THREADS) as Relay.engine,
        start_node(["serve", "--engine", f"http://127.0.0.1:{relay.server_port}"]) as node,
    ):
        for i, column in enumerate(tomllib.loads(COLUMNS.read_text(encoding="utf-8"))["column"]):
            if column["half"] == args.half and f"{setting}/{i}" not in finished_in(args.out):
                append(args.out, {"trial": f"{setting}/{i}", **measure(column, node)})
    records = [it for it in read_records(args.out) if it["trial"].startswith(setting + "/")]
    counts = [str(sum(it[system] for it in records)) for system in SYSTEMS]
    print_table(["", "columns", *SYSTEMS], [[setting, str(len(records)), *counts]])


if __name__ == "__main__":
    main()
