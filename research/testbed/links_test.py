"""The emulated links, without namespaces: packets come and go through sockets."""

import os
import socket
import struct
import time
import unittest

from testbed.links import Switch

ONE, OTHER = "10.0.0.1", "10.0.0.2"


def packet(source, destination, payload=b""):
    head = struct.pack(">BBHHHBBH", 0x45, 0, 20 + len(payload), 0, 0, 64, 6, 0)
    return head + socket.inet_aton(source) + socket.inet_aton(destination) + payload


class LinksTest(unittest.TestCase):
    def setUp(self):
        self.ends, devices = {}, {}
        for address in (ONE, OTHER):
            end, device = socket.socketpair(socket.AF_UNIX, socket.SOCK_DGRAM)
            device.setblocking(False)
            self.ends[address] = end
            devices[address] = device.detach()
        self.devices = devices
        self.switch = Switch(devices, seed=1)

    def tearDown(self):
        for end in self.ends.values():
            end.close()
        for device in self.devices.values():
            os.close(device)

    def set(self, **link):
        self.switch.obey({"links": dict.fromkeys((ONE, OTHER), link)})

    def pass_on(self, payloads):
        """Sends these from one to the other host. Returns (seconds, payload) of what arrived."""
        for payload in payloads:
            self.switch.take(packet(ONE, OTHER, payload))
        began, arrived = time.monotonic(), []
        self.ends[OTHER].setblocking(False)
        while self.switch.waiting:
            self.switch.deliver()
            try:
                while True:
                    received = self.ends[OTHER].recv(65536)[20:]
                    arrived.append((time.monotonic() - began, received))
            except BlockingIOError:
                time.sleep(0.0005)
        return arrived

    def test_half_of_the_round_trip_passes_on_each_way(self):
        self.set(rtt_ms=40)
        ((seconds, payload),) = self.pass_on([b"a"])
        self.assertEqual(payload, b"a")
        self.assertGreaterEqual(seconds, 0.020)

    def test_packets_of_one_path_stay_in_order(self):
        self.set(rtt_ms=4, jitter_ms=5)
        sent = [bytes([number]) for number in range(50)]
        self.assertEqual([payload for _, payload in self.pass_on(sent)], sent)

    def test_a_rate_spreads_packets_and_its_buffer_overflows(self):
        self.set(mbit_per_s=1)
        arrived = self.pass_on([bytes(1000)] * 100)  # 8 ms each, on each of two links
        self.assertGreaterEqual(arrived[5][0], 0.045)
        self.assertLess(len(arrived), 20)

    def test_loss_is_for_each_link(self):
        self.set(loss=0.5)
        arrived = self.pass_on([b"a"] * 150)
        self.assertTrue(15 <= len(arrived) <= 65, len(arrived))  # a quarter passes both

    def test_nothing_passes_a_link_that_is_down(self):
        self.set(is_up=False)
        self.assertEqual(self.pass_on([b"a"]), [])

    def test_counts_what_hosts_send(self):
        self.pass_on([b"abc"])
        self.assertEqual(self.switch.obey({}), {"bytes": [[ONE, OTHER, 23]]})


if __name__ == "__main__":
    unittest.main()
