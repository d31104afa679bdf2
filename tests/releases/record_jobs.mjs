// Writes the store of this build into jobs/format-N, with what the node has said of it.
// Run it once for each format: MURMUR=... MURMUR_BUILD_DIR=... node tests/releases/record_jobs.mjs
import assert from 'node:assert/strict';
import { cpSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { batchWhen, ended, startBatch } from '../sdk/support/batch_api.mjs';
import { nodeOn, requests, sql, storeIn } from '../sdk/support/batch_store.mjs';
import { scratch } from '../sdk/support/murmur.mjs';
import { shed } from './inputs.mjs';
import { recorded } from './releases.mjs';

test('records a store', async (t) => {
  const data = scratch(t);
  const node = await nodeOn(t, data, { hangs: true });
  const { client } = node;
  const lines = await ended(client, await startBatch(client, `${requests(2)}\n{"custom_id": 3}`));
  const task = { murmur: { task: { prompt: 'Stadt: {Ort}', format: 'csv' } } };
  const rows = 'Nr;Ort\n1;Köln\n';
  const table = await ended(client, await startBatch(client, rows, task, 'user_data'));
  const waitsAtThird = (i) => (i === 2 ? 'wait' : '');
  const open = await startBatch(client, requests(4, waitsAtThird));
  await batchWhen(client, open, (it) => it.request_counts.completed === 2);
  const question = { model: 'murmur', input: 'wait', background: true };
  const response = await client.responses.create(question);
  const library = `${node.url}/murmur/library?name=home`;
  const added = await fetch(`${library}&file=${shed.name}&stamp=1`, {
    method: 'POST',
    body: shed.text,
  });
  assert.ok(added.ok);

  const files = (await client.files.list()).data.map(({ id }) => `files/${id}`);
  const batches = [lines, table].map(({ id }) => `batches/${id}`);
  const get = (path) => fetch(`${node.url}/v1/${path}`);
  const read = async (paths, how) =>
    Object.fromEntries(await Promise.all(paths.map(async (it) => [it, await how(await get(it))])));
  const downloads = files.map((it) => `${it}/content`).concat(batches.map((it) => `${it}/results`));
  const said = {
    objects: await read([...files, ...batches], (reply) => reply.json()),
    texts: await read(downloads, (reply) => reply.text()),
    library: await (await fetch(library)).json(),
    open_batch: open.id,
    open_response: response.id,
  };
  await node.stop();

  const folder = recorded('jobs', `format-${sql(storeIn(data), 'PRAGMA user_version')[0][0]}`);
  assert.ok(!existsSync(folder), `${folder} stands for stores on users' disks`);
  for (const name of ['jobs.db', 'contents']) {
    cpSync(join(storeIn(data), name), join(folder, 'store', name), { recursive: true });
  }
  writeFileSync(join(folder, 'said.json'), `${JSON.stringify(said, null, 1)}\n`);
});
