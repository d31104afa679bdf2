// Answers that the node holds in its memory for a client that may hang up.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ask, eventually } from '../support/murmur.mjs';
import { follow, isOnDisk, steeredEngine, steeredNode, twoKeys } from '../support/steered_node.mjs';

const idOf = (letter) => letter.repeat(16);

async function start(t) {
  const engine = await steeredEngine(t);
  const { keys, flags } = twoKeys(t);
  const node = await steeredNode(t, engine, flags);
  const call = (method, path, { key = keys[0], headers, body } = {}) =>
    fetch(node.url + path, {
      method,
      headers: { Authorization: `Bearer ${key}`, ...headers },
      body: body && JSON.stringify(body),
    });
  const held = (method, letter, more) => call(method, `/murmur/answers/${idOf(letter)}`, more);
  const post = (id, body) =>
    call('POST', '/v1/chat/completions', { headers: { 'Murmur-Hold': id }, body });
  /** Asks, reads the first word, and hangs up. Resolves with the engine's generation. */
  const begin = async (letter, chat = idOf('c')) => {
    const abort = new AbortController();
    const headers = {
      Authorization: `Bearer ${keys[0]}`,
      'Murmur-Hold': idOf(letter),
      'Murmur-Chat': chat,
    };
    const body = ask('wait', { model: 'local', stream: true });
    const options = { headers, signal: abort.signal };
    const reader = follow(node.client.chat.completions.create(body, options));
    const generation = await engine.next();
    generation.say('Quince');
    await reader.has('Quince');
    abort.abort();
    await reader.done;
    return generation;
  };
  return { engine, node, keys, call, held, post, begin };
}

test('an answer goes on without its client, in memory and for that client only', async (t) => {
  const { engine, node, keys, held, post, begin } = await start(t);
  const generation = await begin('a');
  const attached = await held('GET', 'a');
  assert.equal((await held('GET', 'a', { key: keys[1] })).status, 404);
  await held('DELETE', 'a', { key: keys[1] });
  generation.end(' jelly');
  const text = await attached.text();
  assert.match(text, /Quince.* jelly.*\[DONE\]/s);

  const again = await post(idOf('a'), ask('wait', { stream: true }));
  assert.equal(await again.text(), text);
  assert.ok(Number(again.headers.get('Murmur-Took-Ms')) > 0);
  assert.equal(engine.count, 1);
  assert.equal(isOnDisk(node, 'Quince'), false);
  await held('DELETE', 'a');
  assert.equal((await (await held('GET', 'a')).json()).error.code, 'answer_not_found');
});

test('deleting an answer cancels it, also before its request has come', async (t) => {
  const { engine, held, post, begin } = await start(t);
  const generation = await begin('a');
  const attached = await held('GET', 'a');
  await held('DELETE', 'a');
  await eventually(() => generation.closed, 'the engine stops');
  await assert.rejects(attached.text());

  await held('DELETE', 'b');
  assert.equal((await post(idOf('b'), ask('Late.'))).status, 404);
  assert.equal((await post('guessable', ask('Short.'))).status, 400);
  assert.equal(engine.count, 1);
});

test('deleting a chat erases its answers, and no others', async (t) => {
  const { call, held, begin } = await start(t);
  (await begin('a')).end();
  const running = await begin('b');
  await call('DELETE', `/murmur/chats/${idOf('c')}`);
  await eventually(() => running.closed, 'the engine stops');
  for (const letter of 'ab') assert.equal((await held('GET', letter)).status, 404);

  (await begin('d', idOf('o'))).end();
  await call('DELETE', `/murmur/chats/${idOf('c')}`);
  assert.match(await (await held('GET', 'd')).text(), /Quince/);
});

test('a refused request can be sent again with its id', async (t) => {
  const { held, post } = await start(t);
  assert.equal((await post(idOf('a'), ask('Hi', { model: 'nobody' }))).status, 404);
  const answer = await (await post(idOf('a'), ask('Hi'))).json();
  assert.equal(answer.choices[0].message.content, 'Answer 1.');
  assert.deepEqual(await (await held('GET', 'a')).json(), answer);
});
