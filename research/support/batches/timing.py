"""Times a batch of made-up reviews, and an answer's first word."""

import contextlib
import itertools
import json
import random
import time
from typing import Any

from support.client import post
from testbed.servers import Server

CONTEXT = 1024
THINGS = ["Der Wasserkocher", "Das Fahrrad", "Die Lampe", "Der Rucksack", "Das Radio", "Die Uhr"]
VERDICTS = [
    "funktioniert einwandfrei, und ich würde wieder hier kaufen",
    "war schon kaputt, und niemand geht ans Telefon",
    "ist besser als erwartet, die ganze Familie freut sich",
    "riecht verbrannt und geht morgen zurück",
]
LINE_NUMBERS = itertools.count()


def request(sentences: int = 1) -> dict[str, object]:
    """Returns a classification in German that no engine has seen."""
    number = next(LINE_NUMBERS)
    chance = random.Random(number)
    said = (f"{chance.choice(THINGS)} {chance.choice(VERDICTS)}." for _ in range(sentences))
    review = f"Nr. {1000 + number}: {' '.join(said)}"
    labels = {"type": "string", "enum": ["positiv", "negativ"]}
    return {
        "model": "murmur",
        "messages": [{"role": "user", "content": f"Positiv oder negativ?\n\n{review}"}],
        "response_format": {"type": "json_schema", "json_schema": {"name": "a", "schema": labels}},
        "temperature": 0,
        "max_tokens": 16,
    }


def start_batch(node: Server, lines: int, sentences: int = 1) -> str:
    url = "/v1/chat/completions"
    head = {"method": "POST", "url": url}
    rows = [
        json.dumps({"custom_id": str(number), **head, "body": request(sentences)})
        for number in range(lines)
    ]
    part = "--cut\r\nContent-Disposition: form-data; name="
    form = f'{part}"purpose"\r\n\r\nbatch\r\n{part}"file"; filename="reviews.jsonl"\r\n\r\n'
    form += "\n".join(rows) + "\r\n--cut--\r\n"
    file = post(node, "/v1/files", form.encode(), "multipart/form-data; boundary=cut")
    order = {"input_file_id": file["id"], "endpoint": url, "completion_window": "24h"}
    body = json.dumps({**order, "murmur": {"models": "any"}})
    return str(post(node, "/v1/batches", body.encode())["id"])


def batch_lines_per_s(node: Server, lines: int) -> float:
    begin = time.monotonic()
    path = f"/v1/batches/{start_batch(node, lines)}"
    batch: dict[str, Any] = {"status": "validating"}
    while batch["status"] in ("validating", "in_progress", "finalizing"):
        time.sleep(0.2)
        batch = json.loads(node.get(path)[1])
    if batch["request_counts"]["completed"] != lines:
        raise SystemExit(f"error: the batch did not complete: {batch}")
    return lines / (time.monotonic() - begin)


def first_word_s(node: Server) -> float:
    question = [{"role": "user", "content": f"{next(LINE_NUMBERS)}: Guten Tag!"}]
    begin = time.monotonic()
    connection, response = node.stream(
        {"model": "local", "messages": question, "stream": True, "max_tokens": 1}
    )
    with contextlib.closing(connection):
        response.read()
    return time.monotonic() - begin
