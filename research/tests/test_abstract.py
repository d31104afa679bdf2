"""The summary claims only what the estimates bear."""

import math
import unittest

from murmur_study import abstract
from murmur_study.section import Section

ABOUT = {"cores": 2, "settings": {"split": "small.gguf"}}


def summary_of(estimates):
    return " ".join(abstract.abstract([Section("", estimates=estimates)], ABOUT))


class AbstractTest(unittest.TestCase):
    def test_without_estimates_only_the_question_and_the_limit_remain(self):
        self.assertEqual(abstract.abstract([], ABOUT), [abstract.QUESTION, abstract.limit(ABOUT)])

    def test_speeds_are_alike_only_if_the_interval_is_narrow(self):
        at_home = abstract.SPLIT_SPEED + "5"
        self.assertIn("about as fast", summary_of({at_home: (0.98, 0.96, 1.01)}))
        self.assertIn("0.84 times as fast", summary_of({at_home: (0.842, 0.5, 1.4)}))

    def test_a_speed_that_no_device_reaches_is_not_promised(self):
        self.assertNotIn("reader", summary_of({abstract.READING_SPEED: 3 * (math.inf,)}))

    def test_a_gain_within_chance_is_no_gain(self):
        text = summary_of({abstract.CHOOSING + "a": (5, -1, 11), abstract.JOINING: (9, -2, 20)})
        self.assertIn("neither better nor worse", text)
        self.assertIn("no more than chance", text)

    def test_losses_are_told_beside_gains(self):
        gains = {"a": (5.8, 1, 9), "b": (-4, -7, -1), "c": (1, -3, 5)}
        text = summary_of({abstract.CHOOSING + name: gain for name, gain in gains.items()})
        self.assertIn("beat the best model in 1 of 3 comparisons, by about 6 points on a", text)
        self.assertIn("lost to the best model in 1 of 3 comparisons, by about 4 points on b", text)
        self.assertIn("may be chance", text)
        self.assertIn("lowered accuracy", summary_of({abstract.JOINING: (-15, -27, -3)}))


if __name__ == "__main__":
    unittest.main()
