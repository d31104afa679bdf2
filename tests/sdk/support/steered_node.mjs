// A node with a data folder, whose engine writes what a test tells it, when it tells it.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { eventually, scratch, startNode } from './murmur.mjs';

export const slow = 60_000;

/** One request to the engine. */
class Generation {
  constructor(body, response, isChat) {
    Object.assign(this, { body, response, isChat, closed: false });
    response.once('close', () => (this.closed = true));
    response.setHeader('Content-Type', 'text/event-stream');
  }

  send(text, finish_reason) {
    const choice = {
      index: 0,
      finish_reason,
      ...(this.isChat ? { delta: { content: text } } : { text }),
    };
    const object = this.isChat ? 'chat.completion.chunk' : 'text_completion';
    this.response.write(`data: ${JSON.stringify({ object, choices: [choice] })}\n\n`);
  }

  say(...pieces) {
    for (const piece of pieces) this.send(piece, null);
  }

  end(...pieces) {
    this.say(...pieces);
    this.send('', 'stop');
    this.response.end('data: [DONE]\n\n');
  }

  fail(status = 500, message = 'out of memory') {
    const error = JSON.stringify({ error: { message } });
    if (this.response.headersSent) return this.response.end(`data: ${error}\n\n`);
    return this.response.writeHead(status, { 'Content-Type': 'application/json' }).end(error);
  }
}

/**
 * Starts the engine. It answers a prompt with the word "wait" as the test says, through `next()`.
 * It answers others at once, each with another text. `count` is the number of all generations.
 * Once a test sets `onPrompt`, that gets each body, and nothing waits.
 */
export async function steeredEngine(t) {
  const waiting = [];
  const engine = { count: 0 };
  const server = createServer(async (request, response) => {
    const whole = (value) =>
      response.setHeader('Content-Type', 'application/json').end(JSON.stringify(value));
    if (request.url === '/v1/models') return whole({ data: [{ id: 'steered' }] });
    if (!/^\/v1\/(embeddings|(chat\/)?completions)$/.test(request.url)) {
      return response.writeHead(404).end();
    }
    const body = await json(request);
    const number = ++engine.count;
    if (request.url === '/v1/embeddings') {
      return whole({ object: 'list', data: [{ index: 0, embedding: [number, 1] }] });
    }
    const generation = new Generation(body, response, 'messages' in body);
    const prompt = JSON.stringify(body.messages ?? body.prompt);
    const waits = !engine.onPrompt && /\bwait\b/.test(prompt);
    if (waits) return waiting.push(generation);
    engine.onPrompt?.(body);
    return generation.end('Answer ', `${number}.`);
  });
  t.after(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  engine.flags = ['--engine', `http://127.0.0.1:${server.address().port}`];
  engine.next = async () => {
    await eventually(() => waiting.length > 0, 'the engine gets a request', slow);
    return waiting.shift();
  };
  return engine;
}

/** Starts a node. Its `again()` ends it by a signal, and resolves with its successor. */
export async function steeredNode(t, engine, args = [], data = scratch(t)) {
  const node = await startNode(t, 'a', [...engine.flags, '--data', data, ...args]);
  node.data = data;
  node.again = async (signal = 'SIGKILL', meanwhile = () => {}) => {
    const ended = once(node.child, 'exit');
    node.signal(signal);
    await ended;
    meanwhile();
    return steeredNode(t, engine, args, data);
  };
  return node;
}

/** Returns two API keys, and the flags that make a node ask for them. */
export function twoKeys(t) {
  const keys = ['the-key-of-alice-0001', 'the-key-of-bob-000002'];
  const file = join(scratch(t), 'keys');
  writeFileSync(file, keys.join('\n'), { mode: 0o600 });
  return { keys, flags: ['--api-key-file', file] };
}

function filesIn(folder) {
  return readdirSync(folder).flatMap((name) => {
    const path = join(folder, name);
    return statSync(path).isDirectory() ? filesIn(path) : [path];
  });
}

export const isOnDisk = (node, text) =>
  filesIn(node.data).some((path) => readFileSync(path).includes(text));
export const databaseOf = (node) => filesIn(node.data).find((path) => path.endsWith('jobs.db'));

/** Changes the database of a node that does not run. */
export function runSql(node, sql) {
  const program = 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])';
  execFileSync('python3', ['-c', program, databaseOf(node), sql]);
}

export const inBackground = (input, more = {}) => ({
  model: 'local',
  input,
  background: true,
  ...more,
});

/** Resolves with a background response as soon as `holds` is true of it. */
export async function responseWhen(client, { id }, holds) {
  let response;
  const has = async () => holds((response = await client.responses.retrieve(id)));
  await eventually(has, `${id} changes`, slow);
  return response;
}

export const ended = (client, response) =>
  responseWhen(client, response, ({ status }) => !['queued', 'in_progress'].includes(status));
export const textOf = (response) => response.output[0].content[0].text;

/** Reads a stream of events while the test goes on. `done` resolves with its error, if any. */
export function follow(stream) {
  const reader = { events: [], text: '' };
  const read = async () => {
    for await (const event of await stream) {
      reader.events.push(event);
      if (event.type === 'response.output_text.delta') reader.text += event.delta;
      reader.text += event.choices?.[0]?.delta.content ?? '';
    }
  };
  reader.done = read().catch((error) => error);
  reader.has = (text) => eventually(() => reader.text === text, `a stream has "${text}"`, slow);
  reader.last = () => reader.events.at(-1);
  return reader;
}
