"""Tests cmake/patched_copy.cmake, which makes the patched copy of llama.cpp's source."""

import os
import pathlib
import subprocess
import tempfile
import unittest

MODULE = pathlib.Path(__file__).resolve().parents[1] / "cmake" / "patched_copy.cmake"
TEXT = "one\ntwo\nthree\n"


class PatchedCopy(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        # Like a build folder, the copy is inside a repository.
        clean = {
            name: value
            for name, value in os.environ.items()
            if not name.startswith("GIT_")
        }
        subprocess.run(["git", "init", "-q"], cwd=self.root, env=clean, check=True)
        for name in ("src/a.c", "src/b.c", "docs/a.md"):
            self.write(f"source/{name}", TEXT)
        self.patch("0001", "two", "2")

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def read(self, name: str) -> str:
        return (self.root / name).read_text()

    def patch(self, name: str, old: str, new: str) -> None:
        head = "Why.\n\ndiff --git a/src/a.c b/src/a.c\n--- a/src/a.c\n+++ b/src/a.c\n"
        self.write(
            f"patches/{name}.patch",
            f"{head}@@ -1,3 +1,3 @@\n one\n-{old}\n+{new}\n three\n",
        )

    def copy(self) -> subprocess.CompletedProcess[str]:
        folders = " ".join(
            f"{name.upper()} {self.root / name}"
            for name in ("source", "patches", "copy")
        )
        script = f"cmake_minimum_required(VERSION 4.4)\ninclude({MODULE})\n"
        self.write(
            "run.cmake", f"{script}murmur_patched_copy({folders} EXCLUDE ^docs/)\n"
        )
        command = ["cmake", "-P", "run.cmake"]
        return subprocess.run(
            command, cwd=self.root, capture_output=True, text=True, check=False
        )

    def test_patches_apply_in_order_and_only_to_the_copy(self) -> None:
        self.patch("0002", "2", "II")
        self.assertEqual(self.copy().stderr, "")
        self.assertEqual(self.read("copy/src/a.c"), "one\nII\nthree\n")
        self.assertEqual(self.read("copy/src/b.c"), TEXT)
        self.assertEqual(self.read("source/src/a.c"), TEXT)
        self.assertFalse((self.root / "copy/docs").exists())

    def test_only_changed_files_are_written_again(self) -> None:
        self.copy()
        files = [self.root / "copy/src/a.c", self.root / "copy/src/b.c"]
        for file in files:
            os.utime(file, (1, 1))
        self.copy()
        self.assertEqual([file.stat().st_mtime == 1 for file in files], [True, True])
        self.patch("0001", "two", "II")
        self.copy()
        self.assertEqual([file.stat().st_mtime == 1 for file in files], [False, True])

    def test_a_removed_patch_leaves_nothing_behind(self) -> None:
        self.write(
            "patches/0002.patch",
            "--- /dev/null\n+++ b/src/new.h\n@@ -0,0 +1 @@\n+new\n",
        )
        self.copy()
        self.assertEqual(self.read("copy/src/new.h"), "new\n")
        for patch in (self.root / "patches").iterdir():
            patch.unlink()
        self.copy()
        self.assertFalse((self.root / "copy/src/new.h").exists())
        self.assertEqual(self.read("copy/src/a.c"), TEXT)

    def test_a_patch_that_does_not_apply_is_named(self) -> None:
        self.copy()
        self.patch("0002", "zwei", "II")
        result = self.copy()
        self.assertNotEqual(result.returncode, 0)
        self.assertRegex(result.stderr, r"0002\.patch\s+does\s+not\s+apply")
        self.assertEqual(self.read("copy/src/a.c"), "one\n2\nthree\n")


if __name__ == "__main__":
    unittest.main()
