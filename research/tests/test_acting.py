import collections
import pathlib
import subprocess
import tempfile
import unittest

import bfcl
import call_speed
from home_assistant import parts_of
from support.acting import runs, small_home, sources
from testbed.records import append
from testbed.waiting import LabError


def cases_of(half):
    return [(name, it) for name, it in small_home.files(half) if "tests" in it]


class SentencesTest(unittest.TestCase):
    def test_sixty_sentences_cover_each_language_and_kind_and_expect_no_change(self):
        cases = cases_of("held-out")
        counts = collections.Counter((name[:2], it["category"]) for name, it in cases)
        self.assertEqual(list(counts.values()), [5] * 12)
        for _, case in cases:
            self.assertEqual(case["tests"][0]["expect_changes"], small_home.CONSTANT)

    def test_no_sentence_is_used_twice(self):
        cases = cases_of("held-out") + cases_of("tune")
        self.assertEqual(len({it["tests"][0]["sentences"][0] for _, it in cases}), 130)

    def test_a_command_ignores_only_attributes_that_it_does_not_expect(self):
        case = {"say": "Dim it.", "light.reading": {"state": "on", "brightness": 9}}
        test = small_home.action(small_home.read("home"), case)
        self.assertEqual(test["expect_changes"]["light.reading"]["attributes"], {"brightness": 9})
        self.assertEqual(test["ignore_changes"], {"light.reading": ["color_mode"]})


class RunsTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_a_way_sends_a_temperature_only_if_it_names_one(self):
        self.assertEqual(runs.Way("murmur").sampling(), {})
        self.assertEqual(runs.Way("local@0").sampling(), {"temperature": 0})
        self.assertEqual(runs.Way("local@0").model, "local")
        self.assertRaises(ValueError, runs.Way, "local@cold")

    def test_the_results_of_another_program_are_not_resumed(self):
        program, out = self.folder / "murmur", self.folder / "out.jsonl"
        program.write_text("one")
        append(out, {"trial": "a", **runs.origin_of(program, "a.gguf", out)})
        self.assertEqual(runs.origin_of(program, "/models/b.gguf", out)["model"], "b")
        program.write_text("two")
        self.assertRaises(LabError, runs.origin_of, program, "a.gguf", out)

    def test_commands_do_not_count_among_sentences_that_ask_for_nothing(self):
        record = {"model": "m", "way": "w", "set": "tune", "right": True, "seconds": 1}
        failed = record | {"kind": "absent", "right": False, "error": "lost", "seconds": 3}
        records = [record | {"kind": "command"}, record | {"kind": "denial"}, failed]
        rows = runs.rows_of(records, parts_of)
        self.assertIn(["m", "tune, no action", "w", "1 of 2", "1", "2.0"], rows)
        self.assertIn(["m", "tune, commands", "w", "1 of 1", "0", "1.0"], rows)

    def test_a_source_gives_only_its_paths_at_its_commit_and_leaves_a_clone_alone(self):
        clone = self.folder / "clone"
        clone.mkdir()

        def git(*words):
            person = ["-c", "user.name=a", "-c", "user.email=a@example.org"]
            return subprocess.check_output(["git", "-C", clone, *person, *words], text=True).strip()

        git("init", "-q")
        git("config", "uploadpack.allowFilter", "true")
        for text in ("old", "new"):
            for name in ("wanted", "other"):
                (clone / name).write_text(text + name)
            git("add", ".")
            git("commit", "-qm", text)
        source = sources.Source(clone.as_uri(), git("rev-parse", "HEAD~"), ("wanted",))
        for cache, local in (("fetched", None), ("copied", clone)):
            files = source.fetch(self.folder / cache, local).iterdir()
            self.assertEqual([it.read_text() for it in files], ["oldwanted"])
        self.assertEqual(git("status", "--porcelain"), "")


class SamplesTest(unittest.TestCase):
    def test_the_sample_for_tuning_shares_no_case_and_a_larger_sample_only_adds(self):
        cases = list(range(41))
        measured, tuned = (bfcl.sample(cases, 50, 1, is_tuning) for is_tuning in (False, True))
        self.assertEqual(sorted(measured + tuned), cases)
        self.assertEqual(bfcl.sample(cases, 5, 1, False), measured[:5])
        self.assertNotEqual(bfcl.sample(cases, 5, 2, False), measured[:5])

    def test_timed_commands_come_from_the_largest_homes(self):
        records = [
            {"id": name, "set": "assist-mini", "turns": [{"request": request}]}
            for name in ("a1", "b1", "b2", "c1", "c2", "c3")
            for request in [{"messages": [name[0], name], "tools": []}]
        ]
        homes = call_speed.homes_in(records, 4)
        self.assertEqual([list(home) for home in homes], [["c1", "c2", "c3"], ["b1"]])
        self.assertRaises(LabError, call_speed.homes_in, records, 7)

    def test_a_quick_answer_without_a_call_is_no_quick_call(self):
        times = [("a", "old", 3, [1]), ("a", "new", 2, [1])]
        times += [("b", "old", 5, [1]), ("b", "new", 1, [])]
        records = [dict(zip(("id", "way", "seconds", "calls"), it, strict=True)) for it in times]
        everything, called, _ = call_speed.rows_of(records)
        self.assertEqual(everything, ["all", "2", "4.00", "1.50", "2.67"])
        self.assertEqual(called, ["both made one call", "1", "3.00", "2.00", "1.50"])
