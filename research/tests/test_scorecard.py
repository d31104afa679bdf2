import unittest

from ordinary_chats import Turn, numbers_in, read_chats
from scorecard import first_message, mark_of


def said(text, **more):
    return {"text": text, "found": True, "notes": []} | more


class ScorecardTest(unittest.TestCase):
    def test_a_third_of_at_least_ninety_turns_is_kept_aside_with_every_kind(self):
        turns = [(chat.part, turn.kind) for chat in read_chats() for turn in chat.turns]
        aside = [kind for part, kind in turns if part == "held-out"]
        self.assertGreaterEqual(len(turns), 90)
        self.assertGreaterEqual(3 * len(aside), len(turns))
        self.assertEqual(set(aside), {kind for _, kind in turns})

    def test_no_turn_accepts_an_empty_or_idle_answer(self):
        for chat in read_chats():
            for turn in chat.turns:
                for text in ("", "The weather is fine today."):
                    self.assertFalse(turn.is_right(text), turn.user)

    def test_numbers_are_read_whole_with_either_decimal_mark(self):
        self.assertEqual(numbers_in("-2.140,35 or $2,384.00, not 17."), {2140.35, 2384, 17})

    def test_a_wrong_answer_is_warned_only_if_it_shows_a_doubt(self):
        turn = Turn("table", "Sum?", number=7)
        self.assertEqual(mark_of(turn, said("7.00")), "right")
        self.assertEqual(mark_of(turn, said("17")), "unwarned")
        self.assertEqual(mark_of(turn, said("17", notes=["number_not_computed"])), "warned")
        self.assertEqual(mark_of(turn, said("Not found in 7 pages.", found=False)), "warned")

    def test_a_copy_of_the_file_is_not_an_answer(self):
        lease = next(it for it in read_chats() if it.name == "lease")
        self.assertTrue(lease.is_copied_in("lease.txt:\n" + lease.file_text()[:-50]))
        self.assertFalse(lease.is_copied_in(lease.file_text()[:100]))
        self.assertEqual(mark_of(lease.turns[0], said(lease.file_text(), is_copy=True)), "unwarned")

    def test_a_question_without_an_answer_wants_to_hear_that(self):
        turn = Turn("no answer", "Parking?")
        self.assertTrue(turn.is_right("The lease doesn't mention parking."))
        self.assertTrue(turn.is_right("Der Name wird in der Mail nicht genannt."))
        self.assertFalse(turn.is_right("Parking costs 40 a month."))

    def test_the_model_alone_gets_the_whole_file(self):
        for chat in (it for it in read_chats() if it.file):
            self.assertIn(chat.file_text(), first_message(chat, "alone"))
