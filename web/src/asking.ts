// Makes a turn of a question, with the settings that the user has chosen.
import { computed } from '@preact/signals';
import { nothingYet } from './answer.ts';
import { follow, messages, stopTurn } from './answering.ts';
import { PerChat } from './ask/per_chat.ts';
import { add, changeTurn, chats, current, newId, nextTime } from './chats.ts';
import { dependsOn } from './devices/cluster.ts';
import { attachments, isUploading } from './documents/attachments.ts';
import { areShort, filesOf, substitute } from './documents/files.ts';
import { keep } from './documents/kept.ts';
import type { Accepted } from './documents/uploads.ts';
import type { Kind, PlanOptions, Question } from './node.ts';
import { remembered } from './remembered.ts';
import { type Asked, isRunning, lineAfter, placeOf, type Turn } from './turns.ts';

/** Whether the chat that is shown has a document, or its next question has. */
export const hasDocuments = computed(
  () =>
    attachments.value.some((it) => !it.refusal) ||
    current.value.turns.some((it) => it.files?.length || it.answer.report || it.answer.reading),
);
export const readingPlans = ['lookup', 'read-all', 'minions', 'minion'];

/** The name of the chosen plan. Empty: the node's own default. */
export const chosenPlan = remembered('plan', '');
/** The model that answers in place of a plan. Empty: none. */
export const chosenModel = remembered('model', '');
/** The plan for the next question. One that reads documents holds only where there are some. */
export const plan = computed(() =>
  readingPlans.includes(chosenPlan.value) && !hasDocuments.value ? '' : chosenPlan.value,
);

/** The user's choice of "this device only" since the chat's last question. */
export const choseToStay = new PerChat<boolean | undefined>(undefined, { name: 'stays' });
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
export const statedKind = remembered<Kind | ''>('kind', '');

export const layers = remembered('layers', 1);
export const fanOut = remembered('fanOut', 3);
export const strongestJoins = remembered('strongestJoins', false);
export const samples = remembered('samples', 6);

export const takesSamples = () => plan.value === 'self-moa' || plan.value === 'self-moa-seq';

/** Returns only the options of the chosen plan: the node refuses those of others. */
function planOptions(): PlanOptions {
  if (takesSamples()) return { layers: 1, samples: samples.value };
  if (plan.value !== 'moa') return {};
  const aggregator = strongestJoins.value ? 'strongest' : 'own';
  return { layers: layers.value, fan_out: fanOut.value, aggregator };
}

/** Whether the chat that is shown waits for an answer. */
export const isBusy = () => current.value.turns.some(isRunning);
export function stop() {
  const { id, turns } = current.value;
  for (const turn of turns.filter(isRunning)) void stopTurn(id, turn);
}

/** Returns the model and the options for a question after these turns. */
function addressOf(before: Turn[], asked: Asked, isLocal: boolean): Pick<Turn, 'to' | 'model'> {
  const murmur = { trace: 'stream', sources: 'apart' } as const;
  // The question's files are no longer attached, and not yet in the chat.
  const usual = asked.files?.length ? chosenPlan.value : plan.value;
  const name = asked.readsAll ? 'read-all' : asked.settles ? 'best' : usual;
  if (isLocal) {
    return { to: { model: 'local', ...(filesOf([...before, asked]).length > 0 && { murmur }) } };
  }
  const model = chosenModel.value;
  if (model && !asked.settles && !asked.readsAll) return { to: { model, murmur }, model };
  const kind = statedKind.value || undefined;
  const options = { ...(name === plan.value && planOptions()), kind };
  return { to: { model: name ? `murmur:${name}` : 'murmur', murmur: { ...murmur, ...options } } };
}

/**
 * Returns the request that puts short attachments into this device's cache, if one is of use now.
 * It is always private, because the user has not sent them yet.
 */
export function questionAhead(pictures: string[]): Question | undefined {
  const { turns: before, system } = current.value;
  const files = attachments.value.flatMap((it) => it.accepted?.file ?? []);
  if (!files.length || isUploading.value || dependsOn.value) return undefined;
  if (chats.value.some((it) => it.all.some(isRunning))) return undefined;
  if (chosenModel.value && !staysHere.value) return undefined;
  if (!staysHere.value && !['', 'auto', 'fast', 'best'].includes(plan.value)) return undefined;
  const next = { question: '…', pictures, files, answer: nothingYet };
  const turns = [...before, next];
  if (turns.some((it) => it.pictures.length) || !areShort(filesOf(turns))) return undefined;
  return { ...addressOf(before, next, true).to!, messages: messages(turns, system), max_tokens: 1 };
}

/**
 * Asks a question in the chat that is shown, and keeps the bytes of its new files. If the chat has
 * a turn at `index`, it becomes a further version of that, so that nothing is lost.
 */
function putAt(index: number, asked: Asked, added: Accepted[]) {
  const { id: chat, turns, system } = current.value;
  const { question, pictures, files, refused, readsAll, settles } = asked;
  const replaced = turns[index];
  const turn: Turn = {
    ...{ question, pictures, files, refused, readsAll, settles },
    ...addressOf(turns.slice(0, index), asked, staysHere.value),
    ...(replaced
      ? { insteadOf: placeOf(replaced), setAside: turns.length - index - 1 }
      : { follows: lineAfter(turns.at(-1)) }),
    id: newId(),
    at: nextTime(chat),
    staysHere: staysHere.value,
    answer: nothingYet,
  };
  if (replaced && isRunning(replaced)) void stopTurn(chat, replaced);
  const keepFiles = () => Promise.all(added.map(({ file, bytes }) => keep(file.id, bytes)));
  follow(chat, turn, add(chat, system, turn).then(keepFiles));
  choseToStay.value = undefined;
}

/** Asks a new question. `added` are the files that come with it. */
export const put = (asked: Asked, added: Accepted[] = []) =>
  putAt(current.value.turns.length, { ...asked, files: added.map((it) => it.file) }, added);

/** Asks a question in place of the turn at `index`. */
export const putAgain = (asked: Asked, index: number) => putAt(index, asked, []);

/** Asks the turn at `index` again, with files in place of those that it was missing. */
export function putWith(added: Accepted[], index: number) {
  const { id, turns } = current.value;
  const turn = turns[index];
  if (!turn) return;
  const given = added.map((it) => it.file);
  const mended = ({ files }: Turn) => ({
    files: files?.map((it) => substitute(it, turn.missing ?? [], given)),
  });
  for (const earlier of turns.slice(0, index)) void changeTurn(id, earlier.id, mended);
  putAt(index, { ...turn, ...mended(turn) }, added);
}
