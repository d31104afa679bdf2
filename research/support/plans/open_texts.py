"""Draws the texts that the rows of the paper's table need, and keeps them in a file."""

import concurrent.futures
import pathlib
import statistics
import threading

from support.plans.open_rows import Answer, Call, Household, key_of
from testbed.api import Api, Json
from testbed.clusters import household, members_ready
from testbed.records import append, read_records
from testbed.say import say
from testbed.servers import ALL_THREADS, engine_only, start_node
from testbed.waiting import wait_until

CHAT = "/v1/chat/completions"
SLOTS = 16
CONTEXT_TOKENS = 4096
TIMED_PROMPT = "The kettle is on the stove, and the cat sleeps by the window. " * 12
TIMED_TOKENS = 16
TIMED_ROUNDS = 3


def request(prompt: str, tokens: int, **fields: object) -> Json:
    body: Json = {"messages": [{"role": "user", "content": prompt}], "max_tokens": tokens}
    return body | {"chat_template_kwargs": {"enable_thinking": False}} | fields


def text_of(reply: Json) -> Json:
    choice = reply["choices"][0]
    return {"text": choice["message"]["content"], "is_cut": choice["finish_reason"] == "length"}


class Texts:
    """A record is named by the hash of its request, so the file needs none of the prompts."""

    def __init__(self, path: pathlib.Path, files: list[pathlib.Path], tokens: int) -> None:
        self.path = path
        self.files = {it.stem: it for it in files}
        self.tokens = tokens
        self.known = {it["trial"]: it for it in read_records(path)}
        self.lock = threading.Lock()

    def keep(self, trial: str, record: Json) -> None:
        with self.lock:
            self.known[trial] = {"trial": trial} | record
            append(self.path, self.known[trial])

    def find(self, call: Call) -> Json | None:
        return self.known.get(key_of(*call, self.tokens))

    def draw(self, model: str, calls: set[Call]) -> None:
        """Calls with one seed share a question. They keep to one slot, so that its cache holds."""
        say(f"{model} writes {len(calls)} texts")
        groups = [sorted(it for it in calls if it.seed == s) for s in {it.seed for it in calls}]
        left = iter(sorted(groups, key=lambda group: -sum(len(it.prompt) for it in group)))
        flags = ["--model", self.files[model], "--threads", ALL_THREADS, "--parallel", SLOTS]
        flags += ["--kv-unified", "--ctx-size", SLOTS * CONTEXT_TOKENS // 2, "--cache-ram", 0]
        with (
            start_node(["engine", *flags, "--load-mode", "none"]) as engine,
            concurrent.futures.ThreadPoolExecutor(SLOTS) as pool,
        ):

            def work(slot: int) -> None:
                for group in left:
                    for call in group:
                        self.write(engine, slot, call)

            list(pool.map(work, range(SLOTS)))

    def write(self, engine: Api, slot: int, call: Call) -> None:
        body = request(call.prompt, self.tokens, temperature=call.temperature, seed=call.seed)
        reply = engine.json(CHAT, body | {"id_slot": slot})
        usage = reply["usage"]
        cost = {"read": usage["prompt_tokens"], "wrote": usage["completion_tokens"]}
        self.keep(key_of(*call, self.tokens), {"model": call.model} | cost | text_of(reply))

    def speed_of(self, model: str) -> Json:
        """Returns the tokens that the model reads and writes in a second, alone on this machine."""
        if (trial := f"speed of {model}") not in self.known:
            body = request(TIMED_PROMPT, TIMED_TOKENS, cache_prompt=False, ignore_eos=True)
            with engine_only(self.files[model], 1, CONTEXT_TOKENS, ALL_THREADS) as engine:
                rounds = [engine.json(CHAT, body)["timings"] for _ in range(TIMED_ROUNDS)]
            read = statistics.median(it["prompt_per_second"] for it in rounds)
            wrote = statistics.median(it["predicted_per_second"] for it in rounds)
            self.keep(trial, {"read": read, "wrote": wrote})
        return self.known[trial]

    def by_auto(self, turns: list[Household]) -> list[Answer]:
        """Asks real nodes. They share the cores here, so guesses would only slow them down."""
        trials = {key_of(it.models, it.question, it.turn, self.tokens): it for it in turns}
        if missing := [it for it in trials if it not in self.known]:
            say(f"auto answers {len(missing)} prompts")
            flags = ["--no-exam", "--guesser", "off", "--ctx", CONTEXT_TOKENS]
            devices = [["--model", self.files[it], *flags] for it in turns[0].models]
            with household(devices) as nodes:
                wait_until(lambda: min(map(members_ready, nodes)) == len(nodes), "all members")
                for trial in missing:
                    it = trials[trial]
                    body = request(it.question, self.tokens, seed=it.turn, murmur={"trace": True})
                    reply = nodes[it.turn % len(nodes)].json(CHAT, body | {"model": "murmur"})
                    self.keep(trial, text_of(reply) | {"trace": reply["murmur"]})
        return [answer_in(self.known[trial], it.question) for trial, it in trials.items()]


def answer_in(record: Json, question: str) -> Answer:
    """`auto` merges nothing: an own answer is written beside the last layer."""
    trace = record["trace"]
    *earlier, last = [it["proposals"] for it in trace["layers"]] or [[]]
    layers = [*earlier, last + trace["aggregations"]]
    steps = [
        [{"model": it["model"], "read": it["prompt_tokens"], "wrote": it["tokens"]} for it in layer]
        for layer in layers
    ]
    sent = [question + it.get("text", "") for layer in layers for it in layer if not it["own"]]
    return Answer(record["text"].strip(), record["is_cut"], steps, len("".join(sent).encode()))
