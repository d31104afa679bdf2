"""Checks that every relative link and anchor in the project's Markdown files leads somewhere."""

import re
import sys
import tempfile
import unittest
from collections import Counter
from pathlib import Path
from urllib.parse import unquote, urlsplit

ROOT = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(ROOT / "tools/lint"))
from tree import all_files  # noqa: E402

FENCED = re.compile(r"^ *(`{3,}|~{3,}).*?^ *\1", re.MULTILINE | re.DOTALL)
CODE = re.compile(r"(`+)[^`]+\1")
INLINE_LINK = re.compile(r"\]\(([^)\s]+)[^)]*\)")
DEFINED_LINK = re.compile(r"^\[[^\]]+\]: +(\S+)", re.MULTILINE)
HEADING = re.compile(r"^#{1,6} +(.*?) *$", re.MULTILINE)


def prose(page):
    return FENCED.sub("", page.read_text(encoding="utf-8"))


def anchors(page):
    """Returns the anchors that GitHub makes of the headings."""
    seen, found = Counter(), set()
    for heading in HEADING.findall(prose(page)):
        name = re.sub(r"[^\w -]", "", INLINE_LINK.sub("", heading).lower()).replace(" ", "-")
        found.add(f"{name}-{seen[name]}" if seen[name] else name)
        seen[name] += 1
    return found


def links(page):
    """Yields each relative link as it is written, its target, and its anchor."""
    text = CODE.sub("", prose(page))
    for link in INLINE_LINK.findall(text) + DEFINED_LINK.findall(text):
        url = urlsplit(link)
        if not url.scheme and not url.netloc:
            target = (page.parent / unquote(url.path)).resolve() if url.path else page
            yield link, target, unquote(url.fragment)


def broken_links(page):
    return [link for link, target, anchor in links(page)
            if not target.exists()
            or (anchor and target.suffix == ".md" and anchor not in anchors(target))]


def reachable_pages(start):
    """A link to a folder leads to all of its pages."""
    found = [start]
    for page in found:  # grows during the loop
        for _, target, _ in links(page):
            pages = target.glob("*.md") if target.is_dir() else [target]
            found += [p for p in pages if p.suffix == ".md" and p.exists() and p not in found]
    return set(found)


class Checker(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.page = Path(folder.name).resolve() / "page.md"
        self.other = self.page.with_name("other.md")
        self.other.write_text("# The `--ctx` flag, again\n## Twice\n## Twice\n```\n# Code\n```\n")

    def broken(self, text):
        self.page.write_text(text)
        return broken_links(self.page)

    def test_finds_missing_files(self):
        self.assertEqual(self.broken("[a](gone.md) ![b](gone.svg)\n[c]: gone/\n"),
                         ["gone.md", "gone.svg", "gone/"])

    def test_finds_missing_anchors(self):
        self.assertEqual(self.broken("[a](#gone) [b](other.md#code) [c](other.md#twice-2)"),
                         ["#gone", "other.md#code", "other.md#twice-2"])

    def test_accepts_anchors_as_github_makes_them(self):
        text = "# Top\n[a](#top) [b](other.md#the---ctx-flag-again) [c](other.md#twice-1)"
        self.assertEqual(self.broken(text), [])

    def test_ignores_code_and_other_hosts(self):
        self.assertEqual(self.broken("`f[0](x)` [a](https://example.org/x)\n```\n[b](c)\n```"), [])

    def test_reaches_only_linked_pages(self):
        self.page.write_text("No link.")
        self.assertEqual(reachable_pages(self.page), {self.page})
        self.page.write_text("[a](other.md)")
        self.assertEqual(reachable_pages(self.page), {self.page, self.other})


class Manual(unittest.TestCase):
    maxDiff = None

    @classmethod
    def setUpClass(cls):
        cls.pages = [ROOT / file for file in all_files(ROOT) if file.suffix == ".md"]

    def test_every_link_resolves(self):
        self.assertIn(ROOT / "README.md", self.pages)
        broken = [f"{page.relative_to(ROOT)}: {link}"
                  for page in self.pages for link in broken_links(page)]
        self.assertEqual(broken, [])

    def test_the_readme_leads_to_every_page_of_docs(self):
        manual = {page for page in self.pages if page.is_relative_to(ROOT / "docs")}
        self.assertEqual(manual - reachable_pages(ROOT / "README.md"), set())


if __name__ == "__main__":
    unittest.main()
