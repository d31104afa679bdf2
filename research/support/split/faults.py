"""Takes a lender away from a split model while it writes, with a spare lender at hand."""

import concurrent.futures
import itertools
import signal
import time
from collections.abc import Callable

from support.split.devices import LOST, READY, Household
from testbed.api import Json, chat, text_in
from testbed.lab import Host, Lab
from testbed.links import Link
from testbed.waiting import LabError, wait_until

FAULTS = ("killed", "stopped", "cut off")
QUESTION = "Describe how bread is made, step by step."
TOKENS = 40
PIECES_BEFORE = 4  # the fault comes after so many pieces of the answer
PATIENCE_S = 90.0  # a request that is silent for longer hangs


def strike(lab: Lab, lender: Host, fault: str) -> None:
    if fault == "killed":
        lender.stop()
    elif fault == "stopped":
        lender.signal(signal.SIGSTOP)
    else:
        lab.connect(Link(is_up=False), [lender])


def mend(lab: Lab, home: Household, lender: Host) -> None:
    """Brings the lender back, as the next spare. It keeps the weights in its cache."""
    lender.stop()
    lab.connect(lab.link, [lender])
    home.start_lender(lender)


def read_answer(head: Host, on_piece: Callable[[float], None]) -> Json:
    """Returns the text, how it ended, and all that the node said about it."""
    text, ending, reports = "", "broke off", []
    body = chat(QUESTION, TOKENS)
    body |= {"model": "murmur", "temperature": 0, "murmur": {"trace": True}}
    try:
        for chunk in head.api.chunks(body, PATIENCE_S):
            if piece := text_in(chunk):
                text += piece
                on_piece(time.monotonic())
            if any(choice.get("finish_reason") for choice in chunk.get("choices", [])):
                ending = "finished"
            reports += [chunk[name] for name in ("murmur", "error") if name in chunk]
    except TimeoutError:
        ending = "hung"
    return {"text": text, "ending": ending, "reports": reports}


def lose_lender(lab: Lab, home: Household, fault: str) -> Json:
    """Returns the seconds from the fault until the head notices, and until it is ready again."""
    in_use = home.plan()["split"][-1]["device"]
    lender = next(host for host in home.lenders if host.name == in_use)
    losses, loads = home.count(LOST), home.count(READY)
    sent = lab.bytes()
    pieces: list[float] = []
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        answer = pool.submit(read_answer, home.head, pieces.append)
        wait_until(lambda: len(pieces) >= PIECES_BEFORE or answer.done(), "the answer")
        if answer.done():
            raise LabError(f"the answer ended before the fault: {answer.result()}")
        struck, pieces_before = time.monotonic(), len(pieces)
        strike(lab, lender, fault)
        home.head.wait_until(lambda: home.count(LOST) > losses, "the loss", PATIENCE_S)
        noticed = time.monotonic()
        home.wait_until_loaded(loads)
        replaced = time.monotonic()
    record = {
        "fault": fault,
        "noticed_s": noticed - struck,
        "replaced_s": replaced - struck,
        "bytes": lab.bytes() - sent,
        "answer": answer.result(),
        "pieces_after": len(pieces[pieces_before + 1 :]),  # one may have been on its way
        "pause_s": max(later - earlier for earlier, later in itertools.pairwise(pieces)),
        "plan": home.plan(),
    }
    mend(lab, home, lender)
    return record
