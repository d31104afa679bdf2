// Nodes that find each other by gossip: real processes with keys, identities and TLS.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import {
  ask,
  eventually,
  gossipNode,
  memberNode,
  run,
  scratch,
  script,
  startNode,
} from '../support/murmur.mjs';

const open = (text) => [{ answer: `${text}, which is an answer that is open and long` }];
const slowly = (text) => [{ answer: `${text} `.repeat(200), tokens_per_s: 10 }];
const traced = (content, more = {}) => ask(content, { murmur: { trace: true, ...more } });
const detection = 40_000; // up to 25 s if no member confirms a suspicion

function outcomes(answer, layer = 0) {
  return Object.fromEntries(answer.murmur.layers[layer].proposals.map((p) => [p.node, p.outcome]));
}

const view = async (node) => (await fetch(`${node.url}/murmur/peers`)).json();
const member = async (node, name) => (await view(node)).members.find((m) => m.name === name);

const linesOf = (node) => node.log.join('').split('\n');

const seesUp = (node, names) =>
  eventually(
    async () => {
      const { up } = (await node.health()).peers;
      return names.every((name) => up.includes(name));
    },
    `${node.name} finds ${names}`,
    detection,
  );

/** The limit is short, so that a later exchange of states seldom stands in for the rumour. */
const seesLeave = (node, name) =>
  eventually(async () => (await member(node, name))?.state === 'left', `${name} left`, 10_000);

/**
 * Starts `murmur up` for the first name and `murmur join` for the others. Resolves when all see
 * all.
 */
async function house(t, rules, more = []) {
  const nodes = {};
  let token;
  for (const [name, rule] of Object.entries(rules)) {
    const verb = token ? ['join', token] : ['up'];
    nodes[name] = await gossipNode(t, name, verb, [
      ...['--script', script(t, `model-${name}`, rule), ...more],
    ]);
    token ??= nodes[name].token;
  }
  const names = Object.keys(rules);
  for (const name of names) {
    await seesUp(
      nodes[name],
      names.filter((other) => other !== name),
    );
  }
  return nodes;
}

test('up and join make a cluster whose nodes ask each other', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b'), c: open('c'), d: open('d') });
  const answer = await nodes.b.client.chat.completions.create(traced('Why?'));
  assert.deepEqual(outcomes(answer), { a: 'done', b: 'done', c: 'done', d: 'done' });

  const { gossips, encrypted, members } = await view(nodes.a);
  assert.equal(gossips, true);
  assert.equal(encrypted, true);
  assert.deepEqual(
    members.map(({ name, state, model }) => [name, state, model]),
    ['a', 'b', 'c', 'd'].map((name) => [name, 'alive', `model-${name}`]),
  );
  for (const { peer_url } of members) assert.match(peer_url, /^https:/);
});

test('an identity and a key are files that only their owner may read', async (t) => {
  const { a } = await house(t, { a: open('a') });
  for (const file of ['identity.pem', 'keyring.json']) {
    assert.equal(statSync(join(a.data, file)).mode & 0o777, 0o600, file);
  }
});

test('who dies in the middle of a proposal costs that one, and is not asked again', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b'), c: slowly('c') });
  const pending = nodes.a.client.chat.completions.create(traced('Why?', { wait_for_all: true }));
  await eventually(async () => (await nodes.c.health()).queue.running === 1, 'c is writing');
  nodes.c.signal('SIGKILL');
  assert.deepEqual(outcomes(await pending), { a: 'done', b: 'done', c: 'peer_failed' });
  await eventually(async () => (await member(nodes.a, 'c')).state === 'dead', 'a knows', detection);
  const next = await nodes.a.client.chat.completions.create(traced('Why?'));
  assert.deepEqual(outcomes(next), { a: 'done', b: 'done' });
});

test('a stopped process is suspected, declared dead, and back when it runs again', async (t) => {
  const rules = { a: open('a'), b: open('b'), c: open('c') };
  const nodes = await house(t, rules, ['--profile', 'local']);
  nodes.c.signal('SIGSTOP');
  const isDead = async () => (await member(nodes.a, 'c')).state === 'dead';
  await eventually(isDead, 'c is dead', detection);
  nodes.c.signal('SIGCONT');
  await seesUp(nodes.a, ['b', 'c']);
});

test('who stops says goodbye, and comes back by what it remembers', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b') });
  assert.equal(await nodes.b.stop(), 0);
  await seesLeave(nodes.a, 'b');
  const again = await gossipNode(t, 'b', ['up'], ['--script', nodes.b.script], nodes.b.data);
  await seesUp(again, ['a']);
  await seesUp(nodes.a, ['b']);
  assert.ok(!/murmur-[0-9a-z]{20}/.test(again.log.join('')), 'a log gets no token');
  const token = await run(['keys', 'token', '--node', again.url]);
  const keyIn = (text) => text.slice(14, 50); // after the version and the number of seeds
  assert.equal(keyIn(token.stdout), keyIn(nodes.a.token), 'it is the same cluster');
});

test('who is killed and starts at another port is the same node to the others', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b') });
  const before = await member(nodes.a, 'b');
  nodes.b.signal('SIGKILL');
  await nodes.b.stop(); // its data folder is locked until it has ended
  const again = await gossipNode(t, 'b', ['up'], ['--script', nodes.b.script], nodes.b.data);
  await seesUp(again, ['a']);
  const moved = async () => {
    const now = await member(nodes.a, 'b');
    return now?.state === 'alive' && now.address !== before.address;
  };
  await eventually(moved, 'a knows the new place', detection);
  assert.equal((await member(nodes.a, 'b')).fingerprint, before.fingerprint);
});

test('a stranger without the key can neither join nor ask', async (t) => {
  const { a } = await house(t, { a: open('a') });
  const { members } = await view(a);
  const other = await house(t, { x: open('x') });
  const [gossip] = members.map(({ address }) => address);
  const stranger = await gossipNode(t, 'y', ['join', other.x.token], [
    ...['--script', script(t, 'model-y', open('y')), '--join-at', gossip],
  ]);
  await seesUp(stranger, ['x']);
  assert.deepEqual(Object.keys((await view(stranger)).members.map((m) => m.name)).length, 2);
  assert.deepEqual((await view(a)).members.map((m) => m.name), ['a']);

  const answer = await fetch(members[0].peer_url.replace('https', 'http') + '/v1/models').then(
    (response) => response.status,
    () => 'refused',
  );
  assert.equal(answer, 'refused');
  const complaints = linesOf(stranger).filter((line) => line.includes(gossip));
  assert.equal(complaints.length, 1, complaints.join('\n'));
  assert.match(complaints[0], /it has another key; get a new token from that node/);
});

test('another node of the same name is told so, and harms nobody', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b') });
  const seed = (await member(nodes.a, 'a')).address;
  const before = (await member(nodes.a, 'b')).address;
  const twin = await gossipNode(t, 'b', ['join', nodes.a.token], [
    ...['--script', script(t, 'model-twin', open('twin')), '--join-at', seed],
  ]);
  const told = () => linesOf(twin).filter((line) => /another node is called b too/.test(line));
  await eventually(() => told().length > 0, 'the newcomer is told of its twin');
  // The new node requests views every few seconds, which must not affect the others.
  for (let i = 0; i < 8; ++i) {
    const { state, address } = await member(nodes.a, 'b');
    assert.deepEqual([state, address], ['alive', before]);
    const answer = await nodes.a.client.chat.completions.create(traced('Why?'));
    assert.deepEqual(outcomes(answer), { a: 'done', b: 'done' });
    await new Promise((resolve) => setTimeout(resolve, 500));
  }
  assert.equal(told().length, 1, told().join('\n'));
});

test('a key is changed while the nodes go on talking', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b'), c: open('c') });
  const { code, stdout, stderr } = await run(['keys', 'rotate', '--node', nodes.b.url]);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /3 of 3/);
  for (const node of Object.values(nodes)) {
    const { members } = await view(node);
    assert.deepEqual(members.map((m) => m.state), ['alive', 'alive', 'alive']);
  }
  const late = await gossipNode(t, 'd', ['join', nodes.a.token], [
    ...['--script', script(t, 'model-d', open('d'))],
  ]);
  const refused = () => late.log.some((text) => text.includes('cannot join through'));
  await eventually(refused, 'the old token opens nothing any more');
  assert.equal((await view(late)).members.length, 1);
});

test('a node keeps the address of a member that leaves right after a change of keys', async (t) => {
  const { a, b } = await house(t, { a: open('a'), b: open('b') });
  const { address } = await member(a, 'b');
  assert.equal((await run(['keys', 'rotate', '--node', a.url])).code, 0);
  assert.equal(await b.stop(), 0);
  await seesLeave(a, 'b');
  assert.equal(await a.stop(), 0);
  assert.ok(readFileSync(join(a.data, 'members'), 'utf8').includes(address));
});

test('a change of keys that was stopped is finished by the next, and leaves one key', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b') });
  const rotate = () => run(['keys', 'rotate', '--node', nodes.a.url]);
  const inTheWay = join(nodes.b.data, 'keyring.json.new');
  mkdirSync(join(inTheWay, 'full'), { recursive: true });
  const first = await rotate();
  assert.equal(first.code, 1, first.stdout);
  assert.match(first.stderr, /the old key/);
  rmSync(inTheWay, { recursive: true });
  const second = await rotate();
  assert.equal(second.code, 0, second.stderr);
  const listed = async ({ url }) => (await run(['keys', 'list', '--node', url])).stdout;
  assert.match(await listed(nodes.b), /^\* \w+\n$/);
  assert.equal(await listed(nodes.b), await listed(nodes.a));
});

test('who was off while the key was changed comes back with a new token', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b') });
  assert.equal(await nodes.b.stop(), 0);
  await seesLeave(nodes.a, 'b');
  const rotated = await run(['keys', 'rotate', '--node', nodes.a.url]);
  assert.equal(rotated.code, 0, rotated.stderr);
  assert.match(rotated.stdout, /need a new join token to come back: b\n/);
  const lost = await gossipNode(t, 'b', ['up'], ['--script', nodes.b.script], nodes.b.data);
  const told = () => /was removed or missed a change of the key/.test(lost.log.join(''));
  await eventually(told, 'b says why it is alone');
  const dead = await run(['keys', 'token', '--node', lost.url, '--data', lost.data]);
  assert.deepEqual([dead.code, dead.stdout], [1, '']);
  assert.match(dead.stderr, /its token would be useless/);
  assert.equal(await lost.stop(), 0);
  const token = await run(['keys', 'token', '--node', nodes.a.url, '--data', nodes.a.data]);
  const verb = ['join', token.stdout.trim()];
  const again = await gossipNode(t, 'b', verb, ['--script', nodes.b.script], nodes.b.data);
  await seesUp(again, ['a']);
  await seesUp(nodes.a, ['b']);
});

test('the warning about another key ends when a member with the same key comes', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b') });
  const { address } = await member(nodes.b, 'a');
  const ended = new Promise((resolve) => nodes.a.child.once('exit', resolve));
  await run(['leave', '--node', nodes.a.url]);
  await ended;
  const model = ['--script', nodes.a.script];
  const place = ['--gossip', address, '--peer-port', '0', '--port', '0'];
  await memberNode(t, 'a', ['up'], [...model, ...place]);
  await eventually(async () => (await view(nodes.b)).missed_key_change, 'b notices', 60_000);
  const token = await run(['keys', 'token', '--node', nodes.b.url, '--data', nodes.b.data]);
  assert.equal(token.code, 1, 'its own key may be the old one');

  const { address: atB } = await member(nodes.b, 'b');
  await gossipNode(t, 'c', ['join', nodes.a.token], [...model, '--join-at', atB]);
  await eventually(async () => !(await view(nodes.b)).missed_key_change, 'b has company');
});

test('who leaves forgets the key and stops', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b') });
  const ended = new Promise((resolve) => nodes.b.child.once('exit', resolve));
  const { code, stderr } = await run(['leave', '--node', nodes.b.url]);
  assert.equal(code, 0, stderr);
  assert.equal(await ended, 0);
  await seesLeave(nodes.a, 'b');
  assert.throws(() => statSync(join(nodes.b.data, 'keyring.json')));
});

test('who leaves writes to its end what is under way, and leaves once', async (t) => {
  const slow = [{ answer: 'word '.repeat(30), tokens_per_s: 10 }];
  const nodes = await house(t, { a: open('a'), b: slow });
  const answer = nodes.b.client.chat.completions.create({ ...ask('Why?'), model: 'model-b' });
  await eventually(async () => (await nodes.b.health()).queue.running === 1, 'b works');
  const first = run(['leave', '--node', nodes.b.url]);
  await eventually(async () => (await nodes.b.health()).status === 'draining', 'b leaves');
  const second = await run(['leave', '--node', nodes.b.url]);
  assert.equal(second.code, 1, second.stderr);
  assert.match(second.stderr, /is already leaving/);
  assert.equal((await member(nodes.a, 'b')).state, 'alive', 'it says goodbye after its work');
  assert.equal((await answer).choices[0].message.content, 'word '.repeat(30));
  assert.equal((await first).code, 0);
  await seesLeave(nodes.a, 'b');
});

test('murmur peers shows them', async (t) => {
  const nodes = await house(t, { a: open('a'), b: open('b') });
  const table = await run(['peers', '--node', nodes.a.url]);
  assert.equal(table.code, 0, table.stderr);
  assert.match(table.stdout, /model-a/);
  assert.match(table.stdout, /model-b/);
  const json = JSON.parse((await run(['peers', '--json', '--node', nodes.a.url])).stdout);
  assert.equal(json.members.length, 2);
});

test('what cannot start says why in one line', async (t) => {
  const source = ['--script', script(t, 'model', open('a'))];
  const data = scratch(t);
  const { a } = await house(t, { a: open('a') });
  const { address, peer_url } = await member(a, 'a');
  const portOf = (url) => new URL(url).port;
  const here = ['--gossip', '127.0.0.1:0', '--data', data, ...source];
  const cases = [
    [['join', 'murmur-nonsense', ...source], /incomplete or mistyped/],
    [['join', a.token.slice(0, -3), ...source], /incomplete or mistyped/],
    [['join', 'nothing', ...source], /not a join token/],
    [['up', '--no-key', '--gossip', '192.0.2.1', ...source], /key/],
    [['up', '--data', data, ...source, '--gossip', address], /port.*--gossip ADDRESS:PORT/],
    [['up', ...here, '--peer-port', portOf(peer_url)], /port \d+ is in use; .* with --peer-port/],
    [['up', ...here, '--port', portOf(a.url)], /port \d+ is in use; choose another with --port/],
    [['up', '--gossip', '127.0.0.1:0', '--data', a.data, ...source], /node is using|in use/],
    [['up', '--gossip', '127.0.0.1:0', '--data', '/proc/nowhere', ...source], /\/proc\/nowhere/],
  ];
  for (const [[verb, ...args], what] of cases) {
    const { code, stderr } = await run([verb, '--port', '0', '--peer-port', '0', ...args]);
    assert.equal(code, 2, `${args.join(' ')}: ${stderr}`);
    assert.match(stderr, what);
    assert.equal(stderr.trim().split('\n').length, 1, stderr);
  }
});

test('a start that fails leaves no cluster behind', async (t) => {
  const { a } = await house(t, { a: open('a') });
  const data = scratch(t);
  const own = script(t, 'model-b', open('b'));
  const here = ['--gossip', '127.0.0.1:0'];
  const portOf = (url) => new URL(url).port;
  const free = ['--port', '0', '--peer-port', '0'];
  const [{ peer_url, address }] = (await view(a)).members;
  for (const args of [
    ['up', ...here, ...free, '--model', '/nowhere.gguf'],
    ['join', a.token, ...here, ...free, '--model', '/nowhere.gguf'],
    ['join', a.token, '--gossip', '192.0.2.1:0', ...free, '--script', own],
    ['join', a.token, '--gossip', address, ...free, '--script', own],
    ['join', a.token, ...here, '--port', portOf(a.url), '--peer-port', '0', '--script', own],
    ['join', a.token, ...here, '--port', '0', '--peer-port', portOf(peer_url), '--script', own],
  ]) {
    const { code, stderr } = await run([...args, '--data', data]);
    assert.equal(code, 2, `${args.join(' ')}: ${stderr}`);
    assert.ok(!existsSync(join(data, 'keyring.json')), args.join(' '));
  }
  const joined = await gossipNode(t, 'b', ['join', a.token], ['--script', own], data);
  await seesUp(joined, ['a']);
});

test('serve without gossip answers the cluster commands clearly', async (t) => {
  const alone = await startNode(t, 'a', ['--script', script(t, 'model-a', open('a'))]);
  const { code, stderr } = await run(['keys', 'rotate', '--node', alone.url]);
  assert.notEqual(code, 0);
  assert.match(stderr, /is not in a cluster/);
});

test('the goodbye of a stopped node does not overtake the end of its proposal', async (t) => {
  const writing = [{ answer: 'one two three four five six seven eight', tokens_per_s: 5 }];
  const { a, ...others } = await house(t, { a: open('a'), b: writing, c: writing, d: writing });
  const answer = a.client.chat.completions.create(traced('Why?', { wait_for_all: true }));
  const stopWhileItWrites = async (node) => {
    await eventually(async () => (await node.health()).queue.running === 1, `${node.name} writes`);
    node.signal('SIGTERM');
  };
  await Promise.all(Object.values(others).map(stopWhileItWrites));
  assert.deepEqual(outcomes(await answer), { a: 'done', b: 'done', c: 'done', d: 'done' });
});
