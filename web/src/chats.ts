// The conversations. They stay in this browser.
import { computed, effect, signal } from '@preact/signals';
import { createStore, del, entries, get, set, setMany, values } from 'idb-keyval';
import type { Answer } from './answer.ts';
import type { Failure } from './coded.ts';
import { type ChatFile, filesOf, isLibrary } from './documents/files.ts';
import { noteTrace } from './traces.ts';

/** A question with all that the user gave with it. */
export interface Asked {
  question: string;
  pictures: string[]; // data: URLs
  files?: ChatFile[];
  /** The names of files that were attached, but that the node refused. */
  refused?: string[];
  /** Whether the user wants all of the documents read, whatever the plan. */
  readsAll?: boolean;
  /** Whether the devices vote on it, whatever the plan. */
  settles?: boolean;
}

export interface Turn extends Asked {
  /** Whether the user chose that no other device gets it. */
  staysHere?: boolean;
  answer: Answer;
  seconds?: number; // undefined while the answer is written
  /** "" is a connection that broke off; anything else the node's own words. */
  failure?: string;
  /** The codes of that failure. */
  cause?: Failure;
  /** The user's verdict on the answer, which the node has taken. */
  isRight?: boolean;
  stopped?: boolean;
  /** The files for lack of which it has no answer: the node and the browser have lost them. */
  missing?: ChatFile[];
  /** Whether it came from a file. Its answer then has no links, pictures or HTML. */
  isImported?: boolean;
}

export interface Chat {
  /** Nobody can guess it. The node knows by it what its models have read of the chat. */
  id: string;
  changed: number; // ms since 1970
  turns: Turn[];
  /** The system prompt, which is sent with each question. */
  system?: string;
}

const store = createStore('murmur', 'chats');
/** Also for pages that are not secure, where crypto.randomUUID does not exist. */
const newId = () => crypto.getRandomValues(new Uint32Array(4)).join('-');
/** The system prompt that was written last. New chats begin with it. */
const keptSystem = 'murmur.system';
/** The chat that has no question yet. It keeps its id, so that its draft is there again. */
let blankId = newId();
const newChat = (): Chat => ({
  id: blankId,
  changed: Date.now(),
  turns: [],
  system: localStorage.getItem(keptSystem) || undefined,
});

/** The ids of the chats that were deleted while this page was open. */
export const removed = signal(new Set<string>());
const noteRemoved = (id: string) => (removed.value = new Set(removed.value).add(id));

export const chats = signal<Chat[]>([]);
export const current = signal<Chat>(newChat());
export const shownId = computed(() => current.value.id);
/** Whether the browser refused to keep the last change. */
export const isFull = signal(false);
/** The words that a chat must have to be listed. */
export const search = signal('');
const folded = (text: string) => text.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();

function hasWords({ turns }: Chat, wanted: string[]): boolean {
  if (wanted.length === 0) return true;
  const names = filesOf(turns).map((it) => it.name);
  const all = folded(
    [...names, ...turns.flatMap((it) => [it.question, it.answer.text])].join('\n'),
  );
  return wanted.every((word) => all.includes(word));
}

export const titles = computed(() => {
  const wanted = folded(search.value).split(/\s+/).filter(Boolean);
  return chats.value
    .filter((chat) => hasWords(chat, wanted))
    .map(({ id, turns }) => ({ id, title: /^.{0,120}/su.exec(turns[0]?.question ?? '')![0] }));
});

/** The chat that this tab shows, also after it is loaded again. */
const shown = 'murmur.chat';

/** Returns a turn whose page was closed while it was answered as one that was stopped. */
const ended = (turn: Turn): Turn =>
  turn.seconds === undefined ? { ...turn, seconds: 0, stopped: true } : turn;

export const storedChats = () => values<Chat>(store);

export async function load() {
  const { id: first } = current.value;
  const all = await entries<string, Chat>(store).catch(() => []);
  // The user may have been quicker than the store.
  const begun = chats.value;
  const stored = all
    .filter(([id]) => !begun.some((it) => it.id === id))
    .map(([, chat]) => ({ ...chat, turns: chat.turns.map(ended) }));
  chats.value = [...begun, ...stored].sort((a, b) => b.changed - a.changed);
  const isUntouched = current.value.id === first && current.value.turns.length === 0;
  if (isUntouched) open(sessionStorage.getItem(shown) ?? '');
  effect(() => sessionStorage.setItem(shown, current.value.id));
}

/** Adds chats from elsewhere, under new ids. Returns false, and adds none, if there is no room. */
export async function adopt(others: Chat[]): Promise<boolean> {
  const added = others.map((chat) => ({ ...chat, id: newId() }));
  try {
    await setMany(
      added.map((chat) => [chat.id, chat]),
      store,
    );
  } catch {
    return false;
  }
  chats.value = [...added, ...chats.value].sort((a, b) => b.changed - a.changed);
  for (const { id } of added) news.postMessage(id);
  return true;
}

export function begin() {
  current.value = newChat();
}

/** Begins a chat with the system prompt of the one that is shown. */
export function branch() {
  current.value = { ...newChat(), id: newId(), system: current.value.system };
}

export function open(id: string) {
  const chat = chats.value.find((it) => it.id === id);
  if (chat) current.value = chat;
}

/** Deletes a chat in this browser, and notes what the node is to erase. */
export async function remove(id: string) {
  noteTrace('chats', id);
  for (const file of filesOf(find(id)?.turns ?? [])) {
    if (!isLibrary(file)) noteTrace('documents', file.id);
  }
  // The store takes requests in order, so whoever reacts to what follows finds the chat gone.
  const deleted = del(id, store).catch(() => undefined);
  chats.value = chats.value.filter((chat) => chat.id !== id);
  if (current.value.id === id) begin();
  noteRemoved(id);
  await deleted;
  news.postMessage(id);
}

/** Tells the other tabs which chat has changed or was removed. */
const news = new BroadcastChannel('murmur.chats');
news.onmessage = async ({ data: id }: MessageEvent<string>) => {
  const chat = await get<Chat>(id, store).catch(() => undefined);
  if (!chat) noteRemoved(id);
  chats.value = [...(chat ? [chat] : []), ...chats.value.filter((it) => it.id !== id)];
  if (current.value.id === id) current.value = chat ?? newChat();
};

const find = (id: string) => [current.value, ...chats.value].find((it) => it.id === id);

/** Shows a chat's new turns, and keeps them if `isKept`. */
export async function change(id: string, turns: Turn[], isKept: boolean) {
  if (removed.value.has(id)) return;
  if (id === blankId) blankId = newId();
  const chat = { ...find(id), id, changed: Date.now(), turns };
  if (current.value.id === id) current.value = chat;
  if (!isKept) return;
  chats.value = [chat, ...chats.value.filter((it) => it.id !== id)];
  try {
    await set(id, chat, store);
    news.postMessage(id);
    isFull.value = false;
  } catch {
    isFull.value = true;
  }
}

async function keepChat(id: string) {
  const turns = find(id)?.turns;
  if (turns?.length) await change(id, turns, true);
}

export const keepShown = () => keepChat(current.value.id);

const typingPauseMs = 400;
/** The timers that store a chat whose system prompt has changed, by chat. */
const typing = new Map<string, number>();

/**
 * Sets the system prompt of the chat that is shown, and of new chats. Removing it leaves new chats
 * theirs if that is another text. The chat is stored at the next pause in typing.
 */
export function setSystem(text: string) {
  const { id, system: before } = current.value;
  const system = text || undefined;
  current.value = { ...current.value, system };
  chats.value = chats.value.map((it) => (it.id === id ? { ...it, system } : it));
  clearTimeout(typing.get(id));
  typing.set(
    id,
    setTimeout(() => void keepChat(id), typingPauseMs),
  );
  try {
    if (text || localStorage.getItem(keptSystem) === before) localStorage.setItem(keptSystem, text);
  } catch {
    isFull.value = true;
  }
}

export async function keepVerdict(id: string, run: string, isRight?: boolean) {
  const turns = find(id)?.turns.map((it) => (it.answer.run === run ? { ...it, isRight } : it));
  if (turns) await change(id, turns, true);
}

/** Replaces the last turn of a chat. The earlier ones stay as they are now, with their verdicts. */
export const changeLast = (id: string, index: number, turn: Turn, isKept: boolean) =>
  change(id, [...(find(id)?.turns.slice(0, index) ?? []), turn], isKept);
