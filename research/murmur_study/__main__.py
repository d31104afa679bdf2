"""Measures many small models together beside one big model split up, and writes a report."""

import argparse
import importlib
import os
import pathlib
import subprocess
import sys
import tempfile
import time

from murmur_study import machine, report
from murmur_study.files import write_whole
from murmur_study.model_files import bytes_of, fault_of, models_in
from murmur_study.records import Records, keep_build, keep_settings
from murmur_study.section import Section
from murmur_study.study import BUNDLED, BUNDLED_QUESTIONS, PROMPTS, ROOT, Study
from support.client import RefusedError
from testbed import program
from testbed.lab import enter_namespaces
from testbed.say import say
from testbed.waiting import LabError

# In the report's order.
EXPERIMENTS = {
    "map": "The map",
    "split": "A split model",
    "peers": "Speed and network",
    "larger": "A larger model",
    "guessing": "A device that guesses",
    "poor_link": "A poor link",
    "context": "Effective context",
    "document": "A long document",
    "batch": "A batch",
    "throughput": "Several users",
    "failures": "When a device fails",
    "scaling": "More devices",
    "quality": "Quality of the answers",
    "joining": "Joining answers",
    "paper": "The paper, replicated",
}
FROM_PEERS = ("map", "split", "peers")  # these share their records
BREAKS = (LabError, RefusedError, OSError, ValueError, subprocess.SubprocessError)

BUNDLED_REMARK = (
    "These are Murmur's own models, of 1 MB each. Their speeds say little about real ones; this "
    "report only shows that the study runs. --models FOLDER measures yours."
)
FAR_AND_NEAR_MS = [5, 25.5, 100]
LEADER_BYTES = 600e6  # a larger model takes too long to read RULER's texts on two cores


def floats(text):
    return [float(number) for number in text.split(",")]


def parse():
    parser = argparse.ArgumentParser(prog="research/run", description=__doc__)
    add = parser.add_argument
    add("--models", type=pathlib.Path, metavar="FOLDER", help="GGUF files; default: Murmur's own")
    add("--split", type=pathlib.Path, metavar="FILE",
        help="the model that devices share; default: the smallest")  # fmt: skip
    add("--leader", type=pathlib.Path, metavar="FILE",
        help="the model for context and joining; default: the largest up to 600 MB")  # fmt: skip
    add("--quick", action="store_true", help="one model, two round-trip times, about 45 minutes")
    add("--out", type=pathlib.Path, default=ROOT / "build/study/results", metavar="FOLDER",
        help="for records and report; an interrupted study continues there")  # fmt: skip
    add("--only", default=",".join(EXPERIMENTS), metavar="NAMES", help="of: %(default)s")
    add("--systems", default="", metavar="WORD", help="only systems whose name has this word")
    add("--round-trips", type=floats, metavar="MS,...", help="between the devices")
    add("--jitter", type=float, default=0, metavar="MS", help="of each link")
    add("--loss", type=float, default=0, metavar="SHARE", help="of the packets on each link")
    add("--rate", type=float, default=500, metavar="MBIT/S", help="of each link [%(default)g]")
    add("--prompts", type=int, choices=range(1, len(PROMPTS) + 1), metavar="N", help="in each cell")
    add("--tokens", type=int, metavar="N", help="in each answer")
    add("--peers", type=pathlib.Path, metavar="FOLDER",
        help="vLLM and DeepSpeed, as research/install_peers FOLDER installs them")  # fmt: skip
    add("--dataset", type=pathlib.Path, action="append", metavar="FILE",
        help="questions for the quality of answers, as for murmur eval; repeatable")  # fmt: skip
    add("--recorded", type=pathlib.Path, action="append", default=[], metavar="FILE",
        help="recorded answers of models, as from murmur eval --record; repeatable")  # fmt: skip
    add("--writing", type=pathlib.Path, metavar="FILE", help="results of writing.py, to show")
    add("--judge", metavar="URL#MODEL", help="an OpenAI-compatible judge for AlpacaEval 2.0")
    add("--reference", type=pathlib.Path, metavar="FILE", help="AlpacaEval's reference outputs")
    add("--seed", type=int, default=1, help="for all random choices")
    add("--remark", default="", metavar="TEXT", help="is added to the report")
    add("--markdown", type=pathlib.Path, metavar="FOLDER", help="also write the report as Markdown")
    options = parser.parse_args()
    unknown = set(options.only.split(",")) - EXPERIMENTS.keys()
    if unknown:
        parser.error(f"--only: there is no {', '.join(unknown)}")
    if bool(options.judge) != bool(options.reference):
        parser.error("--judge and --reference need each other")
    for path in (
        options.models,
        options.split,
        options.leader,
        options.peers,
        options.reference,
        options.writing,
        *(options.dataset or []),
        *options.recorded,
    ):
        if path and not path.exists():
            parser.error(f"{path} does not exist")
    for model in filter(None, (options.split, options.leader)):
        if fault := fault_of(model):
            parser.error(f"{model}: {fault}")
    for files in (options.dataset or [], options.recorded):
        if len({file.stem for file in files}) < len(files):
            names = ", ".join(map(str, files))
            parser.error(f"two files have the same name, and would share their results: {names}")
    if options.models is None:
        options.remark = f"{BUNDLED_REMARK} {options.remark}".strip()
    options.chosen = [name for name in EXPERIMENTS if name in options.only.split(",")]
    if options.judge and options.chosen != ["quality"]:
        parser.error(
            "--judge needs --only quality: the other experiments are cut off from networks"
        )
    return options


def study_of(options):
    models = models_in(options.models or BUNDLED)
    if not models:
        sys.exit(f"error: {options.models} has no GGUF file of a model that writes text")
    if options.quick and options.models:
        models = models[:1]
    small = [model for model in models if bytes_of(model) <= LEADER_BYTES] or models[:1]
    has_no_questions = not (options.models or options.recorded)
    options.out.mkdir(parents=True, exist_ok=True)
    return Study(
        out=options.out.resolve(),
        models=models,
        split=options.split or models[0],
        leader=options.leader or small[-1],
        is_quick=options.quick,
        seed=options.seed,
        systems=options.systems,
        round_trips_ms=options.round_trips or ([5, 50] if options.quick else FAR_AND_NEAR_MS),
        network={
            "jitter_ms": options.jitter,
            "loss": options.loss,
            "mbit_per_s": options.rate,
        },
        prompts=PROMPTS[: options.prompts or (3 if options.quick else 5)],
        tokens=options.tokens or 32,
        peers=options.peers and options.peers.resolve(),
        datasets=options.dataset or ([BUNDLED_QUESTIONS] if has_no_questions else []),
        recorded=options.recorded,
        judge=options.judge,
        reference=options.reference,
        writing=options.writing,
        murmur=pathlib.Path(os.environ.get("MURMUR", program.MURMUR)),
    )


def main():
    options = parse()
    if options.chosen != ["quality"]:
        try:
            enter_namespaces([sys.executable, "-m", "murmur_study", *sys.argv[1:]])
        except LabError as error:
            print(f"error: {error}", file=sys.stderr)
            sys.exit(2)  # as the scripts do if they cannot start
    study = study_of(options)
    program.MURMUR = study.murmur  # for the programs of research/, which are imported later
    about = machine.describe(study)
    build = about["settings"]["build"]
    keep_build(study.out, build)
    keep_settings(study.out, about["settings"])
    peers = Records(study.out, "peers", build)
    broken = []
    with tempfile.TemporaryDirectory() as data:
        os.environ["XDG_DATA_HOME"] = data  # so that no node finds what its owner has pulled
        for number, name in enumerate(options.chosen, 1):
            say(f"[{number}/{len(options.chosen)}] {EXPERIMENTS[name]}")
            records = peers if name in FROM_PEERS else Records(study.out, name, build)
            if not run(name, study, records):
                broken.append(name)
            write(options, about)  # a later error must not cost this
    say(f"The report: {study.out / 'report.html'}")
    if broken:
        sys.exit(f"error: {', '.join(broken)} broke off; the same command tries again")


def run(name, study, records):
    """Measures an experiment, and saves its section. Returns False if it broke off."""
    experiment = importlib.import_module(f"murmur_study.experiments.{name}")
    began, broke = time.monotonic(), {}
    try:
        experiment.measure(study, records)
    # The programs of research/ end with a message if a node does not start.
    except (*BREAKS, SystemExit) as error:
        say(f"  error: {error}")
        broke = {"the rest of this experiment": " ".join(str(error).split())[:200]}
    section = experiment.show(study, records)
    section.explain_gaps(({} if name in ("map", "split") else records.failures) | broke)
    section.save(study.out / "sections" / f"{name}.json")
    say(f"  {(time.monotonic() - began) / 60:.1f} minutes")
    return not broke


def write(options, about):
    """Writes the report of all experiments in the folder, also those of earlier runs."""
    sections = {
        title: Section.load(file)
        for name, title in EXPERIMENTS.items()
        if (file := options.out / "sections" / f"{name}.json").exists()
    }
    files = sorted(options.out.glob("*.jsonl"))
    page = report.html_report(sections, about, files, options.remark)
    write_whole(options.out / "report.html", page)
    if options.markdown:
        report.write_markdown(options.markdown, sections, about, files, options.remark)


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        say("Interrupted. The same command continues the study.")
        sys.exit(130)
