// A node whose uploads, answers and cluster a test plays. A real node serves all else.
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import { basename, extname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { eventually, script, startNode } from './murmur.mjs';

function sendJson(response, status, body) {
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
}

/** A build of web/ that is served in place of the binary's page. */
const pageDir = process.env.MURMUR_PAGE_DIR;
const types = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};

function sendPageFile(response, name) {
  const bytes = readFileSync(join(pageDir, name));
  const type = types[extname(name)] ?? 'application/octet-stream';
  response.writeHead(200, { 'Content-Type': type }).end(bytes);
}

/** Sends signs of life, as a node does. The page gives up a stream without them. */
function keepAlive(response) {
  const timer = setInterval(() => response.writableEnded || response.write(':\n\n'), 2000);
  response.on('close', () => clearInterval(timer));
}

/** A question that the page has asked, and the stream of its answer. */
class Call {
  isClosed = false;

  constructor(body, response) {
    Object.assign(this, { body, response, chat: response.req.headers['murmur-chat'] });
    response.writeHead(200, { 'Content-Type': 'text/event-stream' }).flushHeaders();
    response.on('close', () => (this.isClosed = true));
    keepAlive(response);
  }

  send(piece) {
    this.response.write(`data: ${JSON.stringify(piece)}\n\n`);
  }

  progress(news) {
    this.send({ murmur: { reading_progress: { left_ms: null, ...news } } });
  }

  write(content) {
    this.send({ choices: [{ delta: { content } }] });
  }

  /** Ends the answer with this trace. `proposals` have the fields that differ from the usual. */
  finish(content, { proposals = [], ...trace }) {
    const usual = { outcome: 'done', agrees: false, tokens: 9, queue_wait_ms: 0, service_ms: 800 };
    const layers = [{ proposals: proposals.map((it) => ({ ...usual, ...it })) }];
    this.write(content);
    const murmur = { run: randomBytes(8).toString('hex'), path: 'strongest', layers, ...trace };
    this.send({ choices: [{ delta: {}, finish_reason: 'stop' }], murmur });
    this.response.end('data: [DONE]\n\n');
  }

  /** Ends the answer. `report` has the fields that differ from those of a small look-up. */
  end(content, report) {
    const usual = { way: 'lookup', found: true, parts: 60, parts_read: 3, reranker: null };
    const lists = { readers: [{ node: 'desk', parts: 3 }], citations: [], notes: [] };
    const reading = report && { ...usual, supervisor: null, ...lists, ...report };
    this.write(content);
    const murmur = { path: 'strongest', layers: [], reading };
    this.send({ choices: [{ delta: {}, finish_reason: 'stop' }], murmur });
    this.response.end('data: [DONE]\n\n');
  }
}

export class PuppetNode {
  /** The names of all uploads, in order. */
  uploads = [];
  /** The ids of the documents that it holds. */
  documents = new Set();
  /** Gets the name of an upload. May wait, and may return `{ status, message }` to refuse it. */
  onUpload = () => undefined;
  /** Played routes by "METHOD /path". Each gets body and query, and returns `[status, body]`. */
  routes = {};
  /** The requests that only read attached files ahead. */
  ahead = [];
  /** The ids of the chats that were deleted, in order. */
  deletedChats = [];
  /** The members that its deletions do not reach. */
  afterDeletion = { remains: [] };
  #calls = [];
  /** The newest data of the played events, by name. Without any, the real node sends its own. */
  #events = new Map();
  #listeners = [];

  static async start(t) {
    const puppet = new PuppetNode();
    const real = await startNode(t, 'desk', ['--script', script(t, 'small', [{ answer: '' }])]);
    const server = createServer((request, response) => {
      puppet.#serve(real, request, response).catch(() => response.destroy());
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    puppet.url = `http://127.0.0.1:${server.address().port}`;
    return puppet;
  }

  /** Resolves with the next question whose documents it holds. */
  async asked() {
    await eventually(() => this.#calls.length > 0, 'the page asks');
    return this.#calls.shift();
  }

  /** Plays an event of /murmur/events, also for pages that listen later. */
  announce(name, data) {
    const text = `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`;
    this.#events.set(name, text);
    for (const listener of this.#listeners) listener.write(text);
  }

  #listen(response) {
    response.writeHead(200, { 'Content-Type': 'text/event-stream' });
    response.write([...this.#events.values()].join(''));
    this.#listeners.push(response);
    keepAlive(response);
  }

  async #serve(real, request, response) {
    const { pathname, searchParams } = new URL(request.url, this.url);
    const body = await buffer(request);
    const route = this.routes[`${request.method} ${pathname}`];
    const isJson = request.headers['content-type'] === 'application/json';
    if (route) return sendJson(response, ...route(isJson ? JSON.parse(body) : body, searchParams));
    if (pageDir && /^\/($|page\/)/.test(pathname))
      return sendPageFile(response, basename(pathname) || 'index.html');
    if (pathname === '/murmur/events' && this.#events.size) return this.#listen(response);
    if (request.method === 'DELETE' && /^\/murmur\/(documents$|chats\/)/.test(pathname)) {
      if (searchParams.has('id')) this.documents.delete(searchParams.get('id'));
      else this.deletedChats.push(basename(pathname));
      return sendJson(response, 200, { deleted: true, murmur: this.afterDeletion });
    }
    if (pathname === '/murmur/documents')
      return this.#take(searchParams.get('name'), body, response);
    if (pathname === '/v1/chat/completions') return this.#answer(JSON.parse(body), response);
    const { method, headers } = request;
    const relay = (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers));
    const onward = forward(real.url + request.url, { method, headers }, relay);
    onward.on('error', () => response.destroy()).end(body);
  }

  async #take(name, bytes, response) {
    this.uploads.push(name);
    const refusal = await this.onUpload(name);
    if (refusal) return sendJson(response, refusal.status, { error: { message: refusal.message } });
    const id = `doc-${createHash('sha256').update(bytes).digest('hex').slice(0, 16)}`;
    this.documents.add(id);
    const pages = name.endsWith('.pdf') ? 40 : null;
    sendJson(response, 200, { id, name, bytes: bytes.length, pages, notes: [] });
  }

  #answer(body, response) {
    const ids = filesIn(body).map((file) => file.file_id);
    const calls = body.max_tokens === 1 ? this.ahead : this.#calls;
    if (ids.every((id) => this.documents.has(id))) calls.push(new Call(body, response));
    else sendJson(response, 404, { error: { message: 'unknown id', code: 'document_not_found' } });
  }
}

/** Returns the `file` objects of all messages of a request. */
export const filesIn = ({ messages }) =>
  messages.flatMap(({ content }) => content).flatMap((part) => part.file ?? []);
