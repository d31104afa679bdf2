// A long German chat with a real model reads only what is new, whatever happens between two turns.
// scripts/test --only long-chat runs this. MURMUR_CHAT_MODEL names another GGUF file.
import assert from 'node:assert/strict';
import { mkdirSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { stateFiles } from '../sdk/support/chats.mjs';
import { lender, standing } from '../sdk/support/lending.mjs';
import * as murmur from '../sdk/support/murmur.mjs';
import { get, post } from '../sdk/support/shelves.mjs';

const { ask, eventually, gossipNode, memberNode, required, run, scratch } = murmur;
const slow = 600_000;
const engine = ['--gpu', 'off', '--log-level', 'debug'];
const slack = Number(process.env.MURMUR_CHAT_SLACK ?? 64); // 512 for a model with checkpoints

let model = process.env.MURMUR_CHAT_MODEL;
test.before(async () => {
  if (model) return;
  const data = scratch({ name: 'model' });
  const pulled = await run([
    'pull',
    required('MURMUR_TEST_MODEL'),
    '--name',
    'smol',
    '--data',
    data,
  ]);
  assert.equal(pulled.code, 0, pulled.stderr);
  model = join(data, 'models', 'smol.gguf');
});

const clause = (it) => `Die Miete für Raum ${it} beträgt ${(it * 37) % 900} Euro im Monat.`;

/** Returns clauses of about so many tokens. */
async function contract(node, first, tokens) {
  const { length } = (await post(node, '/tokenize', { content: clause(first) })).tokens;
  return Array.from({ length: Math.round(tokens / length) }, (_, i) => clause(first + i)).join(' ');
}

class Chat {
  constructor(t, system, fields = {}) {
    Object.assign(this, {
      t,
      fields,
      messages: system ? [{ role: 'system', content: system }] : [],
    });
  }

  async ask(node, question, fields = {}) {
    this.messages.push({ role: 'user', content: question });
    const reply = await node.client.chat.completions.create({
      ...{ model: 'murmur', messages: this.messages, max_tokens: 12, temperature: 0 },
      ...{ chat_template_kwargs: { enable_thinking: false }, ...this.fields, ...fields },
    });
    this.messages.push({ role: 'assistant', content: reply.choices[0].message.content });
    const { prompt_tokens: tokens, prompt_tokens_details: details } = reply.usage;
    const added = tokens - this.tokens;
    this.tokens = tokens;
    return { reply, added, read: tokens - (details?.cached_tokens ?? 0) };
  }

  async goesOn(what, node, fields = {}) {
    const { added, read } = await this.ask(node, 'Was kostet Raum 103?', fields);
    this.t.diagnostic(`${what}: read ${read} of ${this.tokens}, of which ${added} were new`);
    assert.ok(read <= added + slack, `${what}: read ${read} of ${this.tokens}`);
  }
}

test('after another chat, a pause, a restart and a move', { timeout: slow }, async (t) => {
  const data = scratch(t);
  mkdirSync(join(data, 'models'));
  symlinkSync(model, join(data, 'models', 'named.gguf'));
  let desk = await gossipNode(
    t,
    'desk',
    ['up'],
    ['--model', model, '--keep-chats', ...engine],
    data,
  );
  const system = await contract(desk, 100, 800);
  const first = await contract(desk, 200, 600);
  await desk.stop();
  desk = await gossipNode(t, 'desk', ['up'], ['--model', 'none', ...engine], data);
  const named = { model: 'named' };
  const chat = new Chat(t, system);
  await chat.ask(desk, first, named);
  await new Chat(t, '').ask(desk, 'Guten Morgen!', named);
  await chat.goesOn('an unrelated chat', desk, named);
  await new Chat(t, system).ask(desk, 'Guten Morgen!', named);
  await chat.goesOn('the same system prompt', desk, named);
  await post(desk, '/api/generate', { ...named, keep_alive: 0 });
  await eventually(() => stateFiles(data).length > 0, 'it is unloaded');
  await chat.goesOn('a pause', desk, named);
  await desk.stop();
  const flags = ['--model', model, '--threads', '1', ...engine];
  desk = await gossipNode(t, 'desk', ['up'], flags, data);
  await chat.goesOn('a restart', desk);
  const token = (await run(['keys', 'token', '--data', data])).stdout.trim();
  const attic = await gossipNode(t, 'attic', ['join', token], flags);
  const hashed = async () =>
    (await get(attic, '/murmur/peers')).members.filter((it) => it.weights_hash);
  await eventually(async () => (await hashed()).length === 2, 'both hashes', slow);
  await pause(3000);
  await chat.goesOn('a move', attic);
  const endless = { model: 'local', stream: true, ignore_eos: true };
  const stream = await desk.client.chat.completions.create(ask('Erzähle.', endless));
  await pause(3000);
  await chat.goesOn('a move while the first is busy', attic);
  stream.controller.abort();
  assert.match(attic.log.join(''), /fetched \d+ tokens/);
});

test('after midnight, with the new date', { timeout: slow }, async (t) => {
  const midnight = Math.ceil(Date.now() / 1000) + 20;
  const zone = `TZ=ZZZ${new Date(midnight * 1000).toISOString().slice(11, 19)}`;
  const place = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0', ...engine];
  const node = await memberNode(t, 'desk', ['up'], ['--model', model, ...place], {
    under: ['env', zone],
  });
  const greeting = async () => (await post(node, '/apply-template', ask('Hallo'))).prompt;
  const yesterday = await greeting();
  const chat = new Chat(t, '');
  await chat.ask(node, await contract(node, 100, 700));
  await pause(Math.max(0, 1000 * (midnight + 1) - Date.now()));
  const hasDate = (await greeting()) !== yesterday;
  const hasRead = () => /has read \d+ tokens ahead/.test(node.log.join(''));
  if (hasDate) await eventually(hasRead, 'it has read ahead', slow);
  await chat.goesOn(hasDate ? 'midnight' : 'midnight, with no date in the template', node);
  const { reply } = await chat.ask(node, 'Welches Datum ist heute?', { max_tokens: 24 });
  t.diagnostic(`${zone}: ${reply.choices[0].message.content}`);
});

test('after a split model was asked for a title', { timeout: slow }, async (t) => {
  const megabytes = Math.round(statSync(model).size / 1e6);
  const limit = ['--memory', `${Math.round(0.8 * megabytes) + 250}M`, '--ctx', '4096'];
  const head = await gossipNode(t, 'desk', ['up'], ['--model', model, ...limit, '--threads', '1']);
  await lender(t, 'attic', head, `${megabytes + 500}M`);
  assert.ok((await standing(head)).attic > 0);
  const chat = new Chat(t, '');
  await chat.ask(head, await contract(head, 100, 700));
  await new Chat(t, '').ask(head, 'Schreibe einen Titel für ein Gespräch über Mieten.');
  await chat.goesOn('a title', head);
});

test('after it has outgrown the context', { timeout: slow }, async (t) => {
  const node = await gossipNode(t, 'desk', ['up'], ['--model', model, '--ctx', '2048', ...engine]);
  const chat = new Chat(t, '', { truncation: 'auto' });
  const isIdle = async () => {
    const before = node.log.length;
    await pause(2500);
    return node.log.length === before && !(await get(node, '/slots'))[0].is_processing;
  };
  for (let turn = 0, cuts = 0, dropped = 0; cuts < 2; ++turn) {
    const { reply, read } = await chat.ask(node, await contract(node, 100 + 20 * turn, 150));
    const drops = reply.murmur_truncated?.messages ?? 0;
    if (drops > dropped) t.diagnostic(`cut ${++cuts}: read ${read} of ${chat.tokens}`);
    dropped = drops;
    assert.ok(turn === 0 || read <= 190 + slack, `turn ${turn} read ${read}`);
    if (chat.tokens > 1100) await eventually(isIdle, 'it has read ahead', slow);
  }
});
