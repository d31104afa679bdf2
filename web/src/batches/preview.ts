// A look at the start of a file. The node decodes it and finds its table.
// Pure: no page, no network.
import type { Format, Task } from './batch.ts';
import { objectIn } from './order.ts';

/** "requests" are OpenAI's request lines, which need no task. */
export type Kind = Format | 'requests';

export interface Preview {
  /** Empty: the rows are plain lines. */
  columns: string[];
  rows: string[][];
  /** The column with the most text, or "". */
  wordiest: string;
  /** The endpoint that the first of OpenAI's request lines names. */
  endpoint?: string;
}

/** So much of a file is looked at. */
export const headBytes = 128 * 2 ** 10;
const rowsShown = 5;
const columnsShown = 200;

/** The start of a file as the node reads it. */
export interface Start {
  /** The encoding that the node would take; empty for Unicode. */
  guess: string;
  /** Whole lines. */
  text: string;
  /** The header and the first rows, if the file is taken as a table. */
  table: string[][];
}

const linesOf = (text: string) => text.split(/\r\n?|\n/).filter((it) => it.trim());

/** Guesses the kind of a file. Commas prove nothing, because sentences have them, too. */
export function kindOf(name: string, head: string): Kind {
  const [first = '', second = ''] = linesOf(head);
  if (/\.[ct]sv$/i.test(name)) return 'csv';
  const object = objectIn(first);
  if (object) return 'custom_id' in object && 'body' in object ? 'requests' : 'jsonl';
  if (/\.(jsonl?|ndjson)$/i.test(name)) return 'jsonl';
  const cells = (line: string) => line.split('\t').length;
  return first.trim().includes('\t') && cells(first) === cells(second) ? 'csv' : 'lines';
}

const cellOf = (value: unknown) =>
  typeof value === 'string' ? value : value == null ? '' : JSON.stringify(value);

function tableOfObjects(objects: Record<string, unknown>[]): string[][] {
  const names = [...new Set(objects.flatMap(Object.keys))].slice(0, columnsShown);
  const cells = (object: Record<string, unknown>) =>
    names.map((name) => (Object.hasOwn(object, name) ? cellOf(object[name]) : ''));
  return [names, ...objects.map(cells)];
}

/** Counts letters, so that times and numbers do not win, and spaces, which ids and links lack. */
const wordsIn = (cell = '') => (cell.match(/[\p{L} ]/gu) ?? []).length + 4 * cell.split(' ').length;

function previewOfTable([header = [], ...rows]: string[][]): Preview {
  const columns = header.slice(0, columnsShown);
  const [wordiest] = columns
    .map((name, at) => ({ name, size: rows.reduce((sum, row) => sum + wordsIn(row[at]), 0) }))
    .filter(({ name }) => name)
    .sort((a, b) => b.size - a.size);
  const filled = rows.map((row) => columns.map((_, at) => row[at] ?? ''));
  return { columns, rows: filled, wordiest: wordiest?.name ?? '' };
}

function sampleOf({ text, table }: Start, kind: Kind): Preview {
  if (kind === 'csv') return previewOfTable(table);
  const lines = linesOf(text).slice(0, 10 * rowsShown);
  const objects = kind === 'lines' ? [] : lines.map(objectIn).filter((it) => it !== undefined);
  if (objects.length === 0) return { columns: [], rows: lines.map((it) => [it]), wordiest: '' };
  const { url } = objects[0]!;
  const endpoint = kind === 'requests' && typeof url === 'string' ? url : undefined;
  return { ...previewOfTable(tableOfObjects(objects)), endpoint };
}

/** Returns the first rows. */
export function previewOf(start: Start, kind: Kind): Preview {
  const sample = sampleOf(start, kind);
  return { ...sample, rows: sample.rows.slice(0, rowsShown) };
}

const isOpenLine = (result = '') => result.trim() === '[error: unfinished]';

/** Returns the first plain lines that are finished, each beside its result. */
export function pairsOf(input: string, results: string): Preview {
  const texts = input.split('\n');
  const rows = results
    .replace(/\n$/, '')
    .split('\n')
    .map((result, at) => [texts[at] ?? '', result])
    .filter(([text, result]) => text!.trim() && !isOpenLine(result));
  return { columns: ['line', 'result'], rows: rows.slice(0, rowsShown), wordiest: '' };
}

/**
 * Returns the first results that are finished. It keeps the task's column, and those of the node's
 * that are filled.
 */
export function resultsOf(start: Start, task: Task): Preview {
  const sample = sampleOf(start, task.format);
  const baseOf = (name: string) => name.replace(/_\d+$/, ''); // the node numbers a taken name
  const errorAt = sample.columns.map(baseOf).lastIndexOf('error');
  const isOpen = (row: string[]) =>
    errorAt < 0 ? isOpenLine(row[0]) : row[errorAt] === 'unfinished';
  const rows = sample.rows.filter((it) => !isOpen(it)).slice(0, rowsShown);
  const properties = (task.schema as { properties?: object } | null)?.properties ?? {};
  const added = ['result', 'model', 'error', ...Object.keys(properties)];
  const mask = sample.columns.map((name, at) =>
    added.includes(name) || added.includes(baseOf(name))
      ? rows.some((row) => row[at])
      : !task.column || name.toLowerCase() === task.column.toLowerCase(),
  );
  const kept = (cells: string[]) => cells.filter((_, at) => mask[at] ?? true);
  return { ...sample, columns: kept(sample.columns), rows: rows.map(kept) };
}
