#!/usr/bin/env python3
"""Holds the source to the shape that docs/dev/ARCHITECTURE.md draws. Standard library only.

    tests/layering_test.py [PROJECT_FOLDER]

prints one line per violation, FILE:LINE: what is wrong and what to do, and exits 1 if there is any.
tests/layering_selftest.py shows that every rule here bites.

A module is a folder of src/. It has one or more libraries: folders with a murmur_module(...) call.
A file may include headers of its own library and of those in that call's DEPENDS; a *_test.cc also
of those in its TEST_DEPENDS. What a dependency itself depends on is linked too, so it would
compile, but that is no licence to include it: name what you include.

Other modules and apps/ include only the headers in a module's public.txt; tests may look inside.
Only src/platform includes the system's headers or asks which system it is; tests may, too.
"""

import re
import sys
from pathlib import Path

# These may not use I/O, clocks, threads, randomness or JSON, nor depend on a module that does.
PURE = {"base", "wire", "gossip", "prompt", "language", "queueing", "answers", "membership",
        "node", "batch", "split", "states", "arranging", "sim", "kind", "votes", "table",
        "intervals"}
# In each list, a folder includes only those before it.
ANSWERS = [f"answers/{name}" for name in "prompt language kind votes sums trace trust exam run "
           "helpers reading/table/read reading/table/run reading/table/review reading/table/word "
           "reading strategies".split()] + ["answers"]
DAEMON = [f"daemon/{name}" for name in
          "settings core cluster driver lending split indexing device named jobs process".split()]

IMPURE_HEADER = re.compile(
    r"boost/(asio|beast|json|url|thread|filesystem|random|process|unordered)(/|\.hpp|_)"
    r"|(thread|stop_token|mutex|shared_mutex|condition_variable|future|semaphore|latch|barrier"
    r"|random|ctime|time\.h|fstream|iostream|filesystem|unordered_map|unordered_set)$"
    r"|(sys|netinet|arpa)/|(unistd|fcntl|pthread|poll|signal)\.h$"
)
IMPURE_CODE = [
    (re.compile(r"::now\s*\("), "reads a clock; take the time as an argument"),
    (re.compile(r"\b(clock_gettime|gettimeofday|std::time|std::clock)\s*\("), "reads a clock"),
    (re.compile(r"\bstd::unordered_"), "has an order that differs between libraries; use std::map"),
    (re.compile(r"\bstd::(random_device|mt19937|shuffle|sample|\w+_engine|\w+_distribution)\b"
                r"|\bs?rand\s*\("), "draws by the standard library's rules; use base/rng.h"),
]
# A header of the system is any "NAME.h" that no library owns, and Asio's parts for one system.
LIBRARY_HEADER = re.compile(
    r"(unicode|openssl|curl|spdlog|libxml|compact_enc_det|cld2|toml\+\+|gtest)/"
    r"|stb/stb_image\.h|md4c\.h|(immintrin|arm_neon)\.h|src/unicode\.h"
    r"|(common|mtmd|ggml-cpu/\w+|json-schema-to-grammar|reasoning-budget)\.h"
    r"|(zlib|zstd|zip|gumbo|sqlite3|utf8proc|murmur_\w+|json|((src/)?llama|chat|ggml|server)[\w-]*)"
    r"\.h$"
)
SYSTEM_HEADER = re.compile(r".*\.h$|boost/asio/(posix|local|windows)/")
SYSTEM_MACRO = re.compile(r"\b(_WIN32|__APPLE__|__linux__)\b")
LLAMA_HEADER = re.compile(r"(llama|llama-cpp|ggml[\w-]*|gguf|server-\w+)\.h$")
LLAMA_ENTRY = re.compile(r"\bllama_server\b")
DETACHED = re.compile(r"\b(asio|net)::detached\b|,\s*detached\s*[,)]|\busing\s+[\w:]*::detached\b")
UNFINISHED = re.compile(r"\b(TO" r"DO|FIX" r"ME|XX" r"X)\b")
INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')
ANONYMOUS = re.compile(r"^namespace \{\n.*?^\}  // namespace$", re.DOTALL | re.MULTILINE)
FUNCTION = re.compile(r"^(?!using )[\w[][^=(\n]*?[ *&]([a-z_]\w*)\(([^)]*)\)", re.MULTILINE)
# An argument of one type of a family also fits a parameter of another one.
FAMILIES = [
    (re.compile(r"(\w+::)*string(_view)?|char ?\*"), "text"),
    (re.compile(r"(std::)?(u?int\d+_t|size_t|char\d+_t)|unsigned|int|long|char|bool|float|double"),
     "number"),
]

FOLDERS = ("src", "apps", "tools", "tests", "research", "examples", "fuzz", "scripts", "cmake")
CODE = {".h", ".cc"}
SCRIPTS = {".py", ".sh", ".js", ".mjs", ".ts", ""}
COLUMNS, FILE_LINES = 100, 800
MODULES, PUBLIC_HEADERS = 16, 35

# Removes comments, which may mention clocks, and keeps strings, which may contain two slashes.
TOKEN = re.compile(r'R"(\w*)\((?:.|\n)*?\)\1"|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])+\''
                   r"|//[^\n]*|/\*(?:.|\n)*?\*/")


def without_separators(text):
    """Without the quotes in 1'000, which start no character literal."""
    return re.sub(r"(?<=[0-9a-fA-F])'(?=[0-9a-fA-F])", "", text)


def without_comments(text):
    def keep(match):
        token = match.group(0)
        return "\n" * token.count("\n") if token.startswith("/") else token
    return TOKEN.sub(keep, without_separators(text))


def lines_of_raw_strings(lines):
    text = without_separators("\n".join(lines))
    numbers = set()
    for match in TOKEN.finditer(text):
        if match.group(0).startswith("R"):
            first = text.count("\n", 0, match.start()) + 1
            numbers |= set(range(first, first + match.group(0).count("\n") + 1))
    return numbers


def family_of(parameter):
    """Returns the family of a parameter's type, or the type without const and &."""
    declared = re.sub(r"\bconst\b|&|/\*.*?\*/", " ", parameter.split("=")[0]).strip()
    kind = re.sub(r"(?<=[\s*])\w+$", "", declared).strip()
    return next((name for pattern, name in FAMILIES if pattern.fullmatch(kind)), kind)


class Checker:
    def __init__(self, root):
        self.root = Path(root)
        self.violations = []
        self.modules = {}  # name -> {"DEPENDS": [...], "TEST_DEPENDS": [...], ...}
        self.folders = {}  # a library's folder -> its name
        self.used = {}  # a header -> {another module that includes it: (a file, its line)}
        self.private_functions = {}  # (module, is a test, name, families) -> its first file

    def report(self, path, line, what):
        self.violations.append(f"{path.relative_to(self.root)}:{line}: {what}")

    # --- The table of modules ---------------------------------------------------------------------

    def read_module(self, cmake_file):
        text = re.sub(r"#[^\n]*", "", cmake_file.read_text())
        for call in re.finditer(r"murmur_module\s*\(([^)]*)\)", text):
            words = call.group(1).split()
            keywords = ("MOSTLY_WAITS", "DEPENDS", "TEST_DEPENDS", "LIBRARIES", "TEST_LABELS", "")
            lists = {word: [] for word in keywords}
            into = lists[""]
            for word in words:
                if word in lists:
                    into = lists[word]
                else:
                    into.append(word)
            name = cmake_file.parent.name
            if lists[""] != [name]:
                self.report(cmake_file, 1, f"calls its module {lists['']}; its folder is {name}")
            self.modules[name] = lists
            self.folders[cmake_file.parent] = name

    def read_modules(self):
        for cmake_file in sorted((self.root / "src").glob("*/**/CMakeLists.txt")):
            self.read_module(cmake_file)
        strays = {path.parent for path in (self.root / "src").rglob("*")
                  if path.suffix in CODE and not self.library_of(path)}
        for folder in sorted(strays):
            self.report(folder, 1, "has code but no CMakeLists.txt with murmur_module(...)")

    def library_of(self, path):
        return next((self.folders[above] for above in path.parents if above in self.folders), None)

    def check_table(self):
        for folder, name in self.folders.items():
            cmake_file, lists = folder / "CMakeLists.txt", self.modules[name]
            for other in lists["DEPENDS"] + lists["TEST_DEPENDS"]:
                if other not in self.modules:
                    self.report(cmake_file, 1, f"depends on {other}, which is no module of src/")
            for other in lists["DEPENDS"]:
                if name in PURE and other in self.modules and other not in PURE:
                    self.report(cmake_file, 1, f"{name} is pure, but {other} it depends on is not")
            cycle = self.path_back_to(name)
            if cycle:
                self.report(cmake_file, 1, "depends on itself: " + " -> ".join(cycle))

    def path_back_to(self, name):
        """The modules on the shortest way from `name` along DEPENDS back to it; empty if none."""
        seen, ways = set(), [[name]]
        for way in ways:  # grows during the loop: breadth first
            for other in self.modules.get(way[-1], {}).get("DEPENDS", []):
                if other == name:
                    return way + [name]
                if other not in seen:
                    seen.add(other)
                    ways.append(way + [other])
        return []

    # --- What modules see of each other -----------------------------------------------------------

    def note_use(self, path, line, header):
        top, user = path.relative_to(self.root).parts[:2]
        is_test = path.stem.endswith(("_test", "test_support"))
        if top not in ("src", "apps") or is_test or not (self.root / "src" / header).is_file():
            return
        user = user if top == "src" else top
        if user != header.split("/")[0]:
            self.used.setdefault(header, {}).setdefault(user, (path, line))

    def check_interfaces(self):
        modules = sorted({folder.relative_to(self.root).parts[1] for folder in self.folders})
        if len(modules) > MODULES:
            self.report(self.root / "src", 1, f"has {len(modules)} modules; {MODULES} are the most")
        public = set()
        for listing in (self.root / "src").glob("*/public.txt"):
            for line, header in enumerate(listing.read_text().split(), 1):
                public.add(header)
                if header not in self.used or not header.startswith(listing.parent.name + "/"):
                    self.report(listing, line, f"no other module includes {header} from this one")
                if line == PUBLIC_HEADERS + 1:
                    self.report(listing, line, f"{PUBLIC_HEADERS} public headers are the most")
        for header, users in sorted(self.used.items()):
            if header not in public:
                for path, line in users.values():
                    self.report(path, line, f"{header} is not in the public.txt of its module")

    # --- C++ --------------------------------------------------------------------------------------

    def check_quoted_include(self, path, line, header, module):
        lists = self.modules.get(module, {"DEPENDS": [], "TEST_DEPENDS": []})
        allowed = {module, *lists["DEPENDS"]}
        if path.name.endswith("_test.cc"):
            allowed |= set(lists["TEST_DEPENDS"])
        other = self.library_of(self.root / "src" / header)
        if "/" not in header or not (self.root / "src" / header).exists():
            self.report(path, line, f'"{header}" is not a file under src/; write "module/file.h"')
        elif other not in allowed:
            self.report(path, line, f'includes "{header}", but {other} is not in the DEPENDS of '
                                    f"the CMakeLists.txt of {module}")

    def check_folder_order(self, path, line, header):
        folders = [str(it.parent) for it in (path.relative_to(self.root / "src"), Path(header))]
        order = DAEMON if folders[0] in DAEMON else ANSWERS
        if path.stem.endswith(("_test", "test_support")) or not set(folders) <= set(order):
            return
        if order.index(folders[0]) < order.index(folders[1]) and header != "answers/tuning.h":
            self.report(path, line, f'includes "{header}", whose folder stands above its own')

    def check_include(self, path, line, quote, header, module):
        if LLAMA_HEADER.match(header) and path.parent.parts[-2:] != ("tests", "gpu"):
            self.report(path, line, f"includes {header}: llama.cpp is met over HTTP only")
        if module is None:
            return
        if quote == '"':
            self.check_quoted_include(path, line, header, module)
            self.check_folder_order(path, line, header)
        if module in PURE and quote == "<" and IMPURE_HEADER.match(header):
            self.report(path, line, f"includes <{header}>, but {module} is pure")

    def check_system_use(self, path, line, code):
        within = path.relative_to(self.root).parts
        is_test = path.stem.endswith(("_test", "test_support"))
        if within[0] not in ("src", "apps") or within[1] == "platform" or is_test:
            return
        include = INCLUDE.match(code)
        header = include.group(2) if include and include.group(1) == "<" else ""
        if SYSTEM_HEADER.match(header) and not LIBRARY_HEADER.match(header):
            self.report(path, line, f"includes <{header}>; only src/platform may use the system")
        if SYSTEM_MACRO.search(code):
            self.report(path, line, "asks which system this is; use platform::kSystem")

    def check_code_line(self, path, line, code, module):
        within = path.relative_to(self.root).parts
        include = INCLUDE.match(code)
        if module not in PURE:  # those have a stricter rule
            self.check_system_use(path, line, code)
        in_murmur = within[:2] == ("apps", "engine")
        if include:
            self.note_use(path, line, include.group(2))
        if include and not in_murmur:
            self.check_include(path, line, *include.groups(), module)
        if LLAMA_ENTRY.search(code) and not in_murmur:
            self.report(path, line, "names llama_server: only apps/engine links the engine")
        if DETACHED.search(code) and not (within[:2] == ("src", "net")
                                          and path.stem == "task_group"):
            self.report(path, line, "detaches a coroutine; spawn it in a TaskGroup, which owns it")
        if module in PURE:
            for pattern, why in IMPURE_CODE:
                if pattern.search(code):
                    self.report(path, line, f"{why} ({module} is pure)")

    def check_private_functions(self, path, text, module):
        """In a unity build, the private functions of different files overload each other."""
        for block in ANONYMOUS.finditer(text):
            for function in FUNCTION.finditer(text, block.start(), block.end()):
                name, parameters = function.groups()
                families = tuple(family_of(parameter) for parameter in parameters.split(","))
                key = (module, path.name.endswith("_test.cc"), name, families)
                first = self.private_functions.setdefault(key, path)
                if first != path:
                    self.report(path, text.count("\n", 0, function.start()) + 1,
                                f"{first.name} also has {name}() for such arguments, which a "
                                "unity build may call instead: rename one")

    def check_cpp(self, path, text):
        module = self.library_of(path)
        for line, code in enumerate(without_comments(text).split("\n"), 1):
            self.check_code_line(path, line, code, module)
        if module and path.suffix == ".cc":
            self.check_private_functions(path, text, module)

    # --- Every file -------------------------------------------------------------------------------

    def check_size(self, path, lines):
        if len(lines) > FILE_LINES:
            self.report(path, len(lines),
                        f"has {len(lines)} lines; {FILE_LINES} are the most: split it")
        texts = lines_of_raw_strings(lines) if path.suffix in CODE else set()
        for number, line in enumerate(lines, 1):
            # A URL or a line of literal text cannot be broken.
            if len(line) > COLUMNS and "http" not in line and number not in texts:
                self.report(path, number, f"has {len(line)} columns; {COLUMNS} are the most")

    def check_file(self, path):
        text = path.read_text(encoding="utf-8", errors="replace")
        lines = text.splitlines()
        for number, line in enumerate(lines, 1):
            if UNFINISHED.search(line):
                self.report(path, number, "leaves a note to do it later; do it or open an issue")
        is_data = not path.suffix and not text.startswith("#!")
        if path.suffix in CODE | SCRIPTS and not is_data:
            self.check_size(path, lines)
        if path.suffix in CODE:
            self.check_cpp(path, text)

    def files(self):
        for folder in FOLDERS:
            for path in sorted((self.root / folder).rglob("*")):
                skipped = {"node_modules", "__pycache__"} & set(path.parts)
                kind = path.suffix in CODE | SCRIPTS | {".cmake"} or path.name == "CMakeLists.txt"
                if path.is_file() and kind and not skipped:
                    yield path

    def run(self):
        self.read_modules()
        self.check_table()
        for path in self.files():
            self.check_file(path)
        self.check_interfaces()
        return self.violations


def main():
    root = Path(sys.argv[1]) if len(sys.argv) > 1 else Path(__file__).parent.parent
    checker = Checker(root.resolve())
    violations = checker.run()
    for violation in violations:
        print(violation)
    print(f"{len(checker.modules)} libraries, {len(violations)} violations")
    if not checker.modules:
        print("no module was found: is this the project's folder?")
    return 1 if violations or not checker.modules else 0


if __name__ == "__main__":
    sys.exit(main())
