"""The program that is measured."""

import os
import pathlib

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(os.environ.get("MURMUR_BUILD_DIR", ROOT / "build" / "release"))
MURMUR = BUILD / "bin" / "murmur"


def environment(**more: str) -> dict[str, str]:
    """Returns the environment of a node. Its exam is off, since that would use its idle time."""
    return {"MURMUR_NO_EXAM": "1", **os.environ, **more}
