// The bytes of the chats' files. A node holds documents only in its memory, so the browser keeps
// them for as long as a chat names them.
import { createStore, delMany, get, keys, set } from 'idb-keyval';

// A database of its own: a new store in that of the chats would need a new version, which the
// pages of older nodes cannot open.
const store = createStore('murmur-files', 'files');
/** The files that the browser had no room for. They last until the page is closed. */
const inMemory = new Map<string, Blob>();

/** Keeps a file's bytes. Unless a chat names it, another tab may delete them. */
export async function keep(id: string, bytes: Blob) {
  inMemory.set(id, bytes);
  try {
    await set(id, bytes, store);
    inMemory.delete(id);
  } catch {
    // If they are needed after the page was closed, the user is asked to attach the file again.
  }
}

/** Returns a file's bytes, or undefined if they are gone. */
export const bytesOf = async (id: string) =>
  inMemory.get(id) ?? get<Blob>(id, store).catch(() => undefined);

/** Deletes the bytes of all files but those that `named` returns. Returns their ids. */
export async function sweep(named: () => Promise<Set<string>>) {
  // In this order, a file that another tab adds meanwhile is either not listed or already named.
  const kept = [...inMemory.keys(), ...(await keys<string>(store))];
  const wanted = await named();
  const unwanted = kept.filter((id) => !wanted.has(id));
  for (const id of unwanted) inMemory.delete(id);
  await delMany(unwanted, store);
  return unwanted;
}
