"""Asks a service with OpenAI's own client, and says when the tokens came.

It runs on a host of an experiment. `python -m murmur_study.ask` takes an Order as JSON. For each
line on its standard input it asks the next prompt and prints the Answer, a line of JSON.
"""

import concurrent.futures
import dataclasses
import itertools
import json
import signal
import sys
import time

import openai


@dataclasses.dataclass(frozen=True)
class Order:
    url: str
    model: str
    prompts: list
    tokens: int  # of each answer
    body: dict = dataclasses.field(default_factory=dict)  # further members of the request
    proposers: list = dataclasses.field(default_factory=list)  # URLs, of a central MoA
    layers: int = 0  # in which those answer
    timeout_s: float = 300.0  # for each answer


@dataclasses.dataclass(frozen=True)
class Answer:
    prompt: int  # its place among the prompts
    first_token_s: float | None  # from sending the question
    total_s: float
    tokens: int
    text: str
    error: str = ""

    @property
    def tokens_per_s(self):
        """Once the first token is there; None if there is no second one."""
        if self.error or self.tokens < 2 or self.total_s <= self.first_token_s:
            return None
        return (self.tokens - 1) / (self.total_s - self.first_token_s)

    def seconds_for(self, tokens):
        """Until so many tokens are there, at this speed."""
        if self.tokens_per_s is None:
            return None
        return self.first_token_s + (tokens - 1) / self.tokens_per_s


def client_of(url, order):
    return openai.OpenAI(base_url=url, api_key="none", timeout=order.timeout_s, max_retries=0)


def text_of(chunk):
    """What the model wrote, its thoughts included: they take time like other tokens."""
    if not chunk.choices:
        return ""
    delta = chunk.choices[0].delta
    parts = ("content", "reasoning_content", "reasoning")
    return next((text for part in parts if (text := getattr(delta, part, None))), "")


def with_proposals(prompt, proposals):
    if not proposals:
        return prompt
    texts = "\n\n".join(proposals)
    return (
        f"Several assistants answered a question. Their answers:\n\n{texts}\n\nSome may be wrong. "
        f"Write one answer that is better than each of them. The question:\n\n{prompt}"
    )


def proposals_for(prompt, order):
    """What the proposers say after the last layer but one; they work at the same time."""

    def propose(url, question):
        client = client_of(url, order).with_options(timeout=order.timeout_s / 2)
        try:
            reply = client.chat.completions.create(
                model=order.model,
                messages=[{"role": "user", "content": question}],
                max_tokens=order.tokens,
                temperature=0.7,
                extra_body=order.body,
            )
        except openai.OpenAIError:
            return None  # the others' proposals will do
        return reply.choices[0].message.content

    proposals = []
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for _ in range(order.layers):
            question = with_proposals(prompt, proposals)
            texts = pool.map(propose, order.proposers, itertools.repeat(question))
            proposals = [text for text in texts if text]
    return proposals


def answer(client, order, number):
    # The client's own limit does not end a stream that only says that it is alive.
    signal.setitimer(signal.ITIMER_REAL, order.timeout_s)
    started = time.perf_counter()
    first_s, text, tokens, error = None, "", 0, ""
    try:
        prompt = order.prompts[number]
        prompt = with_proposals(prompt, proposals_for(prompt, order))
        stream = client.chat.completions.create(
            model=order.model,
            messages=[{"role": "user", "content": prompt}],
            max_tokens=order.tokens,
            temperature=0,
            stream=True,
            stream_options={"include_usage": True},
            extra_body=order.body,
        )
        for chunk in stream:
            if piece := text_of(chunk):
                first_s = first_s or time.perf_counter() - started
                text += piece
            if chunk.usage:
                tokens = chunk.usage.completion_tokens
        if first_s is None:
            error = "no text"
        elif not tokens:
            error = "the stream ended early"
    except Exception as failure:  # in a stream, the client passes on its HTTP library's errors
        error = str(failure) or type(failure).__name__
    signal.setitimer(signal.ITIMER_REAL, 0)
    return Answer(number, first_s, time.perf_counter() - started, tokens, text, error)


def give_up(*_):
    raise TimeoutError("the user gave up")


def main():
    signal.signal(signal.SIGALRM, give_up)
    order = Order(**json.loads(sys.argv[1]))
    client = client_of(order.url, order)
    for number in range(len(order.prompts)):
        if not sys.stdin.readline():
            return
        print(json.dumps(dataclasses.asdict(answer(client, order, number))), flush=True)


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C needs no traceback
    main()
