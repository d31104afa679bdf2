// The plan `auto` among real nodes whose models were not trained to join answers: the members that
// know best answer.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { ask, collect, eventually, script, startNode } from '../support/murmur.mjs';

const plain = { aggregates: false };
const traced = (question, more = {}) => ask(question, { murmur: { trace: true }, ...more });

/** Starts a weak node and two strong ones, of which it knows only the addresses. */
async function household(t, essay, good = 'good-3b') {
  const peers = [];
  const nodes = {};
  for (const name of ['strong', 'good']) {
    const rules = [{ when: 'Explain', ...essay[name] }, { answer: 'It is 42.' }];
    const model = name === 'strong' ? 'strong-7b' : good;
    nodes[name] = await startNode(t, name, ['--script', script(t, model, rules, plain)]);
    peers.push('--peer', `${name}=${nodes[name].url}`);
  }
  const rules = [{ when: 'Explain', answer: 'Rivers bend.' }, { answer: '41' }];
  const weak = ['--script', script(t, 'weak-0.1b', rules, plain)];
  nodes.weak = await startNode(t, 'weak', [...weak, ...peers]);
  // The first answers show which models the others have.
  const first = await nodes.weak.client.chat.completions.create(traced('How many are 6 times 7?'));
  assert.equal(first.choices[0].message.content, 'It is 42.');
  assert.equal(first.murmur.layers[0].proposals.length, 3);
  return nodes;
}

test('a text is the strongest member\'s, whichever node is asked', async (t) => {
  const essay = { strong: { answer: 'Water erodes the outer bank.' }, good: { answer: 'Sand.' } };
  const { weak } = await household(t, essay);
  for (const stream of [false, true]) {
    const request = traced('Explain why rivers bend.', { stream });
    const reply = await weak.client.chat.completions.create(request);
    const text = stream ? (await collect(reply)).text : reply.choices[0].message.content;
    assert.equal(text, 'Water erodes the outer bank.');
    if (!stream) assert.deepEqual([reply.murmur.path], ['strongest']);
  }
});

test('a slow named peer gets the time to show that it is the strongest', async (t) => {
  const slow = script(t, 'strong-32b', [{ answer: '408', ttft_ms: 1500 }], plain);
  const strong = await startNode(t, 'strong', ['--script', slow]);
  const own = ['--script', script(t, 'own-1.5b', [{ answer: '398' }], plain)];
  const node = await startNode(t, 'own', [...own, '--peer', `strong=${strong.url}`]);
  const first = await node.client.chat.completions.create(traced('What is 17 * 24?'));
  assert.ok(first.murmur.layers[0].proposals.every(({ outcome }) => outcome === 'done'));
  const second = await node.client.chat.completions.create(traced('What is 24 * 17?'));
  assert.equal(second.choices[0].message.content, '408');
});

test('if the strongest member dies while it writes, the next one continues its text', async (t) => {
  const numbers = Array.from({ length: 100 }, (_, i) => `${i} `).join('');
  const essay = {
    strong: { answer: numbers, tokens_per_s: 20 },
    good: { answer: 'and so on.' },
  };
  const { weak, strong } = await household(t, essay, 'good-5b');
  const stream = await weak.client.chat.completions.create(
    ask('Explain why rivers bend.', { stream: true }),
  );
  let text = '';
  for await (const chunk of stream) {
    text += chunk.choices[0]?.delta.content ?? '';
    if (text.length > 0) strong.signal('SIGKILL');
  }
  const [, begun] = /^(.+)and so on\.$/s.exec(text);
  assert.ok(numbers.startsWith(begun), `${text}: nothing is lost or doubled`);
  const isIdle = async () => (await weak.health()).queue.running === 0;
  await eventually(isIdle, 'nothing is left', 10_000);
});

test('a model that joins answers leaves a text to a far larger one', async (t) => {
  const rules = [{ answer: 'Water erodes the outer bank.' }];
  const strong = await startNode(t, 'strong', ['--script', script(t, 'strong-7b', rules, plain)]);
  const student = fileURLToPath(new URL('../../../models/student.gguf', import.meta.url));
  const weak = await startNode(t, 'weak', ['--model', student, '--peer', `strong=${strong.url}`]);
  const request = traced('Explain why rivers bend.', { max_tokens: 20 });
  await weak.client.chat.completions.create(request); // shows which model the peer has
  const reply = await weak.client.chat.completions.create(request);
  assert.equal(reply.murmur.path, 'strongest');
  assert.equal(reply.choices[0].message.content, rules[0].answer);
});
