"""Do the costs that were measured with one small model hold for a larger one?"""

import dataclasses
import math

import matplotlib.pyplot as plt

from murmur_study.experiments import peers
from murmur_study.experiments.peers import ALONE, CAUTIOUS, LENT, LENT_WIDER, SPLIT_WIDER, TENSORS
from murmur_study.model_files import bytes_of
from murmur_study.records import Records
from murmur_study.section import Section, svg
from murmur_study.turns import ratio
from murmur_study.weights import heads_of

LLAMA_CPP = (ALONE, LENT, LENT_WIDER, SPLIT_WIDER, CAUTIOUS)
PROMPTS = 4
TOKENS, ROUND_TRIPS_MS = 12, [5, 100]
# Tensor parallelism waits for the network in every layer, so a token can take many seconds.
TENSOR_TOKENS, TENSOR_ROUND_TRIPS_MS = 4, [0, 25.5]


def measure(study, records):
    fewer = dataclasses.replace(study, prompts=study.prompts[:PROMPTS])
    largest, networks = study.models[-1], {peers.USUAL: study.network}
    if bytes_of(largest) >= 2 * bytes_of(study.split):
        extent = {"tokens": TOKENS, "round_trips_ms": ROUND_TRIPS_MS}
        as_given = dataclasses.replace(fewer, split=largest, peers=None, **extent)
        peers.measure_in_turns(as_given, records, LLAMA_CPP, networks)
    if study.peers and not study.is_quick:
        if even := next((model for model in study.models if heads_of(model) % 2 == 0), None):
            extent = {"tokens": TENSOR_TOKENS, "round_trips_ms": TENSOR_ROUND_TRIPS_MS}
            shared = dataclasses.replace(fewer, split=even, **extent)
            peers.measure_in_turns(shared, records, [TENSORS], networks)


def show(study, records):
    section = Section(__doc__)
    if records.having(system=ALONE, error=""):
        show_llama_cpp(section, records, Records(study.out, "peers"))
    if cost := peers.cost_of(records, TENSORS):
        model = records.having(system=TENSORS)[0]["model"]
        section.findings.append(
            f"With vLLM's tensor parallelism over 2 devices, a token of {model} waits for "
            f"{cost[1]} round trips."
        )
        section.tables["Tensor parallelism"] = peers.table(records, [TENSORS])
    if not records.rows:
        section.notes.append("This needs a run without `--quick`, and a model of twice the size.")
    return section


def show_llama_cpp(section, records, small):
    """`small`: the records of `peers`, from which the map is made."""
    model = records.having(system=ALONE)[0]["model"]
    speeds, predicted = peers.cells(records, "tokens_per_s"), predictions(records, small)
    if predicted:
        ratios = {cell: speeds[cell].times(1 / speed) for cell, speed in predicted.items()}
        name, rtt_ms = max(ratios, key=lambda cell: abs(math.log(ratios[cell].mean)))
        section.findings.append(
            f"Where the map predicts {model} worst ({name}, {rtt_ms:g} ms), it writes "
            f"{ratios[name, rtt_ms]} times as fast as predicted."
        )
    near, far = ROUND_TRIPS_MS
    own, plain = (records.having(system=it, rtt_ms=near) for it in (LENT_WIDER, SPLIT_WIDER))
    if gain := ratio(own, plain, "tokens_per_s", "prompt"):
        section.findings.append(
            f"On 4 devices at {near} ms, Murmur's split writes {gain} times as fast as plain RPC."
        )
    guessed, plain = (records.having(system=it, rtt_ms=far) for it in (CAUTIOUS, SPLIT_WIDER))
    if gain := ratio(guessed, plain, "tokens_per_s", "prompt"):
        section.findings.append(
            f"At {far} ms, speculative decoding gives plain RPC {gain} times its speed."
        )
    caption = f"{model}: measured speeds (points) and the map's predictions (lines)"
    section.figures[caption] = plot(speeds, predicted)
    section.tables["Speeds of the larger model"] = peers.table(records, LLAMA_CPP)
    section.notes.append(
        f"Answers have {TOKENS} tokens. Of this model, the predictions use only its speed on one "
        "device."
    )


def predictions(records, small):
    """Returns tokens/s by system and round-trip time, for the splits that were measured."""
    alone = peers.cost_of(records, ALONE)
    speeds = {}
    for name, rtt_ms in peers.cells(records, "tokens_per_s"):
        if alone and name in (LENT, LENT_WIDER) and (cost := peers.relative_cost(small, name)):
            work, waits = cost
            speeds[name, rtt_ms] = 1 / (work.mean * alone[0].mean + waits.mean * rtt_ms / 1000)
    return speeds


def plot(speeds, predicted):
    figure, axes = plt.subplots(figsize=(6, 3.6))
    for number, name in enumerate(LLAMA_CPP):
        at = [rtt for rtt in ROUND_TRIPS_MS if (name, rtt) in speeds]
        values, colour = [speeds[name, rtt] for rtt in at], f"C{number}"
        axes.plot(at, [v.mean for v in values], "o", ms=4, color=colour, label=name)
        axes.vlines(at, [v.low for v in values], [v.high for v in values], color=colour, lw=0.8)
        at = [rtt for rtt in at if (name, rtt) in predicted]
        axes.plot(at, [predicted[name, rtt] for rtt in at], color=colour)
    axes.set(xlabel="round-trip time between devices, ms", ylabel="tokens/s", ylim=(0, None))
    axes.legend(loc="upper center", bbox_to_anchor=(0.5, -0.16), ncols=2, fontsize=9)
    return svg(figure)
