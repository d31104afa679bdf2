"""Runs the linters on the files that are not exempt. scripts/lint installs them and starts this.

Prints the findings and one line for each linter, which starts with `ok` or `FAILED`.
"""

import argparse
import sys
import time
from pathlib import Path

import tree
from linters import LINTERS, Project


def report(name: str, findings: list[str], detail: str) -> bool:
    for finding in findings:
        print(finding.rstrip())
    print(f"{'FAILED' if findings else 'ok'} {name} ({detail})", flush=True)
    return not findings


def check_exempt_list(root: Path) -> bool:
    """Fails for a name without a file: the file that moved would be linted, a new one would not."""
    findings = [f"{tree.EXEMPT_LIST}: {path} is not there; run scripts/lint --follow-moves"
                for path in tree.missing_exempt_files(root)]
    return report("exempt list", findings, f"{len(tree.exempt_files(root))} files")


def named_files(root: Path, names: list[Path]) -> list[Path]:
    """Returns the project's files among `names` or in those folders. Exits if a name has none."""
    everything, files = tree.all_files(root), set()
    for name in names:
        found = {file for file in everything if (root / file).is_relative_to(name.resolve())}
        if not found:
            print(f"error: {name} is not a file or folder of this project", file=sys.stderr)
            sys.exit(2)
        files |= found
    return sorted(files)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/lint", add_help=False)
    parser.add_argument("--root", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--cache", type=Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--only", action="append", choices=[linter.name for linter in LINTERS])
    parser.add_argument("--skip", action="append", choices=[linter.name for linter in LINTERS])
    parser.add_argument("--follow-moves", action="store_true")
    parser.add_argument("names", nargs="*", type=Path, metavar="FILE")
    return parser.parse_intermixed_args()


def main() -> int:
    arguments = parse_arguments()
    root = arguments.root.resolve()
    if arguments.follow_moves:
        print("\n".join(tree.follow_moves(root)) or "Every exempt file is where the list says.")
        return 0

    project = Project(root, root / "build/release", arguments.cache, arguments.jobs)
    files = sorted(set(named_files(root, arguments.names or [root])) - tree.exempt_files(root))
    clean = bool(arguments.names) or check_exempt_list(root)
    for linter in LINTERS:
        wanted = linter.name in (arguments.only or [linter.name])
        selected = linter.select(root, files)
        if wanted and selected and linter.name not in (arguments.skip or []):
            start = time.monotonic()
            findings = linter.run(project, selected)
            detail = f"{len(selected)} files, {time.monotonic() - start:.0f} s"
            clean &= report(linter.name, findings, detail)
    if not any(tree.language_of(root / file) for file in files):
        print("Nothing to check: these files are exempt, or are not code.")
    return 0 if clean else 1


if __name__ == "__main__":
    sys.exit(main())
