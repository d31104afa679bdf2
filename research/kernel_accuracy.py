#!/usr/bin/env python3
"""Compares the accuracy of two builds after 8,000 tokens: perplexity, and facts in a long text.

    research/kernel_accuracy.py OTHER_BUILD MODEL.gguf... --texts en=EN.txt de=DE.txt --out FILE

Each build needs `cmake --build BUILD --target murmur llama-perplexity`. A text needs 16,000 tokens.
The facts are hidden in the first text. The same command resumes.
docs/research/kernels.md has the method.
"""

import argparse
import itertools
import pathlib
import random
import re
import subprocess

from testbed import program
from testbed.api import Api, Json
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.servers import start_node
from testbed.tables import print_table
from testbed.waiting import LabError

TOKENS = 8000
FACTS = 40
WORDINGS = {
    "en": ("The code for room {} is {}.", "What is the code for room {}?"),
    "de": ("Der Code für Raum {} ist {}.", "Wie lautet der Code für Raum {}?"),
}


def with_facts(node: Api, text: str, language: str, codes: dict[int, int]) -> str:
    """Returns about TOKENS tokens of the text, with the facts evenly among its sentences."""
    facts = [WORDINGS[language][0].format(*it) for it in codes.items()]
    room = TOKENS - len(node.json("/tokenize", {"content": " ".join(facts)})["tokens"])
    tokens = node.json("/tokenize", {"content": text})["tokens"][:room]
    sentences = re.split(r"(?<=\.) ", node.json("/detokenize", {"tokens": tokens})["content"])
    for i, fact in enumerate(facts):
        sentences[i * len(sentences) // len(facts)] += " " + fact
    return " ".join(sentences)


def find_facts(node: Api, text: str, language: str) -> Json:
    chance = random.Random(1)
    codes = {it: chance.randrange(1000, 10_000) for it in chance.sample(range(100, 1000), FACTS)}
    system = {"role": "system", "content": with_facts(node, text, language, codes)}
    answers = []
    for room in codes:
        question = {"role": "user", "content": WORDINGS[language][1].format(room)}
        body = {"model": "local", "messages": [system, question], "temperature": 0}
        body |= {"max_tokens": 28, "reasoning_effort": "none"}
        answers.append(node.json("/v1/chat/completions", body)["choices"][0]["message"]["content"])
    found = [str(code) in it for code, it in zip(codes.values(), answers, strict=True)]
    return {"result": sum(found), "answers": answers}


def cache_of(node_id: int) -> list[str]:
    """Returns the flags for the cache that this node has given its engine."""
    words = subprocess.check_output(["ps", "-ww", "--ppid", str(node_id), "-o", "args="], text=True)
    return " ".join(re.findall(r"--cache-type-[kv] \S+", words)).split()


def perplexity(model: pathlib.Path, text: str, flags: list[str]) -> float:
    """It scores the second half of the first TOKENS tokens."""
    words = [program.MURMUR.with_name("llama-perplexity"), "-m", model, "-f", text, *flags]
    words += ["-c", TOKENS, "--chunks", 1, "-b", 256, "-ub", 256]
    printed = subprocess.run(list(map(str, words)), capture_output=True, text=True, check=False)
    if not (found := re.search(r"PPL = ([\d.]+)", printed.stdout + printed.stderr)):
        raise LabError(f"llama-perplexity gave no result:\n{printed.stderr[-1000:]}")
    return float(found[1])


def measure(model: pathlib.Path, text: list[str], work: str, threads: str) -> Json:
    language, file = text
    flags = ["--model", model, "--gpu", "off", "--ctx", TOKENS + 512, "--threads", threads]
    with start_node(["serve", *flags]) as node:
        cache = cache_of(node.process.pid)
        if work == "facts":
            whole = pathlib.Path(file).read_text(encoding="utf-8")
            return {"cache": cache} | find_facts(node, whole, language)
    return {"cache": cache, "result": perplexity(model, file, [*cache, "--threads", threads])}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("other", type=pathlib.Path, help="the folder of the build to compare with")
    add("models", type=pathlib.Path, nargs="+", help="GGUF files")
    add("--texts", nargs="+", required=True, metavar="LANGUAGE=FILE", help="en or de")
    add("--out", type=pathlib.Path, required=True, help="the file of raw results")
    add("--threads", default="2", help="default: 2")
    args = parser.parse_args()
    builds = {"this": program.BUILD, "other": args.other}
    texts = [it.split("=", 1) for it in args.texts]
    works = [(texts[0], "facts"), *((it, "perplexity") for it in texts)]
    rows = []
    for model, (text, work) in itertools.product(args.models, works):
        trials = {f"{model.stem}/{text[0]}/{work}/{name}": it for name, it in builds.items()}
        for trial, build in trials.items():
            if trial not in finished_in(args.out):
                say(trial)
                program.MURMUR = build / "bin" / "murmur"
                append(args.out, {"trial": trial} | measure(model, text, work, args.threads))
        results = {it["trial"]: it["result"] for it in read_records(args.out)}
        own, other = (results[it] for it in trials)
        rows.append([model.stem, text[0], work, str(other), str(own), f"{own / other - 1:+.2%}"])
    print_table(["model", "language", "measure", "the other build", "this", "change"], rows)


if __name__ == "__main__":
    main()
