"""Tests which texts research/mixtures.py counts as part of an answer."""

import argparse
import contextlib
import pathlib
import unittest
from unittest import mock

import mixtures
from testbed.waiting import LabError

PROBE = {"trial": "probe", "read": 5, "wrote": 1}
PROPOSAL = {"trial": "proposal", "read": 30, "wrote": 70}
ARGS = argparse.Namespace(models=[pathlib.Path("large.gguf")], tokens=100)


def answers_of(large, small):
    """Asks a stand-in for the nodes, whose two models say these texts for every plan."""

    def post(said, *_):
        said[0] += large
        said[1] += small

    with mock.patch.multiple(
        mixtures,
        replaying=lambda _, said: contextlib.nullcontext(said),
        cluster=lambda said, _: contextlib.nullcontext(said),
        post=post,
        text_of=lambda _: {"text": "Yes."},
    ):
        recording = mock.Mock(**{"reply_to.return_value": PROBE})
        return mixtures.answers_to(ARGS, 0, "Why?", [recording, recording])


class Mixtures(unittest.TestCase):
    def test_a_plan_costs_only_its_own_texts_of_the_large_model(self):
        record = answers_of([PROBE, PROPOSAL], [PROPOSAL])["murmur:select"]
        self.assertEqual([record["read"], record["wrote"]], [30, 70])
        self.assertEqual(record["texts"], [["proposal"], ["proposal"]])

    def test_a_model_that_has_answered_only_the_probe_ends_the_run(self):
        with self.assertRaisesRegex(LabError, "murmur:moa has missed"):
            answers_of([PROPOSAL], [PROBE])
