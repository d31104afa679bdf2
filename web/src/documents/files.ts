// The files of a chat, as its turns name them. Pure: no page, no network.

/** A file that the node has accepted. */
export interface ChatFile {
  /** The node's id at the first upload. The browser keeps the bytes under it. */
  id: string;
  name: string;
  bytes: number;
  pages: number | null;
  /** The node's estimate. */
  tokens?: number;
}

export const isLibrary = ({ id }: { id: string }) => id.startsWith('library-');

/** The largest file that a node takes: DocumentService::kFileBytesMax. */
export const bytesMax = 52 * 2 ** 20;

/** About 2,000 tokens in any script, which is half of the usual context. */
const longBytes = 8000;
/** Returns whether a text is a document rather than a question. */
export const isLong = (text: string) => new TextEncoder().encode(text).length > longBytes;

const shortTokens = 3000;
/** Returns whether the files are texts that a model is likely to read whole. */
export const areShort = (files: ChatFile[]) =>
  !files.some((it) => isLibrary(it) || /\.(jpe?g|png|gif|webp|hei[cf])$/i.test(it.name)) &&
  files.reduce((sum, it) => sum + (it.tokens ?? 0), 0) <= shortTokens;

/** Returns the files of the turns, each once. */
export function filesOf(turns: { files?: ChatFile[] }[]): ChatFile[] {
  const all = turns.flatMap((turn) => turn.files ?? []);
  return all.filter((file, index) => all.findIndex((it) => it.id === file.id) === index);
}

/** Returns the name, or "a (2).pdf" if it is taken: a source names its file only by name. */
export function freeName(name: string, taken: string[]): string {
  let free = name;
  for (let number = 2; taken.includes(free); ++number) {
    free = name.replace(/(\.[^./]*)?$/, (ending) => ` (${number})${ending}`);
  }
  return free;
}

/**
 * Returns the file of `given` that takes the place of a missing one: the same bytes, else the same
 * name, else the only one given for the only one missing.
 */
export function substitute(file: ChatFile, missing: ChatFile[], given: ChatFile[]): ChatFile {
  if (!missing.some((it) => it.id === file.id) || given.some((it) => it.id === file.id))
    return file;
  const only = missing.length === 1 && given.length === 1 ? given[0] : undefined;
  return given.find((it) => it.name === file.name) ?? only ?? file;
}
