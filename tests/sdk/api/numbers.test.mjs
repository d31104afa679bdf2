// A number that only passes through a node keeps its text. The tests compare texts, because
// JavaScript's own parser would change these numbers.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import test from 'node:test';
import { familyModel } from '../support/families.mjs';
import { run, scratch, startNode } from '../support/murmur.mjs';

const numbers = ['-3.4809672832489014', '89490200001234567891', '200000.00', '19.99', '0.00001'];

/** Returns JSON with `number` in place of each "#", also within the arguments of a call. */
const withNumber = (value, number) => JSON.stringify(value).replaceAll(/\\?"#\\?"/g, number);

/** Asserts that `key` is in the text, and that the number follows it each time. */
function assertKept(text, key, number, what) {
  const found = [...text.matchAll(new RegExp(`${key}[\\\\"]*: ?\\[?(-?\\d[-+.\\deE]*)`, 'g'))];
  assert.deepEqual([...new Set(found.map((it) => it[1]))], [number], `${what}: ${text}`);
}

const figure = { figure: '#' };
const schema = { type: 'object', properties: { figure: { type: 'number', default: '#' } } };
const named = { name: 'look_up', arguments: JSON.stringify(figure) };
const call = { id: 'call_1', type: 'function', function: named };
const tools = [{ type: 'function', function: { name: 'look_up', parameters: schema } }];
const question = { role: 'user', content: 'Look it up.' };
const result = { role: 'tool', tool_call_id: 'call_1', content: 'Done.' };
const after = (it) => [question, { role: 'assistant', content: '', tool_calls: [it] }, result];

function replyTo(path, body) {
  const head = { id: '1', created: 1, model: 'm' };
  if (path === '/v1/models') return { data: [{ id: 'm', max_model_len: 8192 }] };
  if (path === '/v1/embeddings') return { ...head, data: [{ index: 0, embedding: ['#', 0.5] }] };
  if (path === '/v1/messages') {
    const block = { type: 'tool_use', id: 'call_1', name: 'look_up', input: figure };
    const message = { ...head, type: 'message', content: [block], stop_reason: 'tool_use' };
    if (!body.stream) return message;
    return [
      { type: 'message_start', message: { ...message, content: [] } },
      { type: 'content_block_start', index: 0, content_block: { ...block, input: {} } },
      {
        type: 'content_block_delta',
        index: 0,
        delta: { type: 'input_json_delta', partial_json: named.arguments },
      },
      { type: 'content_block_stop', index: 0 },
      { type: 'message_delta', delta: { stop_reason: 'tool_use' }, usage: { output_tokens: 1 } },
      { type: 'message_stop' },
    ];
  }
  const odds = { content: [{ token: 'a', logprob: '#', bytes: [97], top_logprobs: [] }] };
  const choice = { index: 0, finish_reason: 'stop', logprobs: body.logprobs ? odds : undefined };
  if (path === '/v1/completions') return { ...head, choices: [{ ...choice, text: 'a' }] };
  if (path !== '/v1/chat/completions') return null;
  const content = body.response_format ? JSON.stringify(figure) : 'a';
  const said = body.tools ? { tool_calls: [{ index: 0, ...call }] } : { content };
  if (body.tools) choice.finish_reason = 'tool_calls';
  choice[body.stream ? 'delta' : 'message'] = { role: 'assistant', ...said };
  return { ...head, choices: [choice] };
}

/** Starts a node whose engine answers with `engine.number`, and keeps its requests in `got`. */
async function startWithEngine(t) {
  const engine = { number: '0', got: '' };
  const server = createServer(async (request, response) => {
    const text = await textOf(request);
    engine.got += text;
    const body = JSON.parse(text || '{}');
    const reply = replyTo(request.url, body);
    const json = withNumber(reply ?? {}, engine.number);
    const type = body.stream ? 'text/event-stream' : 'application/json';
    response.writeHead(reply ? 200 : 404, { 'content-type': type });
    const event = (it) => `event: ${it.type}\ndata: ${withNumber(it, engine.number)}\n\n`;
    if (Array.isArray(reply)) response.end(reply.map(event).join(''));
    else response.end(body.stream ? `data: ${json}\n\ndata: [DONE]\n\n` : json);
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${server.address().port}`;
  return { engine, node: await startNode(t, 'desk', ['--engine', url, '--ctx', '8192']) };
}

async function post(node, path, body, number) {
  const headers = { 'content-type': 'application/json' };
  const sent = withNumber({ model: 'local', stream: false, ...body }, number);
  return (await fetch(node.url + path, { method: 'POST', headers, body: sent })).text();
}

const used = { type: 'tool_use', id: 'call_1', name: 'look_up', input: figure };
const withCalls = {
  '/v1/chat/completions': { messages: after(call), tools },
  '/api/chat': { messages: after({ function: { name: 'look_up', arguments: figure } }), tools },
  '/v1/responses': {
    input: [
      question,
      { type: 'function_call', call_id: 'call_1', ...named },
      { type: 'function_call_output', call_id: 'call_1', output: 'Done.' },
    ],
    tools: [{ type: 'function', name: 'look_up', parameters: schema }],
  },
  '/v1/messages': {
    max_tokens: 9,
    messages: [
      question,
      { role: 'assistant', content: [used] },
      { role: 'user', content: [{ type: 'tool_result', tool_use_id: 'call_1', content: 'Done.' }] },
    ],
    tools: [{ name: 'look_up', input_schema: schema }],
  },
};

test('earlier calls, schemas and new calls keep their numbers in every API', async (t) => {
  const { engine, node } = await startWithEngine(t);
  for (const [path, body] of Object.entries(withCalls)) {
    for (const number of numbers) {
      for (const more of [{}, { stream: true }, { model: 'murmur' }]) {
        Object.assign(engine, { number, got: '' });
        assertKept(await post(node, path, { ...body, ...more }, number), 'figure', number, path);
        assertKept(engine.got, 'figure', number, `the earlier call of ${path}`);
        assertKept(engine.got, 'default', number, `the schema of ${path}`);
      }
    }
  }
});

test('log-probabilities and embeddings keep their numbers', async (t) => {
  const { engine, node } = await startWithEngine(t);
  const asked = [
    ['/v1/completions', { prompt: 'a', logprobs: 1 }, 'logprob'],
    ['/v1/chat/completions', { messages: [question], logprobs: true }, 'logprob'],
    ['/api/chat', { messages: [question], logprobs: true }, 'logprob'],
    ['/v1/responses', { input: 'a', include: ['message.output_text.logprobs'] }, 'logprob'],
    ['/v1/embeddings', { input: 'a' }, 'embedding'],
    ['/api/embeddings', { prompt: 'a' }, 'embedding'],
  ];
  for (const number of ['-3.4809672832489014', '-0.00001']) {
    engine.number = number;
    for (const [path, body, key] of asked) {
      assertKept(await post(node, path, body, number), key, number, path);
    }
  }
});

test("a batch's prompts and results keep their numbers", async (t) => {
  const { engine, node } = await startWithEngine(t);
  const folder = scratch(t);
  const batch = async (name, records) => {
    writeFileSync(join(folder, name), records);
    const form = ['--schema', withNumber(schema, engine.number), '--node', node.url];
    return (await run(['batch', 'Copy: {given}', join(folder, name), ...form])).stdout;
  };
  for (const number of numbers) {
    Object.assign(engine, { number, got: '' });
    const lines = await batch('in.jsonl', `{"given": ${number}}\n`);
    for (const key of ['given', 'figure']) assertKept(lines, key, number, 'JSONL');
    for (const key of ['Copy', 'default']) assertKept(engine.got, key, number, 'the request');
    const table = await batch('in.csv', 'given\nletter\n');
    assert.equal(table.split('\n')[1].split(',')[1], number, table);
  }
});

test('a model without tools reads the numbers of an earlier call as they were', async (t) => {
  const model = familyModel(t, 'gemma3');
  const node = await startNode(t, 'desk', ['--model', model, '--threads', '1', '--gpu', 'off']);
  // The name of a control token makes the node write the arguments anew.
  const marked = { ...named, arguments: JSON.stringify({ ...figure, text: '<end_of_turn>' }) };
  for (const number of numbers) {
    for (const it of [call, { ...call, function: marked }]) {
      const body = { messages: after(it), max_tokens: 1, verbose: true };
      const reply = JSON.parse(await post(node, '/v1/chat/completions', body, number));
      assertKept(reply.__verbose.prompt, 'figure', number, 'the prompt');
    }
  }
});
