"""The features that sizes.py times, with inputs of any size and a check of each answer."""

import csv
import dataclasses
import datetime
import functools
import io
import pathlib
import random
import subprocess
import zipfile
from collections.abc import Callable, Iterable

from testbed import program
from testbed.servers import Server
from testbed.waiting import LabError

SUM = "What is the sum of Amount?"
GROUPS = "What is the sum of Amount for each Customer?"
RULES = [
    {"when": SUM, "answer": "SELECT SUM(Amount) FROM t;"},
    {
        "when": GROUPS,
        "answer": "SELECT Customer, SUM(Amount) FROM t GROUP BY Customer;",
    },
    {"answer": "Noted."},
]
SYLLABLES = [
    "ber",
    "lin",
    "ta",
    "mü",
    "ro",
    "sen",
    "ka",
    "li",
    "ven",
    "do",
    "stra",
    "ge",
    "un",
    "o",
]
OFFICE = "http://schemas.openxmlformats.org"


@dataclasses.dataclass
class Case:
    murmur: Callable[[], object]
    input_bytes: int
    tool: Callable[[], object] | None = None


def run(*words: object, expected: str = "") -> None:
    done = subprocess.run(
        [str(it) for it in words],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode != 0 or expected not in done.stdout:
        raise LabError(
            f"{words} gave no {expected!r}: {done.stdout[:300]} {done.stderr[-300:]}"
        )


@dataclasses.dataclass
class Bench:
    node: Server
    folder: pathlib.Path
    chance: random.Random

    def word(self) -> str:
        return "".join(self.chance.choices(SYLLABLES, k=self.chance.randint(1, 4)))

    def sentence(self) -> str:
        return " ".join(self.word() for _ in range(10)).capitalize() + "."

    def lines(self, count: int) -> list[str]:
        return [self.sentence() for _ in range(count)]

    def file(self, ending: str, content: str | bytes) -> pathlib.Path:
        path = self.folder / f"{self.chance.getrandbits(40)}{ending}"
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        return path

    def command(self, *words: object, expected: str = "") -> Callable[[], None]:
        url = f"http://127.0.0.1:{self.node.port}"
        return lambda: run(program.MURMUR, *words, "--node", url, expected=expected)

    def asking(
        self, path: pathlib.Path, question: str, expected: str, *tool: object
    ) -> Case:
        murmur = self.command("ask", "--file", path, question, expected=expected)
        return Case(murmur, path.stat().st_size, (lambda: run(*tool)) if tool else None)


def sales(bench: Bench, rows: int) -> tuple[list[list[str]], str]:
    """Returns a shop's orders under their header, and the whole part of their sum."""
    customers = [
        f"{bench.word().title()}, {bench.word().title()}" for _ in range(rows // 20 + 3)
    ]
    first = datetime.datetime(2015, 1, 1, tzinfo=datetime.UTC)
    cents = [bench.chance.randint(100, 99_999) for _ in range(rows)]
    table = [["Date", "Customer", "Region", "Order", "Pieces", "Amount"]] + [
        [
            f"{first + datetime.timedelta(minutes=47 * at):%d.%m.%Y %H:%M}",
            bench.chance.choice(customers),
            bench.chance.choice(["Nord", "Süd", "Ost", "West"]),
            f"A-{bench.chance.randrange(10**8)}",
            str(bench.chance.randint(1, 12)),
            f"{it / 100:.2f}",
        ]
        for at, it in enumerate(cents)
    ]
    return table, str(sum(cents) // 100)


def in_csv(query: str, question: str, bench: Bench, rows: int) -> Case:
    table, total = sales(bench, rows)
    text = io.StringIO()
    csv.writer(text).writerows(table)
    path = bench.file(".csv", text.getvalue())
    tool = ("sqlite3", ":memory:", f".import --csv {path} t", query)
    return bench.asking(
        path, question, total if question == SUM else "Calculated", *tool
    )


def zipped(parts: dict[str, str]) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in parts.items():
            archive.writestr(name, text)
    return packed.getvalue()


def in_workbook(bench: Bench, rows: int) -> Case:
    def cell(text: str) -> str:
        is_number = text.replace(".", "", 1).isdigit()
        return (
            f"<c><v>{text}</v></c>"
            if is_number
            else f'<c t="inlineStr"><is><t>{text}</t></is></c>'
        )

    table, total = sales(bench, rows)
    data = "".join(f"<row>{''.join(map(cell, row))}</row>" for row in table)
    links = f"{OFFICE}/officeDocument/2006/relationships"
    link = f'<Relationship Id="a" Type="{links}/worksheet" Target="a.xml"/>'
    sheets = '<sheets><sheet name="Orders" r:id="a"/></sheets>'
    book = zipped(
        {
            "xl/workbook.xml": f'<workbook xmlns:r="{links}">{sheets}</workbook>',
            "xl/_rels/workbook.xml.rels": f"<Relationships>{link}</Relationships>",
            "xl/a.xml": f"<worksheet><sheetData>{data}</sheetData></worksheet>",
        }
    )
    return bench.asking(bench.file(".xlsx", book), SUM, total)


def pdf_of(pages: Iterable[list[str]]) -> bytes:
    font = "<</Type/Font/Subtype/Type1/BaseFont/Helvetica/Encoding/WinAnsiEncoding>>"
    objects = ["<</Type/Catalog/Pages 2 0 R>>", "", font]
    for lines in pages:
        text = (
            "BT /F 10 Tf 14 TL 50 800 Td " + "".join(f"({it})'" for it in lines) + " ET"
        )
        objects.append(f"<</Length {len(text)}>>stream\n{text}\nendstream")
        objects.append(f"<</Type/Page/Parent 2 0 R/Contents {len(objects)} 0 R>>")
    page = "/MediaBox[0 0 595 842]/Resources<</Font<</F 3 0 R>>>>"
    kids = [f"{number} 0 R" for number in range(5, len(objects) + 1, 2)]
    objects[1] = f"<</Type/Pages/Kids[{' '.join(kids)}]/Count {len(kids)}{page}>>"
    file, index = "%PDF-1.4\n", f"xref\n0 {len(objects) + 1}\n0000000000 65535 f \n"
    for number, body in enumerate(objects, 1):
        index += f"{len(file):010} 00000 n \n"
        file += f"{number} 0 obj\n{body}\nendobj\n"
    end = f"trailer<</Size {len(objects) + 1}/Root 1 0 R>>\nstartxref\n{len(file)}\n%%EOF\n"
    return (file + index + end).encode("cp1252")


def in_pdf(bench: Bench, pages: int) -> Case:
    path = bench.file(".pdf", pdf_of(bench.lines(40) for _ in range(pages)))
    return bench.asking(path, "Who is Berlin?", "Noted", "pdftotext", path, "-")


def in_word_file(bench: Bench, pages: int) -> Case:
    body = "".join(
        f"<p><r><t>{' '.join(bench.lines(4))}</t></r></p>" for _ in range(10 * pages)
    )
    file = zipped({"word/document.xml": f"<document><body>{body}</body></document>"})
    return bench.asking(bench.file(".docx", file), "Who is Berlin?", "Noted")


def in_text(question: str, bench: Bench, pages: int) -> Case:
    text = "\n\n".join(" ".join(bench.lines(4)) for _ in range(10 * pages))
    return bench.asking(bench.file(".txt", text), question, "")


def in_library(is_asked: bool, bench: Bench, notes: int) -> Case:
    folder = bench.folder / f"notes{notes}"
    folder.mkdir()
    size = sum(
        (folder / f"{at}.md").write_text(" ".join(bench.lines(27)), encoding="utf-8")
        for at in range(notes)
    )
    add = bench.command("library", "add", folder, expected=f"{notes} new")
    if not is_asked:
        return Case(add, size)
    add()
    ask = bench.command(
        "ask", "--library", folder.name, "Who is Berlin?", expected="Noted"
    )
    return Case(ask, size, lambda: run("grep", "-ri", "berlin", folder))


def in_batch(bench: Bench, rows: int) -> Case:
    path = bench.file(".csv", "\n".join(["review", *bench.lines(rows)]))
    return Case(
        bench.command("batch", "Is this happy?", path, expected="Noted"),
        path.stat().st_size,
    )


def in_chat(path: str, bench: Bench, turns: int) -> Case:
    roles = ["user", "assistant"]
    messages = [
        {"role": roles[at % 2], "content": " ".join(bench.lines(3))}
        for at in range(2 * turns + 1)
    ]
    body = {"model": "murmur", "messages": messages, "max_tokens": 9, "stream": False}
    return Case(lambda: bench.node.json(path, body), len(str(messages)))


@dataclasses.dataclass
class Feature:
    title: str
    prepare: Callable[[Bench, int], Case]
    sizes: tuple[int, int]
    unit: str
    tool: str = ""
    is_chat: bool = False


given = functools.partial
ROWS, PAGES, NOTES, TURNS = (10_000, 100_000), (200, 2000), (100, 1000), (200, 2000)
FEATURES = {
    "csv": Feature(
        "a first sum over a CSV",
        given(in_csv, RULES[0]["answer"], SUM),
        ROWS,
        "rows",
        "`sqlite3`",
    ),
    "groups": Feature(
        "a sum for each customer",
        given(in_csv, RULES[1]["answer"], GROUPS),
        ROWS,
        "rows",
        "`sqlite3`",
    ),
    "xlsx": Feature("a first sum over a workbook", in_workbook, ROWS, "rows"),
    "pdf": Feature("a question about a PDF", in_pdf, PAGES, "pages", "`pdftotext`"),
    "docx": Feature("a question about a Word file", in_word_file, PAGES, "pages"),
    "summary": Feature(
        "a summary", given(in_text, "Summarise this."), (40, 400), "pages"
    ),
    "translation": Feature(
        "a translation",
        given(in_text, "Translate this into French."),
        (20, 200),
        "pages",
    ),
    "library": Feature(
        "`murmur library add`", given(in_library, False), NOTES, "notes"
    ),
    "search": Feature(
        "a question about a library",
        given(in_library, True),
        NOTES,
        "notes",
        "`grep -ri`",
    ),
    "batch": Feature("`murmur batch`", in_batch, (1000, 10_000), "rows"),
    "openai": Feature(
        "a turn in OpenAI's API",
        given(in_chat, "/v1/chat/completions"),
        TURNS,
        "turns",
        is_chat=True,
    ),
    "anthropic": Feature(
        "a turn in Anthropic's API",
        given(in_chat, "/v1/messages"),
        TURNS,
        "turns",
        is_chat=True,
    ),
    "ollama": Feature(
        "a turn in Ollama's API",
        given(in_chat, "/api/chat"),
        TURNS,
        "turns",
        is_chat=True,
    ),
}
