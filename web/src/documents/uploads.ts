// Gives files to the node: for the first time, and again when it has forgotten them.
import { words } from '../language.ts';
import { NodeError, upload, type UploadOptions } from '../node.ts';
import { bytesMax, type ChatFile } from './files.ts';
import { bytesOf } from './kept.ts';
import { sizeOf } from './texts.ts';

/** A file that the node has accepted, with all that a chat keeps of it. */
export interface Accepted {
  file: ChatFile;
  bytes: Blob;
  /** The node's sentences about things in the file that are not in its text. */
  notes: string[];
}

/** Returns why a file was not accepted, for the user. */
export const causeOf = (error: unknown) => (error as Error).message || words.value.unreachable;

/** Uploads a file. Throws an error for `causeOf` if it is too large, unreadable or refused. */
export async function offer(
  name: string,
  source: Blob,
  options?: UploadOptions,
): Promise<Accepted> {
  const w = words.value;
  if (source.size > bytesMax) throw new Error(w.tooLarge(sizeOf(source.size), sizeOf(bytesMax)));
  // A copy, because a File cannot be read any more once it has changed on the disk.
  const content = await source.arrayBuffer().catch(() => undefined);
  if (!content) throw new Error(w.notOpened);
  const bytes = new Blob([content]);
  const { id, pages, notes } = await upload(name, bytes, options);
  return { file: { id, name, bytes: bytes.size, pages }, bytes, notes };
}

/** The ids of files that were uploaded again. A node of another version may choose other ids. */
const newIds = new Map<string, string>();
export const idAtNode = ({ id }: ChatFile) => newIds.get(id) ?? id;

export const isForgotten = (error: unknown) =>
  error instanceof NodeError && error.code === 'document_not_found';

/** Uploads the files again from the browser's bytes. Returns those whose bytes are gone. */
export async function restore(files: ChatFile[], signal: AbortSignal): Promise<ChatFile[]> {
  const missing: ChatFile[] = [];
  for (const file of files) {
    const bytes = await bytesOf(file.id);
    if (bytes) newIds.set(file.id, (await upload(file.name, bytes, { signal })).id);
    else missing.push(file);
  }
  return missing;
}
