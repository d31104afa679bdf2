import math
import unittest

from testbed.statistics import Estimate, estimate, share, short


class StatisticsTest(unittest.TestCase):
    def test_the_interval_of_a_mean_is_students(self):
        found = estimate([1, 2, 3])
        self.assertAlmostEqual(found.mean, 2)
        self.assertAlmostEqual(found.high - found.mean, 4.303 / math.sqrt(3), places=3)

    def test_one_value_has_no_interval(self):
        self.assertEqual(str(estimate([5])), "5.00")

    def test_the_interval_of_a_share_is_wilsons(self):
        found = share(8, 10)
        self.assertAlmostEqual(found.low, 0.490, places=3)
        self.assertAlmostEqual(found.high, 0.943, places=3)

    def test_a_ratio_is_as_uncertain_as_both_parts(self):
        ratio = Estimate(10, 9, 11) / Estimate(5, 4.5, 5.5)
        self.assertAlmostEqual(ratio.mean, 2)
        self.assertAlmostEqual(ratio.high, 2 * (1 + math.hypot(0.1, 0.1)))

    def test_figures_have_three_digits(self):
        shown = [short(value) for value in (0, 0.01234, 1.005, 12.34, 123.4, 12345)]
        self.assertEqual(shown, ["0", "0.0123", "1.00", "12.3", "123", "12,345"])


if __name__ == "__main__":
    unittest.main()
