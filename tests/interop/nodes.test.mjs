// A cluster that a Serf agent watches, and the traffic between nodes.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { execFile, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { ask, eventually, freePort, gossipNode, scratch, script } from '../sdk/support/murmur.mjs';

const open = (text) => [{ answer: `${text}, which is an answer that is open and long` }];
const names = ['attic', 'cellar', 'desk', 'pi'];
const slow = 40_000;
const serf = process.env.MURMUR_SERF;
const skip = serf ? false : 'MURMUR_SERF names no serf agent (scripts/test fetches one)';

const view = async (node) => (await fetch(`${node.url}/murmur/peers`)).json();
/** Returns who is alive. A node counts once its model is known: then it can be asked. */
const alive = async (node) =>
  (await view(node)).members
    .filter((m) => m.state === 'alive' && m.model)
    .map((m) => m.name);
const gossipPort = async (node) => {
  const { self, members } = await view(node);
  return Number(members.find(({ name }) => name === self).address.split(':')[1]);
};

/** Creates a data folder with a given key, which Serf's agent gets too. */
function folderWith(t, key) {
  const data = join(scratch(t), 'data');
  mkdirSync(data, { mode: 0o700 });
  const keys = JSON.stringify([key.toString('base64')]);
  writeFileSync(join(data, 'keyring.json'), keys, { mode: 0o600 });
  return data;
}

async function startNodes(t, key) {
  const nodes = [];
  for (const name of names) {
    const seeds = nodes[0] ? ['--join-at', `127.0.0.1:${await gossipPort(nodes[0])}`] : [];
    const source = ['--script', script(t, `model-${name}`, open(name))];
    nodes.push(await gossipNode(t, name, ['serve'], [...source, ...seeds], folderWith(t, key)));
  }
  return nodes;
}

test('a Serf agent with the key can watch a cluster, but is no member', { skip }, async (t) => {
  const key = randomBytes(32);
  const nodes = await startNodes(t, key);
  await eventually(async () => (await alive(nodes[0])).length === names.length, 'all meet', slow);
  const rpc = `-rpc-addr=127.0.0.1:${await freePort()}`;
  const flags = [`-bind=127.0.0.1:${await freePort()}`, `-encrypt=${key.toString('base64')}`];
  flags.push('-node=agent', `-join=127.0.0.1:${await gossipPort(nodes[0])}`);
  const agent = spawn(serf, ['agent', rpc, ...flags], { stdio: 'ignore' });
  t.after(() => agent.kill('SIGKILL'));
  const sees = (name, status) => async () => {
    const listing = promisify(execFile)(serf, ['members', rpc, '-format=json']);
    const { members } = JSON.parse((await listing.catch(() => ({ stdout: '{}' }))).stdout);
    const it = members?.find((member) => member.name === name);
    return it?.status === status && it.tags.m === `model-${name}`;
  };
  for (const name of names) await eventually(sees(name, 'alive'), `it sees ${name}`, slow);
  assert.deepEqual((await view(nodes[0])).members.map(({ name }) => name), names);
  nodes[2].signal('SIGKILL');
  await eventually(sees('desk', 'failed'), 'it sees a failure', 2 * slow);
});

const notAllowed = 77; // the exit code of capture.py
const lostSome = 75;

/**
 * Captures everything on loopback until stop(), which returns the bytes, or null if some were lost.
 * Returns null instead of stop if capturing is not allowed.
 */
async function startCapture(t) {
  const file = join(scratch(t), 'capture');
  const program = fileURLToPath(new URL('capture.py', import.meta.url));
  const child = spawn('python3', [program, file], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => child.kill('SIGKILL'));
  const code = await new Promise((resolve, reject) => {
    child.stdout.once('data', () => resolve(0));
    child.once('exit', resolve);
    child.once('error', reject);
  });
  if (code === notAllowed) return null;
  assert.equal(code, 0, 'capture.py works');
  return async () => {
    const ended = new Promise((resolve) => child.once('exit', resolve));
    child.kill('SIGTERM');
    const end = await ended;
    if (end === lostSome) return null;
    assert.equal(end, 0, 'capture.py works');
    return readFileSync(file);
  };
}

test('no prompt and no answer passes between nodes in clear', async (t) => {
  const nodes = await startNodes(t, randomBytes(32));
  await eventually(
    async () => (await alive(nodes[0])).length === names.length,
    'all know all',
    slow,
  );
  const secret = 'Where did grandmother hide the silver spoons?';
  const untraced = { murmur: { layers: 2, fan_out: 3 } };
  let seen = null;
  for (let attempt = 0; seen === null && attempt < 5; ++attempt) {
    const stop = await startCapture(t);
    if (stop === null) return t.skip('a capture needs the right to open raw sockets');
    await nodes[0].client.chat.completions.create(ask(secret, untraced));
    seen = await stop();
  }
  if (seen === null) return t.skip('this machine loses packets that are to be captured');
  const captured = seen.toString('latin1');
  const count = (text) => captured.split(text).length - 1;
  // The client uses plain HTTP to its own node on loopback; the capture contains these two
  // messages.
  assert.equal(count(secret), 1);
  assert.equal(count('attic, which is'), 1);
  assert.equal(count('Murmur-Run'), 0);
  for (const name of names.slice(1)) assert.equal(count(`${name}, which is`), 0, name);

  const traced = { murmur: { layers: 2, fan_out: 3, trace: true } };
  const again = await nodes[0].client.chat.completions.create(ask(secret, traced));
  const answered = again.murmur.layers[1].proposals.map(({ outcome }) => outcome);
  assert.deepEqual(answered, ['done', 'done', 'done', 'done'], 'the others were asked');
});
