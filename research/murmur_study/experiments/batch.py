"""How much sooner do 2 and 4 devices finish a batch than one?"""

import contextlib

from murmur_study.records import Records
from murmur_study.section import Section
from murmur_study.speedup import DEVICES, speedup_section
from murmur_study.study import Study
from murmur_study.turns import in_turn
from support.batches.timing import CONTEXT, batch_lines_per_s, first_word_s
from testbed.clusters import household
from testbed.groups import PERIOD_US, share_of_processor
from testbed.say import say
from testbed.servers import Server


def start(study: Study, devices: int, stack: contextlib.ExitStack) -> Server:
    """Starts a cluster of equal devices, and returns its first node."""
    shares = [stack.enter_context(share_of_processor()) for _ in range(devices)]
    flags = ["--model", study.split, "--ctx", CONTEXT, "--threads", study.threads, "--gpu", "off"]
    nodes = stack.enter_context(household([flags] * devices, shares))
    for node, share in zip(nodes, shares, strict=True):
        first_word_s(node)  # reads the weights
        share.set(study.cores_each, PERIOD_US)
    return nodes[0]


def measure(study: Study, records: Records) -> None:
    lines, rounds = (12, 3) if study.is_quick else (24, 4)
    missing = [number for number in range(rounds) if not records.having(round=number)]
    if not missing:
        return
    with contextlib.ExitStack() as stack:
        nodes = {devices: start(study, devices, stack) for devices in DEVICES}
        for number in missing:
            speeds = {it: batch_lines_per_s(nodes[it], lines) for it in in_turn(DEVICES, number)}
            records.add(
                {"round": number, "devices": devices, "lines": lines, "speed": speed}
                for devices, speed in speeds.items()
            )
            say("  lines/s: " + ", ".join(f"{speeds[it]:.2f} on {it}" for it in DEVICES))


def show(_study: Study, records: Records) -> Section:
    section = speedup_section(__doc__, records, "a batch", "lines/s")
    if records.rows:
        section.notes.append(
            f"Equal devices label {records.rows[0]['lines']} generated reviews, as with "
            "`murmur batch`, over loopback. The time includes the upload and the last line."
        )
    return section
