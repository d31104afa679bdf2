#!/usr/bin/env python3
"""Gives a real Home Assistant commands, with the harness of the Home LLM Leaderboard.

    research/home_assistant.py MODEL.gguf --ask murmur local@0 --out home.jsonl

Home Assistant asks a node through its Ollama integration, and the devices' states are checked.

  assist-mini   the leaderboard's 49 commands, once each, with its own marks
  held-out      our 60 sentences that ask for no action; right if no device, list or timer changes
  tune          40 more of those, and 30 commands

The harness's limit of 40 s is lifted. Each request gains a limit on its tokens, and the temperature
if --ask names one. The first run installs about 1 GB. The same command resumes.
"""

import argparse
import json
import os
import pathlib
import subprocess
import tempfile

from support.acting import runs, small_home, sources
from testbed.api import Json
from testbed.records import read_records
from testbed.waiting import LabError

HERE = pathlib.Path(__file__).resolve().parent
HARNESS = sources.Source(
    "https://github.com/allenporter/home-assistant-datasets",
    "d5ebbf09893d5753e051cdda76c6dbba479fa116",
    ("home_assistant_datasets", "datasets/assist-mini", "pytest.ini"),
)
HOMES = sources.Source(
    "https://github.com/allenporter/home-assistant-synthetic-home",
    "421cdd91badcc8fedfa63ac156f409772b316e14",
    ("custom_components",),
)
REQUIREMENTS = HERE / "support" / "acting" / "leaderboard_requirements.txt"
SETS = ("assist-mini", "held-out", "tune")


def write_models(folder: pathlib.Path, ways: list[runs.Way], port: int, tokens: int) -> Json:
    """Describes each way to the harness as a model. Returns the plugin's settings for each."""
    folder.mkdir()
    settings = {}
    for number, way in enumerate(ways):
        model = {
            "model_id": f"way{number}",
            "domain": "ollama",
            "description": way.name,
            "config_entry_data": {"url": f"http://127.0.0.1:{port}", "model": way.model},
            # Home Assistant's dialogue switches thinking off, as the leaderboard does.
            "config_entry_options": {"llm_hass_api": "assist", "think": False},
        }
        (folder / f"way{number}.yaml").write_text(json.dumps(model), encoding="utf-8")
        options = {"num_predict": tokens, **way.sampling()}
        settings[f"way{number}"] = {"name": way.name, "options": options}
    return settings


def measure(args: argparse.Namespace) -> None:
    origin = runs.origin_of(args.murmur, args.model, args.out)
    cache = args.cache.resolve()
    harness, homes = HARNESS.fetch(cache, args.harness_git), HOMES.fetch(cache, args.homes_git)
    python = sources.install(cache, "3.14", REQUIREMENTS)
    with (
        tempfile.TemporaryDirectory() as scratch,
        runs.node_of(args.murmur, args.model, args.flags) as node,
    ):
        ways = write_models(pathlib.Path(scratch, "models"), args.ask, node.port, args.tokens)
        for name in args.sets:
            dataset = harness / "datasets" / name
            if is_own := name != "assist-mini":
                dataset = pathlib.Path(scratch, name)
                small_home.write_dataset(name, dataset)
            job = {"out": str(args.out.resolve()), "origin": origin, "ways": ways}
            job |= {"set": name, "is_own": is_own, "only": args.only}
            job |= {"alternate": args.alternate, "turns": args.turns, "misses": args.only_misses}
            environment = os.environ | {
                "ACTING_JOB": json.dumps(job),
                "PYTHONPATH": os.pathsep.join(map(str, (harness, homes, HERE))),
                "PYTHONHASHSEED": "0",  # Sets decide the order in the tools' descriptions.
                "NO_PROXY": "127.0.0.1",
                "HOME": scratch,
            }
            command = [str(python), "-m", "pytest", "-qq", "--tb=short", "--show-capture=no"]
            command += ["-p", "no:cacheprovider", "-p", "support.acting.leaderboard_plugin"]
            command += [str(harness / "home_assistant_datasets/tool/assist/collect"), "--count=1"]
            command += [f"--dataset={dataset}", f"--models={','.join(ways)}"]
            command += [f"--model_output_dir={scratch}/unused"]
            done = subprocess.run(
                command, cwd=scratch, env=environment, stdout=subprocess.PIPE, check=False
            )
            if done.returncode not in (0, 5):  # With 5, pytest found nothing left to do.
                raise LabError(f"the harness failed:\n{done.stdout.decode()[-4000:]}")


def parts_of(record: Json) -> list[str]:
    """Counts our sentences by their kind, and those that ask for no action also together."""
    name, kind = record["set"], record["kind"]
    if name == "assist-mini":
        return [name]
    if kind == "command":
        return [f"{name}, commands"]
    return [f"{name}, no action", f"{name}, no action: {kind}"]


def main() -> None:
    parser = runs.parser_for(__doc__)
    runs.add_ways(parser)
    add = parser.add_argument
    add("--sets", nargs="+", choices=SETS, default=SETS[:2], help="default: assist-mini held-out")
    add("--only", default="", metavar="REGEX", help="ask only the cases with such an id")
    add("--turns", type=int, default=4, help="the most requests for a sentence; default: 4")
    add(
        "--alternate",
        choices=("home", "case"),
        default="home",
        help="change the way to ask after each home (default; spares the cache), or each case",
    )
    add("--cache", type=pathlib.Path, default=sources.CACHE, help="for the sources and packages")
    add("--harness-git", type=pathlib.Path, help=f"a local clone of {HARNESS.url}")
    add("--homes-git", type=pathlib.Path, help=f"a local clone of {HOMES.url}")
    args = parser.parse_args()
    measure(args)
    runs.print_marks(read_records(args.out), parts_of)


if __name__ == "__main__":
    runs.run_command(main)
