// What this browser has left on the node and may have to delete there. The notes outlast the page,
// so a deletion that could not be sent is not forgotten.

export interface Trace {
  /** An uploaded document, a chat that was deleted here, or an answer that is stored or stopped. */
  kind: 'documents' | 'chats' | 'answers';
  /** Its id at the node. */
  id: string;
  /** The ids by which chats name the document. The node's may differ after a second upload. */
  files: string[];
  /** Tells two uploads of one document apart. */
  noted: number;
}

// Each has its own key, so that tabs do not overwrite each other's.
const prefix = 'murmur.trace.';
const keyOf = ({ kind, id }: Pick<Trace, 'kind' | 'id'>) => `${prefix}${kind}.${id}`;
/** The traces that the browser had no room for. They last until the page is closed. */
const inMemory = new Map<string, Trace>();

const traceAt = (key: string) =>
  inMemory.get(key) ?? (JSON.parse(localStorage.getItem(key) ?? 'null') as Trace | null);

export function noteTrace(kind: Trace['kind'], id: string, file = id) {
  const files = [...new Set([file, ...(traceAt(keyOf({ kind, id }))?.files ?? [])])];
  const trace = { kind, id, files, noted: Date.now() };
  try {
    localStorage.setItem(keyOf(trace), JSON.stringify(trace));
    inMemory.delete(keyOf(trace));
  } catch {
    inMemory.set(keyOf(trace), trace);
  }
}

export function traces(): Trace[] {
  const keys = Object.keys(localStorage).filter((key) => key.startsWith(prefix));
  return [...new Set([...keys, ...inMemory.keys()])].flatMap((key) => traceAt(key) ?? []);
}

/** Drops the note, unless the document was uploaded again meanwhile. */
export function dropTrace(trace: Trace) {
  const key = keyOf(trace);
  if (traceAt(key)?.noted !== trace.noted) return;
  inMemory.delete(key);
  localStorage.removeItem(key);
}
