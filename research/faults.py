#!/usr/bin/env python3
"""How long one fault holds up the users of a node.

  research/faults.py [--rounds N]

A line per fault: median [min .. max] in seconds. Needs a release build: scripts/setup --for bench.
"""
import argparse
import contextlib
import os
import pathlib
import signal
import socket
import time

from testbed.api import chat, hang_up, start
from testbed.program import BUILD
from testbed.servers import Server, free_port
from testbed.statistics import figure

MODEL = BUILD / "models" / "test" / "tiny-1.gguf"
ENDLESS = BUILD / "models" / "test" / "tiny-endless.gguf"
CROWD = 1100


def node(*flags):
    port = free_port()
    return Server(["serve", "--port", port, "--log-level", "error", *flags], port)


def child_of(process):
    """The engine that a node has started."""
    children = pathlib.Path(f"/proc/{process.pid}/task/{process.pid}/children")
    return int(children.read_text().split()[0])


def seconds_of(action):
    begin = time.monotonic()
    action()
    return time.monotonic() - begin


def answer(server, **fields):
    """Returns the status of a short chat."""
    connection = start(server, {**chat("hello", 4), "stream": False, **fields})
    response = connection.getresponse()
    response.read()
    connection.close()
    return response.status


def expect(status, server, **fields):
    seen = answer(server, **fields)
    assert seen == status, f"status {seen} instead of {status}"


def stopped_engine():
    with node("--model", MODEL) as server:
        expect(200, server)
        os.kill(child_of(server.process), signal.SIGSTOP)
        return seconds_of(lambda: expect(200, server))


def refused(**fields):
    with node("--model", MODEL) as server:
        expect(200, server)
        return seconds_of(lambda: (expect(400, server, **fields), expect(200, server)))


def end_after_hang_up():
    port = free_port()
    arguments = ["engine", "--model", ENDLESS, "--host", "127.0.0.1", "--port", port]
    with Server(arguments, port) as engine:
        with node("--engine", f"http://127.0.0.1:{port}") as server:
            connection = start(server, chat("Go on.", 100_000))
            connection.sock.recv(1)
            hang_up(connection)
            engine.process.kill()
            server.process.send_signal(signal.SIGTERM)
            return seconds_of(server.process.wait)


def beside_a_crowd():
    """Returns the median time of a chat while others stop in the middle of a request."""
    with node("--model", MODEL) as server:
        crowd = [socket.create_connection(("127.0.0.1", server.port)) for _ in range(CROWD)]
        for each in crowd:
            with contextlib.suppress(ConnectionError):  # the node has made room for another one
                each.sendall(b"POST /v1/chat/completions HTTP/1.1\r\nHost: localhost\r\n")
        times = sorted(seconds_of(lambda: expect(200, server)) for _ in range(21))
        for each in crowd:
            each.close()
        return times[len(times) // 2]


FAULTS = {
    "the engine is stopped (SIGSTOP): its user's next answer": stopped_engine,
    "a grammar of 50,000 brackets: refusal, and the next answer": lambda: refused(
        grammar="root ::= " + "(" * 50_000 + '"a"' + ")" * 50_000
    ),
    "repeat_last_n of 2^31 - 1: refusal, and the next answer": lambda: refused(
        repeat_last_n=2**31 - 1
    ),
    "a client hangs up and the --engine server ends: the node's own end": end_after_hang_up,
    f"{CROWD} clients stop in the middle of a request: another one's answer": beside_a_crowd,
}


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    for name, measure in FAULTS.items():
        print(f"{name}: {figure([measure() for _ in range(options.rounds)], ' s', 2)}", flush=True)


if __name__ == "__main__":
    main()
