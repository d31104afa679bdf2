// What happens to a device in weeks: files go, disks come late, folders move, cards are cloned.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Hub } from '../support/hub.mjs';
import { logged } from '../support/lending.mjs';
import * as murmur from '../support/murmur.mjs';
import { fakePrograms, membersOf, onLoopback, startProgram } from '../support/opening.mjs';

const { ask, binary, eventually, gossipNode, run, scratch, script, tinyModel } = murmur;
const light = ['--threads', '1', '--gpu', 'off'];
const answer = (node) => node.client.chat.completions.create(ask('Hallo', { max_tokens: 2 }));
const runs = (node, model) =>
  eventually(async () => {
    const health = await node.health();
    return health.status === 'ok' && health.model === model;
  }, `${model} runs`);

/** Returns a data folder with these models, whose last start has run the first one. */
async function usedFolder(t, models, folder = (data) => fs.mkdirSync(join(data, 'models'))) {
  const data = scratch(t);
  folder(data);
  for (const name of models) fs.copyFileSync(tinyModel(1), join(data, 'models', `${name}.gguf`));
  await (await gossipNode(t, 'desk', ['up'], ['--model', models[0], ...light], data)).stop();
  return data;
}

test('a node outlives its temporary files, also when it is idle', async (t) => {
  const TMPDIR = fs.mkdtempSync('/tmp/t-');
  t.after(() => fs.rmSync(TMPDIR, { recursive: true, force: true }));
  const node = await murmur.startNodeAt(t, 0, ['--model', tinyModel(1), ...light], { TMPDIR });
  fs.rmSync(TMPDIR, { recursive: true });
  await logged(node, /socket .* was removed.*engine ready/s);
  await answer(node);
  fs.rmSync(TMPDIR, { recursive: true });
  await answer(node);
});

test('limits outlast a model that is chosen on the page, and each start lists them', async (t) => {
  const data = await usedFolder(t, ['oak', 'elm']);
  const node = await gossipNode(t, 'desk', ['up'], ['--temporary-store'], data);
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' } };
  await fetch(`${node.url}/murmur/models/use`, { ...request, body: '{"model": "elm"}' });
  await runs(node, 'elm');
  await node.stop();
  const again = await gossipNode(t, 'desk', ['up'], ['--log-level', 'off'], data);
  await runs(again, 'elm');
  await logged(again, /keeps --gpu off \(--gpu auto lifts it\).*keeps --temporary-store/s);
});

test('a node waits for the disk with its model, and forgets nothing meanwhile', async (t) => {
  const disk = join(scratch(t), 'disk');
  fs.mkdirSync(disk);
  const data = await usedFolder(t, ['oak'], (it) => fs.symlinkSync(disk, join(it, 'models')));
  fs.renameSync(disk, `${disk}.away`);

  const named = await run(['up', '--data', data, '--model', 'oak', ...onLoopback]);
  assert.equal(named.code, 1, 'a service is started again after this status');
  assert.match(named.stderr, /oak.gguf now; mount its disk/);
  assert.equal((await run(['up', '--data', data, '--model', 'elm', ...onLoopback])).code, 2);
  assert.match((await run(['models', '--data', data])).stderr, /oak.gguf is not there/);
  await (await gossipNode(t, 'desk', ['up'], [], data)).stop();

  const node = await gossipNode(t, 'desk', ['up'], [], data);
  await assert.rejects(answer(node), { status: 503, message: /oak.gguf is not there/ });
  fs.renameSync(`${disk}.away`, disk);
  await runs(node, 'oak');
  await answer(node);
});

test('a data folder on a late disk is not made anew', async (t) => {
  const link = join(scratch(t), 'link');
  fs.symlinkSync(join(scratch(t), 'disk'), link);
  const mountPoint = scratch(t);
  for (const flags of [[link], [join(mountPoint, 'murmur'), '--existing-data']]) {
    const { code, stderr } = await run(['up', ...onLoopback, '--data', ...flags]);
    assert.deepEqual([code, /mount its disk/.test(stderr)], [1, true], stderr);
  }
  assert.deepEqual(fs.readdirSync(mountPoint), []);
});

test('a moved data folder keeps its model', async (t) => {
  const moved = join(scratch(t), 'moved');
  fs.renameSync(await usedFolder(t, ['oak', 'elm']), moved);
  const node = await gossipNode(t, 'desk', ['up'], [], moved);
  await runs(node, 'oak');
  assert.doesNotMatch(node.log.join(''), /is not there/);
});

test('another model stands in for a deleted one, unless it is withheld', async (t) => {
  const data = await usedFolder(t, ['oak', 'elm']);
  assert.equal((await run(['rm', 'oak', '--data', data])).code, 0);
  const node = await gossipNode(t, 'desk', ['up'], [], data);
  await runs(node, 'elm');
  await logged(node, /oak.gguf is not there.*--model NAME/);
  await node.stop();
  const careful = await gossipNode(t, 'desk', ['up'], ['--withhold', 'elm'], data);
  assert.equal((await careful.health()).status, 'no_model');
});

test('an engine that dies without its file is replaced, until the file is back', async (t) => {
  const data = await usedFolder(t, ['oak', 'elm']);
  const node = await gossipNode(t, 'desk', ['up'], [], data);
  const models = join(data, 'models');
  for (let round = 0; round < 2; round++) {
    fs.renameSync(models, `${models}.away`);
    fs.mkdirSync(models);
    fs.linkSync(`${models}.away/elm.gguf`, `${models}/elm.gguf`);
    await answer(node);
    const { pid } = node.child;
    const children = fs.readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8');
    // One of them may be measuring the device.
    for (const child of children.trim().split(' ')) spawnSync('sh', ['-c', `kill -9 ${child}`]);
    await runs(node, 'elm');
    await answer(node);
    fs.rmSync(models, { recursive: true });
    fs.renameSync(`${models}.away`, models);
    await runs(node, 'oak');
  }
});

test('a cloned member without its identity becomes a further device', async (t) => {
  const echo = ['--script', script(t, 'echo', [{ echo: true }])];
  const desk = await gossipNode(t, 'desk', ['up'], echo);
  const board = await gossipNode(t, 'board', ['join', desk.token], echo);
  const members = join(board.data, 'members');
  await eventually(() => fs.existsSync(members), 'it notes the members');
  const copy = scratch(t);
  const isWritten = (path) => !path.endsWith('.new'); // the node may rename it at any time
  fs.cpSync(board.data, copy, { recursive: true, filter: isWritten });
  fs.rmSync(join(copy, 'identity.pem'));
  await startProgram(t, 'clone', [binary, 'up', '--data', copy, ...onLoopback, ...echo]);
  assert.equal(new Set(await membersOf(desk, 3)).size, 3);
});

test('a download that is too big for the memory is warned of first', async (t) => {
  const bytes = fs.readFileSync(tinyModel(1));
  const hub = await Hub.start(t, { 'a/small': { 's.gguf': bytes }, 'a/huge': { 'h.gguf': bytes } });
  hub.sizes['h.gguf'] = 1e15;
  const env = { HF_ENDPOINT: hub.url };
  const pull = (name) => run(['pull', name, '--data', scratch(t)], { env });
  assert.doesNotMatch((await pull('a/small')).stderr, /memory/);
  assert.match((await pull('a/huge')).stderr, /^warning: this model needs about .* of memory/);
});

test('a service has the access of the last start, except what its settings say', async (t) => {
  const [data, config] = [scratch(t), scratch(t)];
  const { folder } = murmur.makeCertificates(t);
  const [keys, settings] = [join(folder, 'keys'), join(folder, 'node.toml')];
  fs.writeFileSync(keys, 'family-0123456789abcdef\n', { mode: 0o600 });
  fs.writeFileSync(settings, 'HOST = "127.0.0.1"\n');
  const access = ['--api-key-file', keys, '--tls-cert', join(folder, 'server.pem')];
  access.push('--tls-key', join(folder, 'server.key'), '--host-name', 'ai.home.lan');
  const echo = ['--script', script(t, 'echo', [{ echo: true }])];
  const start = (flags) => gossipNode(t, 'desk', ['up'], [...echo, ...flags], data);

  async function installed(...flags) {
    const { PATH, calls } = fakePrograms(t, { systemctl: '', loginctl: '' });
    const env = { PATH, XDG_CONFIG_HOME: config };
    const installing = run(['service', 'install', '--data', data, ...flags], { env });
    await eventually(() => fs.readFileSync(calls, 'utf8').includes('restart'), 'it is started');
    const unit = fs.readFileSync(join(config, 'systemd/user/murmur.service'), 'utf8');
    const words = [.../^ExecStart=(.*)$/m.exec(unit)[1].matchAll(/"(.*?)"/g)].map((it) => it[1]);
    const node = await startProgram(t, 'desk', [...words, ...echo]); // as systemd would
    const { stdout } = await installing;
    await node.stop();
    return { words: words.slice(5), stdout, url: node.url };
  }

  await (await start(['--host', '127.0.0.2', ...access])).stop();
  const kept = await installed();
  assert.deepEqual(kept.words, ['--host', '127.0.0.2', ...access]);
  assert.match(kept.stdout, /keeps --api-key-file/);
  assert.match(kept.url, /^https:\/\/127.0.0.2:/);
  assert.match((await installed('--settings', settings)).url, /^https:\/\/127.0.0.1:/);

  const open = await start([]);
  await logged(open, /clients need no key now/);
  await open.stop();
  const last = join(data, 'last_start'); // an earlier release noted the address, and no keys
  fs.writeFileSync(last, `api_address 0.0.0.0\n${fs.readFileSync(last, 'utf8')}`);
  const dropped = await installed();
  assert.deepEqual(dropped.words, []);
  assert.match(dropped.stdout, /drops --host 0.0.0.0.*no API keys/s);
});
