"""Tests the marks, the search and the records of research/documents.py."""

import pathlib
import tempfile
import unittest

from support.documents.report import question_rows
from support.documents.search import CHUNK_TOKENS, Index, chunks_of, estimated_tokens
from support.documents.sets import Choice, Question, by_document, chosen, half_of, holds
from testbed.records import append, finished_in


def record(name, system, answer, **more):
    return {"set": "s", "id": name, "system": system, "answer": answer} | {
        "answers": ["24"],
        "seconds": 2,
        **more,
    }


class Marks(unittest.TestCase):
    def test_an_answer_counts_as_whole_words_only(self):
        self.assertTrue(holds("It began on april 25, 2018.", ["April 25 , 2018"]))
        self.assertFalse(holds("In 1924.", ["24"]))
        self.assertFalse(holds("", ["?"]))
        self.assertTrue(holds("他的最后声明。", ["最后声明"]))
        self.assertTrue(holds("在1946年", ["1946"]))

    def test_the_table_pairs_questions_and_gives_no_mark_to_an_abstention(self):
        cited = {"found": True, "citations": [{"quote": "All 24 came."}]}
        missed = {"found": False, "citations": []}
        records = [record("a", "script", "7"), record("b", "script", "7")]
        records += [
            record("a", "murmur", "24", reading=cited, reason="the first wave", seconds=3),
            record("b", "murmur", "Not found in 24 of 60 parts.", reading=missed, seconds=9),
            record("c", "murmur", "Not found.", reading=missed, answers=[]),
        ]
        ours, _ = question_rows("s", records)
        self.assertEqual([ours[at][:3] for at in (2, 4, 5, 6)], ["1/2", "1/1", "1/1", "1/2"])
        self.assertRegex(ours[3], r"^\+50 .*won 1, lost 0$")
        self.assertEqual(ours[8], "1.50 [1.50 .. 1.50] of 1")


class Questions(unittest.TestCase):
    all = tuple(Question("s", str(n), pathlib.Path(str(n % 3)), "?", (), "") for n in range(40))

    def test_a_larger_limit_keeps_the_questions_of_a_smaller(self):
        few, many = (chosen(self.all, Choice("held-out", limit=n)) for n in (4, 9))
        self.assertEqual(few, many[:4])
        self.assertEqual({half_of(it.name) for it in many}, {"held-out"})
        self.assertEqual(half_of("abc"), "held-out")  # its SHA-256 ends with ad

    def test_questions_of_one_document_follow_each_other(self):
        ordered = by_document(self.all)
        self.assertEqual(sum(ordered[n].document != ordered[n + 1].document for n in range(39)), 2)

    def test_failed_and_torn_records_are_repeated(self):
        with tempfile.TemporaryDirectory() as folder:
            path = pathlib.Path(folder, "out.jsonl")
            path.write_text('{"trial": "a"}\n{"trial": "b", "error": "x"}\n{"trial": "c", "an')
            append(path, {"trial": "d"})
            self.assertEqual(finished_in(path), {"a", "d"})


class Search(unittest.TestCase):
    def test_chunks_lose_nothing_and_are_bounded(self):
        text = "One short sentence. " * 200 + "x" * 5000 + "河水很深。" * 300
        chunks = chunks_of(text)
        self.assertEqual("".join(chunks).replace(" ", ""), text.replace(" ", ""))
        self.assertLessEqual(max(map(estimated_tokens, chunks)), CHUNK_TOKENS)

    def test_rare_words_decide_in_english_and_chinese(self):
        english = "The river is deep. " * 300 + "The mill burnt. "
        index = Index(english + "河水很深。" * 300 + "磨坊着火。")
        self.assertIn("mill", index.best("When did the mill burn?", 1)[0])
        self.assertIn("磨坊", index.best("磨坊怎么了？", 1)[0])


if __name__ == "__main__":
    unittest.main()
