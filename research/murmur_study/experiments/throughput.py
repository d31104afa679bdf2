"""Three users ask at the same time: how many tokens do the devices write for all of them?"""

import concurrent.futures
import contextlib
import dataclasses
import time

import pandas

from murmur_study.experiments import peers
from murmur_study.section import Section, intervals
from murmur_study.systems import llama_cpp, murmur_split
from murmur_study.turns import System, give_up, in_turn, mean_of_positive, ratio, side_by_side
from testbed.waiting import LabError

USERS = 3
LENT, SPLIT = "Murmur's split, 3 devices", "llama.cpp RPC, 3 devices"
PEER_TO_PEER = (peers.AUTO, peers.JOINED)  # each user asks their own device
SYSTEMS = {
    **{name: peers.SYSTEMS[name] for name in (peers.ALONE, *PEER_TO_PEER)},
    LENT: System(USERS, murmur_split.split),
    SPLIT: System(USERS, llama_cpp.split),
}


def measure(study, records):
    study = dataclasses.replace(study, slots=USERS)
    missing = {
        name: prompts
        for name in SYSTEMS
        if study.systems in name
        if (prompts := [it for it in study.prompts if not records.having(system=name, prompt=it)])
    }
    if not missing:
        return
    systems = {name: SYSTEMS[name] for name in missing}
    with side_by_side(study, systems, records.failures) as running, contextlib.ExitStack() as stack:
        users = {name: users_of(study, name, running[name], missing, stack) for name in running}
        for it in running.values():  # before the first text, from which a node learns its speed
            it.lab.connect(study.link(peers.HOME_MS))
            it.lab.slow_down()
        for number, prompt in enumerate([None, *study.prompts]):
            for name in in_turn(running, number):
                if name in records.failures or (prompt and prompt not in missing[name]):
                    continue
                try:
                    row = ask_at_once(users[name])
                except LabError as error:
                    give_up(name, running[name].lab, error, records.failures)
                    continue
                if prompt:  # the greeting only starts the clients and reads the weights
                    records.add([{"system": name, "prompt": prompt, **row}])


def users_of(study, name, running, prompts, stack):
    """Returns each user's answers: to a greeting, and to the system's `prompts`."""
    users = []
    for number in range(USERS):
        host = running.lab.hosts[number if name in PEER_TO_PEER else 0]
        asked = [f"({number}) {prompt}" for prompt in ["Hello!", *prompts[name]]]
        users.append(dataclasses.replace(running.service, host=host).ask(asked, study.tokens))
        stack.callback(users[-1].close)
    return users


def ask_at_once(users):
    """All users ask, and the time ends with the last answer."""
    began = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(USERS) as pool:
        answers = list(pool.map(next, users))
    seconds = time.monotonic() - began
    if errors := [answer.error for answer in answers if answer.error]:
        raise LabError(errors[0])
    tokens = sum(answer.tokens for answer in answers)
    return {"tokens": tokens, "seconds": seconds, "tokens_per_s": tokens / seconds}


def show(study, records):
    section = Section(__doc__)
    speeds = {
        name: mean_of_positive(row["tokens_per_s"] for row in rows)
        for name in SYSTEMS
        if (rows := records.having(system=name))
    }
    alone = records.having(system=peers.ALONE)
    for name, words in ((peers.AUTO, "With a model on each"), (LENT, "With a split model")):
        if gain := ratio(records.having(system=name), alone, "tokens_per_s", "prompt"):
            section.findings.append(f"{words}, they write {gain} times as much as one device.")
    if speeds:
        section.figures["Throughput"] = intervals(speeds, "tokens/s for all users")
        section.tables["Tokens for all users"] = pandas.DataFrame(
            {"system": name, "tokens/s": str(speed)} for name, speed in speeds.items()
        )
        section.notes.append(
            f"Every engine may batch {USERS} requests. The time includes reading the prompts."
        )
    return section
