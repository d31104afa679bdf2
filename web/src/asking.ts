// Asks the node for an answer and shows it in its chat while it comes.
import { computed, signal } from '@preact/signals';
import { grown, nothingYet } from './answer.ts';
import { PerChat } from './ask/per_chat.ts';
import { type Asked, branch, change, changeLast, current, remove, type Turn } from './chats.ts';
import { type Coded, failureOf } from './coded.ts';
import { dependsOn } from './devices/cluster.ts';
import { attachments, isUploading } from './documents/attachments.ts';
import { areShort, type ChatFile, filesOf, substitute } from './documents/files.ts';
import { keep } from './documents/kept.ts';
import { type Accepted, idAtNode, isForgotten, restore } from './documents/uploads.ts';
import {
  ask,
  type ChatMessage,
  comingModel,
  type ContentPart,
  type Kind,
  type PlanOptions,
  type Question,
} from './node.ts';
import { seen, wasHiddenSince } from './visible.ts';

/** Whether the chat that is shown has a document, or its next question has. */
export const hasDocuments = computed(
  () =>
    attachments.value.some((it) => !it.refusal) ||
    current.value.turns.some((it) => it.files?.length || it.answer.report || it.answer.reading),
);
export const readingPlans = ['lookup', 'read-all', 'minions', 'minion'];

/** The name of the chosen plan. Empty: the node's own default. */
export const chosenPlan = signal('');
/** The model that answers in place of a plan. Empty: none. */
export const chosenModel = signal('');
/** The plan for the next question. One that reads documents holds only where there are some. */
export const plan = computed(() =>
  readingPlans.includes(chosenPlan.value) && !hasDocuments.value ? '' : chosenPlan.value,
);

/** The user's choice of "this device only" since the chat's last question. */
export const choseToStay = new PerChat<boolean | undefined>(undefined);
const isPrivate = ({ pictures, answer, seconds }: Turn) =>
  pictures.length === 0 || (seconds !== undefined && answer.text !== '' && !answer.path);
/** A chat that stayed on this device goes on so, also after the page is loaded again. */
export const staysHere = computed(() => {
  const { turns } = current.value;
  // An answer to pictures that has no path came from the device's own model.
  const keptPictures = turns.some((it) => it.pictures.length > 0) && turns.every(isPrivate);
  return choseToStay.value ?? (turns.at(-1)?.staysHere || keptPictures);
});

/** The kind of question that the user has stated. Empty: the node finds it out. */
export const statedKind = signal<Kind | ''>('');

export const layers = signal(1);
export const fanOut = signal(3);
export const strongestJoins = signal(false);
export const samples = signal(6);

export const takesSamples = () => plan.value === 'self-moa' || plan.value === 'self-moa-seq';

/** Returns only the options of the chosen plan: the node refuses those of others. */
function planOptions(): PlanOptions {
  if (takesSamples()) return { layers: 1, samples: samples.value };
  if (plan.value !== 'moa') return {};
  const aggregator = strongestJoins.value ? 'strongest' : 'own';
  return { layers: layers.value, fan_out: fanOut.value, aggregator };
}

/** What ends the answers that are written now, by chat. */
const running = signal(new Map<string, AbortController>());
/** Whether the chat that is shown waits for an answer. */
export const isBusy = () => running.value.has(current.value.id);
export const stop = () => running.value.get(current.value.id)?.abort();

function note(chat: string, abort?: AbortController) {
  const next = new Map(running.value);
  if (abort) next.set(chat, abort);
  else next.delete(chat);
  running.value = next;
}

function messages(turns: Turn[], system?: string): ChatMessage[] {
  const distinct = filesOf(turns);
  const all = turns.flatMap(({ question, pictures, files = [], answer }): ChatMessage[] => {
    const documents = files
      .filter((it) => distinct.includes(it))
      .map((it): ContentPart => ({
        type: 'file',
        file: { file_id: idAtNode(it), filename: it.name },
      }));
    const images = pictures.map((url): ContentPart => ({ type: 'image_url', image_url: { url } }));
    const parts: ContentPart[] = [...documents, { type: 'text', text: question }, ...images];
    const asked: ChatMessage = { role: 'user', content: parts.length > 1 ? parts : question };
    return answer.text ? [asked, { role: 'assistant', content: answer.text }] : [asked];
  });
  return system ? [{ role: 'system', content: system }, ...all] : all;
}

/** Returns the model and the options for the last of the turns. */
function addressOf(turns: Turn[]): Omit<Question, 'messages'> {
  const murmur = { trace: 'stream', sources: 'apart' } as const;
  const usual = turns.at(-1)?.settles ? 'best' : plan.value;
  const name = turns.at(-1)?.readsAll ? 'read-all' : usual;
  if (turns.at(-1)?.staysHere) {
    return filesOf(turns).length ? { model: 'local', murmur } : { model: 'local' };
  }
  const asksOthers = turns.at(-1)?.settles || turns.at(-1)?.readsAll;
  if (chosenModel.value && !asksOthers) return { model: chosenModel.value, murmur };
  return {
    model: name ? `murmur:${name}` : 'murmur',
    murmur: { ...murmur, ...(name === plan.value && planOptions()), kind: statedKind.value || undefined },
  };
}

/**
 * Returns the request that puts short attachments into this device's cache, if one is of use now.
 * It is always private, because the user has not sent them yet.
 */
export function questionAhead(pictures: string[]): Question | undefined {
  const { turns: before, system } = current.value;
  const files = attachments.value.flatMap((it) => it.accepted?.file ?? []);
  if (!files.length || isUploading.value || running.value.size || dependsOn.value) return undefined;
  if (chosenModel.value && !staysHere.value) return undefined;
  if (!staysHere.value && !['', 'auto', 'fast', 'best'].includes(plan.value)) return undefined;
  const next = { question: '…', pictures, files, staysHere: true };
  const turns = [...before, { ...next, answer: nothingYet }];
  if (turns.some((it) => it.pictures.length) || !areShort(filesOf(turns))) return undefined;
  return { ...addressOf(turns), messages: messages(turns, system?.trim()), max_tokens: 1 };
}

/** The node has forgotten files of which the browser has no copy. */
class FilesGone extends Error {
  constructor(readonly files: ChatFile[]) {
    super();
  }
}

interface Given {
  system?: string;
  /** Resolves when the browser has the bytes of the question's files. */
  kept?: Promise<unknown>;
}

/**
 * Yields the pieces of the answer to the last turn. Uploads the files again if the node lacks one.
 */
async function* piecesFor(
  chat: string,
  turns: Turn[],
  signal: AbortSignal,
  { system, kept }: Given,
): AsyncGenerator<string> {
  const to = addressOf(turns);
  const attempt = () => ask(chat, { ...to, messages: messages(turns, system) }, signal);
  try {
    return yield* attempt();
  } catch (cause) {
    if (!isForgotten(cause)) throw cause;
  }
  await kept;
  const missing = await restore(filesOf(turns), signal);
  try {
    yield* attempt();
  } catch (cause) {
    throw isForgotten(cause) && missing.length ? new FilesGone(missing) : cause;
  }
}

/** Deletes a chat, and stops its answer. */
export function drop(id: string) {
  running.value.get(id)?.abort();
  void remove(id);
}

/**
 * Asks a question after `before` in the chat that is shown, and keeps the bytes of its new files.
 * If that would replace more than the last turn, it begins a new chat, so that nothing is lost.
 */
async function putAfter(
  before: Turn[],
  { question, pictures, files, refused, readsAll, settles }: Asked,
  added: Accepted[],
) {
  const turn = {
    question,
    pictures,
    files,
    refused,
    readsAll,
    settles,
    staysHere: staysHere.value,
    answer: nothingYet,
  };
  if (before.length + 1 < current.value.turns.length) branch();
  else stop();
  choseToStay.value = undefined;
  const chat = current.value.id;
  // The question is not lost if the page is closed now.
  const stored = change(chat, [...before, turn], true);
  const kept = stored.then(() => Promise.all(added.map(({ file, bytes }) => keep(file.id, bytes))));
  return answerIn(chat, before, turn, { system: current.value.system?.trim(), kept });
}

/** Asks a new question. `added` are the files that come with it. */
export const put = (asked: Asked, added: Accepted[] = []) =>
  putAfter(current.value.turns, { ...asked, files: added.map((it) => it.file) }, added);

/** Asks a question in place of the turn at `index`. */
export const putAgain = (asked: Asked, index: number) =>
  putAfter(current.value.turns.slice(0, index), asked, []);

/** Asks the turn at `index` again, with files in place of those that it was missing. */
export function putWith(added: Accepted[], index: number) {
  const { turns } = current.value;
  const missing = turns[index]?.missing ?? [];
  const given = added.map((it) => it.file);
  const mended = turns.map((turn) => ({
    ...turn,
    files: turn.files?.map((it) => substitute(it, missing, given)),
  }));
  return mended[index] && putAfter(mended.slice(0, index), mended[index], added);
}

/** Milliseconds between two pictures of a growing answer: reading all of it takes a while. */
const showEvery = 100;

/** Waits while the node gets its model, and tells how far it is. Returns whether it has waited. */
async function waitsForModel(signal: AbortSignal, tell: (progress: Coded) => void) {
  for (let hasWaited = false; ; hasWaited = true) {
    const progress = await comingModel(signal).catch(() => undefined);
    if (!progress) return hasWaited;
    tell(progress);
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
}

/** Gets the answer to `asked`. */
async function answerIn(chat: string, before: Turn[], asked: Turn, given: Given): Promise<void> {
  let turn = asked;
  const abort = new AbortController();
  note(chat, abort);
  // False once the question was edited or asked again, and its new turn has replaced this one.
  const isWanted = () => running.value.get(chat) === abort;
  const begun = performance.now();
  // A timer, because the last piece of a burst may be the only news for a minute.
  let timer: number | undefined;
  const show = () => {
    timer = undefined;
    if (isWanted()) void changeLast(chat, before.length, turn, false);
  };
  try {
    for await (const piece of piecesFor(chat, [...before, turn], abort.signal, given)) {
      turn = { ...turn, answer: grown(turn.answer, piece) };
      timer ??= setTimeout(show, showEvery);
    }
  } catch (cause) {
    const failure = failureOf(cause);
    const brokeOff = !failure.message && (failure.status ?? 0) < 400;
    const hasWaited =
      failure.code === 'engine_unavailable' &&
      (await waitsForModel(abort.signal, (awaited) => {
        turn = { ...asked, answer: { ...nothingYet, awaited } };
        show();
      }));
    if (abort.signal.aborted) {
      turn = { ...turn, stopped: true };
    } else if (cause instanceof FilesGone) {
      turn = { ...turn, failure: '', missing: cause.files };
    } else if (hasWaited || (brokeOff && wasHiddenSince(begun))) {
      if (!hasWaited) await seen();
      clearTimeout(timer);
      void changeLast(chat, before.length, asked, false);
      return answerIn(chat, before, asked, given);
    } else if (failure.status !== 401) {
      turn = { ...turn, failure: failure.message, cause: failure };
    }
  }
  turn = { ...turn, seconds: (performance.now() - begun) / 1000 };
  if (!isWanted()) return;
  note(chat);
  await changeLast(chat, before.length, turn, true);
}
