// Tool calls from the model to the program and back, with both official SDKs: a real model that
// always calls `add`, and llama.cpp's own parser.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import {
  buildDir,
  callerModel,
  script,
  startNode,
  tinyModel,
  toolTemplate,
} from '../support/murmur.mjs';

const question = [{ role: 'user', content: 'What is 4 plus 5?' }];
const parameters = {
  type: 'object',
  properties: { a: { type: 'integer' }, b: { type: 'integer' } },
  required: ['a', 'b'],
};
const add = { name: 'add', description: 'adds', parameters };
const request = { messages: question, tools: [{ type: 'function', function: add }] };
const numbers = { a: 4, b: 5 };

/** Starts the calling model as origin, with two scripted peers that agree with each other. */
async function caller(t, ...more) {
  const peers = [];
  for (const name of ['b', 'c']) {
    const node = await startNode(t, name, ['--script', script(t, name, [{ answer: '9' }])]);
    peers.push('--peer', `${name}=${node.url}`);
  }
  const model = ['--model', callerModel, '--ctx', '2048', '--threads', '1'];
  return startNode(t, 'a', [...model, ...toolTemplate(t), ...more, ...peers]);
}

function assertCalls(choice, what) {
  assert.equal(choice.finish_reason, 'tool_calls', what);
  assert.ok(!choice.message.content, `${what}: nothing of the call is left in the text`);
  assert.equal(choice.message.tool_calls.length, 1, what);
  const [call] = choice.message.tool_calls;
  assert.deepEqual([call.type, call.function.name], ['function', 'add'], what);
  assert.deepEqual(JSON.parse(call.function.arguments), numbers, what);
  assert.ok(call.id.length > 0, what);
}

/** Returns the answer, either whole or assembled by the SDK from its chunks. */
async function answer(node, body, streams) {
  if (!streams) return node.client.chat.completions.create(body);
  return node.client.chat.completions.stream(body).finalChatCompletion();
}

test('a call comes with its name and arguments, of one model or several', async (t) => {
  const node = await caller(t);
  for (const model of ['local', 'murmur', 'murmur:moa']) {
    for (const streams of [false, true]) {
      const what = `${model} ${streams ? 'streamed' : 'whole'}`;
      const reply = await answer(node, { ...request, model }, streams);
      assert.equal(reply.choices.length, 1, what);
      assertCalls(reply.choices[0], what);
    }
  }
});

test('the strongest member gets the tools, and its call is the answer', async (t) => {
  const strong = await startNode(t, 'strong', [
    ...['--model', callerModel, '--ctx', '2048', '--threads', '1', ...toolTemplate(t)],
    ...['--unknown-model', 'local'],
  ]);
  // The origin knows the peer's size by its name.
  const node = await startNode(t, 'weak', [
    ...['--model', tinyModel(1), '--ctx', '2048', '--threads', '1', ...toolTemplate(t)],
    ...['--peer', `strong=${strong.url}#caller-7b`],
  ]);
  for (const streams of [false, true]) {
    const reply = await answer(node, { ...request, model: 'murmur' }, streams);
    assertCalls(reply.choices[0], streams ? 'streamed' : 'whole');
  }
  const traced = { ...request, model: 'murmur', murmur: { trace: true } };
  const { murmur } = await answer(node, traced, false);
  assert.deepEqual([murmur.path, murmur.layers[0].proposals[0].node], ['strongest', 'strong']);
});

test('a tool that must be called is called, also by a model that would rather talk', async (t) => {
  const file = join(buildDir, 'models', 'specialist-1.gguf');
  const args = ['--model', file, '--threads', '1', ...toolTemplate(t)];
  const node = await startNode(t, 'talker', args);
  const stop = { name: 'stop', parameters: { type: 'object', properties: {} } };
  const tools = [add, stop].map((tool) => ({ type: 'function', function: tool }));
  const named = { type: 'function', function: { name: 'stop' } };
  for (const model of ['local', 'murmur']) {
    for (const streams of [false, true]) {
      const what = `${model} ${streams ? 'streamed' : 'whole'}`;
      const body = { messages: question, model, max_tokens: 200 };
      const any = await answer(node, { ...request, ...body, tool_choice: 'required' }, streams);
      const [call] = any.choices[0].message.tool_calls;
      assert.equal(any.choices[0].finish_reason, 'tool_calls', what);
      assert.equal(call.function.name, 'add', what);
      const { a, b } = JSON.parse(call.function.arguments);
      assert.ok(Number.isInteger(a) && Number.isInteger(b), what);
      const one = await answer(node, { ...body, tools, tool_choice: named }, streams);
      assert.equal(one.choices[0].message.tool_calls[0].function.name, 'stop', what);
    }
  }
});

test("the tool's result goes back and is answered", async (t) => {
  const node = await caller(t);
  for (const model of ['local', 'murmur']) {
    const first = await answer(node, { ...request, model }, false);
    const { message } = first.choices[0];
    const result = { role: 'tool', tool_call_id: message.tool_calls[0].id, content: '9' };
    const messages = [...question, message, result];
    const again = await answer(node, { ...request, model, messages }, false);
    assertCalls(again.choices[0], `${model}: this model knows nothing else to say`);
    const closing = await answer(node, { model, messages }, false);
    // Without tools, a call is ordinary text, and the two peers outvote it.
    assert.match(closing.choices[0].message.content, model === 'local' ? /"add"/ : /^9$/);
    assert.equal(closing.choices[0].finish_reason, 'stop');
    const promptTokens = [first, again].map(({ usage }) => usage.prompt_tokens);
    assert.ok(promptTokens[1] > promptTokens[0], 'the model has read the result');
  }
});

test('each of several answers has its own call', async (t) => {
  const node = await caller(t, '--slots', '2'); // the largest n that llama-server then accepts
  for (const [model, n] of [['local', 2], ['local', 3], ['murmur', 2]]) {
    for (const streams of [false, true]) {
      const what = `${n} of ${model} ${streams ? 'streamed' : 'whole'}`;
      const { choices } = await answer(node, { ...request, model, n }, streams);
      assert.deepEqual(choices.map(({ index }) => index), [0, 1, 2].slice(0, n), what);
      for (const choice of choices) assertCalls(choice, what);
    }
  }
});

test("Anthropic's SDK gets a block of tool use, and its result is answered", async (t) => {
  const node = await caller(t);
  const client = new Anthropic({ baseURL: node.url, apiKey: 'none', maxRetries: 0 });
  const tools = [{ name: 'add', description: 'adds', input_schema: parameters }];
  const body = { model: 'local', max_tokens: 400, messages: question, tools };
  for (const tool_choice of [{ type: 'auto' }, { type: 'any' }]) {
    for (const streams of [false, true]) {
      const what = `${tool_choice.type} ${streams ? 'streamed' : 'whole'}`;
      const reply = streams
        ? await client.messages.stream({ ...body, tool_choice }).finalMessage()
        : await client.messages.create({ ...body, tool_choice });
      assert.equal(reply.stop_reason, 'tool_use', what);
      const blocks = reply.content.filter(({ type, text }) => type !== 'text' || text);
      assert.deepEqual(blocks.map(({ type, name }) => [type, name]), [['tool_use', 'add']], what);
      // If it is forced into JSON, this small model writes random numbers.
      if (tool_choice.type === 'auto') assert.deepEqual(blocks[0].input, numbers, what);
      const result = { type: 'tool_result', tool_use_id: blocks[0].id, content: '9' };
      const messages = [
        ...question,
        { role: 'assistant', content: blocks },
        { role: 'user', content: [result] },
      ];
      const next = await client.messages.create({ ...body, messages });
      assert.equal(next.stop_reason, 'tool_use', what);
    }
  }
});

test('a response has an item for the call', async (t) => {
  const node = await caller(t);
  const tools = [{ type: 'function', ...add, strict: false }];
  const body = { model: 'local', input: question, tools };
  const isCall = ({ type }) => type === 'function_call';
  const assertItem = ({ output }, what) => {
    const [call, ...more] = output.filter(isCall);
    assert.deepEqual([call.name, more.length], ['add', 0], what);
    assert.deepEqual(JSON.parse(call.arguments), numbers, what);
  };
  const whole = await node.client.responses.create(body);
  assertItem(whole, 'whole');
  let last;
  let grown = '';
  for await (const event of await node.client.responses.create({ ...body, stream: true })) {
    if (event.type === 'response.function_call_arguments.delta') grown += event.delta;
    last = event;
  }
  assert.equal(last.type, 'response.completed');
  assertItem(last.response, 'streamed');
  assert.deepEqual(JSON.parse(grown), numbers);

  const call = whole.output.find(isCall);
  const result = { type: 'function_call_output', call_id: call.call_id, output: '9' };
  const next = await node.client.responses.create({ ...body, input: [...question, call, result] });
  assertItem(next, 'after the result');
});
