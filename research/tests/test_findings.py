"""From records to findings and to the page, with made-up records whose findings are known."""

import importlib
import pathlib
import re
import tempfile
import types
import unittest

from murmur_study import report
from murmur_study.__main__ import EXPERIMENTS, FROM_PEERS
from murmur_study.experiments import (
    context,
    failures,
    joining,
    larger,
    peers,
    scaling,
    throughput,
)
from murmur_study.experiments.map import border
from murmur_study.records import Records, keep_build
from murmur_study.systems.murmur_split import offer_of
from murmur_study.turns import ratio
from testbed.links import Link
from testbed.statistics import Estimate

DRIFT = {"a": 1.0, "b": 1.3, "c": 0.8}  # of the machine, in each prompt's round
NETWORK = {"mbit_per_s": 500}
SETTINGS = {"build": "murmur 1", "cores of a device": 0.45, "network": NETWORK}
SETTINGS |= {"split": "small.gguf", "prompts": 3, "tokens": 32}
ABOUT = {"cores": 2, "processor": "abacus", "settings": SETTINGS}
INTERVAL = r"\[\S+ \.\. \S+\]"


def speeds(system, token_s, round_trips, sent=1000, drift=DRIFT, **more):
    same = {"system": system, "model": "m", "link": peers.USUAL, "error": "", "tokens": 32}
    same |= {"bytes": sent, "processor_s": 1, "energy_j": None, "memory_bytes": [1e8], **more}
    return [
        same
        | {"prompt": prompt, "rtt_ms": ms, "first_token_s": 0.5}
        | {"tokens_per_s": 1 / seconds, "answer_s": 32 * seconds}
        for prompt, slowness in drift.items()
        for ms in (5, 100)
        for seconds in [slowness * token_s + round_trips * ms / 1000]
    ]


def peers_rows():
    costs = dict.fromkeys(peers.HEATS[0] + peers.HEATS[1], (0.05, 0))
    costs |= {peers.LENT: (0.05, 1), peers.LENT_WIDER: (0.05, 3), peers.JOINED: (0.15, 0)}
    costs |= {peers.SPLIT: (0.1, 2, 20_000)}
    return [row for name, cost in costs.items() for row in speeds(name, *cost)]


def failures_rows():
    rows = []
    for name in failures.SYSTEMS:
        rows.append({"system": name, "fault": failures.CALM, "total_s": 2, "error": ""})
        trial = {"system": name, "question": failures.CURRENT, "total_s": 12, "error": ""}
        rows.append(trial | {"fault": "stalls", "trial": 0})
        error = "the user gave up" if name == peers.SPLIT else ""
        rows += [trial | {"fault": "dies", "trial": number, "error": error} for number in range(10)]
    return rows


def context_rows():
    def reader(who, effective, scores):
        same = {"ci_high": 1.0, "failed": 0, "refused": 0, "by_task": {"vt": {"score": 0.5}}}
        lengths = [
            same | {"length": tokens, "score": score, "ci_low": score / 2}
            for tokens, score in scores.items()
        ]
        about = {"who": who, "model": "m", "samples": 2, "threshold": 0.856}
        return about | {"effective_length": effective, "lengths": lengths}

    return [
        reader(context.ALONE, None, {1024: 0.8, 4096: 0.5}),
        reader(context.CLUSTER, 16384, {4096: 0.9, 16384: 0.88}),
    ]


def speedup_rows():
    return [
        {"round": name, "devices": devices, "speed": gain / slowness, "words": 4000, "lines": 24}
        for name, slowness in DRIFT.items()
        for devices, gain in ((1, 1), (2, 1.9), (4, 3.2))
    ]


def joining_rows():
    """The best model is right three times in four, moa always, and Self-MoA in every second."""
    rows = []
    for number in range(4):
        answers = {
            ("alone", "1-best"): 6 * ["7"] + 2 * ["8"],
            ("alone", "2-weak"): 8 * ["9"],
            ("auto", "1-best"): ["7"],
            (joining.MOA, "2-weak"): ["7"],
            (joining.SELF_MOA, "1-best"): ["78"[number % 2]],
        }
        same = {"question": f"q{number}", "expected": "7", "texts": 1, "read": 1, "written": 1}
        rows += [same | {"row": k[0], "asked": k[1], "answers": v} for k, v in answers.items()]
    return rows


def paper_rows():
    spread = {"mean": 90, "repetitions_95": [80, 100]}
    run = {"growth_per_s": 0.1, "growth_per_s_ci95": [0, 0.2]}
    runs = {"kind": "theorem", "real": run, "simulated_seeds": run}
    rows = [runs | {"rho": load} for load in (0.9, 1.1)]
    for layers in (1, 2):
        same = {"table": 1, "layers": layers, "fan_out": 1, "paper_latency_s": 90, "paper_queue": 1}
        rows.append(same | {"kind": "simulated", "rho_theorem": 11})
        rows[-1] |= {"latency_s": spread, "waiting": spread}
        rows += [same | {"kind": "processes", "latency_s": it, "queue": 1} for it in (85, 95)]
    return rows


def all_rows():
    """Returns the records of a full run, by experiment."""
    order = {"best alone": [70, 60, 80], "auto": [75, 65, 85]}
    replay = {"kind": "recorded", "over_best": [5, 1, 9], "orders": [order]}
    simulated = [
        {"kind": "simulated", "users": users, "nodes": nodes, "latency_s": seconds}
        for users in (scaling.WITH_USERS, scaling.WITHOUT)
        for nodes in scaling.SIZES
        for seconds in (50, 52, 54)
    ]
    real = 2 * [{"kind": "processes", "nodes": 2, "answer_bytes": 9000, "error": ""}]
    poor = [(name, link) for name in (peers.LENT, peers.SPLIT, peers.JOINED) for link in (0, 1)]
    sets = ("gsm8k400", "trivia_qa", "gsm8k400 and trivia_qa")
    return {
        "peers": peers_rows(),
        "larger": [it for name in (*larger.LLAMA_CPP, peers.TENSORS) for it in speeds(name, 1, 1)],
        "poor_link": [
            row
            for name, is_poor in poor
            for row in speeds(name, 1 + is_poor, 0, link="poor" if is_poor else peers.USUAL)
        ],
        "context": context_rows(),
        "document": speedup_rows(),
        "batch": speedup_rows(),
        "throughput": [row for name in throughput.SYSTEMS for row in speeds(name, 0.05, 0)],
        "failures": failures_rows(),
        "scaling": simulated + real,
        "quality": [replay | {"dataset": name} for name in sets],
        "joining": joining_rows(),
        "paper": paper_rows(),
        "guessing": [
            {"writer": "large", "system": "Ollama", "ratio": it, "bytes_per_token": 0}
            for it in (0.5, 0.6)
        ],
    }


def study_in(folder):
    extent = {"round_trips_ms": [5, 100], "tokens": 32, "prompts": list(DRIFT), "systems": ""}
    return types.SimpleNamespace(
        out=folder, is_quick=False, link=lambda ms: Link(rtt_ms=ms, **NETWORK), **extent
    )


def sections_in(folder):
    return {
        name: importlib.import_module(f"murmur_study.experiments.{name}").show(
            study_in(folder), Records(folder, "peers" if name in FROM_PEERS else name)
        )
        for name in EXPERIMENTS
    }


def prose(page):
    return re.sub(r"(?m)^\|.*", "", page)


class PageTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        for name, rows in all_rows().items():
            Records(cls.folder, name).add(rows)
        cls.sections = sections_in(cls.folder)
        cls.page = cls.write(cls.folder / "page", EXPERIMENTS)

    @classmethod
    def write(cls, folder, names):
        sections = {EXPERIMENTS[name]: cls.sections[name] for name in names}
        report.write_markdown(folder, sections, ABOUT, [cls.folder / "peers.jsonl"], "")
        return (folder / "README.md").read_text()

    def test_the_page_is_short_and_each_question_has_one_figure(self):
        self.assertLess(len(prose(self.page).split()), 2200)
        for name, section in self.sections.items():
            self.assertEqual(len(section.figures), 1, name)
        for link in re.findall(r"\]\(([^#.][^)]*)\)", self.page):
            self.assertTrue((self.folder / "page" / link).exists(), link)

    def test_the_summary_is_short_has_rounded_findings_and_precedes_the_map(self):
        _, summary, first, *_ = self.page.split("\n## ")
        self.assertLess(len(prose(summary).split()), 320)
        self.assertTrue(first.startswith("The map"))
        self.assertNotRegex(summary, INTERVAL)
        for finding in (
            "4 devices finish a batch of prompts 3.2 times as fast, and summarise",
            "sends 20 times the bytes",
            "about 10 tokens a second",
            "by about 5 points on a mix of arithmetic and facts",
            "merge the answers raised accuracy by about 25 points",
        ):
            self.assertIn(finding, summary)

    def test_the_summary_sets_the_ways_against_their_axes_and_leaves_gaps_empty(self):
        cells = [it.split(" | ") for it in self.page.split("\n## ")[1].splitlines() if "|" in it]
        rows = {it[0].removeprefix("| "): it[1:] for it in cells}
        self.assertEqual(rows["merged answers (`moa`)"][1], "3")
        self.assertEqual(rows["llama.cpp's RPC"][4], "0 of 10 |")
        self.assertEqual(rows["guessing"][2], "")

    def test_each_main_finding_stands_once_and_with_its_interval(self):
        for section in self.sections.values():
            if section.headline:
                self.assertRegex(section.headline, INTERVAL)
                self.assertEqual(self.page.count(section.headline), 1)

    def test_the_map_uses_murmurs_split_and_names_its_commands(self):
        [figure] = self.sections["map"].figures.values()
        self.assertIn("murmur join --lend", figure)
        self.assertIn("writes 10.3 [10.3 .. 10.3]", self.sections["map"].headline)

    def test_drift_cancels_in_ratios(self):
        self.assertIn("2.00 [2.00 .. 2.00] times as fast", self.sections["split"].headline)
        self.assertIn("20.0 [20.0 .. 20.0] times the bytes", self.sections["split"].headline)
        self.assertIn("3.00 [3.00 .. 3.00] times as long", self.sections["peers"].findings[0])
        for name in ("document", "batch"):
            self.assertIn("3.20 [3.20 .. 3.20] times as fast on 4", self.sections[name].headline)

    def test_each_reader_is_shown_with_its_longest_text_and_its_effective_length(self):
        section = self.sections["context"]
        self.assertRegex(section.headline, r"80.0 .* 1,024 .* 50.0 .* 4,096 .* 88.0 .* 16,384")
        self.assertIn("none for one model, 16,384 tokens for the cluster", section.findings[1])

    def test_plans_are_compared_with_the_best_model(self):
        self.assertRegex(self.sections["joining"].headline, r"by 25.0 .* moa, and by -25.0 ")

    def test_a_lost_answer_has_no_delay_and_only_deaths_count_in_the_headline(self):
        section = self.sections["failures"]
        self.assertRegex(section.headline, r"100 \[72.2 .. 100\]%.* 0 \[0 .. 27.8\]%")
        [table] = section.tables.values()
        lost = table[table["system"] == peers.SPLIT].set_index("a device")["seconds lost"]
        self.assertEqual((lost["stalls"], lost["dies"]), ("10.0", ""))

    def test_a_new_page_removes_the_files_of_the_old_one_and_no_others(self):
        folder = self.folder / "again"
        self.write(folder, ["batch", "document"])
        (folder / "mine.svg").touch()
        self.write(folder, ["batch"])
        self.assertEqual(sorted(it.stem for it in folder.glob("*.svg")), ["a_batch", "mine"])


class MethodTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def records(self, name, rows):
        Records(self.folder, name, "murmur 1").add(rows)
        return Records(self.folder, name)

    def test_experiments_without_records_have_no_findings(self):
        for name, section in sections_in(self.folder).items():
            self.assertEqual((section.headline, section.findings), ("", []), name)

    def test_a_refused_text_is_not_the_score_of_one_model(self):
        rows = context_rows()
        for index, expected in ((1, "one model scores 80.0"), (0, "refuses all")):
            rows[0]["lengths"][index] |= {"score": 0, "refused": 8}
            self.assertIn(expected, context.show(None, self.records(str(index), rows)).headline)

    def test_the_page_says_if_failed_answers_lower_a_score(self) -> None:
        rows = context_rows()
        rows[1]["lengths"][0]["failed"] = 3
        notes = context.show(None, self.records("context", rows)).notes
        self.assertEqual(notes[1:], ["Failed answers of the cluster, which score 0: 3."])

    def test_a_folder_refuses_another_build(self):
        self.records("batch", [{"round": 0}])
        keep_build(self.folder, "murmur 1")
        self.assertRaisesRegex(SystemExit, "with murmur 1", keep_build, self.folder, "murmur 2")
        (self.folder / "old.jsonl").write_text("{}\n")
        self.assertRaisesRegex(SystemExit, "unnamed", keep_build, self.folder, "murmur 1")

    def test_systems_take_turns_and_only_cells_without_an_answer_are_asked(self):
        names, study = (peers.ALONE, peers.LENT), study_in(self.folder)
        cells = peers.open_cells(study, self.records("none", []), names, {peers.USUAL: {}})
        self.assertEqual([cell["system"] for cell in cells], 3 * [*names, *reversed(names)])
        done = self.records("some", [cells[0] | {"error": ""}, cells[1] | {"error": "no text"}])
        self.assertEqual(peers.open_cells(study, done, names, {peers.USUAL: {}}), cells[1:])

    def test_a_ratio_leaves_out_rounds_that_one_side_lacks(self):
        ours = [{"round": 1, "speed": 4}, {"round": 2, "speed": 9}, {"round": 3, "speed": 9}]
        theirs = [{"round": 1, "speed": 2}, {"round": 2, "speed": 1, "error": "no text"}]
        self.assertEqual(str(ratio(ours, theirs, "speed", "round")), "2.00")

    def test_three_lenders_hold_the_lent_layers_and_two_do_not(self):
        buffers, layer = 60e6, 7e6
        offer = offer_of(buffers + 23 * layer, 22.5 * layer, 3, layer)
        self.assertIn((offer - buffers) // layer, range(8, 12))

    def test_a_prediction_ignores_the_measurement_that_tests_it(self):
        steady = {"drift": {"a": 1, "b": 1}}
        small = speeds(peers.ALONE, 0.05, 0, **steady) + speeds(peers.LENT, 0.06, 1, **steady)
        large = speeds(peers.ALONE, 0.25, 0, **steady) + speeds(peers.LENT, 9, 9, **steady)
        predicted = larger.predictions(self.records("large", large), self.records("small", small))
        self.assertAlmostEqual(predicted[peers.LENT, 100], 1 / (1.2 * 0.25 + 0.1))

    def test_a_machine_that_is_slower_at_one_round_trip_time_adds_no_waits(self):
        rows = speeds(peers.ALONE, 0.05, 0) + speeds(peers.LENT, 0.05, 1)
        for row in rows:
            if row["rtt_ms"] == 100:
                row["tokens_per_s"] = 1 / (1 / row["tokens_per_s"] + 0.019)
        records = self.records("drifting", rows)
        self.assertAlmostEqual(peers.cost_of(records, peers.ALONE)[1].mean, 0.2)
        self.assertAlmostEqual(peers.cost_of(records, peers.LENT)[1].mean, 1)

    def test_no_device_is_fast_enough_if_the_network_takes_all_the_time(self):
        work, waits = Estimate(1, 1, 1), Estimate(3, 3, 3)
        self.assertAlmostEqual(border(4, work, waits, 50).mean, 80)
        self.assertEqual(border(4, work, waits, 70).mean, float("inf"))


if __name__ == "__main__":
    unittest.main()
