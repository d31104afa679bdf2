// The node's API, as docs/api.md describes it.
import { signal } from '@preact/signals';
import { createParser } from 'eventsource-parser';
import { type Coded, type ErrorBody, NodeError } from './coded.ts';

const keptKey = 'murmur.key';
/** Why the page asks for a key; undefined: it needs none. */
export const keyWanted = signal<'none' | 'wrong' | undefined>(undefined);

export function useKey(key: string) {
  localStorage.setItem(keptKey, key);
  location.reload();
}

/** Keeps the key that the address of a page on a phone has, and removes it from the address. */
export function takeKeyFromAddress() {
  const key = /^#key=(.+)$/.exec(location.hash)?.[1];
  if (!key) return;
  localStorage.setItem(keptKey, key);
  history.replaceState(null, '', location.pathname);
}

/** Returns the error that a response's body describes. Asks for a key if the node wants one. */
function refusal(status: number, body: unknown): NodeError {
  if (status === 401) keyWanted.value = localStorage.getItem(keptKey) ? 'wrong' : 'none';
  return new NodeError((body as { error?: ErrorBody } | null | undefined)?.error ?? {}, status);
}

async function request(path: string, options: RequestInit = {}): Promise<Response> {
  const key = localStorage.getItem(keptKey);
  const headers = new Headers(options.headers);
  if (key) headers.set('Authorization', `Bearer ${key}`);
  const response = await fetch(path, { ...options, headers }).catch((cause: unknown) => {
    if (options.signal?.aborted) throw cause;
    throw new NodeError();
  });
  if (response.ok) return response;
  throw refusal(response.status, await response.json().catch(() => undefined));
}

export interface ServerEvent {
  name: string;
  data: string;
}

/** Yields a response's server-sent events until it ends. */
async function* eventsOf(response: Response): AsyncGenerator<ServerEvent> {
  const waiting: ServerEvent[] = [];
  const parser = createParser({
    onEvent: ({ event, data }) => waiting.push({ name: event ?? '', data }),
  });
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return;
    parser.feed(value);
    yield* waiting.splice(0);
  }
}

export type ContentPart =
  | { type: 'text'; text: string }
  | { type: 'image_url'; image_url: { url: string } }
  | { type: 'file'; file: { file_id: string; filename: string } };

export interface ChatMessage {
  role: 'system' | 'user' | 'assistant';
  content: string | ContentPart[];
}

export interface PlanOptions {
  layers?: number;
  fan_out?: number;
  samples?: number;
  aggregator?: 'own' | 'strongest';
}

export type Kind = 'number' | 'fact' | 'choice' | 'open';

export interface Question {
  model: string;
  messages: ChatMessage[];
  murmur?: PlanOptions & { trace: 'stream'; sources: 'apart'; kind?: Kind };
}

/** Asks the node and yields the JSON of each piece of the answer. */
export async function* ask(question: Question, signal: AbortSignal): AsyncGenerator<string> {
  const response = await request('/v1/chat/completions', {
    method: 'POST',
    signal,
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ ...question, stream: true, truncation: 'auto' }),
  });
  for await (const { data } of eventsOf(response)) {
    if (data === '[DONE]') return;
    yield data;
  }
  throw new NodeError({}, 200); // it broke off
}

export interface Uploaded {
  id: string;
  pages: number | null;
  notes: string[];
  notes_coded?: Coded[];
}

export interface UploadOptions {
  signal?: AbortSignal;
  /** Gets the share that is sent, from 0 to 1. */
  onProgress?: (sent: number) => void;
}

/**
 * Gives the node a file to read. Uses XMLHttpRequest, because fetch tells no progress of an
 * upload.
 */
export function upload(name: string, bytes: Blob, { signal, onProgress }: UploadOptions = {}) {
  return new Promise<Uploaded>((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason);
    const call = new XMLHttpRequest();
    call.open('POST', `/murmur/documents?name=${encodeURIComponent(name)}`);
    call.responseType = 'json';
    // Browsers guess types badly: TypeScript is a video to them. The node goes by name and content.
    call.setRequestHeader('Content-Type', 'application/octet-stream');
    const key = localStorage.getItem(keptKey);
    if (key) call.setRequestHeader('Authorization', `Bearer ${key}`);
    call.upload.onprogress = ({ loaded, total }) => onProgress?.(total ? loaded / total : 1);
    call.onload = () => {
      if (call.status === 200 && call.response) resolve(call.response as Uploaded);
      else reject(refusal(call.status, call.response));
    };
    call.onerror = call.onabort = () => reject(new NodeError());
    signal?.addEventListener('abort', () => call.abort());
    call.send(bytes);
  });
}

/** Yields what happens in the cluster, from its state now on. */
export async function* watch(signal: AbortSignal): AsyncGenerator<ServerEvent> {
  yield* eventsOf(await request('/murmur/events', { signal }));
}

/** Whether the page is on the node's own machine; only there it can change the node. */
export const isLocal = /^(localhost|127\.|\[::1\])/.test(location.hostname);

async function post(path: string, what: object): Promise<unknown> {
  const response = await request(path, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(what),
  });
  return response.json();
}

/** Changes the node or its cluster. Requires isLocal. */
export const change = (path: `/murmur/${string}`, what: object) => post(path, what);

/** Tells the node whether the answer of a run was right. Undefined takes the verdict back. */
export const judge = (run: string, isRight?: boolean) =>
  post('/murmur/verdicts', { run, right: isRight ?? null });

/** Returns the link for phones, or "" if there is none. Requires isLocal. */
export async function phoneLink(): Promise<string> {
  const response = await request('/murmur/phone');
  return ((await response.json()) as { url: string }).url;
}

/** Returns whether this node's own model can read pictures. */
export async function seesPictures(): Promise<boolean> {
  const response = await request('/props').catch(() => undefined);
  const props = (await response?.json()) as { modalities?: { vision?: boolean } } | undefined;
  return props?.modalities?.vision ?? false;
}

/** Returns the names of the node's plans: "auto", "moa" ... */
export async function planNames(): Promise<string[]> {
  const response = await request('/v1/models').catch(() => undefined);
  const list = (await response?.json()) as { data?: { id: string }[] } | undefined;
  return (list?.data ?? []).flatMap(({ id }) => /^murmur:(.+)$/.exec(id)?.[1] ?? []);
}
