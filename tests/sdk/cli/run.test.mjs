// `murmur run` pulls a model, starts a node in the background and asks it; `ps` and `stop` find it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Hub } from '../support/hub.mjs';
import {
  binary, buildDir, eventually, gossipNode, run, scratch, script, tinyModel,
} from '../support/murmur.mjs';
import { keys, onTerminal } from '../support/terminal.mjs';

const model = readFileSync(join(buildDir, 'models', 'specialist-1.gguf'));

/** Returns a murmur with its own home folder, whose nodes end with the test. */
async function setUp(t) {
  const hub = await Hub.start(t, { 'acme/small-GGUF': { 'small-Q8_0.gguf': model } });
  const env = { HF_ENDPOINT: hub.url, HF_TOKEN: '', XDG_DATA_HOME: scratch(t) };
  const murmur = (...args) => run(args, { env });
  t.after(() => murmur('stop', 'small-Q8_0'));
  return { hub, env, murmur };
}

test('run pulls a model once, and one node answers until it is stopped', async (t) => {
  const { hub, env, murmur } = await setUp(t);
  const question = 'What is 4 plus 5?';
  const first = await murmur('run', 'acme/small-GGUF', question, '--temperature', '0');
  assert.equal(first.code, 0, first.stderr);
  assert.match(first.stdout, /\S/);
  const listed = async () => (await murmur('ps')).stdout.match(/^small-Q8_0 +(http\S+) .* idle/m);
  const address = (await listed())?.[1];
  assert.match(address, /^http:\/\/127\.0\.0\.1:\d+$/);

  const asked = hub.requests.length;
  const flags = ['--temperature', '0'];
  const piped = await run(['run', 'small-Q8_0', ...flags], { env, input: question });
  assert.equal(piped.code, 0, piped.stderr);
  assert.equal(piped.stdout, first.stdout, 'the same model has read the question');
  assert.equal(hub.requests.length, asked, 'the model is here');
  assert.equal((await listed())[1], address, 'the same node');
  const traced = await murmur('run', 'small-Q8_0', question, ...flags, '--trace');
  assert.match(traced.stderr, /^path: .*latency/m, 'as ask --trace prints it');

  const nobody = await murmur('stop', 'all');
  assert.match(nobody.stderr, /no node is called 'all'; running: small-Q8_0 \(http/);
  assert.match((await murmur('stop', '--all')).stdout, /the node with small-Q8_0 has stopped/);
  assert.doesNotMatch((await murmur('ps')).stdout, /small-Q8_0/);
  const again = await murmur('stop', 'small-Q8_0');
  assert.equal(again.code, 1);
  assert.match(again.stderr, /no node (runs|is called)/);
});

test('commands that start at once share one download and one node', async (t) => {
  const { murmur } = await setUp(t);
  const ask = () => murmur('run', 'acme/small-GGUF', 'Hi', '--max-tokens', '4');
  for (const { code, stderr } of await Promise.all([ask(), ask(), ask()])) {
    assert.equal(code, 0, stderr);
  }
  assert.equal((await murmur('ps')).stdout.match(/^small-Q8_0/gm).length, 1);
});

test('a file that was run is listed by its name, and rm leaves it alone', async (t) => {
  const { murmur } = await setUp(t);
  const file = join(scratch(t), 'small-Q8_0.gguf');
  writeFileSync(file, model);
  for (const name of [file, 'small-Q8_0']) {
    assert.equal((await murmur('run', name, 'Hi', '--max-tokens', '4')).code, 0);
  }
  assert.equal((await murmur('ps')).stdout.match(/^small-Q8_0/gm).length, 1, 'one node for both');
  assert.match((await murmur('list')).stdout, /^small-Q8_0/m);
  assert.match((await murmur('rm', 'small-Q8_0')).stdout, /from the list/);
  assert.ok(existsSync(file));
});

test('a node that stays takes the place of an idle one of run, if it can start', async (t) => {
  const { env, murmur } = await setUp(t);
  assert.equal((await murmur('run', 'acme/small-GGUF', 'Hi', '--max-tokens', '4')).code, 0);
  const port = (await murmur('ps')).stdout.match(/^small-Q8_0 +http:\/\/127\.0\.0\.1:(\d+)/m)[1];
  const answers = script(t, 'stays', [{ answer: 'yes' }]);
  const listed = async () => (await murmur('ps')).stdout;
  for (const wrong of [
    ['serve', '--model', '/nowhere.gguf'],
    ['serve', '--script', answers, '--tls-cert', '/nowhere.pem', '--tls-key', '/nowhere.pem'],
    ['serve', '--script', answers, '--host', '192.0.2.1'],
    ['up', '--script', answers, '--gossip', '127.0.0.1:0', '--peer-port', port],
  ]) {
    const { code, stdout } = await murmur(...wrong, '--port', port);
    assert.equal(code, 2, wrong.join(' '));
    assert.doesNotMatch(stdout, /stopping/);
    assert.match(await listed(), /^small-Q8_0.*idle/m, 'the old node is still there');
  }

  const flags = ['serve', '--script', answers, '--port', port];
  const child = spawn(binary, flags, { env: { ...process.env, ...env } });
  t.after(() => child.kill());
  let printed = '';
  child.stdout.setEncoding('utf8').on('data', (text) => (printed += text));
  await eventually(async () => /stays.*idle/.test(await listed()), 'the new node answers');
  const told = `stopping the idle node of murmur run with small-Q8_0, which has port ${port}\n`;
  assert.ok(printed.startsWith(told), printed);
  assert.match(await listed(), new RegExp(`http://127.0.0.1:${port} `));
  assert.doesNotMatch(await listed(), /small-Q8_0/);
});

test('commands without --node find the node of this device, whatever its port', async (t) => {
  const { env, murmur } = await setUp(t);
  const answers = script(t, 'own', [{ answer: 'found' }]);
  const ports = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0'];
  const child = spawn(binary, ['up', '--script', answers, ...ports], {
    env: { ...process.env, ...env },
  });
  t.after(() => child.kill());
  const listed = async () => (await murmur('ps')).stdout;
  await eventually(async () => /^own.*idle/m.test(await listed()), 'the node answers');
  const asked = await murmur('ask', 'Where are you?');
  assert.equal(asked.stdout, 'found\n', asked.stderr);
  assert.match((await murmur('peers')).stdout, /own/);
  assert.match((await murmur('keys', 'token')).stdout, /^murmur-/);
  const left = await murmur('leave');
  assert.match(left.stdout, /has left its cluster/, left.stderr);
});

test('commands that other programs have lead to ours', async () => {
  const suggested = async (word) => (await run([word])).stderr;
  assert.match(await suggested('status'), /there is no command status; try murmur ps/);
  assert.match(await suggested('show'), /try murmur models/);
  assert.match(await suggested('chta'), /did you mean chat\?/);
  assert.equal((await run(['help', 'up'])).stdout, (await run(['up', '--help'])).stdout);
});

test('run --ctx replaces its node only if that has a shorter context', async (t) => {
  const { murmur } = await setUp(t);
  const long = ['run', 'acme/small-GGUF', 'x '.repeat(200), '--max-tokens', '1'];
  assert.match((await murmur(...long, '--ctx', '256')).stderr, /--ctx N of murmur run/);
  assert.equal((await murmur(...long, '--ctx', '1024')).code, 0);
  assert.equal((await murmur(...long, '--ctx', '256')).code, 0);
  assert.equal((await murmur('ps')).stdout.match(/^small-Q8_0/gm).length, 1);
  const [, name] = (await murmur('ps')).stdout.match(/^small-Q8_0 +\S+ +1024 .* (\S+)$/m);
  assert.match((await murmur('stop', name)).stdout, /has stopped/);
});

test('up remembers the settings of its model, and flags override them', async (t) => {
  const data = scratch(t);
  const slotsAfter = async (...flags) => {
    const node = await gossipNode(t, 'desk', ['up'], flags, data);
    const { total_slots: slots } = await (await fetch(`${node.url}/props`)).json();
    await node.stop();
    return slots;
  };
  assert.equal(await slotsAfter('--model', tinyModel(1), '--slots', '3'), 3);
  assert.equal(await slotsAfter(), 3);
  assert.equal(await slotsAfter('--model', tinyModel(1)), 3);
  assert.equal(await slotsAfter('--slots', '2'), 2);
  assert.equal(await slotsAfter('--model', tinyModel(2)), 1);
});

test('an open chat keeps its node, which only unloads the model', async (t) => {
  const { env, murmur } = await setUp(t);
  const file = tinyModel(1);
  const node = spawn(binary, ['serve', '--model', file, '--port', '0', '--stop-when-idle', '3'], {
    env: { ...process.env, ...env },
  });
  t.after(() => node.kill());
  let log = '';
  node.stderr.setEncoding('utf8').on('data', (text) => (log += text));
  await eventually(async () => /tiny-1.*idle/.test((await murmur('ps')).stdout), 'the node');
  const chat = onTerminal(t, ['run', file, '--max-tokens', '2'], env);
  chat.type(`Hi${keys.enter}`);
  await eventually(() => /unloading tiny-1/.test(log), 'it unloads the model');
  chat.type(`Hello${keys.enter}`);
  await eventually(() => /loading tiny-1 again/.test(log), 'the same node answers');
  assert.equal(node.exitCode, null);
  chat.child.kill();
  await eventually(() => node.exitCode === 0, 'it stops after the chat');
});
