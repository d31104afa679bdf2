import pathlib
import unittest

from support.plans.open_texts import answer_in
from testbed.records import read_records

RECORDING = pathlib.Path(__file__).parents[3] / "docs/research/plans/open.jsonl"


def first_by(path):
    return next(it for it in read_records(RECORDING) if it.get("trace", {}).get("path") == path)


class CostOfAuto(unittest.TestCase):
    def test_an_own_answer_takes_time_and_sends_nothing(self):
        record = first_by("alone")
        answer = answer_in(record, "Why?")
        self.assertEqual(answer.steps[0][0]["wrote"], record["trace"]["completion_tokens"])
        self.assertEqual(answer.bytes_sent, 0)

    def test_another_device_gets_the_question_and_sends_its_text(self):
        record = first_by("strongest")
        sent = "Why?" + record["text"]
        self.assertEqual(answer_in(record, "Why?").bytes_sent, len(sent.encode()))

    def test_the_texts_of_a_vote_are_written_side_by_side(self):
        (step,) = answer_in(first_by("vote"), "Why?").steps
        self.assertGreater(len(step), 1)

    def test_the_rounds_of_a_vote_follow_each_other(self):
        record = first_by("vote")
        record["trace"]["layers"] *= 2
        self.assertEqual(len(answer_in(record, "Why?").steps), 2)
