// Batches on a disk that is full or read-only.
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { batchWhen, ended, startBatch, upload } from '../support/batch_api.mjs';
import { assertAllAnswered, kill, nodeOn, requests } from '../support/batch_store.mjs';
import { ask, eventually, scratch } from '../support/murmur.mjs';
import { disksMissing, enterNamespaces, execute } from '../support/namespaces.mjs';

const skip = (await enterNamespaces(fileURLToPath(import.meta.url))) || disksMissing();
const slow = 60_000;
const diskBytes = 32 << 20;
const full = /the disk of .* is full; free some space/;

function smallDisk(t) {
  const disk = join(scratch(t), 'disk');
  mkdirSync(disk);
  execute('mount', '-t', 'tmpfs', '-o', `size=${diskBytes},mode=700`, 'none', disk);
  t.after(() => execute('umount', '--lazy', disk));
  return disk;
}

function fill(disk) {
  const tooMuch = Buffer.alloc(diskBytes + 1);
  const write = () => writeFileSync(join(disk, 'filling'), tooMuch, { flag: 'a' });
  assert.throws(write, { code: 'ENOSPC' });
}

const makeRoom = (disk) => rmSync(join(disk, 'filling'));
const troubleOf = async (node) => (await node.health()).storage_trouble;
const isWell = async (node) => (await troubleOf(node)) === null;

test('a batch waits while the disk is full, also through a kill', { skip }, async (t) => {
  const disk = smallDisk(t);
  let node = await nodeOn(t, disk, { ttft: 200 });
  const batch = await startBatch(node.client, requests(300));
  await batchWhen(node.client, batch, (it) => it.request_counts.completed > 0);
  for (const restarts of [false, true]) {
    if (restarts) await kill(node);
    fill(disk);
    if (restarts) node = await nodeOn(t, disk);
    const waiting = await batchWhen(node.client, batch, (it) => full.test(it.murmur.trouble));
    assert.equal(waiting.status, 'in_progress');
    assert.match(await troubleOf(node), full);
    await assert.rejects(upload(node.client, 'text'), { status: 507, message: full });
    await node.client.chat.completions.create(ask('Are you there?'));
    await eventually(() => full.test(node.log.join('')), 'a line in the log');
  }
  makeRoom(disk);
  await assertAllAnswered(node, await ended(node.client, batch), 300);
  assert.ok(await isWell(node));
});

test('an upload that does not fit leaves nothing, and deleting makes room', { skip }, async (t) => {
  const disk = smallDisk(t);
  const node = await nodeOn(t, disk);
  const large = await upload(node.client, 'x'.repeat(16 << 20));
  await assert.rejects(upload(node.client, 'x'.repeat(16 << 20)), { status: 507, message: full });
  await upload(node.client, 'x'.repeat(4 << 20));
  fill(disk);
  await node.client.files.delete(large.id);
  await upload(node.client, 'text');
  assert.equal((await node.client.files.list()).data.length, 2);
});

test('a store that was never made is made once there is room', { skip }, async (t) => {
  const disk = smallDisk(t);
  fill(disk);
  const node = await nodeOn(t, disk);
  await assert.rejects(upload(node.client, 'text'), { status: 507, message: full });
  assert.deepEqual((await node.client.files.list()).data, []);
  makeRoom(disk);
  await eventually(() => isWell(node), 'it recovers', slow);
  await upload(node.client, 'text');
});

test('a read-only store is read, and its batch goes on once it can', { skip }, async (t) => {
  for (const end of [kill, (node) => node.stop()]) {
    const disk = smallDisk(t);
    let node = await nodeOn(t, disk, { hangs: true });
    const done = await ended(node.client, await startBatch(node.client, requests(3)));
    const text = requests(5, () => 'wait');
    const open = await startBatch(node.client, text);
    await end(node);
    execute('mount', '-o', 'remount,ro', disk);
    node = await nodeOn(t, disk);
    const message = /cannot write in .*; make it writable/;
    await batchWhen(node.client, open, (it) => message.test(it.murmur.trouble));
    await assertAllAnswered(node, done, 3);
    await assert.rejects(upload(node.client, 'text'), { status: 503, message });
    await assert.rejects(node.client.files.delete(done.output_file_id), { status: 503, message });
    await node.client.chat.completions.create(ask('Are you there?'));
    execute('mount', '-o', 'remount,rw', disk);
    await assertAllAnswered(node, await ended(node.client, open), 5);
  }
});
