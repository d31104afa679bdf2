"""How long a text can one model use, and how long a text can the cluster?"""

import dataclasses
import json
import subprocess

import matplotlib.pyplot as plt
import pandas

from murmur_study.model_files import listed
from murmur_study.records import Records
from murmur_study.section import Section, points, svg
from murmur_study.study import Study
from testbed.api import Json
from testbed.waiting import LabError

TASKS = ("niah_multikey_2", "vt", "fwe", "qa_1")  # one of each family


@dataclasses.dataclass(frozen=True)
class Reader:
    plan: str
    nodes: int
    context_tokens: int
    lengths: str
    quick_lengths: str


# One model gets a context that holds every text. The cluster's holds none.
ALONE, CLUSTER = "one model", "the cluster"
READERS = {
    ALONE: Reader("local", 1, 4096, "1k,2k,4k", "1k,4k"),
    CLUSTER: Reader("auto", 2, 2048, "4k,16k,64k", "4k,16k"),
}


def measure(study: Study, records: Records) -> None:
    for who, reader in READERS.items():
        if not records.having(who=who):
            records.add([{"who": who, "model": study.leader.stem, **scores_of(study, reader)}])


def scores_of(study: Study, reader: Reader) -> Json:
    """Runs `murmur eval --ruler`, which resumes. The seed gives all readers the same texts."""
    lengths, samples = (reader.quick_lengths, 1) if study.is_quick else (reader.lengths, 2)
    command = [study.murmur, "eval", "--ruler", "--nodes", reader.nodes]
    command += ["--ctx", reader.context_tokens, "--plan", reader.plan, "--tasks", ",".join(TASKS)]
    command += ["--lengths", lengths, "--samples", samples, "--seed", study.seed]
    command += ["--out", study.out / "eval" / f"ruler-{reader.plan}", "--json"]
    with listed([study.leader]) as model:
        words = [*map(str, command), "--models", model]
        done = subprocess.run(words, stdout=subprocess.PIPE, check=False)
    if not done.stdout:
        raise LabError(
            f"murmur eval --ruler ended with status {done.returncode} and no result; "
            "its own messages are above"
        )
    result: Json = json.loads(done.stdout)
    [system] = result.pop("systems")
    return result | dict(system)


def show(_study: Study, records: Records) -> Section:
    section = Section(__doc__)
    rows = {row["who"]: row for row in records.rows}
    if rows.keys() != READERS.keys():
        return section
    # A model that was trained on less than the context that it gets refuses the longer texts.
    read = [each for each in rows[ALONE]["lengths"] if not each["refused"]]
    told = (f"{points(it, 'score')}% at {it['length']:,} tokens" for it in read[:1] + read[1:][-1:])
    alone = (
        f"In RULER, one model scores {' and '.join(told)}."
        if read
        else "One model refuses all of RULER's texts."
    )
    same, *_, longest = rows[CLUSTER]["lengths"]
    section.headline = (
        f"{alone} The cluster scores {points(longest, 'score')}% at {longest['length']:,}."
    )
    section.figures["RULER's score against the length of the text"] = plot(rows)
    section.findings.append(
        f"At {same['length']:,} tokens the cluster scores {points(same, 'score')}%."
    )
    effective = (
        f"{f'{length:,} tokens' if (length := row['effective_length']) else 'none'} for {who}"
        for who, row in rows.items()
    )
    section.findings.append(
        f"The effective length needs a score above the dashed line: {', '.join(effective)}."
    )
    section.tables["RULER by length"] = pandas.DataFrame(
        {"who reads": who, "tokens": each["length"], "score, %": str(points(each, "score"))}
        | {task: round(100 * it["score"]) for task, it in each["by_task"].items()}
        | {"failed": each["failed"] + each["refused"]}
        for who, row in rows.items()
        for each in row["lengths"]
    )
    section.notes.append(
        f"{rows[ALONE]['model']} alone reads the whole text. In the cluster, two nodes run it with "
        f"a context of {READERS[CLUSTER].context_tokens:,} tokens, as with `murmur ask --file`. "
        "For such questions Murmur searches or counts, and its model reads only a few passages. A "
        "single node does that too, so this gain does not need the second one. A "
        f"point has {len(TASKS) * rows[ALONE]['samples']} samples from the four families of "
        "NVIDIA's RULER. `murmur eval --ruler` generates them, so the scores cannot be compared "
        "with published ones."
    )
    for who, row in rows.items():
        if failed := sum(each["failed"] for each in row["lengths"]):
            section.notes.append(f"Failed answers of {who}, which score 0: {failed}.")
    return section


def plot(rows: dict[str, Json]) -> str:
    figure, axes = plt.subplots(figsize=(5.5, 3.4))
    for who, row in rows.items():
        lengths = [each["length"] for each in row["lengths"]]
        means, lows, highs = zip(*(points(it, "score") for it in row["lengths"]), strict=True)
        axes.plot(lengths, means, "o-", ms=4, label=who)
        axes.fill_between(lengths, lows, highs, alpha=0.15)
    axes.axhline(100 * rows[ALONE]["threshold"], color="#777777", lw=1, ls="--")
    axes.set(xlabel="tokens", ylabel="score, %", xscale="log", ylim=(0, 102))
    ticks = sorted({each["length"] for row in rows.values() for each in row["lengths"]})
    axes.set_xticks(ticks, [f"{length:,}" for length in ticks])
    axes.minorticks_off()
    axes.legend()
    return str(svg(figure))
