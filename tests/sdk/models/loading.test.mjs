// One table of loaded models serves users, batches and searches, while files come and go.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import test from 'node:test';
import {
  batchWhen,
  clientOf,
  ended,
  linesAt,
  requestLine,
  startBatch,
} from '../support/batch_api.mjs';
import { CrossEncoder, embedderFiles } from '../support/cross_encoder.mjs';
import { Hub } from '../support/hub.mjs';
import {
  ask,
  eventually,
  gossipNode,
  run,
  scratch,
  script,
  startNode,
  startNodeAt,
} from '../support/murmur.mjs';
import {
  becomes,
  chat,
  device,
  fileOf,
  get,
  light,
  listed,
  loaded,
  post,
  pull,
  said,
  shelve,
} from '../support/shelves.mjs';

const logOf = (node) => node.log.join('');
const count = (node, words) => logOf(node).split(words).length - 1;
const logs = (node, words) => eventually(() => count(node, words) > 0, `the log has: ${words}`);
const engines = (node) => execFileSync('ps', ['-o', 'args=', '--ppid', node.child.pid]).toString();

/** Starts a device that has memory for one of its models. */
async function cramped(t, models, share = 1.5) {
  const roomy = await device(t, 'roomy', null, ['oak'], '--memory', '1G', '--prompt-cache-mb', '0');
  const mebibytes = (share * (await get(roomy, '/api/ps')).models[0].size) / 2 ** 20;
  await roomy.stop();
  const flags = ['--memory', `${Math.ceil(mebibytes)}M`, '--prompt-cache-mb', '0'];
  return device(t, 'desk', null, models, ...flags);
}

const withFile = (question, text = 'The key is in the shed.') => {
  const data = `data:text/plain;base64,${Buffer.from(text).toString('base64')}`;
  const file = { type: 'file', file: { filename: 'note.txt', file_data: data } };
  return { messages: [{ role: 'user', content: [file, { type: 'text', text: question }] }] };
};

function batchFor(node, model, lines, more = {}) {
  const line = (_, at) => requestLine(`${at}`, ask('Hi', { model, temperature: 0, ...more }));
  return startBatch(clientOf(node), Array.from({ length: lines }, line).join('\n'));
}
const completed = async (node, batch) =>
  (await ended(clientOf(node), await batch)).request_counts.completed;

test('users go before batches, and batches before idle models', async (t) => {
  const desk = await cramped(t, ['oak', 'elm']);
  const client = clientOf(desk);

  await t.test('a batch evicts a guest that would stay for ever', async () => {
    for (const model of ['murmur', 'local']) {
      assert.equal(await said(desk, 'elm', { keep_alive: -1 }), 'elm');
      assert.equal(await completed(desk, batchFor(desk, model, 2)), 2);
    }
    assert.equal(count(desk, 'unloading elm: a batch needs the memory for oak'), 2);
  });

  for (const [kind, more] of [
    ['plain lines', {}],
    ['lines with files', withFile('Where is it?')],
  ]) {
    await t.test(`a batch of ${kind} gets no turn against the owner`, async () => {
      const batch = await batchFor(desk, 'elm', 1000, more);
      const done = async (beyond) =>
        (await batchWhen(client, batch, (it) => it.request_counts.completed > beyond))
          .request_counts.completed;
      const before = await done(0);
      assert.equal(await said(desk, 'local'), 'oak');
      const after = await done(0);
      assert.ok(after - before < 50, `${after - before} lines went first`);
      await done(after + 5);
      await client.batches.cancel(batch.id);
      const { error_file_id: errors } = await ended(client, batch);
      const left = await linesAt(desk, `files/${errors}/content`);
      assert.deepEqual(new Set(left.map((it) => it.error?.code)), new Set(['batch_cancelled']));
    });
  }

  await t.test('the own model has its properties and metrics while it is set aside', async () => {
    const tokens = async () => {
      const text = await (await fetch(`${desk.url}/metrics`)).text();
      assert.match(text, /^murmur_model_loaded\{model="elm"\} 1$/m);
      assert.match(text, /^murmur_model_loaded\{model="oak"\} 0$/m);
      return Number(text.match(/^murmur_tokens_total\{kind="completion"\} (\d+)/m)[1]);
    };
    await said(desk, 'elm');
    const before = await tokens();
    const { usage } = await chat(desk, 'elm');
    assert.ok(usage.completion_tokens > 0 && (await tokens()) > before);
    const props = await get(desk, '/props');
    assert.deepEqual([props.model_alias, props.is_sleeping], ['oak', true]);
    assert.equal(props.default_generation_settings.n_ctx, 2048);
    assert.deepEqual(await loaded(desk), ['elm']);
  });

  await t.test('keep_alive holds for a request with a file', async () => {
    await chat(desk, 'elm', { ...withFile('Where is it?'), keep_alive: '2h' });
    const hours = async () =>
      (Date.parse((await get(desk, '/api/ps')).models[0].expires_at) - Date.now()) / 3_600_000;
    await eventually(async () => Math.round(await hours()) === 2, 'it stays for two hours');
    await chat(desk, 'elm', { ...withFile('Where is it?'), keep_alive: 0 });
    await becomes(desk, 'oak');
  });

  await t.test('a file that fails evicts the own model once, and ends a batch', async () => {
    const bytes = readFileSync(fileOf(desk.data, 'elm'), 'latin1');
    writeFileSync(fileOf(desk.data, 'odd'), bytes.replaceAll('llama', 'llamb'), 'latin1');
    for (let i = 0; i < 4; ++i) {
      await assert.rejects(chat(desk, 'odd'), /503 .*llamb/);
      assert.equal(await said(desk, 'local'), 'oak');
    }
    assert.equal(count(desk, 'a request for odd goes first'), 1);
    const batch = await ended(client, await batchFor(desk, 'odd', 1));
    const [line] = await linesAt(desk, `files/${batch.error_file_id}/content`);
    assert.match(line.response.body.error.message, /llamb/);
    shelve(desk.data, 'odd', 'mended');
    assert.equal(await said(desk, 'odd', { keep_alive: 0 }), 'mended');
  });

  await t.test('an own model whose file is gone is not evicted', async () => {
    await said(desk, 'local');
    rmSync(fileOf(desk.data, 'oak'));
    await assert.rejects(chat(desk, 'elm'), /503 elm needs/);
    assert.equal(await said(desk, 'local'), 'oak');
  });

  await t.test('an own model that was removed while set aside returns with its file', async () => {
    shelve(desk.data, 'oak');
    await said(desk, 'elm', { keep_alive: -1 });
    rmSync(fileOf(desk.data, 'oak'));
    await assert.rejects(chat(desk, 'local'), /503 /);
    shelve(desk.data, 'oak', 'again');
    const answer = () => said(desk, 'local').catch(() => '');
    await eventually(async () => (await answer()) === 'again', 'it answers');
  });
});

test('a search works beside a chat model that fills the memory, and loads once', async (t) => {
  const desk = await cramped(t, ['oak'], 1.05);
  await pull(t, desk, 'sense', embedderFiles('bert'));
  await pull(t, desk, 'judge', new CrossEncoder('bert').files);
  const lines = Array.from({ length: 300 }, (_, i) => `Rain falls on the red boat number ${i}.`);
  const question = withFile(`Who owns the ${'red '.repeat(300)}boat?`, lines.join('\n'));
  const { reading } = (await chat(desk, 'murmur:lookup', question)).murmur;
  assert.equal(reading.reranker, 'judge');
  assert.doesNotMatch(reading.notes.join(), /reranker|failed/);
  await logs(desk, 'loading sense for a search');

  const input = ['the cat'];
  assert.equal((await post(desk, '/v1/embeddings', { model: 'sense', input })).data.length, 1);
  assert.equal(engines(desk).match(/sense\.gguf/g).length, 1);
  const documents = ['the red boat '.repeat(500)];
  const ranked = await post(desk, '/v1/rerank', { model: 'judge', query: 'cat', documents });
  assert.ok(ranked.murmur_truncated.tokens > 0);
  await becomes(desk, 'oak');
  assert.equal(count(desk, 'unloading oak'), 0);
  assert.match(logOf(desk), /unloading judge: it is idle, and memory is short/);
  assert.doesNotMatch(logOf(desk), /judge has no chat template/);
});

test('guests follow their files, and commands warn about the own model', async (t) => {
  const home = scratch(t);
  const data = join(home, 'murmur');
  const files = {};
  const hub = await Hub.start(t, { 'acme/oak-GGUF': files });
  const env = { XDG_DATA_HOME: home, HF_ENDPOINT: hub.url, HF_TOKEN: '' };
  const release = (words) => {
    shelve(data, 'draft', words);
    files['oak-Q8_0.gguf'] = readFileSync(fileOf(data, 'draft'));
    return run(['pull', 'acme/oak-GGUF', '--name', 'oak'], { env });
  };
  assert.doesNotMatch((await release('oak')).stdout, /restart/);
  shelve(data, 'elm');
  const node = await startNodeAt(t, 0, ['--model', 'oak', ...light], env);

  assert.equal(await said(node, 'elm', { keep_alive: -1 }), 'elm');
  shelve(data, 'draft', 'newer');
  execFileSync('mv', [fileOf(data, 'draft'), fileOf(data, 'elm')]);
  assert.equal(await said(node, 'elm', { keep_alive: -1 }), 'newer');
  await logs(node, 'unloading elm: its file was replaced');
  assert.equal((await run(['rm', 'elm'], { env })).stderr, '');
  await logs(node, 'unloading elm: its file was removed');
  await eventually(() => !engines(node).includes('elm.gguf'), 'its engine ends');

  assert.match((await release('second')).stdout, /is running the old file; restart it/);
  const removed = await run(['rm', 'oak'], { env });
  assert.equal(removed.code, 0);
  assert.match(removed.stderr, /warning: oak is the own model of the node at http/);
});

test('a name means one file, and a batch needs no own model', async (t) => {
  const desk = await device(t, 'desk', null, ['oak']);
  const attic = await device(t, 'attic', desk, ['fir']);
  for (const node of [desk, attic]) shelve(node.data, 'm', node.name);
  const phone = await gossipNode(t, 'phone', ['join', desk.token], ['--model', 'none']);
  await eventually(async () => `${await listed(phone)}` === 'fir,m,oak', 'it knows all models');
  assert.equal(await said(attic, 'm', { keep_alive: -1 }), 'attic');
  await listed(desk);
  assert.equal(await said(desk, 'm'), 'desk');
  await said(attic, 'm', { keep_alive: 0 });
  await becomes(attic, 'fir,oak');
  assert.equal(await said(phone, 'm'), 'attic');

  const batch = await ended(clientOf(phone), await batchFor(phone, 'm', 5));
  const lines = await linesAt(phone, `files/${batch.output_file_id}/content`);
  const texts = lines.map((it) => it.response.body.choices[0].message.content.trim());
  assert.deepEqual(texts, Array(5).fill('attic'));
});

test("an Ollama hears keep_alive, also of embeddings and of a file's question", async (t) => {
  const stays = [];
  const kinds = { 'oak:latest': 'completion', 'sense:latest': 'embedding' };
  const names = Object.keys(kinds);
  const server = createServer(async (request, response) => {
    const body = JSON.parse(Buffer.concat(await request.toArray()).toString() || '{}');
    if ('keep_alive' in body) stays.push(`${request.url} ${body.model} ${body.keep_alive}`);
    const reply = {
      '/api/version': { version: '0.24.0' },
      '/v1/models': { data: names.map((id) => ({ id, owned_by: 'library' })) },
      '/api/tags': { models: names.map((name) => ({ name })) },
      '/api/ps': { models: [] },
      '/api/show': { capabilities: [kinds[body.model]] },
      '/api/chat': { message: { role: 'assistant', content: 'In the shed.' }, done: true },
      '/api/generate': { done: true },
      '/api/embed': { embeddings: [] },
      '/v1/embeddings': { data: [{ index: 0, embedding: [1] }], usage: { prompt_tokens: 1 } },
    }[request.url];
    const type = request.url === '/api/chat' ? 'application/x-ndjson' : 'application/json';
    response.writeHead(reply ? 200 : 404, { 'content-type': type });
    response.end(`${JSON.stringify(reply ?? {})}\n`);
  });
  await new Promise((listens) => server.listen(0, '127.0.0.1', listens));
  t.after(() => server.close().closeAllConnections());
  const engine = ['--engine', `http://127.0.0.1:${server.address().port}`];
  const node = await startNode(t, 'desk', [...engine, '--engine-model', 'oak:latest']);
  await listed(node);
  const vectors = await post(node, '/api/embed', { model: 'sense', input: 'a', keep_alive: 70 });
  assert.deepEqual(vectors.embeddings, [[1]]);
  await chat(node, 'oak:latest', { ...withFile('Where is it?'), keep_alive: 80 });
  await eventually(() => stays.length === 2, 'both times arrive');
  assert.deepEqual(stays.sort(), ['/api/embed sense:latest 70', '/api/generate oak:latest 80']);
});

test('refused keys and failures of stored answers reach the log', async (t) => {
  const keys = join(scratch(t), 'keys');
  writeFileSync(keys, 'only-a-key-for-tests\n', { mode: 0o600 });
  const rules = [{ answer: 'one two three four', fail: 'out of memory' }];
  const flags = ['--script', script(t, 'a', rules), '--api-key-file', keys, '--data', scratch(t)];
  const node = await startNode(t, 'desk', flags);
  for (let i = 0; i < 5; ++i) await assert.rejects(chat(node, 'local'), { status: 401 });
  await logs(node, ' failed: ');
  assert.equal(count(node, ' failed: '), 1);

  const client = clientOf(node, 'only-a-key-for-tests');
  const { id } = await client.responses.create({ model: 'local', input: 'Hi', background: true });
  await logs(node, `${id} failed: `);
  const headers = { 'Idempotency-Key': 'k' };
  const request = client.chat.completions.create(ask('Hi', { model: 'local', stream: true }), {
    headers,
  });
  await (await request.asResponse()).text();
  await logs(node, 'a keyed stream failed: ');
});
