// The owner's limit for lending: how it is set, remembered, announced and forgotten.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { logged, slow } from '../support/lending.mjs';
import { eventually, gossipNode, run } from '../support/murmur.mjs';

const noModel = ['--model', 'none', '--threads', '1', '--no-exam'];
const get = async (node, path) => (await fetch(node.url + path)).json();
const limitOf = async (node) => (await get(node, '/murmur/models')).lending.bytes;
const lend = (node, bytes) =>
  fetch(`${node.url}/murmur/lend`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ bytes }),
  });

/** Stops the node, and starts it again from its folder. */
async function restarted(t, node, flags = []) {
  assert.equal(await node.stop(), 0);
  return gossipNode(t, node.name, ['up'], [...noModel, ...flags], node.data);
}

test('the limit is off at first, and the last one that was set is remembered', async (t) => {
  let node = await gossipNode(t, 'pi', ['up'], noModel);
  assert.equal(await limitOf(node), 0);
  assert.equal((await lend(node, 70e6)).status, 200);
  node = await restarted(t, node);
  await logged(node, /lending is on: a member may use up to 70 MB/);
  node = await restarted(t, node, ['--lend', '50M']);
  assert.equal(await limitOf(node), 50e6);
  node = await restarted(t, node);
  assert.equal(await limitOf(node), 50e6);
  node = await restarted(t, await restarted(t, node, ['--lend', '0']));
  assert.equal(await limitOf(node), 0);

  writeFileSync(join(node.data, 'lend'), '5000'); // cut off
  assert.equal(await limitOf(await restarted(t, node)), 0);
});

test('a limit from a settings file ends with its line', async (t) => {
  let node = await gossipNode(t, 'pi', ['up'], noModel);
  const settings = join(node.data, 'node.toml');
  writeFileSync(settings, 'lend = "50M"\n');
  node = await restarted(t, node, ['--config', settings]);
  assert.equal(await limitOf(node), 50e6);
  writeFileSync(settings, '');
  assert.equal(await limitOf(await restarted(t, node, ['--config', settings])), 0);
});

test('members see the offer, and a node that leaves forgets its limit', async (t) => {
  const desk = await gossipNode(t, 'desk', ['up'], noModel);
  const pi = await gossipNode(t, 'pi', ['join', desk.token], [...noModel, '--lend', '64MiB']);
  const offer = async () => {
    const { members } = await get(desk, '/murmur/peers');
    return members.find((it) => it.name === 'pi')?.lending?.offer_bytes;
  };
  await eventually(async () => (await offer()) === 64 << 20, 'desk sees the offer', slow);
  await lend(pi, 32 << 20);
  await eventually(async () => (await offer()) === 32 << 20, 'desk sees the new one', slow);

  assert.ok(existsSync(join(pi.data, 'lend')));
  const weights = join(pi.data, 'lent_weights');
  mkdirSync(join(weights, 'any'), { recursive: true });
  assert.equal((await run(['leave', '--node', pi.url])).code, 0);
  assert.ok(!existsSync(weights), 'the weights of others are deleted');
  assert.ok(!existsSync(join(pi.data, 'lend')));
});

test('a node that works only for itself lends nothing, and says so', async (t) => {
  const flags = [...noModel, '--lend', '1G', '--work-for', 'self'];
  const node = await gossipNode(t, 'pi', ['up'], flags);
  await logged(node, /this device lends nothing, because it runs with --work-for self/);
  const refused = await lend(node, 2e9);
  assert.equal(refused.status, 409);
  assert.match((await refused.json()).error.message, /--work-for all/);
});
