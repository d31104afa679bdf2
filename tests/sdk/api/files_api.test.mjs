// /v1/files, through OpenAI's SDK and by hand.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { clientOf, requestLine, startBatch, storingNode, upload } from '../support/batch_api.mjs';
import { ask, eventually, scratch } from '../support/murmur.mjs';

const mib = 1 << 20;
const partHead = (name) => `--edge\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n`;
const formStart = `${partHead('purpose')}batch\r\n${partHead('file')}`;
const formEnd = '\r\n--edge--\r\n';

/** Begins an upload. Without a Content-Length it is chunked. `answer` has the status and error. */
function beginUpload(node, headers = {}) {
  const type = { 'Content-Type': 'multipart/form-data; boundary=edge' };
  const options = { method: 'POST', headers: { ...type, ...headers } };
  const sent = request(`${node.url}/v1/files`, options);
  sent.on('error', () => {}); // the node may close the connection after a refusal
  const answer = new Promise((resolve) =>
    sent.on('response', async (it) => resolve({ ...(await json(it)), http: it.statusCode })),
  );
  return { sent, answer };
}

/** Uploads so many mebibytes, which all differ. Resolves with the answer and their hash. */
async function uploadLarge(node, count, tail = '') {
  const { sent, answer } = beginUpload(node);
  const hash = createHash('sha1');
  sent.write(formStart);
  for (let i = 0; i < count; i++) {
    const piece = Buffer.alloc(mib, `\r\n--edg ${i}`);
    hash.update(piece);
    if (!sent.write(piece)) await once(sent, 'drain');
  }
  sent.end(tail + formEnd);
  return { ...(await answer), hash: hash.digest('hex') };
}

const contents = (node) =>
  readdirSync(node.data, { recursive: true }).filter((path) => /\/file-\w+$/.test(path));
const peakMib = (node) =>
  readFileSync(`/proc/${node.child.pid}/status`, 'utf8').match(/VmHWM:\s*(\d+)/)[1] / 1024;

test('a file is uploaded, listed in pages, read and deleted', async (t) => {
  const node = await storingNode(t);
  const { client } = node;
  const bytes = Buffer.from([...Array(256).keys()]);
  const file = await upload(client, bytes, 'user_data', '評論.bin');
  assert.deepEqual([file.object, file.bytes, file.filename], ['file', 256, '評論.bin']);
  assert.deepEqual(await client.files.retrieve(file.id), file);
  const content = await client.files.content(file.id);
  assert.equal(content.headers.get('x-content-type-options'), 'nosniff');
  assert.deepEqual(Buffer.from(await content.arrayBuffer()), bytes);

  const ids = [file.id];
  for (const text of 'abcd') ids.push((await upload(client, text)).id);
  const listed = async (query) => {
    const found = [];
    for await (const { id } of client.files.list(query)) found.push(id);
    return found;
  };
  assert.deepEqual(await listed({ limit: 2, order: 'asc' }), ids);
  assert.deepEqual(await listed({ limit: 3, purpose: 'batch' }), ids.slice(1).reverse());
  await assert.rejects(client.files.list({ limit: 0 }), { status: 400, param: 'limit' });

  const { id, object, deleted } = await client.files.delete(file.id);
  assert.deepEqual([id, object, deleted], [file.id, 'file', true]);
  for (const gone of ['retrieve', 'content', 'delete']) {
    await assert.rejects(client.files[gone](file.id), { status: 404, code: 'file_not_found' });
  }
  await assert.rejects(client.files.list({ after: 'file-0' }), { status: 400, param: 'after' });
  assert.equal(contents(node).length, 4);
  for await (const { id } of client.files.list({ limit: 1 })) await client.files.delete(id);
  assert.deepEqual(await listed({}), []);
});

test('200 MiB go up and down with flat memory, and one more byte is refused', async (t) => {
  const node = await storingNode(t);
  await upload(node.client, 'starts the store');
  const before = process.platform === 'linux' ? peakMib(node) : null;
  const file = await uploadLarge(node, 200);
  assert.equal(file.bytes, 200 * mib);
  const hash = createHash('sha1');
  for await (const piece of (await fetch(`${node.url}/v1/files/${file.id}/content`)).body) {
    hash.update(piece);
  }
  assert.equal(hash.digest('hex'), file.hash);
  if (before !== null) {
    t.diagnostic(`peak memory: ${before.toFixed(1)} MiB, then ${peakMib(node).toFixed(1)} MiB`);
    // A sanitizer holds freed memory back.
    const isSanitized = readFileSync(node.child.spawnfile).includes('__asan_init');
    assert.ok(isSanitized || peakMib(node) < before + 20);
  }
  await node.client.files.delete(file.id);
  const { http, error } = await uploadLarge(node, 200, 'x');
  assert.deepEqual([http, error.code], [413, 'file_too_large']);
  await eventually(() => contents(node).length === 1, 'the refused file is removed');
});

test('a client that expects 100 Continue gets it, or its refusal before it sends', async (t) => {
  const node = await storingNode(t);
  const expect = { Expect: '100-continue' };
  const small = beginUpload(node, expect);
  await once(small.sent, 'continue');
  small.sent.end(`${formStart}abc${formEnd}`);
  assert.equal((await small.answer).bytes, 3);

  for (const [headers, status] of [
    [{ 'Content-Length': 201 * mib }, 413],
    [{ 'Content-Type': 'application/json' }, 415],
    [{ Origin: 'https://other.example' }, 403],
  ]) {
    const { sent, answer } = beginUpload(node, { ...expect, ...headers });
    sent.on('continue', () => assert.fail('the node asked for the body'));
    assert.equal((await answer).http, status);
    sent.destroy();
  }
});

test('an upload that is broken off or malformed leaves nothing behind', async (t) => {
  const node = await storingNode(t);
  const { sent } = beginUpload(node);
  sent.write(formStart + 'x'.repeat(mib));
  await eventually(() => contents(node).length === 1, 'the node writes the file');
  assert.deepEqual((await node.client.files.list()).data, []);
  sent.destroy();
  await eventually(() => contents(node).length === 0, 'the part is removed');

  const cut = beginUpload(node);
  cut.sent.end(formStart + 'x'.repeat(mib));
  assert.equal((await cut.answer).error.message_coded.id, 'upload_malformed');
  await assert.rejects(upload(node.client, 'x', 'fine-tune'), { status: 400, param: 'purpose' });
  await eventually(() => contents(node).length === 0, 'both are removed');
});

test('files and batches belong to their key', async (t) => {
  const keys = ['first-key-of-the-house', 'second-key-of-the-house'];
  const keyFile = join(scratch(t), 'keys');
  writeFileSync(keyFile, keys.join('\n'), { mode: 0o600 });
  const node = await storingNode(t, [{ echo: true }], ['--api-key-file', keyFile]);
  const [owner, other] = keys.map((key) => clientOf(node, key));
  await assert.rejects(upload(node.client, 'x'), { status: 401 });
  const { id, input_file_id, endpoint } = await startBatch(owner, requestLine('a', ask('Hi')));

  const file = { type: 'file', file: { file_id: input_file_id } };
  for (const attempt of [
    () => other.files.retrieve(input_file_id),
    () => other.files.content(input_file_id),
    () => other.files.delete(input_file_id),
    () => other.chat.completions.create(ask([file])),
    () => other.batches.create({ input_file_id, endpoint }),
    () => other.batches.retrieve(id),
    () => other.batches.cancel(id),
    () => other.get(`/batches/${id}/results`),
    () => other.delete(`/batches/${id}`),
  ]) {
    await assert.rejects(attempt, { status: 404 }, String(attempt));
  }
  assert.deepEqual((await other.files.list()).data, []);
  assert.deepEqual((await other.batches.list()).data, []);
  const headers = { 'X-Api-Key': keys[0] };
  assert.equal((await fetch(`${node.url}/v1/batches/${id}`, { headers })).status, 200);
});

test('only the own page and allowed ones may send a form', async (t) => {
  const allowed = 'https://app.example';
  const node = await storingNode(t, [{ echo: true }], ['--allow-origin', allowed]);
  const statusWith = async (headers) => {
    const { sent, answer } = beginUpload(node, headers);
    sent.end(`${formStart}abc${formEnd}`);
    return (await answer).http;
  };
  assert.equal(await statusWith({ Origin: 'https://other.example' }), 403);
  assert.equal(await statusWith({ Origin: 'null' }), 403);
  assert.equal(await statusWith({ Referer: 'https://other.example/' }), 415);
  assert.equal(await statusWith({ Host: 'other.example', Origin: 'http://other.example' }), 403);
  assert.deepEqual((await node.client.files.list()).data, []);
  assert.equal(await statusWith({ Origin: node.url }), 200);
  assert.equal(await statusWith({ Origin: allowed }), 200);
  const headers = { Origin: allowed, 'Access-Control-Request-Method': 'DELETE' };
  const preflight = await fetch(`${node.url}/v1/files/x`, { method: 'OPTIONS', headers });
  assert.match(preflight.headers.get('access-control-allow-methods'), /DELETE/);
});

test('the routes forgive a wrong base URL, and name their methods', async (t) => {
  const node = await storingNode(t);
  const { id } = await upload(node.client, 'abc');
  for (const path of ['/files', '/v1/v1/batches', `/v1//files/${id}/`]) {
    assert.equal((await fetch(node.url + path)).status, 200, path);
  }
  const head = await fetch(`${node.url}/v1/files/${id}/content`, { method: 'HEAD' });
  assert.equal(head.headers.get('content-length'), '3');
  const put = await fetch(`${node.url}/v1/files/${id}`, { method: 'PUT' });
  assert.deepEqual([put.status, put.headers.get('allow')], [405, 'GET, HEAD, DELETE']);
  assert.equal((await fetch(`${node.url}/v1/files/${id}/other`)).status, 404);
  assert.equal((await node.health()).storage_trouble, null);
});

test('a chat reads a stored file as a document', async (t) => {
  const { client } = await storingNode(t);
  const { id } = await upload(client, 'The ferry leaves at noon.', 'user_data', 'ferry.txt');
  const parts = [
    { type: 'file', file: { file_id: id } },
    { type: 'text', text: 'When does the ferry leave?' },
  ];
  const { choices } = await client.chat.completions.create(ask(parts));
  assert.match(choices[0].message.content, /leaves at noon/);
  await client.files.delete(id);
  await assert.rejects(client.chat.completions.create(ask(parts)), { code: 'document_not_found' });
});
