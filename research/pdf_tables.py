#!/usr/bin/env python3
"""Do the rows of other people's PDF tables stay whole? (docs/research/documents.md)

  research/pdf_tables.py FOLDER [--tune] [--show NAME]

FOLDER has the files of the ICDAR 2013 Table Competition, by Göbel, Hassan, Oro and Orsi. They are
among the test files of tabula-java, in src/test/resources/technology/tabula/icdar2013-dataset.
Every second document is for --tune, and the others are for measuring.

A row is whole if one line of Murmur's text has all its cells in their order. It is exact if that
line has just these cells, each by itself. Only letters and digits are compared. A cell that spans
several rows may be missing, and rows with fewer than two other cells do not count.
"""

import argparse
import collections
import dataclasses
import pathlib
import unicodedata
from xml.etree import ElementTree

from extraction import extracted
from testbed.tables import print_table


def plain(text: str) -> str:
    return "".join(filter(str.isalnum, unicodedata.normalize("NFKC", text).casefold()))


@dataclasses.dataclass
class Row:
    cells: list[str]
    shared: set[str]  # with other rows

    def is_whole_in(self, line: list[str]) -> bool:
        rest = "".join(line)
        for cell in self.cells:
            _, found, rest = rest.partition(cell)
            if not found:
                return False
        return True

    def is_exact_in(self, line: list[str]) -> bool:
        return [it for it in line if it in self.cells or it not in self.shared] == self.cells


def rows_of(region: ElementTree.Element) -> list[Row]:
    rows: dict[int, Row] = collections.defaultdict(lambda: Row([], set()))
    for cell in sorted(region.iter("cell"), key=lambda it: int(it.attrib["start-col"])):
        first = int(cell.attrib["start-row"])
        last = int(cell.get("end-row", first))
        text = plain(cell.findtext("content", ""))
        if text and first == last:
            rows[first].cells.append(text)
        for row in range(first, last + 1) if last > first else ():
            rows[row].shared.add(text)
    return [row for _, row in sorted(rows.items()) if len(row.cells) > 1]


def marks_of(pdf: pathlib.Path, shows: bool) -> collections.Counter[str]:
    texts = [text for text, _ in extracted(pdf)]
    lines = [[cell for it in text.split("|") if (cell := plain(it))] for text in texts]
    if shows:
        print("\n".join(texts))
    marks: collections.Counter[str] = collections.Counter()
    for table in ElementTree.parse(pdf.with_name(f"{pdf.stem}-str.xml")).iter("table"):
        marks["tables"] += 1
        for row in (row for region in table.iter("region") for row in rows_of(region)):
            is_exact = any(map(row.is_exact_in, lines))
            is_whole = is_exact or any(map(row.is_whole_in, lines))
            marks.update(rows=1, whole=is_whole, exact=is_exact)
            if shows and not is_exact:
                print("not exact:" if is_whole else "broken:", " | ".join(row.cells))
    return marks


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("--tune", action="store_true", help="take the half for tuning")
    parser.add_argument("--show", metavar="NAME", help="print this document's text and faults")
    args = parser.parse_args()
    pdfs = sorted(args.folder.rglob("*.pdf"))[0 if args.tune else 1 :: 2]
    if not pdfs:
        parser.error(f"{args.folder} has no PDF files")
    marks = {it.stem: marks_of(it, bool(args.show)) for it in pdfs if args.show in (None, it.stem)}
    marks["all"] = sum(marks.values(), collections.Counter())
    heads = ["tables", "rows", "whole", "exact"]
    rows = [[name, *(str(it[head]) for head in heads)] for name, it in marks.items()]
    print_table(["document", *heads], rows)


if __name__ == "__main__":
    main()
