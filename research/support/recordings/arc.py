"""Science questions of ARC-Easy (Clark et al. 2018, Allen Institute for AI, CC BY-SA 4.0), from the
file that Zhiqiang Hu and others published with LLM-Adapters."""

import hashlib
import json
import pathlib
import re
import string

from support.recordings.published import download
from testbed.api import Json

REPOSITORY = "https://raw.githubusercontent.com/AGI-Edgerunners/LLM-Adapters"
ADDRESS = f"{REPOSITORY}/main/dataset/ARC-Easy/test.json"
SHA256 = "3f32a84716ca6d57d38728bf80cc8117aecd17445c2cf29a68b571b810eb82dc"
COUNT = 160  # the first ones


def question_of(number: int, published: Json) -> Json:
    """Returns a line of a dataset. Its options have letters, which `murmur eval` can grade."""
    asked, options, _format = published["instruction"].rsplit("\n\n", 2)
    texts = re.split(r" ?Answer\d: ", options)[1:]
    lines = (f"{letter}) {it}" for letter, it in zip(string.ascii_uppercase, texts, strict=False))
    return {
        "id": f"arc_easy-{number}",
        "skill": "arc_easy",
        "question": "\n".join([asked.partition(": ")[2], *lines, "Answer with the letter only."]),
        "answer": string.ascii_uppercase[int(published["answer"].removeprefix("answer")) - 1],
    }


def checked(file: pathlib.Path | None) -> list[Json]:
    """Returns the questions. Raises ValueError if the file is not the published one."""
    content = file.read_bytes() if file else download(ADDRESS)
    if (found := hashlib.sha256(content).hexdigest()) != SHA256:
        raise ValueError(f"{file or ADDRESS} has the SHA-256 {found}, not {SHA256} of ARC-Easy")
    return [question_of(number, it) for number, it in enumerate(json.loads(content)[:COUNT])]
