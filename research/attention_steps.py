#!/usr/bin/env python3
"""Counts the instructions of Murmur's attention and of ggml's on 64-bit ARM, in an emulator.

    scripts/test --only package-aarch64
    research/attention_steps.py build/package-aarch64/bin/attention_test \\
        --sysroot "$(scripts/setup --print-aarch64-sysroot)"
"""

import argparse
import subprocess

from testbed.tables import print_table

CELLS = 512
TOKENS = (1, 2, 4, 16, 63, 64)
HEADS = ((1, 64), (2, 64), (2, 128), (4, 64), (8, 128))  # how many share keys; size


def instructions(words: list[str]) -> int:
    """The emulator lists a block's instructions once, and then names it each time that it runs."""
    sizes: dict[int, int] = {}
    total = block = 0
    command = ["qemu-aarch64", "-d", "in_asm,exec,nochain", *words]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as emulator:
        for line in emulator.stderr or ():
            if line.startswith("Trace"):
                total += sizes[int(line.split("/")[1], 16)]
            elif line.startswith("IN:"):
                block = 0
            elif line.startswith("0x"):
                if block == 0:
                    block = int(line.split(":")[0], 16)
                    sizes[block] = 0
                sizes[block] += 1
    if emulator.returncode != 0:
        raise SystemExit(f"error: {' '.join(command)} ended with {emulator.returncode}")
    return total


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("program", help="attention_test, built for 64-bit ARM")
    parser.add_argument("--sysroot", default="/", help="the folder with its libraries")
    args = parser.parse_args()
    program = ["-L", args.sysroot, args.program]
    start = instructions([*program, "1", "1", "1", "64", "none"])

    def ratio(*shape: int) -> str:
        ours, ggml = (instructions([*program, *map(str, shape), it]) for it in ("ours", "ggml"))
        return f"{(ours - start) / (ggml - start):.2f}"

    rows = [[f"{n} of {size}", *(ratio(it, CELLS, n, size) for it in TOKENS)] for n, size in HEADS]
    print_table(["heads that share keys", *(f"a step of {it}" for it in TOKENS)], rows)


if __name__ == "__main__":
    main()
