#!/usr/bin/env python3
"""Replays recorded answers through a node, and lists each number that code changes or doubts.

    research/sums.py RECORDING.jsonl...

A line of a recording has `question`, `answers` by model, and perhaps the right `answer`.
Read the list after any change to src/answers/sums.
"""

import argparse
import collections
import json
import os
import pathlib
import tempfile

from support.client import post
from testbed.api import Json
from testbed.servers import start_node


def replay(records: list[Json], model: str, script: pathlib.Path) -> collections.Counter[str]:
    """Prints what happens to the answers of one model, and returns the counts."""
    own = [it for it in records if model in it["answers"]]
    rules = [{"when": it["question"], "answer": it["answers"][model]} for it in own]
    script.write_text(json.dumps({"model": "replay", "aggregates": False, "rules": rules}))
    counts = collections.Counter(answers=len(own))
    with start_node(["serve", "--script", script, "--drain-time", 1]) as node:
        for it in own:
            messages = [{"role": "user", "content": it["question"]}]
            body = {"model": "murmur", "messages": messages, "murmur": {"trace": True}}
            reply = post(node, "/v1/chat/completions", json.dumps(body).encode())
            shown = reply["choices"][0]["message"]["content"].split()
            if reply["choices"][0]["finish_reason"] == "length":  # a loop is cut, even in a word
                shown.pop()
            written = it["answers"][model].split()[: len(shown)]
            remarks = [said["text"] for said in reply["murmur"]["remarks"]]
            if shown == written and not remarks:
                continue
            counts["doubted" if shown == written else "changed"] += 1
            print(f"\n{it.get('id')}, {model}; right: {it.get('answer')}", *remarks, sep="\n  ")
            for at, (old, new) in enumerate(zip(written, shown, strict=True)):
                if old != new:
                    print("   ", *written[max(at - 8, 0) : at], f"[{old} -> {new}]")
    return counts


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("recordings", type=pathlib.Path, nargs="+")
    paths = parser.parse_args().recordings
    records = [json.loads(it) for path in paths for it in path.read_bytes().splitlines()]
    counts = collections.Counter[str]()
    with tempfile.TemporaryDirectory() as data:
        os.environ["XDG_DATA_HOME"] = data
        for model in sorted({name for it in records for name in it["answers"]}):
            counts += replay(records, model, pathlib.Path(data, "script.json"))
    print("\n" + ", ".join(f"{counts[it]} {it}" for it in ("answers", "changed", "doubted")))


if __name__ == "__main__":
    main()
