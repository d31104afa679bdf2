"""What a node's engine reads and writes, taken from llama.cpp's own logs."""

import pathlib
import re
import shutil

from testbed.api import Api

TOKEN = re.compile(rb"task (\d+) \| n_gen = \d+, n_remaining = -?\d+, next token: +(\d+) ")


def answers_in(log: bytes) -> list[list[int]]:
    """Returns the tokens of each of the engine's tasks, in the order of their first ones."""
    tasks: dict[bytes, list[int]] = {}
    for task, token in TOKEN.findall(log):
        tasks.setdefault(task, []).append(int(token))
    return list(tasks.values())


class RawTexts:
    """The texts since the last begin(). A node without llama.cpp has none."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.prompts = folder / "prompts"
        self.log = folder / "engine.log"
        self.prompts.mkdir()
        self.log.touch()
        self.start = 0

    def engine_flags(self) -> list[object]:
        return ["--", "--log-prompts-dir", self.prompts, "--log-file", self.log, "--verbose"]

    def begin(self) -> None:
        self.start = self.log.stat().st_size
        for it in self.prompts.iterdir():
            it.unlink()

    def answers(self) -> list[list[int]]:
        with self.log.open("rb") as log:
            log.seek(self.start)
            return answers_in(log.read())

    def keep(self, node: Api, folder: pathlib.Path) -> list[int]:
        """Writes the prompts and answers, with their special tokens. Returns the prompts' sizes."""
        sizes = []
        for number, path in enumerate(sorted(self.prompts.iterdir()), 1):
            shutil.copy(path, folder / f"{number:02}-prompt.txt")
            text = path.read_text(encoding="utf-8", errors="replace")
            sizes.append(len(node.json("/tokenize", {"content": text})["tokens"]))
        for number, tokens in enumerate(self.answers(), 1):
            text = node.json("/detokenize", {"tokens": tokens})["content"]
            (folder / f"{number:02}-answer.txt").write_text(text, encoding="utf-8")
        return sizes
