#!/usr/bin/env python3
"""Measures and plots the waits of one long chat through a household's day.

    research/day.py MODEL.gguf --out day.jsonl --ollama "$(which ollama)"
    research/day.py MODEL.gguf --out day.jsonl --plot day.svg

Each system gets two emulated devices with one core each. Run it as root. The same command resumes.
docs/research/waiting.md has the method.
"""

import argparse
import os
import pathlib
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from functools import partial

from support.split.devices import Setup, devices, forget
from support.stability_plots import draw
from testbed import program
from testbed.api import Api, Json, text_in
from testbed.clusters import HostCluster, members_ready
from testbed.lab import Host, Lab, enter_namespaces
from testbed.links import Link
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.statistics import figure
from testbed.tables import print_table
from testbed.waiting import LabError
from waiting import LOAD_TIMEOUT_S, contract, request, start_ollama

CONTEXT_TOKENS = 8192
EVENTS = (
    "the first question",
    "the next turn",
    "after a chat with the same system prompt",
    "after a pause that unloaded the model",
    "after a restart",
    "on the other device",
    "there, while the first is busy",
)
GOSSIP_S = 3  # a person takes longer to reach the other device


class Chat:
    """A conversation whose answers are fixed, so that all systems get the same prompts."""

    def __init__(self, system: str, first: str) -> None:
        self.messages = [{"role": "system", "content": system}]
        self.question = first

    def turn(self, api: Api, model: str) -> Json:
        self.messages.append({"role": "user", "content": self.question})
        body: Json = {"model": model, "messages": self.messages, "stream": True, "temperature": 0}
        body |= {"max_tokens": 4, "stream_options": {"include_usage": True}}
        began, first_word_s = time.monotonic(), None
        usage: Json = {}
        for chunk in api.chunks(body, LOAD_TIMEOUT_S):
            if text_in(chunk) and first_word_s is None:
                first_word_s = time.monotonic() - began
            usage = chunk.get("usage") or usage
        if first_word_s is None:
            raise LabError(f"{model} wrote no answer")
        self.messages.append({"role": "assistant", "content": "Das steht im Vertrag."})
        self.question = f"Was gilt für Raum {100 + len(self.messages)}?"
        cached = usage.get("prompt_tokens_details", {}).get("cached_tokens", 0)
        return {"first_word_s": first_word_s, "tokens": usage["prompt_tokens"], "cached": cached}


def load(api: Api, model: str, keep_alive: object = "1h") -> None:
    api.json("/api/generate", {"model": model, "keep_alive": keep_alive, "stream": False})


def empty_page_cache(folder: pathlib.Path) -> None:
    os.sync()
    for file in folder.rglob("*.own"):
        forget(file)


def morning(host: Host, api: Api, model: str, texts: Json, data: pathlib.Path) -> tuple[Chat, Json]:
    """Goes through the events up to the pause, and then stops the host."""
    chat = Chat(texts["system"], texts["first"])
    load(api, model)
    turns = {EVENTS[0]: [chat.turn(api, model)]}
    turns[EVENTS[1]] = [chat.turn(api, model) for _ in range(9)]
    Chat(texts["system"], "Guten Morgen!").turn(api, model)
    turns[EVENTS[2]] = [chat.turn(api, model)]
    load(api, model, 0)
    host.wait_until(lambda: not api.json("/api/ps")["models"], "the unloading")
    time.sleep(GOSSIP_S)
    empty_page_cache(data)
    load(api, model)
    turns[EVENTS[3]] = [chat.turn(api, model)]
    host.shut_down()
    empty_page_cache(data)
    return chat, turns


def murmur_day(setup: Setup, lab: Lab, texts: Json) -> Json:
    desk, attic = lab.hosts
    cluster = HostCluster(setup.murmur, setup.logs)
    flags = ["--threads", 1, "--ctx", CONTEXT_TOKENS, "--no-exam"]
    shelf = setup.logs / desk.name / "models"
    shelf.parent.mkdir(0o700)
    shelf.mkdir()
    (shelf / setup.model.name).symlink_to(setup.model)
    cluster.add(desk, [*flags, "--keep-chats", "--model", "none"], setup.log(desk))
    chat, turns = morning(desk, desk.api, setup.model.stem, texts, setup.logs)

    def start(host: Host) -> None:
        cluster.add(host, [*flags, "--model", setup.model], setup.log(host))
        host.wait_until(host.api.is_ready, "its model", LOAD_TIMEOUT_S)

    def meet() -> None:
        def hashes() -> int:
            return sum("weights_hash" in it for it in attic.api.json("/murmur/peers")["members"])

        attic.wait_until(lambda: members_ready(attic.api) == hashes() == 2, "the members", 120)
        time.sleep(GOSSIP_S)

    start(desk)
    turns[EVENTS[4]] = [chat.turn(desk.api, "murmur")]
    start(attic)
    meet()
    turns[EVENTS[5]] = [chat.turn(attic.api, "murmur")]
    attic.shut_down()  # it forgets what it may have read
    chat.turn(desk.api, "murmur")
    start(attic)
    meet()
    endless = request("local", "Go on.", CONTEXT_TOKENS) | {"ignore_eos": True}
    connection, response = desk.api.stream(endless)
    time.sleep(GOSSIP_S)
    turns[EVENTS[6]] = [chat.turn(attic.api, "murmur")]
    response.close()
    connection.close()
    return turns


def ollama_day(setup: Setup, lab: Lab, texts: Json, ollama: str) -> Json:
    """A second Ollama knows nothing of the first, so it does not matter whether that is busy."""
    os.environ["OLLAMA_CONTEXT_LENGTH"] = str(CONTEXT_TOKENS)
    api = start_ollama(setup, lab, ollama)
    chat, turns = morning(lab.hosts[0], api, "same", texts, setup.logs)
    for event in EVENTS[4:6]:
        api = start_ollama(setup, lab, ollama)
        load(api, "same")
        turns[event] = [chat.turn(api, "same")]
        lab.hosts[0].shut_down()
        lab.hosts.reverse()
    return turns


def texts_for(setup: Setup, host: Host, tokens: int) -> Json:
    words = [program.MURMUR, "serve", "--model", setup.model, "--port", host.api.port, "--no-exam"]
    host.start(words, setup.log(host))
    host.wait_until(host.api.is_ready, "the tokenizer", LOAD_TIMEOUT_S)
    system = tokens * 6 // 10
    texts = {
        "system": contract(host.api, system, 1),
        "first": contract(host.api, tokens - system - 400, 2),  # the turns add the rest
    }
    host.shut_down()
    return texts


def plot(path: pathlib.Path, waits: dict[str, dict[str, list[float]]]) -> None:
    colours = ("#0072b2", "#999999")
    blocks, bars = {}, []
    for number, (system, by_event) in enumerate(waits.items()):
        place = (number - (len(waits) - 1) / 2) * 0.27
        blocks[f"s{number}"] = [
            (EVENTS.index(event) + place, statistics.median(all_s))
            for event, all_s in by_event.items()
        ]
        bars.append(
            f"$s{number} using 2:1:(0):2:($1-0.12):($1+0.12) with boxxyerror "
            f'fs solid noborder lc rgb "{colours[number % 2]}" title "{system}"'
        )
        bars.append(
            f'$s{number} using 2:1:(sprintf($2 < 10 ? "%.1f" : "%.0f", $2)) '
            'with labels left offset 0.4,0 font ",11" notitle'
        )
    names = ", ".join(f'"{event}" {number}' for number, event in enumerate(EVENTS))
    lines = [
        f"set ytics ({names}) scale 0; set yrange [{len(EVENTS) - 0.5}:-0.5]; set grid noytics",
        'set xrange [0:*]; set offsets 0, graph 0.06, 0, 0; set xlabel "seconds to the first word"',
        "set key above horizontal reverse Left samplen 1",
        "plot " + ", ".join(bars),
    ]
    draw(path, (860, 480), lines, blocks)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("model", type=pathlib.Path, help="a GGUF file")
    parser.add_argument("--out", type=pathlib.Path, required=True, help="the file of raw results")
    parser.add_argument("--tokens", type=int, default=4000, help="of the chat; default: 4000")
    parser.add_argument("--rounds", type=int, default=1, help="default: 1")
    parser.add_argument("--ollama", metavar="PROGRAM", help="measure it too")
    parser.add_argument("--plot", type=pathlib.Path, help="draw the medians into this SVG file")
    args = parser.parse_args()
    enter_namespaces([sys.executable, *sys.argv])
    systems: dict[str, Callable[[Setup, Lab, Json], Json]] = {"Murmur": murmur_day}
    if args.ollama:
        systems["Ollama"] = partial(ollama_day, ollama=args.ollama)
    for number in range(args.rounds):
        for system, live in systems.items():
            if (trial := f"{system}/{number}") in finished_in(args.out):
                continue
            with tempfile.TemporaryDirectory() as logs:
                setup = Setup(program.MURMUR, args.model.resolve(), Link(1), 1, pathlib.Path(logs))
                with devices(setup, (1, 1)) as lab:
                    turns = live(setup, lab, texts_for(setup, lab.hosts[0], args.tokens))
            append(args.out, {"trial": trial, "turns": turns})
            say(f"{trial} is done")
    waits: dict[str, dict[str, list[float]]] = {}
    for record in read_records(args.out):
        by_event = waits.setdefault(record["trial"].rpartition("/")[0], {})
        for event, all_turns in record["turns"].items():
            by_event.setdefault(event, []).extend(it["first_word_s"] for it in all_turns)
    print_table(
        ["seconds to the first word", *waits],
        (
            [event, *(figure(it[event], digits=1) if event in it else "" for it in waits.values())]
            for event in EVENTS
        ),
    )
    if args.plot:
        plot(args.plot, waits)


if __name__ == "__main__":
    main()
