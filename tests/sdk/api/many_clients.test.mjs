// A thousand simultaneous clients with a stream each.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import test from 'node:test';
import { ask, eventually, script, startNode } from '../support/murmur.mjs';
import { steeredEngine } from '../support/steered_node.mjs';

const clients = 1000;
const memoryMaxMiB = 95; // 100 MB
const agent = new Agent({ keepAlive: false, maxSockets: Infinity });

/** Posts a question and streams the answer. */
function streamed(url, question) {
  let sent;
  const answer = new Promise((resolve, reject) => {
    sent = request(`${url}/v1/chat/completions`, { agent, method: 'POST' }, (response) => {
      let body = '';
      response.setEncoding('utf8').on('data', (text) => (body += text));
      response.on('end', () => resolve({ status: response.statusCode, body }));
      response.on('error', reject);
    });
    sent.on('error', reject);
    sent.setHeader('content-type', 'application/json');
    sent.end(JSON.stringify(ask(question, { model: 'local', stream: true })));
  });
  return { answer, hangUp: () => sent.destroy() };
}

const textOf = (body) =>
  [...body.matchAll(/^data: (\{.*)$/gm)]
    .map(([, json]) => JSON.parse(json).choices[0]?.delta?.content ?? '')
    .join('');

/** Returns the largest resident memory that the process has had. */
function peakMemoryMiB(pid) {
  return Number(readFileSync(`/proc/${pid}/status`, 'utf8').match(/VmHWM:\s+(\d+) kB/)[1]) / 1024;
}

/** Waits like eventually(), but without a pause, because it takes only a moment. */
const soon = (condition, what) => eventually(condition, what, 25_000, 0);

const queue = ['--queue-jobs', `${clients + 10}`, '--log-level', 'warn'];

function play(t, rules, args = []) {
  return startNode(t, 'a', ['--script', script(t, 'm', rules), ...queue, ...args]);
}

const tellMemory = (t, node) => {
  const peak = peakMemoryMiB(node.child.pid);
  t.diagnostic(`peak resident memory: ${peak.toFixed(1)} MiB`);
  assert.ok(peak < memoryMaxMiB, `${peak} MiB`);
};

test('a thousand streams that wait are answered in the order in which they came', async (t) => {
  const engine = await steeredEngine(t);
  const node = await startNode(t, 'a', [...engine.flags, '--slots', '1', ...queue]);
  const first = streamed(node.url, 'wait');
  first.answer.catch(() => {});
  await engine.next();

  const waiting = [];
  for (let i = 0; i < clients; ++i) {
    waiting.push(streamed(node.url, `question ${i}`).answer);
    const came = async () => (await node.health()).queue.waiting === i + 1;
    await soon(came, `question ${i} has come`);
  }
  // The engine numbers its answers. The order in which clients read them would prove nothing.
  const second = engine.count + 1;
  first.hangUp();
  const answers = await Promise.all(waiting);
  answers.forEach(({ status, body }, i) => {
    assert.equal(status, 200);
    assert.equal(textOf(body), `Answer ${second + i}.`, 'first come, first served');
    assert.ok(body.endsWith('data: [DONE]\n\n'));
  });
  tellMemory(t, node);
});

test('a thousand streams that come at once all get everything that is theirs', async (t) => {
  const rules = [{ echo: true, tokens_per_s: 200 }];
  const node = await play(t, rules, ['--slots', '64']);
  const questions = Array.from({ length: clients }, (_, i) => `${i} `.repeat(40).trim());
  const answers = await Promise.all(questions.map((each) => streamed(node.url, each).answer));
  answers.forEach(({ status, body }, i) => {
    assert.equal(status, 200);
    assert.equal(textOf(body), questions[i]);
    assert.ok(body.endsWith('data: [DONE]\n\n'));
  });
  tellMemory(t, node);
});
