#!/usr/bin/env python3
"""Measures how often the passage with the answer is read. It needs no language model.

    research/documents_recall.py FOLDER --embedder EMBEDDER.gguf --half held-out

A stand-in server takes the model's place. It accepts the first passages, and keeps them. A
set named xquad-de/xquad-en has the questions of the first about the documents of the second.
"""

import argparse
import dataclasses
import http.server
import json
import os
import pathlib
import tempfile
import threading

from support.documents.report import share_text
from support.documents.search import Index
from support.documents.sets import Choice, Question, by_document, chosen, holds, read_set
from support.documents.stand_in import StandIn
from support.documents.systems import SCRIPT_CHUNKS, Murmur
from support.documents.timing import read_text
from testbed.servers import start_node
from testbed.tables import print_table

SETS = ("wiki", "multihop", "xquad-en/xquad-de", "xquad-de/xquad-zh", "xquad-zh/xquad-en")
ATTEMPTS_MAX = 30


def questions_of(folder: pathlib.Path, name: str, half: str | None) -> list[Question]:
    """Returns the questions of a set that have an answer."""
    asked, _, about = name.partition("/")
    texts = {it.name: it.text for it in read_set(folder, asked)}
    listed = chosen(read_set(folder, about or asked), Choice(half))
    return by_document(dataclasses.replace(it, text=texts[it.name]) for it in listed if it.answers)


def first_read(system: Murmur, question: Question) -> str:
    """Returns the passages of the first wave, once the document has all its vectors."""
    for _ in range(ATTEMPTS_MAX):
        StandIn.prompt = ""
        notes = system.ask(read_text(question.document), question.text)["reading"]
        if all(it.get("id") != "meaning_partial" for it in notes.get("notes_coded", [])):
            return StandIn.prompt
    raise TimeoutError(f"{question.document} gets no vectors")


def evidence_of(folder: pathlib.Path, name: str) -> dict[str, list[str]]:
    """Returns the paragraphs that each question needs, if its set names them."""
    lines = (folder / f"{name.partition('/')[0]}.jsonl").read_text("utf-8").splitlines()
    records = [json.loads(line) for line in lines]
    return {str(it["id"]): it["evidence"] for it in records if "evidence" in it}


def has_all(read: str, paragraphs: list[str]) -> bool:
    """Returns whether the beginning of each paragraph was read."""
    return all(holds(read, [" ".join(it.split()[:12])]) for it in paragraphs)


def lines_for(options: argparse.Namespace, name: str, system: Murmur) -> list[list[str]]:
    """Returns a line for the answers, and one for all evidence if the set has that."""
    questions = questions_of(options.folder, name, options.half)
    indexes = {path: Index(path.read_text("utf-8")) for path in {it.document for it in questions}}
    script = ["\n".join(indexes[it.document].best(it.text, SCRIPT_CHUNKS)) for it in questions]
    read = script, [first_read(system, it) for it in questions]
    pairs = [list(zip(texts, questions, strict=True)) for texts in read]
    lines = [[name, *(share_text(holds(text, it.answers) for text, it in its) for its in pairs)]]
    if evidence := evidence_of(options.folder, name):
        shares = (share_text(has_all(text, evidence[it.name]) for text, it in its) for its in pairs)
        lines.append([f"{name}, all steps", *shares])
    return lines


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("folder", type=pathlib.Path, help="as for documents.py")
    parser.add_argument("--embedder", type=pathlib.Path, help="a GGUF file; default: none")
    parser.add_argument("--sets", nargs="+", default=SETS)
    parser.add_argument("--half", choices=("tune", "held-out"), help="default: both")
    options = parser.parse_args()
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), StandIn)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    with tempfile.TemporaryDirectory() as data:
        os.environ["XDG_DATA_HOME"] = data
        models = pathlib.Path(data, "murmur", "models")
        models.mkdir(parents=True)
        if options.embedder:
            (models / options.embedder.name).symlink_to(options.embedder.resolve())
        with start_node(["serve", "--engine", f"http://127.0.0.1:{server.server_port}"]) as node:
            system = Murmur(node, "murmur:lookup", 8)
            lines = [line for name in options.sets for line in lines_for(options, name, system)]
    print_table(["set", "script", "Murmur"], lines)


if __name__ == "__main__":
    main()
