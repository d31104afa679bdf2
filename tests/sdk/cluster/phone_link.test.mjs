// The link for phones, in a home network of its own: it lasts until something ends it.
import assert from 'node:assert/strict';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { eventually, memberNode, run, scratch, script, startNodeAt } from '../support/murmur.mjs';
import { enterNamespaces, execute } from '../support/namespaces.mjs';

const skip = await enterNamespaces(fileURLToPath(import.meta.url));
const address = (verb) => execute('ip', 'address', verb, '192.168.7.2/24', 'dev', 'home');
if (!skip) {
  execute('ip', 'link', 'add', 'home', 'type', 'veth', 'peer', 'name', 'router');
  for (const end of ['home', 'router']) execute('ip', 'link', 'set', end, 'up');
  address('add');
}

const source = (t) => ['--script', script(t, 's', [{ answer: 'Yes.' }])];
const member = (t, name, data, verb = ['up']) =>
  memberNode(t, name, verb, [...source(t), '--port', '0'], { data });

const linkOf = async (node) => (await (await fetch(`${node.url}/murmur/phone`)).json()).url;

async function change(node, path = '') {
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{}' };
  const response = await fetch(`${node.url}/murmur/phone${path}`, request);
  assert.equal(response.status, 200);
  return (await response.json()).url;
}

/** Resolves with the status that a phone with this link gets, or with why it gets none. */
function statusAt(link) {
  const { origin, hash } = new URL(link);
  const headers = { Authorization: `Bearer ${hash.slice('#key='.length)}` };
  return fetch(`${origin}/v1/models`, { headers }).then(
    ({ status }) => status,
    () => 'closed',
  );
}

test('the link, a new one and their end each survive a restart', { skip }, async (t) => {
  const data = scratch(t);
  let desk = await member(t, 'desk', data);
  const restart = async () => {
    desk.signal('SIGKILL');
    await desk.stop();
    desk = await member(t, 'desk', data);
  };
  assert.equal(await linkOf(desk), '');
  const link = await change(desk);
  assert.equal(statSync(join(data, 'phone')).mode & 0o777, 0o600);
  await restart();
  assert.equal(await statusAt(link), 200);
  assert.equal(await linkOf(desk), link);
  assert.ok(!desk.log.join('').includes(link.split('=')[1]), 'the key is in no log');

  const renewed = await change(desk, '/renew');
  await restart();
  assert.deepEqual([await statusAt(link), await statusAt(renewed)], [401, 200]);

  await change(desk, '/close');
  assert.equal(await statusAt(renewed), 'closed');
  await restart();
  assert.deepEqual([await linkOf(desk), await statusAt(renewed)], ['', 'closed']);
});

test('a node without a cluster keeps it too, and waits for the network', { skip }, async (t) => {
  const home = scratch(t);
  const start = (port) => startNodeAt(t, port, source(t), { XDG_DATA_HOME: home });
  const first = await start(8500);
  const link = await change(first);
  await first.stop();
  assert.equal(await linkOf(await start(8501)), '', 'another node has no link');
  address('del');
  const again = await start(8500).finally(() => address('add'));
  await eventually(async () => (await statusAt(link)) === 200, 'the link works again');
  assert.equal(await linkOf(again), link);
});

test('leaving the cluster ends it', { skip }, async (t) => {
  const data = scratch(t);
  const desk = await member(t, 'desk', data);
  const link = await change(desk);
  assert.equal((await run(['leave', '--node', desk.url])).code, 0);
  await desk.stop();
  assert.ok(!existsSync(join(data, 'phone')));
  await member(t, 'desk', data);
  assert.equal(await statusAt(link), 'closed');
});

test('a removed device ends it', { skip }, async (t) => {
  const desk = await member(t, 'desk', scratch(t));
  const sold = await member(t, 'sold', scratch(t), ['join', desk.token]);
  await eventually(async () => (await desk.health()).peers.up.includes('sold'), 'they meet');
  const [ours, theirs] = [await change(desk), await change(sold)];
  assert.equal((await run(['remove', 'sold', '--node', desk.url])).code, 0);
  await eventually(async () => (await linkOf(sold)) === '', 'it notices', 90_000);
  assert.deepEqual([await statusAt(ours), await statusAt(theirs)], [200, 'closed']);
  assert.ok(!existsSync(join(sold.data, 'phone')));
});
