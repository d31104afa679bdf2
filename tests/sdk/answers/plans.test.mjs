// The plans self-moa and self-moa-seq, and moa with the strongest aggregator, with real nodes.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { open, put, skip } from '../support/browser.mjs';
import {
  ask,
  eventually,
  gossipNode,
  run,
  scratch,
  script,
  startNode,
} from '../support/murmur.mjs';
import { startTwoModels } from '../support/two_models.mjs';

/** Starts a node for each name and model. Resolves with the first one, and with their engine. */
async function household(t, models, flags = [], beforeDraft) {
  const engine = await startTwoModels(t, beforeDraft);
  const [[first, firstModel], ...others] = Object.entries(models);
  const desk = await gossipNode(t, first, ['up'], [...engine.flagsFor(firstModel), ...flags]);
  for (const [name, model] of others) {
    await gossipNode(t, name, ['join', desk.token], [...engine.flagsFor(model), '--slots', '2']);
  }
  const knowsModels = async () => {
    const { members } = await (await fetch(`${desk.url}/murmur/peers`)).json();
    return members.filter((it) => it.parameters > 0).length === others.length + 1;
  };
  await eventually(knowsModels, 'the first node knows the models of the others');
  return { desk, engine };
}
const two = { desk: 'small-1b', attic: 'large-70b' };
const four = { desk: 'small-1b', attic: 'large-70b', pi: 'small-1b', cellar: 'large-70b' };
const question = 'Explain why rivers bend.';

async function post(node, path, body) {
  const response = await fetch(node.url + path, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  });
  return { status: response.status, body: await response.json() };
}

/** Resolves with the answer's text and its trace. */
async function answerOf(node, model, options = {}) {
  const request = ask(question, { model, murmur: { trace: true, ...options } });
  const { status, body } = await post(node, '/v1/chat/completions', request);
  assert.equal(status, 200, JSON.stringify(body));
  return { text: body.choices[0].message.content, trace: body.murmur };
}

const proposalsOf = (trace) => trace.layers.flatMap(({ proposals }) => proposals);
const written = (trace) => proposalsOf(trace).filter(({ outcome }) => outcome === 'done');
const distinct = (items, key) => [...new Set(items.map((it) => it[key]))].sort();

test('self-moa spreads its samples over the members with the best model', async (t) => {
  // If drafts took no time, the member that connects first would repeat the other's and win. Each
  // has two slots, so three drafts at once are on both. Later ones, which may be repeats, are slow.
  let asked = 0;
  const { desk } = await household(t, four, [], (number) => {
    asked = number;
    return number > 3 ? setTimeout(500) : eventually(() => asked >= 3, 'three drafts at once');
  });
  const { text, trace } = await answerOf(desk, 'murmur:self-moa', { samples: 5 });
  assert.equal(text, 'large-70b joined 5.');
  assert.deepEqual(distinct(written(trace), 'node'), ['attic', 'cellar']);
  assert.equal(distinct(written(trace), 'text').length, 5);
  assert.deepEqual(trace.aggregations, [trace.aggregation]);
  assert.deepEqual([trace.aggregation.model, trace.aggregation.own], ['large-70b', false]);
  const all = [...proposalsOf(trace), trace.aggregation];
  assert.ok(trace.aggregation.bytes_sent > 0);
  assert.equal(trace.bytes_sent, all.map((it) => it.bytes_sent).reduce((a, b) => a + b));
});

test('self-moa finds the best model among named peers', async (t) => {
  const engine = await startTwoModels(t);
  const attic = await startNode(t, 'attic', engine.flagsFor('large-70b'));
  const desk = await startNode(t, 'desk', [...engine.flagsFor('small-1b'), '--peer', attic.url]);
  assert.match((await answerOf(desk, 'murmur:self-moa')).text, /^large-70b joined/);
});

test('self-moa-seq reads every sample once, a few at a time', async (t) => {
  const { desk, engine } = await household(t, two);
  const { trace } = await answerOf(desk, 'murmur:self-moa-seq', { samples: 10 });
  assert.deepEqual(
    engine.joined.map((texts) => texts.length),
    [4, 4, 4],
  );
  const drafts = engine.joined.flat().filter((text) => text.startsWith('Draft'));
  assert.deepEqual(drafts.sort(), distinct(written(trace), 'text'));
  assert.deepEqual(
    trace.aggregations.map(({ node }) => node),
    ['attic', 'attic', 'attic'],
  );
});

test('a long run says how many generations its trace leaves out', async (t) => {
  const { desk, engine } = await household(t, two);
  const flags = ['--node', desk.url, '--plan', 'self-moa-seq', '--samples', '250', '--json'];
  const { code, stdout, stderr } = await run(['ask', ...flags, question]);
  assert.equal(code, 0, stderr);
  const { answer, proposals, aggregations, aggregation, omitted } = JSON.parse(stdout);
  assert.ok(omitted > 0);
  assert.equal(proposals.length + aggregations.length + omitted, 250 + engine.joined.length);
  assert.deepEqual([aggregation.node, aggregation.text], ['attic', answer]);
});

test('moa lets the strongest member join the proposals, if it is asked to', async (t) => {
  const { desk } = await household(t, four);
  assert.equal((await answerOf(desk, 'murmur:moa')).text, 'small-1b joined 4.');
  const { text, trace } = await answerOf(desk, 'murmur:moa', { aggregator: 'strongest' });
  assert.equal(text, 'large-70b joined 4.');
  assert.equal(trace.aggregation.own, false);
});

test("a node's flags are the defaults of the plans that take them", async (t) => {
  const flags = ['--plan', 'self-moa', '--samples', '3', '--aggregator', 'strongest'];
  const { desk } = await household(t, two, flags);
  assert.equal((await answerOf(desk, 'murmur')).text, 'large-70b joined 3.');
  assert.equal((await answerOf(desk, 'murmur:moa')).text, 'large-70b joined 2.');
  const own = await answerOf(desk, 'murmur:moa', { aggregator: 'own' });
  assert.equal(own.text, 'small-1b joined 2.');
  assert.equal((await answerOf(desk, 'murmur:auto')).trace.path, 'strongest');
});

test('every API takes the options, and refuses those that the plan would ignore', async (t) => {
  const { desk } = await household(t, two);
  const messages = [{ role: 'user', content: question }];
  const bodies = {
    '/v1/chat/completions': { messages },
    '/v1/responses': { input: question },
    '/v1/messages': { messages, max_tokens: 50 },
    '/api/chat': { messages, stream: false },
    '/api/generate': { prompt: question, stream: false },
  };
  for (const [path, body] of Object.entries(bodies)) {
    const murmur = { samples: 3, read_ahead: false };
    const taken = await post(desk, path, { ...body, model: 'murmur:self-moa', murmur });
    assert.match(JSON.stringify(taken.body), /large-70b joined 3\./, path);
    const refused = await post(desk, path, { ...body, model: 'murmur:moa', murmur });
    assert.equal(refused.status, 400, path);
    assert.match(JSON.stringify(refused.body), /murmur\.samples: has no effect with the plan moa/);
  }
});

test('ask shows each sample and each synthesis', async (t) => {
  const { desk } = await household(t, two);
  const flags = ['--node', desk.url, '--plan', 'self-moa-seq', '--samples', '5', '--trace'];
  const { code, stdout, stderr } = await run(['ask', ...flags, question]);
  assert.deepEqual([code, stdout], [0, 'large-70b joined 2.\n'], stderr);
  assert.equal(stderr.match(/^attic .* propose /gm).length, 5);
  assert.equal(stderr.match(/^attic .* aggregate /gm).length, 2);
});

test('chat keeps only the settings that its plan takes', async (t) => {
  const { desk } = await household(t, two);
  const input = [
    ...['/plan moa', '/fan-out 1', '/samples 2', '/aggregator strongest', question],
    ...['/plan self-moa', '/samples 3', question, ''],
  ].join('\n');
  const { stdout, stderr } = await run(['chat', '--node', desk.url], { input });
  assert.match(stdout, /^large-70b joined 2\.\s+large-70b joined 3\.\s+$/);
  assert.match(stderr, /\/samples has no effect with the plan moa/);
  assert.match(stderr, /\(aggregator: unset, .*\n\(fan-out: unset, /);
});

test('eval compares the variants of the plans, and finds them again in its folder', async (t) => {
  const folder = scratch(t);
  const dataset = join(folder, 'questions.jsonl');
  writeFileSync(dataset, '{"question": "What is 6 times 7?", "answer": "42"}\n');
  const model = script(t, 'sums', [{ answer: '42' }], { aggregates: false });
  const out = join(folder, 'out');
  const evaluate = async (...flags) => {
    const common = ['--dataset', dataset, '--script', model, '--nodes', '2', '--out', out];
    const { code, stdout, stderr } = await run(['eval', ...common, '--json', ...flags]);
    assert.equal(code, 0, stderr);
    return JSON.parse(stdout);
  };
  const flags = ['--plan', 'moa,self-moa', '--sweep', 'M=1,k=1', '--samples', '2,5'];
  const first = await evaluate(...flags, '--aggregator', 'own,strongest');
  assert.deepEqual(
    first.configs.map((it) => [it.plan, it.aggregator, it.samples, it.texts, it.accuracy]),
    [
      ['moa', 'own', 0, 3, 1],
      ['moa', 'strongest', 0, 3, 1],
      ['self-moa', 'own', 2, 3, 1],
      ['self-moa', 'own', 5, 6, 1],
    ],
  );
  assert.deepEqual(distinct(first.configs, 'missing_proposals'), [0]);
  const trials = readFileSync(join(out, 'trials.jsonl'), 'utf8');
  const second = await evaluate('--plan', 'self-moa', '--samples', '5');
  assert.equal(readFileSync(join(out, 'trials.jsonl'), 'utf8'), trials);
  const others = ['moa M=1,k=1', 'moa M=1,k=1,strongest', 'self-moa samples=2'];
  assert.deepEqual(second.also_recorded, others);
});

test('the page shows the samples of one device, and who joined them', { skip }, async (t) => {
  const { desk } = await household(t, two);
  const page = await open(t, desk);
  await page.getByText('More settings').click();
  await page.getByRole('radio', { name: 'One model, several drafts' }).check();
  await page.getByRole('spinbutton', { name: 'Number of drafts' }).fill('3');
  await put(page, question);
  await page.getByText(/attic made this from 3 proposals/).click();
  await page.getByRole('region', { name: 'What attic, draft 3 proposed' }).waitFor();
  await page.getByRole('radio', { name: 'As in the paper' }).check();
  await page.getByRole('checkbox', { name: /strongest device/ }).check();
  await put(page, question);
  await page.getByText(/attic made this from 2 proposals/).waitFor();
  await page.getByRole('radio', { name: 'Pick one of the proposals' }).check();
  const sent = page.waitForRequest('**/v1/chat/completions');
  await put(page, question);
  assert.equal((await sent).postDataJSON().model, 'murmur:select');
  assert.deepEqual(page.complaints, []);
});
