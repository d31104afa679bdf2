// Idle nodes examine each other's models, and the better one answers.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import {
  binary,
  eventually,
  gossipNode,
  runProgram,
  scratch,
  startNode,
} from '../support/murmur.mjs';
import { serveModels } from '../support/two_models.mjs';

delete process.env.MURMUR_NO_EXAM;

const sizes = { 'modest-1b': 1_100_048_384, 'boastful-70b': 70e9 };

/**
 * Starts a server with two models. The modest one always picks option A, which is right in a
 * quarter of the exam's multiple choice. The boastful one knows nothing. `asked` leaves out the
 * part on tool calls.
 */
async function startPupils(t) {
  const asked = [];
  const models = [];
  const flagsFor = await serveModels(t, sizes, ({ model, messages, tools }) => {
    if (tools) return 'No.';
    asked.push(messages.at(-1).content);
    models.push(model);
    return model === 'modest-1b' ? 'A' : 'Purple tides rehearse.';
  });
  return { asked, models, flagsFor };
}

const membersOf = async (node) => (await (await fetch(`${node.url}/murmur/peers`)).json()).members;
const memberOf = async (node, name) => (await membersOf(node)).find((it) => it.name === name);
const poemRequest = 'Write a poem about rivers.';

async function poemOf(node) {
  const messages = [{ role: 'user', content: poemRequest }];
  const reply = await node.client.chat.completions.create({ model: 'murmur', messages });
  return reply.choices[0].message.content;
}

/** Waits until each of a cluster's nodes has examined all of them. */
function examEnds(...nodes) {
  const isOver = async () => {
    const members = (await Promise.all(nodes.map(membersOf))).flat();
    return members.length === nodes.length ** 2 && members.every(({ exam }) => exam === 'done');
  };
  return eventually(isOver, 'the exam ends', 120_000);
}

test('a member that only claims 70 B fails the exam, which a restart does not undo', async (t) => {
  const { asked, models, flagsFor } = await startPupils(t);
  const desk = await gossipNode(t, 'desk', ['up'], flagsFor('modest-1b'));
  const other = await gossipNode(t, 'attic', ['join', desk.token], flagsFor('boastful-70b'));
  await examEnds(desk, other);

  const once = new Set(asked.map((it, i) => `${models[i]} ${it}`));
  assert.equal(asked.length, once.size, 'each model answers each question once for both nodes');

  assert.doesNotMatch((await memberOf(desk, 'desk')).adds, /not tested/);
  const attic = await memberOf(desk, 'attic');
  assert.equal(attic.outvoted, true);
  assert.deepEqual(
    attic.skills.map(({ examined, passed, role }) => [examined >= 6, passed, role]),
    Array(4).fill([true, 0, '']),
  );
  assert.equal(await poemOf(desk), 'A');
  const metrics = await (await fetch(`${desk.url}/metrics`)).text();
  const jobs = [...metrics.matchAll(/^murmur_job_service_seconds_count\S* (\d+)$/gm)];
  assert.equal(jobs.reduce((sum, it) => sum + Number(it[1]), 0), 1, 'the exam is no load');

  await desk.stop();
  const before = asked.length;
  const again = await gossipNode(t, 'desk', ['up'], flagsFor('modest-1b'), desk.data);
  await eventually(async () => (await memberOf(again, 'attic'))?.outvoted, 'it remembers');
  await examEnds(again, other);
  assert.equal(await poemOf(again), 'A');
  assert.deepEqual(asked.slice(before), [poemRequest]);
});

test('with --no-exam, and on a node without peers, no question is made up', async (t) => {
  const { asked, flagsFor } = await startPupils(t);
  const alone = await startNode(t, 'alone', flagsFor('modest-1b'));
  const desk = await gossipNode(t, 'desk', ['up'], [...flagsFor('modest-1b'), '--no-exam']);
  await eventually(async () => (await memberOf(desk, 'desk'))?.exam === 'off', 'it says so');

  // They have had time to begin when a node that started later has finished.
  const control = await startPupils(t);
  await examEnds(await gossipNode(t, 'control', ['up'], control.flagsFor('modest-1b')));
  assert.notEqual(control.asked.length, 0);
  for (const node of [alone, desk]) assert.equal(await poemOf(node), 'A');
  assert.deepEqual(asked, [poemRequest, poemRequest]);
});

test('a node with --no-exam is not examined by others either', async (t) => {
  const paid = await startPupils(t);
  const { asked, flagsFor } = await startPupils(t);
  const attic = await startNode(t, 'attic', [...paid.flagsFor('boastful-70b'), '--no-exam']);
  const desk = await startNode(t, 'desk', [...flagsFor('modest-1b'), '--peer', attic.url]);
  const saysWhy = () => /cannot examine .* --no-exam/.test(desk.log.join(''));
  await eventually(saysWhy, 'the log says why', 60_000);
  assert.deepEqual([asked.length, paid.asked.length], [24, 0]);
});

test('a peer that was named by hand is examined too', async (t) => {
  const { asked, flagsFor } = await startPupils(t);
  const attic = await startNode(t, 'attic', flagsFor('boastful-70b'));
  const desk = await startNode(t, 'desk', [...flagsFor('modest-1b'), '--peer', attic.url]);
  await eventually(() => /the exam is over/.test(desk.log.join('')), 'it ends', 60_000);
  assert.ok(asked.length >= 48, 'both have had a first round');
  assert.equal(await poemOf(desk), 'A');
});

test('the part on tool calls shows its marks, which a restart keeps', async (t) => {
  let withTools = 0;
  const flagsFor = await serveModels(t, sizes, ({ tools }) => {
    if (!tools) return 'A';
    withTools += 1;
    // The model switches something on, whatever it is told.
    const call = { name: 'switch_on', arguments: '{"device":"lamp"}' };
    return { tool_calls: [{ index: 0, id: 'a', type: 'function', function: call }] };
  });
  const desk = await gossipNode(t, 'desk', ['up'], flagsFor('modest-1b'));
  await examEnds(desk);
  const { call_help: help } = await memberOf(desk, 'desk');
  assert.deepEqual([help.examined, help.passed_without], [14, 1]);
  assert.equal(help.on, false);
  const { stdout } = await runProgram([binary, 'peers', '--skills', '--node', desk.url]);
  assert.match(stdout, /calls alone +1\/14 +in use\n.*calls helped +\d+\/14\n/);

  await desk.stop();
  const before = withTools;
  const again = await gossipNode(t, 'desk', ['up'], flagsFor('modest-1b'), desk.data);
  await examEnds(again);
  assert.deepEqual((await memberOf(again, 'desk')).call_help, help);
  assert.equal(withTools, before);
});

test('a stored verdict turns the help on, and only for its model', async (t) => {
  const { flagsFor } = await startPupils(t);
  const first = await gossipNode(t, 'desk', ['up'], flagsFor('modest-1b'));
  await examEnds(first);
  await first.stop();
  const file = join(first.data, 'reliability');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/[-+]{28}/, '-+'.repeat(14)));

  const helpOf = async (model) => {
    const flags = [...flagsFor(model), '--no-exam'];
    const node = await gossipNode(t, 'desk', ['up'], flags, first.data);
    await eventually(async () => (await memberOf(node, 'desk'))?.call_help, 'it has its model');
    const { on, reason } = (await memberOf(node, 'desk')).call_help;
    const { stdout } = await runProgram([binary, 'peers', '--skills', '--node', node.url]);
    await node.stop();
    return [on, reason, stdout.match(/calls (\w+) .* in use/)[1]];
  };
  assert.deepEqual(await helpOf('boastful-70b'), [false, 'family', 'alone']);
  assert.deepEqual(await helpOf('modest-1b'), [true, 'exam', 'helped']);
});

test('eval --recorded takes another recording as the exam', async (t) => {
  const folder = scratch(t);
  const recording = (name, from, models = ['good-7b', 'poor-8b']) => {
    const lines = Array.from({ length: 40 }, (_, i) => ({
      question: `What is ${from + i} + 1?`,
      answer: `${from + i + 1}`,
      answers: { [models[0]]: `${from + i + 1}`, [models[1]]: i % 2 ? '0' : `${from + i + 1}` },
    }));
    writeFileSync(join(folder, name), lines.map((line) => JSON.stringify(line)).join('\n'));
    return join(folder, name);
  };
  const command = [binary, 'eval', '--recorded', recording('a', 100), '--learn', '0', '--json'];
  const accuracies = async (...more) => {
    const { code, stdout, stderr } = await runProgram([...command, ...more]);
    assert.equal(code, 0, stderr);
    return JSON.parse(stdout).configs.map(({ accuracy }) => accuracy);
  };
  assert.deepEqual(await accuracies(), [1, 0.5]);
  assert.deepEqual(await accuracies('--exam', recording('b', 200)), [1, 1]);

  const seen = await runProgram([...command, '--exam', recording('c', 130)]);
  assert.match(seen.stderr, /--exam: 10 of its questions are also in --recorded/);
  const other = await runProgram([...command, '--exam', recording('d', 200, ['good-7b', 'x'])]);
  assert.notEqual(other.code, 0);
  assert.match(other.stderr, /--exam: it has no answers of poor-8b/);
});
