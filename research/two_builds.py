#!/usr/bin/env python3
"""How fast the engine of this build reads and writes, beside that of another build.

  research/two_builds.py OTHER_MURMUR MODEL.gguf [--rounds 10]

Both engines answer the same streamed chat request at the same time, on the same core. So a machine
whose speed drifts slows both alike. A speed is tokens for each second of the engine's processor
time, which includes the template, the tokenizer, sampling and the JSON of each token. Each round
starts both engines again, since a process keeps the memory pages that it happened to get.
A change of compiler flags should keep at least 0.98 of each speed.
"""

import argparse
import os
import pathlib
import statistics
from concurrent.futures import ThreadPoolExecutor

from testbed import program
from testbed.api import chat, text_in
from testbed.servers import Server, start_node
from testbed.statistics import estimate, figure
from testbed.tables import judged, print_table
from testbed.waiting import LabError

RATIO_MIN = 0.98
SENTENCE = "A river cuts its outer bank, and leaves the sand on its inner one. "
PROMPT = SENTENCE * 12 + "Tell a long story about that river."

Speeds = dict[str, float]


def processor_s(engine: Server) -> float:
    tasks = pathlib.Path(f"/proc/{engine.process.pid}/task").iterdir()
    return sum(int((task / "schedstat").read_text().split()[0]) for task in tasks) / 1e9


def answer(engine: Server, tokens: int) -> Speeds:
    """Returns the tokens/s up to the first token of one answer, and from there to its last."""
    exact = {
        "cache_prompt": False,
        "ignore_eos": True,
        "stream_options": {"include_usage": True},
    }
    usage: dict[str, int] = {}
    times: list[float] = []
    began = processor_s(engine)
    for chunk in engine.chunks(chat(PROMPT, tokens) | exact):
        if text_in(chunk):
            times.append(processor_s(engine))
        usage = chunk.get("usage") or usage
    if usage.get("completion_tokens") != tokens or len(times) < 2:
        raise LabError(
            f"{tokens} tokens were wanted, and the answer's usage is {usage}"
        )
    return {
        "reading": usage["prompt_tokens"] / (times[0] - began),
        "writing": (tokens - 1) / (times[-1] - times[0]),
    }


def start(murmur: pathlib.Path, model: pathlib.Path) -> Server:
    program.MURMUR = murmur
    flags = ["--model", model, "--host", "127.0.0.1", "--ctx-size", 2048, "--parallel", 1]
    return start_node(["engine", *flags, "--threads", 1, "--fixed-threads"])


def measure(options: argparse.Namespace) -> list[Speeds]:
    """Returns the speeds of this build and of the other one."""
    core = {max(os.sched_getaffinity(0))}
    with start(options.murmur, options.model) as own, start(options.other, options.model) as other:
        for engine in (own, other):
            answer(engine, 4)  # brings the weights into memory
            for task in pathlib.Path(f"/proc/{engine.process.pid}/task").iterdir():
                os.sched_setaffinity(int(task.name), core)
        with ThreadPoolExecutor(2) as both:
            return list(both.map(answer, (own, other), [options.tokens] * 2))


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("other", type=pathlib.Path, help="the program to compare with")
    parser.add_argument("model", type=pathlib.Path, help="a GGUF file")
    parser.add_argument(
        "--murmur", type=pathlib.Path, default=program.MURMUR, help="the program"
    )
    parser.add_argument("--rounds", type=int, default=10)
    parser.add_argument("--tokens", type=int, default=128, help="of each answer")
    options = parser.parse_args()

    ours, theirs = zip(*(measure(options) for _ in range(options.rounds)), strict=True)

    lines = []
    for work in ("reading", "writing"):
        own, other = (
            [speeds[work] for speeds in results] for results in (ours, theirs)
        )
        ratios = [a / b for a, b in zip(own, other, strict=True)]
        median, mean = statistics.median(ratios), estimate(ratios)
        verdict = judged(f"{median:.3f}", median >= RATIO_MIN)
        interval = f"{mean.low:.3f} .. {mean.high:.3f}"
        lines.append(
            [work, figure(own, digits=1), figure(other, digits=1), verdict, interval]
        )
    heads = [
        "tokens/s",
        "this build",
        "the other",
        "median ratio",
        "95% interval of the mean",
    ]
    print_table(heads, lines)


if __name__ == "__main__":
    main()
