// A cluster is upgraded one device at a time: each release and this build answer together.
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { ask, binary, eventually } from '../sdk/support/murmur.mjs';
import { valuesIn } from './facts.mjs';
import { Program, meet, startPair, tokenOf } from './program.mjs';
import { programOf, releases } from './releases.mjs';

const sizes = { 'small-1b': 1e9, 'large-70b': 70e9 };
const call = { name: 'add', arguments: '{"a":4}' };

/** Returns the chunks of a model that calls a tool or writes JSON only if it is told to. */
function chunksFor({ tools, response_format: format }) {
  const said = tools
    ? { tool_calls: [{ index: 0, id: 'call-1', type: 'function', function: call }] }
    : { content: format ? '{"sum":42}' : 'Plain words.' };
  return [
    { index: 0, delta: said, finish_reason: null },
    { index: 0, delta: {}, finish_reason: tools ? 'tool_calls' : 'stop' },
  ].map((choice) => ({ object: 'chat.completion.chunk', choices: [choice] }));
}

/** Starts an OpenAI server with both models. Resolves with a function that gives a node's flags. */
async function startEngine(t) {
  const server = createServer(async (request, response) => {
    if (request.url === '/v1/models') {
      const data = Object.entries(sizes).map(([id, size]) => ({ id, meta: { n_params: size } }));
      response.setHeader('Content-Type', 'application/json').end(JSON.stringify({ data }));
    } else if (request.url === '/v1/chat/completions') {
      const events = [...chunksFor(await json(request)).map((it) => JSON.stringify(it)), '[DONE]'];
      response.setHeader('Content-Type', 'text/event-stream');
      response.end(events.map((data) => `data: ${data}\n\n`).join(''));
    } else {
      response.writeHead(404).end();
    }
  });
  t.after(() => server.close().closeAllConnections());
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${server.address().port}`;
  return (model) => ['--engine', url, '--engine-model', model];
}

/** Resolves with the text, the tool calls and the trace of an answer, whole or streamed. */
async function answerOf(node, more) {
  const response = await node.post('/v1/chat/completions', ask('Explain 6 * 7.', more));
  const body = await response.text();
  assert.equal(response.status, 200, body);
  const values = valuesIn(body);
  const parts = values.flatMap(({ choices }) => choices.map((it) => it.message ?? it.delta));
  return {
    text: parts.map((it) => it.content ?? '').join(''),
    calls: parts.flatMap((it) => it.tool_calls ?? []).map((it) => it.function),
    trace: values.findLast((it) => it.murmur)?.murmur,
  };
}

async function answersTogether(node, stream) {
  assert.equal((await answerOf(node, { stream })).text, 'Plain words.');
  const murmur = { trace: true, layers: 2 };
  const { text, trace } = await answerOf(node, { model: 'murmur:moa', stream, murmur });
  assert.equal(text, 'Plain words.');
  const ofPeer = trace.layers.flatMap(({ proposals }) => proposals).filter(({ own }) => !own);
  assert.deepEqual(
    ofPeer.map(({ outcome }) => outcome),
    ['done', 'done'],
  );
}

/** A release takes samples and syntheses for what they are to it: proposals. */
async function servesNewPlans(node, stream) {
  for (const [model, options] of [
    ['murmur:self-moa', { samples: 3 }],
    ['murmur:self-moa-seq', { samples: 5 }],
    ['murmur:moa', { aggregator: 'strongest' }],
  ]) {
    const murmur = { trace: true, ...options };
    const { text, trace } = await answerOf(node, { model, stream, murmur });
    assert.deepEqual([text, trace.path], ['Plain words.', 'synthesis'], model);
    assert.equal(trace.aggregation.model, 'large-70b', model);
  }
}

async function heedsForms(node, stream) {
  const tools = [{ type: 'function', function: { name: 'add', parameters: { type: 'object' } } }];
  assert.deepEqual((await answerOf(node, { tools, stream })).calls, [call]);
  const schema = { type: 'object', properties: { sum: { type: 'integer' } } };
  const format = { type: 'json_schema', json_schema: { name: 'sum', schema } };
  assert.equal((await answerOf(node, { response_format: format, stream })).text, '{"sum":42}');
}

async function mixedCluster(t, founderFile, joinerFile) {
  const engine = await startEngine(t);
  const [founder, joiner] = [founderFile, joinerFile].map((file) => new Program(t, file));
  const nodes = await startPair([founder, engine('small-1b')], [joiner, engine('large-70b')]);
  const { members } = await nodes[0].get('/murmur/peers');
  // This build may be the newest release itself.
  const [one, other] = await Promise.all([founder, joiner].map((it) => it.output(['version'])));
  const isOneVersion = one.split('\n')[0] === other.split('\n')[0];
  assert.equal(members[0].version === members[1].version, isOneVersion);

  for (const node of nodes) {
    for (const stream of [false, true]) {
      const where = `asked at ${node.name}${stream ? ', streamed' : ''}`;
      await t.test(`plain questions, ${where}`, () => answersTogether(node, stream));
      await t.test(`tools and schemas, ${where}`, () => heedsForms(node, stream));
      if ((node.program === founder ? founderFile : joinerFile) !== binary) continue;
      await t.test(`samples and a strong aggregator, ${where}`, () => servesNewPlans(node, stream));
    }
    await t.test(`the other's commands change the key at ${node.name}`, async () => {
      const other = node.program === founder ? joiner : founder;
      await other.output(['keys', 'rotate', '--node', node.url]);
      assert.equal(await other.output(['ask', '--node', node.url, 'Explain.']), 'Plain words.\n');
    });
  }
  await joiner.output(['leave', '--node', nodes[1].url]);
  const isAlone = async () => (await nodes[0].get('/health')).peers.up.length === 0;
  await eventually(isAlone, 'desk sees that attic has left');
}

/** The release shares a home with this build, and takes over the folder of its member. */
async function limitsAndWayBack(t, file) {
  const [current, old] = [binary, file].map((it) => new Program(t, it));
  old.home = current.home;
  const model = current.script('small-1b');
  const desk = await current.member('desk', model);
  const token = await tokenOf(desk);
  const attic = await current.member('attic', [...model, '--work-for', 'self'], { token });
  const pi = await old.member('pi', model, { token });
  // A release that knows the limit does not ask attic. An earlier one does, and is refused.
  const knowsLimit = 'own_work_only' in (await pi.get('/murmur/peers'));
  const stateAt = async (node) =>
    (await node.get('/murmur/peers')).members.find(({ name }) => name === 'attic');
  const seesLimit = async (node) => {
    const member = await stateAt(node);
    return member?.state === 'alive' && member.own_work_only;
  };
  if (knowsLimit) await eventually(() => seesLimit(pi), 'it hears of the limit', 40_000);
  // A node accepts connections only from members that it knows.
  for (const node of [pi, attic]) {
    const count = node === pi && knowsLimit ? 1 : 2;
    const hasPeers = async () => (await node.get('/health')).peers.up.length === count;
    await eventually(hasPeers, `${node.name} has ${count} peers`, 40_000);
  }
  const { trace } = await answerOf(pi, { model: 'murmur:moa', murmur: { trace: true } });
  const outcomes = trace.layers[0].proposals.map(({ node, outcome }) => `${node} ${outcome}`);
  const refusals = knowsLimit ? [] : ['attic refused'];
  assert.deepEqual(outcomes.sort(), [...refusals, 'desk done', 'pi done']);

  const { fingerprint } = await stateAt(desk);
  await attic.stop();
  await eventually(async () => (await stateAt(pi)).state === 'left', 'it hears a signed goodbye');
  const returned = await old.member('attic', model);
  if (knowsLimit) await eventually(() => seesLimit(desk), 'it returns with its limit', 40_000);
  else await meet(desk, pi, returned);
  assert.equal((await stateAt(desk)).fingerprint, fingerprint);
}

for (const release of releases) {
  test(`${release} gives no work to a device that takes none, and opens its folder`, (t) =>
    limitsAndWayBack(t, programOf(release)));
  test(`this build, with the larger model, joins a cluster of ${release}`, (t) =>
    mixedCluster(t, programOf(release), binary));
  test(`${release}, with the larger model, joins a cluster of this build`, (t) =>
    mixedCluster(t, binary, programOf(release)));
}
