"""What does a poor wireless link cost, with jitter, loss and a low rate?"""

import dataclasses

from murmur_study.experiments import peers
from murmur_study.section import Section, intervals, rows_of
from murmur_study.turns import ratio

RTT_MS = 25.5
POOR = {"jitter_ms": 3, "loss": 0.01, "mbit_per_s": 50}
SYSTEMS = (peers.LENT, peers.SPLIT, peers.JOINED)
PROMPTS = 4


def measure(study, records):
    if not study.is_quick:
        fewer = dataclasses.replace(study, prompts=study.prompts[:PROMPTS], round_trips_ms=[RTT_MS])
        peers.measure_in_turns(fewer, records, SYSTEMS, {peers.USUAL: study.network, "poor": POOR})


def show(study, records):
    section = Section(__doc__)
    slower = {}
    for name in SYSTEMS:
        poor, good = (records.having(system=name, link=link) for link in ("poor", peers.USUAL))
        if factor := ratio(poor, good, "answer_s", "prompt"):
            slower[name] = factor
    if slower:
        caption = "Time for an answer, relative to a good link"
        section.figures[caption] = intervals(slower, "times as long", reference=1)
        section.shown = rows_of(slower, "system", "time for an answer, relative to a good link")
        own, plain = (records.having(system=it, link="poor") for it in (peers.LENT, peers.SPLIT))
        if lead := ratio(own, plain, "tokens_per_s", "prompt"):
            section.headline = f"On the poor link, the split writes {lead} times as fast as RPC."
        section.notes.append(
            "The poor link has {mbit_per_s} Mbit/s and {jitter_ms} ms of jitter, and loses "
            "{loss:.0%} of the packets. Both have a round trip of {} ms.".format(RTT_MS, **POOR)
        )
    elif study.is_quick:
        section.notes.append("This needs a run without `--quick`.")
    return section
