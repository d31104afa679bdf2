"""Turns our own home and sentences, in `research/small_home`, into a dataset of the leaderboard."""

import json
import pathlib
import tomllib
from collections.abc import Iterator

from testbed.api import Json

FOLDER = pathlib.Path(__file__).resolve().parents[2] / "small_home"
SPEAKER = "speaker"  # The device that hears the sentence.
# The harness compares the home's states only if a case expects one, so each expects this one.
CONSTANT = {"sensor.humidity": {"state": "48"}}


def read(name: str) -> Json:
    return tomllib.loads((FOLDER / f"{name}.toml").read_text(encoding="utf-8"))


def inventory(home: Json, language: str) -> Json:
    """Returns the home as the integration `synthetic_home` reads it."""
    return {
        "areas": [{"id": key, "name": names[language]} for key, names in home["areas"].items()],
        "devices": [{"id": SPEAKER, "name": SPEAKER}],
        "entities": [
            {"id": key, "name": entity["names"][language]}
            | {field: entity[field] for field in ("area", "state", "attributes") if field in entity}
            for key, entity in home["entities"].items()
        ],
    }


def action(home: Json, case: str | Json) -> Json:
    """Returns the harness's test of a command, or of a sentence that must change nothing."""
    fields: Json = {"say": case} if isinstance(case, str) else case
    changes = {key: value for key, value in fields.items() if key not in ("say", "timer")}
    test: Json = {
        "sentences": [fields["say"]],
        "context_device": SPEAKER,
        "expect_changes": dict(CONSTANT),
        "ignore_changes": {},
    }
    for key, wanted in changes.items():
        attributes = {name: value for name, value in wanted.items() if name != "state"}
        test["expect_changes"][key] = {"state": wanted.get("state"), "attributes": attributes}
        follows = home["entities"][key].get("follows", [])
        test["ignore_changes"][key] = [name for name in follows if name not in wanted]
    if fields.get("timer"):
        test["expect_tool_call"] = {"tool_name": "HassStartTimer"}
    return test


def files(half: str) -> Iterator[tuple[str, Json]]:
    """Yields the path and content of each file of the dataset `held-out` or `tune`."""
    home = read("home")
    yield "dataset_card.yaml", {"name": half, "description": half, "urls": []}
    for language, kinds in read(half).items():
        yield f"{language}/_fixtures.yaml", inventory(home, language)
        for kind, cases in kinds.items():
            for number, case in enumerate(cases, 1):
                record = {"category": kind, "tests": [action(home, case)]}
                yield f"{language}/{language}-{kind}-{number:02}.yaml", record


def write_dataset(half: str, folder: pathlib.Path) -> None:
    """Writes JSON, which the harness reads as YAML."""
    for name, content in files(half):
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(json.dumps(content, ensure_ascii=False), encoding="utf-8")
