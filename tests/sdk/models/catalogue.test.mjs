// Each architecture of the catalogue gets every gain, with the plain engine's text. The table in
// src/engine/families.h says what is excused.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { families } from '../support/families.mjs';
import { lender, logged, standing } from '../support/lending.mjs';
import { eventually, gossipNode, run, scratch } from '../support/murmur.mjs';
import { publishedModel, recitingModel } from '../support/published.mjs';

const table = (await run(['engine', '--architectures'])).stdout.trim().split('\n');
// Other processors round by the size of a step, so they take no guesses at temperature 0.
const skip = !readFileSync('/proc/cpuinfo', 'utf8').includes(' avx2') && 'it needs AVX2';
const engine = ['--threads', '1', '--gpu', 'off', '--no-exam', '--log-level', 'debug'];
const always = '--engine-arg=--always-together';
const cacheOfSplit = ['--engine-arg=--cache-type-k', '--engine-arg=f16'];
const fewLetters = { logit_bias: [...'abcdefgh'].map((it) => [it, 50]), frequency_penalty: 0.5 };
const tools = [{ type: 'function', function: { name: 'sky', parameters: { type: 'object' } } }];

const start = (t, name, first, flags, data) =>
  gossipNode(
    t,
    name,
    first ? ['join', first.token] : ['up'],
    [...engine, '--model', ...flags],
    data,
  );

async function post(node, path, body) {
  const headers = { 'Content-Type': 'application/json' };
  const reply = await fetch(node.url + path, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
  });
  assert.equal(reply.status, 200, await reply.clone().text());
  return reply.json();
}

let state = 1;
const letter = () => 'abcdefghijklmnopqrstuvwxyz'[(state = (state * 48271) % 2147483647) % 26];
const turn = (role, tokens) => ({ role, content: Array.from({ length: tokens }, letter).join('') });

async function answer(node, messages, more = {}) {
  const reply = await post(node, '/v1/chat/completions', {
    ...{
      model: node.splitModel ?? 'local', // which a split model refuses
      messages,
      max_tokens: 24,
      temperature: 0,
      logprobs: true,
      top_logprobs: 2,
    },
    ...fewLetters,
    ...{ chat_template_kwargs: { enable_thinking: false }, ...more },
  });
  const [{ logprobs, message }] = reply.choices;
  return {
    ...{ ...reply.timings, text: message.content.trim() },
    help: reply.murmur?.checks?.map((it) => it.text).join(' ') ?? '',
    odds: logprobs?.content.map((it) => Math.fround(it.logprob)),
  };
}

const helped = { model: 'murmur', murmur: { trace: true } };
const assertEqual = (a, b) => assert.deepEqual([a.text, a.odds], [b.text, b.odds]);

/**
 * Other steps of a prompt round differently, which may decide a tie between two tokens or experts.
 * So the plain engine scores the given text, and most tokens must agree.
 */
async function assertAlike({ text, odds }, plain, messages, more = {}) {
  const expected = await answer(plain, messages, { ...more, grammar: `root ::= "${text}"` });
  const close = odds.filter((it, i) => Math.abs(it - expected.odds[i]) < 0.04);
  assert.ok(close.length > 12, `${odds} are not ${expected.odds}`);
}

/** An agent's chat, whose turns come back changed. */
async function keepsItsCache(node, plain, { editsEarlyTurn = true } = {}) {
  const messages = [turn('system', 300), turn('user', 100), turn('user', 100)];
  const withTools = { tools, logprobs: undefined, top_logprobs: undefined, max_tokens: 4 };
  let before = [];
  const send = async (what) => {
    const body = { messages, tools, chat_template_kwargs: { enable_thinking: false } };
    const { prompt } = await post(node, '/apply-template', body);
    const { tokens } = await post(node, '/tokenize', { content: prompt });
    const same = tokens.findIndex((it, i) => it !== before[i]);
    const { cache_n: cached } = await answer(node, messages, withTools);
    assert.ok(cached >= same - 512, `${what}: ${cached} of ${same} unchanged tokens were cached`);
    before = tokens;
    return tokens.length - cached;
  };
  await send('the question');
  for (const id of ['call00001', 'call00002', 'call00003', 'call00004', 'call00005']) {
    const call = { id, type: 'function', function: { name: 'sky', arguments: '{}' } };
    messages.push({ role: 'assistant', content: '', reasoning_content: 'Hm.', tool_calls: [call] });
    messages.push({ ...turn('tool', 120), tool_call_id: id });
    await send('a result');
  }
  messages.push(turn('system', 20));
  assert.ok((await send('a late system message')) < 512);
  for (const it of messages) delete it.reasoning_content;
  messages.push(turn('assistant', 20), turn('user', 20));
  if (editsEarlyTurn) await answer(node, [turn('user', 20)]); // as for a title
  await send('the next question');
  if (!editsEarlyTurn) return;
  messages[8].content = '[cut]';
  await send('a shortened result');
  const unbound = { tools, tool_choice: 'none' };
  await assertAlike(await answer(node, messages, unbound), plain, messages, unbound);
}

async function guessesWithItsHead(t, architecture) {
  const { model, head } = recitingModel(t, architecture);
  const data = scratch(t);
  mkdirSync(join(data, 'models'));
  if (head) copyFileSync(head, join(data, 'models', 'mtp-gemma.gguf'));
  const flags = [model, always, '--engine-arg=--no-text-guesses', '--slots', '2'];
  const node = await start(t, 'solo', null, flags, data);
  const more = { logit_bias: {}, grammar: 'root ::= "a" [a-z]{9} "a" [a-z]{99}', max_tokens: 90 };
  for (const tokens of [700, 10]) {
    const it = await answer(node, [turn('user', tokens)], more);
    assert.equal(it.text, `abcdefghij${'abcdefghijklmnopqrstuvwxyz'.repeat(3)}ab`);
    const { draft_n: drafted, draft_n_accepted: hits } = it;
    assert.ok(hits > 60 && hits < drafted, `${hits} of ${drafted}`);
    await post(node, '/v1/embeddings', { model: 'local', input: 'in between' });
  }
}

test('the table and the made-up models have the same architectures', () => {
  assert.deepEqual(table.map((it) => it.split(' ')[0]).sort(), Object.keys(families).sort());
});

for (const [architecture, ...traits] of table.map((it) => it.split(' '))) {
  test(architecture, async (t) => {
    const model = publishedModel(t, architecture);
    const desk = await start(t, 'desk', null, [model, always]);
    const [plain, pi] = await Promise.all([
      start(t, 'plain', null, [model, '--guesser', 'off']),
      start(t, 'pi', desk, [publishedModel(t, architecture, { isSmall: true })]),
    ]);
    const members = async () => (await (await fetch(`${desk.url}/murmur/peers`)).json()).members;
    // Members read together by the hash of the whole file, which may be announced after the model.
    const isKnown = (name) => (it) => it.name === name && it.model && it.weights_hash;
    const knows = (name) => eventually(async () => (await members()).some(isKnown(name)), name);

    await t.test('its small relative guesses at temperature 0', { skip }, async () => {
      await knows('pi');
      const messages = [turn('user', 700)];
      const first = await answer(desk, messages, { ...helped, max_tokens: 60 });
      assert.match(first.help, /pi saved time by guessing/);
      assertEqual(first, await answer(plain, messages, { max_tokens: 60 }));
      messages.push(turn('assistant', 10), turn('user', 10));
      assertEqual(await answer(desk, messages, helped), await answer(plain, messages));
      const [, again] = await logged(pi, /tokens to read.*guessing: (\d+) tokens to read/s, 20_000);
      assert.ok(again < 512, `the guesser read ${again} tokens`);
    });

    await t.test('it keeps its cache over thoughts and tools', () => keepsItsCache(desk, plain));

    const readsAlone = architecture === 'lfm3' && 'LFM3 reads alone';
    await t.test('it reads together', { skip: readsAlone }, async () => {
      await start(t, 'attic', desk, [model]);
      await knows('attic');
      const messages = [turn('user', 700)];
      let together = await answer(desk, messages, helped);
      // On a busy machine a new member may not help at once, and the writer goes on alone.
      for (let i = 0; i < 4 && !together.help.includes('helped to read'); ++i) {
        messages[0].content = `${'wxyz'[i]}${messages[0].content}`;
        together = await answer(desk, messages, helped);
      }
      assert.match(together.help || desk.log.join('').slice(-3000), /helped to read/);
      await assertAlike(together, plain, messages);
    });

    await t.test('it splits', async () => {
      const memory = `${Math.round((statSync(model).size / 2 + 57e6) / 2 ** 20)}M`;
      const head = await start(t, 'head', null, [
        model,
        always,
        '--ctx',
        '4096',
        '--memory',
        memory,
      ]);
      await lender(t, 'cellar', head, '100M');
      assert.ok((await standing(head)).cellar > 0);
      head.splitModel = (await head.health()).model;
      const messages = [turn('user', 200)];
      const split = await answer(head, messages);
      const whole = traits.includes('byte-cache')
        ? await start(t, 'whole', null, [model, '--guesser', 'off', ...cacheOfSplit])
        : plain;
      await assertAlike(split, whole, messages); // a split reads in shorter steps
      const oneStep = { prompt: 'abcabcabc', n_predict: 24, n_probs: 1, temperature: 0 };
      const [ours, theirs] = await Promise.all(
        [head, whole].map((it) =>
          post(it, '/completion', { ...oneStep, ...fewLetters, cache_prompt: false }),
        ),
      );
      assert.equal(ours.completion_probabilities.length, 24);
      assert.deepEqual(ours.completion_probabilities, theirs.completion_probabilities);
      assert.equal(split.draft_n > 0, !skip && !traits.includes('large-state'));
      if (traits.includes('recurrent')) await keepsItsCache(head, null, { editsEarlyTurn: false });
    });

    if (traits.includes('mtp')) {
      await t.test('its own head guesses', { skip }, (own) =>
        guessesWithItsHead(own, architecture),
      );
    }
  });
}

test('a long answer that comes back changed is read only from the change', async (t) => {
  const node = await start(t, 'desk', null, [publishedModel(t, 'qwen35'), always]);
  const complete = (prompt, more) =>
    post(node, '/completion', { prompt, temperature: 0, ...fewLetters, ...more });
  const { content } = await complete('Tell a story.', { n_predict: 1100 });
  const changed = `Tell a story.${content.slice(0, 1020)}!`;
  const next = { n_predict: 1, n_probs: 1, frequency_penalty: 0 };
  const cached = await complete(changed, next);
  const fresh = await complete(changed, { ...next, cache_prompt: false });
  assert.ok(cached.timings.cache_n >= 1024, JSON.stringify(cached.timings));
  const [a, b] = [cached, fresh].map((it) => it.completion_probabilities[0].logprob);
  assert.ok(Math.abs(a - b) < 0.05, `${a} is not ${b}`);
});
