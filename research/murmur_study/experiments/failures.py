"""A device fails while a user on another one asks: how many answers come, and how much later?"""

import contextlib
import dataclasses
import itertools
import random
import signal
import threading
import time

import pandas

from murmur_study.experiments import peers
from murmur_study.section import Section, intervals
from murmur_study.turns import in_turn
from testbed.lab import Lab
from testbed.links import Link
from testbed.say import say
from testbed.statistics import estimate, share
from testbed.waiting import LabError

LASTS_S = 10.0  # until a device that comes back is there again
RECOVERY_S = 5.0  # from then until the next question
RTT_MS = 5.0
TOKENS = 16  # at most
SYSTEMS = (peers.SPLIT, peers.CENTRAL, peers.JOINED)
CALM = "none"  # the fault in the records of undisturbed answers
CURRENT, NEXT = "current", "next"  # the two questions of a trial


def die(lab, host):
    """Without a word, as when its battery is empty."""
    lab.connect(Link(is_up=False), [host])
    host.stop()


def come_back(lab, host):
    host.start_again()
    lab.connect(lab.link, [host])


FAULTS = {  # what happens at first, and what after LASTS_S
    "stalls": (
        lambda lab, host: host.signal(signal.SIGSTOP),
        lambda lab, host: host.signal(signal.SIGCONT),
    ),
    "slows down ten times": (
        lambda lab, host: host.group.set(lab.cores_each / 10),
        lambda lab, host: host.group.set(lab.cores_each),
    ),
    "dies and comes back": (die, come_back),
    "dies": (die,),
}


def rounds(study):
    """Returns the faults of each round. The intervals of 10 in 10 and of 0 in 10 are far apart."""
    return [["dies"]] * 2 if study.is_quick else [list(FAULTS)] * 3 + [["dies"]] * 7


def measure(study, records):
    study = dataclasses.replace(study, tokens=min(TOKENS, study.tokens))
    for number, faults in enumerate(rounds(study)):
        for name in in_turn(SYSTEMS, number):
            if study.systems not in name or name in records.failures:
                continue
            trials = [{"system": name, "fault": fault, "trial": number} for fault in faults]
            try:
                while missing := [trial for trial in trials if not records.having(**trial)]:
                    run_until_broken(study, records, name, missing)
            except LabError as error:
                say(f"  {name}: {error}")
                records.failures[name] = str(error)


def run_until_broken(study, records, name, trials):
    """Starts the system and runs trials, until one of them kills a device or costs an answer."""
    prompts = itertools.islice(itertools.cycle(study.prompts), trials[0]["trial"], None)
    questions = [f"({n}) {prompt}" for n, prompt in zip(range(20), prompts)]
    system = peers.SYSTEMS[name]
    with Lab(system.devices, study.cores_each, study.seed) as lab, system.start(study, lab) as it:
        if not lab.has_shares():
            raise LabError("only root can give each device a share of the processor")
        lab.connect(study.link(RTT_MS))
        lab.slow_down()
        if not records.having(system=name, fault=CALM):
            _, *undisturbed = it.ask(["Hello!", *study.prompts[:2]], study.tokens)
            records.add([calm(name, answer) for answer in undisturbed])
        usual_s = usual_seconds(records, name)
        with contextlib.closing(it.ask(questions, study.tokens, LASTS_S + 3 * usual_s)) as answers:
            calm(name, next(answers))  # starts the client and reads the weights
            if len(trials) > 1:  # the time that a fault costs is measured against its own round
                records.add([calm(name, next(answers)) | {"trial": trials[0]["trial"]}])
            for trial in trials:
                begins_s = usual_s * random.Random(f"{study.seed} {trial}").uniform(0.05, 0.3)
                rows = disturb(lab, answers, trial["fault"], begins_s)
                records.add([trial | row for row in rows])
                came = sum(not row["error"] for row in rows)
                say(f"  {name}, a device {trial['fault']}: {came} of {len(rows)} answers")
                if came < len(rows) or FAULTS[trial["fault"]][0] is die:
                    return


def calm(name, answer):
    if answer.error:
        raise LabError(f"it fails without any fault: {answer.error}")
    return {"system": name, "fault": CALM, "total_s": answer.total_s, "error": ""}


def usual_seconds(records, name, **trial):
    """Returns the time of an undisturbed answer: in this trial's round, or else in all."""
    own, rows = (records.having(system=name, fault=CALM, **more) for more in (trial, {}))
    return estimate(row["total_s"] for row in own or rows).mean


def disturb(lab, answers, fault, begins_s):
    """Asks one question during which the fault begins, and one more if a device has come back."""
    timers = [
        threading.Timer(at_s, act, [lab, lab.hosts[1]])
        for at_s, act in zip((begins_s, begins_s + LASTS_S), FAULTS[fault], strict=False)
    ]
    next_at = time.monotonic() + begins_s + LASTS_S + RECOVERY_S
    for timer in timers:
        timer.start()
    try:
        asked = {CURRENT: next(answers)}
    finally:
        for timer in timers:
            timer.join()
    if come_back in FAULTS[fault]:
        time.sleep(max(0, next_at - time.monotonic()))
        asked[NEXT] = next(answers)
    return [
        {"question": question, "total_s": answer.total_s, "error": answer.error}
        for question, answer in asked.items()
    ]


# --- The report ----------------------------------------------------------------------------------


def show(study, records):
    section = Section(__doc__)
    deaths = {
        name: [not row["error"] for row in rows if FAULTS[row["fault"]][0] is die]
        for name in SYSTEMS
        if (rows := records.having(system=name, question=CURRENT))
    }
    survive = {name: share(sum(it), len(it)).times(100) for name, it in deaths.items() if it}
    if not survive:
        return section
    section.figures["Answers that survive a device's death"] = intervals(survive, "% of answers")
    if {peers.JOINED, peers.SPLIT} <= survive.keys():
        section.headline = (
            f"With moa, {survive[peers.JOINED]}% of the answers survive another device's death; "
            f"with plain RPC, {survive[peers.SPLIT]}%."
        )
    section.shown = [["system", "seconds that a death costs"]]
    for name in survive:
        if late_s := delays_s(records, records.having(system=name, fault="dies", error="")):
            section.shown.append([name, str(estimate(late_s))])
    section.tables["Answers and lost time for each fault"] = table(records, deaths)
    section.notes.append(
        f"Each system meets {min(len(deaths[name]) for name in survive)} deaths, early in an "
        f"answer. The user waits {LASTS_S:g} s plus three times the usual time. The user's own "
        "device never fails, and nobody restarts its programs. The central script gives up on a "
        "device after half of that time. `research/split.py` measures the faults of Murmur's split."
    )
    return section


def delays_s(records, rows):
    """Returns how much later than usual these answers came."""
    return [it["total_s"] - usual_seconds(records, it["system"], trial=it["trial"]) for it in rows]


def table(records, names):
    rows = []
    for name, fault, question in itertools.product(names, FAULTS, (CURRENT, NEXT)):
        if asked := records.having(system=name, fault=fault, question=question):
            late_s = delays_s(records, [row for row in asked if not row["error"]])
            rows.append(
                {
                    "system": name,
                    "a device": fault,
                    "question": question,
                    "answers": f"{len(late_s)} of {len(asked)}",
                    "seconds lost": str(estimate(late_s)) if late_s else "",
                }
            )
    return pandas.DataFrame(rows)
