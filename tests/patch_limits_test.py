"""Keeps the patches to llama.cpp few, because each hunk is work at every upgrade."""

import pathlib
import re
import unittest

FOLDER = pathlib.Path(__file__).resolve().parents[1] / "apps" / "engine" / "patches"
HUNK = re.compile(r"^@@ -(\d+).* @@\n((?:[ +\\-].*\n)*?)(?=@@ |--- (?:a/|/dev/null)|\Z)", re.M)


def hunks_of(pattern):
    patches = sorted(FOLDER.glob(f"{pattern}.patch"))
    return [it for patch in patches for it in HUNK.findall(patch.read_text(encoding="utf-8"))]


class PatchLimits(unittest.TestCase):
    def test_there_are_few_patches_and_hunks(self):
        self.assertLessEqual(len(list(FOLDER.glob("*.patch"))), 14)
        self.assertLessEqual(len(hunks_of("*")), 105)

    def test_the_observer_and_the_kernels_need_few(self):
        observer, kernels = hunks_of("*-slot-observer"), hunks_of("*-kernels")
        self.assertTrue(observer and kernels)
        self.assertLessEqual(len(observer + kernels), 25)

    def test_every_hunk_is_counted_and_none_hides_behind_long_context(self):
        texts = [it.read_text(encoding="utf-8") for it in FOLDER.glob("*.patch")]
        self.assertEqual(len(hunks_of("*")), sum(it.count("\n@@ ") for it in texts))
        for line, hunk in hunks_of("*"):
            with self.subTest(line):
                self.assertNotIn(" " * 7, "".join(it[0] for it in hunk.splitlines()))


if __name__ == "__main__":
    unittest.main()
