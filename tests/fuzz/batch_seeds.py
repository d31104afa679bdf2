#!/usr/bin/env python3
"""Writes the first inputs of multipart_fuzzer and batch_line_fuzzer.

tests/fuzz/batch_seeds.py FOLDER
"""

import json
import sys
from pathlib import Path

QUESTION = [{"role": "user", "content": "Grüße?"}]
TOOL = {"type": "function", "function": {"name": "add", "parameters": {"type": "object"}}}
# In the order of batch_line_fuzzer's endpoints.
BODIES: dict[str, dict[str, object]] = {
    "/v1/chat/completions": {"model": "murmur", "messages": QUESTION, "tools": [TOOL], "n": 2},
    "/v1/responses": {"input": QUESTION, "stream": True, "temperature": 0.5},
    "/v1/completions": {"model": "local", "prompt": ["a", "b"], "stop": ["\n"]},
    "/v1/embeddings": {"input": [[1, 2], [3]], "dimensions": 8},
}


def form(boundary: str, parts: list[tuple[str, str]]) -> str:
    head = "Content-Type: text/plain\r\nContent-Disposition: form-data"
    name = boundary.strip('"')
    body = "".join(f"--{name}\r\n{head}; {names}\r\n\r\n{text}\r\n" for names, text in parts)
    return f"multipart/form-data; boundary={boundary}\n{body}--{name}--\r\n"


def forms() -> list[str]:
    file = ('name="file"; filename="a \\"b\\".jsonl"', "{}\r\n--\r\n")
    large = ("name=file; filename*=utf-8''%C3%A4.csv", "a,b\n" * 499)
    anchor = ('name="expires_after[anchor]"', "created_at")
    seconds = ('name="expires_after[seconds]"', "3600")
    return [
        form("x", [('name="purpose"', "batch"), file]),
        form('"a b"', [large, anchor, seconds, ("name=purpose", "user_data")]),
    ]


def batch_files() -> list[str]:
    files = []
    for index, (url, body) in enumerate(BODIES.items()):
        lines = [
            json.dumps({"custom_id": name, "method": "POST", "url": url, "body": body})
            for name in "aba"
        ]
        files.append(f"{chr(index)}\ufeff{lines[0]}\r\n\n{lines[1]}\n{lines[2]}")
    return files


def main() -> None:
    for target, seeds in (("multipart", forms()), ("batch_line", batch_files())):
        folder = Path(sys.argv[1]) / target
        folder.mkdir(parents=True, exist_ok=True)
        for number, seed in enumerate(seeds):
            (folder / str(number)).write_bytes(seed.encode())


if __name__ == "__main__":
    main()
