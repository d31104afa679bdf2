import unittest

from support.plans.open_rows import ROWS, Household


def play(row, reply=None):
    calls = []

    def write(call):
        calls.append(call)
        return reply if reply and call.temperature == 0 else f"text {len(calls)}."

    return ROWS[row](Household(["a", "b", "c", "d"], 3, "Why?", 128, write)), calls


class OpenRows(unittest.TestCase):
    def test_a_layer_sees_only_the_one_before_and_the_asked_device_joins(self):
        answer, calls = play("M=2,k=1")
        self.assertEqual(answer, "text 5.")
        self.assertEqual([it.model for it in calls], ["d", "a", "d", "a", "d"])
        self.assertEqual([it.temperature for it in calls], [0.7] * 4 + [0])
        self.assertEqual(["text 2." in it.prompt for it in calls], [0, 0, 1, 1, 0])
        self.assertIn("text 4.", calls[-1].prompt)

    def test_rows_share_their_proposals(self):
        self.assertEqual(play("select")[1][:4], play("strongest joins")[1][:4])
        self.assertEqual(play("strongest joins")[1][4].model, "a")

    def test_select_keeps_the_own_text_if_no_other_is_named(self):
        self.assertEqual(play("select", "[3] is best")[0], "text 3.")
        self.assertEqual(play("select", "In 1999")[0], "text 1.")
