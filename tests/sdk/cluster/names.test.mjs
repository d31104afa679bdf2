// A name belongs to its key, and an owner limits whom a device works for and who sees its prompts.
import assert from 'node:assert/strict';
import { randomInt } from 'node:crypto';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import {
  ask,
  eventually,
  gossipNode,
  joiningNode,
  run,
  script,
  startNode,
} from '../support/murmur.mjs';

const slow = 40_000;
const rules = [
  { when: 'Reply Yes or No.', answer: 'Yes', odds: { Yes: 0.99, No: 0.01 } },
  { answer: 'An answer that is open and long enough.' },
];
const model = (t, name = 'small-1b') => ['--script', script(t, name, rules)];
const view = async (node) => (await fetch(`${node.url}/murmur/peers`)).json();
const member = async (node, name) => (await view(node)).members.find((it) => it.name === name);
const fingerprint = async (node) => (await member(node, node.name)).fingerprint;
const log = (node) => node.log.join('');

async function murmur(node, ...words) {
  const { code, stdout, stderr } = await run([...words, '--node', node.url]);
  assert.equal(code, 0, stderr);
  return stdout;
}

/** Waits until `node` has `other`, with its key and its model, as a living member. */
async function knows(node, other) {
  const key = await fingerprint(other);
  const isThere = async () => {
    const it = await member(node, other.name);
    return it?.state === 'alive' && it.fingerprint === key && it.model;
  };
  await eventually(isThere, `${node.name} knows ${other.name}`, slow);
}

async function hasTrouble(node, pattern) {
  const isShown = async () => (await view(node)).troubles.some((it) => pattern.test(it));
  await eventually(isShown, `${node.name} shows ${pattern}`, slow);
}

async function joinAt(t, at, name, flags = model(t)) {
  const token = (await run(['keys', 'token', '--data', at.data])).stdout.match(/murmur-\S{20,}/)[0];
  const { address } = await member(at, at.name);
  return gossipNode(t, name, ['join', token], [...flags, '--join-at', address]);
}

async function restart(t, node, flags = []) {
  await node.stop();
  return gossipNode(t, node.name, ['up'], [...model(t), ...flags], node.data);
}

test('a name stays with its key until the user or its owner gives it up', async (t) => {
  let attic = await gossipNode(t, `attic-${randomInt(99_999)}`, ['up'], model(t));
  let pi = await joinAt(t, attic, 'pi');
  await knows(attic, pi);

  await t.test('another device is refused after a restart, and both sides say why', async () => {
    pi.signal('SIGKILL');
    attic.signal('SIGKILL');
    attic = await restart(t, attic);
    const other = await joinAt(t, attic, 'pi');
    await hasTrouble(other, /the name pi belongs to another key.*murmur join.*another --name/);
    await hasTrouble(attic, /is refused, because its name pi belongs to another key/);
    assert.equal(await member(attic, 'pi'), undefined);
    await murmur(other, 'leave');
    assert.ok(!existsSync(join(other.data, 'names')));
  });

  await t.test('murmur remove frees it', async () => {
    assert.match(await murmur(attic, 'remove', 'pi'), /pi was removed/);
    pi = await joinAt(t, attic, 'pi');
    await knows(attic, pi);
    assert.deepEqual((await view(attic)).troubles, []);
  });

  const desk = await joinAt(t, attic, 'desk', [...model(t), '--share-with', 'pi']);
  await knows(desk, pi);
  await knows(pi, desk);

  await t.test('murmur leave frees it, but the next holder gets no private prompts', async () => {
    await murmur(pi, 'leave');
    await eventually(() => /pi has given up its name/.test(log(desk)), 'desk hears it', slow);
    pi = await joinAt(t, attic, 'pi');
    await knows(attic, pi);
    await knows(desk, pi);
    await hasTrouble(desk, /pi of --share-with is now another device/);
    assert.deepEqual((await desk.health()).peers.up, []);
  });

  await t.test('a device that is admitted takes it over on all members', async () => {
    await pi.stop();
    const device = await joiningNode(t, 'pi', 'desk', model(t));
    const waits = async () => (await view(desk)).join_requests.some(({ name }) => name === 'pi');
    await eventually(waits, 'desk shows the device', slow);
    await assert.rejects(murmur(desk, 'admit', device.digits), /belongs to another device/);
    await murmur(desk, 'admit', device.digits);
    pi = await device.confirm();
    await knows(attic, pi);
    await knows(desk, pi);
    assert.match(log(attic), /the name pi now belongs to a new device, which was admitted on desk/);
    assert.deepEqual((await desk.health()).peers.up, [], 'the right to get prompts stays behind');
  });
});

/** Starts a server with a large model, which notes every request for a text. */
async function startWitness(t) {
  const seen = [];
  const server = createServer(async (request, response) => {
    if (request.url === '/v1/models') {
      const data = [{ id: 'large-70b', meta: { n_params: 70e9 } }];
      response.setHeader('Content-Type', 'application/json').end(JSON.stringify({ data }));
    } else if (request.url === '/v1/chat/completions') {
      seen.push(await text(request));
      const choices = [{ index: 0, delta: { content: 'Seen.' }, finish_reason: 'stop' }];
      response.setHeader('Content-Type', 'text/event-stream');
      response.end(`data: ${JSON.stringify({ choices })}\n\ndata: [DONE]\n\n`);
    } else {
      response.writeHead(404).end();
    }
  });
  t.after(() => server.close().closeAllConnections());
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${server.address().port}`;
  return { url, hasSeen: (word) => seen.some((it) => it.includes(word)) };
}

/** Asks with every plan, about a document, and in a batch. Each text has this word. */
async function askInEveryWay({ client, url }, word) {
  for (const plan of ['auto', 'fast', 'best', 'moa', 'select', 'self-moa', 'self-moa-seq']) {
    await client.chat.completions.create(ask(`Explain ${word}.`, { model: `murmur:${plan}` }));
  }
  const notes = Buffer.from(`The ${word} is in the shed.\n`.repeat(1500)).toString('base64');
  const file = { filename: 'notes.txt', file_data: `data:text/plain;base64,${notes}` };
  const question = { type: 'text', text: `Where is the ${word}?` };
  await client.chat.completions.create(ask([{ type: 'file', file }, question]));

  const endpoint = '/v1/chat/completions';
  const lines = Array.from({ length: 12 }, (_, i) =>
    JSON.stringify({ custom_id: `${i}`, method: 'POST', url: endpoint, body: ask(`${word} ${i}`) }),
  );
  const body = new FormData();
  body.set('purpose', 'batch');
  body.set('file', new Blob([lines.join('\n')]), 'lines.jsonl');
  const input = await (await fetch(`${url}/v1/files`, { method: 'POST', body })).json();
  const order = { input_file_id: input.id, endpoint, completion_window: '24h' };
  const { id } = await client.batches.create({ ...order, murmur: { models: 'any' } });
  const isDone = async () => (await client.batches.retrieve(id)).request_counts.completed === 12;
  await eventually(isDone, 'the batch ends', slow);
}

test('only the devices that its owner names see the prompts of a node', async (t) => {
  const witness = await startWitness(t);
  const cloud = ['--peer', `cloud=${witness.url}#large-70b`];
  const flags = [...model(t), ...cloud, '--share-with', 'pi,typo'];
  let attic = await gossipNode(t, 'attic', ['up'], flags);
  const pi = await joinAt(t, attic, 'pi');
  const desk = await joinAt(t, attic, 'desk', ['--engine', witness.url]);
  for (const other of [pi, desk]) await knows(attic, other);

  await askInEveryWay(attic, 'secret');
  assert.ok(!witness.hasSeen('secret'));
  const shown = await view(attic);
  assert.deepEqual([shown.restricts_prompts, shown.share_with], [true, ['pi', 'typo']]);
  const withheld = shown.members.filter((it) => it.prompts_withheld).map((it) => it.name);
  assert.deepEqual(withheld, ['desk']);
  const table = await murmur(attic, 'peers');
  assert.match(table, /only these may see this device's prompts: pi, typo\n/);
  assert.match(table, /! --share-with names typo, but no member with that id is known/);

  attic = await restart(t, attic);
  for (const other of [pi, desk]) await knows(attic, other);
  assert.deepEqual((await attic.health()).peers.up, ['pi'], 'the limit needs no flag again');

  attic = await restart(t, attic, ['--share-with', 'all']);
  await knows(attic, desk);
  await knows(desk, attic);
  await askInEveryWay(attic, 'gossip');
  assert.ok(witness.hasSeen('gossip'));
});

test('a device that works only for itself is not asked, and refuses if it is', async (t) => {
  const witness = await startWitness(t);
  const attic = await gossipNode(t, 'attic', ['up'], model(t));
  const desk = await joinAt(t, attic, 'desk', ['--engine', witness.url, '--work-for', 'self']);
  await knows(attic, desk);
  await knows(desk, attic);
  assert.equal((await member(attic, 'desk')).own_work_only, true);
  assert.match(await murmur(attic, 'peers'), /takes no work of others: desk\n/);
  assert.deepEqual((await attic.health()).peers, { up: [], down: [] });
  await askInEveryWay(attic, 'chore');

  // A node that names it by hand hears no announcement, like one of an earlier release.
  const shed = await startNode(t, 'shed', [...model(t), '--peer', `desk=${desk.url}`]);
  const request = ask('A chore.', { model: 'murmur:moa', murmur: { trace: true } });
  const outcomes = async ({ client }) => {
    const { layers } = (await client.chat.completions.create(request)).murmur;
    return Object.fromEntries(layers[0].proposals.map((it) => [it.node, it.outcome]));
  };
  assert.deepEqual(await outcomes(shed), { shed: 'done', desk: 'refused' });
  assert.ok(!witness.hasSeen('chore'));
  assert.deepEqual(await outcomes(desk), { desk: 'done', attic: 'done' });
});

test('a wrong limit is a mistake that names its cure', async (t) => {
  for (const [flags, message] of [
    [['--share-with', 'pi'], /"pi": no peer has this name; give it one with --peer NAME=URL/],
    [['--share-with', 'none,pi'], /"none" cannot be combined/],
    [['--work-for', 'pi'], /--work-for.*all.*self/],
  ]) {
    const { code, stderr } = await run(['serve', '--port', '0', ...model(t), ...flags]);
    assert.equal(code, 2);
    assert.match(stderr, message);
  }
});
