"""The arithmetic and the verdicts of research/split.py."""

import unittest

from support.split.logprobs import differences
from support.split.report import byte_cells, fault_rows, logprob_cells, speed_cells

TEXTS = [{"steps": [[(7, -0.5), (8, -1.0)], [(3, -0.25), (4, -2.0)]]}]


def shifted(by):
    return [[[(token, logprob - by) for token, logprob in step] for step in TEXTS[0]["steps"]]]


def missed(cells):
    return ["missed" in cell for cell in cells]


class LogProbabilities(unittest.TestCase):
    def test_the_written_token_counts_also_where_another_one_leads(self):
        others = [[[(8, -0.25), (7, -1.5)], [(4, -1.0), (5, -3.25)]]]
        self.assertEqual(differences(TEXTS, others), [1.0, 3.0])

    def test_twice_the_difference_of_single_engines_is_allowed(self):
        reference = {"texts": TEXTS, "without_repacking": shifted(0.1)}
        for by, is_missed in (0.19, False), (0.21, True):
            cells = logprob_cells({"logprobs": shifted(by)}, reference)
            self.assertEqual(missed(cells.values()), [is_missed, False])


class Verdicts(unittest.TestCase):
    def test_bytes_are_judged_with_and_without_the_prompt(self):
        record = {
            "murmur": [{"tokens": 11, "bytes": 33_000, "bytes_writing": 10_000}],
            "rpc": [{"tokens": 11, "bytes": 110_000, "bytes_writing": 100_000}],
        }
        self.assertEqual(
            list(byte_cells(record).values()),
            ["**3.00 / 10.0 = 0.30 (missed)**", "1.00 / 10.0 = 0.10"],
        )

    def test_speeds_are_compared_within_each_round(self):
        record = {
            "murmur": [{"tokens_per_s": speed} for speed in (6, 3, 12)],
            "rpc": [{"tokens_per_s": speed} for speed in (5, 2, 10)],
            "speed_target": 1.3,
            "plan": {"tokens_per_s": 7.2},
        }
        ratio, predicted = list(speed_cells(record).values())[2:]
        self.assertEqual(ratio, "**1.20 [1.20 .. 1.50] (missed)**")
        self.assertEqual(predicted, "7.20, +20%")

    def test_a_continued_answer_has_more_text_and_says_so(self):
        loss = {"fault": "killed", "noticed_s": 11, "replaced_s": 20, "bytes": 0, "pause_s": 1}
        said = {"begun_by": "host1"}
        for report, pieces, is_missed in ({}, 9, True), (said, 0, True), (said, 9, False):
            answer = {"ending": "finished", "reports": [report]}
            (row,) = fault_rows([loss | {"answer": answer, "pieces_after": pieces}])
            self.assertEqual(missed(row), [False, True, is_missed, False, False])
