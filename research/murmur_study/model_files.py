"""GGUF files: which of them are models that write text, and which belong to one model."""

import contextlib
import mmap
import pathlib
import re
import struct
import tempfile
from collections.abc import Iterator, Sequence
from typing import Any

from testbed.say import say

PART = re.compile(r"(.*)-(\d{5})-of-(\d{5})\.gguf")
# GGUF's types of values, by their numbers. The others have a fixed size, and a format of `struct`.
TEXT, ARRAY = 8, 9
FORMATS = dict(zip((0, 1, 2, 3, 4, 5, 6, 7, 10, 11, 12), "BbHhIif?Qqd", strict=True))


def parts_of(model: pathlib.Path) -> list[pathlib.Path]:
    """Returns all files of a model, whether they exist or not. Most models have one."""
    if not (found := PART.fullmatch(model.name)):
        return [model]
    name, _, count = found.groups()
    return [model.with_name(f"{name}-{n + 1:05}-of-{count}.gguf") for n in range(int(count))]


def bytes_of(model: pathlib.Path) -> int:
    return sum(part.stat().st_size for part in parts_of(model))


def keys_of(file: pathlib.Path) -> dict[str, object]:
    """Returns the header, with None for each array. Raises ValueError if there is none.

    The package `gguf` takes seconds for a vocabulary, which is too long for every file of a folder.
    """
    with file.open("rb") as opened, mmap.mmap(opened.fileno(), 0, prot=mmap.PROT_READ) as data:

        def number(form: str) -> Any:
            return struct.unpack(f"<{form}", data.read(struct.calcsize(form)))[0]

        def value(kind: int) -> object:
            if kind == TEXT:
                return data.read(number("Q")).decode(errors="replace")
            if kind != ARRAY:
                return number(FORMATS[kind])
            inner, count = number("I"), number("Q")
            if inner in FORMATS:
                data.read(count * struct.calcsize(FORMATS[inner]))
            else:
                for _ in range(count):
                    value(inner)
            return None

        if data.read(4) != b"GGUF":
            raise ValueError("it is not a GGUF file")
        try:
            _version, _tensors, keys = number("I"), number("Q"), number("Q")
            return {str(value(TEXT)): value(number("I")) for _ in range(keys)}
        except (struct.error, KeyError, OverflowError, RecursionError):
            raise ValueError("its header is damaged") from None


def fault_of(model: pathlib.Path) -> str | None:
    """Says why the study cannot measure this file; None if it can."""
    if missing := [part.name for part in parts_of(model) if not part.exists()]:
        return f"{missing[0]} is missing"
    try:
        keys = keys_of(model)
    except (OSError, ValueError) as error:
        return str(error)
    kind = keys.get("general.architecture")
    if not {f"{kind}.block_count", "tokenizer.ggml.tokens"} <= keys.keys():
        return "it is not a language model"  # a projector for images, an adapter, a later part
    if keys.get(f"{kind}.pooling_type") or keys.get(f"{kind}.attention.causal") is False:
        return "it embeds or ranks texts, and writes none"
    return None


def models_in(folder: pathlib.Path) -> list[pathlib.Path]:
    """Returns the models that write text, the smallest first; of a model in parts the first file.
    Names decide between equal sizes, so that each machine chooses the same."""
    models = []
    for file in sorted(folder.glob("*.gguf")):
        first, *later = parts_of(file) or [file]
        if file in later and first.exists():
            continue
        if fault := fault_of(file):
            say(f"Leaving out {file.name}: {fault}")
        else:
            models.append(file)
    return sorted(models, key=bytes_of)


@contextlib.contextmanager
def listed(models: Sequence[pathlib.Path]) -> Iterator[str]:
    """Yields the value for `murmur eval --models`. Commas separate the files there, so a path that
    has one is replaced by a link."""
    with tempfile.TemporaryDirectory() as links:

        def without_commas(number: int, model: pathlib.Path) -> str:
            if "," not in str(model):
                return str(model)
            folder = pathlib.Path(links, str(number))
            folder.mkdir()
            for part in parts_of(model):
                (folder / part.name.replace(",", "_")).symlink_to(part.resolve())
            return str(folder / model.name.replace(",", "_"))

        yield ",".join(without_commas(*each) for each in enumerate(models))
