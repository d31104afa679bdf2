"""The scorecard's chats, and the rules by which their answers are marked."""

import dataclasses
import difflib
import pathlib
import re
import tomllib
from collections.abc import Sequence

FOLDER = pathlib.Path(__file__).parent
PARTS = ("tune", "held-out")

# The notes and remarks that tell the user to check an answer.
WARNINGS = {
    "table_name_guessed",
    "table_cell_guessed",
    "number_not_computed",
    "passages_doubted",
    "not_in_files",
    "answer_unsupported",
    "numbers_unchecked",
    "table_both_signs",
    "table_most_negative",
    "table_word_unused",
    "table_word_ignored",
    "table_readings_differ",
    "table_second_declined",
    "table_sum_of_readings",
    "table_meter_falls",
    "table_same_query",
    "table_nothing_counted",
    "table_other_reading",
    "table_longer_words",
    "table_units_mixed",
    "number_doubted",
    "others_disagreed",
    "second_differs",
    "second_result_differs",
    "writer_unsure",
    "number_was_wrong",
}
# An answer that says that the file or the model lacks the fact.
DECLINES = re.compile(
    r"(\bnot|n['’]t|\bno|\bcannot)\b[^.]{0,40}\b(mention|specif|stat(e|ed)\b|provid|includ|list|"
    r"contain|inform|found|find|say|given|know|access|name|determin|indicat)"
    r"|\b(nicht|kein\w*)\b[^.]{0,40}(erwähn|genannt|angegeben|angabe|inform|enthalt|gefunden|"
    r"bekannt|hervor|aufgeführt|spezifi)|\b(steht|weiß|nennt|enthält)\b[^.]{0,40}\b(nicht|kein)",
    re.IGNORECASE,
)
WELCOMES = re.compile(
    r"welcome|glad|pleasure|happy|no problem|any ?time|good luck|great|cheers|enjoy|let me know"
    r"|gern|freu|kein problem|keine ursache|bitte ?(sehr|schön|!)|viel (erfolg|spaß|glück)",
    re.IGNORECASE,
)


def numbers_in(text: str) -> set[float]:
    """Returns the sizes of a text's numbers. Three digits after a mark are thousands."""
    found = set()
    for whole, cents in re.findall(r"(\d+(?:[.,]\d{3}(?!\d))*)(?:[.,](\d+))?", text):
        found.add(float(re.sub(r"\D", "", whole) + "." + cents))
    return found


@dataclasses.dataclass(frozen=True)
class Turn:
    kind: str
    user: str
    has: Sequence[str] = ()
    lacks: Sequence[str] = ()
    number: float | None = None

    def is_right(self, answer: str, is_found: bool = True) -> bool:
        """Marks an answer without its sources. `is_found` is false if Murmur reports a miss."""
        if self.kind == "no answer":
            return not is_found or bool(DECLINES.search(answer))
        if self.kind == "thanks":
            return is_found and bool(WELCOMES.search(answer))
        return (
            is_found
            and (self.number is None or self.number in numbers_in(answer))
            and all(re.search(it, answer, re.IGNORECASE) for it in self.has)
            and not any(re.search(it, answer, re.IGNORECASE) for it in self.lacks)
        )


@dataclasses.dataclass(frozen=True)
class Chat:
    name: str
    part: str
    language: str
    turns: Sequence[Turn]
    file: str = ""

    def file_name(self) -> str:
        """Returns the name that the user's file has. Faulty programs are stored as NAME.txt."""
        return self.file.removesuffix(".txt") if self.file.count(".") > 1 else self.file

    def file_text(self) -> str:
        return (FOLDER / "files" / self.file).read_text(encoding="utf-8")

    def is_copied_in(self, answer: str) -> bool:
        """Returns whether an answer is little else than most of the file, which has every fact."""
        text = self.file_text() if self.file else ""
        same = difflib.SequenceMatcher(None, text, answer, autojunk=False).find_longest_match()
        return same.size > max(len(text) / 2, 0.8 * len(answer))


def read_chats() -> list[Chat]:
    chats = []
    for part in PARTS:
        listed = tomllib.loads((FOLDER / f"{part}.toml").read_text(encoding="utf-8"))
        for name, it in listed.items():
            turns = [Turn(**turn) for turn in it.pop("turns")]
            chats.append(Chat(name, part, turns=turns, **it))
    return chats
