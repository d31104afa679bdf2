#!/usr/bin/env python3
"""Measures each arrangement that a household is offered, beside its prediction.

    research/arrange.py FOLDER --out arrangements.jsonl
    research/arrange.py FOLDER --out split.jsonl --split smollm2-1.7b

FOLDER has the files of MODELS below as NAME.gguf, in the quants that `murmur pull` gives.
In each round, the emulated devices start with no model, and copy from a mirror of that folder.
--split instead times one model on one, two and three equal devices.
Run it as root. The same command resumes.
"""

import argparse
import hashlib
import json
import os
import pathlib
import sys
import tempfile
import time

from support.split.devices import PERIOD_US, Setup, devices
from testbed import program
from testbed.api import Api, Json, text_in
from testbed.clusters import HostCluster
from testbed.lab import Host, enter_namespaces
from testbed.links import Link
from testbed.records import append, finished_in, read_records
from testbed.statistics import figure
from testbed.tables import print_table
from testbed.waiting import LabError

MODELS = {
    "smollm2-360m": "HuggingFaceTB/SmolLM2-360M-Instruct-GGUF/smollm2-360m-instruct-q8_0.gguf",
    "smollm2-1.7b": "HuggingFaceTB/SmolLM2-1.7B-Instruct-GGUF/smollm2-1.7b-instruct-q4_k_m.gguf",
    "granite-2b": "ibm-granite/granite-3.3-2b-instruct-GGUF/granite-3.3-2b-instruct-Q4_K_M.gguf",
    "granite-8b": "ibm-granite/granite-3.3-8b-instruct-GGUF/granite-3.3-8b-instruct-Q4_K_M.gguf",
}
HOUSEHOLDS = {  # each device's cores, GB of memory, and GB that it lends
    "a desktop and a laptop": ((1.0, 12.0, 0), (1.0, 5.0, 0)),
    "a laptop and a slow board": ((1.0, 5.0, 0), (0.4, 1.6, 0)),
    "three small ones that lend": ((0.6, 1.5, 1), (0.6, 1.5, 1), (0.6, 1.5, 1)),
}
LINK = Link(5, mbit_per_s=1000)
ARRANGEMENTS = "/murmur/arrangements"
PAGE_TOKENS = 600
PATIENCE_S = 1800
HEADS = ["household", "model", "the others", "reading: predicted / measured", "writing"]


def write_mirror(models: pathlib.Path, mirror: pathlib.Path) -> None:
    """Lays the files out so that a plain web server is a hub."""
    for name, place in MODELS.items():
        repository, _, file = place.rpartition("/")
        source = (models / f"{name}.gguf").resolve()
        link = mirror / repository / "resolve" / "main" / file
        listing = mirror / "api" / "models" / repository / "revision" / "main"
        if listing.exists():
            continue
        with source.open("rb") as opened:
            digest = hashlib.file_digest(opened, "sha256").hexdigest()
        size = {"size": source.stat().st_size}
        for it in (link, listing):
            it.parent.mkdir(parents=True, exist_ok=True)
        link.symlink_to(source)
        files = [{"rfilename": file, **size, "lfs": {"sha256": digest, **size}}]
        listing.write_text(json.dumps({"sha": "main", "siblings": files}))


def timed(api: Api, model: str, text: str, tokens: int) -> Json:
    """Returns the tokens a second of reading and of writing, for a text that is not cached."""
    messages = [{"role": "system", "content": f"{time.time_ns() % 997}. Be helpful."}]
    body: Json = {"model": model, "messages": [*messages, {"role": "user", "content": text}]}
    body |= {"max_tokens": tokens, "temperature": 0, "stream": True}
    body |= {"stream_options": {"include_usage": True}}
    body |= {"chat_template_kwargs": {"enable_thinking": False}}
    usage: Json = {}
    began, times = time.monotonic(), []
    for chunk in api.chunks(body):
        usage = chunk.get("usage") or usage
        times += [time.monotonic()] * bool(text_in(chunk))
    if not times[1:]:
        raise LabError(f"cannot time this answer: {usage}")
    return {
        "reads": usage["prompt_tokens"] / (times[0] - began),
        "writes": (usage["completion_tokens"] - 1) / (times[-1] - times[0]),
    }


def speeds_of(api: Api, model: str, prompt_tokens: int, answer_tokens: int) -> Json:
    words = (program.ROOT / "LICENSE").read_text().split()[: int(0.75 * prompt_tokens)]
    page = timed(api, model, " ".join(words) + "\n\nWrite a long poem about this.", 4)
    answer = timed(api, model, "Explain why bread goes stale, and how to keep it.", answer_tokens)
    return {"reads": page["reads"], "writes": answer["writes"]}


def settled(host: Host, count: int) -> Json:
    def view() -> Json | None:
        time.sleep(2)
        status, text = host.api.request(ARRANGEMENTS)
        steps = [it["step"] for it in json.loads(text).get("progress", [])]
        if "failed" in steps:
            raise LabError(f"{status}: {text.decode()}")
        return json.loads(text) if steps == ["done"] * count else None

    return host.wait_until(view, "the arrangement", PATIENCE_S)


def wait_for_hashes(host: Host) -> None:
    """Hashing takes a core, and members read together only afterwards."""

    def are_hashed() -> bool:
        members = host.api.json("/murmur/peers")["members"]
        return all(it["weights_hash"] or not it["model"] for it in members)

    time.sleep(12)  # gossip tells of the new models
    host.wait_until(are_hashed, "the files' hashes")


def measure_household(name: str, setup: Setup, mirror: pathlib.Path, out: pathlib.Path) -> None:
    """`name` is that of the household, with "#" and the round."""
    shapes = HOUSEHOLDS[name.partition("#")[0]]
    os.environ |= {"HF_ENDPOINT": "http://127.0.0.1:8000", "MURMUR_CATALOGUE": "smollm2,granite"}
    cluster = HostCluster(setup.murmur, setup.logs)
    with devices(setup, [it[0] for it in shapes]) as lab:
        for count, (host, (_, memory, lends)) in enumerate(zip(lab.hosts, shapes, strict=True), 1):
            serve = [sys.executable, "-m", "http.server", "-b", "127.0.0.1", "-d", mirror]
            host.start(serve, setup.log(host))
            host.group.limit_memory(int(memory * 1e9))
            cluster.add(host, ["--model", "auto", "--lend", f"{lends}G"], setup.log(host))
            offers = settled(host, count)["offers"]
        first = lab.hosts[0]
        for offer in sorted(offers, key=lambda it: not it["recommended"]):
            trial = f"{name}/{offer['model']}"
            if trial in finished_in(out):
                continue
            plan = first.api.json(ARRANGEMENTS, {"model": offer["model"]})["chosen"]
            for host, (_, memory, _) in zip(lab.hosts, shapes, strict=True):
                if any(it["command"] and it["device"] == host.name for it in plan["parts"]):
                    host.api.json("/murmur/lend", {"bytes": int(memory * 1e9)})  # as its owner
            settled(first, len(shapes))
            writer = next(it for it in lab.hosts if it.name == plan["parts"][0]["device"])
            wait_for_hashes(writer)
            speeds = speeds_of(writer.api, "murmur", PAGE_TOKENS, 64)
            plan["recommended"] = offer["recommended"]
            append(out, {"trial": trial, "plan": plan, **speeds})
    append(out, {"trial": name})


def measure_split(setup: Setup, rounds: int) -> Json:
    """The three clusters take turns. A head has room for a little more than its share."""
    with devices(setup, [1] * 6) as lab:
        heads = []
        for count in (1, 2, 3):
            hosts = lab.hosts[count * (count - 1) // 2 :][:count]
            cluster = HostCluster(setup.murmur, setup.logs)
            room = f"{int(setup.model.stat().st_size * 1.6 / count / 1e6) + 100}M"
            flags = ["--model", setup.model, "--ctx", 2048, "--guesser", "off"]
            for host in hosts:
                host.group.set(setup.cores, PERIOD_US)
                own = [*flags, "--memory", room] if host is hosts[0] else ["--lend", room]
                cluster.add(host, own, setup.log(host))
            heads.append(hosts[0])
            hosts[0].wait_until(lambda: "engine ready" in heads[-1].printed(), "the model")
        plans = [it.printed().partition("plan: ")[2].partition("\n")[0] for it in heads]
        name = heads[0].api.json("/health")["model"]  # a split model refuses "local"
        speeds = [[speeds_of(it.api, name, 1500, 32) for it in heads] for _ in range(rounds)]
        return {"plans": plans, "rounds": speeds}


def ratios(record: Json) -> tuple[float, float]:
    """Returns predicted over measured speed, for reading and for writing."""
    plan = record["plan"]
    return PAGE_TOKENS / plan["page_s"] / record["reads"], plan["tokens_per_s"] / record["writes"]


def household_rows(records: list[Json]) -> list[list[str]]:
    """Returns a row for each offer, with its rounds, and a last one for all."""
    offers: dict[tuple[str, str], list[Json]] = {}
    for it in records:
        offers.setdefault((it["trial"].partition("#")[0], it["plan"]["model"]), []).append(it)
    rows = []
    for (household, model), rounds in [*offers.items(), (("all", ""), records)]:
        parts = rounds[0]["plan"]["parts"][1:] if model else []
        roles = "; ".join(", ".join(it["roles"]).replace("_", " ") or "-" for it in parts)
        figures = [figure(it, digits=2) for it in zip(*map(ratios, rounds), strict=True)]
        rows.append([household, model, roles, *figures])
    return rows


def split_rows(record: Json) -> list[list[str]]:
    def gain(index: int, key: str) -> str:
        return figure([it[index][key] / it[0][key] for it in record["rounds"]], digits=2)

    return [[record["plans"][i], gain(i, "reads"), gain(i, "writes")] for i in (1, 2)]


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("--out", type=pathlib.Path, required=True)
    parser.add_argument("--split", choices=MODELS)
    parser.add_argument("--rounds", type=int, default=3)
    args = parser.parse_args()
    enter_namespaces([sys.executable, *sys.argv])
    model, mirror = args.folder.resolve() / f"{args.split}.gguf", args.folder / "mirror"
    households = [f"{it}#{number + 1}" for number in range(args.rounds) for it in HOUSEHOLDS]
    for name in [args.split] if args.split else households:
        if name in finished_in(args.out):
            continue
        with tempfile.TemporaryDirectory() as logs:
            setup = Setup(program.MURMUR, model, LINK, 0.6, pathlib.Path(logs))
            if args.split:
                append(args.out, {"trial": name, **measure_split(setup, args.rounds)})
            else:
                write_mirror(args.folder, mirror)
                measure_household(name, setup, mirror, args.out)
    records = read_records(args.out)
    if args.split:
        rows = [row for it in records if "rounds" in it for row in split_rows(it)]
        print_table(["plan", "reads, against one device", "writes"], rows)
    else:
        print_table(HEADS, household_rows([it for it in records if "plan" in it]))


if __name__ == "__main__":
    main()
