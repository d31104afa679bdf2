#!/usr/bin/env python3
"""Measures how well the kind of a question is found, on public data (docs/research/exam.md).

    research/kinds.py --twins mgsm/*.tsv --twins xquad-*.jsonl --open mt_bench.question.jsonl

Each row has three figures: with the built-in model, with a model that was trained without the
row's language, and with the signs alone.
"""

import argparse
import collections
import dataclasses
import json
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Sequence

ROOT = pathlib.Path(__file__).resolve().parent.parent
EXAMPLES = ROOT / "tools" / "kinds" / "examples"
HALVES = {"all": slice(None), "even": slice(0, None, 2), "odd": slice(1, None, 2)}
KINDS = ("open", "fact", "number", "choice")


@dataclasses.dataclass
class Prompts:
    """The prompts of one file."""

    name: str
    language: str
    texts: list[str]


def texts_in(path: pathlib.Path) -> list[str]:
    """Reads the first column of a .tsv file, or the prompts of a .json or .jsonl file."""
    content = path.read_text(encoding="utf-8")
    lines = [line for line in content.split("\n") if line.strip()]
    if path.suffix == ".tsv":
        return [line.split("\t")[0] for line in lines]
    rows = json.loads(content) if path.suffix == ".json" else [json.loads(it) for it in lines]
    return [row.get("question") or row.get("instruction") or row["turns"][0] for row in rows]


def read_prompts(path: pathlib.Path, half: str) -> Prompts:
    """Reads a file. A name that ends in two letters, as in xquad-de.jsonl, gives its language."""
    try:
        texts = texts_in(path)[HALVES[half]]
    except OSError as error:
        sys.exit(f"kinds.py: {error}")
    except (ValueError, LookupError, AttributeError):
        sys.exit(f"kinds.py: {path} must be .tsv, or JSON with question, instruction or turns")
    if not texts:
        sys.exit(f"kinds.py: {path} has no prompts")
    language = re.search(r"(?:^|[-.])([a-z]{2})$", path.stem)
    return Prompts(f"{path.parent.name}/{path.stem}", language[1] if language else "en", texts)


class Models:
    """Runs murmur-kinds, and keeps the weights that it has trained."""

    def __init__(self, tool: pathlib.Path, folder: pathlib.Path) -> None:
        self.tool = tool
        self.folder = folder

    def _weights(self, name: str, examples: Sequence[pathlib.Path]) -> pathlib.Path:
        path = self.folder / f"{name}.bin"
        if not path.exists():
            subprocess.run([self.tool, "train", path, *examples], check=True)
        return path

    def kinds(self, prompts: Prompts, *weights: pathlib.Path) -> list[str]:
        """Returns the kind of each prompt, by default with the built-in model."""
        return subprocess.run([self.tool, "tell", *weights], input="\0".join(prompts.texts),
                              stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout.split()

    def variants(self, prompts: Prompts) -> list[list[str]]:
        """Returns the kinds with the built-in model, without the language, and by signs alone."""
        others = sorted(it for it in EXAMPLES.glob("*.txt")
                        if it.stem.split("-")[0] != prompts.language)
        return [self.kinds(prompts),
                self.kinds(prompts, self._weights(f"without-{prompts.language}", others)),
                self.kinds(prompts, self._weights("signs", []))]


def share(hits: Sequence[bool]) -> str:
    """Returns the percentage of true values."""
    return f"{100 * sum(hits) / len(hits):.0f}%"


def print_row(prompts: Prompts, target: str, wanted: Sequence[str], models: Models) -> None:
    """Prints how many prompts get the wanted kind."""
    variants = models.variants(prompts)
    counts = collections.Counter(variants[0])
    cells = [prompts.name, ", ".join(f"{counts[it]} {it}" for it in KINDS if counts[it]), target]
    cells += [share([a == b for a, b in zip(it, wanted, strict=True)]) for it in variants]
    cells.append(share([(a == "open") == (b == "open")
                        for a, b in zip(variants[0], wanted, strict=True)]))
    print("| " + " | ".join(cells) + " |", flush=True)


def print_twins(files: Sequence[Prompts], models: Models) -> None:
    """Prints a row for each translation of the same questions."""
    english = [it for it in files if it.language == "en"]
    if len(english) != 1 or len({len(it.texts) for it in files}) != 1:
        sys.exit("kinds.py: --twins needs files of the same length, and one whose name ends in en")
    wanted = models.kinds(english[0])
    for prompts in files:
        print_row(prompts, "as in English", wanted, models)


def main() -> None:
    """Prints the table."""
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--tool", type=pathlib.Path,
                        default=ROOT / "build" / "release" / "bin" / "murmur-kinds")
    parser.add_argument("--twins", type=pathlib.Path, nargs="+", action="append", default=[],
                        metavar="FILE", help="the same questions in several languages; repeatable")
    for kind in KINDS:
        parser.add_argument(f"--{kind}", type=pathlib.Path, nargs="+", default=[], metavar="FILE",
                            help=f"prompts that should get the kind {kind}")
    parser.add_argument("--half", choices=HALVES, default="all", help="by index, counted from 0")
    args = parser.parse_args()
    if not args.twins and not any(getattr(args, kind) for kind in KINDS):
        parser.error("name some files, for example with --twins or --open")
    if not args.tool.is_file():
        parser.error(f"{args.tool} is missing; build murmur-kinds, or name it with --tool")
    print("| prompts | kinds found | should be | built-in | language left out | signs alone "
          "| built-in, open or closed |\n|---|---|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as folder:
        models = Models(args.tool.resolve(), pathlib.Path(folder))
        for paths in args.twins:
            print_twins([read_prompts(path, args.half) for path in paths], models)
        for kind in KINDS:
            for path in getattr(args, kind):
                prompts = read_prompts(path, args.half)
                print_row(prompts, kind, [kind] * len(prompts.texts), models)


if __name__ == "__main__":
    main()
