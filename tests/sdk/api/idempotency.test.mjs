// Requests that are repeated with their Idempotency-Key.
import assert from 'node:assert/strict';
import test from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { chatRoute, clientOf, requestLine, upload } from '../support/batch_api.mjs';
import { ask, eventually } from '../support/murmur.mjs';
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

const keyed = (key, more = {}) => ({ headers: { 'Idempotency-Key': key }, ...more });
const local = (text, more = {}) => ask(text, { model: 'local', ...more });
const chat = async (client, text, options) =>
  (await client.chat.completions.create(local(text), options)).choices[0].message.content;

async function start(t, args) {
  const engine = await steeredEngine(t);
  return { engine, node: await steeredNode(t, engine, args) };
}

async function post(node, path, body, key) {
  const response = await fetch(
    node.url + path,
    keyed(key, { method: 'POST', body: JSON.stringify(body) }),
  );
  const { status, headers } = response;
  const [type, replayed] = [headers.get('Content-Type'), headers.get('Idempotent-Replayed')];
  return { status, type, replayed, text: await response.text() };
}

test('each route generates once, and repeats its answer after kill -9', async (t) => {
  const { engine, node } = await start(t);
  const requests = [false, true].flatMap((stream) => [
    [chatRoute, ask('a', { stream })],
    [chatRoute, local('a', { stream })],
    ['/v1/responses', { input: 'a', stream }],
    ['/v1/messages', ask('a', { max_tokens: 9, stream })],
    ['/v1/completions', { prompt: 'a', stream }],
    ['/api/chat', local('a', { stream })],
    ['/api/generate', { model: 'local', prompt: 'a', stream }],
  ]);
  requests.push(['/v1/embeddings', { input: 'a' }], ['/api/embed', { model: 'local', input: 'a' }]);
  const answers = [];
  for (const [i, [path, body]] of requests.entries()) {
    const first = await post(node, path, body, `key ${i}`);
    assert.deepEqual([first.status, first.replayed], [200, null], `${path}: ${first.text}`);
    assert.equal(first.type, (await post(node, path, body, '')).type, path);
    answers.push({ ...first, replayed: 'true' });
    assert.deepEqual(await post(node, path, body, `key ${i}`), answers[i]);
  }
  const next = await node.again();
  for (const [i, [path, body]] of requests.entries()) {
    assert.deepEqual(await post(next, path, body, `key ${i}`), answers[i]);
  }
  assert.equal(engine.count, 2 * requests.length);
});

test('repeats join a request that runs, also after its client has hung up', async (t) => {
  const { engine, node } = await start(t);
  const hangUp = new AbortController();
  const first = chat(node.client, 'wait', keyed('k', { signal: hangUp.signal }));
  const generation = await engine.next();
  hangUp.abort();
  await assert.rejects(first);
  const repeats = [1, 2, 3].map(() => chat(node.client, 'wait', keyed('k')));
  await assert.rejects(chat(node.client, 'other', keyed('k')), { status: 422 });
  generation.end('Only once.');
  assert.deepEqual(await Promise.all(repeats), Array(3).fill('Only once.'));

  const atOnce = Array.from({ length: 20 }, () => chat(node.client, 'a', keyed('many')));
  assert.deepEqual(await Promise.all(atOnce), Array(20).fill('Answer 2.'));
});

test('a repeated stream starts from its beginning, and then follows the model', async (t) => {
  const { engine, node } = await start(t);
  const open = () =>
    node.client.chat.completions.create(local('wait', { stream: true }), keyed('k'));
  const stream = open();
  const first = follow(stream);
  const generation = await engine.next();
  generation.say('One ');
  await first.has('One ');
  (await stream).controller.abort();
  const second = follow(open());
  await second.has('One ');
  generation.end('two.');
  assert.deepEqual([await second.done, second.text, engine.count], [undefined, 'One two.', 1]);
});

test('a key with another request is an error in the form of its API', async (t) => {
  const { engine, node } = await start(t);
  await chat(node.client, 'a', keyed('k'));
  const reused = { status: 422, code: 'idempotency_key_reused' };
  await assert.rejects(chat(node.client, 'b', keyed('k')), reused);
  await assert.rejects(node.client.responses.create(inBackground('a'), keyed('k')), reused);
  const anthropic = new Anthropic({ baseURL: node.url, apiKey: 'none', maxRetries: 0 });
  const refused = await anthropic.messages.create(local('a'), keyed('k')).catch((error) => error);
  assert.deepEqual([refused.status, refused.error.type], [422, 'error']);
  assert.equal(engine.count, 1);
});

test('failures are not kept', async (t) => {
  const { engine, node } = await start(t, ['--queue-jobs', '1']);
  const failing = assert.rejects(chat(node.client, 'wait', keyed('k')), { status: 500 });
  const generation = await engine.next();
  await assert.rejects(chat(node.client, 'a', keyed('full')), { status: 429 });
  generation.fail();
  await failing;
  assert.equal(await chat(node.client, 'a', keyed('full')), 'Answer 2.');

  const open = () =>
    node.client.chat.completions.create(local('wait', { stream: true }), keyed('k'));
  const silent = open();
  const late = await engine.next();
  await silent; // its head comes after two seconds
  late.fail();
  assert.match((await follow(silent).done).message, /out of memory/);
  const second = follow(open());
  (await engine.next()).end('Whole.');
  assert.deepEqual([await second.done, second.text], [undefined, 'Whole.']);

  assert.equal((await post(node, chatRoute, {}, 'typo')).status, 400);
  assert.equal(await chat(node.client, 'a', keyed('typo')), 'Answer 5.');
});

test('a stream that the node itself fails at its end is not kept', async (t) => {
  const { engine, node } = await start(t);
  const body = { input: 'wait', stream: true };
  const first = post(node, '/v1/responses', body, 'k'); // the SDK is slow with such long lines
  (await engine.next()).end(...Array(33).fill('x'.repeat(512 << 10)));
  assert.ok((await first).text.includes('the answer is longer'));
  const second = follow(node.client.responses.create(body, keyed('k')));
  (await engine.next()).end('Short.');
  assert.deepEqual([await second.done, second.text], [undefined, 'Short.']);
});

test('keys belong to an API key, store no prompt, and expire', async (t) => {
  const { keys, flags } = twoKeys(t);
  const { node } = await start(t, flags);
  const [alice, bob] = keys.map((key) => clientOf(node, key));
  assert.equal(await chat(alice, 'my secret', keyed('my own key')), 'Answer 1.');
  assert.equal(await chat(bob, 'my secret', keyed('my own key')), 'Answer 2.');
  assert.equal(await chat(alice, 'my secret', keyed('my own key')), 'Answer 1.');
  const texts = ['Answer 1.', 'my secret', 'my own key', keys[0]];
  assert.deepEqual(
    texts.filter((text) => isOnDisk(node, text)),
    ['Answer 1.'],
  );

  const aDayLater = () =>
    runSql(node, 'UPDATE idempotency_keys SET expires_at = expires_at - 86400');
  const next = await node.again('SIGKILL', aDayLater);
  assert.equal(await chat(clientOf(next, keys[0]), 'other', keyed('my own key')), 'Answer 3.');
  await eventually(() => !isOnDisk(node, 'Answer 2.'), 'the answer is erased', slow);
});

test('the official SDKs send no key by themselves, so nothing is stored', async (t) => {
  const { node } = await start(t);
  await node.client.chat.completions.create(local('a'));
  await node.client.responses.create({ input: 'a' });
  await new Anthropic({ baseURL: node.url, apiKey: 'none' }).messages.create(
    ask('a', { max_tokens: 9 }),
  );
  assert.ok(!isOnDisk(node, 'Answer '));
});

test('a key makes one background response', async (t) => {
  const { engine, node } = await start(t);
  const create = ({ client }, more) =>
    client.responses.create(inBackground('a', more), keyed('k')).withResponse();
  await assert.rejects(create(node, { input: [] }), { status: 400 });
  const all = await Promise.all([1, 2, 3, 4].map(() => create(node)));
  assert.equal(new Set(all.map((it) => it.data.id)).size, 1);
  const replayed = all.map((it) => it.response.headers.get('Idempotent-Replayed'));
  assert.equal(replayed.filter((it) => it === 'true').length, 3);
  const { id } = await ended(node.client, all[0].data);

  const next = await node.again();
  const { data } = await create(next);
  assert.deepEqual([data.id, textOf(data), engine.count], [id, 'Answer 1.', 1]);
  await assert.rejects(create(next, { input: 'b' }), { status: 422 });
  await next.client.responses.delete(id);
  const streams = [1, 2].map(() => follow(create(next, { stream: true }).then((it) => it.data)));
  for (const it of streams) assert.deepEqual([await it.done, it.text], [undefined, 'Answer 2.']);
});

test('a key makes one batch', async (t) => {
  const { node } = await start(t);
  const { id } = await upload(clientOf(node), requestLine('only', local('a')));
  const order = { input_file_id: id, endpoint: chatRoute, completion_window: '24h' };
  const create = ({ client }, more) => client.batches.create({ ...order, ...more }, keyed('k'));
  await assert.rejects(create(node, { input_file_id: 'file-none' }));
  const [first, second] = await Promise.all([create(node), create(node)]);
  const next = await node.again();
  const { data, response } = await create(next).withResponse();
  assert.deepEqual([second.id, data.id], [first.id, first.id]);
  assert.equal(response.headers.get('Idempotent-Replayed'), 'true');
  assert.equal((await next.client.batches.list()).data.length, 1);
  await assert.rejects(create(next, { metadata: { a: 'b' } }), { status: 422 });
});
