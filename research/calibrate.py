#!/usr/bin/env python3
"""How fast this device reads prompts and writes answers, as a profile for the simulator.

  research/calibrate.py --model tiny.gguf --out laptop.toml
  murmur sim --service tokens:laptop.toml --slots 4 --rate 0.05 --horizon 600

Runs `murmur bench calibrate` of this build. docs/research/simulation.md
("Calibrated engines") describes the figures. Needs a release build: scripts/setup --for bench.
"""
import argparse
import os
import sys

from support.bench_command import run_bench
from testbed.program import MURMUR

READ_AT_ONCE = 256  # tokens of prompts that the engine reads in a step (src/engine/launch.cc)


def parse_options():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("--model", help="GGUF file to measure; default: the first bundled model")
    add("--slots", type=int, default=4, help="measure 1 to SLOTS jobs at a time")
    add("--threads", type=int, default=os.cpu_count(), help="engine threads")
    add("--prompt-tokens", type=int, default=256, help="approximate length of a prompt")
    add("--answer-tokens", type=int, default=64, help="length of an answer")
    add("--rounds", type=int, default=3, help="measurements; each speed is their median")
    add("--out", type=argparse.FileType("w"), help="file for the profile; default: standard output")
    add("--json", action="store_true", help="print one JSON object instead of the profile")
    options = parser.parse_args()
    # Jobs read their prompts one after the other and write meanwhile; the first one must not end
    # before the last one begins to write.
    least = 8 + (options.slots - 1) * -(-options.prompt_tokens // READ_AT_ONCE)
    if not least <= options.answer_tokens <= 1024:
        parser.error(f"--answer-tokens must be from {least} to 1024, with these slots and prompts")
    return options


def main():
    options = parse_options()
    out = None if options.out in (None, sys.stdout) else options.out.name
    print(run_bench(MURMUR, "calibrate", {**vars(options), "out": out}), end="")


if __name__ == "__main__":
    main()
