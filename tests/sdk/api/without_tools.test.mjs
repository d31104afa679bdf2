// Many programs send tools with every chat, also to a model that cannot call any.
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { clientOf, ended, linesAt, requestLine, startBatch } from '../support/batch_api.mjs';
import { familyModel } from '../support/families.mjs';
import { ask, eventually, gossipNode, scratch } from '../support/murmur.mjs';

const parameters = { type: 'object', properties: {} };
const names = ['sky', 'sea'];
const tools = names.map((name) => ({ type: 'function', function: { name, parameters } }));
const messages = [{ role: 'user', content: 'Hi' }];
const bodies = {
  '/v1/chat/completions': { messages, tools, max_tokens: 4 },
  '/v1/responses': {
    input: messages,
    tools: names.map((name) => ({ type: 'function', name, parameters })),
    max_output_tokens: 4,
  },
  '/v1/messages': {
    messages,
    tools: names.map((name) => ({ name, input_schema: parameters })),
    max_tokens: 4,
  },
  '/api/chat': { messages, tools, think: true, options: { num_predict: 4 } },
};
const plans = ['murmur', 'murmur:fast', 'murmur:moa', 'murmur:select', 'murmur:self-moa'];
const flags = (t, family) => ['--model', familyModel(t, family), '--threads', '1', '--gpu', 'off'];

async function send(node, path, body) {
  const headers = { 'Content-Type': 'application/json' };
  const sent = { method: 'POST', headers, body: JSON.stringify(body) };
  const response = await fetch(node.url + path, sent);
  const text = await response.text();
  assert.equal(response.status, 200, `${path} ${body.model}: ${text}`);
  return { text, header: response.headers.get('murmur-truncated') };
}

/** Checks every API, with and without a stream. `report` is the JSON of what was left out. */
async function assertReports(node, model, report) {
  for (const [path, body] of Object.entries(bodies)) {
    for (const stream of [false, true]) {
      const { text, header } = await send(node, path, { ...body, model, stream });
      const what = `${path} ${model} stream=${stream}: ${text}`;
      assert.doesNotMatch(text, /"error":\s*["{]/, what);
      assert.equal(text.match(/"murmur_truncated":(\{.*?\})/)?.[1], report, what);
      if (!stream) assert.equal(header, report ? 'tools=2' : null, what);
    }
  }
}

async function batchAnswers(node, model) {
  const client = clientOf(node);
  const lines = ['a', 'b'].map((id) => requestLine(id, ask(id, { model, tools, max_tokens: 4 })));
  const batch = await ended(client, await startBatch(client, lines.join('\n')));
  assert.equal(batch.request_counts.completed, 2, model);
  const results = await linesAt(node, `files/${batch.output_file_id}/content`);
  return results.map((it) => it.response.body);
}

const knows = (node, model) =>
  eventually(
    async () => (await (await fetch(`${node.url}/v1/models`)).text()).includes(`"${model}"`),
    `${model} is listed`,
  );

test('a model without tools answers, and says that they were left out', async (t) => {
  const desk = await gossipNode(t, 'desk', ['up'], flags(t, 'olmo2'));
  for (const model of ['local', ...plans]) await assertReports(desk, model, '{"tools":2}');
  for (const model of ['local', 'murmur']) {
    for (const answer of await batchAnswers(desk, model)) {
      assert.deepEqual(answer.murmur_truncated, { tools: 2 }, model);
    }
  }

  await t.test('also for a node without a model, by a plan or by its name', async (t) => {
    const phone = await gossipNode(t, 'phone', ['join', desk.token], ['--model', 'none']);
    await knows(phone, 'olmo2');
    for (const model of ['murmur', 'olmo2']) await assertReports(phone, model, '{"tools":2}');
  });

  await t.test('a required call needs no such ability', async () => {
    const body = ask('Hi', { model: 'local', tools, tool_choice: 'required', max_tokens: 200 });
    const answer = JSON.parse((await send(desk, '/v1/chat/completions', body)).text);
    assert.ok(names.includes(answer.choices[0].message.tool_calls[0].function.name));
    assert.equal(answer.murmur_truncated, undefined);
  });
});

test('a plan prefers the member with tools, and a name keeps its model', async (t) => {
  // By its name, the model without tools is by far the stronger one.
  const large = join(scratch(t), 'models');
  mkdirSync(large);
  symlinkSync(familyModel(t, 'olmo2'), join(large, 'olmo2-70b.gguf'));
  const own = ['--model', join(large, 'olmo2-70b.gguf'), ...flags(t, 'olmo2').slice(2)];
  const desk = await gossipNode(t, 'desk', ['up'], own);
  const attic = await gossipNode(t, 'attic', ['join', desk.token], flags(t, 'qwen2'));
  await knows(desk, 'qwen2');
  for (const model of plans) await assertReports(desk, model, undefined);
  for (const answer of await batchAnswers(desk, 'murmur')) assert.equal(answer.model, 'qwen2');
  for (const model of ['local', 'olmo2-70b']) await assertReports(desk, model, '{"tools":2}');

  await attic.stop();
  for (const model of plans) await assertReports(desk, model, '{"tools":2}');
});
