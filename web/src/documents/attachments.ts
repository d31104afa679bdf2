// The files of the questions that are being written. Each is uploaded as soon as it is attached;
// the node shows an upload to no other device.
import { computed } from '@preact/signals';
import { PerChat } from '../ask/per_chat.ts';
import { chats, shownId } from '../chats.ts';
import { NodeError } from '../coded.ts';
import type { Library } from '../node.ts';
import { filesOf, freeName } from './files.ts';
import { type Accepted, type Cause, causeOf, offer } from './uploads.ts';

export interface Attachment {
  chat: string;
  /** Unique in its chat. */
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

export const attachments = new PerChat<Attachment[]>([], {
  onDrop: (dropped) => dropped.forEach(({ abort }) => abort.abort()),
});
const isPending = ({ accepted, refusal }: Attachment) => !accepted && !refusal;
export const isUploading = computed(() => attachments.value.some(isPending));

function update({ chat, abort }: Attachment, change: Partial<Attachment>) {
  if (abort.signal.aborted) return;
  const changed = (it: Attachment) => (it.abort === abort ? { ...it, ...change } : it);
  attachments.set(chat, attachments.of(chat).map(changed));
}

export function detach({ abort }: Attachment) {
  abort.abort();
  attachments.value = attachments.value.filter((it) => it.abort !== abort);
}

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
    const mayPass = error instanceof NodeError && error.mayPass;
    update(attachment, { refusal: { cause: causeOf(error), mayPass } });
  }
}

/** One upload at a time: a folder must not fill the node's queue or the browser's connections. */
let queue = Promise.resolve();

export function enqueue(attachment: Attachment) {
  update(attachment, { sent: undefined, refusal: undefined });
  queue = queue.then(() => send(attachment));
}

export function attach(chat: string, wanted: string, source: Blob, pasted?: string) {
  const turns = chats.value.find((it) => it.id === chat)?.turns ?? [];
  const taken = [...filesOf(turns), ...attachments.of(chat)].map((it) => it.name);
  const attachment = {
    chat,
    name: freeName(wanted, taken),
    source,
    pasted,
    abort: new AbortController(),
  };
  attachments.set(chat, [...attachments.of(chat), attachment]);
  enqueue(attachment);
}

/** Attaches a library. The node has its files, so there is nothing to upload or to keep. */
export function attachLibrary({ id, name }: Library) {
  if (attachments.value.some((it) => it.accepted?.file.id === id)) return;
  const source = new Blob([]);
  const accepted = { file: { id, name, bytes: 0, pages: null }, bytes: source, notes: [] };
  const attachment = { chat: shownId.value, name, source, abort: new AbortController(), accepted };
  attachments.value = [...attachments.value, attachment];
}

/** Removes the shown chat's attachments. Returns those that were accepted, and the names of the others. */
export function takeAttachments(): { accepted: Accepted[]; refused: string[] } {
  const all = attachments.value;
  attachments.value = [];
  return {
    accepted: all.flatMap((it) => it.accepted ?? []),
    refused: all.filter((it) => !it.accepted).map((it) => it.name),
  };
}
