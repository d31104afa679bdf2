// Responses with `background: true`, through OpenAI's SDKs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { clientOf, upload } from '../support/batch_api.mjs';
import { eventually, required, runProgram } from '../support/murmur.mjs';
import {
  ended,
  follow,
  inBackground,
  isOnDisk,
  runSql,
  slow,
  steeredEngine,
  steeredNode,
  textOf,
  twoKeys,
} from '../support/steered_node.mjs';

async function start(t, args) {
  const engine = await steeredEngine(t);
  const node = await steeredNode(t, engine, args);
  return { engine, node, client: node.client, responses: node.client.responses };
}

const eventsOf = (node, id, starting_after) =>
  follow(node.client.responses.retrieve(id, { stream: true, starting_after }));

/** Starts a streamed response, and reads its first two pieces. */
async function halfRead({ engine, responses }) {
  const reader = follow(responses.create(inBackground('wait', { stream: true })));
  const generation = await engine.next();
  generation.say('One ', 'two ');
  await reader.has('One two ');
  const { id } = reader.events[0].response;
  return { reader, generation, id, cursor: reader.last().sequence_number };
}

test('a response is polled, streamed and deleted', async (t) => {
  const { engine, node, client, responses } = await start(t);
  const more = { model: 'murmur', metadata: { by: 'me' } };
  const created = await responses.create(inBackground('wait, my secret', more));
  const { id } = created;
  assert.deepEqual([created.status, created.background, created.output], ['queued', true, []]);
  const generation = await engine.next();
  assert.equal(generation.body.background, undefined);
  assert.equal((await responses.retrieve(id)).status, 'in_progress');
  assert.ok(isOnDisk(node, 'my secret'));
  generation.end('A rare ', 'answer.');
  const { output_text, ...response } = await ended(client, created); // the SDK adds that field
  assert.deepEqual([response.status, output_text], ['completed', 'A rare answer.']);
  for (const name of ['id', 'created_at', 'model', 'metadata', 'background']) {
    assert.deepEqual(response[name], created[name], name);
  }
  assert.ok(!isOnDisk(node, 'my secret'));
  assert.deepEqual(await responses.cancel(id), response);

  const all = eventsOf(node, id);
  assert.equal(await all.done, undefined);
  assert.deepEqual(
    all.events.map((it) => it.sequence_number),
    [...all.events.keys()],
  );
  assert.deepEqual(all.last().response, response);
  const beyond = eventsOf(node, id, 1000);
  assert.deepEqual([await beyond.done, beyond.events], [undefined, []]);

  const { murmur, ...deleted } = await responses.delete(id);
  assert.deepEqual(deleted, { id, object: 'response', deleted: true });
  assert.match(murmur.remains.join(), /cannot erase the cache of the server/);
  await assert.rejects(responses.retrieve(id), { status: 404 });
  assert.ok(!isOnDisk(node, 'A rare'));
  assert.equal(engine.count, 1);
});

test('bad requests are refused at once, and others are answered as ever', async (t) => {
  const { engine, node, responses } = await start(t);
  const refuses = (more, error) => assert.rejects(responses.create(inBackground('a', more)), error);
  await refuses({ input: [] }, { status: 400, param: 'input' });
  await refuses({ model: 'other' }, { status: 404, code: 'model_not_found' });
  await refuses({ model: 'murmur', murmur: { layers: -1 } }, { param: 'murmur.layers' });
  await refuses({ background: 'yes' }, { status: 400, param: 'background' });
  await refuses({ previous_response_id: 'resp_1' }, { param: 'previous_response_id' });
  assert.equal(engine.count, 0);
  const plain = await responses.create(inBackground('a', { background: false }));
  assert.equal(plain.output_text, 'Answer 1.');
  await assert.rejects(responses.retrieve(plain.id), { status: 404, message: /background/ });
  const { id } = await responses.create(inBackground('a'));
  const after = responses.retrieve(id, { stream: true, starting_after: 'x' });
  await assert.rejects(after, { status: 400, param: 'starting_after' });
  assert.equal((await fetch(`${node.url}/v1/responses/${id}/cancel`)).status, 405);
  await assert.rejects(responses.inputItems.list(id), { status: 404 });
});

test('only the member background of the body itself counts', async (t) => {
  const { node } = await start(t);
  const statusOf = async (members) => {
    const body = `{"input": "a", ${members}}`;
    const response = await fetch(`${node.url}/v1/responses`, { method: 'POST', body });
    return response.ok ? (await response.json()).status : response.status;
  };
  assert.equal(await statusOf('"metadata": {"background": true}'), 'completed');
  assert.equal(await statusOf('"background": true, "background": false'), 'completed');
  assert.equal(await statusOf('"instructions": "background"'), 'completed');
  assert.equal(await statusOf('"instructions": "{ \\" \\\\", "background" :\n true'), 'queued');
  assert.equal(await statusOf('"background": true, "cut'), 400);
});

test('a stream goes on without its client, who resumes it', async (t) => {
  const { engine, node, responses } = await start(t);
  const stream = await responses.create(inBackground('wait', { stream: true }));
  const first = follow(stream);
  const generation = await engine.next();
  generation.say('One ');
  await first.has('One ');
  stream.controller.abort();
  generation.say('two ');
  const [{ id }, starting_after] = [first.events[0].response, first.last().sequence_number];
  const helper = responses.stream({ response_id: id, starting_after });
  const readers = [follow(helper), eventsOf(node, id, starting_after)];
  for (const reader of readers) await reader.has('two ');
  generation.end('three.');
  for (const reader of readers) {
    assert.deepEqual([await reader.done, reader.text], [undefined, 'two three.']);
  }
  assert.equal(textOf(await helper.finalResponse()), 'One two three.');
});

test('cancelling and deleting stop the engine, and end the streams', async (t) => {
  const parts = await start(t);
  const { reader, generation, id } = await halfRead(parts);
  const cancelled = await parts.responses.cancel(id);
  assert.equal(cancelled.status, 'cancelled');
  assert.equal(await reader.done, undefined);
  assert.deepEqual(reader.last().response, cancelled);
  await eventually(() => generation.closed, 'the engine stops');

  const other = await halfRead(parts);
  await parts.responses.delete(other.id);
  assert.match((await other.reader.done).message, /deleted/);
  await eventually(() => other.generation.closed, 'the engine stops again');

  const { client } = await parts.node.again();
  assert.deepEqual(await client.responses.cancel(id), cancelled);
  await ended(client, await client.responses.create(inBackground('a')));
  assert.equal(parts.engine.count, 3);
});

test('responses wait in order for a full queue, up to a bound', async (t) => {
  const { engine, client, responses } = await start(t, ['--queue-jobs', '1', '--drain-time', '1']);
  const all = [];
  for (let i = 0; i < 256; ++i) all.push(await responses.create(inBackground(`wait ${i}`)));
  const refused = await responses.create(inBackground('a')).catch((error) => error);
  assert.deepEqual([refused.status, refused.headers.get('retry-after')], [429, '10']);
  assert.equal((await responses.retrieve(all[200].id)).status, 'queued');
  assert.equal((await responses.cancel(all[2].id)).status, 'cancelled');
  for (const i of [0, 1, 3]) {
    const generation = await engine.next();
    assert.equal(generation.body.messages[0].content, `wait ${i}`);
    generation.end(`Text ${i}`);
    assert.equal(textOf(await ended(client, all[i])), `Text ${i}`);
  }
  assert.equal((await responses.create(inBackground('a'))).status, 'queued');
});

test('after kill -9 each response ends once, and stays as it ended', async (t) => {
  const { engine, node, responses } = await start(t);
  const first = await responses.create(inBackground('wait', { model: 'steered' }));
  (await engine.next()).say('Lost ', 'words ');
  const second = await responses.create(inBackground('a'));
  const next = await node.again();
  (await engine.next()).end('New words.');
  const results = [await ended(next.client, first), await ended(next.client, second)];
  assert.deepEqual(results.map(textOf), ['New words.', 'Answer 3.']);
  const unseen = eventsOf(next, first.id);
  assert.deepEqual([await unseen.done, unseen.text], [undefined, 'New words.']);
  const { client } = await next.again();
  for (const result of results)
    assert.deepEqual(await client.responses.retrieve(result.id), result);
  const last = await ended(client, await client.responses.create(inBackground('a')));
  assert.equal(textOf(last), 'Answer 4.');
});

test('a stream continues after kill -9 if the model repeats what was read', async (t) => {
  const parts = await start(t);
  const { generation, id, cursor } = await halfRead(parts);
  const next = await parts.node.again();
  const resumed = follow(next.client.responses.stream({ response_id: id, starting_after: cursor }));
  const again = await parts.engine.next();
  assert.ok(again.body.seed > 0);
  assert.equal(again.body.seed, generation.body.seed);
  again.end('One ', 'two ', 'three.');
  assert.deepEqual([await resumed.done, resumed.text], [undefined, 'three.']);
  assert.equal(resumed.events[0].sequence_number, cursor + 1);
  assert.equal(textOf(resumed.last().response), 'One two three.');
});

for (const pieces of [['One ', 'more.'], ['One ']]) {
  test(`a stream fails after kill -9 if the text becomes "${pieces.join('')}"`, async (t) => {
    const parts = await start(t);
    const { id, cursor } = await halfRead(parts);
    const next = await parts.node.again();
    const helper = next.client.responses.stream({ response_id: id, starting_after: cursor });
    const readers = [follow(helper), eventsOf(next, id, cursor)];
    (await parts.engine.next()).end(...pieces);
    assert.equal(textOf(await ended(next.client, { id })), pieces.join(''));
    await readers[0].done;
    await assert.rejects(helper.finalResponse(), { code: 'response_restarted' });
    const error = await readers[1].done;
    assert.equal(error.code, 'response_restarted');
    assert.deepEqual(
      readers.map((it) => it.text),
      ['', ''],
    );

    const fresh = eventsOf(next, id, error.error.message_coded.values.number);
    assert.deepEqual([await fresh.done, fresh.text], [undefined, pieces.join('')]);
    assert.equal(fresh.events[0].type, 'response.created');
  });
}

test('the stream of a rewritten answer survives another kill -9', async (t) => {
  const parts = await start(t);
  const { id, cursor } = await halfRead(parts);
  const second = await parts.node.again();
  const rewritten = eventsOf(second, id, cursor + 1);
  (await parts.engine.next()).say('One ', 'new ');
  await rewritten.has('One new ');
  const third = await second.again();
  const resumed = eventsOf(third, id, rewritten.last().sequence_number);
  (await parts.engine.next()).end('One ', 'new ', 'text.');
  assert.deepEqual([await resumed.done, resumed.text], [undefined, 'text.']);
  assert.equal((await eventsOf(third, id, cursor).done).code, 'response_restarted');
});

test('a node that stops tells its streams, and its successor finishes', async (t) => {
  const parts = await start(t, ['--drain-time', '1']);
  const { reader, id } = await halfRead(parts);
  const next = await parts.node.again('SIGTERM');
  assert.equal((await reader.done).code, 'draining');
  (await parts.engine.next()).end('One ', 'two ', 'three.');
  assert.equal(textOf(await ended(next.client, { id })), 'One two three.');
});

test('a failure that may pass is tried three times, and any other once', async (t) => {
  const { engine, node, client, responses } = await start(t);
  const lucky = await responses.create(inBackground('wait'));
  (await engine.next()).fail();
  const half = await engine.next();
  half.say('Lost ');
  half.fail();
  (await engine.next()).end('At last.');
  assert.equal(textOf(await ended(client, lucky)), 'At last.');

  const unlucky = await responses.create(inBackground('wait'));
  for (let i = 0; i < 3; ++i) (await engine.next()).fail();
  const { status, error } = await ended(client, unlucky);
  assert.deepEqual([status, error.code], ['failed', 'server_error']);
  const reader = eventsOf(node, unlucky.id);
  assert.match((await reader.done).message, /out of memory/);
  assert.equal(reader.last().type, 'response.failed');

  const bad = await responses.create(inBackground('wait'));
  (await engine.next()).fail(400, 'no such thing');
  assert.equal((await ended(client, bad)).error.code, 'invalid_prompt');

  const seeded = follow(responses.create(inBackground('wait', { stream: true })));
  (await engine.next()).fail(400, 'no seeds here');
  const unseeded = await engine.next();
  assert.equal(unseeded.body.seed, undefined);
  unseeded.end('Fine.');
  assert.deepEqual([await seeded.done, seeded.text], [undefined, 'Fine.']);
});

test('a response that was interrupted 20 times fails', async (t) => {
  const { engine, node, responses } = await start(t);
  const created = await responses.create(inBackground('wait'));
  await engine.next();
  const often = () => runSql(node, 'UPDATE responses SET starts = starts + 19');
  const { client } = await node.again('SIGKILL', often);
  assert.match((await ended(client, created)).error.message, /20 times/);
});

test('a response belongs to its key, and expires', async (t) => {
  const { keys, flags } = twoKeys(t);
  const { node } = await start(t, flags);
  const [alice, bob] = keys.map((key) => clientOf(node, key));
  const kept = await ended(alice, await alice.responses.create(inBackground('a')));
  const brief = await ended(
    alice,
    await alice.responses.create(inBackground('a', { store: false })),
  );
  for (const verb of ['retrieve', 'cancel', 'delete']) {
    await assert.rejects(bob.responses[verb](kept.id), { status: 404 });
  }
  await assert.rejects(bob.responses.retrieve(kept.id, { stream: true }), { status: 404 });
  assert.ok(isOnDisk(node, textOf(brief)));

  const anHourLater = () => runSql(node, 'UPDATE responses SET expires_at = expires_at - 3600');
  const later = clientOf(await node.again('SIGKILL', anHourLater), keys[0]);
  assert.deepEqual(await later.responses.retrieve(kept.id), kept);
  await assert.rejects(later.responses.retrieve(brief.id), { status: 404 });
  await eventually(() => !isOnDisk(node, textOf(brief)), 'its text is erased', slow);
});

test('the files of a response outlast their upload and the node', async (t) => {
  const { engine, node, client, responses } = await start(t);
  const file = await upload(clientOf(node), 'The gate is painted green.', 'user_data', 'gate.txt');
  const notes = `data:text/plain;base64,${btoa('The door is painted blue.')}`;
  const content = [
    { type: 'input_file', file_id: file.id },
    { type: 'input_file', filename: 'door.txt', file_data: notes },
    { type: 'input_text', text: 'Which colours? I can wait' },
  ];
  const created = await responses.create(inBackground([{ role: 'user', content }]));
  await engine.next();
  await client.files.delete(file.id);
  const prompts = [];
  const answerAll = () => (engine.onPrompt = (body) => prompts.push(JSON.stringify(body)));
  const next = await node.again('SIGKILL', answerAll);
  assert.equal((await ended(next.client, created)).status, 'completed');
  assert.match(prompts.join(), /painted green/);
  assert.match(prompts.join(), /painted blue/);
});

test("OpenAI's Python client polls, resumes, repeats and deletes", async (t) => {
  const { node } = await start(t);
  const program = fileURLToPath(new URL('../support/python/background.py', import.meta.url));
  const env = { NODE_URL: node.url, PYTHONPATH: required('MURMUR_PYTHON_PACKAGES') };
  const { code, stderr } = await runProgram(['python3', '-B', program], { env });
  assert.equal(code, 0, stderr);
});
