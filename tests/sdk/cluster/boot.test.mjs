// At boot a node may start before what it needs: its address, or another server.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { binary, eventually, scratch, script, tinyModel } from '../support/murmur.mjs';
import { enterNamespaces, execute } from '../support/namespaces.mjs';

const skip = await enterNamespaces(fileURLToPath(import.meta.url));

/** Starts murmur; says() waits for its words. */
function begin(t, ...args) {
  const env = { ...process.env, XDG_DATA_HOME: scratch(t) };
  const child = spawn(binary, args, { env });
  const ended = once(child, 'exit').then(([code]) => code);
  t.after(() => child.kill('SIGKILL') && ended);
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (said += text));
  const says = (words) =>
    eventually(() => words.test(said), `it says ${words}`, 30_000).catch((error) => {
      throw new Error(`${error.message}\n${said}`);
    });
  return { child, ended, says };
}

function connect(t, address) {
  execute('ip', 'link', 'add', 'name', 'wlan0', 'type', 'veth', 'peer', 'name', 'router');
  t.after(() => execute('ip', 'link', 'del', 'wlan0'));
  for (const end of ['wlan0', 'router']) execute('ip', 'link', 'set', end, 'up');
  execute('ip', 'address', 'add', `${address}/24`, 'dev', 'wlan0');
}

const source = (t) => ['--script', script(t, 'model', [{ answer: 'Yes.' }]), '--port', '0'];

test('a node without a network starts, and takes the address that comes', { skip }, async (t) => {
  const node = begin(t, 'up', ...source(t));
  await node.says(/waiting for a network address/);
  await node.says(/listening on/);
  connect(t, '10.9.0.2');
  await node.says(/now reach this one at 10\.9\.0\.2:7946/);
});

test('a node waits for the address of --host; a wrong one is a mistake', { skip }, async (t) => {
  const node = begin(t, 'serve', ...source(t), '--host', '10.9.0.2');
  await node.says(/waiting for the address 10\.9\.0\.2 of --host/);
  connect(t, '10.9.0.2');
  await node.says(/listening on http:\/\/10\.9\.0\.2/);
  assert.equal(await begin(t, 'serve', ...source(t), '--host', '10.9.0.3').ended, 2);
});

test('a node waits for a server of --engine that does not listen yet', { skip }, async (t) => {
  const node = begin(t, 'serve', '--port', '0', '--engine', 'http://127.0.0.1:8000');
  await node.says(/8000: cannot connect.*; waiting for it/);
  // Like a container's port, it first accepts connections and closes them.
  let closes = 2;
  const server = createServer((request, response) => {
    if (closes-- > 0) return request.socket.destroy();
    response.statusCode = request.url === '/v1/models' ? 200 : 404;
    return response.end('{"data": [{"id": "theirs"}]}');
  }).listen(8000, '127.0.0.1');
  t.after(() => server.close());
  await node.says(/listening on/);
});

test('a node waits for a name, and stops without an error meanwhile', { skip }, async (t) => {
  const node = begin(t, 'serve', '--port', '0', '--engine', 'http://attic.invalid:8000');
  await node.says(/attic\.invalid.*; waiting for it/);
  node.child.kill('SIGTERM');
  assert.equal(await node.ended, 0);
});

test('a node waits for a worker of --rpc', { skip }, async (t) => {
  // At first its connections can only come from the worker's own port, and so reach themselves.
  const range = '/proc/sys/net/ipv4/ip_local_port_range';
  const usual = readFileSync(range);
  writeFileSync(range, '31052 31052');
  const model = ['--model', tinyModel(1), '--threads', '1'];
  const node = begin(t, 'serve', '--port', '8411', ...model, '--rpc', '127.0.0.1:31052');
  await node.says(/--rpc 127\.0\.0\.1:31052: cannot connect.*; waiting for it/);
  writeFileSync(range, usual);
  begin(t, 'engine', '--rpc-worker', '--port', '31052', '--threads', '1');
  await node.says(/listening on/);
});
