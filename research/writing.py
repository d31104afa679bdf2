#!/usr/bin/env python3
"""Measures how much faster a model writes with guesses, through real nodes.

    research/writing.py WRITER.gguf GUESSER.gguf --out writing.jsonl
    research/writing.py WRITER.gguf GUESSER.gguf --out writing.jsonl --own --cases one-device
    research/writing.py WRITER.gguf GUESSER.gguf --out writing.jsonl --cases near --rpc layer

The cases take turns on the same emulated devices. Run it as root. The same command resumes.
docs/research/writing.md has the method.
"""

import argparse
import dataclasses
import pathlib
import sys
import tempfile
import time

from support.split.devices import PERIOD_US, Setup, devices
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
from waiting import CONTEXT_TOKENS, LOAD_TIMEOUT_S, RPC_MODES, contract, start_ollama, start_rpc

PROMPTS = {
    "tune": (
        "Explain how a heat pump warms a house in winter.",
        "Warum gibt es Ebbe und Flut? Erkläre es ausführlich.",
    ),
    "prose": (
        "Explain why bread goes stale, and how to keep it fresh.",
        "Schreibe meinem Vermieter einen Brief: Die Heizung ist seit Tagen kaputt.",
        "Plan a rainy weekend at home for a family with small children.",
        "Erkläre ausführlich, wie eine Impfung wirkt.",
        "Write a short story about a lighthouse keeper who loses her key.",
        "Worauf sollte ich beim Kauf eines gebrauchten Fahrrads achten?",
        "Describe the causes of the French Revolution.",
        "Gib mir ein Rezept für eine Kartoffelsuppe.",
        "Compare renting a flat with buying one.",
        "Schreibe eine Rede zum Abschied einer Kollegin, die in Rente geht.",
        "Write a Python function that merges overlapping intervals, and explain it.",
        "Beschreibe, wie aus einer Raupe ein Schmetterling wird.",
    ),
    "edits": (
        "Correct the spelling, and give only the text:\n\nDear neighbours, next Saturday we will "
        "clear out the shared celler and paint the stairs. Please label everything that you want "
        "to keep, because the rest goes to the recycling yard on Monday. We have borrowed a "
        "trailer, but we still need two ladders and some old sheets. Work begins after breakfast, "
        "and there will be soup in the garden for everyone who helps. If it rains, we will "
        "definately move the painting to the following week.",
        "Korrigiere die Rechtschreibung, und gib nur den Text aus:\n\nLiebe Eltern, am Freitag "
        "fährt die Klasse mit dem Zug in den Tierpark. Bitte geben Sie Ihrem Kind eine Regenjacke "
        "und etwas zu trinken mit. Wir treffen uns pünktlich vor dem Banhof und sind am Nachmittag "
        "wieder zurück. Wer sein Kind nicht selbst abholen kann, sagt bitte vorher im Sekretariat "
        "Bescheid. Den Eintritt bezahlt der Förderverein.",
        "Rename `d` to `totals`, and give only the code:\n\ndef spending(path):\n    d = {}\n"
        "    with open(path, newline='', encoding='utf-8') as file:\n"
        "        for row in csv.DictReader(file, delimiter=';'):\n"
        "            if not row['amount'] or row['state'] == 'cancelled':\n"
        "                continue\n"
        "            amount = decimal.Decimal(row['amount'].replace(',', '.'))\n"
        "            d[row['shop']] = d.get(row['shop'], 0) + amount\n"
        "    return sorted(d.items(), key=lambda item: item[1], reverse=True)",
    ),
}
NEAR = Link(5, mbit_per_s=100)
FAR = Link(25, jitter_ms=3, loss=0.005, mbit_per_s=100)  # a packet passes two such links


@dataclasses.dataclass(frozen=True)
class Case:
    model: str = "murmur"
    link: Link = NEAR
    helper_cores: float = 1
    is_greedy: bool = True
    is_busy: bool = False
    guesses: bool = True
    has_trace: bool = True  # only then may the helper give a second opinion
    right: float = 0  # the share of a scripted guesser's token in the answer
    before: tuple[Json, ...] = ()  # the chat's earlier messages


PLAIN = "without guesses"
CASES = {
    "near": Case(),
    "default-temperature": Case(is_greedy=False),
    "far": Case(link=FAR),
    "half-as-fast": Case(helper_cores=0.5),
    "busy": Case(is_busy=True),
    "no-opinion": Case(has_trace=False),
    "one-device": Case("local"),
}


def request(case: Case, text: str, tokens: int) -> Json:
    messages = [*case.before, {"role": "user", "content": text}]
    body: Json = {"model": case.model, "messages": messages}
    body |= {"max_tokens": tokens, "stream": True, "stream_options": {"include_usage": True}}
    body |= {"temperature": 0} if case.is_greedy else {}
    if case.right:  # XTC takes away the likelier of the two tokens by chance
        body |= {"logit_bias": [["a", 100], ["b", 60]], "top_k": 2, "top_p": 1, "min_p": 0}
        body |= {"xtc_probability": 1 - case.right, "xtc_threshold": 0, "seed": len(text)}
    body |= {"murmur": {"trace": case.has_trace}} if case.model == "murmur" else {}
    # The engine checks no guesses for such a request, and without logprobs it changes nothing else.
    body |= {} if case.guesses else {"post_sampling_probs": True}
    return body | {"chat_template_kwargs": {"enable_thinking": False}}


def ask(lab: Lab, api: Api, case: Case, text: str, tokens: int) -> Json:
    helper = lab.hosts[1]
    lab.connect(case.link)
    helper.group.set(case.helper_cores, PERIOD_US)
    endless = request(Case("local"), "Go on.", CONTEXT_TOKENS) | {"ignore_eos": True}
    owner = helper.api.stream(endless) if case.is_busy else ()
    sent, written, times = lab.bytes(), "", []
    ends: Json = {}
    for chunk in api.chunks(request(case, text, tokens), LOAD_TIMEOUT_S):
        ends |= {key: value for key, value in chunk.items() if value}
        if piece := text_in(chunk):
            times.append(time.monotonic())
            written += piece
    for it in owner:
        it.close()
    if not times[1:] or (not case.guesses and "draft_n" in ends["timings"]):
        raise LabError(f"cannot time this answer: {ends}")
    return {
        "tokens_per_s": (ends["usage"]["completion_tokens"] - 1) / (times[-1] - times[0]),
        "bytes_per_token": (lab.bytes() - sent) / ends["usage"]["completion_tokens"],
        "help": [it["text"] for it in ends.get("murmur", {}).get("checks", [])],
        "text": written,
        "prompt_tokens": ends["usage"]["prompt_tokens"],
    }


def start_with_draft(setup: Setup, lab: Lab, guesser: pathlib.Path) -> Api:
    host = lab.hosts[0]
    api = Api(host.api.port - 1, host.connect)
    words = [setup.murmur, "engine", "--model", setup.model, "--port", api.port, "--threads", 1]
    words += ["--ctx-size", CONTEXT_TOKENS, "--parallel", 1, "--model-draft", guesser]
    words += ["--load-mode", "none"]  # as a node does
    host.start([*words, "--spec-type", "draft-simple", "--spec-draft-n-max", 3], setup.log(host))
    host.wait_until(api.is_ready, "llama.cpp's server", LOAD_TIMEOUT_S)
    return api


def start_systems(args: argparse.Namespace, setup: Setup, lab: Lab) -> dict[str, tuple[Api, Case]]:
    writer, helper = lab.hosts
    guesser = args.guesser.resolve()
    cluster = HostCluster(setup.murmur, setup.logs)
    flags = ["--threads", 1, "--ctx", CONTEXT_TOKENS, "--no-exam", "--log-level", "debug"]
    own = ["--guesser", guesser] if args.own else []
    half = f"{int(0.55 * setup.model.stat().st_size / 2**20) + 700}M"  # with context and buffers
    own += ["--memory", half] if args.split else []
    own += ["--engine-arg=--no-text-guesses"] if args.right else []
    lends = ["--lend", half] if args.split else []
    cluster.add(writer, ["--model", setup.model, *flags, *own], setup.log(writer))
    cluster.add(helper, ["--model", guesser, *flags, *lends], setup.log(helper))
    writer.wait_until(lambda: members_ready(writer.api) == len(lab.hosts), "both", LOAD_TIMEOUT_S)
    alone = writer.api.json("/health")["model"]  # a split model refuses "local"
    systems = {PLAIN: (writer.api, Case(alone, FAR if args.split else NEAR, guesses=False))}
    systems |= {it: (writer.api, CASES[it]) for it in args.cases}
    if args.draft:
        systems["llama.cpp's draft"] = (start_with_draft(setup, lab, guesser), Case("any"))
    for mode in args.rpc:
        systems[f"llama.cpp RPC by {mode}s"] = (start_rpc(setup, lab, mode), Case("any"))
    if args.ollama:
        systems["Ollama"] = (start_ollama(setup, lab, args.ollama), Case("same"))
    earlier = (
        {"role": "user", "content": contract(writer.api, args.chat, 1)},
        {"role": "assistant", "content": "It sets the rent and the rules for each room."},
    )
    before = earlier if args.chat else ()
    return {
        name: (api, dataclasses.replace(case, right=args.right, before=before))
        for name, (api, case) in systems.items()
    }


def measure(trials: dict[str, str], args: argparse.Namespace, setup: Setup) -> None:
    with devices(setup, (1, 1)) as lab:
        systems = start_systems(args, setup, lab)
        together = Case(before=systems[PLAIN][1].before)
        for number, (trial, text) in enumerate(trials.items()):
            # So every answer starts from the same cache, and rounds alike. The helper reads too.
            list(lab.hosts[0].api.chunks(request(together, text, 8), LOAD_TIMEOUT_S))
            answers = {}
            for name in list(systems)[:: -1 if number % 2 else 1]:
                is_steady = name.startswith((PLAIN, "Ollama", "llama.cpp RPC"))
                tokens = args.plain_tokens if is_steady else args.tokens
                it = answers[name] = ask(lab, *systems[name], text, tokens)
                say(f"{trial}, {name}: {it['tokens_per_s']:.2f} tokens/s {it['help']}")
            append(args.out, {"trial": trial, "answers": answers})
        say("\n".join(it for it in lab.hosts[0].printed().splitlines() if "guessing" in it))


def cells_of(pairs: list[tuple[Json, Json]]) -> list[str]:
    """Each pair has a case's answer, and the one without guesses to the same prompt."""
    same = sum(it["text"].startswith(plain["text"]) for it, plain in pairs)
    return [
        figure([it["tokens_per_s"] for it, _ in pairs], digits=2),
        figure([it["tokens_per_s"] / plain["tokens_per_s"] for it, plain in pairs], digits=2),
        figure([it["bytes_per_token"] / 1e3 for it, _ in pairs], digits=1),
        f"{same} of {len(pairs)}",
    ]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("writer", type=pathlib.Path, help="a GGUF file")
    add("guesser", type=pathlib.Path, help="the second device's")
    add("--out", type=pathlib.Path, required=True, help="the file of raw results")
    add("--cases", nargs="*", choices=CASES, default=CASES, help="default: all")
    add("--prompts", choices=PROMPTS, default="prose", help="default: prose")
    add("--count", type=int, help="of prompts; default: all")
    add("--tokens", type=int, default=128, help="of an answer; default: 128")
    add("--plain-tokens", type=int, default=128, help="of one without guesses; default: 128")
    add("--chat", type=int, default=0, metavar="TOKENS", help="before each prompt; at most 3700")
    add("--own", action="store_true", help="load the guesser on the writer's device too")
    add("--split", action="store_true", help="split the writer over both, for --cases far")
    add("--draft", action="store_true", help="measure llama.cpp's own speculation too")
    add("--rpc", nargs="+", choices=RPC_MODES, default=[], help="measure llama.cpp's RPC too")
    add("--ollama", metavar="PROGRAM", help="measure it too, on one device")
    add("--right", type=float, default=0, metavar="SHARE", help="see scripted_guesser.py")
    add("--label", default="", help="keeps this run apart from others in the file")
    args = parser.parse_args()
    enter_namespaces([sys.executable, *sys.argv])
    label = f"{args.writer.stem}, {'own ' * args.own}{args.guesser.stem}, {args.prompts}"
    label += ", split" * args.split + (args.label and f", {args.label}")
    label += f", after {args.chat} tokens" * bool(args.chat)
    label += f", right {args.right}" * bool(args.right)
    prompts = enumerate(PROMPTS[args.prompts][: args.count])
    done = finished_in(args.out)
    if trials := {f"{label}/{i}": text for i, text in prompts if f"{label}/{i}" not in done}:
        with tempfile.TemporaryDirectory() as logs:
            setup = Setup(program.MURMUR, args.writer.resolve(), Link(), 1, pathlib.Path(logs))
            measure(trials, args, setup)
    rows: dict[tuple[str, str], list[tuple[Json, Json]]] = {}
    for record in read_records(args.out):
        for name, answer in record["answers"].items():
            key = (record["trial"].rpartition("/")[0], name)
            rows.setdefault(key, []).append((answer, record["answers"][PLAIN]))
    print_table(
        ["models", "case", "tokens/s", "times as fast", "kB a token", "same text"],
        ([*key, *cells_of(pairs)] for key, pairs in rows.items()),
    )


if __name__ == "__main__":
    main()
