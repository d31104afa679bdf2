// Finds the header and the first rows of a table by the node's rules
// (src/batches/sheet/reader.cc). Pure: no page, no network.

interface Row {
  line: number;
  cells: string[];
  /** The number of cells up to the last one with text. */
  used: number;
}

const sampleRows = 50;

/** Returns the place of the quote that closes the one at `opening`, or -1. */
function closingQuote(text: string, opening: number): number {
  let at = text.indexOf('"', opening + 1);
  while (at >= 0 && text[at + 1] === '"') at = text.indexOf('"', at + 2);
  return at;
}

/** Returns a cell and its end. Quotes are ordinary unless a pair encloses the whole cell. */
function cellAt(text: string, from: number, separator: string): [string, number] {
  const endFrom = (at: number) => {
    while (at < text.length && text[at] !== separator && text[at] !== '\n') ++at;
    return at;
  };
  const end = endFrom(from);
  const bare = text.slice(from, end).trim();
  if (!bare.startsWith('"')) return [bare, end];
  const opening = text.indexOf('"', from);
  const closing = closingQuote(text, opening);
  if (closing < 0 || text.slice(closing + 1, endFrom(closing)).trim()) return [bare, end];
  return [text.slice(opening + 1, closing).replaceAll('""', '"'), endFrom(closing)];
}

/** Returns the first rows that have text. */
function sampleOf(text: string, separator: string): Row[] {
  const rows: Row[] = [];
  for (let at = 0, line = 1; at < text.length && rows.length < sampleRows;) {
    const row: Row = { line, cells: [], used: 0 };
    const start = at;
    do {
      const [cell, end] = cellAt(text, at, separator);
      row.cells.push(cell);
      if (cell.trim()) row.used = row.cells.length;
      at = end + 1;
    } while (text[at - 1] === separator);
    line += text.slice(start, at).split('\n').length - 1;
    if (row.used > 0) rows.push(row);
  }
  return rows;
}

/** Drops a title above the table. It has empty cells beside it, or a blank line below it. */
function belowTitles(rows: Row[]): Row[] {
  const widest = Math.max(...rows.map((it) => it.used));
  let hasBareTitle = false;
  for (const [index, { line, cells, used }] of rows.entries()) {
    if (used < widest && 2 * used <= cells.length) continue;
    if (cells.length === 1) hasBareTitle = true;
    else return !hasBareTitle || line > rows[index - 1]!.line + 1 ? rows.slice(index) : rows;
  }
  return rows;
}

const widthOf = (rows: Row[]) => rows[0]?.cells.length ?? 0;
const fitting = (rows: Row[]) => rows.filter((it) => it.cells.length === widthOf(rows)).length;

/** Returns the header, then the first rows. Requires line feeds as line ends. */
export function tableOf(text: string): string[][] {
  const [firstLine = '', named] = /^"?sep=([,;\t|]).*\n/i.exec(text) ?? [];
  const rest = text.slice(firstLine.length);
  const [best] = (named ? [named] : [',', ';', '\t'])
    .map((separator) => belowTitles(sampleOf(rest, separator)))
    .filter((rows) => widthOf(rows) > 1)
    .sort((a, b) => fitting(b) - fitting(a) || widthOf(b) - widthOf(a));
  // In a table with one column, nothing separates cells.
  return (best ?? sampleOf(rest, '\0')).map((it) => it.cells);
}
