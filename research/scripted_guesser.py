#!/usr/bin/env python3
"""Usage: research/scripted_guesser.py STAND_IN.gguf OUT.gguf

Copies a model with random weights so that it always guesses one token, at its usual speed.
research/writing.py --right SHARE lets the writer take that token so often, and otherwise another.
The model's table of tokens must be its output layer too, in Q6_K. Needs the package gguf.
"""

import importlib
import shutil
import struct
import sys

GUESSED, OTHER = 64, 65  # "a" and "b" in a vocabulary of bytes
Q6_K, BLOCK_BYTES = 14, 210


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    source, copy = sys.argv[1:]
    file = importlib.import_module("gguf").GGUFReader(shutil.copyfile(source, copy), "r+")
    tensors = {it.name: it for it in file.tensors}
    table = tensors["token_embd.weight"]
    if table.tensor_type != Q6_K or "output.weight" in tensors:
        sys.exit(__doc__)
    # Both rows point the same way, and are so long that no layer turns them. The longer one wins.
    for token, scale in ((GUESSED, 1.0), (OTHER, 0.5)):
        table.data[token] = table.data[GUESSED]
        table.data[token].reshape(-1, BLOCK_BYTES)[:, -2:] = list(struct.pack("<e", scale))


if __name__ == "__main__":
    main()
