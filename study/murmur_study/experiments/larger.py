"""Do the costs that were measured with one small model hold for a larger one?"""

import dataclasses
import math

import matplotlib.pyplot as plt

from murmur_study.experiments import peers
from murmur_study.experiments.peers import ALONE, CAUTIOUS, SPECULATIVE, SPLIT, SPLIT_WIDER, TENSORS
from murmur_study.records import Records
from murmur_study.section import Section, svg
from murmur_study.weights import heads_of

LLAMA_CPP = (ALONE, SPLIT, SPLIT_WIDER, SPECULATIVE, CAUTIOUS)
VLLM = (peers.VLLM_ALONE, TENSORS)
PROMPTS = 3
TOKENS, ROUND_TRIPS_MS = 24, [0, 25.5, 150]
# Tensor parallelism waits for the network in every layer, so a token can take many seconds.
TENSOR_TOKENS, TENSOR_ROUND_TRIPS_MS = 4, [0, 5, 25.5]


def measure(study, records):
    fewer = dataclasses.replace(study, prompts=study.prompts[:PROMPTS])
    largest = study.models[-1]
    if largest.stat().st_size >= 2 * study.split.stat().st_size:
        extent = {"tokens": TOKENS, "round_trips_ms": ROUND_TRIPS_MS}
        as_given = dataclasses.replace(fewer, split=largest, peers=None, **extent)
        peers.measure(as_given, records, LLAMA_CPP)
    if study.peers and heads_of(study.split) % 2:
        even = next((model for model in study.models if heads_of(model) % 2 == 0), None)
        if even:
            extent = {"tokens": TENSOR_TOKENS, "round_trips_ms": TENSOR_ROUND_TRIPS_MS}
            peers.measure(dataclasses.replace(fewer, split=even, **extent), records, VLLM)


def show(study, records):
    section = Section(__doc__)
    if records.having(system=ALONE):
        show_llama_cpp(section, records, Records(study.out, "peers"))
    if cost := peers.cost_of(records, TENSORS):
        model = records.having(system=TENSORS)[0]["model"]
        section.findings.append(
            f"With vLLM's tensor parallelism over 2 devices, each token of {model} waits for "
            f"{cost[1]} round trips."
        )
        section.tables[f"{model}, answers of {TENSOR_TOKENS} tokens"] = peers.table(records, VLLM)
        section.notes.append(
            f"vLLM runs {model}, the smallest model whose attention heads two devices can share."
        )
    section.notes += [f"{name} did not run: {error}" for name, error in records.failures.items()]
    if not section.notes:
        section.notes.append(
            "This needs a run without --quick, and a model at least twice as large as the one that "
            "the other experiments split."
        )
    return section


def show_llama_cpp(section, records, small):
    """`small`: the records of `peers`, from which the map is made."""
    model = records.having(system=ALONE)[0]["model"]
    speeds, predicted = peers.cells(records, "tokens_per_s"), predictions(records, small)
    if predicted:
        ratios = {cell: speeds[cell].times(1 / speed) for cell, speed in predicted.items()}
        name, rtt_ms = max(ratios, key=lambda cell: abs(math.log(ratios[cell].mean)))
        section.findings.append(
            f"Where the map predicts {model} worst ({name}, {rtt_ms:g} ms), that model writes "
            f"{ratios[name, rtt_ms]} times as fast as predicted."
        )
    far = ROUND_TRIPS_MS[-1]
    if {(SPECULATIVE, far), (CAUTIOUS, far), (SPLIT_WIDER, far)} <= speeds.keys():
        section.findings.append(
            f"With {model} on 4 devices at {far} ms, speculative decoding gives "
            f"{speeds[SPECULATIVE, far] / speeds[SPLIT_WIDER, far]} times the speed, or "
            f"{speeds[CAUTIOUS, far] / speeds[SPLIT_WIDER, far]} if it guesses only when sure."
        )
    caption = f"{model}: measured speeds (points) and the map's predictions (lines)"
    section.figures[caption] = plot(speeds, predicted)
    section.tables[f"{model}, answers of {TOKENS} tokens"] = peers.table(records, LLAMA_CPP)
    section.notes.append(
        f"llama.cpp runs {model} as it was given, without conversion to 16 bits. The predictions "
        "use its speed on one device and nothing else of these measurements. The draft model is "
        "the smallest one with the same vocabulary. No device's memory is limited."
    )


def predictions(records, small):
    """Returns tokens/s by system and round-trip time, for the splits that were measured."""
    alone = peers.cost_of(records, ALONE)
    speeds = {}
    for name, rtt_ms in peers.cells(records, "tokens_per_s"):
        if alone and name in (SPLIT, SPLIT_WIDER) and (cost := peers.relative_cost(small, name)):
            work, waits = cost
            speeds[name, rtt_ms] = 1 / (work.mean * alone[0].mean + waits.mean * rtt_ms / 1000)
    return speeds


def plot(speeds, predicted):
    figure, axes = plt.subplots(figsize=(6, 3.6))
    for number, name in enumerate(LLAMA_CPP):
        at = [rtt for rtt in ROUND_TRIPS_MS if (name, rtt) in speeds]
        values, colour = [speeds[name, rtt] for rtt in at], f"C{number}"
        means, margins = [v.mean for v in values], [v.high - v.mean for v in values]
        axes.errorbar(at, means, margins, fmt="o", ms=4, color=colour, label=name)
        at = [rtt for rtt in at if (name, rtt) in predicted]
        axes.plot(at, [predicted[name, rtt] for rtt in at], color=colour)
    axes.set(xlabel="round-trip time between devices, ms", ylabel="tokens/s", ylim=(0, None))
    axes.legend(loc="upper center", bbox_to_anchor=(0.5, -0.16), ncols=2, fontsize=9)
    return svg(figure)
