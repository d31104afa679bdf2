import pathlib
import tempfile
import unittest

from extraction import extracted


class ExtractionTest(unittest.TestCase):
    def test_the_script_finds_each_tables_header_in_the_programs_output(self):
        tables = "".join(
            f"<p>Text.</p><table><tr><th>Key<th>{name}<tr><td>K{i}<td>{i}.50</table>"
            for i, name in enumerate(("Debit", "Größe", "Hours"))
        )
        with tempfile.TemporaryDirectory() as folder:
            path = pathlib.Path(folder, "tables.html")
            path.write_text(f"<!doctype html><html><body>{tables}</body></html>", encoding="utf-8")
            rows = [it for it in extracted(path) if it[0].endswith(".50")]
        expected = [
            ("K0 | 0.50", "Key | Debit"),
            ("K1 | 1.50", "Key | Größe"),
            ("K2 | 2.50", "Key | Hours"),
        ]
        self.assertEqual(rows, expected)
