#!/usr/bin/env python3
"""A model on devices of which none can hold it, beside llama.cpp's RPC with default flags.

  research/split.py smollm2-1.7b.gguf qwen-1.5b.gguf --small-model smollm2-135m.gguf --out FOLDER

It needs root and an idle machine.

Parts:
  reference   the log-probabilities on one device without limits, with and without repacking
  two, three  equal devices: speed, bytes, the prediction, log-probabilities; two: a second start
  slow        three devices, of which the second is four times slower; the others are enough
  slow-needed the same with the limits of `three`, so that the slow one must hold some layers
  faults      with the first model: a lender is killed, stopped or cut off while an answer runs

The folder gets records.jsonl and the logs. The same command resumes, and repeats failed parts.
research/README.md has the method.
"""

import argparse
import http.client
import pathlib
import shutil
import sys
import time

from support.split import logprobs as split_logprobs
from support.split.devices import Setup, devices, household, start_engine, start_rpc
from support.split.faults import FAULTS, lose_lender
from support.split.report import print_records
from testbed.api import Json, writing_speed
from testbed.clusters import members_ready
from testbed.lab import Host, Lab, enter_namespaces
from testbed.links import Link
from testbed.program import MURMUR, ROOT
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.waiting import LabError

PARTS = ("reference", "two", "three", "slow", "slow-needed", "faults")
USUAL_PARTS = [part for part in PARTS if part != "slow-needed"]
SLOWNESS = 4
QUESTIONS = (
    "Explain to a child how a bicycle stays upright.",
    "What should I know before I plant tomatoes?",
    "How does a refrigerator keep food cold?",
    "Give me five ideas for a rainy Sunday.",
)
ROUND_TOKENS = 16  # of each answer after the first


def reference(setup: Setup, options: argparse.Namespace) -> Json:
    with Lab(1, setup.cores) as lab:
        (host,) = lab.hosts
        start_engine(setup, host, [])
        texts = split_logprobs.write(host.api, options.steps)
        host.stop()
        start_engine(setup, host, ["--no-repack"])
        return {"texts": texts, "without_repacking": split_logprobs.follow(host.api, texts)}


def answer(lab: Lab, hosts: list[Host], question: str, tokens: int) -> Json:
    """Counts all IP bytes of these hosts, so Murmur's gossip and TLS are among them."""
    marks = [lab.bytes(hosts)]
    speed = writing_speed(hosts[0].api, question, tokens, lambda: marks.append(lab.bytes(hosts)))
    whole, writing = (lab.bytes(hosts) - mark for mark in marks)
    return {"tokens": tokens, "tokens_per_s": speed, "bytes": whole, "bytes_writing": writing}


def in_turns(lab: Lab, systems: dict[str, list[Host]], options: argparse.Namespace) -> Json:
    answers: Json = {name: [] for name in systems}
    for hosts in systems.values():
        writing_speed(hosts[0].api, "Count to ten.", 3)
    for number in range(options.rounds):
        question = QUESTIONS[number % len(QUESTIONS)]
        tokens = min(ROUND_TOKENS, options.tokens) if number else options.tokens
        for name in sorted(systems, reverse=number % 2 == 1):
            answers[name].append(answer(lab, systems[name], question, tokens))
    return answers


def compare(
    setup: Setup, part: str, texts: list[split_logprobs.Text], options: argparse.Namespace
) -> Json:
    """Runs Murmur and RPC on hosts of their own, which are alike but for the memory limits."""
    has_slow = part.startswith("slow")
    cores = [setup.cores] * (2 if part == "two" else 3)
    if has_slow:
        cores[1] /= SLOWNESS  # not the last one, to which RPC also gives the output layer
    limit = setup.limit(options.limit_two if part in ("two", "slow") else options.limit_three)
    record: Json = {"cores": cores, "limit": limit, "speed_target": 1.3 if has_slow else 1}
    with devices(setup, 2 * cores) as lab:
        own, others = lab.hosts[: len(cores)], lab.hosts[len(cores) :]
        record["devices"] = [host.name for host in own]
        with household(setup, own, limit) as home:
            record["first_start"] = home.first_start(lab, is_head_last=part == "slow")
            record["plan"] = home.plan()
            start_rpc(setup, others)
            record |= in_turns(lab, {"murmur": own, "rpc": others}, options)
            for host in others:
                host.stop()
            if texts and not has_slow:
                record["logprobs"] = split_logprobs.follow(home.head.api, texts)
            if home.plan()["split"] != record["plan"]["split"]:
                raise LabError("the model moved while it was measured")
            if part == "two":
                record["second_start"] = home.second_start(lab)
    return record


def faults(setup: Setup, options: argparse.Namespace) -> Json:
    """Runs a head, two lenders of which it needs one, and a member with a small model."""
    with devices(setup, [setup.cores] * 4) as lab:
        *limited, small = lab.hosts
        with household(setup, limited, setup.limit(options.limit_two)) as home:
            home.first_start(lab, is_head_last=False)
            home.start(small, options.small_model)
            home.head.wait_until(lambda: members_ready(home.head.api) >= 2, "the small model")
            return {"losses": [lose_lender(lab, home, fault) for fault in FAULTS]}


def setting_of(options: argparse.Namespace) -> str:
    """Names the flags on which results depend; only records with the same ones are resumed."""
    return (
        f"Round trip {options.rtt_ms:g} ms, {options.mbit:g} Mbit/s, {options.cores:g} cores, "
        f"memory {options.limit_two:g} or {options.limit_three:g} of the model's size, "
        f"{options.rounds} rounds, {options.tokens} tokens, {options.steps} steps"
    )


def measure(model: pathlib.Path, part: str, options: argparse.Namespace) -> None:
    """Adds the part's record, unless it is there."""
    setting, file = setting_of(options), options.out / "records.jsonl"
    trial = f"{setting}: {model.stem}: {part}"
    if trial in finished_in(file) and not options.again:
        return
    say(f"{model.stem}: {part}")
    link = Link(rtt_ms=options.rtt_ms, mbit_per_s=options.mbit)
    setup = Setup(options.murmur, model, link, options.cores, options.out / model.stem / part)
    shutil.rmtree(setup.logs, ignore_errors=True)
    earlier = {it["trial"]: it for it in read_records(file)}
    texts = earlier.get(f"{setting}: {model.stem}: reference", {}).get("texts", [])
    began = time.monotonic()
    try:
        if part == "reference":
            record = reference(setup, options)
        elif part == "faults":
            record = faults(setup, options)
        else:
            record = compare(setup, part, texts, options)
    except (LabError, OSError, http.client.HTTPException) as error:
        record = {"error": f"{error} (logs: {setup.logs})"}
    record |= {"setting": setting, "model": model.stem, "part": part}
    record |= {"model_bytes": model.stat().st_size, "seconds": time.monotonic() - began}
    append(file, {"trial": trial, **record})
    say(f"  {record['seconds']:.0f} s {record.get('error', '')}")


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("models", nargs="*", type=pathlib.Path, help="GGUF files; with none, it prints the tables")
    add("--out", type=pathlib.Path, default=ROOT / "build" / "split", help="[build/split]")
    add("--parts", nargs="+", choices=PARTS, default=USUAL_PARTS, help="[all but slow-needed]")
    add("--again", action="store_true", help="measure these parts even if they have records")
    add("--murmur", type=pathlib.Path, default=MURMUR, help="the program [this build's]")
    add("--small-model", type=pathlib.Path, help="a real one, which continues answers in faults")
    add("--rtt-ms", type=float, default=5, help="round trip between two devices [5]")
    add("--mbit", type=float, default=1000, help="rate of each link, in Mbit/s [1000]")
    add("--cores", type=float, default=0.8, help="a device's share of the processor [0.8]")
    add("--limit-two", type=float, default=0.8, help="memory of each of two / model's size [0.8]")
    add("--limit-three", type=float, default=0.55, help="the same for each of three [0.55]")
    add("--tokens", type=int, default=64, help="of the first answer; the others have 16 [64]")
    add("--rounds", type=int, default=8, help="answers of each system [8]")
    add("--steps", type=int, default=10, help="tokens compared after each of four prompts [10]")
    options = parser.parse_args()
    numbers = ("mbit", "cores", "limit_two", "limit_three", "rounds", "steps")
    for name in numbers:
        if not getattr(options, name) > 0:
            parser.error(f"--{name.replace('_', '-')} must be above 0")
    if options.tokens < 2 or not options.rtt_ms >= 0:
        parser.error("--tokens must be at least 2, and --rtt-ms at least 0")
    if options.models and "faults" in options.parts and not options.small_model:
        parser.error("the part faults needs --small-model; give one, or choose other --parts")
    for file in [*options.models, options.murmur, options.small_model] if options.models else []:
        if file and not file.is_file():
            parser.error(f"{file} is not a file")
    return options


def main() -> None:
    options = parse_options()
    if options.models:
        try:
            enter_namespaces([sys.executable, *sys.argv])
        except LabError as error:
            sys.exit(f"error: {error}")
        options.out.mkdir(parents=True, exist_ok=True)
    for number, model in enumerate(options.models):
        for part in PARTS:
            if part in options.parts and (part != "faults" or number == 0):
                measure(model.absolute(), part, options)
    records = read_records(options.out / "records.jsonl")
    if not records:
        sys.exit(f"error: {options.out} has no records; name a model to measure")
    print_records(records)
    sys.exit(any("error" in record for record in records))


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit(130)
