#!/usr/bin/env python3
"""Times Home Assistant's commands in two programs, with the tools already read.

    research/call_speed.py MODEL.gguf --old OLD/bin/murmur --commands home.jsonl --out speed.jsonl

--commands has the records of `home_assistant.py`. The commands are those of assist-mini's largest
homes, and each needs one call. Both programs read a home's prompt first, and then get each command
in turn, as `murmur` at temperature 0. The time runs to the end of the first reply. The old program
runs with `--guesser off`. The same command resumes.
"""

import collections
import json
import pathlib
import statistics
import time

from support.acting import runs
from testbed.api import Api, Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.tables import print_table
from testbed.waiting import LabError


def homes_in(records: list[Json], count: int) -> list[dict[str, Json]]:
    """Returns the first requests of `count` commands by their ids, in as few homes as possible."""
    requests = {it["id"]: it["turns"][0]["request"] for it in records if it["set"] == "assist-mini"}
    if len(requests) < count:
        raise LabError(f"--commands has only {len(requests)} commands of assist-mini")
    groups: dict[str, dict[str, Json]] = collections.defaultdict(dict)
    for name, request in sorted(requests.items()):
        groups[json.dumps([request["messages"][:-1], request["tools"]])][name] = request
    homes = []
    for group in sorted(groups.values(), key=len, reverse=True):
        if count > 0:
            homes.append(dict(list(group.items())[:count]))
            count -= len(group)
    return homes


def ask(node: Api, request: Json, tokens: int) -> Json:
    options = {"temperature": 0, "num_predict": tokens}
    request = request | {"model": "murmur", "stream": False, "options": options}
    began = time.monotonic()
    reply = node.json("/api/chat", request)
    seconds = round(time.monotonic() - began, 3)
    calls = [it["function"] for it in reply["message"].get("tool_calls") or []]
    return {"seconds": seconds, "calls": calls, "request": request, "reply": reply}


def read_tools(node: Api, request: Json) -> None:
    """Puts a home's prompt into the cache, with a sentence that is not measured."""
    greeting = {"role": "user", "content": "Good morning."}
    ask(node, request | {"messages": [*request["messages"][:-1], greeting]}, 8)


def rows_of(records: list[Json]) -> list[list[str]]:
    """Compares all commands, and then only those for which the programs did like work."""
    old, new = ({it["id"]: it for it in records if it["way"] == way} for way in ("old", "new"))
    pairs = [(old[name], new[name]) for name in old if name in new]
    called = [(a, b) for a, b in pairs if len(a["calls"]) == len(b["calls"]) == 1]
    same = [(a, b) for a, b in called if a["calls"] == b["calls"]]
    rows = []
    for name, part in (("all", pairs), ("both made one call", called), ("the same call", same)):
        if part:
            before, now = (statistics.median(it[side]["seconds"] for it in part) for side in (0, 1))
            figures = (before, now, before / now)
            rows.append([name, str(len(part)), *(f"{it:.2f}" for it in figures)])
    return rows


def main() -> None:
    parser = runs.parser_for(__doc__)
    add = parser.add_argument
    add("--old", type=pathlib.Path, required=True, help="the program to compare with")
    add("--commands", type=pathlib.Path, required=True, help="records of home_assistant.py")
    add("--count", type=int, default=20, help="of commands; default: 20")
    args = parser.parse_args()
    origin = runs.origin_of(args.murmur, args.model, args.out)
    homes = homes_in(read_records(args.commands), args.count)
    finished = finished_in(args.out)
    with (
        runs.node_of(args.old, args.model, ["--guesser", "off", *args.flags]) as old,
        runs.node_of(args.murmur, args.model, args.flags) as new,
    ):
        nodes = [("old", old), ("new", new)]
        for home in homes:
            left = [it for it in home if f"{origin['model']}/new/{it}" not in finished]
            for _, node in nodes if left else []:
                read_tools(node, home[left[0]])
            for name in left:
                nodes.reverse()
                results = {way: ask(node, home[name], args.tokens) for way, node in nodes}
                for way in ("old", "new"):  # A pair counts as finished with its second record.
                    trial = f"{origin['model']}/{way}/{name}"
                    record = {"trial": trial, **origin, "id": name, "way": way}
                    append(args.out, record | results[way])
                    say(f"{trial}: {results[way]['seconds']:.2f} s")
    records = [it for it in read_records(args.out) if it["model"] == origin["model"]]
    heads = ["commands", "count", "old median, s", "new median, s", "times as soon"]
    print_table(heads, rows_of(records))


if __name__ == "__main__":
    runs.run_command(main)
