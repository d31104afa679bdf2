"""Shows that each linter can fail, and that exempt files stay out. Run: scripts/lint --self-test"""

import json
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
BAD_NAME = "inline int BadName() { return 1; }\n"
GOOD_NAME = "inline int good_name() { return 1; }\n"
UNUSED_IMPORT = "import os\n"
WRONG_TYPE = "export const count: number = 'one';\n"


class Lint(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.cache = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.make_project()

    def make_project(self):
        for config in (".clang-format", ".clang-tidy", ".gitignore"):
            shutil.copy(HERE.parent.parent / config, self.root)
        self.exempt()
        self.unity_build("src/a/old.cc", "src/a/new.cc")
        self.write("web/tsconfig.json", '{"compilerOptions": {"noEmit": true, "lib": ["es5"]}}')

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def exempt(self, *names):
        self.write("tools/lint/exempt.txt", "\n".join(["# Heading", *names]) + "\n")

    def unity_build(self, *names):
        unit = self.root / "build/release/units/a-1.cxx"
        self.write(unit, "".join(f'#include "{name}"\n' for name in names))
        command = f"c++ -I{self.root}/src -Werror -Wno-restrict -std=c++23 -o unit.o -c {unit}"
        entry = {"directory": str(unit.parent), "command": command, "file": str(unit)}
        self.write("build/release/compile_commands.json", json.dumps([entry]))

    def git(self, *arguments):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@localhost",
                        "-c", "commit.gpgsign=false", *arguments],
                       cwd=self.root, check=True, capture_output=True)

    def lint(self, status, *arguments):
        places = ["--root", ".", "--cache", self.cache]
        done = subprocess.run([sys.executable, "-B", HERE / "lint.py", *places, *arguments],
                              cwd=self.root, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def assert_finds(self, linter, finding):
        output = self.lint(1, "--only", linter)
        self.assertIn(finding, output)
        self.assertIn(f"\nFAILED {linter} ", output)

    def assert_passes(self, linter):
        self.assertIn(f"\nok {linter} ", self.lint(0, "--only", linter))

    def test_clang_format_fails_for_a_test_with_wrong_spaces(self):
        self.write("src/a/new_test.cc", "int  x;\n")
        self.assert_finds("clang-format", "clang-format-violations")

    def test_clang_tidy_fails_for_a_file_in_a_unity_build(self):
        self.write("src/a/new.cc", BAD_NAME)
        self.assert_finds("clang-tidy", "readability-identifier-naming")

    def test_clang_tidy_finds_the_planted_fault_of_each_check(self):
        faults = (HERE / "planted_faults.txt").read_text()
        planted = {(str(number), check) for number, line in enumerate(faults.splitlines(), 1)
                   for check in re.findall(r"// finds: (\S+)$", line)}
        enabled = re.findall(r"^  ([a-z-]+),?$", (self.root / ".clang-tidy").read_text(), re.M)
        self.assertGreater(len(enabled), 50)
        self.assertEqual(set(enabled) - {check for _, check in planted}, set())
        self.write("src/a/new.cc", faults)
        output = self.lint(1, "--only", "clang-tidy")
        found = set(re.findall(r"new\.cc:(\d+):\d+: warning: .* \[(\S+)\]$", output, re.M))
        self.assertEqual(planted - found, set())

    def test_clang_tidy_fails_for_a_header_that_only_exempt_files_include(self):
        self.write("src/a/new.h", BAD_NAME)
        self.assert_finds("clang-tidy", "new.h:1:12")

    def test_clang_tidy_fails_for_a_file_that_the_build_leaves_out(self):
        self.write("bench/new.cc", BAD_NAME)
        self.assert_finds("clang-tidy", "bench/new.cc:1:12")

    def test_clang_tidy_fails_for_a_file_that_does_not_compile(self):
        self.write("src/a/new.cc", '#include "a/absent.h"\n')
        self.assert_finds("clang-tidy", "'a/absent.h' file not found")

    def test_clang_tidy_ignores_exempt_headers_and_neighbours(self):
        self.write("src/a/old.h", BAD_NAME)
        self.write("src/a/old.cc", "int AlsoBad();\n")
        self.write("src/a/new.cc", '#include "a/old.h"\nint two() { return BadName() + 1; }\n')
        self.exempt("src/a/old.h", "src/a/old.cc")
        self.assert_passes("clang-tidy")

    def test_clang_tidy_forgets_a_clean_result_when_a_header_changes(self):
        self.write("src/a/new.h", GOOD_NAME)
        self.write("src/a/new.cc", '#include "a/new.h"\n')
        self.assert_passes("clang-tidy")
        self.write("src/a/new.h", BAD_NAME)
        self.assert_finds("clang-tidy", "new.h:1:12")
        self.assert_finds("clang-tidy", "new.h:1:12")  # a failure is never kept as clean

    def test_clang_tidy_keeps_a_clean_result_for_another_clone_with_the_same_files(self):
        self.write("src/a/new.cc", GOOD_NAME)
        self.assert_passes("clang-tidy")
        marks = list(self.cache.glob("clang-tidy/*"))
        self.assertEqual(len(marks), 1)

        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.make_project()
        self.write("src/a/new.cc", GOOD_NAME)
        self.assert_passes("clang-tidy")
        self.assertEqual(list(self.cache.glob("clang-tidy/*")), marks)
        self.write("src/a/new.cc", BAD_NAME)
        self.assert_finds("clang-tidy", "new.cc:1:12")

    def test_ruff_fails_for_a_test_with_an_unused_import(self):
        self.write("tests/new.py", UNUSED_IMPORT)
        self.assert_finds("ruff", "F401")

    def test_mypy_fails_for_a_function_without_types(self):
        self.write("bench/new.py", "def same(x):\n    return x\n")
        self.assert_finds("mypy", "no-untyped-def")

    def test_mypy_ignores_tests_and_exempt_modules(self):
        self.write("bench/old.py", "count: int = 'one'\ndef same(x):\n    return x\n")
        self.write("bench/new.py", "import old\nold.same(1)\n")
        self.write("bench/new_test.py", "count: int = 'one'\n")
        self.exempt("bench/old.py")
        self.assert_passes("mypy")

    def test_eslint_fails_for_javascript_and_for_typescript(self):
        self.write("tests/new.test.mjs", "undefinedFunction();\n")
        self.write("web/new.tsx", "export const view = (text: any) => <p>{text}</p>;\n")
        output = self.lint(1, "--only", "eslint")
        self.assertIn("no-undef", output)
        self.assertIn("no-explicit-any", output)

    def test_tsc_fails_for_a_wrong_type(self):
        self.write("web/new.ts", WRONG_TYPE)
        self.assert_finds("tsc", "TS2322")

    def test_tsc_fails_for_a_file_outside_every_project(self):
        self.write("tools/new.ts", "export const count = 1;\n")
        self.assert_finds("tsc", "does not include it")

    def test_tsc_ignores_exempt_modules(self):
        self.write("web/old.ts", WRONG_TYPE)
        self.write("web/new.ts", "export { count } from './old';\n")
        self.exempt("web/old.ts")
        self.assert_passes("tsc")

    def test_shellcheck_fails_for_a_script_without_an_ending(self):
        self.write("scripts/new", "#!/usr/bin/env bash\nls $1\n")
        self.assert_finds("shellcheck", "SC2086")

    def test_only_the_named_files_are_checked(self):
        self.write("tests/bad.py", UNUSED_IMPORT)
        self.write("tests/good.py", "print(1)\n")
        self.assertIn("ok ruff", self.lint(0, "tests/good.py"))
        self.assertIn("FAILED ruff", self.lint(1, "tests"))
        self.assertIn("tests/absent.py is not a file", self.lint(2, "tests/absent.py"))

    def test_files_that_git_ignores_are_not_checked(self):
        self.write("build/made.py", UNUSED_IMPORT)
        self.lint(0)

    def test_an_exempt_file_stays_exempt_when_it_moves(self):
        self.write("tests/old.py", UNUSED_IMPORT)
        self.write("tests/gone.py", "print('deleted')\n")
        self.exempt("tests/old.py", "tests/gone.py")
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "first")
        self.git("mv", "tests/old.py", "tests/committed.py")
        self.git("commit", "-m", "second")
        self.git("mv", "tests/committed.py", "tests/staged.py")
        self.git("rm", "tests/gone.py")
        self.assertIn("FAILED exempt list", self.lint(1))

        self.lint(0, "--follow-moves")
        self.assertEqual((self.root / "tools/lint/exempt.txt").read_text(),
                         "# Heading\ntests/staged.py\n")
        shutil.rmtree(self.root / ".git")
        self.lint(0)

    def test_a_link_at_the_old_place_does_not_hide_a_move(self):
        self.write("bench/old.py", UNUSED_IMPORT)
        self.exempt("bench/old.py")
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "first")
        self.git("mv", "bench", "research")
        (self.root / "bench").symlink_to("research")
        self.assertIn("FAILED exempt list", self.lint(1))

        self.lint(0, "--follow-moves")
        self.lint(0)


if __name__ == "__main__":
    unittest.main()
