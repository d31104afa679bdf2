// Helpers for the tests of /v1/files and /v1/batches.
import assert from 'node:assert/strict';
import OpenAI, { toFile } from 'openai';
import { eventually, scratch, script, startNode } from './murmur.mjs';

export const chatRoute = '/v1/chat/completions';

export const clientOf = (node, apiKey = 'none') =>
  new OpenAI({ baseURL: `${node.url}/v1`, apiKey, maxRetries: 0 });

/** Starts a scripted node with an empty store. The result has its `data` folder. */
export async function storingNode(t, rules = [{ echo: true }], args = [], name = 'a') {
  const data = scratch(t);
  const model = ['--script', script(t, `model-${name}`, rules)];
  const node = await startNode(t, name, [...model, '--data', data, ...args]);
  return Object.assign(node, { data, client: clientOf(node) });
}

export async function upload(client, text, purpose = 'batch', name = 'input.jsonl') {
  return client.files.create({ file: await toFile(Buffer.from(text), name), purpose });
}

export const requestLine = (id, body, url = chatRoute) =>
  JSON.stringify({ custom_id: id, method: 'POST', url, body });

export async function startBatch(client, text, more = {}, purpose = 'batch') {
  const { id } = await upload(client, text, purpose);
  const order = { input_file_id: id, endpoint: chatRoute, completion_window: '24h', ...more };
  return client.batches.create(order);
}

/** Resolves with the batch as soon as `holds` is true of it. */
export async function batchWhen(client, { id }, holds) {
  let batch;
  const check = async () => holds((batch = await client.batches.retrieve(id)));
  await eventually(check, `${holds} of ${id}`, 60_000);
  return batch;
}

export const ended = (client, batch) =>
  batchWhen(client, batch, ({ status }) => /^(completed|failed|expired|cancelled)$/.test(status));

/** Returns the objects in a download of JSON lines. */
export async function linesAt(node, path) {
  const response = await fetch(`${node.url}/v1/${path}`);
  assert.equal(response.status, 200);
  const lines = (await response.text()).split('\n');
  assert.equal(lines.pop(), '');
  return lines.map((line) => JSON.parse(line));
}
