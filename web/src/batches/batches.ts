// The node's batches. The page keeps at most their ids, so a reload or a restart loses nothing.
import { signal } from '@preact/signals';
import { type Failure, failureOf } from '../coded.ts';
import { cancelBatch, deleteBatch, listBatches, storageTrouble } from '../node.ts';
import { noteRemains } from '../remains.tsx';
import { seen } from '../visible.ts';
import { type Batch, hasEnded } from './batch.ts';

/** The newest first. Undefined until the node has answered. */
export const batches = signal<Batch[] | undefined>(undefined);
export const hasOlder = signal(false);
/** Why the list is out of date. */
export const listFailure = signal<Failure | undefined>(undefined);
/** Why the node refuses new batches. */
export const diskTrouble = signal<Failure | undefined>(undefined);
/** The batches that the last look found to have ended since the one before. */
export const justEnded = signal<Batch[]>([]);
/** The id of a batch whose card is to take the focus. */
export const wantsFocus = signal('');

const pageSize = 20;
let pages = 1;
/** Rises with each look and each change, so that a slow reply cannot undo a newer one. */
let version = 0;

async function fetchPages() {
  const all: Batch[] = [];
  let hasMore = true;
  for (let page = 0; page < pages && hasMore; ++page) {
    const { data, has_more } = await listBatches(pageSize, all.at(-1)?.id);
    all.push(...data);
    hasMore = has_more;
  }
  return { all, hasMore };
}

async function look() {
  const own = ++version;
  try {
    const { all, hasMore } = await fetchPages();
    if (own !== version) return;
    const ran = new Set(batches.value?.filter((it) => !hasEnded(it)).map((it) => it.id));
    const ended = all.filter((it) => hasEnded(it) && ran.has(it.id));
    if (ended.length) justEnded.value = ended;
    batches.value = all;
    hasOlder.value = hasMore;
    listFailure.value = undefined;
  } catch (error) {
    if (own === version) listFailure.value = failureOf(error);
  }
}

const busyPauseMs = 1000;
const quietPauseMs = 4000;

/** Keeps the list current while the page can be seen, until `ended` is aborted. */
export async function followBatches(ended: AbortSignal) {
  for (await seen(); !ended.aborted; await seen()) {
    await look();
    diskTrouble.value = await storageTrouble().catch(() => undefined);
    for (let waited = 0; waited < quietPauseMs; waited += busyPauseMs) {
      await new Promise((resolve) => setTimeout(resolve, busyPauseMs));
      if (!batches.value?.every(hasEnded)) break;
    }
  }
}

/** Adds the next page of the list, and moves the focus to its first batch. */
export async function showOlder() {
  const shown = batches.value?.length ?? 0;
  ++pages;
  await look();
  wantsFocus.value = batches.value?.[shown]?.id ?? '';
}

function change(edit: (all: Batch[]) => Batch[]) {
  ++version;
  batches.value = edit(batches.value ?? []);
}

/** Shows a batch that was just started. */
export function add(batch: Batch) {
  change((all) => [batch, ...all.filter((it) => it.id !== batch.id)]);
  wantsFocus.value = batch.id;
}

export async function cancel(id: string) {
  const batch = await cancelBatch(id);
  change((all) => all.map((it) => (it.id === id ? batch : it)));
  wantsFocus.value = id;
}

export async function remove(id: string) {
  const batch = batches.value?.find((it) => it.id === id);
  if (batch) noteRemains(await deleteBatch(batch));
  const at = batches.value?.findIndex((it) => it.id === id) ?? 0;
  change((all) => all.filter((it) => it.id !== id));
  wantsFocus.value = (batches.value?.[at] ?? batches.value?.at(-1))?.id ?? '';
}
