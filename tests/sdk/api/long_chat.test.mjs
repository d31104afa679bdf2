// A conversation that outgrows the context of a real engine.
import assert from 'node:assert/strict';
import test from 'node:test';
import { run, startNode, tinyModel } from '../support/murmur.mjs';

const turn = (i) => [
  { role: 'user', content: `What is ${i} plus 1?` },
  { role: 'assistant', content: `That is ${i + 1}.` },
];
const messages = Array.from({ length: 200 }, (_, i) => turn(i)).flat().slice(0, -1);
const model = (tokens = 512) => ['--model', tinyModel(1), '--ctx', `${tokens}`, '--threads', '1'];

const send = (node, path, body) =>
  fetch(node.url + path, { method: 'POST', body: JSON.stringify(body) });

async function post(node, path, body) {
  const response = await send(node, path, body);
  return { status: response.status, body: await response.json() };
}

test('a long conversation loses its oldest turns only if its client allows that', async (t) => {
  const node = await startNode(t, 'a', model());
  for (const name of ['local', 'murmur']) {
    const request = { model: name, messages, max_tokens: 4 };
    await assert.rejects(node.client.chat.completions.create(request), {
      code: 'context_length_exceeded',
      message: /This model's maximum context length is 512 tokens\. However, your messages/,
    });
    const { usage } = await node.client.chat.completions.create({ ...request, truncation: 'auto' });
    assert.ok(usage.prompt_tokens > 80, `${usage.prompt_tokens} tokens: several turns stay`);

    const ollama = { model: name, messages, stream: false, options: { num_predict: 4 } };
    assert.equal((await post(node, '/api/chat', ollama)).status, 200);
    assert.equal((await post(node, '/api/chat', { ...ollama, truncate: false })).status, 400);
    const response = { model: name, input: messages, max_output_tokens: 4, truncation: 'auto' };
    assert.equal((await post(node, '/v1/responses', response)).status, 200);
    const refused = await post(node, '/v1/messages', request);
    assert.match(refused.body.error.message, /^prompt is too long: \d+ tokens > 512 maximum/);
  }
});

test('a peer drops the turns that its own context has no room for', async (t) => {
  const peer = await startNode(t, 'b', model());
  const node = await startNode(t, 'a', [...model(), '--peer', `b=${peer.url}`]);
  const answer = await node.client.chat.completions.create({
    ...{ model: 'murmur', messages, max_tokens: 4, truncation: 'auto' },
    murmur: { trace: true, wait_for_all: true },
  });
  const proposal = answer.murmur.layers[0].proposals.find((it) => it.node === 'b');
  assert.ok(proposal.prompt_tokens > 80, JSON.stringify(proposal));
  assert.equal(proposal.prompt_cut, true);
});

test('every route says how many messages the model has not read, whoever writes', async (t) => {
  const peer = await startNode(t, 'b', model());
  const node = await startNode(t, 'a', [...model(), '--peer', `b=${peer.url}`]);
  const bodies = (all) => ({
    '/v1/chat/completions': { messages: all, max_tokens: 4, truncation: 'auto' },
    '/v1/responses': { input: all, max_output_tokens: 4, truncation: 'auto' },
    '/api/chat': { messages: all, options: { num_predict: 4 } },
  });
  for (const name of ['local', 'murmur', 'murmur:moa']) {
    for (const stream of [false, true]) {
      for (const all of [messages, messages.slice(-3)]) {
        for (const [path, body] of Object.entries(bodies(all))) {
          const response = await send(node, path, { ...body, model: name, stream });
          const text = await response.text();
          const where = `${name} ${path} ${stream}: ${text.slice(0, 300)}`;
          assert.equal(response.status, 200, where);
          const header = response.headers.get('murmur-truncated');
          const member = text.match(/"murmur_truncated":\{"messages":(\d+)\}/)?.[1];
          if (all === messages) assert.ok(member > 300 && header === `messages=${member}`, where);
          else assert.deepEqual([header, member], [null, undefined], where);
        }
      }
    }
  }
});

test('a chat in Chinese keeps room for its answer', async (t) => {
  const node = await startNode(t, 'a', model());
  const chinese = messages.map(({ role }) => ({ role, content: '台灣最高的山是玉山。' }));
  const request = { model: 'local', messages: chinese, truncation: 'auto', max_tokens: 100 };
  const { usage } = await node.client.chat.completions.create(request);
  assert.ok(usage.prompt_tokens > 100 && usage.prompt_tokens <= 412, `${usage.prompt_tokens}`);
});

test('an embedding of only the beginning of a text says so', async (t) => {
  const node = await startNode(t, 'a', model());
  const cutOff = async (input) =>
    (await send(node, '/api/embed', { model: 'local', input })).headers.get('murmur-truncated');
  assert.match(await cutOff('one two '.repeat(900)), /^tokens=\d+$/);
  assert.equal(await cutOff('one two'), null);
});

test('a follow-up keeps a text that fits, also when proposals want its room', async (t) => {
  const node = await startNode(t, 'a', model(2048));
  const tokensOf = async (content) =>
    (await post(node, '/tokenize', { content })).body.tokens.length;
  const sentence = 'The quince tree stands by the gate. ';
  const text = sentence.repeat(Math.floor(1300 / (await tokensOf(sentence))));
  const chat = [{ role: 'user', content: text }, ...messages.slice(1, 3)];
  for (const name of ['local', 'murmur', 'murmur:moa']) {
    const request = { model: name, messages: chat, truncation: 'auto', max_tokens: 300 };
    const { status, body } = await post(node, '/v1/chat/completions', request);
    assert.deepEqual([status, body.murmur_truncated], [200, undefined], name);
  }
});

test('murmur chat says how many turns the model has not read, with every plan', async (t) => {
  const node = await startNode(t, 'a', model());
  const input = `${'one two three '.repeat(8)}\n`.repeat(24);
  for (const plan of ['local', 'auto']) {
    const flags = ['--node', node.url, '--plan', plan, '--max-tokens', '8', '--seed', '1'];
    const { stderr } = await run(['chat', ...flags], { input });
    assert.match(stderr, /has not read the oldest \d+ turns/, plan);
  }
});
