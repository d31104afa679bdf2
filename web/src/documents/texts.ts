// Says in the user's language how large a file is, where a passage stands, and who read how much.
import { signal } from '@preact/signals';
import type { Answer } from '../answer.ts';
import { paired } from '../coded.ts';
import { nameOf } from '../devices/cluster.ts';
import { listed, spoken, words } from '../language.ts';
import type { Library } from '../node.ts';
import { say } from '../saying.tsx';
import { type ChatFile, isLibrary } from './files.ts';
import type { Citation, Report } from './reading.ts';

export function sizeOf(bytes: number): string {
  if (bytes < 2 ** 20) return `${Math.ceil(bytes / 2 ** 10)} kB`;
  // Rounded up, so that a file that is too large never seems to have the size that is allowed.
  return `${Math.ceil((10 * bytes) / 2 ** 20) / 10} MB`;
}

/** The node's libraries, as it has listed them last. */
export const libraries = signal<Library[]>([]);

export function extentOf(file: ChatFile): string {
  if (libraries.value.some((it) => it.id === file.id && it.local)) return words.value.privateLibrary;
  if (isLibrary(file)) return words.value.library;
  return file.pages ? words.value.pages(file.pages) : sizeOf(file.bytes);
}

/** Returns the node's words if the answer is in one of its languages, and not in the page's. */
export function inOwnLanguage({ language, way, translated }: Report): Report['translated'] {
  const isKnown = /^(deu|fra|spa|chi)/.test(language ?? '');
  if (spoken.value === 'en') return isKnown ? translated : undefined;
  return !language?.startsWith('chi') && (isKnown || way === 'table') ? translated : undefined;
}

/** Returns "lease.pdf, page 3" or "notes.md, line 12". */
export function placeOf({ file, page, line, unsure }: Citation): string {
  if (page) return words.value.atPage(file, page) + (unsure ? words.value.unsure : '');
  return line ? words.value.atLine(file, line) : file;
}

export const timeLeft = (seconds: number) =>
  seconds < 90
    ? words.value.secondsLeft(Math.max(5, 5 * Math.round(seconds / 5)))
    : words.value.minutesLeft(Math.round(seconds / 60));

/** Returns the sentences that say how much was read, and by which devices; may be empty. */
export function account(report: Report): string {
  const { parts, parts_read, readers, supervisor } = report;
  const w = words.value;
  const shares = listed(readers.map(({ node, parts }) => w.share(nameOf(node), parts)));
  const led = supervisor ? [w.supervised(nameOf(supervisor.node), supervisor.model)] : [];
  const read = inOwnLanguage(report)?.coverage ?? w.wasRead(parts_read, parts, shares);
  return w.sentences([...(parts_read ? [read] : []), ...led]);
}

export const notesOf = (report: Report) =>
  inOwnLanguage(report)?.notes ?? paired(report.notes, report.notes_coded).map(say);

/** Returns the text of an answer, with the node's own first line in the user's language. */
export function textOf({ text, report }: Answer): string {
  const opening = report && !inOwnLanguage(report) ? report.opening_coded : undefined;
  return opening?.text && text.startsWith(opening.text)
    ? say(opening) + text.slice(opening.text.length)
    : text;
}

export const sourcesTitle = (report: Report) =>
  inOwnLanguage(report)?.title ?? (report.found ? words.value.sources : words.value.closest);

/** Returns an answer with its sources and notes, for the clipboard. */
export function withSources(text: string, report: Report): string {
  if (report.way === 'rewrite') return text;
  const places = inOwnLanguage(report)?.places ?? report.citations.map(placeOf);
  const sources = report.citations.map(
    (it, index) => `${index + 1}. ${places[index]}: “${it.quote.replace(/\s+/g, ' ')}”`,
  );
  const list = sources.length ? [[sourcesTitle(report), ...sources].join('\n')] : [];
  const end = [account(report), ...notesOf(report)].filter(Boolean).join('\n');
  return [text.trimEnd(), ...list, end].filter(Boolean).join('\n\n');
}
