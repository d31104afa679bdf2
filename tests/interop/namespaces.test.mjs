// Nodes on separate machines whose networks are split, are slow, or change their addresses.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { ask, eventually, scratch } from '../sdk/support/murmur.mjs';
import { enterNamespaces } from '../sdk/support/namespaces.mjs';
import { heal, layCables, Machine, part, slowLinksMissing } from './machines.mjs';

const skip = (await enterNamespaces(fileURLToPath(import.meta.url))) || layCables();
const names = ['attic', 'cellar', 'desk', 'pi'];
const slow = 60_000; // detection takes up to 25 s without confirmation; then all must be told
const everybodyAnswers = Object.fromEntries(names.map((name) => [name, 'done']));

const view = async (node) => (await fetch(`${node.url}/murmur/peers`)).json();
const member = async (node, name) => (await view(node)).members.find((m) => m.name === name);

async function states(node) {
  return Object.fromEntries((await view(node)).members.map(({ name, state }) => [name, state]));
}

async function sees(node, expected) {
  const want = Object.entries(expected);
  const as = want.map(([name, state]) => `${name} ${state}`).join(', ');
  const holds = async () => {
    const now = await states(node);
    return want.every(([name, state]) => now[name] === state);
  };
  await eventually(holds, `${node.name} sees ${as}`, slow);
}

const all = (who, state) => Object.fromEntries(who.map(({ name }) => [name, state]));

/** Waits until all are alive to all, and each can ask all others. */
async function seeEachOther(machines) {
  for (const { node } of machines) {
    await sees(node, all(machines, 'alive'));
    const others = machines.filter((machine) => machine.node !== node);
    const canAskThem = async () => {
      const { up } = (await node.health()).peers;
      return others.every(({ name }) => up.includes(name));
    };
    await eventually(canAskThem, `${node.name} can ask all`, slow);
  }
}

/** Returns the proposals for a question, with their outcomes. */
async function proposals(node, content, murmur = {}, model = 'murmur') {
  const asked = ask(content, { model, murmur: { fan_out: 3, trace: true, ...murmur } });
  const answer = await node.client.chat.completions.create(asked);
  return answer.murmur.layers[0].proposals;
}

/** Returns the outcomes by node name, with the reasons for failures. */
async function outcomes(...args) {
  const inWords = ({ outcome, detail }) => (detail ? `${outcome}: ${detail}` : outcome);
  return Object.fromEntries((await proposals(...args)).map((p) => [p.node, inWords(p)]));
}

/** Waits for all four, because the kernel may treat a machine as unreachable for another second. */
async function hearsAll(node) {
  let last;
  const allAnswer = async () =>
    isDeepStrictEqual((last = await outcomes(node, 'And now?')), everybodyAnswers);
  await eventually(allAnswer, `${node.name} hears all four`, slow).catch((error) => {
    throw new Error(`${error.message}: ${JSON.stringify(last)}`);
  });
}

/** Starts four nodes, each on its own machine, that see each other. */
async function house(t) {
  const machines = [];
  let verb = ['up'];
  for (const name of names) {
    const machine = new Machine(t, name);
    const script = join(scratch(t), `${name}.json`);
    const rules = [{ answer: `${name}, which is an answer that is open and long` }];
    writeFileSync(script, JSON.stringify({ model: `of-${name}`, context_tokens: 1e6, rules }));
    const node = await machine.start(t, verb, ['--script', script]);
    if (node.token) verb = ['join', node.token];
    machines.push(machine);
  }
  await seeEachOther(machines);
  return machines;
}

const seesAt = (node, name, address) =>
  eventually(
    async () => {
      const now = await member(node, name);
      return now?.state === 'alive' && now.address === `${address}:7946`;
    },
    `${node.name} sees ${name} alive at ${address}`,
    slow,
  );

/** Checks that the last machine has kept its identity and has this address. */
async function assertMoved(machines, before, address) {
  const pi = machines[3];
  for (const { node } of machines) await seesAt(node, 'pi', address);
  await seeEachOther(machines);
  for (const { node } of machines.slice(0, 3)) {
    const { fingerprint, peer_url } = await member(node, 'pi');
    assert.deepEqual([fingerprint, peer_url], [before, `https://${address}:8412`]);
    await hearsAll(node);
  }
  await hearsAll(pi.node);
}

test('the halves of a network that parted answer, and become one again', { skip }, async (t) => {
  const machines = await house(t);
  const halves = [machines.slice(0, 2), machines.slice(2)];
  part(halves[1]);
  for (const [own, lost] of [halves, [...halves].reverse()]) {
    for (const { node } of own) await sees(node, { ...all(own, 'alive'), ...all(lost, 'dead') });
    assert.deepEqual(await outcomes(own[0].node, 'Why?'), all(own, 'done'));
  }
  heal(halves[1]);
  await seeEachOther(machines);
  for (const { node } of machines) await hearsAll(node);
});

const skipSlow = skip || slowLinksMissing();
test('a slow link is no reason to be given up, nor a big prompt', { skip: skipSlow }, async (t) => {
  const machines = await house(t);
  const [attic, , , pi] = machines;
  pi.slowDown();
  const story = (kilobytes) => 'It was a dark and stormy night, and so on. '.repeat(kilobytes * 24);
  // Twenty seconds on that link: longer than a peer may be silent, and than it takes to detect a
  // failure. Only the paper's plan waits that long for one of four.
  assert.deepEqual(await outcomes(attic.node, story(600), {}, 'murmur:moa'), everybodyAnswers);
  const late = await proposals(attic.node, story(600), { deadline_ms: 5_000 });
  assert.deepEqual(
    late.map(({ node, outcome }) => [node, outcome]).sort(),
    names.map((name) => [name, name === 'pi' ? 'late' : 'done']),
  );
  await seeEachOther(machines);
  for (const { node } of machines) assert.doesNotMatch(node.log.join(''), /is dead/);
});

test('a machine that gets another address is the same node there', { skip }, async (t) => {
  const machines = await house(t);
  const before = (await member(machines[0].node, 'pi')).fingerprint;
  machines[3].loseAddress();
  machines[3].getAddress('10.77.0.201');
  await assertMoved(machines, before, '10.77.0.201');
});

test('a machine that was without an address comes back with another', { skip }, async (t) => {
  const machines = await house(t);
  const before = (await member(machines[0].node, 'pi')).fingerprint;
  machines[3].loseAddress();
  for (const { node } of machines.slice(0, 3)) await sees(node, { pi: 'dead' });
  machines[3].getAddress('10.77.0.202');
  await assertMoved(machines, before, '10.77.0.202');
});
