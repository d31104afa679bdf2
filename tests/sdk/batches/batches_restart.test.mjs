// Batches outlive their node's process, in a store that is the node's own and forgets in time.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { batchWhen, clientOf, ended, linesAt, startBatch, upload } from '../support/batch_api.mjs';
import {
  assertAllAnswered,
  bytesIn,
  kill,
  nodeOn,
  requests,
  sql,
  storeIn,
} from '../support/batch_store.mjs';
import {
  ask,
  eventually,
  freePort,
  run,
  scratch,
  script,
  startNodeAt,
} from '../support/murmur.mjs';

const slow = 60_000;
const waitsAtTenth = (i) => (i === 10 ? 'wait' : '');
const hasTen = ({ request_counts }) => request_counts.completed >= 10;

/** Leaves a batch of 20 lines of which 10 have run. Resolves with it and these results. */
async function halfDone(t, data, end = kill) {
  const node = await nodeOn(t, data, { hangs: true });
  const batch = await startBatch(node.client, requests(20, waitsAtTenth));
  await batchWhen(node.client, batch, hasTen);
  const seen = await linesAt(node, `batches/${batch.id}/results`);
  await end(node);
  return { batch, seen };
}

test('a batch goes on after a kill or a stop, and its results so far stay', async (t) => {
  const stop = async (node) => assert.equal(await node.stop(), 0, 'a line does not delay it');
  for (const end of [kill, stop]) {
    const data = scratch(t);
    const { batch, seen } = await halfDone(t, data, end);
    const node = await nodeOn(t, data);
    const done = await ended(node.client, batch);
    const lines = await assertAllAnswered(node, done, 20);
    assert.deepEqual(lines.slice(0, 10), seen.slice(0, 10));
    assert.equal(done.murmur.members[0].lines, 20);
    const logged = new RegExp(`${batch.id} completed after \\d+ s: 20 of 20 lines answered`);
    await eventually(() => logged.test(node.log.join('')), 'a line in the log');
    const metrics = await (await fetch(`${node.url}/metrics`)).text();
    assert.match(metrics, /^murmur_batches_total\{status="completed"\} 1$/m);
    assert.match(metrics, /^murmur_batch_lines_total\{outcome="completed"\} 10$/m);
  }
});

test('kills from the moment of acceptance on lose no line and double none', async (t) => {
  const data = scratch(t);
  let node = await nodeOn(t, data);
  const text = requests(150, () => 'word '.repeat(1000));
  const batch = await startBatch(node.client, text);
  for (const completed of [0, 0, 1, 70, 150]) {
    await batchWhen(node.client, batch, (it) => it.request_counts.completed >= completed);
    await kill(node);
    node = await nodeOn(t, data);
  }
  await assertAllAnswered(node, await ended(node.client, batch), 150);
  assert.equal(readdirSync(join(storeIn(data), 'contents')).length, 2, 'input and output');
});

test('a batch whose window has passed ends with its results so far', async (t) => {
  const data = scratch(t);
  const { batch } = await halfDone(t, data);
  sql(storeIn(data), 'UPDATE batches SET expires_at = created_at');
  const node = await nodeOn(t, data);
  const done = await ended(node.client, batch);
  assert.equal(done.status, 'expired');
  assert.deepEqual(done.request_counts, { total: 20, completed: 10, failed: 10 });
  const errors = await linesAt(node, `files/${done.error_file_id}/content`);
  assert.deepEqual(
    errors.map((line) => [line.custom_id, line.error.code, line.response]),
    Array.from({ length: 10 }, (_, i) => [`r${i + 10}`, 'batch_expired', null]),
  );
});

test('a cancellation that a kill has interrupted runs no further line', async (t) => {
  const data = scratch(t);
  const { batch } = await halfDone(t, data);
  sql(storeIn(data), "UPDATE batches SET status = 'cancelling', cancelling_at = created_at");
  const node = await nodeOn(t, data);
  const done = await ended(node.client, batch);
  assert.deepEqual([done.status, done.request_counts.completed], ['cancelled', 10]);
});

test('text that has expired or was deleted leaves the disk', async (t) => {
  const data = scratch(t);
  let node = await nodeOn(t, data);
  const run = async (word) => {
    const text = requests(30, () => word);
    return ended(node.client, await startBatch(node.client, text));
  };
  const [old, deleted] = [await run('ancient'), await run('regretted'), await run('precious')];
  await node.client.files.delete(deleted.input_file_id);
  await fetch(`${node.url}/v1/batches/${deleted.id}`, { method: 'DELETE' });
  await eventually(() => !bytesIn(data).includes('regretted'), 'it is erased', slow);
  await kill(node);
  assert.ok(bytesIn(data).includes('ancient'));
  sql(storeIn(data), `UPDATE batches SET kept_until = 1 WHERE id = '${old.id}'`);
  sql(storeIn(data), `UPDATE files SET expires_at = 1 WHERE id = '${old.input_file_id}'`);
  node = await nodeOn(t, data);
  await eventually(() => !bytesIn(data).includes('ancient'), 'it has expired', slow);
  assert.ok(bytesIn(data).includes('precious'));
  assert.equal((await node.client.batches.list()).data.length, 1);
});

test('plain nodes on one device each find their own files again', async (t) => {
  const home = scratch(t);
  const store = join(home, 'murmur', 'jobs');
  const start = async (port, ...more) => {
    const args = ['--script', script(t, 'm', [{ echo: true }]), ...more];
    const node = await startNodeAt(t, port, args, { XDG_DATA_HOME: home });
    return Object.assign(node, { client: clientOf(node) });
  };
  for (const node of [await start(0), await start(await freePort(), '--temporary-store')]) {
    await upload(node.client, 'text');
    await node.stop();
  }
  const nodes = [await start(await freePort()), await start(await freePort())];
  for (const { client } of nodes) assert.deepEqual((await client.files.list()).data, []);
  assert.ok(!existsSync(store), 'nothing is made before it is needed');
  const files = await Promise.all(nodes.map(({ client }) => upload(client, 'text')));
  for (const [i, node] of nodes.entries()) {
    await kill(node);
    const { client } = await start(new URL(node.url).port);
    assert.deepEqual((await client.files.list()).data, [files[i]]);
  }
});

test('a node with an unfinished batch is not idle', async (t) => {
  const data = scratch(t);
  const { batch } = await halfDone(t, data);
  const node = await nodeOn(t, data, { args: ['--stop-when-idle', '0.001'] });
  if (node.child.exitCode === null) await once(node.child, 'exit');
  assert.deepEqual(sql(storeIn(data), 'SELECT id, status FROM batches'), [[batch.id, 'completed']]);
});

test('a store at its limit takes nothing new until something is deleted', async (t) => {
  const { client } = await nodeOn(t, scratch(t), { args: ['--store-mb', '1'] });
  const first = await upload(client, 'x'.repeat(600_000));
  const another = () => upload(client, 'x'.repeat(600_000));
  await assert.rejects(another, { status: 507, message: /more than 1 MiB.*--store-mb/ });
  await client.files.delete(first.id);
  await another();
});

test('a damaged or newer database is reported and left as it is, and chats go on', async (t) => {
  const harms = [
    [(store) => truncateSync(join(store, 'jobs.db'), 5000), /is damaged.*move it away/],
    [(store) => sql(store, 'PRAGMA user_version = 999'), /newer version of Murmur.*upgrade/],
  ];
  for (const [harm, message] of harms) {
    const data = scratch(t);
    await halfDone(t, data, (node) => node.stop());
    harm(storeIn(data));
    const before = bytesIn(data);
    const node = await nodeOn(t, data);
    await assert.rejects(upload(node.client, 'text'), { status: 503, message });
    assert.match((await node.health()).storage_trouble, message);
    await eventually(() => message.test(node.log.join('')), 'a line in the log');
    await node.client.chat.completions.create(ask('Are you there?'));
    assert.equal(await node.stop(), 0);
    assert.ok(bytesIn(data).equals(before));
  }
});

test('a changed byte in a stored file or text is noticed, and costs only that', async (t) => {
  const data = scratch(t);
  let node = await nodeOn(t, data);
  const text = 'x'.repeat(200_000);
  const [harmed, whole] = [await upload(node.client, text), await upload(node.client, text)];
  const { responses } = node.client;
  const stored = await responses.create({ model: 'murmur', input: 'Hi', background: true });
  const library = (name) => `${node.url}/murmur/library?name=${name}&file=a.txt&stamp=1`;
  await fetch(library('home'), { method: 'POST', body: 'The code is 7391.' });
  const hasEnded = async () => (await responses.retrieve(stored.id)).status === 'completed';
  await eventually(hasEnded, 'its end');
  await node.stop();
  const path = join(storeIn(data), 'contents', harmed.id);
  writeFileSync(path, readFileSync(path).fill('y', 70_000, 70_001));
  sql(storeIn(data), "UPDATE responses SET object = replace(object, 'Hi', 'Ho')");
  sql(storeIn(data), "UPDATE library SET text = replace(text, '7', '8')");

  node = await nodeOn(t, data);
  const content = async ({ id }) => (await node.client.files.content(id)).text();
  await assert.rejects(content(harmed));
  await assert.rejects(node.client.responses.retrieve(stored.id), /changed on the disk/);
  const answer = await run(['ask', '--node', node.url, '--library', 'home', 'What is the code?']);
  assert.match(answer.stderr, /changed on the disk/);
  assert.equal(await content(whole), text);
  await node.client.files.delete(harmed.id);
  await node.client.responses.delete(stored.id);
  assert.equal((await fetch(library('home'), { method: 'DELETE' })).status, 200);
});

test('a changed line of a batch fails alone', async (t) => {
  const data = scratch(t);
  const { batch } = await halfDone(t, data, (node) => node.stop());
  const last = '(SELECT max(position) FROM lines)';
  sql(storeIn(data), `UPDATE lines SET input = input || ' ' WHERE position = ${last}`);
  sql(storeIn(data), "UPDATE results SET text = text || ' ' WHERE position = 0");
  const { client } = await nodeOn(t, data);
  const done = await ended(client, batch);
  const errors = await (await client.files.content(done.error_file_id)).text();
  assert.deepEqual([done.status, errors.match(/changed on the disk/g).length], ['completed', 2]);
});
