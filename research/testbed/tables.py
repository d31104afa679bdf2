"""Tables of results."""

from collections.abc import Iterable


def print_table(heads: list[str], lines: Iterable[list[str]]) -> None:
    """Prints a table in Markdown."""
    print("| " + " | ".join(heads) + " |\n" + "|---" * len(heads) + "|")
    for cells in lines:
        print("| " + " | ".join(cells) + " |")
    print(flush=True)


def judged(text: str, is_met: bool) -> str:
    """Marks a figure that misses its target."""
    return text if is_met else f"**{text} (missed)**"
