#!/usr/bin/env python3
"""Holds the engine's kernels to each other: the same model must predict the same next tokens.

    tests/kernels/kernels_test.py MODEL ENGINE [ENGINE...]

ENGINE is a command that takes the flags of llama.cpp's server, such as "murmur engine" or
"qemu-x86_64 -cpu Nehalem lib/murmur/engine-sse4.2 engine". Each engine computes with and without
flash attention, and with and without repacked weights. Every log-probability must be the first
engine's in its plainest way, within a tolerance. Prints one line for each way, then a total.
"""

import argparse
import http.client
import json
import math
import os
import shlex
import socket
import subprocess
import sys
import tempfile
import time

# (flash attention, repacked weights); the plainest first.
WAYS = [("off", False), ("off", True), ("on", False), ("on", True)]

# Natural logarithm. Kernels that round to integers differ by up to 0.4 here, and kernels that
# sum in 16 bits by 4 (measured with ARM's fp16 arithmetic).
TOLERANCE = 0.5
LIKELY = -8  # Tokens below this log-probability are rounding errors of the others.

PROMPT_TOKENS = 100  # read as a batch
NEXT_TOKENS = 8      # read one by one, as during generation
START_SECONDS = 240  # in an emulator


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path):
        super().__init__("localhost")
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.connect(self.path)


def ask(path, method, target, body=None):
    connection = UnixConnection(path)
    try:
        headers = {"Content-Type": "application/json"}
        connection.request(method, target, json.dumps(body) if body else None, headers)
        answer = connection.getresponse()
        return answer.status, json.loads(answer.read())
    finally:
        connection.close()


class EngineFailed(Exception):
    pass


class Engine:
    """A running engine, ended with the block."""

    def __init__(self, command, model, way, folder):
        flash_attention, repacked = way
        self.path = os.path.join(folder, "engine.sock")
        self.log = open(os.path.join(folder, "engine.log"), "w+", encoding="utf-8")
        flags = ["--model", model, "--host", self.path, "--parallel", "1", "--ctx-size", "512",
                 "--no-warmup", "--no-ui", "--offline", "--flash-attn", flash_attention]
        self.process = subprocess.Popen(
            [*shlex.split(command), *flags, *([] if repacked else ["--no-repack"])],
            stdout=self.log, stderr=subprocess.STDOUT)

    def __enter__(self):
        give_up_at = time.monotonic() + START_SECONDS
        while time.monotonic() < give_up_at and self.process.poll() is None:
            try:
                if ask(self.path, "GET", "/health")[0] == 200:
                    return self
            except OSError:
                pass
            time.sleep(0.05)
        self.__exit__()
        self.log.seek(0)
        raise EngineFailed(f"the engine did not start: {self.log.read()[-2000:]}")

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        if os.path.exists(self.path):
            os.unlink(self.path)

    def next_tokens(self, prompt):
        """The log-probability of every token that may follow, by its number."""
        status, answer = ask(self.path, "POST", "/completion", {
            "prompt": prompt, "n_predict": 1, "n_probs": 100000, "cache_prompt": True})
        if status != 200:
            raise EngineFailed(f"the engine refused: {answer}")
        tokens = answer["completion_probabilities"][0]["top_logprobs"]
        if any(token["logprob"] is None for token in tokens):
            raise EngineFailed("the engine returned NaN probabilities")
        return {token["id"]: token["logprob"] for token in tokens}


def predictions_of(command, model, way):
    """After a prompt that is read as a batch, then after each of some more tokens."""
    with tempfile.TemporaryDirectory() as folder, Engine(command, model, way, folder) as engine:
        vocabulary = len(engine.next_tokens([1]))
        tokens = [1 + (i * i * 31 + i * 7) % (vocabulary - 1)
                  for i in range(PROMPT_TOKENS + NEXT_TOKENS)]
        return [engine.next_tokens(tokens[:PROMPT_TOKENS + more]) for more in range(NEXT_TOKENS)]


def largest_difference(expected, seen):
    return max(abs(logprob - after.get(token, -math.inf))
               for before, after in zip(expected, seen)
               for token, logprob in before.items() if logprob > LIKELY)


def name_of(command, way):
    flash_attention, repacked = way
    return (f"{command}: flash attention {flash_attention}, weights "
            f"{'repacked' if repacked else 'as stored'}")


def compare(model, commands):
    """Prints a line for each way of each engine. Returns how many pass and fail."""
    expected, passed, failed = None, 0, 0
    for command in commands:
        for way in WAYS:
            try:
                seen = predictions_of(command, model, way)
                difference = largest_difference(expected or seen, seen)
            except EngineFailed as error:
                print(error, file=sys.stderr)
                difference = math.inf
            else:
                expected = expected or seen
            fine = difference <= TOLERANCE
            print(f"{'ok    ' if fine else 'FAILED'}  {name_of(command, way)}: {difference:.4f}",
                  flush=True)
            passed, failed = passed + fine, failed + (not fine)
    return passed, failed


def main():
    parser = argparse.ArgumentParser(description=__doc__.split("\n", maxsplit=1)[0])
    parser.add_argument("model")
    parser.add_argument("engines", nargs="+")
    arguments = parser.parse_args()
    passed, failed = compare(arguments.model, arguments.engines)
    print(f"{passed} passed, {failed} failed")
    return failed > 0 or passed == 0


if __name__ == "__main__":
    sys.exit(main())
