import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from support.coding.edits import EDITS, write_files
from support.coding.raw_texts import answers_in
from testbed.program import MURMUR, ROOT
from testbed.records import read_records


class EditsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_a_check_passes_only_when_every_file_is_right(self) -> None:
        for edit in EDITS.values():
            for name in edit.solution:
                for wrong in (edit.files[name], ""):
                    write_files(self.folder, edit.solution | {name: wrong})
                    self.assertNotEqual(edit.fault_in(self.folder), "", name)
            write_files(self.folder, edit.solution)
            self.assertEqual(edit.fault_in(self.folder), "")

    def test_the_tokens_of_two_tasks_are_kept_apart(self) -> None:
        line = "id  0 | task {} | n_gen = 1, n_remaining = -1, next token: {:5} '\n'\n"
        log = "".join(line.format(*it) for it in ((7, 1), (9, 49152), (7, 3)))
        self.assertEqual(answers_in(log.encode()), [[1, 3], [49152]])

    @unittest.skipUnless(MURMUR.exists(), "murmur is not built")
    def test_the_command_repeats_only_attempts_that_did_not_start(self) -> None:
        script = self.folder / "script.json"
        script.write_text(json.dumps({"context_tokens": 32768, "rules": [{"answer": "Done."}]}))

        def faults(codex: str, claude: str) -> list[str]:
            for name, line in (("codex", codex), ("claude", claude)):
                (self.folder / name).write_text(f"#!/bin/sh\n{line}\n")
                (self.folder / name).chmod(0o755)
            words = [ROOT / "research/agents.py", script, "--edits=setting", "--out", self.folder]
            ran = subprocess.run(
                [sys.executable, "-B", *map(str, words)],
                env=os.environ | {"PATH": f"{self.folder}:{os.environ['PATH']}"},
                capture_output=True,
                text=True,
                check=False,
            )
            if "namespaces are not allowed" in ran.stderr:
                self.skipTest(ran.stderr)
            self.assertEqual(ran.returncode, 0, ran.stderr)
            records = read_records(self.folder / "attempts.jsonl")
            return ["error" if "error" in it else it["fault"][:14] for it in records]

        mends = "sed -i s/20/45/ settings.ini"
        self.assertEqual(faults("true", "false"), ["AssertionError", "error"])
        self.assertEqual(faults(mends, mends), ["AssertionError", ""])
        self.assertIn("+timeout = 45", (self.folder / "claude-setting/changes.diff").read_text())
