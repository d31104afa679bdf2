"""What does a slower network cost, if devices share one model or if each has its own?"""

import contextlib
import functools
import statistics

import matplotlib.pyplot as plt
import pandas

from murmur_study import machine
from murmur_study.section import Section, svg
from murmur_study.systems import central_moa, costs, llama_cpp, murmur, murmur_split, vllm, zero
from murmur_study.turns import System, give_up, in_turn, mean_of_positive, ratio, side_by_side
from testbed.links import Link
from testbed.say import say
from testbed.statistics import estimate
from testbed.waiting import LabError

ALONE = "one device"
SPLIT, SPLIT_WIDER = "llama.cpp RPC, 2 devices", "llama.cpp RPC, 4 devices"
LENT, LENT_WIDER = "Murmur's split, 2 devices", "Murmur's split, 4 devices"
SPECULATIVE, CAUTIOUS = f"{SPLIT_WIDER}, speculative", f"{SPLIT_WIDER}, speculative if sure"
AUTO = "Murmur (auto), 3 devices"
CENTRAL, JOINED = "central MoA, 3 devices", "Murmur (moa), 3 devices"
GATHERED = "DeepSpeed ZeRO-3, 2 devices"
VLLM_ALONE, TENSORS = "vLLM, one device", "vLLM, tensors over 2 devices"
PIPELINE = "vLLM, pipeline over 2 devices"
FROM_DISK = "DeepSpeed ZeRO-3, from disk"
# One round-trip time is enough for these. ALONE is measured at all of them, as a control.
WITHOUT_NETWORK = (VLLM_ALONE, FROM_DISK)
SURE = 0.75  # the probability from which a cautious draft model guesses a token
HOME_MS = 5.0
USUAL = "usual"  # the link that the flags describe
# The systems of a heat run side by side. DeepSpeed has its own, because memory is limited.
SPLITS = (LENT, SPLIT, LENT_WIDER, SPLIT_WIDER, SPECULATIVE)
HEATS = ((ALONE, AUTO, JOINED, CENTRAL, *SPLITS, VLLM_ALONE, PIPELINE), (GATHERED, FROM_DISK))

guessing = functools.partial(llama_cpp.split, is_speculative=True)
SYSTEMS = {
    ALONE: System(1, llama_cpp.alone),
    LENT: System(2, murmur_split.split),
    LENT_WIDER: System(4, murmur_split.split),
    SPLIT: System(2, llama_cpp.split),
    SPLIT_WIDER: System(4, llama_cpp.split),
    SPECULATIVE: System(4, guessing),
    CAUTIOUS: System(4, functools.partial(guessing, confidence=SURE)),
    VLLM_ALONE: System(1, functools.partial(vllm.vllm, how=None), polls=True),
    PIPELINE: System(2, functools.partial(vllm.vllm, how="pipeline"), polls=True),
    TENSORS: System(2, functools.partial(vllm.vllm, how="tensor"), polls=True),
    GATHERED: System(2, functools.partial(zero.zero, ranks=2), polls=True),
    FROM_DISK: System(1, functools.partial(zero.zero, ranks=1, from_disk=True), polls=True),
    CENTRAL: System(3, functools.partial(central_moa.central, proposers=3)),
    AUTO: System(3, functools.partial(murmur.cluster, nodes=3)),
    JOINED: System(3, functools.partial(murmur.cluster, nodes=3, plan="murmur:moa", fan_out=2)),
}


def measure(study, records):
    for names in HEATS:
        measure_in_turns(study, records, names, {USUAL: study.network})


def open_cells(study, records, names, networks):
    """Returns the cells without an answer, in the order of asking. All systems get a prompt at one
    round-trip time before any gets the next, and each order is reversed in the next round."""
    links = [(rtt_ms, link) for rtt_ms in study.round_trips_ms for link in networks]
    rounds = [
        (number, {"prompt": prompt, "rtt_ms": rtt_ms, "link": link})
        for number, prompt in enumerate(study.prompts)
        for rtt_ms, link in in_turn(links, number)
    ]
    cells = [
        {"system": name, **setting}
        for turn, (number, setting) in enumerate(rounds)
        for name in in_turn(names, turn)
        if study.systems in name and name not in records.failures
        if name not in WITHOUT_NETWORK or setting["rtt_ms"] == study.round_trips_ms[0]
        if name not in (GATHERED, FROM_DISK) or number < zero.ZeroInference.most
    ]
    return [cell for cell in cells if not records.having(**cell, error="")]


def measure_in_turns(study, records, names, networks):
    """`networks`: by name, the members of a Link other than its round-trip time."""
    cells = open_cells(study, records, names, networks)
    systems = {cell["system"]: SYSTEMS[cell["system"]] for cell in cells}
    if not systems:
        return
    with side_by_side(study, systems, records.failures) as running, contextlib.ExitStack() as stack:
        answers = {}
        for name, it in running.items():
            # Each question begins in its own way: no engine may know it from another cell.
            asked = [
                f"({cell['rtt_ms']:g}, {list(networks).index(cell['link'])}) {cell['prompt']}"
                for cell in cells
                if cell["system"] == name
            ]
            answers[name] = it.service.ask(["Hello!", *asked], study.tokens)
            stack.callback(answers[name].close)
            it.lab.slow_down()
            if error := next(answers[name]).error:  # reads the weights
                give_up(name, it.lab, LabError(error), records.failures)
            it.rest()
        has_failed = {}
        for cell in cells:
            if (name := cell["system"]) in records.failures:
                continue
            lab = running[name].lab
            lab.connect(Link(rtt_ms=cell["rtt_ms"], **networks[cell["link"]]))
            lab.slow_down()
            row = cell | observe(study, lab, answers[name])
            running[name].rest()
            records.add([row])
            told = row["error"] or f"{row['tokens_per_s'] or 0:.1f} tokens/s"
            say(f"  {name}, {cell['rtt_ms']:g} ms: {told}")
            if row["error"] and has_failed.get(name):
                error = LabError(f"two answers in a row failed: {row['error']}")
                give_up(name, lab, error, records.failures)
            has_failed[name] = bool(row["error"])


def observe(study, lab, answers):
    """Asks the next question, and returns what its answer cost."""
    sent, worked_s, energy_j = lab.bytes(), lab.processor_s(), machine.energy_j()
    answer = next(answers)
    return {
        "model": study.split.stem,
        "tokens": answer.tokens,
        "first_token_s": answer.first_token_s,
        "tokens_per_s": answer.tokens_per_s,
        "answer_s": answer.seconds_for(study.tokens),
        "bytes": lab.bytes() - sent,
        "processor_s": lab.processor_s() - worked_s,
        "energy_j": machine.energy_j() - energy_j if energy_j else None,
        "memory_bytes": [host.memory_bytes() for host in lab.hosts],
        "text": answer.text,
        "error": answer.error,
    }


# --- The report ----------------------------------------------------------------------------------


def cells(records, column):
    """The estimates of a column by system and round-trip time, of the answers that came."""
    values = {}
    for row in records.rows:
        if not row["error"] and row.get(column):
            values.setdefault((row["system"], row["rtt_ms"]), []).append(row[column])
    return {cell: mean_of_positive(each) for cell, each in values.items()}


def token_times(records, system):
    """Returns the seconds for a token by prompt, and within that by the round trip's seconds."""
    points = {}
    for row in records.having(system=system):
        if row["tokens_per_s"]:
            points.setdefault(row["prompt"], {})[row["rtt_ms"] / 1000] = 1 / row["tokens_per_s"]
    return points


def steady_token_times(records, system):
    """As token_times(), less the machine's drift from one round-trip time to the next. One device
    shows that drift to the systems that take turns with it, because it uses no network."""
    points = token_times(records, system)
    if system == ALONE or system not in HEATS[0]:
        return points
    for prompt, alone in token_times(records, ALONE).items():
        if points.get(prompt, {}).keys() == alone.keys():
            usual = statistics.fmean(alone.values())
            points[prompt] = {at: each - (alone[at] - usual) for at, each in points[prompt].items()}
    return points


def cost_of(records, system, units=None):
    """Seconds for a token without a delay, and how many round trips it waits for. Each prompt gets
    its own line, because its answers were measured in one round and are not independent.
    `units`: by prompt, the seconds that count as 1."""
    lines = {
        prompt: statistics.linear_regression(list(seconds), list(seconds.values()))
        for prompt, seconds in steady_token_times(records, system).items()
        if len(seconds) > 1 and (units is None or prompt in units)
    }
    if len(lines) < 2:
        return None
    work = (line.intercept / (units[prompt] if units else 1) for prompt, line in lines.items())
    return estimate(work), estimate(line.slope for line in lines.values())


def relative_cost(records, system):
    """As cost_of(), with the seconds as a multiple of one device's in the same round."""
    alone = token_times(records, ALONE)
    units = {prompt: statistics.fmean(seconds.values()) for prompt, seconds in alone.items()}
    return cost_of(records, system, units)


def cost_of_joining(records):
    """Returns how many times as long as one device the plan moa takes for an answer, or None.
    AUTO stands for one device: it is the same program."""
    joined, alone = (records.having(system=name) for name in (JOINED, AUTO))
    return ratio(joined, alone, "answer_s", "prompt")


def per_prompt(records, system, column):
    """Estimates a column over all round-trip times. Each prompt counts once."""
    values = {}
    for row in records.having(system=system, error=""):
        if row[column] is not None:
            values.setdefault(row["prompt"], []).append(row[column])
    return estimate(map(statistics.fmean, values.values())) if values else None


def kilobytes_per_token(records, system):
    rows = records.having(system=system, error="")
    return estimate(row["bytes"] / 1e3 / row["tokens"] for row in rows) if rows else None


def show(study, records):
    section = Section(__doc__)
    names = [name for name in SYSTEMS if records.having(system=name, error="")]
    if not names:
        return section
    caption = f"Seconds for an answer of {study.tokens} tokens, against the round-trip time"
    section.figures[caption] = plot(cells(records, "answer_s"), names, by_theory(study, records))
    if (two := cost_of(records, LENT)) and (four := cost_of(records, LENT_WIDER)):
        section.headline = (
            f"A token of Murmur's split waits for {two[1]} round trips on 2 devices, and {four[1]} "
            "on 4."
        )
    if joined := cost_of_joining(records):
        section.findings.append(
            f"If 3 devices propose and one joins their answers (the plan `moa`), an answer takes "
            f"{joined} times as long as from one."
        )
    section.tables["Round trips for each token"] = waits(records, names)
    section.tables["Times, bytes and memory"] = table(records, names)
    section.notes.append(
        "With the plan `auto`, the user's own device answers here. The central MoA is a script. "
        "In speculative decoding, a smaller form of the model guesses "
        f"{llama_cpp.DRAFTED_TOKENS} tokens for each round trip."
    )
    if GATHERED in names:
        section.notes.append(
            f"DeepSpeed runs separately; its times are extrapolated from {zero.TOKENS} tokens."
        )
    return section


def waits(records, names):
    costs_of = {name: cost_of(records, name) for name in names}
    return pandas.DataFrame(
        {"system": name, "round trips": str(cost[1]) + ("" if cost[1].low > 0 else ", may be 0")}
        for name, cost in costs_of.items()
        if cost
    )


def by_theory(study, records):
    """(ms, seconds for an answer) of the systems that did not run, where theory has a formula."""
    alone, vllm_alone = (per_prompt(records, name, "tokens_per_s") for name in (ALONE, VLLM_ALONE))
    points = {}
    for name in records.failures if alone else ():
        speed = vllm_alone if vllm_alone and name == PIPELINE else alone
        for rtt_ms in study.round_trips_ms:
            token_s = costs.token_s(name, 1 / speed.mean, study.link(rtt_ms), study.model)
            if token_s:
                points.setdefault(name, []).append((rtt_ms, token_s * study.tokens))
    return points


def plot(answers, names, modelled):
    """At the left what a person could use, at the right the rest."""
    usual = [name for name in names if name == ALONE or "llama.cpp" in name or "Murmur" in name]
    figure, panels = plt.subplots(1, 2, figsize=(10, 6.5), sharey=True)
    for axes, shown in zip(panels, (usual, [n for n in names if n not in usual]), strict=True):
        for name in shown:
            cells_of = sorted(
                (rtt, each) for (system, rtt), each in answers.items() if system == name
            )
            at, values = zip(*cells_of, strict=True)
            means, lows, highs = zip(*values, strict=True)
            [line] = axes.plot(at, means, "o-", ms=4, label=name)
            axes.vlines(at, lows, highs, color=line.get_color(), lw=0.8)
        axes.set(xlabel="round-trip time between devices, ms", yscale="log")
    for name, points in modelled.items():
        panels[1].plot(*zip(*points, strict=True), "o--", ms=4, mfc="none", label=f"{name}: theory")
    panels[0].set_ylabel("seconds for an answer")
    for axes in panels:
        if axes.lines:
            axes.legend(loc="upper center", bbox_to_anchor=(0.5, -0.12), fontsize=9)
    figure.tight_layout()
    return svg(figure)


def table(records, names):
    columns = {
        "answer, s": ("answer_s", 1),
        "first token, s": ("first_token_s", 1),
        "tokens/s": ("tokens_per_s", 1),
        "kB for each token": ("bytes", 1e-3),
        "kB for an answer": ("bytes", 1e-3),
        "processor s for each token": ("processor_s", 1),
        "J for each token": ("energy_j", 1),
        "J for an answer": ("energy_j", 1),
    }
    rows = []
    for name in names:
        for rtt_ms in sorted({row["rtt_ms"] for row in records.having(system=name)}):
            asked = records.having(system=name, rtt_ms=rtt_ms)
            came = [row for row in asked if not row["error"]]
            row = {
                "system": name,
                "round trip, ms": f"{rtt_ms:g}",
                "answers": f"{len(came)} of {len(asked)}",
            }
            for title, (column, scale) in columns.items():
                tokens = "tokens" if "each token" in title else None
                values = [
                    scale * each[column] / (each[tokens] if tokens else 1)
                    for each in came
                    if each[column] is not None
                ]
                row[title] = str(estimate(values)) if values else ""
            memory = [sum(each["memory_bytes"]) / 1e6 for each in came]
            row["MB of all devices"] = str(estimate(memory)) if memory else ""
            rows.append(row)
    return pandas.DataFrame(rows).replace("", None).dropna(axis=1, how="all").fillna("")
