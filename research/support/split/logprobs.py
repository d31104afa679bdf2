"""Compares the log-probabilities of two engines along one sequence of tokens."""

from collections.abc import Iterator, Sequence
from typing import TypedDict

from testbed.api import Api

PROMPTS = (
    ("English", "Why do rivers bend?"),
    ("English", "Write a Python function that reverses a list."),
    ("Chinese", "为什么天空是蓝色的？"),
    ("Chinese", "請說明如何煮飯。"),
)
LISTED = 20  # tokens at each step

Step = list[tuple[int, float]]  # the likeliest tokens with their log-probabilities, best first


class Text(TypedDict):
    """A prompt and its greedy continuation, whose tokens lead the steps."""

    language: str
    prompt: list[int]
    steps: list[Step]


def tokens_of(api: Api, text: str) -> list[int]:
    return list(api.json("/tokenize", {"content": text, "parse_special": True})["tokens"])


def step_after(api: Api, tokens: Sequence[int]) -> Step:
    # The server reports nothing for a token that ends inside a character. The bias makes it write
    # a letter instead, and does not change the reported probabilities.
    letter = tokens_of(api, "a")[0]
    body = {"prompt": tokens, "n_predict": 1, "temperature": 0, "n_probs": LISTED}
    reply = api.json("/completion", body | {"cache_prompt": True, "logit_bias": [[letter, 100]]})
    return [
        (it["id"], it["logprob"]) for it in reply["completion_probabilities"][0]["top_logprobs"]
    ]


def write(api: Api, count: int) -> list[Text]:
    """Continues each prompt greedily by `count` tokens."""
    texts = []
    for language, question in PROMPTS:
        chat = api.json("/apply-template", {"messages": [{"role": "user", "content": question}]})
        prompt = tokens_of(api, chat["prompt"])
        steps: list[Step] = []
        for _ in range(count):
            steps.append(step_after(api, [*prompt, *(step[0][0] for step in steps)]))
        texts.append(Text(language=language, prompt=prompt, steps=steps))
    return texts


def follow(api: Api, texts: Sequence[Text]) -> list[list[Step]]:
    """Returns this engine's steps along the texts, also where it would choose other tokens."""

    def steps_along(text: Text) -> Iterator[Step]:
        written = [step[0][0] for step in text["steps"]]
        for count in range(len(written)):
            yield step_after(api, [*text["prompt"], *written[:count]])

    return [list(steps_along(text)) for text in texts]


def differences(texts: Sequence[Text], others: Sequence[Sequence[Step]]) -> list[float]:
    """Returns by how much the other engine differs for each written token, in nats. A token that
    it does not list counts as its last listed one."""
    return [
        abs(own[0][1] - dict(other).get(own[0][0], other[-1][1]))
        for text, steps in zip(texts, others, strict=True)
        for own, other in zip(text["steps"], steps, strict=True)
    ]
