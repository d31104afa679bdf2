"""The plans that are compared, and the nodes and requests that try them."""

import contextlib
import json
import pathlib
import time
from collections.abc import Iterator
from dataclasses import dataclass

from support.plans.questions import Question, final_answer
from testbed.api import Json
from testbed.servers import Server, free_port

ANSWER_TOKENS = 24
TEMPERATURE = 0.7  # of proposals; the plans choose their own
SAMPLES_ALONE = 8
PEERS_KNOWN_AFTER_S = 15

# A row's name begins with its plan. Neighbours in this list have prompts in common.
PLANS: dict[str, Json] = {
    "auto": {},
    **{
        f"moa M={layers},k={fan_out}": {"layers": layers, "fan_out": fan_out}
        for fan_out in (1, 2, 3)
        for layers in (1, 2)
    },
    "moa M=1,k=3 strongest": {"layers": 1, "fan_out": 3, "aggregator": "strongest"},
    "self-moa 4": {"samples": 4},
    "self-moa-seq 7": {"samples": 7},
}


@dataclass(frozen=True)
class Trial:
    """One request: the name of its row, the asked node, and the request's own fields."""

    row: str
    asked: str
    fields: Json


def trials_of(number: int, nodes: list[str]) -> Iterator[Trial]:
    """Yields each model alone, then each plan. The nodes take turns at being asked."""
    for node in {node.partition("-")[2]: node for node in nodes}.values():
        samples = {"n": SAMPLES_ALONE, "temperature": TEMPERATURE}
        yield Trial("alone", node, {"model": "local", **samples})
        yield Trial("greedy", node, {"model": "local", "temperature": 0})
    for row, options in PLANS.items():
        fields = {
            "model": "murmur:" + row.split()[0],
            "murmur": options | {"wait_for_all": True, "read_ahead": False, "trace": True},
        }
        yield Trial(row, nodes[number % len(nodes)], fields)


@contextlib.contextmanager
def household(files: list[pathlib.Path]) -> Iterator[dict[str, Server]]:
    """Runs one node with one thread for each model. Their names are like "1-model"."""
    named = {f"{number}-{file.stem}": file for number, file in enumerate(files, 1)}
    ports = {name: free_port() for name in named}
    with contextlib.ExitStack() as stack:
        nodes = {}
        for name, file in named.items():
            flags = ["serve", "--name", name, "--model", file, "--port", ports[name]]
            flags += ["--gpu", "off", "--threads", 1, "--ctx", 512]
            flags += ["--slots", SAMPLES_ALONE, "--layer-deadline", 86400, "--seed", 1]
            flags += [f"--peer={n}=http://127.0.0.1:{p}" for n, p in ports.items() if n != name]
            nodes[name] = stack.enter_context(Server(flags, ports[name]))
        time.sleep(PEERS_KNOWN_AFTER_S)
        yield nodes


def cost_of(reply: Json) -> Json:
    """Returns the generations of a reply, and the tokens that they read and wrote."""
    trace = reply.get("murmur")
    if trace is None:
        usage = reply["usage"]
        return {  # the engine's usage is that of the first choice
            "texts": len(reply["choices"]),
            "read": usage["prompt_tokens"],
            "written": usage["completion_tokens"],
        }
    proposals = [it for layer in trace["layers"] for it in layer["proposals"]]
    aggregations = trace["aggregations"]
    return {
        "texts": len(proposals) + len(aggregations),
        "read": trace["prompt_tokens"],
        "written": trace["completion_tokens"],
        "aggregator": aggregations[-1]["node"] if aggregations else None,
    }


def ask(node: Server, question: Question, trial: Trial, *, keep_replies: bool) -> Json:
    """Returns the record of one trial."""
    body = {
        "messages": [{"role": "user", "content": question.text}],
        "max_tokens": ANSWER_TOKENS,
        "seed": 1000 * (question.number + 1),
    }
    connection, response = node.stream(body | trial.fields)
    reply = json.load(response)
    connection.close()
    texts = [choice["message"]["content"] for choice in reply["choices"]]
    return {
        "question": question.name,
        "row": trial.row,
        "asked": trial.asked,
        "expected": question.answer,
        "answers": [final_answer(text, question) for text in texts],
        **cost_of(reply),
        **({"reply": reply} if keep_replies else {}),
    }
