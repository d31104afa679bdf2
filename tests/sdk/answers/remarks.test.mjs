// Remarks on an answer, and the user's verdict on it.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { ask, cluster, eventually, gossipNode, run } from '../support/murmur.mjs';
import { scratch, script, startNode } from '../support/murmur.mjs';

const sum = 'What is 6 * 7?';
const says = (answer) => [{ answer }];
const traced = async (node, question, more = {}) =>
  (await node.client.chat.completions.create(ask(question, { murmur: { trace: true }, ...more })))
    .murmur;

async function judge(node, verdict, headers = {}) {
  const request = { method: 'POST', body: JSON.stringify(verdict), headers };
  const response = await fetch(`${node.url}/murmur/verdicts`, request);
  return { status: response.status, ...(await response.json()) };
}

test('an answer names the member that disagreed, and ask keeps that out of a pipe', async (t) => {
  // The vote cannot end before the wrong answer is there.
  const right = [{ answer: '42', ttft_ms: 300 }];
  const { a } = await cluster(t, { a: right, b: right, c: says('The answer is 41.') });
  const { kind, remarks } = await traced(a, sum);
  assert.equal(kind, 'number');
  assert.deepEqual(remarks.map(({ id }) => id), ['others_disagreed']);
  const { count, members, answers } = remarks[0].values;
  assert.deepEqual([count, members, answers[0].values], [1, 3, { node: 'c', answer: '41' }]);
  assert.deepEqual((await traced(a, 'Write a poem about rivers.')).remarks, []);

  const line = '(1 of 3 members answered differently: c said 41)\n';
  for (const [words, input] of [[['ask', '-'], sum], [['chat'], `${sum}\n`]]) {
    const { stdout, stderr } = await run([...words, '--node', a.url], { input });
    assert.deepEqual([stdout, stderr], ['42\n', line]);
  }
  const { stdout } = await run(['ask', '--node', a.url, '--json', '-'], { input: sum });
  assert.deepEqual(JSON.parse(stdout).remarks, remarks);
});

test('the best member is missed from when it stops until it is removed', async (t) => {
  const plain = { aggregates: false };
  const model = (name, rules) => ['--script', script(t, name, rules, plain)];
  const pi = await gossipNode(t, 'pi', ['up'], model('small-0.1b', says('Sand.')));
  const desk = await gossipNode(t, 'desk', ['join', pi.token], model('large-30b', says('Water.')));
  const isUp = async () => (await pi.health()).peers.up.includes('desk');
  await eventually(isUp, 'pi knows desk');
  const question = 'Write a poem about rivers.';
  assert.deepEqual((await traced(pi, question)).remarks, []);

  await desk.stop();
  await eventually(async () => !(await isUp()), 'desk has left');
  const [{ id, values }] = (await traced(pi, question)).remarks;
  assert.deepEqual([id, values], ['better_member_away', { node: 'desk', writer: 'pi' }]);
  assert.equal(await traced(pi, question, { model: 'local' }), undefined);
  const chat = await run(['chat', '--node', pi.url], { input: `${question}\n${question}\n` });
  assert.equal(chat.stderr, '(desk knows more, but is away, so pi answered)\n', 'only once');

  const removed = await run(['remove', '--node', pi.url, 'desk']);
  assert.equal(removed.code, 0, removed.stderr);
  assert.deepEqual((await traced(pi, question)).remarks, []);
});

test('a verdict can be given, changed and taken back, also in a chat', async (t) => {
  const { a } = await cluster(t, { a: says('42'), b: says('42') });
  const id = (await traced(a, sum)).run;
  for (const right of [true, false, null]) {
    assert.deepEqual(await judge(a, { run: id, right }), { status: 200, run: id, right });
  }
  const chat = await run(['chat', '--node', a.url], { input: `${sum}\n/wrong\n/right\n` });
  assert.deepEqual([chat.code, chat.stdout], [0, '42\n']);
  assert.match(chat.stderr, /answer was wrong\)\n.*answer was right\)\n$/);
});

test('a verdict that cannot count says why', async (t) => {
  const { a } = await cluster(t, { a: says('42') });
  const id = '0123456789abcdef';
  const unknown = await judge(a, { run: id, right: true });
  assert.deepEqual([unknown.status, unknown.error.code], [404, 'run_not_found']);
  for (const [verdict, param] of [
    [{ right: true }, 'run'],
    [{ run: 'abc', right: true }, 'run'],
    [{ run: 7, right: true }, 'run'],
    [{ run: id, right: 'yes' }, 'right'],
    [{ run: id, correct: true }, 'right'],
    [[], null],
  ]) {
    const { status, error } = await judge(a, verdict);
    assert.deepEqual([status, error.param], [400, param], JSON.stringify(verdict));
  }
  const chat = (input) => run(['chat', '--node', a.url], { input });
  assert.match((await chat('/right\n')).stderr, /there is no answer yet/);
  assert.match((await chat(`/plan local\n${sum}\n/right\n`)).stderr, /of the plan local/);
});

test('only who may ask may judge', async (t) => {
  const key = 'k'.repeat(24);
  const keys = join(scratch(t), 'keys');
  writeFileSync(keys, key, { mode: 0o600 });
  const access = ['--api-key-file', keys, '--allow-origin', 'https://app.example'];
  const node = await startNode(t, 'a', ['--script', script(t, 'm', says('42')), ...access]);
  const status = async (headers) =>
    (await judge(node, { run: '0123456789abcdef', right: true }, headers)).status;
  const known = { Authorization: `Bearer ${key}`, 'Content-Type': 'application/json' };
  assert.equal(await status({}), 401);
  assert.equal(await status({ ...known, Origin: 'https://other.example' }), 403);
  assert.equal(await status({ ...known, Origin: 'https://app.example' }), 404, 'it was heard');
});

test('an idle twin confirms or disputes a sum, and /settle lets them vote', async (t) => {
  const other = 'What is 9 * 8?';
  const rules = (answer) => [{ when: other, answer }, ...says('42')];
  const twin = (answer) => ['--script', script(t, 'm', rules(answer), { aggregates: false })];
  const a = await gossipNode(t, 'a', ['up'], twin('72'));
  await gossipNode(t, 'b', ['join', a.token], twin('71'));
  const isConfirmed = async () => (await traced(a, sum)).checks?.[0]?.id === 'second_agrees';
  await eventually(isConfirmed, 'the twin agrees');
  const input = `${other}\n/settle\n`;
  const isSettled = async () =>
    /got 7[12] instead.*\/settle.*answered differently/s.test(
      (await run(['chat', '--node', a.url], { input })).stderr,
    );
  await eventually(isSettled, 'the twin differs');
});
