// The chats in the browser's database. Each turn is a record of its own, and each change reads and
// writes in one transaction. So tabs never overwrite each other's work, even without Web Locks.
import { signal } from '@preact/signals';
import { createStore, promisifyRequest as result } from 'idb-keyval';
import { isRunning, type Turn } from './turns.ts';

/** A chat's own record, under its id. Its turns are under that id, a space and their own ids. */
export interface Head {
  id: string;
  system?: string;
  /** Earlier releases kept all turns in here. */
  turns?: Turn[];
  changed?: number;
}
export type Records = Map<string, Head | Turn>;

export const keyOf = (chat: string, turn: string) => `${chat} ${turn}`;
export const chatOf = (key: string) => key.split(' ')[0]!;

/** A record's key names that record, a chat's id all of the chat's, and '' every record. */
const isIn = (scope: string, key: string) => !scope || scope === key || scope === chatOf(key);

const store = createStore('murmur', 'chats');
const news = new BroadcastChannel('murmur.chats');
/** Tabs that were opened later have greater numbers. */
export const ownTab = Date.now() + Math.random();

/** This tab's copy, with its changes that are not stored yet. */
export const records = signal<Records>(new Map());
/** Whether the browser refused to keep the last change. */
export const isFull = signal(false);
/** The records that the browser had no room for. They last until the page is closed. */
const unstored: Records = new Map();
/** The changes that this tab has begun to store. */
const underWay = new Set<(all: Records) => Records>();

async function read(objects: IDBObjectStore, scope: string): Promise<Records> {
  const range = scope ? IDBKeyRange.bound(scope, `${scope}!`) : undefined;
  const [keys, values] = await Promise.all([
    result(objects.getAllKeys(range)),
    result(objects.getAll(range) as IDBRequest<(Head | Turn)[]>),
  ]);
  return new Map(keys.map((key, index) => [key as string, values[index]!]));
}

const within = (scope: string, all: Records) =>
  new Map([...all].filter(([key]) => isIn(scope, key)));
const replaced = (scope: string, all: Records, part: Records) =>
  new Map([...[...all].filter(([key]) => !isIn(scope, key)), ...part]);

function take(scope: string, stored: Records) {
  const all = replaced(scope, records.peek(), new Map([...stored, ...within(scope, unstored)]));
  records.value = [...underWay].reduce((before, change) => change(before), all);
}

export const storedRecords = (scope = '') => store('readonly', (it) => read(it, scope));

export async function refresh(scope = '') {
  const stored = await storedRecords(scope).catch(() => undefined);
  if (stored) take(scope, stored);
}

/**
 * Changes the records of a scope: at once in this tab, then as they are stored. `change` runs
 * several times, also on its own result. Returns whether the browser has kept the change.
 */
export async function write(scope: string, change: (part: Records) => unknown): Promise<boolean> {
  const changed = (part: Records) => (change(part), part);
  const here = (all: Records) => replaced(scope, all, changed(within(scope, all)));
  const known = within(scope, records.peek());
  underWay.add(here);
  records.value = here(records.peek());
  const stored = await store('readwrite', async (objects) => {
    const before = await read(objects, scope);
    const after = changed(new Map([...before, ...within(scope, unstored)]));
    for (const key of before.keys()) if (!after.has(key)) objects.delete(key);
    for (const [key, value] of after) if (value !== before.get(key)) objects.put(value, key);
    await result(objects.transaction);
    return after;
  }).catch(() => undefined);
  underWay.delete(here);
  isFull.value = !stored;
  const refused = [...within(scope, stored ? new Map() : records.peek())].filter(
    ([key, value]) => unstored.has(key) || value !== known.get(key),
  );
  for (const key of within(scope, unstored).keys()) unstored.delete(key);
  for (const [key, value] of refused) unstored.set(key, value);
  if (!stored) return false;
  take(scope, stored);
  news.postMessage({ scope, tab: ownTab });
  return true;
}

/** Calls `listener` when another tab has written to a scope. */
export function onNews(listener: (news: { scope: string; tab: number }) => void) {
  news.addEventListener('message', ({ data }) => listener(data as Parameters<typeof listener>[0]));
}
onNews(({ scope }) => void refresh(scope));
// A page that was frozen may have missed news.
document.addEventListener('visibilitychange', () => document.hidden || void refresh());

/** Gives each turn that an earlier release has stored a record of its own. */
export function migrate(all: Records) {
  for (const [id, record] of all) {
    const { turns, changed = 0, system } = record as Head;
    if (!turns) continue;
    all.set(id, { id, system });
    turns.forEach((turn, index) => {
      const place = { id: String(index), at: changed - turns.length + index + 1 };
      const end = isRunning(turn) && { seconds: 0, stopped: true };
      all.set(keyOf(id, place.id), { ...turn, ...place, ...end });
    });
  }
}
