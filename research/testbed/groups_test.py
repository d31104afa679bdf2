"""Control groups: where they are made, and that a memory limit holds."""

import contextlib
import pathlib
import subprocess
import sys
import tempfile
import unittest

from testbed.groups import Group, parent_for
from testbed.waiting import LabError

OWN = "4:memory:/box/7\n2:cpu,cpuacct:/box\n0::/\n"
MIB = 2**20


class Parent(unittest.TestCase):
    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_version_1_nests_below_the_own_group(self):
        (self.root / "memory/box/7").mkdir(parents=True)
        (self.root / "cpu/box").mkdir(parents=True)
        self.assertEqual(parent_for("memory", OWN, self.root), self.root / "memory/box/7")
        self.assertEqual(parent_for("cpu", OWN, self.root), self.root / "cpu/box")

    def test_a_container_sees_its_own_group_as_the_root(self):
        self.assertEqual(parent_for("memory", OWN, self.root), self.root / "memory")

    def test_version_2_has_one_tree(self):
        (self.root / "cgroup.controllers").touch()
        self.assertEqual(parent_for("memory", "0::/box\n", self.root), self.root)


class Memory(unittest.TestCase):
    def test_a_process_gets_no_more_than_the_limit(self):
        group = self.enterContext(contextlib.closing(Group()))
        try:
            group.limit_memory(64 * MIB)
        except LabError as error:
            self.skipTest(str(error))

        def can_fill(size):
            command = group.command([sys.executable, "-c", f"b'x' * {size}"])
            return subprocess.run(command, check=False).returncode == 0

        self.assertTrue(can_fill(8 * MIB))
        self.assertEqual(group.killed_for_memory(), 0)
        self.assertFalse(can_fill(128 * MIB))
        self.assertEqual(group.killed_for_memory(), 1)
