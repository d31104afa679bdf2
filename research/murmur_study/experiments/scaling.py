"""What does one more device add, and what does it cost?"""

import json
import subprocess

import matplotlib.pyplot as plt
import pandas

from murmur_study.section import Section, svg
from murmur_study.systems import murmur
from testbed.lab import Lab
from testbed.say import say
from testbed.statistics import estimate, figure

FEWEST = 4
SIZES = (FEWEST, 16, 64, 250, 1000)
LOAD = 0.8  # of what Theorem 1 allows FEWEST devices
SERVICE_S = 10.0  # of a simulated generation, on average
PROMPTS = 1500  # at least, simulated for each size
ANSWERS = 3  # of real nodes
WITH_USERS, WITHOUT = "each device brings a user", "only the devices are more"


def measure(study, records):
    for nodes in range(2, study.devices + 1):
        if not records.having(kind="processes", nodes=nodes):
            records.add([{"kind": "processes", **row} for row in with_processes(study, nodes)])
    for nodes in SIZES:
        for users in (WITH_USERS, WITHOUT):
            for seed in range(study.seed, study.seed + (3 if study.is_quick else 10)):
                if not records.having(users=users, nodes=nodes, seed=seed):
                    records.add([simulated(study, users, nodes, seed)])
        say(f"  {nodes} simulated devices")


def simulated(study, users, nodes, seed):
    """M=1, k=3: five generations for each prompt."""
    rate = LOAD / (5 * SERVICE_S) * (1 if users == WITH_USERS else FEWEST / nodes)
    what = ["-n", nodes, "-M", 1, "-k", 3, "--service", f"exp:{SERVICE_S}", "--rate", rate]
    horizon_s = max(600 * SERVICE_S, PROMPTS / rate / nodes)  # until queues are as they stay
    ends = ["--horizon", horizon_s, "--seed", seed, "--network", "wifi", "--json"]
    command = [str(word) for word in (study.murmur, "sim", *what, *ends)]
    done = json.loads(subprocess.run(command, capture_output=True, check=True).stdout)
    figures = {"latency_s": done["mean_latency_s"], "queue": done["mean_queue"]}
    return {"kind": "simulated", "users": users, "nodes": nodes, "seed": seed, **figures}


def with_processes(study, nodes):
    """What real nodes send for an answer."""
    with Lab(nodes, study.cores_each, study.seed) as lab:
        with murmur.cluster(study, lab, nodes, "murmur:moa", fan_out=nodes - 1) as service:
            rows = []
            sent = lab.bytes()
            for answer in service.ask(study.prompts[:ANSWERS], study.tokens):
                now = lab.bytes()
                rows.append({"nodes": nodes, "answer_bytes": now - sent, "error": answer.error})
                sent = now
    say(f"  {nodes} real nodes")
    return rows


def show(study, records):
    section = Section(__doc__)
    if not records.having(users=WITHOUT, nodes=SIZES[-1]):
        return section
    frame = records.frame()
    simulation = frame[frame["kind"] == "simulated"]
    latencies = {
        cell: estimate(rows) for cell, rows in simulation.groupby(["users", "nodes"])["latency_s"]
    }
    caption = "Simulated seconds for an answer"
    section.figures[caption] = plot(latencies)
    few, many = FEWEST, SIZES[-1]
    grown = latencies[WITH_USERS, many] / latencies[WITH_USERS, few]
    relieved = latencies[WITHOUT, many] / latencies[WITHOUT, few]
    section.findings += [
        f"If each device brings a user who asks as much as the others, an answer with {many} "
        f"simulated devices takes {grown} times as long as with {few}.",
        f"If {many} devices serve the users of {few}, an answer takes {relieved} times as long.",
    ]
    real = frame[(frame["kind"] == "processes") & (frame["error"] == "")]
    section.tables["Bytes of real nodes: median and range"] = pandas.DataFrame(
        {"devices": f"{nodes:g}", "kB for an answer of moa": figure(list(sent / 1e3), digits=0)}
        for nodes, sent in real.groupby("nodes")["answer_bytes"]
    )
    section.notes.append(
        f"A text takes {SERVICE_S:g} s, and a question five texts on four devices (`moa`)."
    )
    return section


def plot(latencies):
    drawing, axes = plt.subplots(figsize=(5.5, 3.6))
    for users, label in ((WITH_USERS, WITH_USERS), (WITHOUT, "more devices, the same users")):
        values = [latencies[users, size] for size in SIZES]
        spread = [[v.mean - v.low for v in values], [v.high - v.mean for v in values]]
        means = [value.mean for value in values]
        axes.errorbar(SIZES, means, spread, marker="o", ms=4, label=label)
    axes.set(xlabel="devices", ylabel="seconds for an answer", xscale="log", ylim=(0, None))
    axes.set_xticks(SIZES, [str(size) for size in SIZES])
    axes.legend()
    return svg(drawing)
