"""The study itself, with Murmur's own models and as little as there is to measure."""

import json
import pathlib
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
LEAST = ["--quick", "--prompts", "2", "--tokens", "4", "--round-trips", "0,40"]


class StudyTest(unittest.TestCase):
    def run_study(self, *flags):
        command = [sys.executable, "-m", "murmur_study", *LEAST, *flags]
        done = subprocess.run(command, capture_output=True, text=True, cwd=ROOT, timeout=2500)
        if done.returncode == 2:
            self.skipTest(done.stderr.strip())
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stderr

    def test_measures_and_reports_and_continues(self):
        with tempfile.TemporaryDirectory() as folder:
            out = pathlib.Path(folder)
            flags = ["--only", "map,peers", "--out", folder]
            self.run_study(*flags, "--markdown", folder + "/page")
            rows = [json.loads(line) for line in (out / "peers.jsonl").read_text().splitlines()]
            split = [row for row in rows if row["system"] == "llama.cpp RPC, 2 devices"]
            self.assertEqual(
                sorted((row["rtt_ms"], row["error"]) for row in split),
                2 * [(0, "")] + 2 * [(40, "")],
            )
            # Three of four tokens wait for the network, however fast the machine is.
            self.assertGreater(min(row["answer_s"] for row in split if row["rtt_ms"]), 3 * 0.04)
            self.assertGreater(min(row["bytes"] for row in split), 4 * 100)

            page = (out / "report.html").read_text()
            self.assertTrue("DeepSpeed ZeRO-3, 2 devices: theory" in page)
            self.assertTrue("(not installed" in page)
            self.assertEqual(len({row["build"] for row in rows}), 1)
            self.assertTrue("peers.jsonl" in page)
            self.assertTrue("own models, of 1 MB" in page)
            self.assertTrue("This is a run with <code>--quick</code>" in page)
            self.assertTrue("![Seconds for an answer" in (out / "page/README.md").read_text())

            self.run_study(*flags)
            again = (out / "peers.jsonl").read_text().splitlines()
            self.assertEqual(len(again), len(rows), "what is there is not measured again")

            self.run_study("--only", "throughput", "--out", folder, "--markdown", folder + "/page")
            rounds = (out / "throughput.jsonl").read_text().splitlines()
            self.assertEqual([json.loads(line)["tokens"] for line in rounds], 4 * 2 * [3 * 4])
            page = (out / "page/README.md").read_text()
            self.assertIn("## Speed and network", page, "the report keeps earlier experiments")
            self.assertRegex(page.split("## Several users")[1], r"\[\S+ \.\. \S+\]")


if __name__ == "__main__":
    unittest.main()
