// Floods, bursts and a drain that runs out, with real nodes. A job that hangs keeps the only slot,
// so each test decides when the next job starts.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import test from 'node:test';
import { ask, eventually, gossipNode, scratch, script, startNode } from '../support/murmur.mjs';

const rules = [{ when: 'hold', answer: 'so far ', hang: true }, { answer: 'done' }];
const holding = (t) => ['--script', script(t, 'holder', rules)];
const local = (content, more) => ask(content, { model: 'local', ...more });
const jobs = async (node, headers) => {
  const { queue } = await (await fetch(`${node.url}/health`, { headers })).json();
  return queue.running + queue.waiting;
};
const hasJobs = (node, count, headers) =>
  eventually(async () => (await jobs(node, headers)) === count, `${node.name} has ${count} jobs`);

function post(node, body, { path = '/v1/chat/completions', headers } = {}) {
  return fetch(`${node.url}${path}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify(body),
  });
}

/** Sends requests that stay open. Returns a function that hangs up on them. */
function leaveOpen(node, count, body, headers) {
  const options = { method: 'POST', headers, agent: false };
  const open = Array.from({ length: count }, () =>
    request(`${node.url}/v1/chat/completions`, options)
      .on('error', () => {})
      .end(JSON.stringify(body)),
  );
  return () => open.forEach((each) => each.destroy());
}

/** Sends requests to `node` until `worker` has 64 jobs of them, and they have just had a turn. */
async function floodOf(node, worker, body, headers) {
  const ends = [];
  for (const [count, total] of [[1, 1], [1, 2], [62, 64]]) {
    ends.push(leaveOpen(node, count, body, headers));
    await hasJobs(worker, total, headers);
  }
  const [endFirst, endRunning, endMost] = ends;
  endFirst();
  await hasJobs(worker, 63, headers);
  const endLast = leaveOpen(node, 1, body, headers);
  await hasJobs(worker, 64, headers);
  return { endRunning, endFlood: () => [endMost, endLast].forEach((end) => end()) };
}

test('beside a flood, a user with another key gets in and is next', async (t) => {
  const keys = ['the-key-of-the-flood', 'the-key-of-the-other'];
  const file = join(scratch(t), 'keys');
  writeFileSync(file, keys.join('\n'), { mode: 0o600 });
  const [flood, polite] = keys.map((key) => ({ 'x-api-key': key, 'user-agent': 'test' }));
  const node = await startNode(t, 'shared', [...holding(t), '--api-key-file', file]);
  const { endRunning, endFlood } = await floodOf(node, node, local('hold'), flood);
  const refused = await post(node, local('more'), { headers: flood });
  assert.equal(refused.status, 429);
  assert.ok(Number(refused.headers.get('retry-after')) >= 1);

  const pending = post(node, local('hello'), { headers: polite });
  await hasJobs(node, 65, flood);
  endRunning();
  assert.equal((await (await pending).json()).choices[0].message.content, 'done');
  endFlood();
});

test("at a flooded neighbour, its own user and another user's run go first", async (t) => {
  const quick = ['--script', script(t, 'quick', [{ answer: 'from a' }])];
  const a = await gossipNode(t, 'a', ['up'], quick);
  const b = await gossipNode(t, 'b', ['join', a.token], holding(t));
  await eventually(async () => (await a.health()).peers.up.length === 1, 'a knows b');
  const murmur = { trace: true, wait_for_all: true };
  const run = (content) => ask(content, { model: 'murmur:select', murmur });
  const flood = { 'user-agent': 'flood' };
  const { endRunning, endFlood } = await floodOf(a, b, run('hold'), flood);

  const pending = [post(a, run('hello')), post(b, local('hello'))];
  await hasJobs(b, 66);
  endRunning();
  const [polite, own] = await Promise.all(pending.map(async (it) => (await it).json()));
  assert.equal(own.choices[0].message.content, 'done');
  assert.equal(polite.murmur.layers[0].proposals.find((it) => it.node === 'b').outcome, 'done');
  endFlood();
});

test('a burst of small requests waits, unless the owner has set a limit', async (t) => {
  for (const [flags, admitted] of [[[], 300], [['--queue-jobs', '64'], 63]]) {
    const node = await startNode(t, 'burst', [...holding(t), ...flags]);
    const release = leaveOpen(node, 1, local('hold'));
    await hasJobs(node, 1);
    const statuses = [];
    const burst = Array.from({ length: 300 }, async (_, i) => {
      const model = i % 2 ? 'local' : 'murmur';
      const response = await post(node, ask(`${i}`, { model, max_tokens: 8 }));
      await response.text();
      statuses.push(response.status);
    });
    await eventually(async () => statuses.length + (await jobs(node)) === 301, 'all have come');
    release();
    await Promise.all(burst);
    assert.equal(statuses.filter((status) => status === 200).length, admitted);
  }
});

const { messages } = ask('hold');
const asPeer = { 'murmur-run': '0'.repeat(16), 'murmur-layer': 1, 'murmur-time-left-ms': 99_000 };
const responsesError = (it) => /^(error|response\.failed)$/.test(it.type) || openAiError(it);
const openAiError = (it) => it.error.code === 'draining';
/** Each API's route, its body, a test of an error as its last JSON value, and further headers. */
const dialects = [
  ['/v1/chat/completions', { model: 'local', messages }, openAiError],
  ['/v1/chat/completions', { model: 'murmur', messages }, openAiError],
  ['/v1/chat/completions', { model: 'local', messages }, openAiError, asPeer],
  ['/v1/responses', { model: 'murmur', input: 'hold' }, responsesError],
  ['/v1/messages', { model: 'murmur', messages, max_tokens: 99 }, (it) => it.type === 'error'],
  ['/api/chat', { model: 'murmur', messages }, (it) => it.error === 'the node is stopping'],
];

for (const [how, seconds, slots] of [['its time', 1, 12], ['a second signal', 80, 1]]) {
  test(`a drain that is ended by ${how} gives each open request an error`, async (t) => {
    const flags = ['--drain-time', `${seconds}`, '--slots', `${slots}`];
    const node = await startNode(t, 'stopping', [...holding(t), ...flags]);
    const ends = dialects.flatMap(([path, body, isError, headers]) =>
      [false, true].map(async (stream) => {
        const response = await post(node, { ...body, stream }, { path, headers });
        const text = await response.text(); // throws if the connection is cut
        const last = text.trim().split('\n').at(-1).replace(/^data: /, '');
        assert.ok(isError(JSON.parse(last)), `${path}: ${text}`);
        if (!stream) assert.equal(response.status, 503);
      }),
    );
    await hasJobs(node, ends.length);
    node.signal('SIGTERM');
    if (slots === 1) {
      await eventually(async () => (await node.health()).status === 'draining', 'it drains');
      node.signal('SIGTERM');
    }
    await Promise.all(ends);
    await eventually(() => node.child.exitCode === 0, 'it has ended');
  });
}
