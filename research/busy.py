#!/usr/bin/env python3
"""How fast a node writes while its owner's programs keep cores busy, and what they lose by it.

  research/busy.py --model qwen2.5-0.5b-instruct.gguf [--rounds N] [--seconds N]

puts side by side, in turns, on an idle device and beside 1, 2, ... busy programs, up to one for
each core: a node as it comes, nodes whose engine keeps to a fixed number of threads, and
llama.cpp's server alone at normal priority with a thread for each core. The busy programs count in
sessions of their own, as programs in other windows do. Medians [min .. max] in tokens/s, and how
much of their own speed the busy programs lose. Needs a release build: scripts/setup --for bench.
"""
import argparse
import contextlib
import functools
import multiprocessing
import os
import statistics
import time

from testbed.api import chat, hang_up
from testbed.servers import Server, free_port
from testbed.statistics import figure

CORES = len(os.sched_getaffinity(0))


def count(counter, parent):
    os.setsid()
    while os.getppid() == parent:
        for _ in range(10_000):
            pass
        counter.value += 1


@contextlib.contextmanager
def busy_programs(number):
    counters = [multiprocessing.Value("Q", lock=False) for _ in range(number)]
    me = os.getpid()
    forked = multiprocessing.get_context("fork")  # by default, a server would be their parent
    programs = [forked.Process(target=count, args=(each, me)) for each in counters]
    for program in programs:
        program.start()
    try:
        yield counters
    finally:
        for program in programs:
            program.kill()
            program.join()


def node(model, *flags):
    port = free_port()
    return Server(["serve", "--model", model, "--port", port, "--log-level", "warn", *flags], port)


def fixed(model, threads):
    return node(model, "--threads", threads, "--engine-arg", "--fixed-threads")


def engine_alone(model):
    port = free_port()
    where = ["--host", "127.0.0.1", "--port", port]
    how = ["--parallel", 1, "--ctx-size", 4096, "--threads", CORES, "--fixed-threads"]
    return Server(["engine", "--model", model, *where, *how], port)


def write(server, seconds):
    """Tokens/s from the first token on, for so many seconds after it."""
    connection, response = server.stream(chat("Tell me a long story.", 4000))
    times = []
    for line in response:
        if line.startswith(b"data: {") and b'"content":"' in line:
            times.append(time.monotonic())
            if times[-1] > times[0] + seconds:
                break
    hang_up(connection)
    return (len(times) - 1) / (times[-1] - times[0])


def work(counters, action):
    """What the busy programs count per second while `action` runs, and what that returns."""
    started, before = time.monotonic(), sum(each.value for each in counters)
    result = action()
    return (sum(each.value for each in counters) - before) / (time.monotonic() - started), result


def measure(servers, number, options):
    """Tokens/s of each server, and the part that `number` busy programs lose beside it. A server
    runs only while it is measured: a slow one needs seconds to give up an answer."""
    speeds = {name: [] for name in servers}
    losses = {name: [] for name in servers}
    with busy_programs(number) as counters:
        time.sleep(1)
        for round_ in range(options.rounds):
            alone, _ = work(counters, lambda: time.sleep(2))
            for name in sorted(servers, reverse=round_ % 2 == 1):
                with servers[name]() as server:
                    beside, speed = work(counters, lambda: write(server, options.seconds))
                    server.process.kill()  # and with it its engine
                speeds[name].append(speed)
                losses[name].append(100 * (1 - beside / alone) if number else 0)
    return speeds, losses


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--model", required=True, help="a GGUF")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=4, help="of writing, each time")
    parser.add_argument(
        "--busy", type=int, nargs="+", default=range(CORES + 1), help="numbers of busy programs"
    )
    options = parser.parse_args()
    servers = {"automatic": lambda: node(options.model)}
    for threads in range(1, CORES + 1):
        servers[f"{threads} threads"] = functools.partial(fixed, options.model, threads)
    servers["llama-server"] = lambda: engine_alone(options.model)
    for number in options.busy:
        speeds, losses = measure(servers, number, options)
        best = max(statistics.median(speeds[name]) for name in servers if "threads" in name)
        print(f"beside {number} busy programs:")
        for name in servers:
            ratio = statistics.median(speeds[name]) / best
            lost = f"they lose {figure(losses[name], '%', 1)}" if number else ""
            print(
                f"  {name:12}  {figure(speeds[name], ' tokens/s', 1):34}"
                f"  {ratio:4.2f} of the best  {lost}",
                flush=True,
            )


if __name__ == "__main__":
    main()
