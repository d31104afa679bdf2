"""The files that the study writes, and reads again when it continues."""

import pathlib


def write_whole(file: pathlib.Path, text: str) -> None:
    """Writes UTF-8 in any locale. An interruption or a full disk leaves the file as it was."""
    part = file.with_name(f"{file.name}.part")
    try:
        # Python keeps bytes of arguments and paths that the locale lacks as surrogates.
        part.write_text(text, encoding="utf-8", errors="surrogateescape")
        part.replace(file)
    finally:
        part.unlink(missing_ok=True)
