import unittest

from support.plans.open_rows import Household, NotDrawnError
from support.plans.template import joining

MODELS = ["a", "b", "c", "d"]


def play(layers, fan_out, turn=3):
    drawn = {}

    def find(call):
        text = f"This is the text number {len(drawn) + 1}."
        record = {"model": call.model, "text": text, "is_cut": False, "read": 20, "wrote": 10}
        return drawn.setdefault(call, record)

    return Household(MODELS, turn, "Why?", find).moa(layers, fan_out), list(drawn)


class OpenRows(unittest.TestCase):
    def test_a_layer_sees_only_the_one_before_and_the_asked_device_joins(self):
        answer, calls = play(2, 1)
        self.assertIn("number 5.", answer.text)
        self.assertEqual([it.model == "d" for it in calls], [1, 0, 1, 0, 1])
        self.assertEqual([it.temperature for it in calls], [0.7] * 4 + [0])
        self.assertEqual(["number 2." in it.prompt for it in calls], [0, 0, 1, 1, 0])
        self.assertIn("number 4.", calls[-1].prompt)

    def test_rows_share_their_first_proposals(self):
        self.assertEqual(play(1, 1)[1][:2], play(2, 3)[1][:2])

    def test_a_device_meets_every_neighbour(self):
        self.assertEqual({play(1, 1, turn)[1][1].model for turn in range(0, 40, 4)}, set("bcd"))

    def test_a_layer_takes_as_long_as_its_slowest_and_the_own_text_is_not_sent(self):
        answer, _ = play(1, 3)
        speeds = {it: {"read": 20, "wrote": 2 if it == "a" else 10} for it in MODELS}
        self.assertEqual(answer.seconds(speeds), 6 + 2)
        self.assertEqual(answer.bytes_sent, 3 * len("Why?This is the text number 2."))

    def test_a_row_names_all_texts_that_can_be_drawn_now(self):
        with self.assertRaises(NotDrawnError) as missing:
            Household(MODELS, 0, "Why?", lambda _: None).moa(2, 3)
        self.assertCountEqual([it.model for it in missing.exception.args], MODELS)

    def test_a_blank_proposal_is_not_shown_and_an_answer_has_no_outer_blanks(self):
        prompts = []

        def find(call):
            prompts.append(call.prompt)
            return {"text": "" if call.model == "b" else "\nBecause.", "is_cut": False}

        household = Household(MODELS, 0, "Why?", find)
        self.assertEqual(household.moa(1, 3).text, "Because.")
        self.assertEqual(prompts[-1], joining("Why?", ["\nBecause."] * 3))
        self.assertEqual(household.alone("a").text, "Because.")
