// Gives files to the node: for the first time, and again when it has forgotten them.
import { signal } from '@preact/signals';
import { type Coded, type Failure, failureOf, NodeError, paired } from '../coded.ts';
import { words } from '../language.ts';
import { upload, type Uploaded, type UploadOptions } from '../node.ts';
import { noteTrace } from '../traces.ts';
import { bytesMax, type ChatFile, isLibrary } from './files.ts';
import { bytesOf } from './kept.ts';
import { sizeOf } from './texts.ts';

/** A file that the node has accepted, with all that a chat keeps of it. */
export interface Accepted {
  file: ChatFile;
  bytes: Blob;
  /** The node's sentences about things in the file that are not in its text. */
  notes: Coded[];
}

/** The page itself refuses a file. */
class Unusable extends Error {}

/** Why a file was not accepted: in the page's own words, or as the node's error. */
export type Cause = string | Failure;
export const causeOf = (error: unknown): Cause =>
  error instanceof Unusable ? error.message : failureOf(error);

/** Grows when the node may have an upload that will reach no chat. */
export const abandonedUploads = signal(0);
/** With fewer bytes still to send, the node may have the whole file before it learns of an abort. */
const underWayBytes = 2 ** 20;

/**
 * Uploads a file, and notes that the node has it. `file` is its id in the chats, if it has one.
 * An abort rejects at once, but an upload that is nearly sent goes on: deleting it needs its id.
 */
function give(name: string, bytes: Blob, { signal, onProgress }: UploadOptions, file?: string) {
  return new Promise<Uploaded>((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason);
    const abort = new AbortController();
    let left = bytes.size;
    signal?.addEventListener('abort', () => {
      reject(signal.reason);
      if (left > underWayBytes) abort.abort();
    });
    const follow = (sent: number) => {
      left = (1 - sent) * bytes.size;
      onProgress?.(sent);
    };
    upload(name, bytes, { signal: abort.signal, onProgress: follow }).then((uploaded) => {
      noteTrace('documents', uploaded.id, file);
      if (signal?.aborted) abandonedUploads.value += 1;
      resolve(uploaded);
    }, reject);
  });
}

/** Uploads a file. Throws an error for `causeOf` if it is too large, unreadable or refused. */
export async function offer(
  name: string,
  source: Blob,
  options: UploadOptions = {},
): Promise<Accepted> {
  const w = words.value;
  if (source.size > bytesMax) throw new Unusable(w.tooLarge(sizeOf(source.size), sizeOf(bytesMax)));
  // A copy, because a File cannot be read any more once it has changed on the disk.
  const content = await source.arrayBuffer().catch(() => undefined);
  if (!content) throw new Unusable(w.notOpened);
  const bytes = new Blob([content]);
  const { id, pages, tokens, notes, notes_coded } = await give(name, bytes, options);
  const file = { id, name, bytes: bytes.size, pages, tokens };
  return { file, bytes, notes: paired(notes, notes_coded) };
}

/** The ids of files that were uploaded again. The node may have chosen other ids. */
const newIds = new Map<string, string>();
export const idAtNode = ({ id }: ChatFile) => newIds.get(id) ?? id;

export const isForgotten = (error: unknown) =>
  error instanceof NodeError && error.code === 'document_not_found';

/** Uploads the files again from the browser's bytes. Returns those whose bytes are gone. */
export async function restore(files: ChatFile[], signal: AbortSignal): Promise<ChatFile[]> {
  const missing: ChatFile[] = [];
  for (const file of files.filter((it) => !isLibrary(it))) {
    const bytes = await bytesOf(file.id);
    if (bytes) newIds.set(file.id, (await give(file.name, bytes, { signal }, file.id)).id);
    else missing.push(file);
  }
  return missing;
}
