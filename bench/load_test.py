#!/usr/bin/env python3
"""Tests of the figures of load.py and calibrate.py, which need no nodes."""
import asyncio
import math
import unittest

from calibrate import Mark, batch_speeds, mark_of
from load import read_body
from load_figures import (
    Estimate,
    Plan,
    Seen,
    estimate,
    figures_of,
    judged,
    over_runs,
    student_t,
)

# One node and one user, in a window of 80 s.
PLAN = Plan(nodes=1, layers=1, fan_out=3, rate=1, warmup=20, horizon=100)


def watched(jobs_at, prompts=()):
    """A queue that was looked at ten times a second."""
    queues = []
    for i in range(1000):
        jobs = int(jobs_at(i / 10))
        queues.append((i / 10, 0, max(0, jobs - 1), min(1, jobs)))
    return figures_of(PLAN, Seen(queues, list(prompts), 0.1))


class Figures(unittest.TestCase):
    def test_a_steady_queue_has_its_length_and_does_not_grow(self):
        figures = watched(lambda _: 3)
        self.assertAlmostEqual(figures["mean_queue"].mean, 3)
        self.assertAlmostEqual(figures["utilisation"].mean, 1)
        self.assertAlmostEqual(figures["growth_per_s"], 0)

    def test_a_growing_queue_grows_by_its_slope(self):
        self.assertAlmostEqual(watched(lambda at: 2 * at)["growth_per_s"], 2, 2)

    def test_only_prompts_of_the_window_count(self):
        prompts = [(10, 30, True), (30, 32, True), (50, 54, True), (60, 70, False)]
        prompts.append((100, 101, True))
        figures = watched(lambda _: 1, prompts)
        self.assertEqual((figures["prompts"], figures["answered"]), (3, 2))
        self.assertAlmostEqual(figures["mean_latency_s"].mean, 3)
        self.assertAlmostEqual(figures["latency_p50_s"].mean, 2)
        self.assertAlmostEqual(figures["mean_open_prompts"], (10 + 2 + 4 + 10) / 80)
        self.assertAlmostEqual(figures["rho_measured"], 3 * 5 * 0.1 / 80)

    def test_an_interval_is_as_wide_as_student_s_t_makes_it(self):
        for degrees, factor in ((1, 12.706), (2, 4.303), (3, 3.182), (10, 2.228), (29, 2.045)):
            self.assertAlmostEqual(student_t(degrees) / factor, 1, delta=0.005)
        self.assertAlmostEqual(estimate([0.9, 1.0, 1.1]).high, 1 + 4.303 * 0.1 / math.sqrt(3))
        self.assertEqual(estimate([7]), Estimate(7, -math.inf, math.inf))

    def test_chance_says_whether_a_run_s_growth_matters(self):
        def runs(*growths):
            return [{"rho_measured": 1, "growth_per_s": growth} for growth in growths]

        _, chance = over_runs(runs(-0.1, 0.0, 0.1))  # 0.43 per second
        for growth, verdict in ((-0.3, True), (0.3, None), (0.7, False)):
            self.assertIs(judged(runs(growth)[0], chance, 0.1)["bounded"], verdict)
        spread, _ = over_runs(runs(0.9, 1.0, 1.1))
        self.assertIs(judged(spread, 0, 0.1)["bounded"], False)


class Speeds(unittest.TestCase):
    def test_a_job_alone_has_its_engine_s_speed(self):
        marks = [Mark(9, 200, 2, 1, 0), Mark(10, 200, 2, 11, 1), Mark(19, 200, 2, 41, 5)]
        self.assertEqual(batch_speeds([marks]), (100, 8))

    def test_prompts_that_are_read_in_turn_share_the_speed(self):
        first = [Mark(12, 200, 2, 1, 0), Mark(15, 200, 2, 3, 3), Mark(17, 200, 2, 7, 5)]
        second = [Mark(14, 200, 2, 1, 0), Mark(17, 200, 2, 7, 3)]
        self.assertEqual(batch_speeds([first, second])[0], 50)

    def test_writing_counts_while_all_jobs_write(self):
        first = [Mark(1, 50, 1, 1, 0), Mark(2, 50, 1, 11, 1), Mark(4, 50, 1, 12, 3)]
        second = [Mark(4, 50, 2, 1, 0), Mark(6, 50, 2, 9, 2), Mark(7, 50, 2, 20, 3)]
        speeds = batch_speeds([[*first, Mark(6, 50, 1, 20, 5)], second])
        self.assertEqual(speeds, (100 / 2 / 4, 4))

    def test_what_cannot_be_measured_is_an_error(self):
        apart = [[Mark(at, 50, 1, 1, 0), Mark(at + 1, 50, 1, 9, 1)] for at in (1, 3)]
        with self.assertRaisesRegex(ValueError, "--answer-tokens"):
            batch_speeds(apart)
        for marks in ([], [Mark(1, 50, 1, 1, 0)], [Mark(1, 0, 0, 1, 0), Mark(2, 0, 0, 2, 1)]):
            self.assertRaises(ValueError, batch_speeds, [marks])

    def test_an_event_has_timings_once_something_is_written(self):
        event = b'{"timings":{"prompt_n":120,"prompt_ms":600.5,"predicted_n":7,"predicted_ms":250}}'
        self.assertEqual(mark_of(event, 3), Mark(3, 120, 0.6005, 7, 0.25))
        for other in (b"[DONE]", b'{"choices":[]}', b'{"timings":{"predicted_n":0}}'):
            self.assertIsNone(mark_of(other, 3))


class BodyTest(unittest.IsolatedAsyncioTestCase):
    async def test_a_slow_answer_is_read_to_its_last_chunk(self):
        reader = asyncio.StreamReader()
        reader.feed_data(b'1\r\n \r\nb\r\n{"id": 123}\r\n0\r\n\r\nHTTP')
        reader.feed_eof()
        head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
        self.assertEqual(await read_body(reader, head), b' {"id": 123}')
        self.assertEqual(await reader.read(), b"HTTP")


if __name__ == "__main__":
    unittest.main()
