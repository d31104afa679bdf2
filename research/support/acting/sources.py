"""Fetches other people's benchmarks at pinned commits, into a cache outside the project."""

import dataclasses
import hashlib
import os
import pathlib
import shutil
import subprocess
import tempfile

from testbed.say import say
from testbed.waiting import LabError

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME", "~/.cache")).expanduser() / "murmur/acting"


def run(*words: object, **environment: str) -> None:
    """Runs a program. Raises LabError with the end of its output if it fails."""
    command = [str(word) for word in words]
    done = subprocess.run(
        command, env=os.environ | environment, capture_output=True, text=True, check=False
    )
    if done.returncode != 0:
        raise LabError(f"{' '.join(command)}\n{(done.stdout + done.stderr)[-2000:]}")


@dataclasses.dataclass(frozen=True)
class Source:
    url: str
    commit: str
    paths: tuple[str, ...]  # Only these files and folders are fetched.

    def fetch(self, cache: pathlib.Path, clone: pathlib.Path | None = None) -> pathlib.Path:
        """Returns a folder with the files. They come from `clone` if given, which may be bare."""
        folder = cache / f"{self.url.rsplit('/', 1)[-1]}-{self.commit[:12]}"
        if folder.exists():
            return folder
        say(f"Fetching {clone or self.url} at {self.commit[:12]}")
        cache.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=cache) as name:
            scratch = pathlib.Path(name)
            if clone is None:
                clone = scratch / "clone"
                run("git", "init", "--bare", clone)
                run("git", "-C", clone, "remote", "add", "origin", self.url)
                shallow = ["--depth=1", "--filter=blob:none"]
                run("git", "-C", clone, "fetch", *shallow, "origin", self.commit)
            files = scratch / "files"
            files.mkdir()
            restore = ["restore", f"--source={self.commit}", "--", *self.paths]
            # With an index of its own, git leaves the clone as it is.
            index = str(scratch / "index")
            run("git", "-C", clone, f"--work-tree={files}", *restore, GIT_INDEX_FILE=index)
            files.rename(folder)
        return folder


def install(cache: pathlib.Path, version: str, requirements: pathlib.Path) -> pathlib.Path:
    """Returns a Python of this version with exactly these packages, and installs it if needed."""
    folder = cache / f"python-{hashlib.sha256(requirements.read_bytes()).hexdigest()[:12]}"
    python, mark = folder / "bin" / "python", folder / ".complete"
    if mark.exists():
        return python
    say(f"Installing Python {version} and the harness's packages in {folder}")
    shutil.rmtree(folder, ignore_errors=True)
    if shutil.which("micromamba"):
        channel = ["--override-channels", "--channel", "conda-forge"]
        run("micromamba", "create", "-y", "-p", folder, *channel, f"python={version}", "pip")
    elif shutil.which(f"python{version}"):
        run(f"python{version}", "-m", "venv", folder)
    else:
        raise LabError(f"the harness needs Python {version}; install it, or micromamba")
    run(python, "-m", "pip", "install", "--no-deps", "--no-compile", "-r", requirements)
    mark.touch()
    return python
