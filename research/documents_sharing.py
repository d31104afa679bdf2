#!/usr/bin/env python3
"""Measures scans, whole texts and libraries. research/README.md has the method.

    research/documents_sharing.py scan TEXT                           1 device against 2
    research/documents_sharing.py translate TEXT --model MODEL.gguf   likewise
    research/documents_sharing.py answers FOLDER [--model MODEL.gguf] a scan against its text
    research/documents_sharing.py library FOLDER --embedder FILE      a look-up in 2,000 files
"""

import argparse
import contextlib
import http.server
import os
import pathlib
import random
import statistics
import subprocess
import tempfile
import textwrap
import threading
import time
from typing import Any

from support.client import complete, post
from support.documents.report import share_text
from support.documents.sets import Choice, chosen, holds, read_set
from support.documents.stand_in import StandIn
from testbed.clusters import household
from testbed.groups import PERIOD_US, share_of_processor
from testbed.program import MURMUR
from testbed.servers import Server, start_node

Json = dict[str, Any]

LINES_ON_PAGE = 46
CORES_OF_DEVICE = 0.45
LIBRARY_FILES = 2000


def pdf_of(pages: list[tuple[bytes, bytes]]) -> bytes:
    """Returns A4 pages. Each is its drawing commands and the one object that they use, R."""
    kids = b" ".join(b"%d 0 R" % (3 + 3 * at) for at in range(len(pages)))
    objects = [b"<</Type/Catalog/Pages 2 0 R>>"]
    objects.append(b"<</Type/Pages/Count %d/Kids[%s]>>" % (len(pages), kids))
    for commands, used in pages:
        kind = b"Font" if b"/Font" in used[:20] else b"XObject"
        links = (len(objects) + 2, kind, len(objects) + 3)
        page = b"<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]"
        objects.append(page + b"/Contents %d 0 R/Resources<</%s<</R %d 0 R>>>>>>" % links)
        objects += [b"<</Length %d>>stream\n%s\nendstream" % (len(commands), commands), used]
    body, places = b"%PDF-1.4\n", b""
    for number, content in enumerate(objects, 1):
        places += b"%010d 00000 n \n" % len(body)
        body += b"%d 0 obj\n%s\nendobj\n" % (number, content)
    size = len(objects) + 1
    table = b"xref\n0 %d\n0000000000 65535 f \n%s" % (size, places)
    return body + table + b"trailer<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n" % (
        size,
        len(body),
    )


def scan_of(text: str) -> bytes:
    """Prints a text in Latin letters at 11 points, and returns a PDF of pictures at 200 dpi."""
    lines = [it for line in text.split("\n") for it in textwrap.wrap(line, 92) or [""]]
    font = b"<</Type/Font/Subtype/Type1/BaseFont/Times-Roman/Encoding/WinAnsiEncoding>>"
    pages = []
    for first in range(0, len(lines), LINES_ON_PAGE):
        codes = (it.encode("cp1252", "replace").hex() for it in lines[first:][:LINES_ON_PAGE])
        typed = "BT /R 11 Tf 15 TL 60 780 Td " + "".join(f"<{it}> '" for it in codes) + " ET"
        command = ["pdftoppm", "-jpeg", "-r", "200", "-scale-to-x", "1654", "-scale-to-y", "2339"]
        made = subprocess.run(
            command, input=pdf_of([(typed.encode(), font)]), capture_output=True, check=True
        )
        head = b"<</Subtype/Image/Width 1654/Height 2339/ColorSpace/DeviceRGB/BitsPerComponent 8"
        head += b"/Filter/DCTDecode/Length %d>>stream\n" % len(made.stdout)
        pages.append((b"595 0 0 842 0 0 cm /R Do", head + made.stdout + b"\nendstream"))
    return pdf_of(pages)


def upload(node: Server, content: bytes) -> str:
    """Returns the file's id."""
    return str(post(node, "/murmur/documents", content, "application/octet-stream")["id"])


def ask(node: Server, file_id: str, question: str, **fields: object) -> Json:
    """Returns the answer with its seconds."""
    parts = [{"type": "file", "file": {"file_id": file_id}}, {"type": "text", "text": question}]
    began = time.monotonic()
    answer = complete(node, parts, {"model": "murmur", "murmur": {"sources": "apart"}, **fields})
    return answer | {"seconds": time.monotonic() - began}


def seconds_on(devices: int, options: argparse.Namespace, content: bytes) -> float:
    """Times the work on new nodes, each with a share of the processor."""
    translates = options.command == "translate"
    question = "Translate this into French." if translates else "What is the subject?"
    with contextlib.ExitStack() as stack:
        shares = [stack.enter_context(share_of_processor()) for _ in range(devices)]
        engine = ["--model", options.model, "--gpu", "off"] if translates else start_stand_in()
        flags = [*engine, "--threads", 1]
        node = stack.enter_context(household([flags] * devices, shares))[0]
        ask(node, upload(node, b"The ferry leaves at nine. It takes no cars.\n"), question)
        file_id = upload(node, content)
        for share in shares:
            share.set(CORES_OF_DEVICE, PERIOD_US)
        answer = ask(node, file_id, question)
    reading = answer["reading"]
    print(devices, f"{answer['seconds']:.1f} s", reading["way"], reading["notes"], flush=True)
    return float(answer["seconds"])


def run_scaling(options: argparse.Namespace) -> None:
    """Prints how many times as fast two devices are."""
    text = options.source.read_text("utf-8")[: options.limit]
    content = text.encode() if options.command == "translate" else scan_of(text)
    ratios = [
        seconds_on(1, options, content) / seconds_on(2, options, content)
        for _ in range(options.rounds)
    ]
    print("two devices are", ", ".join(f"{it:.2f}" for it in ratios), "times as fast")


def start_stand_in() -> list[object]:
    """Returns the flags of a node whose model costs no time."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), StandIn)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return ["--engine", f"http://127.0.0.1:{server.server_port}"]


def run_answers(options: argparse.Namespace) -> None:
    """Asks about one German document. Without a model, it marks the passages that are read."""
    questions = chosen(read_set(options.source, "xquad-de"), Choice(None, None, 1, options.limit))
    text = questions[0].document.read_text("utf-8")
    engine = ["--model", options.model] if options.model else start_stand_in()
    with start_node(["serve", *engine]) as node:
        for name, content in ("text", text.encode()), ("scan", scan_of(text)):
            file_id, marks = upload(node, content), []
            for it in questions:
                StandIn.prompt = ""
                answer = ask(node, file_id, it.text, max_tokens=48)["answer"]
                marks.append(holds(answer if options.model else StandIn.prompt, it.answers))
            print(name, share_text(marks), flush=True)


def run_library(options: argparse.Namespace) -> None:
    """Fills a library with paragraphs of the folder's documents, and times questions."""
    texts = (it.read_text("utf-8") for it in sorted(options.source.glob("documents/*.txt")))
    lines = [line[:800] for text in texts for line in text.split("\n") if len(line) > 300]
    data = pathlib.Path(os.environ["XDG_DATA_HOME"])
    (data / "papers").mkdir()
    (data / "models").mkdir()
    draw = random.Random(1)
    for number in range(LIBRARY_FILES):
        paragraphs = draw.sample(lines, options.limit or 20)
        (data / "papers" / f"{number}.txt").write_text("\n\n".join(paragraphs), "utf-8")
    if options.embedder:
        (data / "models" / options.embedder.name).symlink_to(options.embedder.resolve())
    questions = chosen(read_set(options.source, "multihop"), Choice(limit=10))
    with start_node(["serve", "--data", data, *start_stand_in()]) as node:
        command = [f"{MURMUR}", "library", "add", f"{data}/papers", f"--node=127.0.0.1:{node.port}"]
        for step in "add", "update":
            began = time.monotonic()
            subprocess.run(command, check=True, capture_output=True)
            print(f"{step}: {time.monotonic() - began:.1f} s", flush=True)
        answers = [ask(node, "library-papers", it.text) for it in questions]
    times = sorted(it["seconds"] for it in answers)
    print(answers[-1]["reading"]["tokens"], "tokens;", answers[-1]["reading"]["notes"])
    print(f"a look-up: {statistics.median(times):.2f} s ({times[0]:.2f} to {times[-1]:.2f})")


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("command", choices=("scan", "translate", "answers", "library"))
    parser.add_argument("source", type=pathlib.Path, help="a text, or a folder of documents.py")
    parser.add_argument("--model", type=pathlib.Path, help="a GGUF file")
    parser.add_argument("--embedder", type=pathlib.Path, help="a GGUF file")
    parser.add_argument("--limit", type=int, help="characters, questions, or a file's paragraphs")
    parser.add_argument("--rounds", type=int, default=1)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as data:
        os.environ["XDG_DATA_HOME"] = data
        {"answers": run_answers, "library": run_library}.get(options.command, run_scaling)(options)


if __name__ == "__main__":
    main()
