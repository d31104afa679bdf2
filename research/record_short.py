#!/usr/bin/env python3
"""Records short answers for bench/who_knows.py, also of several members with the same model.

  bench/record_short.py QUESTIONS MODEL.gguf... [--samples N] [--seed N] > answers.jsonl

QUESTIONS is "products", "differences", or a dataset of `murmur eval`. Each MODEL is one member, so
name a file five times for five equal devices. A model draws all its samples in one batch, which is
much faster than `murmur eval --record` but gives no times.
"""
import argparse
import collections
import json
import pathlib
import random

from testbed.servers import engine_only

QUESTIONS = 300
ANSWER_TOKENS = 24
CONTEXT_TOKENS = 256
TEMPERATURE = 0.7


def product(chance):
    a, b = chance.randint(12, 99), chance.randint(3, 19)
    return f"{a} times {b}", a * b


def difference(chance):
    a, b = chance.randint(500, 999), chance.randint(100, 499)
    return f"{a} minus {b}", a - b


def questions_of(source, seed):
    make = {"products": product, "differences": difference}.get(source)
    if make is None:
        with open(source, encoding="utf-8") as lines:
            return [json.loads(line) for line in lines if line.strip()]
    chance = random.Random(seed)
    return [
        {"question": f"What is {term}? Answer with the number only.", "answer": str(value)}
        for term, value in (make(chance) for _ in range(QUESTIONS))
    ]


def samples_of(server, question, count):
    connection, response = server.stream(
        {
            "messages": [{"role": "user", "content": question}],
            "temperature": TEMPERATURE,
            "max_tokens": ANSWER_TOKENS,
            "n": count,
        }
    )
    choices = json.load(response)["choices"]
    connection.close()
    return [choice["message"]["content"] for choice in choices]


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("questions")
    parser.add_argument("models", nargs="+", type=pathlib.Path)
    parser.add_argument("--samples", type=int, default=1, help="of each member")
    parser.add_argument("--seed", type=int, default=1, help="for the random questions")
    options = parser.parse_args()
    questions = [it | {"answers": {}} for it in questions_of(options.questions, options.seed)]
    models = {}
    for file, copies in collections.Counter(options.models).items():
        names = [f"{file.stem}-{copy + 1}" for copy in range(copies)]
        with engine_only(file, copies * options.samples, CONTEXT_TOKENS) as server:
            size = json.loads(server.get("/v1/models")[1])["data"][0]["meta"]["n_params"]
            models |= {name: {"hash": file.stem, "parameters": size} for name in names}
            for question in questions:
                texts = samples_of(server, question["question"], copies * options.samples)
                question["answers"] |= {name: texts[i::copies] for i, name in enumerate(names)}
    for line in [{"models": models}, *questions]:
        print(json.dumps(line))


if __name__ == "__main__":
    main()
