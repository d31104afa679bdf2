"""Times answers about a document."""

import argparse
import contextlib
import pathlib
import time

from support.client import RefusedError
from support.documents.systems import Murmur, Setup, System, Text, cluster
from testbed.api import Json
from testbed.groups import PERIOD_US, share_of_processor
from testbed.servers import Server, start_node

WARM_UP = Text("ferry.txt", "The ferry leaves at nine. It takes bicycles, but no cars.\n")
WARM_UP_QUESTION = "When does the ferry leave?"
WARM_UP_TOKENS = 8


def read_text(path: pathlib.Path) -> Text:
    return Text(path.name, path.read_text(encoding="utf-8"))


def timed(system: System, text: Text, question: str) -> Json:
    """Returns the answer or the refusal, with the seconds that it took."""
    began = time.monotonic()
    try:
        result = system.ask(text, question)
    except RefusedError as error:
        result = {"error": str(error)}
    return result | {"seconds": round(time.monotonic() - began, 3)}


def read_all(devices: int, text: Text, options: argparse.Namespace) -> Json:
    """Returns the answers of new nodes to the first question and the second."""
    with contextlib.ExitStack() as stack:
        shares = [stack.enter_context(share_of_processor()) for _ in range(devices)]
        unused = iter(shares)

        def start(arguments: list[object]) -> Server:
            return start_node(arguments, next(unused))

        setup = Setup(options.ctx, 1, options.node_flag)
        node = stack.enter_context(cluster([options.model] * devices, setup, start=start))
        Murmur(node, "murmur:read-all", WARM_UP_TOKENS).ask(WARM_UP, options.first)
        for share in shares:
            share.set(options.cores, PERIOD_US)
        system = Murmur(node, "murmur:read-all", options.answer_tokens)
        questions = {"first": options.first, "second": options.second}
        answers = {name: timed(system, text, it) for name, it in questions.items() if it}
    for answer in answers.values():
        if "error" in answer:
            raise ValueError(answer["error"])
    return answers
