"""Progress, for the person who waits."""

import sys


def say(text: str) -> None:
    print(text, file=sys.stderr, flush=True)
