// The files of the question that is being written. Each is uploaded as soon as it is attached.
import { computed, signal } from '@preact/signals';
import { current } from '../chats.ts';
import { NodeError } from '../coded.ts';
import type { Library } from '../node.ts';
import { filesOf, freeName } from './files.ts';
import { type Accepted, type Cause, causeOf, offer } from './uploads.ts';

export interface Attachment {
  /** Unique among the attachments. */
  name: string;
  source: Blob;
  /** The text, if it was pasted; it can go back into the question. */
  pasted?: string;
  abort: AbortController;
  /** The share that is uploaded, from 0 to 1; undefined while it waits for its turn. */
  sent?: number;
  accepted?: Accepted;
  refusal?: { cause: Cause; mayPass: boolean };
}

export const attachments = signal<Attachment[]>([]);
const isPending = ({ accepted, refusal }: Attachment) => !accepted && !refusal;
export const isUploading = computed(() => attachments.value.some(isPending));

function update({ abort }: Attachment, change: Partial<Attachment>) {
  attachments.value = attachments.value.map((it) =>
    it.abort === abort ? { ...it, ...change } : it,
  );
}

export function detach({ abort }: Attachment) {
  abort.abort();
  attachments.value = attachments.value.filter((it) => it.abort !== abort);
}

/**
 * Returns whether the same upload may succeed later: the node was busy, or could not be reached.
 */
const mayPass = (error: unknown) =>
  error instanceof NodeError && (error.status === 0 || error.status === 429 || error.status >= 500);

async function send(attachment: Attachment) {
  const { name, source, abort } = attachment;
  if (abort.signal.aborted) return;
  const onProgress = (sent: number) => update(attachment, { sent });
  onProgress(0);
  try {
    update(attachment, {
      accepted: await offer(name, source, { signal: abort.signal, onProgress }),
    });
  } catch (error) {
    update(attachment, { refusal: { cause: causeOf(error), mayPass: mayPass(error) } });
  }
}

/** One upload at a time: a folder must not fill the node's queue or the browser's connections. */
let queue = Promise.resolve();

export function enqueue(attachment: Attachment) {
  update(attachment, { sent: undefined, refusal: undefined });
  queue = queue.then(() => send(attachment));
}

export function attach(wanted: string, source: Blob, pasted?: string) {
  const taken = [...filesOf(current.value.turns), ...attachments.value].map((it) => it.name);
  const attachment = {
    name: freeName(wanted, taken),
    source,
    pasted,
    abort: new AbortController(),
  };
  attachments.value = [...attachments.value, attachment];
  enqueue(attachment);
}

/** Attaches a library. The node has its files, so there is nothing to upload or to keep. */
export function attachLibrary({ id, name }: Library) {
  if (attachments.value.some((it) => it.accepted?.file.id === id)) return;
  const source = new Blob([]);
  const accepted = { file: { id, name, bytes: 0, pages: null }, bytes: source, notes: [] };
  attachments.value = [...attachments.value, { name, source, abort: new AbortController(), accepted }];
}

/** Removes all attachments. Returns those that were accepted, and the names of the others. */
export function takeAttachments(): { accepted: Accepted[]; refused: string[] } {
  const all = attachments.value;
  attachments.value = [];
  return {
    accepted: all.flatMap((it) => it.accepted ?? []),
    refused: all.filter((it) => !it.accepted).map((it) => it.name),
  };
}
