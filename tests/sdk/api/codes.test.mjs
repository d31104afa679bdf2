// Reasons, notes and errors come with codes and values, across peers and child processes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { ask, cluster, freePort, script, startNode } from '../support/murmur.mjs';
import { currentDocs, docsPath, wordings } from '../wordings.mjs';

/** Makes the English text of a value from the table alone, as a translation would. */
function english(value, name) {
  if (Array.isArray(value)) {
    return value.map((it) => english(it)).join(/^(outcomes|answers)$/.test(name) ? '; ' : ', ');
  }
  if (typeof value !== 'object') return String(value);
  return wordings.get(value.id).replace(/\{(\w+)\}/g, (_, it) => english(value.values[it], it));
}

/** Checks the twin of a text, and returns all codes in it. */
function codesOf(owner, name) {
  const coded = owner[`${name}_coded`];
  assert.deepEqual([coded].flat().map(english), [owner[name]].flat());
  return [...JSON.stringify(coded).matchAll(/"id":"(\w+)"/g)].map(([, code]) => code);
}

async function post(node, path, body) {
  return (await fetch(node.url + path, { method: 'POST', body })).json();
}
const chat = (node, question, more) =>
  post(node, '/v1/chat/completions', JSON.stringify(ask(question, more)));

test('the docs list every code', () => {
  assert.equal(readFileSync(docsPath, 'utf8'), currentDocs(), 'run node tests/sdk/wordings.mjs');
});

test('a trace has the codes of its reason and of a failed proposal', async (t) => {
  const gone = ['--peer', `c=http://127.0.0.1:${await freePort()}`];
  const { a } = await cluster(t, { a: [{ answer: '42' }], b: [{ answer: '42' }] }, gone);
  const { murmur } = await chat(a, 'What is 6 * 7?', { murmur: { trace: true } });
  assert.deepEqual(codesOf(murmur, 'reason'), ['answers_agree']);
  assert.deepEqual(murmur.reason_coded.values, { agree: 2, answers: 2 });
  const failed = murmur.layers[0].proposals.find(({ node }) => node === 'c');
  assert.ok(codesOf(failed, 'detail').includes('cannot_connect'));
});

test("the code of a peer's failure reaches the client, also in a stream", async (t) => {
  const { a } = await cluster(t, { a: [{ answer: ' ' }], b: [{ answer: 'x', crash: true }] });
  const body = JSON.stringify(ask('Why?', { stream: true, murmur: { trace: 'stream' } }));
  const response = await fetch(`${a.url}/v1/chat/completions`, { method: 'POST', body });
  const { error } = JSON.parse((await response.text()).match(/^data: (\{"error".*)$/m)[1]);
  const codes = codesOf(error, 'message');
  for (const code of ['no_usable_proposal', 'outcome_empty', 'engine_restarts']) {
    assert.ok(codes.includes(code), `${code} is not among ${codes}`);
  }
});

test('a refused file and a gap in a file have codes, and names stay values', async (t) => {
  const node = await startNode(t, 'a', ['--script', script(t, 'm', [{ answer: 'x' }])]);
  const upload = (name, bytes) =>
    post(node, `/murmur/documents?name=${encodeURIComponent(name)}`, bytes);
  const { error } = await upload('{cause} 图.png', Buffer.from('\x89PNG\0\0\0', 'latin1'));
  assert.deepEqual(codesOf(error, 'message'), ['file_refused', 'file_picture']);
  assert.equal(error.message_coded.values.file, '{cause} 图.png');
  const damaged = Buffer.concat([Buffer.from('Grüße aus Köln\n'.repeat(40)), Buffer.of(255, 10)]);
  assert.deepEqual(codesOf(await upload('a.txt', damaged), 'notes'), ['characters_damaged']);
});

test('errors for people have codes; one for programs has only its general code', async (t) => {
  const node = await startNode(t, 'a', ['--script', script(t, 'm', [{ answer: 'x' }])]);
  const admitted = await fetch(`${node.url}/murmur/admit`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: '{"digits": "123456"}',
  });
  assert.deepEqual(codesOf((await admitted.json()).error, 'message'), ['not_in_cluster']);
  const { error } = await chat(node, 'Hi', { temperature: 'warm' });
  assert.deepEqual(Object.keys(error), ['message', 'type', 'param', 'code']);
});
