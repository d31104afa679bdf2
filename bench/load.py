#!/usr/bin/env python3
"""Tests whether the queues of real nodes stay bounded under a given load.

  bench/load.py --rho 0.9,1.1 --service exp:0.1 --horizon 600 --warmup 60
  bench/load.py -M 2 -k 2 --rho 0.8 --models bundled --json

Starts nodes on this machine. Each node's user asks at random times, whether or not earlier prompts
have been answered. The simulator runs the same experiment for comparison: once with the same
arrivals and service times, and several times with others. docs/stability_load.md describes the
figures and has results. Needs a release build: scripts/setup --for bench.
"""
import argparse
import asyncio
import concurrent.futures
import contextlib
import json
import math
import os
import pathlib
import random
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import time
import typing

from load_figures import Plan, Seen, as_json, figures_of, judged, over_runs, print_table
from serving import BUILD, MURMUR, Server, free_port

SAMPLE_GAP_S = 0.05  # the mean time between two samples of the real queues
DELAY_S = 0.001  # what a message takes in the simulator: about as long as between two processes
CALIBRATION_PROMPTS = 10  # of each user
SERVICE_TIMES_MAX = 500_000  # a script with more would be too large; it begins again
# The theory has unbounded queues, and layers wait forever.
NO_LIMITS = ["--queue-jobs", 1_000_000, "--queue-mb", 1 << 20, "--layer-deadline", 86_400]


class Schedule(typing.NamedTuple):
    """All random values of a run."""

    arrivals: list  # (time, node), in order
    service_s: list  # of each node's generations, in turn


def service_law(text):
    """const:S, exp:S or lognormal:S:CV, as (mean, function that draws)."""
    form, *numbers = text.split(":")
    try:
        mean, *variation = map(float, numbers)
        shape = math.log1p(variation[0] ** 2) if form == "lognormal" else 0
    except (ValueError, IndexError):
        mean, variation, shape = 0, [], 0
    laws = {
        "const": (0, lambda _: mean),
        "exp": (0, lambda rng: rng.expovariate(1 / mean)),
        "lognormal": (
            1,
            lambda rng: rng.lognormvariate(math.log(mean) - shape / 2, math.sqrt(shape)),
        ),
    }
    if form not in laws or len(variation) != laws[form][0]:
        raise argparse.ArgumentTypeError("must be const:S, exp:S or lognormal:S:CV")
    if not 0.001 <= mean <= 3600:
        raise argparse.ArgumentTypeError("must have a mean from 0.001 to 3600 seconds")
    return mean, laws[form][1]


def draw_schedule(plan, laws, seed):
    """`laws`: a function for each node that draws the seconds of a generation."""
    arrivals, service_s = [], []
    expected = plan.rate * plan.horizon * plan.jobs_per_prompt()
    count = int(max(1000, min(SERVICE_TIMES_MAX, 2 * expected)))
    for node in range(plan.nodes):
        rng = random.Random(f"{seed} {node} arrivals")
        at = rng.expovariate(plan.rate)
        while at < plan.horizon:
            arrivals.append((at, node))
            at += rng.expovariate(plan.rate)
        rng = random.Random(f"{seed} {node} service")
        service_s.append([max(1e-6, laws[node](rng)) for _ in range(count)])
    return Schedule(sorted(arrivals), service_s)


STEP = re.compile(r'"t":([\d.]+),"node":"node-(\d+)".*"waiting":(\d+),"running":(\d+)}$')
END = re.compile(r'"t":([\d.]+),.*"prompt_ended".*"latency_s":([^,]+),"answered":(\w+)}$')


def simulate(plan, schedule, seed):
    """Runs the schedule in `murmur sim` until every prompt has ended."""
    service_s = statistics.fmean(time for times in schedule.service_s for time in times)
    if not schedule.arrivals:
        return Seen([], [], service_s)
    with tempfile.TemporaryDirectory() as folder:
        at = pathlib.Path(folder)
        lines = [f"{when:.9f} {node + 1}\n" for when, node in schedule.arrivals]
        (at / "arrivals").write_text("".join(lines))
        for node, times in enumerate(schedule.service_s):
            (at / f"times-{node}").write_text("".join(f"{time:.9f}\n" for time in times))
        services = ",".join(f"times:{at / f'times-{node}'}" for node in range(plan.nodes))
        shape = ["-n", plan.nodes, "-M", plan.layers, "-k", plan.fan_out, "--service", services]
        ends = ["--arrivals", at / "arrivals", "--horizon", 1e7, "--warmup", 0, "--seed", seed]
        what = [*shape, *ends, "--network", f"const:{DELAY_S}", "--trace", at / "trace", "--json"]
        command = [str(word) for word in (MURMUR, "sim", *what)]
        subprocess.run(command, stdout=subprocess.DEVNULL, check=True)
        queues, prompts = [], []
        with open(at / "trace", encoding="utf-8") as trace:
            for line in trace:
                if step := STEP.search(line):
                    when, node, waiting, running = step.groups()
                    queues.append((float(when), int(node) - 1, int(waiting), int(running)))
                elif end := END.search(line):
                    when, latency = float(end[1]), float(end[2])
                    prompts.append((when - latency, when, end[3] == "true"))
        return Seen(queues, prompts, service_s)


async def read_body(reader, head):
    """A node sends a slow answer in chunks, because it keeps the connection alive with spaces."""
    if length := re.search(r"\r\ncontent-length: (\d+)", head, re.IGNORECASE):
        return await reader.readexactly(int(length[1]))
    body = b""
    while True:
        size = int(await reader.readuntil(b"\r\n"), 16)
        body += (await reader.readexactly(size + len(b"\r\n")))[:size]
        if size == 0:
            return body


class Connection:
    """A client's connection to a node."""

    def __init__(self, port):
        self.port = port
        self.streams = None

    async def request(self, method, path, body=None):
        """Returns the status and the JSON of the answer."""
        if self.streams is None:
            self.streams = await asyncio.open_connection("127.0.0.1", self.port)
        reader, writer = self.streams
        payload = "" if body is None else json.dumps(body)
        head = f"{method} {path} HTTP/1.1\r\nHost: 127.0.0.1:{self.port}\r\n"
        kind = f"Content-Type: application/json\r\nContent-Length: {len(payload)}\r\n\r\n"
        writer.write((head + kind + payload).encode())
        answer = (await reader.readuntil(b"\r\n\r\n")).decode("latin-1")
        return int(answer.split()[1]), json.loads(await read_body(reader, answer))

    def close(self):
        if self.streams is not None:
            self.streams[1].close()


class Users:
    """The users of all nodes."""

    def __init__(self, ports, plan, prompts, max_tokens):
        self.ports, self.prompts, self.asked = ports, prompts, 0
        self.body = {"model": "murmur:moa"}
        self.body["murmur"] = {"layers": plan.layers, "fan_out": plan.fan_out, "trace": True}
        if max_tokens:
            self.body["max_tokens"] = max_tokens

    async def ask(self, node):
        """Runs a prompt to its end. Returns how it ended ("answered", "refused" or "failed"), why,
        and the (node, seconds) of its generations."""
        prompt = self.prompts[self.asked % len(self.prompts)]
        self.asked += 1
        body = {**self.body, "messages": [{"role": "user", "content": prompt}]}
        connection = Connection(self.ports[node])
        try:
            status, answer = await connection.request("POST", "/v1/chat/completions", body)
        except (OSError, EOFError) as error:
            return "failed", f"node-{node + 1}: {error}", []
        finally:
            connection.close()
        if "error" in answer:  # a late error has the status 200
            return "refused" if status == 429 else "failed", answer["error"]["message"], []
        trace = answer["murmur"]
        done = [it for layer in trace["layers"] for it in layer["proposals"]]
        done = [it for it in done if it["outcome"] in ("done", "cut")]
        done += [trace["aggregation"]] if trace["aggregation"] else []
        return "answered", "", [(int(it["node"][5:]) - 1, it["service_ms"] / 1000) for it in done]


async def look(connections, began, samples):
    for node, connection in enumerate(connections):
        _, answer = await connection.request("GET", "/health")
        if "queue" not in answer:
            sys.exit(
                f"error: node-{node + 1}'s queue cannot be read, because waiting prompts take all "
                "its connections; use a shorter --horizon or a lower --rho"
            )
        queue = answer["queue"]
        samples.append((time.monotonic() - began, node, queue["waiting"], queue["running"]))


async def play(ports, plan, schedule, users, seed):
    """Runs the schedule with real nodes. Returns what was seen, the counts, and the seconds of each
    node's generations."""
    began = time.monotonic()
    prompts, samples, service_s = [], [], [[] for _ in ports]
    counts = {"asked": 0, "answered": 0, "refused": 0, "failed": 0, "unfinished": 0, "failure": ""}
    late_s = 0.0

    async def ask(node):
        asked_at = time.monotonic() - began
        how, why, services = await users.ask(node)
        prompts.append((asked_at, time.monotonic() - began, how == "answered"))
        counts[how] += 1
        counts["failure"] = counts["failure"] or (why if how == "failed" else "")
        for by, seconds in services:
            service_s[by].append(seconds)

    async def watch():
        """Samples at random times, which see time averages (PASTA)."""
        rng = random.Random(f"{seed} samples")
        while (at := time.monotonic() - began + rng.expovariate(1 / SAMPLE_GAP_S)) < plan.horizon:
            await asyncio.sleep(began + at - time.monotonic())
            await look(connections, began, samples)

    connections = [Connection(port) for port in ports]
    watching = asyncio.create_task(watch())
    asking = []
    for at, node in schedule.arrivals:
        await asyncio.sleep(max(0, began + at - time.monotonic()))
        late_s = max(late_s, time.monotonic() - began - at)
        counts["asked"] += 1
        asking.append(asyncio.create_task(ask(node)))
    await watching
    if asking:
        finished, unfinished = await asyncio.wait(asking, timeout=plan.horizon + 60)
        await asyncio.gather(*finished)  # raises their exceptions, so no prompt goes uncounted
        counts["unfinished"] = len(unfinished)
        for task in unfinished:
            task.cancel()
    left = []
    await look(connections, began, left)
    for connection in connections:
        connection.close()
    counts["generations"] = sum(map(len, service_s))
    counts["left_in_queues"] = sum(waiting + running for _, _, waiting, running in left)
    counts["late_max_ms"] = 1000 * late_s
    mean_s = statistics.fmean([one for times in service_s for one in times] or [0])
    return Seen(samples, prompts, mean_s), counts, service_s


@contextlib.contextmanager
def running_nodes(sources, flags):
    """Nodes that know each other; yields their ports. `sources`: two words for each, such as
    --model FILE."""
    ports = [free_port() for _ in sources]
    names = [f"node-{number + 1}" for number in range(len(sources))]
    threads = max(1, os.cpu_count() // len(sources))
    with contextlib.ExitStack() as stack:
        servers = []
        for name, port, source in zip(names, ports, sources):
            place = ["--name", name, "--port", port, "--threads", threads, "--log-level", "warn"]
            peers = [
                word
                for other, its_port in zip(names, ports)
                if other != name
                for word in ("--peer", f"{other}=http://127.0.0.1:{its_port}")
            ]
            servers.append(Server(["serve", *source, *place, *flags, *peers], port))
            stack.push(servers[-1])  # ends it, also if another one does not start
        for server in servers:
            server.__enter__()
        say(f"{len(servers)} nodes are ready")
        yield ports


def say(text):
    print(text, file=sys.stderr, flush=True)


class Bench:
    def __init__(self, options):
        self.options = options
        self.models = options.models

    def users(self, ports, plan):
        """With models: questions of similar length that the bundled ones were trained to answer."""
        if not self.models:
            return Users(ports, plan, ["a question"], None)
        rng = random.Random(self.options.seed)
        numbers = [", ".join(str(rng.randint(10, 99)) for _ in range(4)) for _ in range(64)]
        return Users(ports, plan, [f"Sort from small to large: {one}." for one in numbers], 64)

    def plan_at(self, rho, service_s):
        it = self.options
        plan = Plan(it.nodes, it.layers, it.fan_out, 0, it.warmup, it.horizon)
        return plan._replace(rate=rho / (service_s * plan.jobs_per_prompt()))

    def model_nodes(self):
        sources = [
            ["--model", self.models[node % len(self.models)], "--gpu", "off"]
            for node in range(self.options.nodes)
        ]
        return running_nodes(sources, ["--seed", self.options.seed, *NO_LIMITS])

    def measure_service(self):
        """The mean time of a generation at the slowest node. Each user has one prompt at a time."""
        say("measuring how long a generation takes")
        service_s = [[] for _ in range(self.options.nodes)]

        async def one_user(users, node):
            for _ in range(CALIBRATION_PROMPTS):
                how, why, services = await users.ask(node)
                if how != "answered":
                    sys.exit(f"error: node-{node + 1}: {why}")
                for by, seconds in services:
                    service_s[by].append(seconds)

        async def all_users(users):
            await asyncio.gather(*(one_user(users, node) for node in range(self.options.nodes)))

        with self.model_nodes() as ports:
            asyncio.run(all_users(self.users(ports, self.plan_at(1, 1))))
        return slowest(service_s)

    def run_at(self, rho, service_s):
        options, plan = self.options, self.plan_at(rho, service_s)
        laws = [options.service[1]] * plan.nodes
        schedule = draw_schedule(plan, laws, options.seed)
        with contextlib.ExitStack() as stack:
            if self.models:
                nodes = self.model_nodes()
            else:
                folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
                nodes = running_nodes(write_scripts(folder, schedule), NO_LIMITS)
            ports = stack.enter_context(nodes)
            say(f"rho {rho:g}: users ask for {plan.horizon:g} s")
            users = self.users(ports, plan)
            seen, counts, measured = asyncio.run(play(ports, plan, schedule, users, options.seed))
        if self.models:
            seen = seen._replace(service_s=slowest(measured))
            # A node without requests has no effect on the queues either.
            laws = [lambda rng, times=times or [0]: rng.choice(times) for times in measured]
            schedule = draw_schedule(plan, laws, options.seed)
        say(f"rho {rho:g}: simulating")

        def simulated(seed):
            drawn = schedule if seed == options.seed else draw_schedule(plan, laws, seed)
            return figures_of(plan, simulate(plan, drawn, seed))

        seeds = range(options.seed, options.seed + options.simulations + 1)
        with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
            same, *others = pool.map(simulated, seeds)
        spread, chance = over_runs(others)
        real = {"service_mean_s": seen.service_s, **figures_of(plan, seen)}
        return {
            "rho": rho,
            "arrival_rate_per_s": plan.rate,
            "service_mean_s": service_s,
            "real": {**judged(real, chance, service_s), "counts": counts},
            "simulated": judged(same, chance, service_s),
            "simulated_seeds": judged(spread, chance, service_s),
        }

    def run(self):
        service_s = self.measure_service() if self.models else self.options.service[0]
        return [self.run_at(rho, service_s) for rho in self.options.rho]


def slowest(service_s):
    """alpha of Theorem 1; with models, which differ, alpha_max of Remark 1."""
    return max(statistics.fmean(times) if times else 0 for times in service_s)


def write_scripts(folder, schedule):
    sources = []
    for number, times in enumerate(schedule.service_s, 1):
        path = folder / f"script-{number}.json"
        service_ms = [round(1000 * seconds, 6) for seconds in times]
        path.write_text(json.dumps({"service_ms": service_ms, "rules": [{"answer": "an answer"}]}))
        sources.append(["--script", path])
    return sources


def parse_options():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    add = parser.add_argument
    add("-n", "--nodes", type=int, default=4, help="number of nodes")
    add("-M", "--layers", type=int, default=1, help="layers of proposals")
    add("-k", "--fan-out", type=int, help="other nodes asked in each layer; default: 3, or all")
    law = "seconds per generation of scripted nodes: const:S, exp:S or lognormal:S:CV"
    add("--service", dest="service_text", default="const:0.1", metavar="LAW", help=law)
    add("--rho", default="0.9,1.1", help="loads to test, separated by commas")
    add("--horizon", type=float, default=300, help="seconds for which users ask, at each load")
    add("--warmup", type=float, default=30, help="seconds at the start that do not count")
    add("--seed", type=int, default=1, help="seed for all random choices")
    add("--simulations", type=int, default=20, help="number of simulated runs to compare with")
    models = "GGUF models to run instead of scripts, separated by commas; or: bundled"
    add("--models", metavar="FILES", help=models)
    add("--json", action="store_true", help="print one JSON object instead of a table")
    options = parser.parse_args()
    try:
        options.rho = [float(rho) for rho in options.rho.split(",")]
        options.service = service_law(options.service_text)
    except (ValueError, argparse.ArgumentTypeError) as error:
        parser.error(str(error))
    if not 1 <= options.nodes <= 32:
        parser.error("--nodes must be from 1 to 32, because each is a process")
    if options.fan_out is None:
        options.fan_out = min(3, options.nodes - 1)
    if not all(0.01 <= rho <= 10 for rho in options.rho):
        parser.error("--rho must be a number from 0.01 to 10")
    if not 0 <= options.fan_out < options.nodes:
        parser.error(
            f"--fan-out must be from 0 to {options.nodes - 1}, with --nodes {options.nodes}"
        )
    if options.warmup < 0:
        parser.error("--warmup must not be negative")
    if not options.warmup + 1 <= options.horizon <= 86_400:
        parser.error(
            f"--horizon must be from {options.warmup + 1:g} to 86400 seconds, "
            f"with --warmup {options.warmup:g}"
        )
    if options.simulations < 2:
        parser.error("--simulations must be at least 2")
    if options.models == "bundled":
        options.models = sorted((BUILD / "models").glob("*.gguf"))
    elif options.models:
        options.models = options.models.split(",")
    return options


def main():
    options = parse_options()
    # Every prompt that waits is a connection, here and at its node, and every proposal another one.
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    try:
        loads = Bench(options).run()
    except KeyboardInterrupt:
        sys.exit(130)
    if not options.json:
        return print_table(options, loads)
    asked = {"nodes": options.nodes, "layers": options.layers, "fan_out": options.fan_out}
    asked["service"] = "models" if options.models else options.service_text
    asked |= {"horizon_s": options.horizon, "warmup_s": options.warmup, "seed": options.seed}
    print(json.dumps(as_json({**asked, "loads": loads})))


if __name__ == "__main__":
    main()
