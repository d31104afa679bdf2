// Deletes on the node what the user has deleted or removed here, and tries until that is done.
import { computed, effect } from '@preact/signals';
import { chats, chatsIn, removed } from './chats.ts';
import { NodeError } from './coded.ts';
import { isLost } from './devices/cluster.ts';
import { attachments } from './documents/attachments.ts';
import { filesOf, isLibrary } from './documents/files.ts';
import { sweep } from './documents/kept.ts';
import { abandonedUploads } from './documents/uploads.ts';
import { forgetAnswer, forgetChat, forgetDocument } from './node.ts';
import { storedRecords } from './records.ts';
import { noteRemains } from './remains.tsx';
import { dropTrace, noteTrace, type Trace, traces } from './traces.ts';

const unsentFiles = () =>
  attachments.all().flatMap((all) => all.flatMap((it) => it.accepted?.file.id ?? []));
const sentFiles = () => chats.value.flatMap((chat) => filesOf(chat.all)).map((it) => it.id);
/** As texts, so that an effect runs only when the files have changed. */
const unsentList = computed(() => unsentFiles().join(' '));
const sentList = computed(() => [...new Set(sentFiles())].sort().join(' '));

// A tab tells the others of its unsent files by the name of a lock, which ends with the tab. A page
// without HTTPS or loopback has no locks; it uploads such a file again if another tab deleted it.
const locks = navigator.locks as LockManager | undefined;
const lockPrefix = 'murmur.unsent ';
const ownLock = `${lockPrefix}${Math.random()} `;

function announceUnsent() {
  if (!unsentList.value) return undefined;
  let release: (() => void) | undefined;
  const held = new Promise<void>((resolve) => (release = resolve));
  locks?.request(ownLock + unsentList.value, () => held).catch(() => undefined);
  return release;
}

async function unsentElsewhere(): Promise<string[]> {
  const held = (await locks?.query().catch(() => undefined))?.held ?? [];
  return held
    .map(({ name = '' }) => name)
    .filter((name) => name.startsWith(lockPrefix) && !name.startsWith(ownLock))
    .flatMap((name) => name.split(' ').slice(2));
}

/** Returns the ids of the files that a chat has, sent or not, in any tab. */
async function wantedFiles(): Promise<Set<string>> {
  const elsewhere = await unsentElsewhere();
  const turns = chatsIn(await storedRecords()).flatMap((chat) => chat.all);
  const stored = turns.flatMap((it) => it.files ?? []).map((it) => it.id);
  return new Set([...elsewhere, ...stored, ...sentFiles(), ...unsentFiles()]);
}

/** Returns whether the node is done with it. An error such as 404 says that it has nothing left. */
async function erase({ kind, id }: Trace): Promise<boolean> {
  try {
    const forget = { chats: forgetChat, documents: forgetDocument, answers: forgetAnswer }[kind];
    noteRemains(await forget(id));
    return true;
  } catch (error) {
    return error instanceof NodeError && !error.mayPass && error.status !== 401;
  }
}

/** Returns whether nothing is left to erase. */
async function eraseUnwanted(): Promise<boolean> {
  const known = new Set(traces().flatMap((it) => it.files));
  for (const id of await sweep(wantedFiles).catch(() => [])) {
    if (!known.has(id) && !isLibrary({ id })) noteTrace('documents', id);
  }
  // In this order, a file that is uploaded meanwhile is either not listed or already wanted.
  const listed = traces();
  const wanted = await wantedFiles().catch(() => []); // a browser may have no store
  let isDone = true;
  for (const trace of listed) {
    const wantedNow = new Set([...wanted, ...sentFiles(), ...unsentFiles()]);
    if (trace.kind === 'documents' && trace.files.some((it) => wantedNow.has(it))) continue;
    if (await erase(trace)) dropTrace(trace);
    else isDone = false;
  }
  return isDone;
}

const retryMs = { first: 2000, most: 60_000 };
let pauseMs = retryMs.first;
let retry: number | undefined;
let last = Promise.resolve();
let isQueued = false;

/** Erases in one pass at a time. Calls that come during a pass share the next one. */
function eraseSoon() {
  if (isQueued) return;
  isQueued = true;
  last = last.then(async () => {
    isQueued = false;
    clearTimeout(retry);
    const isDone = await eraseUnwanted().catch(() => false);
    if (!isDone) retry = setTimeout(eraseSoon, pauseMs);
    pauseMs = isDone ? retryMs.first : Math.min(2 * pauseMs, retryMs.most);
  });
}

/** Tells the node to cancel an answer, and to hold it no longer. */
export function release(id: string) {
  forgetAnswer(id).catch(() => {
    noteTrace('answers', id);
    eraseSoon();
  });
}

/** Unsent files leave the node with the page. Their notes stay, in case these requests fail. */
function eraseUnsent() {
  const [sent, unsent] = [sentFiles(), unsentFiles()];
  for (const { id, files } of traces()) {
    if (files.some((it) => unsent.includes(it)) && !files.some((it) => sent.includes(it)))
      forgetDocument(id).catch(() => undefined);
  }
}

/** Keeps erasing while the page is open. Requires that the chats are loaded. */
export function followDeletions() {
  effect(announceUnsent);
  const causes = [removed, sentList, unsentList, abandonedUploads, isLost];
  for (const cause of causes) cause.subscribe(eraseSoon);
  addEventListener('online', eraseSoon);
  addEventListener('pagehide', eraseUnsent);
}
