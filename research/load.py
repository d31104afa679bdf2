#!/usr/bin/env python3
"""Tests whether the queues of real nodes stay bounded under a given load.

  research/load.py --rho 0.9,1.1 --service exp:0.1 --horizon 600 --warmup 60
  research/load.py -M 2 -k 2 --rho 0.8 --models bundled --json

Runs `murmur bench load` of this build, and prints its figures as a Markdown table.
docs/research/stability_load.md describes the figures and has results. Needs a release build:
scripts/setup --for bench.
"""
import argparse
import json

from support.bench_command import run_bench
from testbed.program import MURMUR


def check_service(text):
    form, *numbers = text.split(":")
    if len(numbers) != {"const": 1, "exp": 1, "lognormal": 2}.get(form):
        raise argparse.ArgumentTypeError("must be const:S, exp:S or lognormal:S:CV")
    mean, *_ = map(float, numbers)
    if not 0.001 <= mean <= 3600:
        raise argparse.ArgumentTypeError("must have a mean from 0.001 to 3600 seconds")


def with_interval(figures, name):
    low, high = figures[name + "_ci95"]
    return f"{figures[name]:.2f}" + ("" if high is None else f" [{low:.2f} .. {high:.2f}]")


def print_table(options, loads):
    what = "of models" if options.models else options.service_text
    print(
        f"{options.nodes} nodes, M={options.layers}, k={options.fan_out}, service {what}, "
        f"{options.horizon:g} s with {options.warmup:g} s of warm-up\n"
    )
    print("| rho | who | came | done | jobs per queue [95%] | prompts | latency, s | p50 | p99 "
          "| growth, jobs/s [95%] | queues |\n|" + "---|" * 11)  # fmt: skip
    seeds = f"simulated, {options.simulations} seeds"
    rows = {"real": "processes", "simulated": "simulated, same arrivals", "simulated_seeds": seeds}
    for load in loads:
        for key, who in rows.items():
            it = load[key]
            verdict = {True: "bounded", False: "growing", None: "unclear"}[it["bounded"]]
            shown = [
                f"{load['rho']:g}",
                who,
                f"{it['rho_measured']:.3f}",
                f"{it['utilisation']:.3f}",
                with_interval(it, "mean_queue"),
                f"{it['mean_open_prompts']:.2f}",
                *(f"{it[name]:.2f}" for name in ("mean_latency_s", "latency_p50_s")),
                f"{it['latency_p99_s']:.2f}",
                with_interval(it, "growth_per_s"),
                verdict,
            ]
            print("| " + " | ".join(shown) + " |")
    print()
    for load in loads:
        counts = load["real"]["counts"]
        ends = ("asked", "answered", "refused", "failed", "unfinished")
        print(
            f"rho {load['rho']:g}: {load['arrival_rate_per_s']:.4g} prompts per second from each "
            f"user; {', '.join(f'{counts[end]} {end}' for end in ends)}; {counts['generations']} "
            f"generations of {1000 * load['real']['service_mean_s']:.2f} ms, "
            f"{counts['left_in_queues']} left in the queues, sent at most "
            f"{counts['late_max_ms']:.0f} ms late"
        )
        if counts["failure"]:
            print(f"  the first that failed: {counts['failure']}")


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
        check_service(options.service_text)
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
    return options


def main():
    options = parse_options()
    flags = {**vars(options), "rho": ",".join(map(str, options.rho)), "json": True}
    flags["service"] = flags.pop("service_text")
    printed = run_bench(MURMUR, "load", flags)
    if options.json:
        print(printed, end="")
    else:
        print_table(options, json.loads(printed)["loads"])


if __name__ == "__main__":
    main()
