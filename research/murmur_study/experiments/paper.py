"""Can the paper's figures be reproduced, and does its theorem hold on both sides of 1?"""

import itertools
import json
import random
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from statistics import fmean

import matplotlib.pyplot as plt
import pandas

from murmur_study.section import Section, svg
from murmur_study.systems import murmur
from support.bench_command import run_bench
from testbed.lab import Lab
from testbed.say import say
from testbed.statistics import Estimate, estimate, short

PROMPTS = 10  # as in the paper, from the users of four devices
SERVICE_S = 0.2  # of a generation here; the paper's took 43 s to 194 s
NEAR_LIMIT = (0.9, 1.1)  # loads


def measure(study, records):
    if not records.having(kind="simulated"):
        records.add([{"kind": "simulated", **row} for row in simulated(study)["rows"]])
    for seed in range(study.seed, study.seed + (1 if study.is_quick else 3)):
        if not records.having(kind="processes", seed=seed):
            records.add(with_processes(study, records.having(kind="simulated"), seed))
    for load in NEAR_LIMIT:
        if not records.having(kind="theorem", rho=load):
            records.add([{"kind": "theorem", **under_load(study, load)}])


def simulated(study):
    command = [study.murmur, "sim", "paper", "--json", "--seed", str(study.seed)]
    done = subprocess.run(command, capture_output=True, check=True)
    return json.loads(done.stdout)


def with_processes(study, settings, seed):
    """The tables' settings with real nodes, whose models take SERVICE_S for every text. Users ask
    as much faster as these are faster than the paper's, so the load is the paper's, too."""
    script = study.out / "script.json"
    rules = [{"answer": "an answer"}]
    script.write_text(json.dumps({"service_ms": [1000 * SERVICE_S], "rules": rules}))
    no_limits = ["--queue-jobs", 100_000, "--layer-deadline", 86_400]
    source = ["--script", script, *no_limits]
    rows = []
    with Lab(4, study.cores_each, seed) as lab:
        with murmur.cluster(study, lab, 4, sources=[source]):
            for setting in settings:
                faster = setting["service_time_s"] / SERVICE_S
                latency_s, queue = replay(lab.hosts, setting, 0.25 * faster, seed)
                names = ("table", "layers", "fan_out", "paper_latency_s", "paper_queue")
                rows.append(
                    {
                        "kind": "processes",
                        "seed": seed,
                        **{name: setting[name] for name in names},
                        "latency_s": latency_s * faster,
                        "queue": queue,
                    }
                )
                say(f"  table {setting['table']}, M={setting['layers']}, k={setting['fan_out']}")
    return rows


def replay(hosts, setting, rate_per_s, seed):
    """Ten prompts. Returns the mean latency, and the mean number of jobs that wait at a node."""
    draw = random.Random(f"{seed} {setting['layers']} {setting['fan_out']}")
    plan = {"layers": setting["layers"], "fan_out": setting["fan_out"]}
    question = {"role": "user", "content": "a question"}
    body = {"model": "murmur:moa", "messages": [question], "murmur": plan}
    arrivals_s = itertools.accumulate(draw.expovariate(4 * rate_per_s) for _ in range(PROMPTS))

    def ask(after_s, host):
        time.sleep(after_s)
        began = time.monotonic()
        _, answer = host.api.request("/v1/chat/completions", body)
        if "error" in json.loads(answer):
            raise RuntimeError(answer)
        return time.monotonic() - began

    waiting = []
    with ThreadPoolExecutor(PROMPTS) as pool:
        asking = [pool.submit(ask, after_s, draw.choice(hosts)) for after_s in arrivals_s]
        while not all(user.done() for user in asking):
            for host in hosts:
                waiting.append(json.loads(host.api.get("/health")[1])["queue"]["waiting"])
            time.sleep(0.05)
    return fmean(user.result() for user in asking), fmean(waiting)


def under_load(study, load):
    """Runs real nodes whose users ask `load` times as often as Theorem 1 allows."""
    horizon, warmup, service = (30, 5, "const:0.05") if study.is_quick else (150, 15, "const:0.1")
    say(f"  Theorem 1, {horizon} s at a load of {load:g}")
    flags = {"rho": load, "horizon": horizon, "warmup": warmup, "service": service}
    printed = run_bench(study.murmur, "load", flags | {"seed": study.seed, "json": True})
    return json.loads(printed)["loads"][0]


# --- The report ----------------------------------------------------------------------------------


def show(study, records):
    section = Section(__doc__)
    if not records.having(kind="theorem", rho=NEAR_LIMIT[-1]):
        return section
    settings = records.having(kind="simulated")
    rows, ratios = [], []
    for setting in settings:
        key = {name: setting[name] for name in ("table", "layers", "fan_out")}
        real = records.having(kind="processes", **key)
        latency = estimate(row["latency_s"] for row in real)
        ratios.append(latency.mean / setting["paper_latency_s"])
        rows.append(
            {
                "table": setting["table"],
                "M": setting["layers"],
                "k": setting["fan_out"],
                "load": short(setting["rho_theorem"]),
                "latency in the paper, s": short(setting["paper_latency_s"]),
                "simulated": str(simulated_spread(setting["latency_s"])),
                "processes": str(latency) if len(real) > 1 else short(latency.mean),
                "queue in the paper": short(setting["paper_queue"]),
                "queue, simulated": str(simulated_spread(setting["waiting"])),
                "queue, processes": str(estimate(row["queue"] for row in real)),
            }
        )
    section.tables["Tables I and II"] = pandas.DataFrame(rows)
    section.findings.append(
        f"Real nodes with scripted models take {estimate(ratios)} times as long as the simulator, "
        "which is fitted to the paper's tables."
    )
    theorem = {row["rho"]: row for row in records.having(kind="theorem")}
    section.figures["Theorem 1: growth of a queue against the load"] = plot_theorem(theorem)
    below, above = (growth_of(theorem[load]["real"]) for load in NEAR_LIMIT)
    section.findings.append(
        f"A queue grows by {below} jobs/s at a load of {NEAR_LIMIT[0]}, and by {above} at "
        f"{NEAR_LIMIT[1]}."
    )
    section.notes.append(
        "Each load is one run; its interval is the spread of simulated runs. The paper's own loads "
        "are far above 1, so they do not test Theorem 1. Its accuracies, from ten prompts, cannot "
        "be replicated."
    )
    return section


def simulated_spread(figure):
    return Estimate(figure["mean"], *figure["repetitions_95"])


def growth_of(run):
    return Estimate(run["growth_per_s"], *run["growth_per_s_ci95"])


def plot_theorem(theorem):
    """`theorem`: the records by load."""
    figure, axes = plt.subplots(figsize=(5, 3.4))
    for key, label, mark in (("real", "real nodes", "o"), ("simulated_seeds", "simulated", "x")):
        values = [growth_of(row[key]) for row in theorem.values()]
        means, margins = [v.mean for v in values], [v.high - v.mean for v in values]
        axes.errorbar(list(theorem), means, margins, fmt=mark, label=label)
    axes.axvline(1, color="#777777", lw=1, label="the theorem's limit")
    axes.set(xlabel="load", ylabel="growth of a queue, jobs/s")
    axes.legend()
    return svg(figure)
