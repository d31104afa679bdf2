// A model that a member of the cluster has is pulled from that member, checked by its hash.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import * as fs from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { CrossEncoder } from '../support/cross_encoder.mjs';
import { Hub } from '../support/hub.mjs';
import {
  binary,
  buildDir,
  eventually,
  gossipNode,
  joiningNode,
  run,
  scratch,
  script,
} from '../support/murmur.mjs';

const [model, other] = [1, 2].map((n) =>
  fs.readFileSync(join(buildDir, 'models', `specialist-${n}.gguf`)),
);
// Large enough for a pull to be caught in the middle.
const tail = Buffer.concat([Buffer.from('GGUF'), randomBytes(24 << 20)]);
const [SMALL, BIG] = ['acme/small-GGUF', 'acme/big-GGUF'];
const TAIL = 'big-Q8_0-00002-of-00002.gguf';
const PLACE = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0'];
const ENGINE = ['--threads', '1', '--gpu', 'off'];

/** Starts a hub, which all programs of this test use. */
async function startHub(t) {
  const hub = await Hub.start(t, {
    [SMALL]: { 'small-Q8_0.gguf': model },
    [BIG]: { 'big-Q8_0-00001-of-00002.gguf': other, [TAIL]: tail },
  });
  const home = scratch(t);
  Object.assign(process.env, { HF_ENDPOINT: hub.url, HF_TOKEN: '', HF_HOME: home });
  process.env.XDG_DATA_HOME = home;
  return hub;
}

/** Starts a cluster. `holdings` names each member's references, which it gets from the hub. */
async function household(t, holdings, flags = {}) {
  const hub = await startHub(t);
  const nodes = {};
  let verb = ['up'];
  for (const [name, references] of Object.entries(holdings)) {
    const data = scratch(t);
    for (const reference of references) {
      assert.equal((await run(['pull', reference, '--data', data])).code, 0);
    }
    const args = ['--script', script(t, 'm', [{ answer: 'a' }]), ...(flags[name] ?? [])];
    nodes[name] = await gossipNode(t, name, verb, args, data);
    if (verb[0] === 'up') verb = ['join', nodes[name].token];
  }
  const count = Object.keys(nodes).length;
  for (const node of Object.values(nodes)) {
    const knowsAll = () => node.log.join('').match(/ joined$/gm)?.length >= count - 1;
    if (count > 1) await eventually(knowsAll, `${node.name} knows all members`, 30_000);
  }
  hub.loads.length = 0;
  return { hub, ...nodes };
}

const fileOf = (node, name) => join(node.data, 'models', name);
const pull = (node, ...args) => run(['pull', ...args, '--data', node.data]);
const remove = (node, name) => run(['rm', name, '--data', node.data]);
const sizeOf = (path) => fs.statSync(path, { throwIfNoEntry: false })?.size ?? 0;
const lines = (text) => text.trim().split('\n');

function assertHas(node, name, bytes) {
  assert.ok(fs.readFileSync(fileOf(node, name)).equals(bytes), `${name} has the right bytes`);
}

const names = (of) => fs.readdirSync(fileOf(of, '')).filter((it) => !/^(locks|offers)$/.test(it));

/** Checks that two stores have the same files and manifests, and no parts. */
function assertSameStore(node, holder) {
  assert.deepEqual(names(node), names(holder));
  for (const name of names(holder)) assertHas(node, name, fs.readFileSync(fileOf(holder, name)));
}

function damage(path) {
  const bytes = fs.readFileSync(path);
  bytes[5000] ^= 1;
  fs.writeFileSync(path, bytes);
}

/** Starts to pull the big model, and suspends the command early in its second file. */
async function suspendedPull(t, node) {
  const child = spawn(binary, ['pull', BIG, '--data', node.data]);
  t.after(() => child.kill('SIGKILL'));
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text) => (stderr += text));
  const ended = new Promise((resolve) => child.once('close', (code) => resolve({ code, stderr })));
  while (sizeOf(fileOf(node, `${TAIL}.part`)) < 10_000) {
    assert.equal(child.exitCode, null, stderr);
    child.kill('SIGCONT');
    await pause(1);
    child.kill('SIGSTOP');
  }
  return { child, ended };
}

test('members send what they have, and the hub decides what is wanted', async (t) => {
  const { hub, anna, ben } = await household(t, { anna: [SMALL, BIG], ben: [] });

  await t.test('the store ends up as after a pull from the hub, without a download', async () => {
    const small = await pull(ben, SMALL);
    assert.equal(small.stderr, 'pulling small-Q8_0 from anna\n');
    assert.match(small.stdout, /^small-Q8_0 .* is ready/);
    assert.equal((await pull(ben, `hf.co/${BIG}:q8_0`)).stderr, 'pulling big-Q8_0 from anna\n');
    assertSameStore(ben, anna);
    assert.match((await pull(ben, SMALL)).stdout, /is already here/);
  });

  await t.test('a URL on the hub and another repository find the file by its hash', async () => {
    const url = `${hub.url}/${SMALL}/resolve/main/small-Q8_0.gguf`;
    assert.equal((await pull(ben, url, '--name', 'one')).stderr, 'pulling one from anna\n');
    hub.repos['mirror/small'] = { 'two.gguf': model };
    assert.equal((await pull(ben, 'mirror/small')).stderr, 'pulling two from anna\n');
    assertHas(ben, 'one.gguf', model);
    assertHas(ben, 'two.gguf', model);
  });

  await t.test('the page pulls from the member, too', async () => {
    await remove(ben, 'small-Q8_0');
    const begun = await fetch(`${ben.url}/murmur/models/pull`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ model: SMALL }),
    });
    assert.equal(begun.status, 200);
    const state = async () => (await (await fetch(`${ben.url}/murmur/models`)).json()).pull;
    await eventually(async () => !(await state()).running, 'the pull ends', 30_000);
    const { from, error, done } = await state();
    assert.deepEqual({ from, error, done }, { from: 'anna', error: '', done: model.length });
    assertHas(ben, 'small-Q8_0.gguf', model);
  });

  await t.test('Ctrl-C keeps what has come, and the same command goes on', async (step) => {
    await remove(ben, 'big-Q8_0');
    const { child, ended } = await suspendedPull(step, ben);
    child.kill('SIGINT');
    child.kill('SIGCONT');
    const stopped = await ended;
    assert.equal(stopped.code, 130);
    assert.match(stopped.stderr, /stopped; .* of .* are kept; run the same command to resume/);
    // Only a pull that continues gets past this.
    damage(fileOf(anna, TAIL));
    assert.equal((await pull(ben, BIG)).stderr, 'pulling big-Q8_0 from anna\n');
    assertHas(ben, TAIL, tail);
    assert.equal(hub.loads.length, 0, 'nothing was downloaded so far');
  });

  await t.test('a converted reranker, and a URL without a hash, go by the manifest', async () => {
    hub.repos['acme/ranker'] = new CrossEncoder('bert').files;
    hub.repos['acme/far'] = { 'far.gguf': Buffer.concat([model, randomBytes(32)]) };
    const sources = { ranker: 'acme/ranker', far: `${hub.cdnUrl}/acme/far/far.gguf` };
    for (const [name, source] of Object.entries(sources)) {
      assert.equal((await pull(anna, source)).code, 0);
      assert.equal((await pull(ben, source)).stderr, `pulling ${name} from anna\n`);
      for (const file of [`${name}.gguf`, `${name}.json`]) {
        assertHas(ben, file, fs.readFileSync(fileOf(anna, file)));
      }
    }
  });

  await t.test('a file that was put into the folder is sent, but not a linked one', async () => {
    const [mine, linked] = [1, 2].map(() => Buffer.concat([model, randomBytes(32)]));
    const elsewhere = join(scratch(t), 'linked.gguf');
    fs.writeFileSync(elsewhere, linked);
    fs.symlinkSync(elsewhere, fileOf(anna, 'linked.gguf'));
    fs.writeFileSync(fileOf(anna, 'mine.gguf'), mine);
    hub.repos['acme/more'] = { 'a.gguf': mine, 'b.gguf': linked };
    assert.equal((await pull(ben, 'acme/more:a')).stderr, 'pulling a from anna\n');
    assert.equal((await pull(ben, 'acme/more:b')).stderr, 'pulling b from acme/more\n');
    assertHas(ben, 'a.gguf', mine);
    assertHas(ben, 'b.gguf', linked);
  });

  await t.test('an update on the hub is not hidden by a member, nor undone by one', async () => {
    hub.repos[SMALL]['small-Q8_0.gguf'] = Buffer.concat([other, Buffer.alloc(32)]);
    assert.equal((await pull(ben, SMALL)).stderr, `pulling small-Q8_0 from ${SMALL}:Q8_0\n`);
    hub.hubFaults = [{ status: 503 }];
    assert.match((await pull(ben, SMALL)).stdout, /is already here/);
    assertHas(ben, 'small-Q8_0.gguf', hub.repos[SMALL]['small-Q8_0.gguf']);
  });
});

test('without a word from the hub, the manifest of a member decides', async (t) => {
  const { hub, anna, ben } = await household(t, { anna: [SMALL], ben: [] });
  const pullWith = (endpoint, what = SMALL) =>
    run(['pull', what, '--data', ben.data], { env: { HF_ENDPOINT: endpoint } });
  const assertCopies = async (endpoint, why) => {
    const { code, stderr } = await pullWith(endpoint);
    assert.equal(code, 0, stderr);
    assert.match(lines(stderr)[0], why);
    assert.equal(lines(stderr)[1], 'pulling small-Q8_0 from anna');
    assertSameStore(ben, anna);
    await remove(ben, 'small-Q8_0');
  };
  hub.gated.add(SMALL);
  await assertCopies(hub.url, /token.*; going by what members know/);

  const silent = createServer((socket) => socket.on('error', () => {}).resume());
  await new Promise((resolve) => silent.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${silent.address().port}`;
  await assertCopies(url, /gave no answer/).finally(() => silent.close());
  await assertCopies(url, /cannot connect/);

  const lacking = await pullWith(url, `${SMALL}:Q4_0`);
  assert.equal(lacking.code, 1);
  assert.match(lacking.stderr, /^murmur pull: .*cannot connect.*\n$/);

  damage(fileOf(anna, 'small-Q8_0.gguf'));
  const damaged = await pullWith(url);
  assert.equal(damaged.code, 1);
  assert.match(damaged.stderr, /from anna: its copy is damaged.*\nmurmur pull: .*cannot connect/);
  assert.deepEqual(names(ben), []);
});

test('after a failure the next member is asked, and then the hub', async (t) => {
  const holdings = { anna: [SMALL, BIG], ben: [], carl: [SMALL, BIG], dora: [SMALL, BIG] };
  const flags = { dora: ['--work-for', 'self'] }; // she sends nothing
  const { hub, anna, ben, carl, dora } = await household(t, holdings, flags);
  const damaged = (name) =>
    `cannot get small-Q8_0.gguf from ${name}: its copy is damaged (wrong SHA-256)`;

  damage(fileOf(anna, 'small-Q8_0.gguf'));
  assert.deepEqual(lines((await pull(ben, SMALL)).stderr), [
    ...['pulling small-Q8_0 from anna', damaged('anna'), 'pulling small-Q8_0 from carl'],
  ]);
  assert.equal(hub.loads.length, 0);
  await remove(ben, 'small-Q8_0');
  damage(fileOf(carl, 'small-Q8_0.gguf'));
  assert.deepEqual(lines((await pull(ben, SMALL)).stderr).slice(-2), [
    ...[damaged('carl'), `pulling small-Q8_0 from ${SMALL}:Q8_0`],
  ]);

  const killMidway = async (member) => {
    await remove(ben, 'big-Q8_0');
    hub.loads.length = 0;
    const { child, ended } = await suspendedPull(t, ben);
    member.signal('SIGKILL');
    await member.stop();
    child.kill('SIGCONT');
    const { code, stderr } = await ended;
    assert.equal(code, 0, stderr);
    assert.match(stderr, new RegExp(`cannot get ${TAIL} from ${member.name}: the transfer broke`));
    assertSameStore(ben, dora);
    return lines(stderr).slice(2);
  };
  // The bytes that anna has sent are wrong, which is not the fault of carl.
  damage(fileOf(anna, TAIL));
  assert.deepEqual(await killMidway(anna), [
    'pulling big-Q8_0 from carl',
    `${TAIL} has the wrong SHA-256; getting its beginning again, too`,
  ]);
  assert.equal(hub.loads.length, 0);
  assert.equal((await killMidway(carl)).pop(), `pulling big-Q8_0 from ${BIG}:Q8_0`);
  assert.equal(hub.loads.length, 1);
  assert.match(hub.loads[0].headers.range, /^bytes=\d{5,}-$/, 'the hub sends only the rest');
});

test('a device enters its cluster first, and gets its model there', async (t) => {
  const name = `anna-${process.pid}`;
  const { hub, [name]: anna } = await household(t, { [name]: [SMALL, BIG] });
  const joining = (data, what) => ['join', anna.token, ...PLACE, '--data', data, '--model', what];
  const assertRunsCopy = async (node) => {
    assert.match(node.log.join(''), new RegExp(`pulling small-Q8_0 from ${name}`));
    assert.equal((await node.health()).status, 'ok');
    assert.equal(hub.loads.length, 0);
    await node.stop();
  };

  await t.test('with a token, and at a later up', async (step) => {
    const wanted = ['--model', SMALL, ...ENGINE];
    const ben = await gossipNode(step, 'ben', ['join', anna.token], wanted);
    await assertRunsCopy(ben);
    await remove(ben, 'small-Q8_0');
    await assertRunsCopy(await gossipNode(step, 'ben', ['up'], wanted, ben.data));
  });

  await t.test('after it was admitted', async (step) => {
    const carl = await joiningNode(step, 'carl', name, ['--model', SMALL, ...ENGINE]);
    const started = carl.confirm();
    assert.equal((await run(['admit', ...carl.digits.split(' '), '--node', anna.url])).code, 0);
    await assertRunsCopy(await started);
  });

  await t.test('a model that nobody has leaves no cluster behind', async (step) => {
    const data = scratch(step);
    const unknown = await run(joining(data, 'no-such-name'));
    assert.equal(unknown.code, 2);
    assert.match(unknown.stderr, /no model of that name/);
    const missing = await run(joining(data, 'acme/none'));
    assert.equal(missing.code, 1);
    assert.match(missing.stderr, /murmur join: .*acme\/none was not downloaded/);
    assert.doesNotMatch(missing.stdout, /listening/);
    for (const file of ['keyring.json', 'members']) {
      assert.ok(!fs.existsSync(join(data, file)), file);
    }
    assert.ok(fs.existsSync(join(anna.data, 'keyring.json')));
  });

  await t.test('Ctrl-C ends it as it ends a pull', async (step) => {
    hub.repos['acme/new'] = { 'new.gguf': Buffer.concat([model, Buffer.alloc(32)]) };
    hub.faults = [{ stallAfter: 400_000, stalled: () => new Promise(() => {}) }];
    const data = scratch(step);
    const child = spawn(binary, joining(data, 'acme/new'));
    step.after(() => child.kill('SIGKILL'));
    let stderr = '';
    child.stderr.setEncoding('utf8').on('data', (text) => (stderr += text));
    const ended = new Promise((resolve) => child.once('close', resolve));
    const part = join(data, 'models', 'new.gguf.part');
    await eventually(() => sizeOf(part) === 400_000, 'the download begins', 30_000);
    await eventually(() => fs.existsSync(join(data, 'keyring.json')), 'it keeps its admission');
    child.kill('SIGINT');
    assert.equal(await ended, 130, stderr);
    assert.match(stderr, /murmur join: stopped; .* are kept/);
  });
});
