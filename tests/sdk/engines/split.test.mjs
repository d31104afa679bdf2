// A model that is too big for its device stands on members that lend their memory.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import {
  bigModel,
  engineFlags,
  headFlags,
  lender,
  logged,
  slow,
  standing,
} from '../support/lending.mjs';
import { ask, eventually, gossipNode, run, script, startNode } from '../support/murmur.mjs';

const question = ask('你好，河流為什麼會彎曲？', {
  model: 'big',
  max_tokens: 12,
  temperature: 0,
  logprobs: true,
});
const scores = async (node) =>
  (await node.client.chat.completions.create(question)).choices[0].logprobs.content;

/** Returns the files of a lender's cache, each with the number of its inode. */
function cachedWeights(node) {
  const paths = readdirSync(node.data, { recursive: true }).map((name) => join(node.data, name));
  const weights = paths.filter((path) => /[0-9a-f]{64}$/.test(path)).sort();
  return weights.map((path) => [path, statSync(path).ino]);
}

/** Returns the ids of a process's children. */
const childrenOf = (pid) =>
  readdirSync(`/proc/${pid}/task`)
    .flatMap((task) => readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').split(' '))
    .filter(Boolean);

test('a model waits for lenders, and then answers as it does on one device', async (t) => {
  const model = bigModel(t);
  const head = await gossipNode(t, 'desk', ['up'], headFlags(model));
  await logged(head, /big needs \d+ MB of memory, and this device has 75 MB for it/);
  await assert.rejects(scores(head), { status: 503, message: /MB more must be lent/ });

  const attic = await lender(t, 'attic', head, '65M');
  await gossipNode(t, 'den', ['join', head.token], ['--model', 'none']);
  const why = async () => (await head.health()).why_no_model ?? '';
  await eventually(async () => /den.* could do that/.test(await why()), 'den is named', slow);
  const pi = await lender(t, 'pi', head, '65M');
  assert.deepEqual(await standing(head), { desk: 2, attic: 3, pi: 3 });
  await logged(head, /plan: big on .*; about [\d.]+ tokens\/s/);

  const alone = await startNode(t, 'alone', ['--model', model, ...engineFlags]);
  const [split, whole] = [await scores(head), await scores(alone)];
  assert.equal(split.length, 12);
  split.forEach(({ token, logprob }, i) => {
    assert.equal(token, whole[i].token);
    assert.ok(Math.abs(logprob - whole[i].logprob) < 0.01, `${logprob} ${whole[i].logprob}`);
  });

  await t.test('a member without a model asks it, and peers shows its devices', async () => {
    const asked = () => pi.client.chat.completions.create(ask('Hello', { max_tokens: 4 }));
    await eventually(() => asked().catch(() => false), 'pi gets an answer', slow);
    const peers = async () => (await run(['peers', '--node', pi.url])).stdout;
    const stands = /desk\D+2 layers.*attic\D+3.*pi\D+3/;
    await eventually(async () => stands.test(await peers()), 'peers shows the split', slow);
  });

  await t.test('murmur up alone brings it back, from the caches of the lenders', async (t2) => {
    const before = cachedWeights(attic);
    assert.ok(before.length >= 3 * 7, `${before.length} files`);
    assert.equal(await head.stop(), 0);
    assert.doesNotMatch(head.log.join(''), /has lost a part/);
    const hasWorker = () => childrenOf(attic.child.pid).length > 0;
    await eventually(() => !hasWorker(), 'the worker ends with its lease');
    const again = await gossipNode(t2, 'desk', ['up'], ['--no-exam'], head.data);
    assert.deepEqual(await standing(again), { desk: 2, attic: 3, pi: 3 });
    assert.deepEqual(cachedWeights(attic), before);
    assert.deepEqual(await scores(again), split);
  });
});

for (const [fate, signal] of [
  ['dies', 'SIGKILL'],
  ['sleeps', 'SIGSTOP'],
  ['is stopped by its owner', 'SIGTERM'],
]) {
  test(`a lender ${fate}: a member ends the answer, and another takes its layers`, async (t) => {
    const head = await gossipNode(t, 'desk', ['up'], headFlags(bigModel(t)));
    const laptop = await lender(t, 'laptop', head, '120M');
    await standing(head);
    const small = script(t, 'small-0.001b', [{ answer: ' The end.' }], { aggregates: false });
    await lender(t, 'spare', head, '120M', { more: ['--script', small] });
    const hasSpare = async () => /small-0/.test((await run(['peers', '--node', head.url])).stdout);
    await eventually(hasSpare, 'the head knows the small model', slow);

    const request = ask('Explain why rivers bend.', { stream: true, max_tokens: 400 });
    const stream = await head.client.chat.completions.create({
      ...request,
      murmur: { trace: true },
    });
    let text = '';
    let said = '';
    for await (const chunk of stream) {
      const piece = chunk.choices[0]?.delta?.content ?? '';
      if (piece && !text) laptop.signal(signal);
      text += piece;
      said += JSON.stringify(chunk.murmur ?? '');
    }
    assert.match(text, /\S+.* The end\.$/s);
    assert.match(said, /desk failed while it wrote .*laptop.*so spare wrote the rest/);
    assert.deepEqual(Object.keys(await standing(head)), ['desk', 'spare']);
    assert.equal((await scores(head)).length, 12);
  });
}

test('a crash of the engine is not held against its lender', async (t) => {
  const head = await gossipNode(t, 'desk', ['up'], headFlags(bigModel(t)));
  await lender(t, 'laptop', head, '120M');
  await standing(head);
  process.kill(Number(childrenOf(head.child.pid)[0]), 'SIGKILL');
  await logged(head, /has lost a part.*signal 9[^]*plan: /);
  assert.deepEqual(Object.keys(await standing(head)), ['desk', 'laptop']);
  assert.doesNotMatch(head.log.join(''), /closed its connection/);
});

test('a head asks no lender that its --share-with leaves out', async (t) => {
  const flags = [...headFlags(bigModel(t)), '--share-with', 'none'];
  const head = await gossipNode(t, 'desk', ['up'], flags);
  await lender(t, 'guest', head, '1G');
  const why = async () => (await head.health()).why_no_model ?? '';
  const saysSo = async () => /guest is not in --share-with/.test(await why());
  await eventually(saysSo, 'the head gives the reason', slow);
  assert.doesNotMatch(head.log.join(''), /plan:/);
});

test('a model that fits is not split', async (t) => {
  const first = await gossipNode(t, 'pc', ['up'], ['--model', 'none', '--lend', '1G']);
  const flags = ['--model', bigModel(t), '--memory', '200M', ...engineFlags];
  const node = await gossipNode(t, 'desk', ['join', first.token], flags);
  assert.equal((await scores(node)).length, 12);
  assert.doesNotMatch(node.log.join(''), /plan:/);

  await node.stop();
  await (await gossipNode(t, 'desk', ['up'], ['--memory', '60M'], node.data)).stop();
  const again = await gossipNode(t, 'desk', ['up'], ['--memory', 'auto'], node.data);
  assert.equal((await scores(again)).length, 12, 'auto clears the remembered limit');
});

test('without a cluster, flags that cannot work get one line with the cure', async (t) => {
  const model = ['--model', bigModel(t), ...engineFlags];
  for (const [flags, cure] of [
    [[...model, '--memory', '75M'], /big needs \d+ MB .* split it over several devices/],
    [[...model, '--memory', '75'], /--memory.* with its unit, such as 512M/],
    [[...model, '--lend', '1G'], /--lend needs a cluster/],
    [['--model', 'none'], /--model none needs other nodes/],
  ]) {
    const { code, stderr } = await run(['serve', '--port', '0', ...flags]);
    assert.equal(code, 2, stderr);
    assert.match(stderr, cure);
    assert.equal(stderr.trimEnd().split('\n').length, 1, stderr);
  }
});
