"""Tests that an experiment's processes end with the one that began it."""

import pathlib
import signal
import subprocess
import sys
import unittest

PROGRAM = """
import sys, time
from testbed import namespaces
try:
    namespaces.enter(sys.orig_argv)
except namespaces.NotAllowed:
    sys.exit()
print("inside", flush=True)
time.sleep(10)
print("left over")
"""


class NamespacesTest(unittest.TestCase):
    def test_nothing_outlives_a_program_that_cannot_clean_up(self) -> None:
        bench = pathlib.Path(__file__).resolve().parents[1]
        command = [sys.executable, "-B", "-c", PROGRAM]
        with subprocess.Popen(command, cwd=bench, stdout=subprocess.PIPE, text=True) as outside:
            if not outside.stdout.readline():
                self.skipTest("this machine allows no namespaces")
            outside.send_signal(signal.SIGKILL)
            self.assertEqual(outside.stdout.read(), "")


if __name__ == "__main__":
    unittest.main()
