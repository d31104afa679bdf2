#!/usr/bin/env python3
"""Counts the lines of batches that kill -9 loses or doubles.

  research/batch_kills.py [--rounds 200] [--lines 400] [--seed 1]

Three nodes gossip; their scripted engines echo each line's id. The first runs one batch after the
other. Each round waits until the batch is validating, running or finalizing, kills the origin, a
peer or both, and starts them again. When a batch has ended, its files are compared with its input,
and with the results that the origin had shown before the kills.

  lost      a line without a result, or whose result is an error or answers another line
  doubled   a line with several results, or whose result was shown and then replaced

Exits with 1 if there is such a line, or if the order or a batch's counts are wrong.
"""

import argparse
import collections
import contextlib
import json
import pathlib
import random
import sys
import tempfile
import time
from typing import Any

from support.batches.files import ENDED, create_batch, request_line, upload
from testbed.clusters import join_token, members_ready
from testbed.servers import Server, free_port
from testbed.waiting import wait_until

Json = dict[str, Any]
NODES = 3
LINE_BYTES = 8000  # so that validation and finalization take several steps
BATCH_TIMEOUT_S = 600


class Member:
    """A node that keeps its ports and its data folder from one start to the next."""

    def __init__(self, folder: pathlib.Path, number: int, token: str = "") -> None:
        self.port = free_port()
        self.flags: list[object] = ["--name", f"n{number}", "--data", folder / str(number)]
        self.flags += ["--gossip", f"127.0.0.1:{free_port()}", "--peer-port", free_port()]
        self.flags += ["--script", folder / "echo.json", "--port", self.port, "--no-exam"]
        self.server = self.start(["join", token] if token else ["up"])

    def start(self, verb: list[str]) -> Server:
        self.server = Server([*verb, *self.flags], self.port)
        self.server.__enter__()
        return self.server

    def kill(self) -> None:
        self.server.process.kill()
        self.server.process.wait()

    def read(self, path: str) -> list[Json]:
        status, body = self.server.get(f"/v1/{path}")
        if status != 200:
            sys.exit(f"error: {path} got {status}: {body[:500]!r}")
        return [json.loads(line) for line in body.splitlines()]


class Batch:
    """A batch, and the results that its origin has shown so far."""

    def __init__(self, origin: Member, file_id: str, lines: int) -> None:
        self.origin = origin
        self.ids = [f"r{number}" for number in range(lines)]
        self.path = f"batches/{create_batch(origin.server, file_id)}"
        self.shown: list[Json] = []

    def wait_for(self, *statuses: str) -> Json:
        """Returns the batch once it has one of these statuses, or has ended."""
        end = time.monotonic() + BATCH_TIMEOUT_S
        while (batch := self.origin.read(self.path)[0])["status"] not in (*statuses, *ENDED):
            if time.monotonic() > end:
                sys.exit(f"error: the batch is stuck: {batch}")
            time.sleep(0.005)
        return batch

    def remember(self) -> None:
        self.shown += self.origin.read(f"{self.path}/results")

    def judge(self) -> collections.Counter[str]:
        """Waits for its end, and counts its lines and its faults."""
        batch = self.wait_for()
        files = filter(None, [batch["output_file_id"], batch["error_file_id"]])
        results = [line for file in files for line in self.origin.read(f"files/{file}/content")]
        count = collections.Counter(line["custom_id"] for line in results)
        last = {line["custom_id"]: line for line in results}
        replaced = {it["custom_id"] for it in self.shown if last.get(it["custom_id"], it) != it}
        answered = {line["custom_id"] for line in results if is_its_answer(line)}
        counts = {"total": len(self.ids), "completed": len(self.ids), "failed": 0}
        return collections.Counter(
            {
                "batches": 1,
                "lines": len(self.ids),
                "lines by peers": sum(it["murmur"]["member"] != "n0" for it in results),
                "lost": len(set(self.ids) - answered),
                "doubled": len(replaced | {name for name in count if count[name] > 1}),
                "wrong order": int(list(count) != self.ids),
                "wrong counts": int(batch["request_counts"] != counts),
            }
        )


def is_its_answer(line: Json) -> bool:
    response = line["response"]
    if response is None or response["status_code"] != 200:
        return False
    return bool(response["body"]["choices"][0]["message"]["content"] == line["custom_id"])


def play_round(batch: Batch, members: list[Member], chance: random.Random, is_new: bool) -> str:
    """Kills at a random moment. Returns who was killed, and the last status seen before."""
    if is_new and chance.random() < 0.5:
        time.sleep(chance.uniform(0, 0.02))
    elif chance.random() < 0.25:
        batch.wait_for("finalizing")
    else:
        batch.wait_for("in_progress", "finalizing")
        time.sleep(chance.uniform(0, 1))
        batch.remember()
    status = batch.origin.read(batch.path)[0]["status"]
    if status in ENDED:
        return ""
    peer = chance.choice(members[1:])
    choices = {"origin": [members[0]], "peer": [peer], "both": [members[0], peer]}
    who = chance.choice(list(choices) if status == "in_progress" else ["origin", "both"])
    for member in choices[who]:
        member.kill()
    for member in choices[who]:
        member.start(["up"])
    return f"kills of {who}, {status}"


def play(members: list[Member], rounds: int, lines: int, seed: int) -> collections.Counter[str]:
    chance = random.Random(seed)
    rows = [request_line(f"r{number}", LINE_BYTES) for number in range(lines)]
    file_id = upload(members[0].server, rows)
    tally: collections.Counter[str] = collections.Counter()
    while tally["rounds"] < rounds:
        batch = Batch(members[0], file_id, lines)
        is_new = True
        while tally["rounds"] < rounds and (kill := play_round(batch, members, chance, is_new)):
            tally.update(["rounds", kill])
            is_new = False
        tally.update(batch.judge())
        print(f"{tally['rounds']} rounds", file=sys.stderr, flush=True)
    return tally


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--rounds", type=int, default=200)
    parser.add_argument("--lines", type=int, default=400, help="of each batch")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        script = {"context_tokens": 16384, "rules": [{"echo": True, "ttft_ms": 20}]}
        (folder / "echo.json").write_text(json.dumps(script))
        members: list[Member] = []
        for number in range(NODES):
            members.append(Member(folder, number, join_token(members[0].server) if number else ""))
            stack.callback(members[-1].kill)
        wait_until(lambda: members_ready(members[0].server) == NODES, "all members")
        tally = play(members, options.rounds, options.lines, options.seed)
    for name, count in sorted(tally.items()):
        print(f"{name:32}{count:8}")
    sys.exit(any(tally[name] for name in ("lost", "doubled", "wrong order", "wrong counts")))


if __name__ == "__main__":
    main()
