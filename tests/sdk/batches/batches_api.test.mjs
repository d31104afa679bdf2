// /v1/batches, through OpenAI's SDKs.
import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import test from 'node:test';
import {
  batchWhen,
  chatRoute,
  clientOf,
  ended,
  linesAt,
  requestLine,
  startBatch,
  storingNode,
  upload,
} from '../support/batch_api.mjs';
import {
  ask,
  eventually,
  required,
  runProgram,
  scratch,
  startNode,
  tinyModel,
} from '../support/murmur.mjs';

const textOf = (line) => line.response.body.choices[0].message.content;

test('bad lines are reported with number and field, and the others run', async (t) => {
  const node = await storingNode(t);
  const lines = [
    `\ufeff${requestLine('plain', ask('one'))}`,
    '',
    '{"custom_id": "cut", ',
    requestLine('streamed', ask('two', { stream: true, stream_options: { include_usage: true } })),
    requestLine('plain', ask('again')),
    requestLine('elsewhere', { input: 'x' }, '/v1/embeddings'),
    requestLine('mute', { model: 'murmur' }),
    requestLine('local', ask('three', { model: 'local', stream: true })),
    requestLine('unknown', ask('four', { model: 'no-such-model' })),
  ];
  const created = await startBatch(node.client, lines.join('\r\n'), { metadata: { by: 'me' } });
  assert.deepEqual([created.object, created.status], ['batch', 'validating']);
  const batch = await ended(node.client, created);
  assert.equal(batch.status, 'completed');
  assert.deepEqual(batch.metadata, { by: 'me' });
  assert.deepEqual(batch.request_counts, { total: 8, completed: 3, failed: 5 });
  assert.deepEqual(
    batch.errors.data.slice(0, 4).map(({ line, code, param }) => [line, code, param]),
    [
      [3, 'invalid_json_line', null],
      [5, 'duplicate_custom_id', 'custom_id'],
      [6, 'mismatched_url', 'url'],
      [7, 'invalid_body', 'body.messages'],
    ],
  );
  assert.deepEqual(batch.errors.data[1].message_coded.values, { line: 1 });

  const output = await linesAt(node, `files/${batch.output_file_id}/content`);
  assert.deepEqual(output.map(textOf), ['one', 'two', 'three']);
  assert.deepEqual(output[1].murmur, { line: 4, member: 'a', model: 'model-a' });
  assert.equal(output[0].response.body.model, 'model-a');
  assert.equal(output[0].response.body.murmur, undefined);
  const tokens = output.reduce((sum, it) => sum + it.response.body.usage.total_tokens, 0);
  assert.equal(batch.usage.total_tokens, tokens);
  const errors = await linesAt(node, `files/${batch.error_file_id}/content`);
  assert.deepEqual([errors[2].custom_id, errors[2].response], ['elsewhere', null]);
  assert.deepEqual([errors[4].response.status_code, errors[4].error], [404, null]);
  const results = await linesAt(node, `batches/${batch.id}/results`);
  assert.deepEqual(
    results.map((it) => it.murmur.line),
    [1, 3, 4, 5, 6, 7, 8, 9],
  );
});

test('a batch of responses ignores stream and background', async (t) => {
  const node = await storingNode(t);
  const endpoint = '/v1/responses';
  const bodies = [{ model: 'murmur', stream: true }, { model: 'murmur', background: true }, {}];
  const lines = bodies.map((it, i) => requestLine(`r${i}`, { ...it, input: `n${i}` }, endpoint));
  const batch = await startBatch(node.client, lines.join('\n'), { endpoint });
  const { output_file_id } = await ended(node.client, batch);
  const output = await linesAt(node, `files/${output_file_id}/content`);
  assert.deepEqual(
    output.map(({ response: { body } }) => [body.status, body.output[0].content[0].text]),
    ['n0', 'n1', 'n2'].map((text) => ['completed', text]),
  );
  assert.equal(new Set(output.map((it) => it.response.body.id)).size, 3);
});

test('embeddings and completions are the same in a batch as alone', async (t) => {
  const model = ['--model', tinyModel(1), '--threads', '1'];
  const node = await startNode(t, 'a', [...model, '--data', scratch(t)]);
  const client = clientOf(node);
  const textOrSize = (body) => body.choices?.[0].text ?? body.data.map((it) => it.embedding.length);
  for (const [endpoint, body] of [
    ['/v1/embeddings', { input: ['one', 'two'] }],
    ['/v1/completions', { prompt: 'Once', max_tokens: 4, temperature: 0 }],
  ]) {
    const alone = await fetch(node.url + endpoint, { method: 'POST', body: JSON.stringify(body) });
    const line = requestLine('x', { ...body, stream: true }, endpoint);
    const batch = await ended(client, await startBatch(client, line, { endpoint }));
    const [{ response, murmur }] = await linesAt(node, `batches/${batch.id}/results`);
    assert.deepEqual(textOrSize(response.body), textOrSize(await alone.json()));
    assert.equal(murmur.model, (await node.health()).model);
    assert.equal(batch.usage.input_tokens, response.body.usage.prompt_tokens);
  }
});

test('each result names the member that wrote it, whatever the plan', async (t) => {
  const says = (name) => [{ answer: `by ${name}`, ttft_ms: 20 }];
  const b = await storingNode(t, says('b'), [], 'b');
  const a = await storingNode(t, says('a'), ['--peer', `b=${b.url}`]);
  await a.client.chat.completions.create(ask('Who?', { model: 'murmur:moa' })); // they meet
  const kinds = [{}, { model: 'murmur:moa' }, { model: 'local' }, { murmur: { layers: 0 } }];
  const lines = [...Array(40).keys()].map((i) => requestLine(`${i}`, ask('Who?', kinds[i % 4])));
  const batch = await startBatch(a.client, lines.join('\n'), { murmur: { models: 'any' } });
  await ended(a.client, batch);
  const results = await linesAt(a, `batches/${batch.id}/results`);
  assert.equal(results.length, 40);
  for (const [i, line] of results.entries()) {
    const { member, model } = line.murmur;
    assert.deepEqual([textOf(line), model], [`by ${member}`, `model-${member}`]);
    if (i % 4 >= 2) assert.equal(member, 'a');
  }
  assert.ok(results.some((line) => line.murmur.member === 'b'));
});

test('a running batch shows its results so far, and keeps them when it is cancelled', async (t) => {
  const node = await storingNode(t, [{ when: 'wait', hang: true }, { echo: true }]);
  const { client } = node;
  const lines = ['quick', 'wait'].map((text) => requestLine(text, ask(text)));
  const batch = await startBatch(client, lines.join('\n'));
  await batchWhen(client, batch, (it) => it.request_counts.completed === 1);
  assert.deepEqual((await linesAt(node, `batches/${batch.id}/results`)).map(textOf), ['quick']);
  assert.match((await client.batches.cancel(batch.id)).status, /^cancell/);
  const { status, cancelled_at, completed_at, output_file_id } = await ended(client, batch);
  assert.deepEqual([status, cancelled_at > 0, completed_at], ['cancelled', true, null]);
  assert.deepEqual((await linesAt(node, `files/${output_file_id}/content`)).map(textOf), ['quick']);
  await eventually(async () => (await node.health()).queue.running === 0, 'the engine is free');
});

test("a task's results keep its table's rows, and deleting it removes the table", async (t) => {
  const node = await storingNode(t);
  const { client } = node;
  // The table, its lines and its results each take several pieces.
  const rows = [...Array(60).keys()].map((i) => `${i},"row ${i}","${'x'.repeat(9000)}\ny"`);
  const task = { prompt: `{text}${' '.repeat(9000)}.`, format: 'csv' };
  const table = ['id,text,note', ...rows].join('\n');
  const batch = await startBatch(client, table, { murmur: { task } }, 'user_data');
  assert.equal((await ended(client, batch)).request_counts.completed, 60);
  const response = await fetch(`${node.url}/v1/batches/${batch.id}/results`);
  assert.match(response.headers.get('content-type'), /^text\/csv/);
  const found = [...(await response.text()).matchAll(/^(\d+),"row \1","x+\ny","?row \1 /gm)];
  assert.deepEqual(
    found.map(([, id]) => Number(id)),
    [...rows.keys()],
  );

  const { input_file_id } = batch;
  const order = { input_file_id, endpoint: chatRoute, murmur: { task } };
  const twin = await client.batches.create(order);
  assert.equal((await client.delete(`/batches/${batch.id}`)).deleted, true);
  await assert.rejects(client.batches.retrieve(batch.id), { code: 'batch_not_found' });
  assert.equal((await client.files.retrieve(input_file_id)).purpose, 'user_data');
  await client.delete(`/batches/${twin.id}`);
  assert.deepEqual((await client.files.list()).data, []);
});

test('a wrong order names its field, and a useless file fails its batch', async (t) => {
  const { client } = await storingNode(t);
  const order = { input_file_id: (await upload(client, '\n')).id, endpoint: chatRoute };
  const task = { prompt: 'Translate', format: 'lines' };
  for (const [change, param] of [
    [{ input_file_id: 'file-0' }, 'input_file_id'],
    [{ input_file_id: (await upload(client, 'x', 'user_data')).id }, 'input_file_id'],
    [{ endpoint: '/v1/moderations' }, 'endpoint'],
    [{ completion_window: '1 day' }, 'completion_window'],
    [{ metadata: { n: 1 } }, 'metadata.n'],
    [{ output_expires_after: { anchor: 'created_at' } }, 'output_expires_after.seconds'],
    [{ murmur: { model: 'any' } }, 'murmur.model'],
    [{ murmur: { models: 'all' } }, 'murmur.models'],
    [{ murmur: { task: { format: 'lines' } } }, 'murmur.task.prompt'],
    [{ endpoint: '/v1/embeddings', murmur: { task } }, 'murmur.task'],
  ]) {
    await assert.rejects(client.batches.create({ ...order, ...change }), { param });
  }
  const ids = [];
  for (let i = 0; i < 3; i++) {
    ids.unshift((await client.batches.create({ ...order, completion_window: '72h' })).id);
  }
  const batch = await ended(client, { id: ids[0] });
  assert.deepEqual([batch.status, batch.errors.data[0].code], ['failed', 'empty_file']);
  assert.equal(batch.expires_at - batch.created_at, 72 * 3600);
  await assert.rejects(client.get(`/batches/${batch.id}/results`), { code: 'batch_failed' });
  const listed = [];
  for await (const { id } of client.batches.list({ limit: 2 })) listed.push(id);
  assert.deepEqual(listed, ids);
  await assert.rejects(client.batches.list({ after: 'batch_0' }), { status: 400, param: 'after' });
});

test("OpenAI's Python client finds every field that its types require", async (t) => {
  const node = await storingNode(t);
  const file = fileURLToPath(new URL('../support/python/batches.py', import.meta.url));
  const env = { NODE_URL: node.url, PYTHONPATH: required('MURMUR_PYTHON_PACKAGES') };
  const { stderr } = await runProgram(['python3', '-B', file], { env });
  assert.match(stderr, /\nOK\n$/);
});

test('too many open batches are refused until one has ended', async (t) => {
  const node = await storingNode(t, [{ hang: true }]);
  const first = await startBatch(node.client, requestLine('only', ask('one')));
  const { input_file_id, endpoint, completion_window } = first;
  const another = () =>
    node.client.batches.create({ input_file_id, endpoint, completion_window }, { maxRetries: 0 });
  await Promise.all(Array.from({ length: 99 }, another));
  await assert.rejects(another, { status: 429, code: 'queue_full' });
  await node.client.batches.cancel(first.id);
  await ended(node.client, first);
  assert.equal((await another()).status, 'validating');
});
