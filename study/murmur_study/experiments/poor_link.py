"""What does a poor wireless link cost, with jitter, loss and a low rate?"""

import dataclasses

from murmur_study.experiments import peers
from murmur_study.records import Records
from murmur_study.section import Section, intervals

RTT_MS = 25.5
POOR = {"jitter_ms": 3, "loss": 0.01, "mbit_per_s": 50}
SYSTEMS = (peers.SPLIT, peers.JOINED)
PROMPTS = 3


def measure(study, records):
    """Measures the good link again right before the poor one, because a machine's speed drifts."""
    good = dataclasses.replace(study, prompts=study.prompts[:PROMPTS], round_trips_ms=[RTT_MS])
    for name in () if study.is_quick else SYSTEMS:
        peers.measure(good, Records(study.out, "good_link"), [name])
        peers.measure(dataclasses.replace(good, network=POOR), records, [name])


def show(study, records):
    section = Section(__doc__)
    poor = peers.cells(records, "answer_s")
    good = peers.cells(Records(study.out, "good_link"), "answer_s")
    slower = {cell[0]: poor[cell] / good[cell] for cell in poor if cell in good}
    if {peers.SPLIT, peers.JOINED} <= slower.keys():
        section.findings.append(
            f"On a poor link, an answer takes {slower[peers.SPLIT]} times as long with llama.cpp "
            f"RPC over 2 devices, and {slower[peers.JOINED]} times with the plan moa."
        )
    if slower:
        caption = "Time for an answer, relative to a good link with the same round-trip time"
        section.figures[caption] = intervals(slower, "times as long", reference=1)
    if poor:
        section.tables["On the poor link"] = peers.table(records, SYSTEMS)
        section.notes.append(
            "Each device's link has {mbit_per_s} Mbit/s and {jitter_ms} ms of jitter, and loses "
            "{loss:.0%} of the packets.".format(**POOR)
        )
    else:
        section.notes.append("This needs a run without --quick.")
    section.notes += [f"{name} did not run: {error}" for name, error in records.failures.items()]
    return section
