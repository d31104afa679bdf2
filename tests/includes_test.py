#!/usr/bin/env python3
"""Every source file compiles alone: a unity build hides a missing #include.

    tests/includes_test.py BUILD_FOLDER JOBS

BUILD_FOLDER is configured with the preset `includes`, and need not be built. The compiler only
reads each file. Large library headers are precompiled, but a file gets only those that it includes
itself or through Murmur's headers. Prints the errors, then a total.
"""

import json
import re
import shlex
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from pathlib import Path

SOURCES = Path(__file__).resolve().parent.parent / "src"
LARGE = {"string", "functional", "chrono", "filesystem", "gtest/gtest.h", "boost/json/value.hpp",
         "boost/json/object.hpp", "boost/json/parse.hpp", "boost/system/result.hpp",
         "boost/asio/any_io_executor.hpp", "boost/asio/awaitable.hpp", "boost/asio/co_spawn.hpp",
         "boost/asio/io_context.hpp", "boost/asio/ip/tcp.hpp", "boost/asio/steady_timer.hpp"}
FILES_MIN = 3  # for which a precompiled header pays
# Nothing is linked, so this warning finds a template that only another .cc file defines.
CHECK = ("-fsyntax-only", "-Wundefined-func-template")


@cache
def large_headers(file, is_source=True):
    """Returns those that the file reaches. One that only a .cc file's own lines name comes too late
    for its header, which must compile without it."""
    text = file.read_text()
    names = re.findall(r'^#include "(.*)"', text, re.MULTILINE)
    found = LARGE & set(re.findall(r"^#include <(.*)>", text, re.MULTILINE))
    if is_source and file.with_suffix(".h").is_file():
        return large_headers(file.with_suffix(".h"), False)
    for name in names:
        if (SOURCES / name).is_file():
            found |= large_headers(SOURCES / name, False)
    return frozenset(found)


def read_files(build):
    """Returns each file's command and large headers. Generated files are always compiled alone."""
    files = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file, words = Path(entry["file"]), shlex.split(entry["command"])
        if not file.is_relative_to(build):
            command = [word for word in words[:words.index("-o")] if not word.startswith("-O")]
            files[file] = (tuple(command), large_headers(file))
    return files


def precompile(command, headers, path):
    """Returns the options that use the precompiled headers."""
    path.write_text("".join(f"#include <{name}>\n" for name in sorted(headers)))
    subprocess.run([*command, "-x", "c++-header", "-fpch-instantiate-templates", path,
                    "-o", f"{path}.pch"], check=True)
    return ("-include-pch", f"{path}.pch")


def check(files, command, headers, path):
    """Returns the errors of files that have the same command and large headers."""
    shared = precompile(command, headers, path) if len(files) >= FILES_MIN else ()
    runs = [subprocess.run([*command, *CHECK, *shared, file], capture_output=True, text=True,
                           check=False) for file in files]
    Path(f"{path}.pch").unlink(missing_ok=True)
    return [run.stderr for run in runs if run.returncode]


def main():
    files = read_files(Path(sys.argv[1]).resolve())
    kinds = [kind for kind, _ in Counter(files.values()).most_common()]
    with tempfile.TemporaryDirectory() as work, ThreadPoolExecutor(int(sys.argv[2])) as pool:
        def check_kind(number, kind):
            members = [file for file, its_kind in files.items() if its_kind == kind]
            return check(members, *kind, Path(work) / f"{number}.h")

        results = pool.map(check_kind, range(len(kinds)), kinds)
        errors = [text for texts in results for text in texts]
    print(*errors, f"{len(files) - len(errors)} passed, {len(errors)} failed", sep="\n")
    return bool(errors)


if __name__ == "__main__":
    sys.exit(main())
