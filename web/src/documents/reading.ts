// The reading of documents for one answer: its progress and its report. Pure: no page, no network.
import type { Coded } from '../coded.ts';

/** A place that supports an answer. The node copied its texts from the document. */
export interface Citation {
  file: string;
  page: number | null;
  line: number | null;
  heading: string | null;
  quote: string;
  before: string;
  after: string;
  /** Text recognition was unsure of a word in it. */
  unsure?: boolean;
}

/** `murmur.reading` of an answer; only the fields that the page shows. */
export interface Report {
  way: string;
  found: boolean;
  parts: number;
  parts_read: number;
  tokens: number;
  tokens_read: number;
  readers: { node: string; parts: number }[];
  reranker: string | null;
  embedder?: string | null;
  supervisor: { node: string; model: string } | null;
  citations: Citation[];
  notes: string[];
  notes_coded?: Coded[];
  /** The first line of the answer, if the node wrote that and not a model. */
  opening_coded?: Coded;
  /** The chat's language, and the node's words in it. */
  language?: string | null;
  translated?: { title: string; coverage: string; places: string[]; notes: string[] };
}

/** `murmur.reading_progress` of a piece. Parts are counted from 1. */
export interface News {
  node: string;
  state: 'reading' | 'read' | 'stopped';
  at: number[];
  parts: number;
  parts_read: number;
  parts_planned: number;
  left_ms: number | null;
  passages?: Citation[];
}

export interface Reader {
  node: string;
  now: number[]; // the parts that it is reading, ascending
  done: number[]; // the parts that it has read, each once
}

export interface Progress {
  parts: number;
  partsRead: number;
  partsPlanned: number;
  secondsLeft?: number;
  /** The best passages of the latest search. */
  passages?: Citation[];
  /** In the order in which they began, so that each keeps its colour. */
  readers: Reader[];
}

const union = (some: number[], more: number[]) => [...new Set([...some, ...more])];

function moved({ node, now, done }: Reader, { state, at }: News): Reader {
  if (state === 'reading') return { node, done, now: union(now, at).sort((a, b) => a - b) };
  const ended = new Set(at);
  const rest = now.filter((part) => !ended.has(part));
  return { node, now: rest, done: state === 'read' ? union(done, at) : done };
}

/** Returns the progress after a device began or ended some parts. */
export function advanced(progress: Progress | undefined, news: News): Progress {
  const known = progress?.readers ?? [];
  const isKnown = known.some((it) => it.node === news.node);
  const readers = isKnown ? known : [...known, { node: news.node, now: [], done: [] }];
  return {
    parts: news.parts,
    partsRead: news.parts_read,
    partsPlanned: news.parts_planned,
    secondsLeft: news.left_ms === null ? undefined : news.left_ms / 1000,
    passages: news.passages?.length ? news.passages : progress?.passages,
    readers: readers.map((it) => (it.node === news.node ? moved(it, news) : it)),
  };
}

/** Returns whether parts are planned that no device has begun. */
export function hasPartsAhead(progress?: Progress): boolean {
  if (!progress) return false;
  const { partsRead, partsPlanned, readers } = progress;
  return partsRead + readers.flatMap((it) => it.now).length < partsPlanned;
}

/** A square of the map, which stands for one part or for several in a row. */
export interface Cell {
  first: number;
  last: number;
  /** The index of the reader that is at work here, or else has read most here. */
  reader?: number;
  state: 'unread' | 'reading' | 'partly' | 'read';
}

/** Returns at most `most` cells of nearly equal size that cover all parts. */
export function cellsOf({ parts, readers }: Progress, most: number): Cell[] {
  const count = Math.min(parts, most);
  const tallies = Array.from({ length: count }, () => ({
    read: new Set<number>(),
    byReader: readers.map(() => 0),
    atWork: undefined as number | undefined,
  }));
  const tallyOf = (part: number) => tallies[Math.floor(((part - 1) * count) / parts)];
  readers.forEach(({ now, done }, reader) => {
    for (const part of done) {
      const tally = tallyOf(part);
      tally?.read.add(part);
      if (tally) tally.byReader[reader]! += 1;
    }
    for (const tally of now.map(tallyOf)) if (tally) tally.atWork = reader;
  });
  return tallies.map(({ read, byReader, atWork }, index) => {
    const first = Math.ceil((index * parts) / count) + 1;
    const last = Math.ceil(((index + 1) * parts) / count);
    if (atWork !== undefined) return { first, last, reader: atWork, state: 'reading' };
    if (read.size === 0) return { first, last, state: 'unread' };
    const reader = byReader.indexOf(Math.max(...byReader));
    return { first, last, reader, state: read.size > last - first ? 'read' : 'partly' };
  });
}

/** Writes ascending numbers briefly: "3–5, 9". More than `most` ranges end in "…". */
export function ranges(numbers: number[], most = 4): string {
  const found: [number, number][] = [];
  for (const number of numbers) {
    const open = found.at(-1);
    if (open?.[1] === number - 1) open[1] = number;
    else found.push([number, number]);
  }
  const texts = found.map(([first, last]) => (first === last ? `${first}` : `${first}–${last}`));
  return [...texts.slice(0, most), ...(texts.length > most ? ['…'] : [])].join(', ');
}
