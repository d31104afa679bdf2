// The conversations. They stay in this browser.
import { computed, effect, signal } from '@preact/signals';
import { filesOf, isLibrary } from './documents/files.ts';
import { chatOf, type Head, isFull, keyOf, migrate, type Records } from './records.ts';
import { records, refresh, write } from './records.ts';
import { remembered } from './remembered.ts';
import { noteTrace } from './traces.ts';
import { type Chat, isRunning, shownTurns, type Turn } from './turns.ts';

/** Also for pages that are not secure, where crypto.randomUUID does not exist. */
export const newId = () => crypto.getRandomValues(new Uint32Array(4)).join('-');

/** Returns the chats that have a turn, the newest first. */
export function chatsIn(stored: Records): Chat[] {
  const byChat = new Map<string, Turn[]>();
  for (const [key, turn] of stored) {
    if ('answer' in turn) byChat.set(chatOf(key), [...(byChat.get(chatOf(key)) ?? []), turn]);
  }
  return [...byChat]
    .map(([id, all]) => {
      all.sort((a, b) => a.at - b.at || a.id.localeCompare(b.id));
      const { system } = (stored.get(id) ?? {}) as Head;
      return { id, changed: all.at(-1)!.at, all, turns: shownTurns(all), system };
    })
    .sort((a, b) => b.changed - a.changed);
}

export const chats = computed(() => chatsIn(records.value));
export const find = (id: string) => chats.value.find((it) => it.id === id);

/** The chat that has no question yet. It keeps its id, so that its draft is there again. */
const blankId = remembered('blank', newId());
export const shownId = remembered('chat', blankId.value);
/** The system prompt that was written last. New chats begin with it. */
const keptSystem = 'murmur.system';
const blankSystem = signal(localStorage.getItem(keptSystem) || undefined);

/** The turns that grow in this tab, by id. They are shown more often than they are stored. */
export const growing = signal(new Map<string, Turn>());

export const current = computed((): Chat => {
  const id = shownId.value;
  const chat = find(id);
  if (!chat) return { id, changed: 0, all: [], turns: [], system: blankSystem.value };
  const newest = (turn: Turn) => {
    const answer = isRunning(turn) && growing.value.get(turn.id)?.answer;
    return answer ? { ...turn, answer } : turn;
  };
  return { ...chat, turns: chat.turns.map(newest) };
});

/** The ids of the chats that were deleted while this page was open, in any tab. */
export const removed = signal(new Set<string>());
/** The words that a chat must have to be listed. */
export const search = signal('');
const folded = (text: string) => text.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase();

function hasWords({ all: turns }: Chat, wanted: string[]): boolean {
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

export async function load() {
  await refresh();
  if ([...records.value.values()].some((it) => 'turns' in it)) await write('', migrate);
  for (const { chat, system, turn } of arriving.value) await add(chat, system, turn);
  // A chat may also have been deleted while this tab was being loaded.
  let known = [shownId.value, ...removed.value].filter((id) => id !== blankId.value);
  effect(() => {
    const ids = new Set(chats.value.map((it) => it.id));
    const gone = [...new Set([...removed.peek(), ...known])].filter((id) => !ids.has(id));
    known = [...ids];
    if (`${gone}` !== `${[...removed.peek()]}`) removed.value = new Set(gone);
    if (ids.has(blankId.peek())) blankId.value = newId();
    if (gone.includes(shownId.peek())) begin();
  });
}

export function begin() {
  blankSystem.value = localStorage.getItem(keptSystem) || undefined;
  shownId.value = blankId.peek();
}

/** Deletes a chat in this browser, and notes what the node is to erase. */
export function remove(id: string) {
  noteTrace('chats', id);
  for (const file of filesOf(find(id)?.all ?? [])) {
    if (!isLibrary(file)) noteTrace('documents', file.id);
  }
  void write(id, (part) => part.clear());
}

/** The turns that are on their way into the store. A reload can cut that short. */
const arriving = remembered<{ chat: string; system?: string; turn: Turn }[]>('arriving', []);

export async function add(chat: string, system: string | undefined, turn: Turn) {
  const others = () => arriving.value.filter((it) => it.turn.id !== turn.id);
  arriving.value = [...others(), { chat, system, turn }];
  await write(chat, (part) => {
    if (!part.has(chat)) part.set(chat, { id: chat, system });
    if (!part.has(keyOf(chat, turn.id))) part.set(keyOf(chat, turn.id), turn);
  });
  arriving.value = others();
}

/** Changes a turn, unless it was deleted. Returns whether the browser has kept that. */
export function changeTurn(chat: string, id: string, change: (turn: Turn) => Partial<Turn>) {
  const key = keyOf(chat, id);
  return write(key, (part) => {
    const turn = part.get(key) as Turn | undefined;
    if (turn) part.set(key, { ...turn, ...change(turn) });
  });
}

/** Returns a time that comes after all others in a chat, even if the clock was set back. */
export const nextTime = (chat: string) =>
  Math.max(Date.now(), ...(find(chat)?.all ?? []).map((it) => (it.chosen ?? it.at) + 1));

/** Shows this version of a turn. */
export function choose(chat: string, id: string) {
  const chosen = nextTime(chat);
  void changeTurn(chat, id, () => ({ chosen }));
}

/**
 * Sets the system prompt of the chat that is shown, and of new chats. Removing it leaves new chats
 * theirs if that is another text.
 */
export function setSystem(text: string) {
  const { id, system: before } = current.value;
  const system = text || undefined;
  if (find(id)) void write(id, (part) => part.size && part.set(id, { id, system }));
  else blankSystem.value = system;
  try {
    if (text || localStorage.getItem(keptSystem) === before) localStorage.setItem(keptSystem, text);
  } catch {
    isFull.value = true;
  }
}
