#!/usr/bin/env python3
"""Lets Codex and Claude Code attempt three small edits through `murmur launch`, and checks them.

    research/agents.py granite-8b.gguf --out attempts

The agents must be in PATH. They get an empty home folder and no network, and may change only the
project. A check runs the code that the model wrote, with your rights. The same command resumes.

Each attempt has a folder in --out with the model's raw prompts and answers in their order, the
agent's own record (agent.txt) and the changes (changes.diff).
"""

import argparse
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

from support.coding.edits import EDITS, Edit, write_files
from support.coding.raw_texts import RawTexts
from testbed import namespaces
from testbed.api import Json
from testbed.program import MURMUR
from testbed.records import append, finished_in, read_records
from testbed.say import say
from testbed.servers import ALL_THREADS, Server, free_port
from testbed.tables import print_table
from testbed.waiting import wait_until

NO_TMP = "sandbox_workspace_write.exclude_slash_tmp=true"
AGENTS = {
    "codex": ["exec", "--json", "--sandbox", "workspace-write", "-c", NO_TMP],
    "claude": ["-p", "--output-format=stream-json", "--verbose", "--permission-mode=acceptEdits"],
}
CONTEXT = 32768
LOADING_S = 1800
LOOK_EVERY_S = 2


def run_agent(
    words: list[str], home: pathlib.Path, record: pathlib.Path, limit: Callable[[], str]
) -> str:
    """Returns how the agent ended. Stops it once `limit` names a reason."""
    variables = {"PATH": os.environ["PATH"], "HOME": str(home), "TMPDIR": str(home / "tmp")}
    with record.open("wb") as out:
        agent = subprocess.Popen(
            words,
            cwd=home / "project",
            env=variables,
            stdin=subprocess.DEVNULL,
            stdout=out,
            stderr=out,
            start_new_session=True,
        )
    try:
        while not (reason := limit()):
            with contextlib.suppress(subprocess.TimeoutExpired):
                return f"exit code {agent.wait(LOOK_EVERY_S)}"
        return reason
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(agent.pid, signal.SIGKILL)
        agent.wait()


def fresh_project(home: pathlib.Path, edit: Edit) -> pathlib.Path:
    """Returns the same path each time, so that the agent's instructions stay in the cache."""
    shutil.rmtree(home, ignore_errors=True)
    project = home / "project"
    project.mkdir(parents=True)
    (home / "tmp").mkdir()
    write_files(project, edit.files)
    for words in (["init", "--quiet", "--initial-branch=main"], ["add", "."]):
        subprocess.run(["git", *words], cwd=project, check=True)
    return project


def attempt(node: Server, raw: RawTexts, agent: str, name: str, args: argparse.Namespace) -> Json:
    edit = EDITS[name]
    home = raw.log.with_name("home")
    project = fresh_project(home, edit)
    folder = args.out / f"{agent}-{name}"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    raw.begin()
    begun = time.monotonic()

    def limit() -> str:
        # A single token is a plan's decision, and no answer to the agent.
        if sum(len(it) > 1 for it in raw.answers()) > args.answers:
            return "too many answers"
        return "out of time" if time.monotonic() > begun + 60 * args.minutes else ""

    words = [str(MURMUR), "launch", agent, "--node", f"http://127.0.0.1:{node.port}", "--"]
    end = run_agent([*words, *AGENTS[agent], edit.task], home, folder / "agent.txt", limit)
    seconds = time.monotonic() - begun
    time.sleep(1)  # the engine's log is written by a thread of its own
    subprocess.run(["git", "add", "--intent-to-add", "."], cwd=project, check=False)
    subprocess.run(["git", "diff", f"--output={folder}/changes.diff"], cwd=project, check=False)
    record = {"fault": edit.fault_in(project), "end": end, "seconds": round(seconds)}
    record |= {"prompt_tokens": raw.keep(node, folder)}
    record |= {"answer_tokens": [len(it) for it in raw.answers()]}
    if end != "exit code 0" and not record["answer_tokens"]:
        record["error"] = f"the model gave no answer; see {folder}/agent.txt"
    return record


def loaded_node(model: str, raw: RawTexts) -> Server:
    port = free_port()
    bundled = ["--model", model, "--threads", ALL_THREADS, *raw.engine_flags()]
    flags = ["--script", model] if model.endswith(".json") else bundled
    node = Server(["serve", "--temporary-store", "--port", port, *flags], port)
    wait_until(lambda: node.process.poll() is not None or node.is_ready(), model, LOADING_S, 1)
    if node.is_ready():  # `murmur launch` would do this, but a new engine begins a new log
        node.request("/murmur/context", {"tokens": CONTEXT})
    return node


def print_results(records: list[Json]) -> None:
    rows = []
    for it in records:
        tokens = [" ".join(map(str, it[kind])) for kind in ("prompt_tokens", "answer_tokens")]
        verdict = it.get("error") or it["fault"] or "right"
        rows.append([it["trial"], verdict, it["end"], str(it["seconds"]), *tokens])
    print_table(["attempt", "check", "end", "s", "tokens of prompts", "tokens of answers"], rows)


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("model", help="a GGUF file, a pulled model's name, or a script in JSON")
    parser.add_argument("--out", type=os.path.abspath, required=True, help="one for each model")
    parser.add_argument("--agents", nargs="+", choices=AGENTS, default=list(AGENTS))
    parser.add_argument("--edits", nargs="+", choices=EDITS, default=list(EDITS))
    parser.add_argument("--answers", type=int, default=8, help="of an attempt; default: 8")
    parser.add_argument("--minutes", type=float, default=30, help="of an attempt; default: 30")
    args = parser.parse_args()
    args.out = pathlib.Path(args.out)
    for program in ("git", *args.agents):
        if not shutil.which(program):
            parser.error(f"{program} is not in PATH")
    return args


def main() -> None:
    args = parse_arguments()
    try:
        namespaces.enter([sys.executable, *sys.argv])
    except namespaces.NotAllowed as error:
        sys.exit(f"error: {error}")
    args.out.mkdir(parents=True, exist_ok=True)
    records = args.out / "attempts.jsonl"
    done = finished_in(records)
    due = [(a, e) for a in args.agents for e in args.edits if f"{a} {e}" not in done]
    with tempfile.TemporaryDirectory() as scratch, contextlib.ExitStack() as stack:
        raw = RawTexts(pathlib.Path(scratch))
        if due:
            node = stack.enter_context(loaded_node(args.model, raw))
        for agent, name in due:
            say(trial := f"{agent} {name}")
            append(records, {"trial": trial} | attempt(node, raw, agent, name, args))
    print_results(read_records(records))


if __name__ == "__main__":
    main()
