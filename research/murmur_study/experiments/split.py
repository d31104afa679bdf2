"""How does Murmur's split compare with llama.cpp's plain RPC and vLLM's pipeline?"""

import pandas

from murmur_study import abstract
from murmur_study.experiments import peers
from murmur_study.records import Records
from murmur_study.section import Section, intervals, rows_of
from murmur_study.study import Study
from murmur_study.turns import ratio

# Each split, with its own engine on one device.
SPLITS = {
    peers.LENT: peers.ALONE,
    peers.SPLIT: peers.ALONE,
    peers.PIPELINE: peers.VLLM_ALONE,
    peers.LENT_WIDER: peers.ALONE,
    peers.SPLIT_WIDER: peers.ALONE,
}
OVER_TWO = (peers.LENT, peers.SPLIT, peers.PIPELINE)


def measure(study: Study, records: Records) -> None:
    peers.measure(study, records)


def show(study: Study, records: Records) -> Section:
    section = Section(__doc__)
    rtt_ms = min(study.round_trips_ms, key=lambda each: abs(each - peers.HOME_MS))
    at_home = {name: records.having(system=name, rtt_ms=rtt_ms) for name in SPLITS}
    kept = {
        name: share
        for name, alone in SPLITS.items()
        if (share := ratio(at_home[name], records.having(system=alone), "tokens_per_s", "prompt"))
    }
    if not kept:
        return section
    unit = "tokens/s, relative to the same engine on one device"
    section.figures[f"Speed of a split at {rtt_ms:g} ms"] = intervals(kept, unit, reference=1)
    own, plain = at_home[peers.LENT], at_home[peers.SPLIT]
    speed, sent = ratio(own, plain, "tokens_per_s", "prompt"), ratio(plain, own, "bytes", "prompt")
    if peers.LENT in kept:
        section.estimates[f"{abstract.SPLIT_SPEED}{rtt_ms:g}"] = tuple(kept[peers.LENT])
    if speed and sent:
        section.estimates[abstract.RPC_BYTES] = tuple(sent)
        section.headline = (
            f"On 2 devices Murmur writes {speed} times as fast as plain RPC, which sends {sent} "
            "times the bytes."
        )
    if over_two := {it: kept[it] for it in OVER_TWO if it in kept}:
        section.shown = rows_of(over_two, "system", "speed, relative to one device")
    section.tables[f"Splits at {rtt_ms:g} ms"] = pandas.DataFrame(
        {
            "system": name,
            "speed, relative to one device": str(share),
            "kB for each token": str(peers.kilobytes_per_token(records, name)),
        }
        for name, share in kept.items()
    )
    section.notes.append(
        "The model would fit one device; `--memory` forces Murmur to split it. Plain RPC is tuned "
        "by hand: the server holds its own share of the layers, and does not poll. It still puts "
        "the output layer on a worker, which returns the scores of the whole vocabulary. vLLM is "
        "made for GPUs, so it is compared with itself. It keeps several processes busy, so a "
        "second device can make it faster."
    )
    return section
