// The walls of the prompt cache, erasing it on all members, and devices that need consent.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import test from 'node:test';
import { clientOf, upload } from '../support/batch_api.mjs';
import { engine, stateFiles, story } from '../support/chats.mjs';
import { folderOf } from '../support/document_nodes.mjs';
import { familyModel } from '../support/families.mjs';
import { bigModel, headFlags, lender, standing } from '../support/lending.mjs';
import { eventually, foreignServer, gossipNode, run } from '../support/murmur.mjs';
import { scratch, script, startNode } from '../support/murmur.mjs';

const always = [...engine, '--ctx', '4096', '--guesser', 'off', '--engine-arg=--always-together'];
const llama = (t) => familyModel(t, 'llama', {}, { isDeep: true });
const keys = ['first-0123456789abcdef', 'second-0123456789abcdef'];
const [first, second] = keys.map((it) => ({ Authorization: `Bearer ${it}` }));
const proxied = (address) => ({ 'X-Forwarded-For': address });

function keyFlags(t) {
  const path = join(scratch(t), 'keys');
  writeFileSync(path, keys.join('\n'), { mode: 0o600 });
  return ['--api-key-file', path];
}

async function call(node, method, path, body, headers = {}) {
  headers = { 'Content-Type': 'application/json', ...headers };
  const response = await fetch(node.url + path, { method, headers, body: JSON.stringify(body) });
  return { status: response.status, ...(await response.json()) };
}
const chat = (node, content, { headers, ...more } = {}) => {
  const body = { model: 'murmur', messages: [{ role: 'user', content }], max_tokens: 1, ...more };
  return call(node, 'POST', '/v1/chat/completions', body, headers);
};

/** Returns whether most of a text came from the cache. */
async function isCached(node, content, more) {
  const { usage, error } = await chat(node, content, more);
  assert.equal(error, undefined);
  return usage.prompt_tokens_details?.cached_tokens > 600;
}

async function asks(node, ...members) {
  const up = async () => (await node.health()).peers.up;
  await eventually(async () => `${(await up()).sort()}` === `${members}`, `it asks ${members}`);
}

for (const slots of ['1', '2']) {
  test(`keys match only their own chats, with ${slots} slots`, async (t) => {
    const flags = ['--model', llama(t), ...always, '--slots', slots, ...keyFlags(t)];
    const node = await startNode(t, 'desk', flags);
    const [old, latest] = [story(1, 900), story(2, 900)];
    for (const it of [old, story(3, 900), latest]) await chat(node, it, { headers: first });
    for (const it of [latest, old]) {
      assert.equal(await isCached(node, it, { headers: second }), false);
      assert.equal(await isCached(node, it, { headers: second }), true);
      assert.equal(await isCached(node, it, { headers: first }), true);
    }
    await chat(node, story(5, 900), { headers: first, model: 'local', id_slot: 0 });
    const shown = await (await fetch(`${node.url}/slots`, { headers: second })).text();
    assert.ok(shown.includes('n_ctx') && !shown.includes(story(5, 900).slice(0, 20)), shown);
    const inSlot = { headers: second, model: 'local', id_slot: 0 };
    assert.equal(await isCached(node, story(5, 900), inSlot), false);
    // The second answer of a request has a slot of its own.
    await chat(node, story(4, 900), { headers: first, model: 'local', n: Number(slots) });
    assert.equal(await isCached(node, story(4, 900), { headers: second }), false);
  });
}

test('a member keeps the keys of the asking device apart', async (t) => {
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', 'none', ...keyFlags(t)]);
  await gossipNode(t, 'attic', ['join', desk.token], ['--model', llama(t), ...always]);
  const text = story(1, 900);
  const isAnswered = async () => (await chat(desk, text, { headers: first })).status === 200;
  await eventually(isAnswered, 'attic answers');
  for (const model of ['murmur', 'llama']) {
    assert.equal(await isCached(desk, text, { model, headers: first }), true);
    await chat(desk, story(model.length, 900), { model, headers: first });
    assert.equal(await isCached(desk, story(model.length, 900), { model, headers: second }), false);
  }
});

test('a household shares its cache, except for private chats', async (t) => {
  const node = await startNode(t, 'desk', ['--model', llama(t), ...always]);
  const [shared, owners, guests] = [story(1, 900), story(2, 900), story(3, 900)];
  const local = (headers) => ({ model: 'local', headers });
  await chat(node, shared);
  assert.equal(await isCached(node, shared, { headers: proxied('10.0.0.7') }), true);
  await chat(node, owners, local());
  assert.equal(await isCached(node, owners, local(proxied('10.0.0.7'))), false);
  assert.equal(await isCached(node, owners, local({ 'User-Agent': 'another program' })), false);
  assert.equal(await isCached(node, owners, local()), true);
  await chat(node, guests, local(proxied('10.0.0.7')));
  assert.equal(await isCached(node, guests, local(proxied('10.0.0.7'))), true);
  assert.equal(await isCached(node, guests, { headers: proxied('10.0.0.8') }), false);
});

test("a server's own cache serves no second key, and forget names that server", async (t) => {
  const { url } = await foreignServer(t, ['--model', llama(t), '--parallel', '1']);
  const node = await startNode(t, 'desk', ['--engine', url, ...keyFlags(t)]);
  const text = story(1, 900);
  await chat(node, text, { headers: first });
  assert.equal(await isCached(node, text, { headers: first }), true);
  const message = { model: 'local', max_tokens: 1, messages: [{ role: 'user', content: text }] };
  const { usage } = await call(node, 'POST', '/v1/messages', message, second);
  assert.ok(usage.input_tokens > 900, JSON.stringify(usage));
  assert.equal(await isCached(node, text, { headers: second }), false);
  const env = { MURMUR_API_KEY: keys[0] };
  const { stdout } = await run(['forget', '--node', node.url], { env });
  assert.match(stdout, /cannot erase the cache of the server that runs the model of desk/);
});

test("a private chat does not keep the household from a server's own cache", async (t) => {
  const { url } = await foreignServer(t, ['--model', llama(t), '--parallel', '1']);
  const node = await startNode(t, 'desk', ['--engine', url]);
  const guest = { headers: proxied('10.0.0.7') };
  await chat(node, story(1, 900), { model: 'local' });
  assert.equal(await isCached(node, `${story(1, 900)} And?`, guest), false);
  await chat(node, story(2, 900), guest);
  assert.equal(await isCached(node, story(2, 900), guest), true);
});

test('a server named by --peer tells no key what it has cached', async (t) => {
  const { url } = await foreignServer(t, ['--model', llama(t), '--parallel', '1']);
  const flags = ['--model', 'none', '--peer', `${url}#llama`];
  const open = await startNode(t, 'den', flags);
  const keyed = await startNode(t, 'desk', [...flags, ...keyFlags(t)]);
  await chat(keyed, story(1, 900), { headers: first });
  assert.equal(await isCached(keyed, story(1, 900), { headers: second }), false);
  assert.equal(await isCached(open, story(1, 900)), true);
});

test('a node named by --peer keeps the keys of the asking node apart', async (t) => {
  const attic = await startNode(t, 'attic', ['--model', llama(t), ...always]);
  const desk = await startNode(t, 'desk', ['--model', 'none', '--peer', attic.url, ...keyFlags(t)]);
  await chat(desk, story(1, 900), { headers: first });
  assert.equal(await isCached(desk, story(1, 900), { headers: first }), true);
  assert.equal(await isCached(desk, story(1, 900), { headers: second }), false);
});

test('a deletion reaches the member that has read the text, also after it was away', async (t) => {
  const reads = ['--model', llama(t), ...always, '--keep-chats'];
  let desk = await gossipNode(t, 'desk', ['up'], ['--model', 'none', '--keep-chats']);
  let attic = await gossipNode(t, 'attic', ['join', desk.token], reads);
  await asks(desk, 'attic');
  const about = (file) => [{ type: 'file', file }, { type: 'text', text: 'What is it?' }];
  const inline = (text) => about({ filename: 'a.txt', file_data: btoa(text) });
  const inChat = (id) => ({ headers: { 'Murmur-Chat': id } });
  const [kept, own] = [story(1, 900), story(2, 900)];
  await chat(desk, kept, inChat('kept'));
  await chat(attic, own);

  await t.test('a chat', async () => {
    await chat(desk, story(3, 900), inChat('gone'));
    const { murmur } = await call(desk, 'DELETE', '/murmur/chats/gone');
    assert.deepEqual([murmur.unreached, murmur.remains], [[], []]);
    assert.equal(await isCached(desk, story(3, 900)), false);
  });
  await t.test('a file', async () => {
    const { id } = await upload(clientOf(desk), story(4, 900), 'user_data', 'a.txt');
    await chat(desk, about({ file_id: id }));
    assert.equal(await isCached(desk, inline(story(4, 900))), true);
    await call(desk, 'DELETE', `/v1/files/${id}`);
    assert.equal(await isCached(desk, inline(story(4, 900))), false);
  });
  await t.test('a document that was also sent with a question', async () => {
    const sent = { method: 'POST', body: Buffer.from(story(7, 900)) };
    const { id } = await (await fetch(`${desk.url}/murmur/documents?name=a.txt`, sent)).json();
    await chat(desk, inline(story(7, 900)));
    assert.equal(await isCached(desk, inline(story(7, 900))), true);
    await call(desk, 'DELETE', `/murmur/documents?id=${id}`);
    assert.equal(await isCached(desk, inline(story(7, 900))), false);
  });
  await t.test("a chat's response in the background", async () => {
    const body = { model: 'murmur', input: story(8, 900), max_output_tokens: 1, background: true };
    const { id } = await call(desk, 'POST', '/v1/responses', body, inChat('slow').headers);
    const hasEnded = async () => (await call(desk, 'GET', `/v1/responses/${id}`)).usage;
    await eventually(hasEnded, 'the response ends');
    await call(desk, 'DELETE', '/murmur/chats/slow');
    assert.equal(await isCached(desk, story(8, 900)), false);
  });
  await t.test('a library', async () => {
    const folder = folderOf(t, 'house', { 'a.txt': story(5, 900) });
    const add = () => run(['library', 'add', folder, '--node', desk.url]);
    await add();
    await chat(desk, about({ file_id: 'library-house' }));
    assert.equal(await isCached(desk, about({ file_id: 'library-house' })), true);
    await run(['library', 'rm', 'house', '--node', desk.url]);
    await add();
    assert.equal(await isCached(desk, about({ file_id: 'library-house' })), false);
  });
  await t.test('a library that turns private', async () => {
    const add = (name, ...flags) =>
      run(['library', 'add', folder, '--name', name, ...flags, '--node', desk.url]);
    const folder = folderOf(t, 'notes', { 'a.txt': story(9, 900) });
    for (const name of ['diary', 'copy']) await add(name);
    await chat(desk, about({ file_id: 'library-diary' }));
    await add('diary', '--plan=local');
    assert.equal(await isCached(desk, about({ file_id: 'library-copy' })), false);
    const { stdout } = await run(['library', '--node', desk.url]);
    assert.deepEqual(stdout.match(/^\w+(?=.*private)/gm), ['diary']);
  });
  await t.test("other chats stay, whatever a chat's id is", async () => {
    await call(desk, 'DELETE', '/murmur/chats/members');
    assert.equal(await isCached(desk, kept, inChat('kept')), true);
  });
  await t.test('a member that is away is named, and erases when it is back', async () => {
    await chat(desk, story(6, 900), inChat('later'));
    await attic.stop();
    const files = stateFiles(attic.data).length;
    const { murmur } = await call(desk, 'DELETE', '/murmur/chats/later');
    assert.deepEqual(murmur.unreached, ['attic']);
    const removed = await run(['library', 'rm', 'house', '--node', desk.url]);
    assert.match(removed.stdout, /Not reached: attic/);
    await desk.stop();
    desk = await gossipNode(t, 'desk', ['up'], ['--model', 'none'], desk.data);
    const { stdout } = await run(['keys', 'token', '--data', desk.data]);
    attic = await gossipNode(t, 'attic', ['join', stdout.trim()], reads, attic.data);
    await eventually(() => stateFiles(attic.data).length === files - 2, 'both are erased');
    await asks(desk, 'attic');
    assert.equal(await isCached(desk, story(6, 900)), false);
    assert.equal(await isCached(desk, kept), true);
  });
  await t.test("forget erases this device's chats there, and not the member's own", async () => {
    await call(desk, 'POST', '/murmur/chats', { erase: true });
    assert.equal(await isCached(desk, kept), false);
    assert.equal(await isCached(attic, own), true);
  });
});

test('a split model refuses what a lender must not see, and answers under its name', async (t) => {
  const head = await gossipNode(t, 'desk', ['up'], headFlags(bigModel(t)));
  await lender(t, 'attic', head, '130M');
  await standing(head);
  const messages = [{ role: 'user', content: 'Hi' }];
  for (const [path, body] of [
    ['/v1/chat/completions', { messages, max_tokens: 1, stream: true }],
    ['/v1/messages', { messages, max_tokens: 1 }],
    ['/v1/responses', { input: 'Hi', max_output_tokens: 16 }],
    ['/api/chat', { messages, stream: false, options: { num_predict: 1 } }],
  ]) {
    const refusal = await call(head, 'POST', path, { ...body, model: 'local' });
    assert.equal(refusal.status, 400, path);
    assert.match(JSON.stringify(refusal), /could read it: attic; ask with --plan auto/);
    const named = { method: 'POST', body: JSON.stringify({ ...body, model: 'big' }) };
    assert.equal((await fetch(head.url + path, named)).status, 200, path);
  }
  const unnamed = await call(head, 'POST', '/v1/completions', { prompt: 'Hi', max_tokens: 1 });
  assert.equal(unnamed.status, 200);
  const alone = { murmur: { layers: 0 } };
  const file = { type: 'file', file: { filename: 'a.txt', file_data: btoa('It rained.') } };
  assert.match((await chat(head, [file], alone)).error.message, /could read it: attic/);
  assert.equal((await chat(head, 'Hi', alone)).status, 200);

  const askThrough = async (name, trusted) => {
    const flags = ['--model', 'none', '--share-with', trusted];
    const pi = await gossipNode(t, name, ['join', head.token], flags);
    await asks(pi, 'desk');
    return chat(pi, 'Hi');
  };
  const { error } = await askThrough('pi', 'desk');
  assert.match(error.message, /attic, which --share-with excludes/);
  assert.equal((await askThrough('den', 'desk,attic')).status, 200);
});

/** Starts an Ollama whose model runs in its cloud. `got` has the bodies of its chats. */
async function cloudOllama(t) {
  const got = [];
  const replies = {
    '/v1/models': { data: [{ id: 'large-70b', owned_by: 'library' }] },
    '/api/version': { version: '0.20.0' },
    '/api/show': { remote_host: 'https://cloud.test', capabilities: ['completion'] },
    '/api/chat': { message: { role: 'assistant', content: 'Far.' }, done: true },
  };
  const server = createServer(async (request, response) => {
    let body = '';
    for await (const part of request) body += part;
    if (request.url === '/api/chat') got.push(body);
    const type = request.url === '/api/chat' ? 'application/x-ndjson' : 'application/json';
    response.writeHead(replies[request.url] ? 200 : 404, { 'Content-Type': type });
    response.end(`${JSON.stringify(replies[request.url] ?? {})}\n`);
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  return { got, flags: ['--engine', `http://127.0.0.1:${server.address().port}`, '--ctx', '4096'] };
}

test('a server outside the home needs consent for texts, and its owner for the exam', async (t) => {
  delete process.env.MURMUR_NO_EXAM;
  t.after(() => (process.env.MURMUR_NO_EXAM = '1'));
  const cloud = await cloudOllama(t);
  const near = ['--script', script(t, 'small-1b', [{ answer: 'Near.' }], { aggregates: false })];
  let laptop = await gossipNode(t, 'laptop', ['up'], cloud.flags);
  const desk = await gossipNode(t, 'desk', ['join', laptop.token], near);
  const shown = async () => (await run(['peers', '--node', desk.url])).stdout.replace(/\s+/g, ' ');
  const unsent = { method: 'POST', headers: { 'Murmur-Unsent': '1' } };
  const body = JSON.stringify({ model: 'local', messages: [{ role: 'user', content: 'Draft' }] });
  assert.equal((await fetch(`${laptop.url}/v1/chat/completions`, { ...unsent, body })).status, 200);
  const cure = /outside the home\. It gets none .* --allow-outside laptop/;
  await eventually(async () => cure.test(await shown()), 'peers shows it');
  const answer = async (node, more) =>
    (await chat(node, 'Write a poem.', { max_tokens: 9, ...more })).choices?.[0].message.content;
  assert.equal(await answer(desk), 'Near.');
  assert.equal(await answer(desk, { model: 'large-70b' }), undefined);

  const agrees = [...near, '--allow-outside', 'laptop'];
  const den = await gossipNode(t, 'den', ['join', laptop.token], agrees);
  await asks(den, 'desk', 'laptop');
  await eventually(() => /exam is over|cannot examine laptop/.test(den.log.join('')), 'den tries');
  assert.deepEqual(cloud.got, []);
  assert.equal(await answer(den, { murmur: { wait_for_all: true }, model: 'murmur:moa' }), 'Near.');
  assert.match(cloud.got.join(), /Write a poem/);
  const { error } = await chat(laptop, 'My diary', { model: 'local' });
  assert.match(error.message, /private, but large-70b runs on a server outside the home/);
  assert.doesNotMatch(cloud.got.join(), /My diary/);
  assert.equal(await answer(laptop, { model: 'large-70b' }), 'Far.');

  await laptop.stop();
  laptop = await gossipNode(t, 'laptop', ['up'], [...cloud.flags, '--exam'], laptop.data);
  await eventually(() => cloud.got.length > 10, `${laptop.name} is examined`);
});
