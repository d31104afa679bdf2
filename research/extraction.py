#!/usr/bin/env python3
"""Does each number of a file reach the model in its row and column? (docs/research/documents.md)

  research/extraction.py --seeds 1 12

Makes documents whose tables and sentences it knows, has LibreOffice save each in every format, and
compares what Murmur extracts. It needs `soffice` with Writer, Calc and Impress.
"""

import argparse
import collections
import dataclasses
import html
import pathlib
import random
import re
import struct
import subprocess
import tempfile

from testbed.program import MURMUR

WORDS = [
    "rent",
    "water",
    "bread",
    "garden",
    "window",
    "repair",
    "ticket",
    "school",
    "letter",
    "market",
    "winter",
    "engine",
    "paper",
    "Miete",
    "Wasser",
    "Fenster",
    "Straße",
    "Gebühr",
    "Küche",
    "Brücke",
    "Größe",
]
NAMES = [
    "Debit",
    "Credit",
    "Balance",
    "Weight",
    "Price",
    "Stock",
    "Hours",
    "Saldo",
    "Menge",
    "Betrag",
]
FIGURE = re.compile(r"[-−]?\d[\d.,]*\d|\d")
SPACES = " ".join(
    f'xmlns:{short}="urn:oasis:names:tc:opendocument:xmlns:{name}:1.0"'
    for short, name in (
        *((it, it) for it in ("office", "text", "table", "style")),
        ("draw", "drawing"),
        ("number", "datastyle"),
        ("fo", "xsl-fo-compatible"),
        ("svg", "svg-compatible"),
    )
)
TARGETS = {
    "text": "odt docx pdf html epub",
    "spreadsheet": "ods xlsx pdf",
    "presentation": "odp pptx pdf",
}


@dataclasses.dataclass
class Table:
    names: list[str]
    rows: list[list[str]]  # each begins with a key that is nowhere else, and a remark


class Author:
    """Writes flat OpenDocument files. No number occurs twice in one."""

    def __init__(self, seed: int, kind: str, marks_headers: bool = True) -> None:
        self.marks_headers = marks_headers
        self.random = random.Random(f"{seed} {kind}")
        self.kind = kind
        self.cents = iter(self.random.sample(range(1000, 999_999), 2000))
        self.tables: list[Table] = []
        self.phrases: list[str] = []  # must stand in the text as they are

    def words(self, least: int, most: int) -> str:
        return " ".join(self.random.choices(WORDS, k=self.random.randint(least, most)))

    def amount(self) -> str:
        return f"{self.random.choice((1, 1, 1, -1)) * next(self.cents) / 100:,.2f}"

    def paragraph(self) -> str:
        old, new, power = (str(next(self.cents)) for _ in range(3))
        self.phrases += [f"costs {new} today", f"{power}^3"]
        # A PDF draws its lines apart from its text, so a struck number only has to stand alone.
        self.phrases.append(old)
        return (
            f"<text:p>The {self.words(8, 30)} was <text:span text:style-name='struck'>{old}"
            f"</text:span> and costs {new} today. It holds {power}<text:span "
            f"text:style-name='raised'>3</text:span> {self.words(5, 20)}.</text:p>"
        )

    def cell(self, text: str, side: str) -> str:
        value = 'office:value-type="string"'
        if self.kind == "spreadsheet" and FIGURE.fullmatch(text):
            value = f'office:value-type="float" office:value="{text.replace(",", "")}"'
        inner = f'<text:p text:style-name="{side}">{html.escape(text)}</text:p>' if text else ""
        return (
            f'<table:table-cell table:style-name="cell-{side}" {value}>{inner}</table:table-cell>'
        )

    def table(self, count: int) -> str:
        names = ["Key", "Remark", *self.random.sample(NAMES, self.random.randint(2, 4))]
        empty, longest = self.random.choice((0, 0.3, 0.5)), self.random.choice((1, 2, 7))
        rows = [
            [f"K{len(self.tables)}x{i}", self.words(1, longest)]
            + ["" if self.random.random() < empty else self.amount() for _ in names[2:]]
            for i in range(count)
        ]
        self.tables.append(Table(names, rows))
        head_side, side = (self.random.choice(("start", "center", "end")) for _ in range(2))

        def line(cells: list[str], side: str) -> str:
            texts = (self.cell(it, side if i > 1 else "start") for i, it in enumerate(cells))
            return f"<table:table-row>{''.join(texts)}</table:table-row>"

        head = line(names, head_side)
        if self.kind == "text" and self.random.random() < 0.5 and self.marks_headers:
            head = f"<table:table-header-rows>{head}</table:table-header-rows>"
        return (
            f'<table:table table:name="T{len(self.tables)}"><table:table-column '
            f'table:style-name="column" table:number-columns-repeated="{len(names)}"/>'
            f"{head}{''.join(line(it, side) for it in rows)}</table:table>"
        )

    def body(self) -> str:
        if self.kind == "spreadsheet":
            return "".join(self.table(self.random.randint(5, 70)) for _ in range(2))
        if self.kind == "text":
            return "".join(
                self.paragraph() + self.table(self.random.randint(3, 45)) for _ in range(3)
            )
        frame = (
            '<draw:frame svg:x="1cm" svg:y="{}cm" svg:width="26cm" svg:height="3cm">{}</draw:frame>'
        )
        return "".join(
            "<draw:page>"
            + frame.format(0.5, f"<draw:text-box>{self.paragraph()}</draw:text-box>")
            + frame.format(5, self.table(3))
            + "</draw:page>"
            for _ in range(4)
        )

    def file(self) -> str:
        padding = self.random.choice((0.05, 0.1, 0.25))
        font = self.random.choice(("Liberation Serif", "Liberation Sans", "Liberation Mono"))
        letters = f'<style:text-properties fo:font-family="{font}" fo:font-size="10pt"/>'
        middle = self.random.choice(("top", "middle"))
        styles = [
            '<number:number-style style:name="money"><number:number number:decimal-places="2" '
            'number:min-decimal-places="2" number:min-integer-digits="1" number:grouping="true"/>'
            "</number:number-style>",
            '<style:style style:name="struck" style:family="text"><style:text-properties '
            'style:text-line-through-style="solid"/></style:style>',
            '<style:style style:name="raised" style:family="text"><style:text-properties '
            'style:text-position="super 58%"/></style:style>',
            '<style:style style:name="column" style:family="table-column">'
            '<style:table-column-properties style:column-width="2.8cm"/></style:style>',
        ]
        for side in ("start", "center", "end"):
            looks = f'<style:paragraph-properties fo:text-align="{side}"/>{letters}'
            styles += [
                f'<style:style style:name="{side}" style:family="paragraph">{looks}</style:style>',
                f'<style:style style:name="cell-{side}" style:family="table-cell" '
                f'style:data-style-name="money"><style:table-cell-properties fo:wrap-option="wrap" '
                f'fo:padding="{padding}cm" style:vertical-align="{middle}"/>{looks}</style:style>',
            ]
        return (
            f'<?xml version="1.0" encoding="UTF-8"?><office:document {SPACES} office:version="1.3" '
            f'office:mimetype="application/vnd.oasis.opendocument.{self.kind}">'
            f"<office:automatic-styles>{''.join(styles)}</office:automatic-styles><office:body>"
            f"<office:{self.kind}>{self.body()}</office:{self.kind}>"
            "</office:body></office:document>"
        )


def extracted(path: pathlib.Path) -> list[tuple[str, str]]:
    """Returns each line of a file's text with the header that a model gets with it."""
    command = [str(MURMUR), "extract-document", "u-"]
    packed = subprocess.run(
        command, input=path.read_bytes(), capture_output=True, check=True
    ).stdout
    if not packed[0]:
        return []
    at, fields = 1, []
    for item_bytes, after in ((1, 0), (4, 0), (8, 1), (1, 0), (20, 0)):  # see documents/pack.cc
        end = at + 8 + item_bytes * struct.unpack_from("Q", packed, at)[0]
        fields.append(packed[at + 8 : end])
        at = end + after
    text, tables = fields[0], list(struct.iter_unpack("4I4x", fields[4]))
    lines = []
    for line in re.finditer(rb"[^\n]+", text):
        headers = [text[a:b] for a, b, begin, end in tables if begin <= line.start() < end]
        lines.append((line[0].decode(), b"".join(headers).decode()))
    return lines


def judge(author: Author, lines: list[tuple[str, str]]) -> collections.Counter[str]:
    counts: collections.Counter[str] = collections.Counter()
    whole = " ".join(line for line, _ in lines)
    for phrase in author.phrases:
        counts["right" if re.search(rf"(?<!\d){re.escape(phrase)}(?!\d)", whole) else "lost"] += 1
    by_key = {key: it for it in lines for key in re.findall(r"K\d+x\d+", it[0])}
    for table in author.tables:
        for row in table.rows:
            line, header = by_key.get(row[0], ("", ""))
            names, cells = (re.split(r" ?\| ?", it.split("\n")[-1]) for it in (header, line))
            found = dict(zip(names, cells, strict=False))
            for name, amount in zip(table.names[2:], row[2:], strict=True):
                if amount:
                    counts[
                        "right"
                        if found.get(name) == amount
                        else "misplaced"
                        if amount in whole
                        else "lost"
                    ] += 1
    return counts


def measure(kind: str, ending: str, seeds: range, folder: pathlib.Path) -> collections.Counter[str]:
    # LibreOffice leaves the rows that are marked as a header out of an EPUB.
    authors = {
        folder / f"{kind}{it}.fod{kind[0]}": Author(it, kind, ending != "epub") for it in seeds
    }
    for path, author in authors.items():
        path.write_text(author.file(), encoding="utf-8")
    if missing := [str(it) for it in authors if not it.with_suffix(f".{ending}").exists()]:
        command = ["soffice", f"-env:UserInstallation=file://{folder}/profile"]
        command += ["--convert-to", ending, "--outdir", str(folder), *missing]
        subprocess.run(command, capture_output=True, check=True)
    total: collections.Counter[str] = collections.Counter()
    for path, author in authors.items():
        total += judge(author, extracted(path.with_suffix(f".{ending}")))
    return total


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--seeds", type=int, nargs=2, default=(1, 12), metavar=("FIRST", "LAST"))
    parser.add_argument(
        "--keep", type=pathlib.Path, help="a folder that keeps the files for the next run"
    )
    options = parser.parse_args()
    seeds = range(options.seeds[0], options.seeds[1] + 1)
    print(
        "| made as | saved as | numbers | right | misplaced | lost or changed |\n"
        + "|---" * 6
        + "|"
    )
    with tempfile.TemporaryDirectory() as scratch:
        folder = options.keep or pathlib.Path(scratch)
        folder.mkdir(exist_ok=True)
        for kind, endings in TARGETS.items():
            for ending in endings.split():
                total = measure(kind, ending, seeds, folder)
                counts = (total.total(), total["right"], total["misplaced"], total["lost"])
                print(f"| {kind} | {ending} | " + " | ".join(map(str, counts)) + " |", flush=True)


if __name__ == "__main__":
    main()
