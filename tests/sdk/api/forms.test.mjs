// Tools, structured output, log-probabilities and several answers. With the plan `moa` they apply
// only to the aggregation; the proposers get only the conversation.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ask, cluster, script, startNode, tinyModel, toolTemplate } from '../support/murmur.mjs';

const question = 'What is 4 plus 5?';
const tools = [
  {
    type: 'function',
    function: {
      name: 'add',
      description: 'adds',
      parameters: {
        type: 'object',
        properties: { a: { type: 'integer' }, b: { type: 'integer' } },
        required: ['a', 'b'],
      },
    },
  },
];

/** Starts a real model as origin, with two scripted peers that agree with each other. */
async function origin(t) {
  const peers = [];
  for (const name of ['b', 'c']) {
    const node = await startNode(t, name, ['--script', script(t, name, [{ answer: '9' }])]);
    peers.push('--peer', `${name}=${node.url}`);
  }
  const model = ['--model', tinyModel(1), '--ctx', '2048', '--threads', '1'];
  return startNode(t, 'a', [...model, ...toolTemplate(t), ...peers]);
}

// This model generates no tool calls; tools.test.mjs uses one that does.
test('tools reach the aggregator alone, and the trace a chunk of its own', async (t) => {
  const node = await origin(t);
  const request = ask(question, {
    ...{ model: 'murmur:moa', max_tokens: 6, temperature: 0 },
    murmur: { trace: true },
  });
  const plain = await node.client.chat.completions.create(request);
  const tooled = await node.client.chat.completions.create({ ...request, tools });
  assert.equal(tooled.model, 'murmur:moa');
  assert.equal(tooled.murmur.path, 'synthesis', 'although the peers agree');
  const { prompt_tokens: without } = plain.murmur.aggregation;
  assert.ok(tooled.murmur.aggregation.prompt_tokens > without + 50, 'it has read the tools');
  const proposed = (answer) => answer.murmur.layers[0].proposals.map((p) => p.prompt_tokens);
  assert.deepEqual(proposed(tooled), proposed(plain), 'the proposers have not');

  let text = '';
  let finish;
  let trace;
  const stream = await node.client.chat.completions.create({ ...request, tools, stream: true });
  for await (const chunk of stream) {
    assert.equal(chunk.model, 'murmur:moa');
    text += chunk.choices[0]?.delta.content ?? '';
    finish = chunk.choices[0]?.finish_reason ?? finish;
    trace = chunk.murmur ?? trace;
  }
  assert.equal(text, tooled.choices[0].message.content);
  assert.deepEqual([finish, trace.path], [tooled.choices[0].finish_reason, 'synthesis']);
});

test('a conversation with calls of tools and their results goes to everybody', async (t) => {
  const node = await origin(t);
  const add = { name: 'add', arguments: '{"a":4,"b":5}' };
  const call = { id: 'c1', type: 'function', function: add };
  const messages = [
    { role: 'user', content: question },
    { role: 'assistant', content: null, tool_calls: [call] },
    { role: 'tool', tool_call_id: 'c1', content: '9' },
  ];
  const answer = await node.client.chat.completions.create({
    model: 'murmur:moa',
    messages,
    max_tokens: 8,
    temperature: 0,
    murmur: { trace: true },
  });
  for (const proposal of answer.murmur.layers[0].proposals) {
    assert.ok(['done', 'cut'].includes(proposal.outcome), proposal.detail);
  }
  const [own] = answer.murmur.layers[0].proposals;
  const local = await node.client.chat.completions.create({
    model: 'local',
    messages,
    max_tokens: 8,
  });
  assert.equal(own.prompt_tokens, local.usage.prompt_tokens, 'nothing of it is lost on the way');
});

test('an answer by a schema is what the schema says', async (t) => {
  const node = await origin(t);
  const schema = {
    type: 'object',
    properties: { sum: { type: 'integer' }, sure: { type: 'boolean' } },
    required: ['sum', 'sure'],
  };
  const answer = await node.client.chat.completions.create(
    ask(question, {
      response_format: { type: 'json_schema', json_schema: { name: 's', schema, strict: true } },
      max_tokens: 200,
      temperature: 0,
    }),
  );
  const { sum, sure } = JSON.parse(answer.choices[0].message.content);
  assert.ok(Number.isInteger(sum) && typeof sure === 'boolean');
  const grammar = await node.client.chat.completions.create(
    ask(question, { grammar: 'root ::= "maybe"', max_tokens: 20 }),
  );
  assert.equal(grammar.choices[0].message.content, 'maybe');
});

test('several answers, with log-probabilities, by a node with one slot', async (t) => {
  const node = await origin(t);
  const answer = await node.client.chat.completions.create(
    ask(question, { n: 3, logprobs: true, top_logprobs: 2, max_tokens: 6, seed: 5 }),
  );
  assert.deepEqual(answer.choices.map((choice) => choice.index), [0, 1, 2]);
  for (const choice of answer.choices) {
    assert.ok(choice.message.content.length > 0);
    assert.ok(choice.logprobs.content[0].top_logprobs.length === 2);
  }
  assert.ok(answer.usage.completion_tokens >= 3);
});

test('the proposers and scripts hear nothing of it', async (t) => {
  const { a } = await cluster(t, {
    a: [{ when: 'suggestions for an answer', answer: 'written' }, { answer: 'mine' }],
    b: [{ answer: 'theirs' }],
  });
  const answer = await a.client.chat.completions.create(ask(question, { n: 2, tools }));
  assert.deepEqual(answer.choices.map((choice) => choice.message.content), ['written', 'written']);
});

test('a peer tells how far it has read a prompt with tools', async (t) => {
  const model = ['--model', tinyModel(1), '--ctx', '2048', '--threads', '1', ...toolTemplate(t)];
  const b = await startNode(t, 'b', [...model, '--unknown-model', 'local']);
  const a = await startNode(t, 'a', [...model, '--peer', `b=${b.url}#large-7b`]);
  const murmur = { trace: 'stream' };
  const request = ask(question, { tools, max_tokens: 2, stream: true, murmur });
  const read = [];
  for await (const chunk of await a.client.chat.completions.create(request)) {
    const progress = chunk.murmur?.progress;
    if (progress?.prompt_progress && progress.node === 'b') read.push(progress.prompt_progress);
  }
  assert.ok(read[0].processed < read[0].total);
  assert.equal(read.at(-1).processed, read.at(-1).total);
});
