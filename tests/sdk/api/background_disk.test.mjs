// Background responses and Idempotency-Key on a disk that is full or damaged.
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { ask, eventually, scratch } from '../support/murmur.mjs';
import { enterNamespaces, execute, fault } from '../support/namespaces.mjs';
import {
  databaseOf,
  ended,
  follow,
  inBackground,
  responseWhen,
  slow,
  steeredEngine,
  steeredNode,
  textOf,
} from '../support/steered_node.mjs';

const skip = await enterNamespaces(fileURLToPath(import.meta.url));

async function assertAnswersWithKeys({ client }) {
  const chat = () =>
    client.chat.completions.create(ask('a'), { headers: { 'Idempotency-Key': 'k' } });
  const first = await chat();
  assert.match(first.choices[0].message.content, /^Answer \d\.$/);
  assert.deepEqual(await chat(), first);
}

test(
  'a full disk takes no response, and holds one back that it cannot store',
  { skip },
  async (t) => {
    const disk = join(scratch(t), 'disk');
    mkdirSync(disk);
    const why = fault('mount', '-t', 'tmpfs', '-o', 'size=16m,mode=700', 'none', disk);
    if (why) return t.skip(`this needs a small disk and may not mount one (${why})`);
    t.after(() => execute('umount', '--lazy', disk));
    const engine = await steeredEngine(t);
    const node = await steeredNode(t, engine, ['--slots', '2'], disk);
    const { responses } = node.client;
    const reader = follow(responses.create(inBackground('wait', { stream: true })));
    const generation = await engine.next();
    generation.say('One ');
    await reader.has('One ');

    const fill = (name) => {
      assert.throws(() => writeFileSync(join(disk, name), Buffer.alloc(16 << 20)), {
        code: 'ENOSPC',
      });
    };
    fill('filling');
    await assert.rejects(responses.create(inBackground('a')), { status: 507, code: 'disk_full' });
    await assertAnswersWithKeys(node);
    fill('more'); // the room that the store had kept back
    generation.say('two ');
    assert.deepEqual([(await reader.done).code, reader.text], ['disk_full', 'One ']);
    const numbers = Array.from({ length: 50_000 }, (_, i) => i).join(' ');
    generation.end(numbers);
    const { id } = reader.events[0].response;
    await eventually(async () => (await node.health()).queue.running === 0, 'it is written', slow);
    const held = await responseWhen(node.client, { id }, (it) => it.murmur?.trouble);
    assert.deepEqual([held.status, held.output], ['in_progress', []]);

    for (const name of ['filling', 'more']) rmSync(join(disk, name));
    assert.equal(textOf(await ended(node.client, held)), `One two ${numbers}`);
    assert.equal((await responses.create(inBackground('a'))).status, 'queued');
  },
);

test('a damaged database takes no response, and other requests go on', async (t) => {
  const node = await steeredNode(t, await steeredEngine(t));
  const created = await ended(node.client, await node.client.responses.create(inBackground('a')));
  const damage = () => writeFileSync(databaseOf(node), 'no database '.repeat(1000));
  const next = await node.again('SIGTERM', damage);
  const damaged = { status: 503, message: /damaged/ };
  await assert.rejects(next.client.responses.create(inBackground('a')), damaged);
  await assert.rejects(next.client.responses.retrieve(created.id), damaged);
  await assertAnswersWithKeys(next);
});
