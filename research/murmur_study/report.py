"""The report: one HTML file with everything in it, or Markdown with its files for a repository."""

import base64
import html
import json
import pathlib
import re
import shutil
from collections.abc import Mapping, Sequence

from murmur_study import ways
from murmur_study.abstract import abstract
from murmur_study.files import write_whole
from murmur_study.section import Section
from testbed.api import Json

STYLE = """
body { font: 16px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem }
svg { max-width: 100%; height: auto }
figcaption { color: #555; margin: 0.5rem 0 }
th, td { text-align: left; padding: 0.2rem 1rem 0.2rem 0 }
figure { margin: 1.5rem 0 }
"""

TITLE = "Many small models together, or one big model split up"
ABOUT_FILE = "measured_with.json"

Sections = Mapping[str, Section]  # by title


def method(about: Json, remark: str) -> list[str]:
    """Returns the paragraphs of the last section."""
    settings = about["settings"]
    text = (
        f"The measurements are from {settings['build']}, on {about['cores']} cores of an "
        f"{about['processor']}. A device has {settings['cores of a device']:.2f} cores and no GPU, "
        f"and a link has {settings['network']['mbit_per_s']:g} Mbit/s. Unless a section says "
        f"otherwise, the model is {settings['split']}, with {settings['prompts']} prompts and "
        f"answers of {settings['tokens']} tokens. Systems that are compared answer in turns, and "
        "ratios are taken within a round. Absolute speeds depend on the machine."
    )
    if settings.get("quick"):
        text += " This is a run with `--quick`: its samples are small, and its intervals wide."
    if settings.get("16 bits for each weight"):
        text += " Where systems are compared, that model has 16 bits for each weight, as in vLLM."
    return [text, ways.METHOD, remark] if remark else [text, ways.METHOD]


def slug(text: str, between: str = "_") -> str:
    return re.sub(r"[^a-z0-9]+", between, text.lower()).strip(between)


def findings_of(section: Section) -> str:
    return " ".join(filter(None, [section.headline, *section.findings]))


def markdown_table(rows: Sequence[Sequence[str]]) -> str:
    lines = [*rows[:1], *(["---"] * len(it) for it in rows[:1]), *rows[1:]]
    return "\n".join(f"| {' | '.join(cells)} |" for cells in lines)


def html_table(rows: Sequence[Sequence[str]]) -> str:
    def line(cells: Sequence[str], tag: str) -> str:
        texts = (html.escape(it.replace("`", "")) for it in cells)
        return "<tr>" + "".join(f"<{tag}>{it}</{tag}>" for it in texts) + "</tr>"

    lines = [line(cells, "td" if number else "th") for number, cells in enumerate(rows)]
    return f"<table>{''.join(lines)}</table>" if rows else ""


def download(name: str, text: str, label: str = "") -> str:
    data = base64.b64encode(text.encode()).decode()
    link = f'<a download="{name}" href="data:text/plain;base64,{data}">'
    return f"<p>{link}{html.escape(label or name)}</a></p>"


def html_report(sections: Sections, about: Json, files: Sequence[pathlib.Path], remark: str) -> str:
    """`about`: what the measurements depend on. `files`: the raw records, which the page offers as
    downloads."""

    def paragraphs(texts: Sequence[str]) -> list[str]:
        coded = (re.sub(r"`([^`]+)`", r"<code>\1</code>", html.escape(text)) for text in texts)
        return [f"<p>{text}</p>" for text in coded if text]

    question, *answers = abstract(sections.values(), about)
    parts = [f"<h1>{TITLE}</h1><h2>Summary</h2>", *paragraphs([question])]
    parts += [html_table(ways.table(sections.values())), *paragraphs([ways.LEGEND, *answers])]
    parts.append(" · ".join(f'<a href="#{slug(title, "-")}">{title}</a>' for title in sections))
    for title, section in sections.items():
        parts += [f'<h2 id="{slug(title, "-")}">{title}</h2>', *paragraphs([section.question])]
        for caption, svg in section.figures.items():
            parts.append(f"<figure>{svg}<figcaption>{html.escape(caption)}</figcaption></figure>")
        parts.append(html_table(section.shown))
        parts += paragraphs([findings_of(section), " ".join(section.notes)])
        for caption, frame in section.tables.items():
            parts.append(download(f"{slug(caption)}.csv", frame.to_csv(index=False), caption))
    parts += ["<h2>Method</h2>", *paragraphs(method(about, remark))]
    parts.append(download(ABOUT_FILE, json.dumps(about, indent=2)))
    parts += [download(file.name, file.read_text()) for file in files]
    head = '<!doctype html><html lang="en"><meta charset="utf-8"><title>The study</title>'
    return f"{head}<style>{STYLE}</style>\n" + "\n".join(parts) + "</html>\n"


def remove_page(folder: pathlib.Path) -> None:
    """Removes the figures, tables and records of a page that this program wrote there."""
    page = folder / "README.md"
    text = page.read_text(encoding="utf-8", errors="replace") if page.exists() else ""
    if not text.startswith(f"# {TITLE}\n"):
        return
    linked = re.findall(r"\]\((\w+\.svg|tables/\w+\.csv)\)", text)
    for file in [*(folder / name for name in linked), *folder.glob("records/*.jsonl")]:
        file.unlink(missing_ok=True)


def write_section(folder: pathlib.Path, title: str, section: Section) -> list[str]:
    """Writes a section's figures and tables, and returns its paragraphs."""
    parts = [f"## {title}", section.question]
    for number, (caption, svg) in enumerate(section.figures.items()):
        name = f"{slug(title)}{number or ''}.svg"
        write_whole(folder / name, "\n".join(line.rstrip() for line in svg.splitlines()) + "\n")
        parts.append(f"![{caption}]({name})")
    links = []
    for caption, frame in section.tables.items():
        name = f"tables/{slug(caption)}.csv"
        frame.to_csv(folder / name, index=False)
        links.append(f"[{caption}]({name})")
    parts.append(markdown_table(section.shown))
    return [*parts, findings_of(section), " ".join(section.notes), " · ".join(links)]


def write_markdown(
    folder: pathlib.Path,
    sections: Sections,
    about: Json,
    files: Sequence[pathlib.Path],
    remark: str,
) -> None:
    """Writes README.md, its figures, its tables as CSV, and a copy of the raw records."""
    remove_page(folder)
    for name in ("records", "tables"):
        (folder / name).mkdir(parents=True, exist_ok=True)
    for file in files:
        shutil.copy(file, folder / "records")
    write_whole(folder / ABOUT_FILE, json.dumps(about, indent=2) + "\n")
    contents = " · ".join(f"[{title}](#{slug(title, '-')})" for title in sections)
    question, *answers = abstract(sections.values(), about)
    table = markdown_table(ways.table(sections.values()))
    parts = [f"# {TITLE}", "## Summary", question, table, ways.LEGEND, *answers, contents]
    for title, section in sections.items():
        parts += write_section(folder, title, section)
    parts += ["## Method", *method(about, remark)]
    parts.append(
        "`research/run` wrote this page. [How to repeat it](../../../research/README.md) · "
        f"[Versions and hashes]({ABOUT_FILE}) · [Raw records](records)"
    )
    write_whole(folder / "README.md", "\n\n".join(filter(None, parts)) + "\n")
