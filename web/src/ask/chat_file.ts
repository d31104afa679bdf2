// All chats as one file. An imported file may be anybody's, so only its texts and files count.
import { nothingYet } from '../answer.ts';
import { chatsIn, newId } from '../chats.ts';
import { filesOf, isLibrary } from '../documents/files.ts';
import { bytesOf, keep } from '../documents/kept.ts';
import { textOf, withSources } from '../documents/texts.ts';
import { keyOf, type Records, write } from '../records.ts';
import { say } from '../saying.tsx';
import type { Chat, Turn } from '../turns.ts';

const format = 'murmur-chats';
/** A browser cannot read a text of more than 512 MB, and base64 adds a third. */
const documentBytesMax = 300e6;

const portable = ({ changed, system, all }: Chat) => ({
  changed,
  system,
  turns: all.map(({ id, at, insteadOf, follows, chosen, answer, ...turn }) => ({
    ...{ id, at, insteadOf, follows, chosen },
    question: turn.question,
    pictures: turn.pictures,
    files: turn.files?.map((it) => ({ id: it.id, name: it.name, bytes: it.bytes })) ?? [],
    staysHere: turn.staysHere === true,
    model: turn.model,
    answer: answer.report ? withSources(textOf(answer), answer.report) : answer.text,
    thoughts: answer.thoughts,
    notes: [...(answer.checks ?? []), ...(answer.remarks ?? [])].map((it) => say(it)),
    run: answer.report ? undefined : answer.run,
    isRight: turn.isRight,
    seconds: turn.seconds ?? 0,
    isUnfinished: Boolean(
      turn.seconds === undefined || turn.stopped || turn.failure !== undefined || answer.isCutOff,
    ),
  })),
});

const base64Of = (bytes: Blob) =>
  new Promise<string | undefined>((resolve) => {
    const reader = new FileReader();
    reader.onloadend = () => resolve((reader.result as string | null)?.split(',').at(-1));
    reader.readAsDataURL(bytes);
  });

/** Returns the file, and the names of the documents that it lacks. */
export async function toFile(chats: Chat[]) {
  const documents: Record<string, string | undefined> = {};
  const files = filesOf(chats.flatMap((it) => it.all)).filter((it) => !isLibrary(it));
  let room = documentBytesMax;
  for (const { id } of files) {
    const bytes = await bytesOf(id);
    if (!bytes || bytes.size > room) continue;
    room -= bytes.size;
    documents[id] = await base64Of(bytes);
  }
  return {
    json: JSON.stringify({ format, version: 1, chats: chats.map(portable), documents }, null, 1),
    lacks: files.filter((it) => documents[it.id] === undefined).map((it) => it.name),
  };
}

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
const name = (it: unknown) => (/^[\w-]+$/.test(text(it)) ? text(it) : wrong());
const optional = <Value>(it: unknown, read: (it: unknown) => Value) =>
  it === undefined ? undefined : read(it);

/** Earlier releases wrote no ids and times. Those are then the same as in migrate(). */
function turnFrom(it: Record<string, unknown>, index: number, at: number): Turn {
  return {
    id: name(it.id ?? String(index)),
    at: amount(it.at ?? at),
    insteadOf: optional(it.insteadOf, name),
    follows: optional(it.follows, name),
    chosen: optional(it.chosen, amount),
    model: optional(it.model, text),
    isRight: optional(it.isRight, Boolean),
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
      run: optional(it.run, text),
      remarks: list(it.notes).map((note) => ({ id: null, text: text(note) })),
    },
    seconds: amount(it.seconds),
    stopped: it.isUnfinished === true,
    isImported: true,
  };
}

type Found = Pick<Chat, 'id' | 'system' | 'all'>;

/** Throws unless all of the file can be read. Its chats get new ids. */
export function fromFile(json: string) {
  const file = fields(JSON.parse(json));
  if (file.format !== format || file.version !== 1) wrong();
  const chats = list(file.chats ?? null)
    .map(fields)
    .map(({ changed, system, turns }): Found => ({
      id: newId(),
      system: text(system ?? '') || undefined,
      all: list(turns ?? null).map((it, index, { length }) =>
        turnFrom(fields(it), index, amount(changed) - length + index + 1),
      ),
    }));
  const documents = Object.entries(fields(file.documents ?? {})).map(([id, base64]) => {
    const binary = atob(text(base64));
    const bytes = new Uint8Array(binary.length).map((_, index) => binary.charCodeAt(index));
    return { id, bytes: new Blob([bytes]) };
  });
  return { chats: chats.filter((it) => it.all.length), documents };
}

/** Returns whether two turns with one id are the same. An index as the id does not prove that. */
const isSame = (a: Turn, b: Turn) =>
  !/^\d+$/.test(a.id) ||
  (a.question === b.question &&
    a.seconds === b.seconds &&
    (a.seconds !== 0 || a.answer.text === b.answer.text));

/** Returns whether two chats have a turn in common, and none in which they differ. */
function areOne(mine: Found, theirs: Found) {
  const alike = theirs.all.flatMap((turn) =>
    mine.all.filter((it) => it.id === turn.id).map((it) => isSame(it, turn)),
  );
  return alike.length > 0 && alike.every(Boolean);
}

/** Adds the turns that are missing, and completes imported ones. Returns how many chats gained. */
function merge(stored: Records, found: Found[]): number {
  const present = chatsIn(stored).sort((a, b) => b.all.length - a.all.length);
  return found.filter((chat) => {
    const { id, all } = present.find((it) => areOne(it, chat)) ?? { id: chat.id, all: [] };
    if (id === chat.id) stored.set(id, { id, system: chat.system });
    const gained = chat.all.filter(({ id: wanted, stopped, isRight }) => {
      const mine = all.find((it) => it.id === wanted);
      const isJudged = isRight !== undefined && mine?.isRight === undefined;
      return !mine || (mine.isImported && (isJudged || (mine.stopped && !stopped)));
    });
    for (const turn of gained) stored.set(keyOf(id, turn.id), turn);
    return gained.length > 0;
  }).length;
}

/** Takes what a file has into this browser. Returns how many chats are new or have gained. */
export async function adopt({ chats, documents }: ReturnType<typeof fromFile>) {
  let count = 0;
  await write('', (stored) => (count = Math.max(count, merge(stored, chats))));
  for (const { id, bytes } of documents) if (!(await bytesOf(id))) await keep(id, bytes);
  return count;
}
