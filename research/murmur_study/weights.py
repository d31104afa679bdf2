"""One model in the forms that the systems need, all with the same weights.

vLLM and DeepSpeed read safetensors, llama.cpp reads GGUF. `transformers` turns a GGUF file into
safetensors, and llama.cpp's converter turns these into a GGUF file with 16 bits for each weight.
"""

import dataclasses
import functools
import os
import pathlib
import subprocess
import sys

import gguf

from murmur_study.model_files import bytes_of, parts_of
from testbed.say import say

CONVERTER = "convert_hf_to_gguf.py"


@dataclasses.dataclass(frozen=True)
class Weights:
    gguf: pathlib.Path  # 16 bits for each weight; without the peers' environment, as it was given
    folder: pathlib.Path | None  # safetensors
    draft: pathlib.Path | None  # a smaller model, or this one in fewer bits: it guesses tokens
    layers: int


def weights_of(file, models, out, peers):
    """`models`: in which a smaller one that guesses tokens may be. `peers`: the Python environment
    that has transformers; None leaves the model as it is."""
    layers = size_of(file, "block_count")
    draft = draft_for(file, models)
    if peers is None:
        return Weights(file, None, draft, layers)
    folder, whole = out / file.stem, out / f"{file.stem}-f16.gguf"
    if not whole.exists():
        say(f"Converting {file.name} to 16 bits for each weight")
        convert(file, folder, whole, peers)
    is_smaller = bytes_of(file) < 0.8 * bytes_of(whole)
    return Weights(whole, folder, draft or (file if is_smaller else None), layers)


def heads_of(file):
    """The number of attention heads in each layer."""
    return size_of(file, "attention.head_count")


@functools.cache
def layer_bytes_of(file):
    """The size of all layers' weights together."""
    tensors = (tensor for part in parts_of(file) for tensor in gguf.GGUFReader(part).tensors)
    return sum(int(tensor.n_bytes) for tensor in tensors if tensor.name.startswith("blk."))


def size_of(file, name):
    return int(field(file, f"{field(file, 'general.architecture')}.{name}"))


def field(file, name):
    return header_of(file)[name]


@functools.cache
def header_of(file):
    """Cached, because the library takes seconds to read a vocabulary."""
    return {name: each.contents() for name, each in gguf.GGUFReader(file).fields.items()}


def draft_for(file, models):
    """The smallest model with the same vocabulary, if it has at most half the size."""
    words = "tokenizer.ggml.tokens"
    for model in models:
        if bytes_of(model) > bytes_of(file) / 2:
            return None
        if field(model, words) == field(file, words):
            return model
    return None


def run(command, log, **how):
    with open(log, "ab") as output:
        done = subprocess.run(command, stdout=output, stderr=output, check=False, **how)
    if done.returncode:
        sys.exit(f"error: the conversion failed; {log} says why")


def convert(file, folder, whole, peers):
    out = whole.parent
    out.mkdir(parents=True, exist_ok=True)
    python, program = peers / "bin/python", pathlib.Path(__file__).parent / "to_safetensors.py"
    run([python, program, file, folder], out / "conversion.log")
    source = pathlib.Path(os.environ["MURMUR_LLAMA_CPP_DIR"])
    part = whole.with_suffix(".part")
    command = [python, source / CONVERTER, folder, "--outtype", "f16", "--outfile", part]
    paths = {**os.environ, "PYTHONPATH": str(source / "gguf-py")}
    run(command, out / "conversion.log", env=paths)
    part.rename(whole)  # an interrupted conversion leaves no file that looks whole
