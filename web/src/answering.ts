// Gets the answers of the turns that have not ended, and stores them while they grow. The node
// holds each answer, so any tab can go on with it. Only one does at a time, because a browser has
// six connections to a node for all its tabs.
import { effect } from '@preact/signals';
import { grown, nothingYet } from './answer.ts';
import { changeTurn, chats, choose, find, growing } from './chats.ts';
import { type Failure, failureOf } from './coded.ts';
import { filesOf } from './documents/files.ts';
import { idAtNode, isForgotten, restore } from './documents/uploads.ts';
import { release } from './erasing.ts';
import { ask, type ChatMessage, comingModel, type ContentPart } from './node.ts';
import { heldAnswer, keyWanted } from './node.ts';
import { keyOf, onNews, ownTab } from './records.ts';
import { isRunning, type Turn, turnsBefore, versionsOf } from './turns.ts';

type Said = Pick<Turn, 'question' | 'pictures' | 'files' | 'answer'>;

export function messages(turns: Said[], system?: string): ChatMessage[] {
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
  return system?.trim() ? [{ role: 'system', content: system.trim() }, ...all] : all;
}

/** Milliseconds between two pictures of a growing answer: reading all of it takes a while. */
const showEvery = 100;
const storeEvery = 400;
/** A question that has not reached the node by then is no longer sent unasked. */
const askWithinMs = 3_600_000;
/** The node sends a piece every four seconds. A tab that stores none for so long is gone. */
const takeOverMs = 6000;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const secondsSince = (time: number) => Math.max(0, Date.now() - time) / 1000;

/** Follows one turn's answer, from the request to the last word. */
class Follower {
  readonly abort = new AbortController();
  private showTimer?: number;
  private storedAt = 0;
  private storeTimer?: number;

  constructor(
    readonly chat: string,
    public turn: Turn,
  ) {}

  /** `kept` resolves when the browser has the bytes of the question's files. */
  async run(kept?: Promise<unknown>) {
    const end = await this.answer(kept).catch((cause: unknown) => failed(failureOf(cause)));
    clearTimeout(this.showTimer);
    clearTimeout(this.storeTimer);
    const { chat, turn } = this;
    const hasEnded = end && !this.abort.signal.aborted;
    const stored = this.store(hasEnded ? { seconds: secondsSince(turn.at), ...end } : {});
    if (followers.get(turn.id) === this) followers.delete(turn.id);
    growing.value = new Map([...growing.value].filter(([id]) => id !== turn.id));
    if (hasEnded && end.cause && !turn.answer.text) showEarlierAnswer(chat, turn);
    // The deletion of a chat may have reached the node before the question.
    if (((await stored) && hasEnded) || !find(chat)) release(turn.id);
  }

  /** Returns how the turn ends, or nothing if this tab leaves it unfinished. */
  private async answer(kept?: Promise<unknown>): Promise<Partial<Turn> | undefined> {
    const { signal } = this.abort;
    let asks = !this.turn.pieces && Date.now() - this.turn.at < askWithinMs;
    let mayRepeat = asks;
    let missing: Turn['missing'];
    while (!signal.aborted) {
      try {
        return await this.read(asks);
      } catch (cause) {
        const { status = 0, message, code } = failureOf(cause);
        if (signal.aborted || status === 401) return undefined;
        // An error without a message is a proxy's, and says nothing about a held answer.
        if (status === 0 || (!asks && !message && status >= 500)) {
          this.change({ answer: { ...this.turn.answer, isSilent: true } });
          await pause(1000);
          asks = false;
          continue;
        }
        if (isForgotten(cause) && !missing) {
          await kept;
          missing = await restore(filesOf(this.history()), signal);
        } else if (isForgotten(cause) && missing?.length) {
          return { failure: '', missing };
        } else if (code === 'answer_not_found' && mayRepeat && !this.turn.pieces) {
          mayRepeat = false; // the request has not arrived
        } else if (code !== 'engine_unavailable' || !(await this.waitsForModel())) {
          throw cause;
        }
        asks = true;
        this.change({ answer: nothingYet, pieces: 0 });
        await changeTurn(this.chat, this.turn.id, () => ({ pieces: 0 }));
      }
    }
    return undefined;
  }

  private history() {
    const all = find(this.chat)?.all ?? [];
    const turn = all.find((it) => it.id === this.turn.id) ?? this.turn;
    return [...turnsBefore(all, turn), { ...turn, answer: nothingYet }];
  }

  /** Reads the node's stream, which always starts at its first piece. */
  private async read(asks: boolean): Promise<Partial<Turn>> {
    const { id, to } = this.turn;
    const { signal } = this.abort;
    const system = find(this.chat)?.system;
    const question = () => ({ ...to!, messages: messages(this.history(), system) });
    let pieces = 0;
    const stream = asks ? ask(this.chat, question(), signal, id) : heldAnswer(id, signal);
    for await (const piece of stream) {
      if (typeof piece === 'number') return { seconds: piece };
      const answer = { ...this.turn.answer, isSilent: undefined, awaited: undefined };
      const isNew = ++pieces > (this.turn.pieces ?? 0);
      this.change(isNew ? { answer: grown(answer, piece), pieces } : { answer });
    }
    return {};
  }

  /** Waits while the node gets its model, and tells how far it is. Returns whether it waited. */
  private async waitsForModel() {
    if (this.turn.answer.text) return false;
    for (let hasWaited = false; ; hasWaited = true) {
      const awaited = await comingModel(this.abort.signal).catch(() => undefined);
      if (!awaited) return hasWaited;
      this.change({ answer: { ...nothingYet, awaited } });
      await pause(500);
    }
  }

  private change(change: Partial<Turn>) {
    this.turn = { ...this.turn, ...change };
    // Timers, because the last piece of a burst may be the only news for a while.
    this.showTimer ??= setTimeout(() => {
      this.showTimer = undefined;
      growing.value = new Map(growing.value).set(this.turn.id, this.turn);
    }, showEvery);
    // A hidden tab's timers may wait for a minute.
    clearTimeout(this.storeTimer);
    const left = this.storedAt + storeEvery - performance.now();
    if (left > 0) this.storeTimer = setTimeout(() => void this.store(), left);
    else void this.store();
  }

  /** Stores what has come. A longer answer of another tab stays, and so does an earlier end. */
  store(end: Partial<Turn> = {}) {
    const { id, answer, pieces = 0 } = this.turn;
    this.storedAt = performance.now();
    return changeTurn(this.chat, id, (stored) => ({
      ...(pieces >= (stored.pieces ?? 0) && { answer, pieces }),
      ...(isRunning(stored) && end),
    }));
  }
}

const failed = (cause: Failure): Partial<Turn> => ({ failure: cause.message, cause });

/** Returns to the answer that a failed attempt at the same question was to replace. */
function showEarlierAnswer(chat: string, turn: Turn) {
  const answered = versionsOf(find(chat)?.all ?? [], turn).filter(
    (it) => it.question === turn.question && it.answer.text,
  );
  const last = answered.sort((a, b) => (a.chosen ?? a.at) - (b.chosen ?? b.at)).at(-1);
  if (last) choose(chat, last.id);
}

/** By the ids of their turns. */
const followers = new Map<string, Follower>();
/** When another tab last stored a record, by its key. */
const heardAt = new Map<string, number>();

export function follow(chat: string, turn: Turn, kept?: Promise<unknown>) {
  if (followers.has(turn.id)) return;
  const follower = new Follower(chat, turn);
  followers.set(turn.id, follower);
  void follower.run(kept);
}

/** Ends an answer where it is, whichever tab follows it. */
export async function stopTurn(chat: string, { id, at }: Turn) {
  const end = { stopped: true, seconds: secondsSince(at) };
  await (followers.get(id)?.store(end) ?? changeTurn(chat, id, (it) => (isRunning(it) ? end : {})));
  release(id);
}

/** Follows the answers that no tab follows. */
function takeOver() {
  for (const { id: chat, all } of keyWanted.value ? [] : chats.value) {
    for (const turn of all.filter(isRunning)) {
      const heard = heardAt.get(keyOf(chat, turn.id)) ?? heardAt.get(chat) ?? -Infinity;
      if (performance.now() - heard > takeOverMs) follow(chat, turn);
    }
  }
}

/** Goes on with unfinished answers while the page is open. Requires that the chats are loaded. */
export function followAnswers() {
  onNews(({ scope, tab }) => {
    heardAt.set(scope, performance.now());
    for (const { chat, turn, abort } of followers.values()) {
      if (scope === keyOf(chat, turn.id) && tab > ownTab) abort.abort();
    }
  });
  effect(() => {
    const running = chats.value.flatMap((chat) => chat.all.filter(isRunning));
    for (const [id, { abort }] of followers) {
      if (!running.some((it) => it.id === id)) abort.abort();
    }
  });
  // Otherwise the last words wait for a timer, which a page that is put away may never run.
  document.addEventListener('visibilitychange', () => {
    for (const follower of followers.values()) void follower.store();
  });
  takeOver();
  setInterval(takeOver, 1000);
}
