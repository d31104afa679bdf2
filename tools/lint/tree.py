"""Says which files of a source tree the linters check, and keeps the list of exempt files true.

The verdict depends on the files alone, so a shallow clone and a source archive get the same one.
"""

import re
import subprocess
import tempfile
from pathlib import Path

EXEMPT_LIST = Path("tools/lint/exempt.txt")

LANGUAGES = {
    ".cc": "c++",
    ".h": "c++",
    ".py": "python",
    ".js": "javascript",
    ".mjs": "javascript",
    ".cjs": "javascript",
    ".ts": "typescript",
    ".tsx": "typescript",
    ".sh": "shell",
    ".bash": "shell",
}
INTERPRETERS = {"sh": "shell", "bash": "shell", "python3": "python", "node": "javascript"}


def git(root: Path, *arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=root, text=True)


def language_of(file: Path) -> str | None:
    """Returns the language by the name's ending, else by the #! line; None if it is not code."""
    if file.suffix:
        return LANGUAGES.get(file.suffix)
    with file.open("rb") as stream:
        first_line = stream.readline(200).decode(errors="replace")
    shebang = re.match(r"#!\s*\S*/(?:env\s+)?(\w+)", first_line)
    return INTERPRETERS.get(shebang[1]) if shebang else None


def is_test(path: Path) -> bool:
    return "tests" in path.parts or path.stem.endswith(("_test", ".test"))


def all_files(root: Path) -> list[Path]:
    """Returns the files that no .gitignore excludes, relative to `root`. Needs no repository."""
    with tempfile.TemporaryDirectory() as empty:
        git(root, "init", "--quiet", "--bare", empty)
        names = git(root, f"--git-dir={empty}", "--work-tree=.", "ls-files", "-z", "--others",
                    "--exclude-per-directory=.gitignore")
    return sorted(Path(name) for name in names.split("\0") if (root / name).is_file())


def exempt_files(root: Path) -> set[Path]:
    lines = (root / EXEMPT_LIST).read_text().splitlines()
    return {Path(line) for line in lines if line and not line.startswith("#")}


def missing_exempt_files(root: Path) -> list[Path]:
    """A name that leads through a symbolic link is missing too: the linters know the real one."""
    return sorted(exempt_files(root) - set(all_files(root)))


def moves(root: Path) -> list[tuple[Path, Path]]:
    """Returns every rename that git knows, oldest first; the last ones are not yet committed."""
    renames = ("--find-renames", "-l0", "--diff-filter=R", "--name-status", "-z")
    fields = (git(root, "log", "--reverse", "--topo-order", "--format=", *renames)
              + git(root, "diff", "HEAD", *renames)).split("\0")
    return [(Path(old), Path(new)) for old, new in zip(fields[1::3], fields[2::3], strict=True)]


def follow_moves(root: Path) -> list[str]:
    """Gives moved files their new names in the list and drops deleted ones. Returns what it did."""
    exempt, known_moves, changes = exempt_files(root), moves(root), []
    for missing in missing_exempt_files(root):
        exempt.remove(missing)
        path = missing
        for old, new in known_moves:
            if old == path:
                path = new
        if (root / path).is_file():
            exempt.add(path)
            changes.append(f"moved: {missing} -> {path}")
        else:
            changes.append(f"deleted: {missing}")
    lines = (root / EXEMPT_LIST).read_text().splitlines()
    heading = [line for line in lines if line.startswith("#")]
    (root / EXEMPT_LIST).write_text("\n".join(heading + sorted(map(str, exempt))) + "\n")
    return changes
