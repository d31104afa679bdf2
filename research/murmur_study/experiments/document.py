"""How much sooner do 2 and 4 devices summarise a long document than one?"""

import argparse
import random

from murmur_study.records import Records
from murmur_study.section import Section
from murmur_study.speedup import DEVICES, speedup_section
from murmur_study.study import Study
from murmur_study.turns import in_turn
from support.documents.systems import Text
from support.documents.timing import read_all
from testbed.say import say

ANSWER_TOKENS = 32
PEOPLE = ("The keeper", "Her brother", "A visitor", "The postman", "An engineer", "The cook")
DEEDS = ("repaired", "painted", "measured", "cleaned", "replaced", "inspected")
THINGS = ("the great lamp", "the north stairs", "the rain barrel", "the small boat", "the fog bell")
ENDS = ("before the storm came", "while the tide was out", "after a long night", "in thick fog")


def logbook(days: int, seed: int) -> Text:
    """Returns a generated document with a paragraph for each day."""
    chance = random.Random(seed)

    def sentence() -> str:
        return " ".join(chance.choice(words) for words in (PEOPLE, DEEDS, THINGS, ENDS)) + "."

    entries = (f"Day {day + 1}. {' '.join(sentence() for _ in range(4))}" for day in range(days))
    return Text("logbook.txt", "\n\n".join(entries) + "\n")


def measure(study: Study, records: Records) -> None:
    """Each summary gets new nodes, so no cache knows the document."""
    days, rounds = (50, 2) if study.is_quick else (100, 3)
    text = logbook(days, study.seed)
    words = len(text.content.split())
    options = argparse.Namespace(
        model=study.split,
        ctx=4096,
        node_flag=[],
        cores=min(1, study.cores_each),
        answer_tokens=ANSWER_TOKENS,
        first="Summarise the document.",
        second="",
    )
    for number in range(rounds):
        if records.having(round=number):
            continue
        rows = []
        for devices in in_turn(DEVICES, number):
            answer = read_all(devices, text, options)["first"]
            row = {"round": number, "devices": devices, "words": words, **answer}
            rows.append(row | {"speed": words / answer["seconds"]})
            say(f"  {devices} devices: {answer['seconds']:.1f} s")
        records.add(rows)


def show(_study: Study, records: Records) -> Section:
    section = speedup_section(__doc__, records, "a summary", "words/s")
    if records.rows:
        section.notes.append(
            f"The devices read a generated logbook of {records.rows[0]['words']:,} words, as with "
            "`murmur ask --file`, over loopback. One of them writes the answer alone, which bounds "
            "the gain. The summary is not graded. Devices can also share the reading of one "
            "prompt: [Waiting](../waiting.md) has its times and bytes."
        )
    return section
