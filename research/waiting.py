#!/usr/bin/env python3
"""Measures the wait for the first word after a long prompt: on one device, and with partners.

    research/waiting.py MODEL.gguf --out waiting.jsonl
    research/waiting.py MODEL.gguf --out waiting.jsonl --cases two --rpc --ollama "$(which ollama)"

The systems take turns on the same emulated devices. Run it as root. The same command resumes.
docs/research/waiting.md has the method.
"""

import argparse
import dataclasses
import pathlib
import random
import sys
import tempfile
import time

from support.split.devices import RPC_PORT, Setup, devices
from testbed import program
from testbed.api import Api, Json, text_in
from testbed.clusters import HostCluster, members_ready
from testbed.lab import Lab, enter_namespaces
from testbed.links import Link
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.statistics import figure
from testbed.tables import print_table
from testbed.waiting import LabError

CONTEXT_TOKENS = 4096
RPC_MODES = ("layer", "tensor")
LOAD_TIMEOUT_S = 1800
# The template that Ollama chooses for an imported file may leave parts of a chat out.
OLLAMA_TEMPLATE = (
    'TEMPLATE """{{ range .Messages }}### {{ .Role }}:\n{{ .Content }}\n\n{{ end }}'
    '### assistant:\n"""\n'
)
CLAUSES = (
    "Die Miete für Raum {} beträgt {} Euro im Monat.",
    "The tenant of room {} may end the lease with {} days of notice.",
    "Für Raum {} hinterlegt der Mieter eine Kaution von {} Euro.",
    "Repairs in room {} are paid by the landlord above {} euros.",
)


@dataclasses.dataclass(frozen=True)
class Case:
    cores: tuple[float, ...] = (1, 1)  # the writer's first
    mbit_per_s: float = 100
    rtt_ms: float = 5
    tokens: int | None = None
    is_busy: bool = False


CASES = {
    "two": Case(),
    "four": Case((0.45,) * 4, 1000, 1),
    "half-as-fast": Case((1, 0.5)),
    "slow-link": Case(mbit_per_s=10),
    "busy": Case(is_busy=True),
    "short": Case(tokens=100),
}


def contract(api: Api, tokens: int, seed: int) -> str:
    chance = random.Random(seed)
    text = f"{seed}. Vertrag"
    while len(api.json("/tokenize", {"content": text})["tokens"]) < tokens:
        text += "\n" + chance.choice(CLAUSES).format(*chance.sample(range(10, 999), 2))
    return text + "\n\nWrite a long summary of this contract."


def request(model: str, text: str, tokens: int) -> Json:
    body: Json = {"model": model, "messages": [{"role": "user", "content": text}], "stream": True}
    body |= {"max_tokens": tokens, "temperature": 0, "logprobs": True, "top_logprobs": 1}
    return body | {"chat_template_kwargs": {"enable_thinking": False}}


def ask(lab: Lab, api: Api, model: str, text: str) -> Json:
    """The greeting loads the weights, and pushes the last prompt out of the cache."""
    list(api.chunks(request(model, "Hello!", 1), LOAD_TIMEOUT_S))
    sent, began = lab.bytes(), time.monotonic()
    times, tokens = [], []
    for chunk in api.chunks(request(model, text, 12), LOAD_TIMEOUT_S):
        if text_in(chunk):
            times.append(time.monotonic() - began)
            tokens += (chunk["choices"][0].get("logprobs") or {}).get("content", [])
    if not times[1:]:
        raise LabError(f"{model} wrote no answer")
    return {
        "first_word_s": times[0],
        "tokens_per_s": (len(times) - 1) / (times[-1] - times[0]),
        "bytes": lab.bytes() - sent,
        "tokens": [[it["token"], it["logprob"]] for it in tokens],
    }


def start_rpc(setup: Setup, lab: Lab, mode: str = "layer") -> Api:
    """Each of llama.cpp's modes of splitting has its own workers."""
    port = RPC_PORT + RPC_MODES.index(mode)
    for host in lab.hosts:
        flags = ["--host", host.address, "--port", port, "--threads", 1]
        host.start([setup.murmur, "engine", "--rpc-worker", *flags], setup.log(host))
        host.wait_for_port(port)
    head = lab.hosts[0]
    api = Api(head.api.port + 1 + RPC_MODES.index(mode), head.connect)
    words = [setup.murmur, "engine", "--model", setup.model, "--port", api.port, "--threads", 1]
    words += ["--ctx-size", CONTEXT_TOKENS, "--parallel", 1, "--cache-ram", 0, "--ubatch-size", 128]
    words += ["--rpc", ",".join(f"{it.address}:{port}" for it in lab.hosts), "--split-mode", mode]
    head.start(words, setup.log(head))
    head.wait_until(api.is_ready, "llama.cpp's server", LOAD_TIMEOUT_S)
    return api


def start_ollama(setup: Setup, lab: Lab, ollama: str) -> Api:
    host = lab.hosts[0]
    api = Api(11434, host.connect)
    settings = {"HOME": str(setup.logs), "OLLAMA_NO_CLOUD": "1", "OLLAMA_KEEP_ALIVE": "1h"}
    host.start([ollama, "serve"], setup.log(host), **settings)
    host.wait_until(lambda: api.status_of("/"), "Ollama")
    recipe = setup.logs / "Modelfile"
    recipe.write_text(f"FROM {setup.model}\nPARAMETER num_thread 1\n{OLLAMA_TEMPLATE}")
    if host.output_of([ollama, "create", "same", "--file", recipe]) is None:
        raise LabError("Ollama does not take the model")
    return api


def measure(name: str, rounds: dict[int, str], args: argparse.Namespace, setup: Setup) -> None:
    case = CASES[name]
    context = max(CONTEXT_TOKENS, args.tokens + 512)
    with devices(setup, case.cores) as lab:
        cluster = HostCluster(setup.murmur, setup.logs)
        flags = ["--model", setup.model, "--threads", 1, "--ctx", context, "--no-exam"]
        flags += ["--prompt-cache-mb", 0, "--log-level", "debug"]
        for host in lab.hosts:
            cluster.add(host, flags, setup.log(host))
        writer = lab.hosts[0]
        writer.wait_until(lambda: members_ready(writer.api) == len(lab.hosts), "all members", 120)
        systems = {"alone": (writer.api, "local"), "together": (writer.api, "murmur")}
        if args.rpc:
            systems["llama.cpp RPC"] = (start_rpc(setup, lab), "any")
        if args.ollama:
            systems["Ollama"] = (start_ollama(setup, lab, args.ollama), "same")
        lab.connect(Link(case.rtt_ms, mbit_per_s=case.mbit_per_s))
        endless = request("local", "Go on.", CONTEXT_TOKENS) | {"ignore_eos": True}
        for number, trial in rounds.items():
            owners = [it.api.stream(endless) for it in lab.hosts[1:] if case.is_busy]
            text = contract(writer.api, case.tokens or args.tokens, number)
            order = sorted(systems, reverse=number % 2 == 1)
            answers = {it: ask(lab, *systems[it], text) for it in order}
            append(args.out, {"trial": trial, "answers": answers})
            for connection, response in owners:
                response.close()
                connection.close()
        say("\n".join(it for it in writer.printed().splitlines() if "reading " in it))


def cells_of(pairs: list[tuple[Json, Json]]) -> list[str]:
    """Each pair has a system's answer, and that of one device to the same prompt."""
    same = sum([it[0] for it in a["tokens"]] == [it[0] for it in b["tokens"]] for a, b in pairs)
    return [
        figure([it["first_word_s"] for it, _ in pairs], digits=1),
        figure([one["first_word_s"] / it["first_word_s"] for it, one in pairs], digits=2),
        figure([it["tokens_per_s"] / one["tokens_per_s"] for it, one in pairs], digits=2),
        figure([it["bytes"] / 1e6 for it, _ in pairs], digits=0),
        f"{same} of {len(pairs)}",
    ]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("model", type=pathlib.Path, help="a GGUF file")
    parser.add_argument("--out", type=pathlib.Path, required=True, help="the file of raw results")
    parser.add_argument("--cases", nargs="+", choices=CASES, default=CASES, help="default: all")
    parser.add_argument("--tokens", type=int, default=1500, help="of a prompt; default: 1500")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    parser.add_argument("--rpc", action="store_true", help="measure llama.cpp's RPC too")
    parser.add_argument("--ollama", metavar="PROGRAM", help="measure it too, on one device")
    args = parser.parse_args()
    enter_namespaces([sys.executable, *sys.argv])
    done = finished_in(args.out)
    for name in args.cases:
        label = f"{args.model.stem}, {CASES[name].tokens or args.tokens} tokens, {name}"
        rounds = {it: f"{label}/{it}" for it in range(args.rounds) if f"{label}/{it}" not in done}
        if rounds:
            with tempfile.TemporaryDirectory() as logs:
                setup = Setup(program.MURMUR, args.model.resolve(), Link(), 1, pathlib.Path(logs))
                measure(name, rounds, args, setup)
    rows: dict[tuple[str, str], list[tuple[Json, Json]]] = {}
    for record in read_records(args.out):
        for system, answer in record["answers"].items():
            key = (record["trial"].rpartition("/")[0], system)
            rows.setdefault(key, []).append((answer, record["answers"]["alone"]))
    print_table(
        ["case", "system", "first word, s", "times as fast", "writing speed", "MB", "same text"],
        ([*key, *cells_of(pairs)] for key, pairs in rows.items()),
    )


if __name__ == "__main__":
    main()
