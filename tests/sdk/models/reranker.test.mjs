// Rerankers are converted by a pull, score as their makers' code does, and never chat.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { CrossEncoder } from '../support/cross_encoder.mjs';
import { Hub } from '../support/hub.mjs';
import {
  eventually,
  foreignServer,
  gossipNode,
  run,
  scratch,
  script,
  startNode,
  tinyModel,
} from '../support/murmur.mjs';

const recommended = 'cross-encoder/mmarco-mMiniLMv2-L12-H384-v1';

/** Starts a hub whose repositories have these files, and makes a data folder. */
async function setUp(t, files) {
  const hub = await Hub.start(t, { 'acme/ranker': files, [recommended]: files });
  const data = scratch(t);
  const env = { HF_ENDPOINT: hub.url, HF_TOKEN: '', HF_HOME: data, XDG_DATA_HOME: data };
  const murmur = (...args) => run([...args, '--data', data], { env });
  const isModel = (it) => !/^(locks|offers)$/.test(it);
  const stored = () => readdirSync(join(data, 'models')).filter(isModel);
  return { hub, data, murmur, stored, file: join(data, 'models', 'ranker.gguf') };
}

const post = (url, body) =>
  fetch(url, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  });

async function scoresOf(url, query, documents) {
  const response = await post(`${url}/v1/rerank`, { query, documents });
  const { results, error } = await response.json();
  assert.equal(error, undefined);
  return results.sort((a, b) => a.index - b.index).map((result) => result.relevance_score);
}

function assertNear(scores, expected, tolerance) {
  const areNear = expected.every((score, i) => Math.abs(scores[i] - score) < tolerance);
  assert.ok(areNear, `${scores} should be ${expected}`);
}

for (const kind of ['bert', 'roberta']) {
  test(`a converted ${kind} scores as its checkpoint does`, async (t) => {
    const model = new CrossEncoder(kind);
    const { murmur, stored, file } = await setUp(t, model.files);
    const pulled = await murmur('pull', 'acme/ranker');
    assert.match(pulled.stdout, /^ranker \(.*\) is ready; it is a reranker/, pulled.stderr);
    assert.deepEqual(stored(), ['ranker.gguf', 'ranker.json']);
    assert.match((await murmur('pull', 'acme/ranker')).stdout, /already here/);

    const flags = ['--model', file, '--reranking', '--cut-pairs-at', '60'];
    const { url } = await foreignServer(t, flags);
    const passages = ['anna owns the red boat', 'rain falls', 'the boat falls'];
    const expected = passages.map((passage) => model.score('who owns the boat', passage));
    assertNear(await scoresOf(url, 'who owns the boat', passages), expected, 0.04);
    const long = 'the red boat '.repeat(500);
    assert.equal((await scoresOf(url, long, [long, ''])).length, 2);
  });
}

test('a node cuts a text that is too long to rank, and says so', async (t) => {
  const { murmur, file } = await setUp(t, new CrossEncoder('bert').files);
  await murmur('pull', 'acme/ranker');
  const { url } = await startNode(t, 'attic', ['--model', file, '--threads', '1']);
  const rank = async (text) =>
    (await post(`${url}/v1/rerank`, { query: 'the boat', documents: ['rain', text] })).json();
  const cut = await rank('the red boat '.repeat(2000));
  assert.equal(cut.results.length, 2);
  assert.ok(cut.murmur_truncated.tokens > 1000);
  assert.equal((await rank('the red boat')).murmur_truncated, undefined);
});

test('an unusable checkpoint is refused with the cause, and leaves nothing', async (t) => {
  const { files, config } = new CrossEncoder('bert');
  const changed = (more) => ({
    'config.json': Buffer.from(JSON.stringify({ ...config, ...more })),
  });
  for (const [change, cause, loads] of [
    [changed({ architectures: ['PhiForCausalLM'] }), /architecture is PhiForCausalLM/, 1],
    [changed({ id2label: { 0: 'sad', 1: 'glad' } }), /into classes/, 1],
    [changed({ hidden_act: 'relu' }), /hidden_act.* must be gelu/, 1],
    [changed({ num_hidden_layers: 2 }), /weights lack bert.encoder.layer.1/, 3],
    [changed({ intermediate_size: 64 }), /does not have the shape/, 3],
    [changed({ vocab_size: 5 }), /tokenizer.json/, 3],
    [{ 'tokenizer.json': Buffer.from('{"model": {}}') }, /neither WordPiece nor Unigram/, 3],
    [{ 'model.safetensors': files['model.safetensors'].subarray(0, -1) }, /not a complete/, 3],
  ]) {
    const { hub, murmur, stored } = await setUp(t, { ...files, ...change });
    const { code, stderr } = await murmur('pull', 'acme/ranker');
    assert.equal(code, 1, stderr);
    assert.match(stderr, cause);
    assert.equal(hub.loads.length, loads, stderr);
    assert.deepEqual(stored(), []);
  }
});

test('a broken download of a checkpoint is listed, and is continued or removed', async (t) => {
  const { hub, murmur, stored } = await setUp(t, new CrossEncoder('bert').files);
  for (const name of ['ranker', 'other']) {
    hub.faults.push(null, null, { cutAfter: 5000 });
    assert.equal((await murmur('pull', 'acme/ranker', '--name', name, '--retries', '0')).code, 1);
  }
  assert.match((await murmur('models')).stdout, /ranker .*unfinished/);
  await murmur('rm', 'other');
  await murmur('pull', 'acme/ranker');
  assert.equal(hub.loads.at(-1).headers.range, 'bytes=5000-');
  assert.deepEqual(stored(), ['ranker.gguf', 'ranker.json']);
});

test('a reranker is offered, and is never taken for a model that chats', async (t) => {
  const { data, murmur } = await setUp(t, new CrossEncoder('roberta').files);
  assert.match((await murmur('pull')).stdout, /murmur pull reranker/);
  assert.equal((await murmur('pull', 'reranker')).code, 0);
  assert.match((await murmur('models')).stdout, /mmarco.* a reranker; /);
  const place = ['--gossip', '127.0.0.1:0', '--port', '0'];
  for (const [words, cause] of [
    [['run', 'reranker', 'hello'], /is a reranker.*cannot chat/],
    [['up', '--model', 'reranker', ...place], /is a reranker.*cannot chat/],
    [['up', ...place], /qwen2.5-0.5b-instruct was not downloaded/],
    [['serve', '--model', tinyModel(1), '--reranker', tinyModel(2)], /is not a reranker/],
  ]) {
    assert.match((await murmur(...words)).stderr, cause);
  }

  const node = await gossipNode(t, 'attic', ['up'], ['--model', tinyModel(1)], data);
  const { models, rerankers } = await (await fetch(`${node.url}/murmur/models`)).json();
  assert.ok(!models.some((model) => /mmarco|reranker/.test(model.name)));
  assert.deepEqual(rerankers.map((model) => model.in_use), [true]);
  const used = await post(`${node.url}/murmur/models/use`, { model: rerankers[0].name });
  assert.match((await used.json()).error.message, /cannot chat/);
});

test('a running node ranks with a reranker from its pull to its removal', async (t) => {
  const { data, murmur } = await setUp(t, new CrossEncoder('bert').files);
  const engine = ['--script', script(t, 'scripted', [{ answer: 'Anna owns it.' }])];
  const node = await gossipNode(t, 'attic', ['up'], engine, data);
  const lines = Array.from({ length: 900 }, (_, i) => `Rain falls on the red boat number ${i}.`);
  const text = Buffer.from(lines.join('\n')).toString('base64');
  const file = { filename: 'boats.txt', file_data: `data:text/plain;base64,${text}` };
  const content = [
    { type: 'file', file },
    { type: 'text', text: 'Who owns the red boat?' },
  ];
  const rankedBy = async () => {
    const body = { model: 'murmur:lookup', messages: [{ role: 'user', content }] };
    const answer = await (await post(`${node.url}/v1/chat/completions`, body)).json();
    assert.equal(answer.error, undefined);
    assert.doesNotMatch(answer.murmur.reading.notes.join(), /reranker/);
    return answer.murmur.reading.reranker;
  };
  assert.equal(await rankedBy(), null);
  await murmur('pull', 'acme/ranker');
  assert.equal(await rankedBy(), 'ranker');
  await murmur('rm', 'ranker');
  assert.equal(await rankedBy(), null);
  assert.equal(await node.stop(), 0);
});

test("the hub's ms-marco-MiniLM-L6-v2 gives the scores on its page", async (t) => {
  const data = scratch(t);
  const name = 'ms-marco-MiniLM-L6-v2';
  const pulled = await run(['pull', `cross-encoder/${name}`, '--data', data, '--retries', '1']);
  // Only a hub that is away or refuses excuses it. A damaged download is a failure.
  const isHubsFault = /cannot connect|resolve|\((40[134]|429|5\d\d)\)|try again later/;
  if (pulled.code === 1 && isHubsFault.test(pulled.stderr)) {
    return t.skip(`the hub does not deliver it: ${pulled.stderr.trim()}`);
  }
  assert.equal(pulled.code, 0, pulled.stderr);
  const node = await startNode(t, 'attic', ['--model', name, '--data', data, '--gpu', 'off']);
  await eventually(() => /answers only \/v1\/rerank/.test(node.log.join('')), 'it says so');
  const scores = await scoresOf(node.url, 'How many people live in Berlin?', [
    'Berlin had a population of 3,520,031 registered inhabitants in an area of ' +
      '891.82 square kilometers.',
    'Berlin is well known for its museums.',
  ]);
  return assertNear(scores, [8.607138, -4.320078], 0.2);
});
