// The engines of two releases work on one answer, whichever of them writes it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { familyModel } from '../sdk/support/families.mjs';
import { Hub } from '../sdk/support/hub.mjs';
import { bigModel, headFlags, standing } from '../sdk/support/lending.mjs';
import { ask, binary, eventually, instead, memberNode, run } from '../sdk/support/murmur.mjs';
import { onLoopback } from '../sdk/support/opening.mjs';
import { programOf } from './releases.mjs';

const engine = ['--threads', '1', '--gpu', 'off', '--engine-arg=--always-together'];

async function pair(t, [writer, helper], own, others) {
  const start = (name, program, verb, flags) =>
    memberNode(t, name, verb, [...onLoopback, ...flags], { under: instead(program) });
  const desk = await start('desk', writer, ['up'], own);
  await start('attic', helper, ['join', desk.token], others);
  return desk;
}

async function answer(node, text, more) {
  const shown = { logprobs: true, top_logprobs: 1, murmur: { trace: true } };
  const reply = await node.client.chat.completions.create(ask(text, { ...shown, ...more }));
  const odds = reply.choices[0].logprobs.content.map((it) => it.logprob);
  return { odds, checks: JSON.stringify(reply.murmur?.checks), text: reply.choices[0].message };
}

/** Asks until gossip has told the node of its helper. */
async function helped(node, text, more, how) {
  let reply;
  const isHelped = async () => how.test((reply = await answer(node, text, more)).checks);
  await eventually(isHelped, `${how}`, 60_000);
  return reply;
}

function assertAlike(a, b, margin) {
  assert.deepEqual(a.text, b.text);
  const distance = Math.max(...a.odds.map((it, i) => Math.abs(it - b.odds[i])));
  assert.ok(distance < margin, `${a.odds} are not ${b.odds}`);
}

const alone = { model: 'local', murmur: undefined, cache_prompt: false };
const fixed = { max_tokens: 6, grammar: 'root ::= "abcdefg"', temperature: 0 };
const roles = ['c13eabf5', '50c2586a'].flatMap((release) => {
  const old = () => programOf(`${release}-engine`);
  return [
    [`${release} helps this build`, () => [binary, old()]],
    [`it helps ${release}`, () => [old(), binary]],
  ];
});

for (const [who, programs] of roles) {
  test(`${who} to write, and to read`, async (t) => {
    const model = familyModel(t, 'llama', {}, { isDeep: true });
    const flags = ['--model', model, '--ctx', '4096', ...engine];
    const desk = await pair(t, programs(), flags, [...flags, '--guesser', model]);
    const free = { max_tokens: 60, temperature: 0.5, seed: 7, top_k: 2 };
    free.grammar = 'root ::= [ -~]+ "\\U0010FFFD"';
    const guessed = await helped(desk, 'Erzähle etwas.', free, /attic saved time by guessing/);
    assertAlike(guessed, await answer(desk, 'Erzähle etwas.', { ...free, ...alone }), 0.015);

    const long = Array.from({ length: 200 }, (_, i) => (i * 7919) % 997).join(' ');
    const read = await helped(desk, long, { ...fixed, cache_prompt: false }, /helped to read/);
    assertAlike(read, await answer(desk, long, { ...fixed, ...alone }), 0.015);
  });

  test(`${who} with its memory`, async (t) => {
    const model = bigModel(t);
    const desk = await pair(t, programs(), headFlags(model), ['--lend', '200M', '--threads', '1']);
    assert.ok((await standing(desk)).attic > 0);
    const whole = await memberNode(t, 'pc', ['up'], [...onLoopback, '--model', model, ...engine]);
    const text = 'Grüße aus dem Dachboden. '.repeat(12); // several steps, which overlap
    const more = { ...fixed, ...alone };
    assertAlike(await answer(desk, text, more), await answer(whole, text, more), 0.1);
  });
}

test('50c2586a follows orders, also one with a model that it does not know', async (t) => {
  const bytes = readFileSync(familyModel(t, 'llama'));
  const [small, older, newer] = ['smollm2-360m-instruct', 'qwen2.5-0.5b-instruct', 'minicpm5-2b'];
  const hub = await Hub.start(t, {
    'HuggingFaceTB/SmolLM2-360M-Instruct-GGUF': { [`${small}-q8_0.gguf`]: bytes },
    'Qwen/Qwen2.5-0.5B-Instruct-GGUF': { [`${older}-q4_k_m.gguf`]: bytes },
    'openbmb/MiniCPM5-2B-GGUF': { [`${newer}-q4_k_m.gguf`]: bytes },
  });
  Object.assign(process.env, { HF_ENDPOINT: hub.url, NO_PROXY: '*', no_proxy: '*' });
  const start = (name, program, verb, catalogue, model) => {
    process.env.MURMUR_CATALOGUE = catalogue;
    const flags = [...onLoopback, '--threads', '1', '--model', model];
    return memberNode(t, name, verb, flags, { under: instead(program) });
  };
  const get = async (node, path) => (await fetch(node.url + path)).json();
  const runs = (node, model) =>
    eventually(async () => (await get(node, '/health')).model?.startsWith(model), model, 120_000);
  const attic = await start('attic', programOf('50c2586a-engine'), ['up'], small, 'auto');
  await runs(attic, small);
  const desk = await start(
    'desk',
    binary,
    ['join', attic.token],
    'smollm2-360m,qwen2.5-0.5b,minicpm5',
    'auto',
  );
  await runs(desk, small);

  assert.equal((await run(['arrange', '--url', desk.url, older])).code, 0);
  await runs(attic, older);
  assert.equal((await run(['arrange', '--url', desk.url, newer])).code, 0);
  await runs(desk, newer);
  assert.equal((await get(attic, '/murmur/arrangements')).chosen.model, newer);

  assert.equal((await run(['arrange', '--url', desk.url, 'cancel'])).code, 0);
  const { progress } = await get(attic, '/murmur/arrangements');
  assert.deepEqual(
    progress.map((it) => it.device),
    ['desk'],
  );
  await runs(attic, older);
});
