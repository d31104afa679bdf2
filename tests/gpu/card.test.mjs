// A card takes part in everything.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { logged, standing } from '../sdk/support/lending.mjs';
import * as murmur from '../sdk/support/murmur.mjs';
import { onLoopback } from '../sdk/support/opening.mjs';
import { publishedModel } from '../sdk/support/published.mjs';
import { lavapipe, fewShaders } from './lavapipe.mjs';

Object.assign(process.env, lavapipe);
const { ask, eventually, gossipNode, run, scratch } = murmur;
const engine = ['--ctx', '256', '--threads', '1', ...fewShaders];
const flags = (model, gpu) => ['--model', model, '--gpu', gpu, ...engine];
const get = async (node, path) => (await fetch(node.url + path)).json();

async function odds(node) {
  const fixed = { grammar: 'root ::= "abcdefg"', max_tokens: 6, logprobs: true, top_logprobs: 1 };
  fixed.chat_template_kwargs = { enable_thinking: false };
  fixed.model = (await get(node, '/health')).model; // a split model refuses 'local'
  const reply = await node.client.chat.completions.create(ask('Grüße', fixed));
  return reply.choices[0].logprobs.content.map((it) => it.logprob);
}

async function shares(node) {
  const { models } = await get(node, '/api/ps');
  return Object.fromEntries(models.map((it) => [it.name.split(':')[0], it.size_vram / it.size]));
}

test('the doctor names a slow card, and a node leaves it alone', async (t) => {
  // This comes first, because it has no time limit, and the driver keeps what it has compiled.
  assert.match((await run(['engine', '--measure-gpu'])).stdout, /^0\.\d\d llvmpipe[^\n]*\n$/);
  const { stdout } = await run(['doctor']);
  assert.match(stdout, /GPU: llvmpipe.* GB for models, is 0\.\d times as fast.*not used/);
  const node = await gossipNode(t, 'desk', ['up'], flags(murmur.tinyModel(1), 'auto'));
  assert.deepEqual(await shares(node), { 'tiny-1': 0 });
});

const splits = {
  llama: ['7M', '47M', /[12] of its own layers on the GPU;/],
  qwen3moe: ['6.5M', '49M', /on the GPU, \d without their experts/],
};
for (const [architecture, [card, memory, plan]] of Object.entries(splits)) {
  test(`${architecture} on a card, the processor and a lender is as on one device`, async (t) => {
    const model = publishedModel(t, architecture);
    const limits = ['--gpu-memory', card, '--memory', memory];
    const head = await gossipNode(t, 'head', ['up'], [...flags(model, 'on'), ...limits]);
    const lends = [...onLoopback, '--lend', '32M', '--threads', '1', '--gpu', 'off'];
    await murmur.memberNode(t, 'attic', ['join', head.token], lends);
    const layers = await standing(head);
    const [line] = await logged(head, /plan: .*/);
    t.diagnostic(line);
    assert.match(line, plan);
    assert.ok(layers.attic > 0);
    const [share] = Object.values(await shares(head));
    assert.ok(share > 0 && share < 0.6, `${share}`);
    const plain = await odds(await gossipNode(t, 'plain', ['up'], flags(model, 'off')));
    const distance = Math.max(...(await odds(head)).map((it, i) => Math.abs(it - plain[i])));
    assert.ok(distance > 0 && distance < 0.25, `${distance}`);
  });
}

test('a member announces its card, and guesses with it', async (t) => {
  const writer = ['--model', publishedModel(t, 'llama'), '--gpu', 'off', '--threads', '1'];
  const desk = await gossipNode(t, 'desk', ['up'], [...writer, '--engine-arg=--always-together']);
  const small = flags(publishedModel(t, 'llama', { isSmall: true }), 'on');
  small.push('--engine-arg=--ubatch-size', '--engine-arg=64'); // tiny steps switch guessing off
  await gossipNode(t, 'pc', ['join', desk.token], [...small, '--gpu-memory', '500M']);
  const pc = async () => (await get(desk, '/murmur/peers')).members.find((it) => it.name === 'pc');
  await eventually(async () => (await pc())?.gpu, 'its model is on the GPU', 120_000);
  assert.equal((await pc()).gpu_bytes, 500e6);
  assert.ok((await pc()).gpu_bytes_per_s > 0);
  const more = { max_tokens: 24, temperature: 0.01, murmur: { trace: true } };
  let asked = 0;
  // The driver compiles its programs during the first answers.
  const isHelped = async () => {
    more.logit_bias = [['abcdefgh'[asked++ % 8], 50]]; // a random guesser has few favourites
    const reply = await desk.client.chat.completions.create(ask('Erzähle etwas.', more));
    return /pc saved time by guessing/.test(JSON.stringify(reply.murmur.checks));
  };
  await eventually(isHelped, 'its guesses are taken', 300_000);
});

test('models that do not fit the card together take turns on it', async (t) => {
  const data = scratch(t);
  mkdirSync(join(data, 'models'));
  copyFileSync(murmur.tinyModel(2), join(data, 'models', 'other.gguf'));
  const own = [...flags(murmur.tinyModel(1), 'on'), '--gpu-memory', '60M'];
  const node = await gossipNode(t, 'pc', ['up'], own, data);
  await eventually(async () => (await shares(node))['tiny-1'] === 1, 'it is on the card', 60_000);
  await node.client.chat.completions.create(ask('Hi', { model: 'other', max_tokens: 2 }));
  assert.deepEqual(await shares(node), { other: 1 });
});
