"""The answers of four models that Zhijun Chen, Zeyu Ji and others published with LLM-PeerReview
("Scoring, Reasoning, and Selecting the Best!", arXiv 2512.23213), as recordings."""

import dataclasses
import hashlib
import http.client
import json
import pathlib
import re
import urllib.request
from collections.abc import Iterable

from testbed.api import Json

ADDRESS = "https://raw.githubusercontent.com/zeyuji/LLM-PeerReview"
MODELS = (
    "Meta-Llama-3.1-8B-Instruct",
    "Mistral-7B-Instruct-v0.3",
    "Qwen2-7B-Instruct",
    "Qwen2.5-7B-Instruct",
)
# Commits at which the files are known to exist.
BE22, B265 = "be221a813b189ffc0776a83156656250bb4f91ce", "b265506ac862eb3ed4ee24d42dfcdc5fb3622a99"
END_OF_TEXT = re.compile(r"<\|\w+\|>|</s>")


@dataclasses.dataclass(frozen=True)
class Source:
    """A set of questions, of which the recording has the first `count`."""

    name: str
    count: int
    commits: tuple[str, ...]  # of the questions, and of the answers of each of MODELS
    sha256: str  # of the recording, so it covers every byte that is used


SETS = (
    Source(
        "gsm8k400",
        200,
        (BE22, B265, BE22, BE22, B265),
        "5929889b444d4a103361bce800946577cd6f93305b48b723af3a7fb215a2193c",
    ),
    Source(
        "trivia_qa",
        300,
        (BE22, B265, B265, BE22, B265),
        "9afd38db9872690330659af03c8c6b3b8add739d58def9d110ffcf2f2babb6d9",
    ),
)


def lines_of(content: bytes) -> list[Json]:
    """Raises ValueError unless each line is a JSON object."""
    lines = [json.loads(line) for line in content.decode("utf-8-sig").split("\n") if line.strip()]
    if not all(isinstance(line, dict) for line in lines):
        raise ValueError("each line must be a JSON object")
    return lines


def bytes_of(lines: Iterable[Json]) -> bytes:
    return "".join(json.dumps(line, ensure_ascii=False) + "\n" for line in lines).encode()


def paths_of(name: str) -> list[str]:
    """Returns the file of the questions, and that of each model's answers."""
    answers = (f"LLM_Response/Test/New_7B/{it}/{name}/Seed-1/seed_1.jsonl" for it in MODELS)
    return [f"Datasets/{name}/test.jsonl", *answers]


def download(address: str) -> bytes:
    try:
        with urllib.request.urlopen(address, timeout=60) as response:
            return bytes(response.read())
    except (OSError, http.client.HTTPException) as error:
        raise OSError(f"{address}: {error}; --from takes a copy that you have") from None


def fetch(path: str, commit: str, clone: pathlib.Path | None) -> bytes:
    return (clone / path).read_bytes() if clone else download(f"{ADDRESS}/{commit}/{path}")


def recording_of(source: Source, questions: list[Json], answers: list[list[Json]]) -> list[Json]:
    """Joins the files by `idx`, and removes the models' end-of-text marks."""
    texts = [{line["idx"]: line["generation"] for line in lines} for lines in answers]
    return [
        {
            "id": f"{source.name}-{question['idx']}",
            "skill": question["task_name"],
            "question": question["embedding_input"].strip(),
            "answer": question["reference"],
            "answers": {
                model: END_OF_TEXT.sub("", its[question["idx"]]).strip()
                for model, its in zip(MODELS, texts, strict=True)
            },
        }
        for question in questions[: source.count]
    ]


def checked(source: Source, clone: pathlib.Path | None) -> bytes:
    """Returns the recording. Raises ValueError if it is not the one that was measured."""
    files = zip(paths_of(source.name), source.commits, strict=True)
    questions, *answers = (lines_of(fetch(path, commit, clone)) for path, commit in files)
    try:
        content = bytes_of(recording_of(source, questions, answers))
    except KeyError as error:
        raise ValueError(f"the files of {source.name} lack {error}") from None
    if (found := hashlib.sha256(content).hexdigest()) != source.sha256:
        raise ValueError(
            f"{source.name} has the SHA-256 {found}, not {source.sha256}, so it is not the "
            "recording behind docs/research/gains.md; the published files may have changed"
        )
    return content
