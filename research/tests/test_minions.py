"""Tests how research/minions.py cuts its documents, and marks its answers."""

import pathlib
import tempfile
import unittest
from unittest import mock

from minions import BASELINE, cut_down, groups_of, marked, row_of
from support.documents.sets import Question
from support.plans.judge import Judge


class Supervisors(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def question(self, document, answer, *evidence):
        path = self.folder / document
        path.write_text("\n\n".join(f"Fact {it} ." for it in range(100)))
        return Question("set", f"{document}{answer}", path, "Which?", (answer,), "", evidence)

    def test_a_cut_keeps_the_evidence_of_all_its_questions(self):
        group = [self.question("a", "7", "Fact 7 ."), self.question("a", "93", "Fact 93 .")]
        paragraphs = cut_down(group, 50).content.split("\n\n")
        self.assertLessEqual({"Fact 7 .", "Fact 93 ."}, set(paragraphs))
        self.assertEqual(len(paragraphs), 5)

    def test_no_question_is_asked_whose_answer_is_cut_off(self):
        asked = [self.question(*it) for it in ("a1", "b1", "b2", "c3", "b3")]
        groups = groups_of([self.question("a", "93"), *asked], 4, 50)
        names = [[it.name for it in group] for group in groups]
        self.assertEqual(names, [["b1", "b2", "b3"], ["a1"]])

    def test_an_article_is_asked_once_for_each_answer(self):
        asked = [self.question(*it) for it in ("a1", "a1", "a1", "b1", "b2")]
        names = [[it.name for it in group] for group in groups_of(asked, 5, 50)]
        self.assertEqual(names, [["b1", "b2"], ["a1"]])

    def test_a_failure_is_wrong_and_saves_no_tokens(self):
        head = {"system": "minion", "set": "wiki", "document": "a", "machine": "m", "seconds": 1}
        answer = head | {"id": "1", "is_right": True, "tokens": 800}
        failure = head | {"id": "2", "is_right": False, "tokens": 0, "error": "down"}
        row = row_of("minion", [answer, failure])
        self.assertEqual([row[2], row[5], row[7]], ["1/2", "800", "1"])

    def test_only_the_waits_of_one_machine_are_compared(self):
        head = {"set": "wiki", "document": "a", "is_first": True, "is_right": True, "tokens": 1}
        reading = head | {"system": BASELINE, "id": "1", "machine": "slow", "seconds": 100}
        here = reading | {"system": "minion", "seconds": 25}
        elsewhere = here | {"id": "2", "machine": "fast", "seconds": 1}
        self.assertRegex(row_of("minion", [reading, here, elsewhere])[6], r"^0\.25\b")

    def test_the_judge_decides_and_not_the_expected_words(self):
        judge = Judge("", self.folder / "marks.jsonl")
        answers = {"It is 6, not 7.": 1, "Seven.": 10}
        with mock.patch.object(judge, "mark", return_value=answers):
            records = marked([{"answer": it} for it in answers], self.question("a", "7"), judge)
            self.assertEqual([it["is_right"] for it in records], [False, True])
