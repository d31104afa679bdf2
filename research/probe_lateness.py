#!/usr/bin/env python3
"""How late nodes come to probe each other while their engines take all of the machine.

  research/probe_lateness.py [--seconds N] [--clients N] [--threads N] [--profile NAME]

Four nodes with the bundled specialists find each other by gossip on loopback. Clients ask them all
the time, two layers of three other nodes for each prompt. Then, for each node: by how much its
latest probe was too late (`murmur peers --json`), how often another one suspected it or took it for
dead, each witness counted, while nothing was wrong with it. Needs a release build: scripts/setup
--for bench.
"""
import argparse
import http.client
import itertools
import json
import os
import sys
import threading
import time

from testbed.clusters import household, members_ready
from testbed.program import MURMUR, ROOT
from testbed.waiting import LabError, wait_until

MODELS = [ROOT / "models" / f"specialist-{number}.gguf" for number in range(1, 5)]
QUESTIONS = ROOT / "data" / "skills" / "test.jsonl"
LOAD_EVERY_S = 2
TOLD_FROM_MS = 50  # nodes take no note of less (failure_detector.cc)


def ask(node, body):
    """Returns why it was not answered; empty if it was."""
    try:
        node.json("/v1/chat/completions", body)
        return ""
    except (LabError, OSError, http.client.HTTPException) as error:
        return str(error) or type(error).__name__


class Clients:
    """Each asks one node after the other, until stop()."""

    def __init__(self, nodes, count):
        self.stopped = False
        self.lock = threading.Lock()
        self.answered = 0
        self.failed = 0
        self.fault = ""  # the latest
        lines = QUESTIONS.read_text().splitlines()
        questions = itertools.cycle([json.loads(line)["prompt"] for line in lines])
        self.work = zip(itertools.cycle(nodes), questions)
        self.threads = [threading.Thread(target=self.ask_on, daemon=True) for _ in range(count)]
        for thread in self.threads:
            thread.start()

    def ask_on(self):
        while not self.stopped:
            with self.lock:
                node, question = next(self.work)
            body = {
                "model": "murmur:moa",
                "messages": [{"role": "user", "content": question}],
                "max_tokens": 48,
                "murmur": {"layers": 2, "fan_out": 3},
            }
            fault = ask(node, body)
            with self.lock:
                self.answered += not fault
                self.failed += bool(fault)
                self.fault = fault or self.fault

    def stop(self):
        self.stopped = True
        for thread in self.threads:
            thread.join()


def machine_load_during(seconds):
    """The highest of the kernel's averages over a minute, which only rise to what it is."""
    highest = os.getloadavg()[0]
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        time.sleep(min(LOAD_EVERY_S, max(0, end - time.monotonic())))
        highest = max(highest, os.getloadavg()[0])
    return highest


def measure(nodes, options):
    wait_until(lambda: all(members_ready(node) == len(nodes) for node in nodes), "all members")
    before = {node: len(node.printed()) for node in nodes}
    clients = Clients(nodes, options.clients)
    load = machine_load_during(options.seconds)
    clients.stop()
    if clients.failed:
        print(f"not answered: {clients.fault}", file=sys.stderr)
    heard = "".join(node.printed()[before[node] :] for node in nodes)
    members = [
        {
            "name": f"n{number}",
            "probe_late_max_ms": node.json("/murmur/peers")["probe_late_max_ms"],
            "suspected": heard.count(f" n{number} does not answer"),
            "false_deaths": heard.count(f" n{number} is dead"),
        }
        for number, node in enumerate(nodes)
    ]
    return {
        "seconds": options.seconds,
        "clients": options.clients,
        "threads": options.threads,
        "profile": options.profile,
        "cores": os.cpu_count(),
        "machine_load": load,
        "requests_done": clients.answered,
        "requests_failed": clients.failed,
        "nodes": members,
    }


def print_table(result):
    print(
        f"{result['requests_done']} requests done and {result['requests_failed']} failed in "
        f"{result['seconds']:g} s, {result['clients']} clients; "
        f"machine load {result['machine_load']:.1f} on {result['cores']} cores\n"
    )
    print("| | latest probe | suspected | false deaths |\n|---|---|---|---|")
    for it in result["nodes"]:
        late_ms = it["probe_late_max_ms"]
        late = f"{late_ms:.0f} ms late" if late_ms else f"less than {TOLD_FROM_MS} ms late"
        print(f"| {it['name']} | {late} | {it['suspected']} | {it['false_deaths']} |")


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--seconds", type=float, default=40, help="of load")
    parser.add_argument("--clients", type=int, default=8)
    parser.add_argument("--threads", type=int, default=1, help="of each engine; 0: all cores")
    parser.add_argument("--profile", default="lan", choices=["lan", "wan", "local", "edge"])
    parser.add_argument("--json", action="store_true", help="the same for programs")
    options = parser.parse_args()
    if not MURMUR.exists():
        sys.exit(f"error: {MURMUR} is missing; scripts/setup --for bench builds it")
    flags = ["--profile", options.profile, "--threads", options.threads]
    with household([["--model", model, *flags] for model in MODELS]) as nodes:
        result = measure(nodes, options)
    if options.json:
        print(json.dumps(result, indent=2))
    else:
        print_table(result)


if __name__ == "__main__":
    main()
