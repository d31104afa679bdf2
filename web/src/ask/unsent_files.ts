// Lets the files of a question that is not sent yet outlast a reload.
import { effect } from '@preact/signals';
import { removed } from '../chats.ts';
import { attachments } from '../documents/attachments.ts';
import { isLibrary } from '../documents/files.ts';
import { bytesOf, keep } from '../documents/kept.ts';
import type { Accepted } from '../documents/uploads.ts';
import { listed, words } from '../language.ts';
import { remembered } from '../remembered.ts';
import { trouble } from './draft.ts';

interface Unsent extends Partial<Omit<Accepted, 'bytes'>> {
  chat: string;
  name: string;
  isPasted: boolean;
}
const unsent = remembered<Unsent[]>('files', []);

/** Attaches the files that this tab had before, and keeps those that it gets. */
export async function keepUnsentFiles() {
  const lost: Unsent[] = [];
  for (const it of unsent.value.filter(({ chat }) => !removed.value.has(chat))) {
    const { chat, name, file, notes = [] } = it;
    const bytes = file && (isLibrary(file) ? new Blob([]) : await bytesOf(file.id));
    if (file && bytes) {
      const pasted = it.isPasted ? await bytes.text().catch(() => undefined) : undefined;
      const rest = { pasted, abort: new AbortController(), accepted: { file, bytes, notes } };
      attachments.set(chat, [...attachments.of(chat), { chat, name, source: bytes, ...rest }]);
    } else {
      lost.push(it);
      const names = lost.filter((other) => other.chat === chat).map((other) => other.name);
      trouble.set(chat, words.value.attachLost(listed(names)));
    }
  }
  const kept = new WeakSet<Blob>();
  effect(() => {
    const all = attachments.all().flatMap((list) => list.filter((it) => !it.refusal));
    unsent.value = all.map(({ chat, name, pasted, accepted }) => {
      if (accepted && !kept.has(accepted.bytes) && !isLibrary(accepted.file)) {
        kept.add(accepted.bytes);
        void keep(accepted.file.id, accepted.bytes);
      }
      const isPasted = pasted !== undefined;
      return { chat, name, isPasted, file: accepted?.file, notes: accepted?.notes };
    });
  });
}
