"""The report: one HTML file with everything in it, or Markdown with SVG files for a repository."""

import base64
import html
import json
import re
import shutil

STYLE = """
body { font: 16px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem }
table { border-collapse: collapse; font-size: 0.85rem; display: block; overflow-x: auto }
td, th { border-bottom: 1px solid #ddd; padding: 0.3rem 0.6rem; text-align: left }
svg { max-width: 100%; height: auto }
caption, figcaption { color: #555; text-align: left; margin: 0.5rem 0 }
figure { margin: 1.5rem 0 }
"""

INTRODUCTION = [
    "Many small models on several devices, or one big model that is split over them: this page has "
    "measurements of both. Figures in brackets are 95% intervals.",
    "Murmur is a network of small models. It has M layers, in each of which k other devices are "
    "asked. Its plan auto has the best device answer, or several vote; its plan moa joins the "
    "answers of all to a new one (Mixture-of-Agents).",
]


def summary(sections):
    return {title: section.findings for title, section in sections.items() if section.findings}


def html_report(sections, about, files, remark):
    """`sections`: by title. `about`: what the measurements depend on. `files`: the raw records,
    which the page offers as downloads."""
    parts = ["<h1>Many small models together, or one big model split up</h1>"]
    parts += [f"<p>{html.escape(text)}</p>" for text in [*INTRODUCTION, remark]]
    parts.append("<h2>Summary</h2>")
    for title, findings in summary(sections).items():
        items = "".join(f"<li>{html.escape(finding)}</li>\n" for finding in findings)
        parts.append(f"<h3>{html.escape(title)}</h3><ul>\n{items}</ul>")
    for title, section in sections.items():
        parts.append(
            f"<h2>{html.escape(title)}</h2><p><em>{html.escape(section.question)}</em></p>"
        )
        for caption, svg in section.figures.items():
            parts.append(f"<figure>{svg}<figcaption>{html.escape(caption)}</figcaption></figure>")
        for caption, frame in section.tables.items():
            table = frame.to_html(index=False, border=0)
            parts.append(
                table.replace("<thead>", f"<caption>{html.escape(caption)}</caption><thead>", 1)
            )
            parts.append(download(f"{slug(caption)}.csv", frame.to_csv(index=False)))
        parts += [f"<p>{html.escape(note)}</p>" for note in section.notes]
    parts.append(f"<h2>Measured with</h2><pre>{html.escape(json.dumps(about, indent=2))}</pre>")
    parts.append("<h2>Raw records</h2>")
    parts += [download(file.name, file.read_text()) for file in files]
    head = '<!doctype html><html lang="en"><meta charset="utf-8"><title>The study</title>'
    return f"{head}<style>{STYLE}</style>\n" + "\n".join(parts) + "</html>\n"


def download(name, text):
    data = base64.b64encode(text.encode()).decode()
    return f'<p><a download="{name}" href="data:text/plain;base64,{data}">{name}</a></p>'


def slug(text):
    return re.sub(r"[^a-z0-9]+", "_", text.lower()).strip("_")


def write_markdown(folder, sections, about, files, remark):
    """Writes README.md, its figures, and a copy of the raw records."""
    (folder / "records").mkdir(parents=True, exist_ok=True)
    for file in files:
        shutil.copy(file, folder / "records")
    parts = ["# Many small models together, or one big model split up"]
    parts.append("`study/run` wrote this page. [How to repeat it](../../study/README.md)")
    parts[-1] += " · [Raw records](records)"
    parts += [*INTRODUCTION, remark]
    parts.append("## Summary")
    for title, findings in summary(sections).items():
        parts += [f"**{title}**", "\n".join(f"- {finding}" for finding in findings)]
    for title, section in sections.items():
        parts += [f"## {title}", section.question]
        for number, (caption, svg) in enumerate(section.figures.items()):
            name = f"{slug(title)}{number or ''}.svg"
            (folder / name).write_text("\n".join(line.rstrip() for line in svg.splitlines()) + "\n")
            parts.append(f"![{caption}]({name})")
        for caption, frame in section.tables.items():
            parts += [f"{caption}:", markdown_table(frame)]
        parts += section.notes
    parts += ["## Measured with", "```json\n" + json.dumps(about, indent=2) + "\n```"]
    (folder / "README.md").write_text("\n\n".join(parts) + "\n")


def markdown_table(frame):
    rows = [list(frame.columns), ["---"] * len(frame.columns), *frame.values.tolist()]
    return "\n".join("| " + " | ".join(map(str, row)) + " |" for row in rows)
