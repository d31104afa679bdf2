// The node's API, as docs/api.md describes it.
import { signal } from '@preact/signals';
import { createParser } from 'eventsource-parser';
import type { Batch, Order } from './batches/batch.ts';
import { headBytes, type Start } from './batches/preview.ts';
import { type Coded, type ErrorBody, type Failure, failureOf, NodeError, paired } from './coded.ts';

const keptKey = 'murmur.key';
/** Why the page asks for a key; undefined: it needs none. */
export const keyWanted = signal<'none' | 'wrong' | undefined>(undefined);

export function useKey(key: string) {
  localStorage.setItem(keptKey, key);
  location.reload();
}

/**
 * Keeps the key that the address of a page on a phone has, and removes it from the address.
 * Returns whether there was one.
 */
export function takeKeyFromAddress(): boolean {
  const key = /^#key=(.+)$/.exec(location.hash)?.[1];
  if (!key) return false;
  localStorage.setItem(keptKey, key);
  history.replaceState(null, '', location.pathname);
  return true;
}

// A browser loads nothing for a link that differs from the shown address only after the #.
addEventListener('hashchange', () => takeKeyFromAddress() && keyWanted.value && location.reload());
addEventListener('storage', ({ key }) => key === keptKey && keyWanted.value && location.reload());

/** Returns the error that a response's body describes. Asks for a key if the node wants one. */
function refusal(status: number, body: unknown): NodeError {
  if (status === 401) keyWanted.value = localStorage.getItem(keptKey) ? 'wrong' : 'none';
  return new NodeError((body as { error?: ErrorBody } | null | undefined)?.error ?? {}, status);
}

/** A proxy may offer the node below a path, so its routes are relative to the page. */
const besidePage = (path: string) => `.${path}`;

/** Returns the response, whatever its status. */
function respond(path: string, options: RequestInit = {}): Promise<Response> {
  const key = localStorage.getItem(keptKey);
  const headers = new Headers(options.headers);
  if (key) headers.set('Authorization', `Bearer ${key}`);
  return fetch(besidePage(path), { ...options, headers }).catch((cause: unknown) => {
    if (options.signal?.aborted) throw cause;
    throw new NodeError();
  });
}

async function request(path: string, options: RequestInit = {}): Promise<Response> {
  const response = await respond(path, options);
  if (response.ok) return response;
  throw refusal(response.status, await response.json().catch(() => undefined));
}

export interface ServerEvent {
  name: string;
  data: string;
}

/** A stream of the node is never silent for more than two seconds. After this time, it is dead. */
const silenceMs = 15_000;

/** Yields a response's server-sent events until it ends or falls silent. */
async function* eventsOf(response: Response): AsyncGenerator<ServerEvent> {
  const waiting: ServerEvent[] = [];
  const parser = createParser({
    onEvent: ({ event, data }) => waiting.push({ name: event ?? '', data }),
  });
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  for (;;) {
    const timer = setTimeout(() => void reader.cancel(), silenceMs);
    const { done, value } = await reader.read().finally(() => clearTimeout(timer));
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
  max_tokens?: number;
  murmur?: PlanOptions & { trace: 'stream'; sources: 'apart'; kind?: Kind };
}

/**
 * Yields the JSON of each piece of an answer, and then its seconds if it had ended before. Gives up
 * if it has not begun within `waitMs`.
 */
async function* piecesOf(path: string, options: RequestInit, signal: AbortSignal, waitMs?: number) {
  const abort = new AbortController();
  const giveUp = () => abort.abort(new NodeError());
  signal.addEventListener('abort', giveUp, { signal: abort.signal });
  const timer = waitMs && setTimeout(giveUp, waitMs);
  try {
    if (signal.aborted) giveUp();
    const response = await request(path, { ...options, signal: abort.signal });
    clearTimeout(timer);
    const tookMs = response.headers.get('Murmur-Took-Ms');
    for await (const { data } of eventsOf(response)) {
      if (data !== '[DONE]') {
        yield data;
        continue;
      }
      if (tookMs) yield Number(tookMs) / 1000;
      return;
    }
  } finally {
    clearTimeout(timer);
  }
  throw new NodeError(); // it broke off
}

/**
 * Asks a question of a chat, and yields the pieces of the answer, which the node holds under the id
 * `hold`. Without one, the question only reads ahead what the user has not sent.
 */
export function ask(chat: string, question: Question, signal: AbortSignal, hold?: string) {
  const headers = {
    'Content-Type': 'application/json',
    'Murmur-Chat': chat,
    ...(hold ? { 'Murmur-Hold': hold } : { 'Murmur-Unsent': '1' }),
  };
  const body = JSON.stringify({ ...question, stream: true, truncation: 'auto' });
  const slowBytesPerMs = 20;
  const waitMs = hold ? silenceMs + body.length / slowBytesPerMs : undefined;
  return piecesOf('/v1/chat/completions', { method: 'POST', headers, body }, signal, waitMs);
}

const answerPath = (id: string) => `/murmur/answers/${encodeURIComponent(id)}`;

/** Yields the pieces of an answer that the node holds, from the first one on. */
export const heldAnswer = (id: string, signal: AbortSignal) =>
  piecesOf(answerPath(id), {}, signal, silenceMs);

export interface Uploaded {
  id: string;
  pages: number | null;
  tokens?: number;
  notes: string[];
  notes_coded?: Coded[];
}

export interface UploadOptions {
  signal?: AbortSignal;
  /** Gets the share that is sent, from 0 to 1. */
  onProgress?: (sent: number) => void;
}

/** Posts a file. Uses XMLHttpRequest, because fetch tells no progress of an upload. */
function send<Reply>(path: string, body: Blob | FormData, { signal, onProgress }: UploadOptions) {
  return new Promise<Reply>((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason);
    const call = new XMLHttpRequest();
    call.open('POST', besidePage(path));
    call.responseType = 'json';
    // Browsers guess types badly: TypeScript is a video to them. The node goes by name and content.
    if (body instanceof Blob) call.setRequestHeader('Content-Type', 'application/octet-stream');
    const key = localStorage.getItem(keptKey);
    if (key) call.setRequestHeader('Authorization', `Bearer ${key}`);
    call.upload.onprogress = ({ loaded, total }) => onProgress?.(total ? loaded / total : 1);
    call.onload = () => {
      if (call.status === 200 && call.response) resolve(call.response as Reply);
      else reject(refusal(call.status, call.response));
    };
    call.onerror = call.onabort = () => reject(new NodeError());
    signal?.addEventListener('abort', () => call.abort());
    call.send(body);
  });
}

/** Returns this browser's secret, which keeps others from getting the ids of its documents. */
function salt(): string {
  const kept = localStorage.getItem('murmur.salt');
  if (kept) return kept;
  const made = crypto.getRandomValues(new BigUint64Array(2)).join('-');
  localStorage.setItem('murmur.salt', made);
  return made;
}

/** Gives the node a document to read. */
export const upload = (name: string, bytes: Blob, options: UploadOptions = {}) =>
  send<Uploaded>(
    `/murmur/documents?name=${encodeURIComponent(name)}&salt=${salt()}`,
    bytes,
    options,
  );

export interface Library {
  id: string;
  name: string;
  files: number;
  /** Whether it is private: no other device reads it. */
  local: boolean;
}

const libraryPath = (query: Record<string, string>) =>
  `/murmur/library?${new URLSearchParams(query)}`;

export const listLibraries = async () =>
  ((await (await request('/murmur/library')).json()) as { data: Library[] }).data;

export async function libraryFiles(name: string) {
  const response = await request(libraryPath({ name }));
  return ((await response.json()) as { data: { file: string; stamp: string }[] }).data;
}

export const addToLibrary = (query: Record<string, string>, bytes: Blob) =>
  send<unknown>(libraryPath(query), bytes, {});

/** Erases something, even if the page closes. Returns where it remains. */
async function erase(path: string, method = 'DELETE'): Promise<Coded[]> {
  const response = await request(path, { method, keepalive: true });
  type Remains = { remains?: string[]; remains_coded?: Coded[] };
  const { murmur } = (await response.json()) as { murmur?: Remains };
  return paired(murmur?.remains ?? [], murmur?.remains_coded);
}

export const makeLibraryPrivate = (name: string) =>
  erase(libraryPath({ name, local: 'true' }), 'POST');

/** Removes one file, or else the whole library. */
export const removeFromLibrary = (name: string, file = '') => erase(libraryPath({ name, file }));

export const forgetDocument = (id: string) =>
  erase(`/murmur/documents?${new URLSearchParams({ id })}`);

/** Erases a chat from the prompt caches of all members. */
export const forgetChat = (id: string) => erase(`/murmur/chats/${encodeURIComponent(id)}`);

/** Cancels an answer that the node holds, and erases it there. */
export const forgetAnswer = (id: string) => erase(answerPath(id));

/** Yields what happens in the cluster, from its state now on. */
export async function* watch(signal: AbortSignal): AsyncGenerator<ServerEvent> {
  yield* eventsOf(await request('/murmur/events', { signal }));
}

export const isOnOwnMachine = /^(localhost|127\.|\[::1\])/.test(location.hostname);
/** Whether the page may change the node: on the node's own machine, unless `notOwner` is set. */
export let isLocal = isOnOwnMachine;
/** Why the node does not let this browser's account change it. */
export const notOwner = signal<Failure | undefined>(undefined);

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

export interface PhoneLink {
  /** Empty or missing: none is served. */
  url?: string;
  /** There is one, but the device is not on its network. */
  waiting?: boolean;
}

/** Requires isLocal. */
export const phoneLink = async () => (await (await request('/murmur/phone')).json()) as PhoneLink;

/** Returns how far the device has come in getting a cluster. Requires isLocal. */
export async function setupState(): Promise<unknown> {
  try {
    return await (await request('/murmur/setup')).json();
  } catch (error) {
    if (error instanceof NodeError && error.code === 'not_owner') {
      isLocal = false;
      notOwner.value = failureOf(error);
    }
    throw error;
  }
}

export const look = async (path: `/murmur/${string}`): Promise<unknown> =>
  (await request(path)).json();

/** Returns the models of this device, and its latest download. */
export const listModels = async (): Promise<unknown> => (await request('/murmur/models')).json();

/** Makes the node measure its speed, if it has not yet. Its events bring the predictions. */
export const askForSpeeds = () => request('/murmur/models').catch(() => undefined);

/** Returns whether a member's model can read pictures. */
export async function seesPictures(): Promise<boolean> {
  const headers = { 'Content-Type': 'application/json' };
  const options = { method: 'POST', headers, body: '{"model":"murmur"}' };
  const response = await request('/api/show', options).catch(() => undefined);
  const shown = (await response?.json()) as { capabilities?: string[] } | undefined;
  return shown?.capabilities?.includes('vision') ?? false;
}

interface ListedModel {
  id: string;
  murmur?: { capabilities: string[] };
}

/** Returns the names of the node's plans ("auto", "moa" ...), and of all devices' chat models. */
export async function offeredNames(): Promise<{ plans: string[]; models: string[] }> {
  const response = await request('/v1/models').catch(() => undefined);
  const list = ((await response?.json()) as { data?: ListedModel[] } | undefined)?.data ?? [];
  return {
    plans: list.flatMap(({ id }) => /^murmur:(.+)$/.exec(id)?.[1] ?? []),
    models: list.filter((it) => it.murmur?.capabilities.includes('completion')).map((it) => it.id),
  };
}

const batchPath = (id: string) => `/v1/batches/${encodeURIComponent(id)}`;
const filePath = (id: string) => `/v1/files/${encodeURIComponent(id)}`;

// A node lists no batches to other machines without a key, so the browser keeps the ids of those
// that it has started, the newest first.
const keptBatches = 'murmur.batches';
const ownBatches = (): string[] => localStorage.getItem(keptBatches)?.match(/\S+/g) ?? [];
let isListed = false;

function keepOwnBatches(edit: (ids: string[]) => string[]) {
  const idsMax = 1000;
  localStorage.setItem(keptBatches, edit(ownBatches()).slice(0, idsMax).join(' '));
}

/** Returns one of those batches, or nothing if it has expired or was deleted. */
async function ownBatch(id: string): Promise<Batch[]> {
  try {
    return [(await (await request(batchPath(id))).json()) as Batch];
  } catch (error) {
    if (!(error instanceof NodeError) || error.code !== 'batch_not_found') throw error;
    keepOwnBatches((ids) => ids.filter((it) => it !== id));
    return [];
  }
}

/** Lets the node read the start of a file as a batch would. It keeps nothing. */
export async function previewBatch(file: Blob, encoding?: string | null) {
  const bytes = new Uint8Array(await file.slice(0, headBytes).arrayBuffer());
  const start = btoa(Array.from(bytes, (it) => String.fromCharCode(it)).join(''));
  const whole = file.size <= headBytes;
  return (await post('/v1/batches/preview', { start, whole, encoding })) as Start;
}

/** Gives the node a file and starts a batch on it. If the batch is refused, deletes the file. */
export async function startBatch(file: File, order: Order, options: UploadOptions) {
  const form = new FormData();
  form.set('purpose', order.murmur.task ? 'user_data' : 'batch');
  form.set('file', file);
  const { id } = await send<{ id: string }>('/v1/files', form, options);
  try {
    const metadata = { murmur_upload: 'page' };
    // A household may need more than a day.
    const batch = { ...order, input_file_id: id, completion_window: '720h', metadata };
    const started = (await post('/v1/batches', batch)) as Batch;
    if (!isListed) keepOwnBatches((ids) => [started.id, ...ids]);
    return started;
  } catch (error) {
    // Without a reply, the batch may exist and need its file.
    if (error instanceof NodeError && error.status)
      await request(filePath(id), { method: 'DELETE' }).catch(() => undefined); // it expires anyway
    throw error;
  }
}

/** Returns up to `limit` batches, the newest first, that are older than the batch `after`. */
export async function listBatches(limit: number, after?: string) {
  const query = new URLSearchParams({ limit: String(limit), ...(after && { after }) });
  const response = await request(`/v1/batches?${query}`);
  const list = (await response.json()) as {
    data: Batch[];
    has_more: boolean;
    murmur?: { unlisted?: string };
  };
  isListed = !list.murmur?.unlisted;
  if (isListed) return list;
  const older = ownBatches().slice(ownBatches().indexOf(after ?? '') + 1);
  const found = await Promise.all(older.slice(0, limit).map(ownBatch));
  return { data: found.flat(), has_more: older.length > limit };
}

/** Returns how far the node is with getting its model, if one is on its way. */
export async function comingModel(signal: AbortSignal): Promise<Coded | undefined> {
  const response = await respond('/health', { signal });
  const health = (await response.json()) as {
    model_is_coming?: boolean;
    why_no_model_coded?: Coded;
  };
  return health.model_is_coming ? health.why_no_model_coded : undefined;
}

/** Returns why the node cannot store batches now, if so. */
export async function storageTrouble(): Promise<Failure | undefined> {
  const response = await respond('/health'); // 503 while the node has no model
  const { storage_trouble: message, storage_trouble_coded: coded } = (await response.json()) as {
    storage_trouble?: string | null;
    storage_trouble_coded?: Coded;
  };
  return message ? { message, coded } : undefined;
}

export const cancelBatch = (id: string) => post(`${batchPath(id)}/cancel`, {}) as Promise<Batch>;

/** Deletes a batch, and its file of request lines if the page or the command has uploaded that. */
export async function deleteBatch({ id, input_file_id: file, metadata, murmur }: Batch) {
  const remains = await erase(batchPath(id));
  if (!isListed) keepOwnBatches((ids) => ids.filter((it) => it !== id));
  if (!murmur.task && Object.keys(metadata ?? {}).some((key) => key.startsWith('murmur')))
    await request(filePath(file), { method: 'DELETE' }).catch(() => undefined); // it may be gone
  return remains;
}

/** Requests a batch's results so far, in the order and format of its input. */
export const batchResults = (id: string) => request(`${batchPath(id)}/results`);

/** Requests the file that a batch was started on. */
export const batchInput = ({ input_file_id: file }: Batch) =>
  request(`/v1/files/${encodeURIComponent(file)}/content`);
