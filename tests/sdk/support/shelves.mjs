// Devices with models in their folders. Each model has one answer, which shows who wrote.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Hub } from './hub.mjs';
import { ask, buildDir, eventually, gossipNode, run, scratch } from './murmur.mjs';

export const light = ['--threads', '1', '--gpu', 'off', '--ctx', '2048'];
export const fileOf = (data, name) => join(data, 'models', `${name}.gguf`);

export function shelve(data, name, says = name) {
  mkdirSync(join(data, 'models'), { recursive: true, mode: 0o700 });
  const words = ['--out', fileOf(data, name), '--says', says];
  execFileSync(join(buildDir, 'bin', 'murmur-tiny-gguf'), words);
}

/** Starts a member whose own model is the first of these. */
export async function device(t, name, first, models, ...flags) {
  const data = scratch(t);
  for (const model of models) shelve(data, model);
  const verb = first ? ['join', first.token] : ['up'];
  const node = await gossipNode(t, name, verb, ['--model', models[0], ...light, ...flags], data);
  for (const it of first ? [first, node] : []) {
    const members = async () => (await get(it, '/murmur/peers')).members;
    const knows = async (who) => (await members()).some((one) => one.name === who && one.model);
    await eventually(async () => (await knows(name)) && knows(first.name), 'they have met');
  }
  return node;
}

export const get = async (node, path) => (await fetch(node.url + path)).json();
export const send = (node, path, body) =>
  fetch(node.url + path, { method: 'POST', body: JSON.stringify({ stream: false, ...body }) });
export const post = async (...what) => (await send(...what)).json();
export const chat = (node, model, more) =>
  node.client.chat.completions.create(ask('Hi', { model, temperature: 0, ...more }));
export const said = async (...what) => (await chat(...what)).choices[0].message.content.trim();
export const listed = async (node) =>
  (await get(node, '/v1/models')).data.flatMap((it) => (it.murmur ? it.id : [])).sort();
export const loaded = async (node) =>
  (await get(node, '/api/ps')).models.map((it) => it.name.split(':')[0]).sort();
export const becomes = (node, names) =>
  eventually(async () => `${await loaded(node)}` === names, `only ${names} is loaded`);
export const loads = (node) => node.log.join('').match(/loading \S+ for a client/g)?.length ?? 0;

export async function pull(t, node, name, files) {
  const hub = await Hub.start(t, { [`acme/${name}`]: files });
  const env = { HF_ENDPOINT: hub.url, HF_TOKEN: '', HF_HOME: node.data };
  const pulled = await run(['pull', `acme/${name}`, '--data', node.data], { env });
  assert.equal(pulled.code, 0, pulled.stderr);
}
