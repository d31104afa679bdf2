// All chats as one file. An imported file may be anybody's, so only its texts and pictures count.
import { nothingYet } from '../answer.ts';
import type { Chat, Turn } from '../chats.ts';
import { textOf, withSources } from '../documents/texts.ts';
import { say } from '../saying.tsx';

const format = 'murmur-chats';

/** Returns what the file holds of a chat. */
export const portable = ({ changed, system, turns }: Chat) => ({
  changed,
  system,
  turns: turns.map(({ question, pictures, files, staysHere, answer, seconds, ...rest }) => ({
    question,
    pictures,
    files: files?.map(({ id, name, bytes }) => ({ id, name, bytes })) ?? [],
    staysHere: staysHere === true,
    answer: answer.report ? withSources(textOf(answer), answer.report) : answer.text,
    thoughts: answer.thoughts,
    notes: [...(answer.checks ?? []), ...(answer.remarks ?? [])].map((it) => say(it)),
    seconds: seconds ?? 0,
    isUnfinished: Boolean(rest.stopped || rest.failure !== undefined || answer.isCutOff),
  })),
});

export const toFile = (chats: Chat[]) =>
  JSON.stringify({ format, version: 1, chats: chats.map(portable) }, null, 1);

function wrong(): never {
  throw new TypeError('no file of chats');
}
const fields = (it: unknown) =>
  typeof it === 'object' && it ? (it as Record<string, unknown>) : wrong();
const list = (it: unknown = []) => (Array.isArray(it) ? (it as unknown[]) : wrong());
const text = (it: unknown) => (typeof it === 'string' ? it : wrong());
const amount = (it: unknown = 0) => (Number.isFinite(it) ? (it as number) : wrong());
const picture = (it: unknown) =>
  /^data:image\/(png|jpeg|gif|webp);base64,/.test(text(it)) ? text(it) : wrong();

function turnFrom(it: Record<string, unknown>): Turn {
  return {
    question: text(it.question),
    pictures: list(it.pictures).map(picture),
    files: list(it.files)
      .map(fields)
      .map(({ id, name, bytes }) => ({
        id: text(id),
        name: text(name),
        bytes: amount(bytes),
        pages: null,
      })),
    staysHere: it.staysHere === true,
    answer: {
      ...nothingYet,
      text: text(it.answer),
      thoughts: text(it.thoughts ?? ''),
      remarks: list(it.notes).map((note) => ({ id: null, text: text(note) })),
    },
    seconds: amount(it.seconds),
    stopped: it.isUnfinished === true,
    isImported: true,
  };
}

/** Throws unless all of the file can be read. */
export function fromFile(json: string): Chat[] {
  const file = fields(JSON.parse(json));
  if (file.format !== format || file.version !== 1) wrong();
  return list(file.chats ?? null)
    .map(fields)
    .map((it) => ({
      id: '',
      changed: amount(it.changed),
      system: text(it.system ?? '') || undefined,
      turns: list(it.turns ?? null)
        .map(fields)
        .map(turnFrom),
    }));
}
