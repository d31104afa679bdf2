"""A pytest plugin that runs inside the Home LLM Leaderboard's harness, in that harness's Python.

It orders and skips cases, bounds the answers, and writes a record of each case. The environment
variable ACTING_JOB holds its settings as JSON; `research/home_assistant.py` sets it.
Home Assistant is imported only within the cases, where pytest captures its warnings.
"""

import contextlib
import json
import os
import pathlib
import re
import time
from collections.abc import AsyncIterator, Iterator
from importlib import import_module
from typing import Any
from unittest.mock import patch

import ollama
import pytest
from support.acting.runs import is_solved, progress
from testbed.api import Json
from testbed.records import append, finished_in
from testbed.say import say

JOB = json.loads(os.environ["ACTING_JOB"])
OUT = pathlib.Path(JOB["out"])


def case_of(task: Any) -> str:
    """Returns the harness's name of a case. Each of our own cases has its file's name."""
    return str(task.record_source.record_path.stem if JOB["is_own"] else task.task_id)


def trial_of(task: Any, model_id: str) -> str:
    way = JOB["ways"][model_id]["name"]
    return f"{JOB['origin']['model']}/{way}/{JOB['set']}/{case_of(task)}"


@pytest.hookimpl(trylast=True)  # type: ignore[untyped-decorator]
def pytest_collection_modifyitems(items: list[Any]) -> None:
    """Leaves out finished trials, and keeps a home's together, since they share their prompt."""
    # Two cases of assist-mini have one name. The harness keeps the result of the later one.
    trials = {
        trial_of(it.callspec.params["eval_task"], it.callspec.params["model_id"]): it
        for it in items
    }
    cases = list(dict.fromkeys(case_of(it.callspec.params["eval_task"]) for it in items))
    chosen = [case for case in cases if re.search(JOB["only"], case)]

    def place(item: Any) -> tuple[str, int, int]:
        task = item.callspec.params["eval_task"]
        home = task.record_source.record_path.parent.name
        case = chosen.index(case_of(task))
        way = list(JOB["ways"]).index(item.callspec.params["model_id"])
        return (home, case, way) if JOB["alternate"] == "case" else (home, way, case)

    finished = finished_in(OUT)
    items[:] = sorted(
        (
            item
            for trial, item in trials.items()
            if trial not in finished and case_of(item.callspec.params["eval_task"]) in chosen
        ),
        key=place,
    )
    for item in items:  # With `autouse`, the fixture would come before those that build the home.
        item.fixturenames = [*item.fixturenames, "record_case"]


@contextlib.contextmanager
def recorded_turns(options: Json) -> Iterator[list[Json]]:
    """Adds `options` to each chat request of Ollama's client, and keeps the request and reply."""
    turns: list[Json] = []
    send = ollama.AsyncClient._request

    async def watch(parts: AsyncIterator[Any], turn: Json) -> AsyncIterator[Any]:
        began = time.monotonic()
        try:
            async for part in parts:
                turn["text"] += part.message.content or ""
                turn["calls"] += [it.function.model_dump() for it in part.message.tool_calls or ()]
                if part.done:
                    turn["end"] = part.model_dump(exclude={"message"}, exclude_none=True)
                yield part
        except Exception as error:  # Home Assistant would let it through, and end the harness.
            turn["failure"] = str(error) or repr(error)
        finally:
            turn["seconds"] = round(time.monotonic() - began, 3)

    async def request(client: Any, *arguments: Any, **named: Any) -> Any:
        if "/api/chat" not in arguments:
            return await send(client, *arguments, **named)
        named["json"]["options"] |= options
        turns.append({"request": named["json"], "text": "", "calls": []})
        return watch(await send(client, *arguments, **named), turns[-1])

    with patch.object(ollama.AsyncClient, "_request", request):
        yield turns


def passes_checks(output: Any) -> bool:
    """Returns the harness's own mark."""
    checks = vars(import_module("home_assistant_datasets.tool.assist.eval.test_eval"))
    try:
        for check in (it for name, it in checks.items() if name.startswith("test_")):
            with contextlib.suppress(pytest.skip.Exception):
                check(output)
    except (AssertionError, ValueError):
        return False
    return True


@pytest.fixture  # type: ignore[untyped-decorator]
async def record_case(
    hass: Any, eval_task: Any, model_id: str, context_device_id: str | None, capsys: Any
) -> AsyncIterator[None]:
    """Writes the case's record in place of the harness's file."""
    if JOB["misses"] and is_solved(OUT, trial_of(eval_task, next(iter(JOB["ways"])))):
        pytest.skip("--only-misses: the first way was right")
    way = JOB["ways"][model_id]
    timers: list[str] = []
    if JOB["is_own"]:
        # Home Assistant offers the tools for timers only to a device that can ring.
        import_module("homeassistant.components.intent").async_register_timer_handler(
            hass, context_device_id, lambda event, _timer: timers.append(str(event))
        )

    def write(_writer: Any, output: Any) -> None:
        unexpected = output.context.get("unexpected_states")
        if JOB["is_own"]:  # The harness would count a refusal with "Sorry" as wrong.
            is_right = not unexpected and bool(timers) == ("expect_tool_call" in output.task)
        else:
            is_right = passes_checks(output)
        record = {
            "trial": trial_of(eval_task, model_id),
            **JOB["origin"],
            "set": JOB["set"],
            "id": case_of(eval_task),
            "way": way["name"],
            "kind": eval_task.category,
            "sentence": eval_task.input_text,
            "expected": output.task.get("expect_changes"),
            "right": is_right,
            "unexpected": unexpected,
            "timers": timers,
            "answer": output.response,
            "seconds": round(output.context["duration_ms"] / 1000, 3),
            "turns": turns,
        }
        if failures := [turn["failure"] for turn in turns if "failure" in turn]:
            record |= {"error": failures[0], "right": False}
        append(OUT, json.loads(json.dumps(record, default=str)))
        with capsys.disabled():
            say(progress(record))

    with (
        recorded_turns(way["options"]) as turns,
        patch("home_assistant_datasets.scrape.ModelOutputWriter.write", write),
        patch("home_assistant_datasets.agent.retryable.TIMEOUT", None),
        patch("home_assistant_datasets.agent.retryable.MAX_TRIES", 1),
        patch("homeassistant.components.ollama.entity.MAX_TOOL_ITERATIONS", JOB["turns"]),
    ):
        yield
