"""The systems that research/documents.py compares, and the nodes on which they run."""

import contextlib
import json
import pathlib
import urllib.parse
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from support.client import complete, post
from support.documents.search import Index
from testbed.servers import Server, start_node

Json = dict[str, Any]

SCRIPT_CHUNKS = 3
# The model alone leaves this much of its context to the chat template and the question.
QUESTION_TOKENS = 160
PROMPT = "{text}\n\nAnswer the question briefly, from the text above.\nQuestion: {question}"
# Murmur reads without thoughts, so the others do too.
NO_THOUGHTS = {"chat_template_kwargs": {"enable_thinking": False}}


@dataclass(frozen=True)
class Text:
    """A document."""

    name: str
    content: str
    second: tuple[str, str] | None = None  # another file's name and content; only for Murmur


class System(Protocol):
    """A way to answer questions about documents."""

    def ask(self, text: Text, question: str) -> Json:
        """Returns the members of a record. Raises RefusedError."""


@dataclass(frozen=True)
class Setup:
    """The settings that all nodes share."""

    context: int
    threads: int
    flags: list[str]


@contextlib.contextmanager
def cluster(
    models: Sequence[pathlib.Path | str],
    setup: Setup,
    reranker: pathlib.Path | None = None,
    start: Callable[[list[object]], Server] = start_node,
) -> Iterator[Server]:
    """Starts a node with an empty cache for each model or URL, and yields that of the first."""
    with contextlib.ExitStack() as stack:

        def node(number: int, own_flags: list[str]) -> Server:
            model = models[number]
            engine = "--script" if str(model).endswith(".json") else "--model"
            engine = "--engine" if isinstance(model, str) else engine
            flags: list[object] = ["serve", "--name", f"n{number}", engine, model]
            flags += ["--ctx", setup.context, "--seed", 1]
            flags += ["--layer-deadline", 86400, "--drain-time", 1]
            if engine == "--model":
                flags += ["--gpu", "off", "--threads", setup.threads]
            started: Server = stack.enter_context(start([*flags, *own_flags, *setup.flags]))
            return started

        peers = [
            f"--peer=n{number}=http://127.0.0.1:{node(number, []).port}"
            for number in range(1, len(models))
        ]
        yield node(0, peers + ([f"--reranker={reranker}"] if reranker else []))


class Alone:
    """One model reads the beginning of the document. All questions share that beginning."""

    def __init__(self, node: Server, answer_tokens: int) -> None:
        context = json.loads(node.get("/health")[1])["context_tokens"]  # may be below --ctx
        self.node = node
        self.fields = {"model": "local", "max_tokens": answer_tokens, **NO_THOUGHTS}
        self.room = context - answer_tokens - QUESTION_TOKENS
        self.beginnings: dict[Text, str] = {}

    def beginning(self, content: str) -> str:
        """Returns as much of the text as fits, by the model's tokenizer."""
        while len(content.encode()) > self.room:  # a token has at least a byte
            body = json.dumps({"content": content}).encode()
            tokens = len(post(self.node, "/tokenize", body)["tokens"])
            if tokens <= self.room:
                return content
            # Steps of at most a half keep an uneven density of tokens from cutting too much.
            content = content[: int(len(content) * max(0.5, self.room / tokens))]
        return content

    def ask(self, text: Text, question: str) -> Json:
        if text not in self.beginnings:
            self.beginnings[text] = self.beginning(text.content[: 16 * self.room])
        prompt = PROMPT.format(text=self.beginnings[text], question=question)
        return complete(self.node, prompt, self.fields)


class Script:
    """BM25 ranks the chunks, and one model reads the best three."""

    def __init__(self, node: Server, answer_tokens: int) -> None:
        self.node = node
        self.fields = {"model": "local", "max_tokens": answer_tokens, **NO_THOUGHTS}
        self.indexes: dict[Text, Index] = {}

    def ask(self, text: Text, question: str) -> Json:
        if text not in self.indexes:
            self.indexes[text] = Index(text.content)
        chunks = "\n\n".join(self.indexes[text].best(question, SCRIPT_CHUNKS))
        return complete(self.node, PROMPT.format(text=chunks, question=question), self.fields)


class Murmur:
    """A cluster reads the uploaded document."""

    def __init__(self, node: Server, model: str, answer_tokens: int) -> None:
        self.node = node
        self.options: Json = {"sources": "apart", "trace": True}
        self.fields = {"model": model, "max_tokens": answer_tokens, "murmur": self.options}

    def ask(self, text: Text, question: str) -> Json:
        # A node recognises a document that it has, and may have dropped one that it had.
        content: list[Json] = []
        for name, body in filter(None, [(text.name, text.content), text.second]):
            target = "/murmur/documents?name=" + urllib.parse.quote(name, safe="")
            stored = post(self.node, target, body.encode(), "text/plain")
            content.append({"type": "file", "file": {"file_id": stored["id"], "filename": name}})
        content.append({"type": "text", "text": question})
        return complete(self.node, content, self.fields)
