// Asks the node for an answer and shows it in its chat while it comes.
import { signal } from '@preact/signals';
import { grown, nothingYet } from './answer.ts';
import { begin, change, current, remove, type Turn } from './chats.ts';
import { ask, type ChatMessage, NodeError, type PlanOptions } from './node.ts';
import { seen, wasHiddenSince } from './visible.ts';

/** The name of the chosen plan. Empty: the node's own default. */
export const plan = signal('');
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

function messages(turns: Turn[]): ChatMessage[] {
  return turns.flatMap(({ question, pictures, answer }) => {
    const images = pictures.map((url) => ({ type: 'image_url' as const, image_url: { url } }));
    const content = images.length ? [{ type: 'text' as const, text: question }, ...images] : question;
    const asked: ChatMessage = { role: 'user', content };
    return answer.text ? [asked, { role: 'assistant', content: answer.text }] : [asked];
  });
}

/** Deletes a chat, and stops its answer. */
export function drop(id: string) {
  running.value.get(id)?.abort();
  void remove(id);
}

/**
 * Asks a question after the first `after` turns of the chat that is shown. If that would replace
 * more than the last turn, it begins a new chat, so that nothing is lost.
 */
export function put(question: string, pictures: string[] = [], after?: number) {
  const { turns } = current.value;
  const before = turns.slice(0, after ?? turns.length);
  if (before.length + 1 < turns.length) begin();
  else stop();
  return answerIn(current.value.id, before, { question, pictures, answer: nothingYet });
}

/** Milliseconds between two pictures of a growing answer: reading all of it takes a while. */
const showEvery = 100;

async function answerIn(chat: string, before: Turn[], asked: Turn): Promise<void> {
  let turn = asked;
  const show = (isKept: boolean) => change(chat, [...before, turn], isKept);
  const abort = new AbortController();
  note(chat, abort);
  const begun = performance.now();
  let shownAt = begun;
  void show(true); // the question is not lost if the page is closed now
  const murmur = { trace: 'stream' as const, ...planOptions() };
  // A question with pictures is for this node's own model, which can see them.
  const hasPictures = [...before, turn].some((it) => it.pictures.length > 0);
  const model = plan.value ? `murmur:${plan.value}` : 'murmur';
  const to = hasPictures ? { model: 'local' } : { model, murmur };
  try {
    for await (const piece of ask({ ...to, messages: messages([...before, turn]) }, abort.signal)) {
      turn = { ...turn, answer: grown(turn.answer, piece) };
      if (performance.now() - shownAt < showEvery) continue;
      shownAt = performance.now();
      void show(false);
    }
  } catch (cause) {
    const brokeOff = cause instanceof NodeError && cause.message === '';
    if (abort.signal.aborted) {
      turn = { ...turn, stopped: true };
    } else if (brokeOff && wasHiddenSince(begun)) {
      await seen();
      return answerIn(chat, before, asked);
    } else {
      const isKeyWanted = cause instanceof NodeError && cause.status === 401;
      const failure = cause instanceof Error ? cause.message : '';
      turn = { ...turn, failure: isKeyWanted ? undefined : failure };
    }
  }
  turn = { ...turn, seconds: (performance.now() - begun) / 1000 };
  // The question was edited or asked again, and its new turn has replaced this one.
  if (running.value.get(chat) !== abort) return;
  note(chat);
  await show(true);
}
