// Any device's model answers by its name. Each model here has one answer, which shows who wrote.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, put, skip } from '../support/browser.mjs';
import { CrossEncoder, embedderFiles } from '../support/cross_encoder.mjs';
import { familyModel } from '../support/families.mjs';
import { Hub } from '../support/hub.mjs';
import {
  ask,
  collect,
  endlessModel,
  eventually,
  run,
  scratch,
  startNodeAt,
  tinyModel,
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
  loads,
  post,
  pull,
  said,
  send,
  shelve,
} from '../support/shelves.mjs';

test('every model of two devices answers at either address', async (t) => {
  const desk = await device(t, 'desk', null, ['oak', 'elm']);
  const pi = await device(t, 'pi', desk, ['fir']);

  await t.test('the lists have true sizes and abilities, and load nothing', async () => {
    writeFileSync(fileOf(desk.data, 'able'), readFileSync(familyModel(t, 'qwen3')));
    writeFileSync(fileOf(desk.data, 'broken'), 'GGUF');
    await eventually(async () => (await listed(pi)).includes('able'), 'a new file is listed');
    assert.deepEqual(await listed(desk), ['able', 'elm', 'fir', 'oak']);
    const elm = (await get(pi, '/api/tags')).models.find((it) => it.name === 'elm:latest');
    assert.equal(elm.size, readFileSync(fileOf(desk.data, 'elm')).length);
    const abilities = async (model) => (await post(pi, '/api/show', { model })).capabilities;
    assert.deepEqual(await abilities('able'), ['completion', 'tools', 'thinking']);
    assert.deepEqual(await abilities('elm'), ['completion']);
    assert.deepEqual(await loaded(pi), ['fir', 'oak']);
    rmSync(fileOf(desk.data, 'able'));
    assert.deepEqual(await listed(pi), ['elm', 'fir', 'oak']);
  });

  await t.test('requests at once load a model once, and show the wait', async () => {
    const watched = chat(pi, 'elm', { stream: true, murmur: { trace: 'stream' } }).then(collect);
    assert.deepEqual(await Promise.all([said(pi, 'elm'), said(desk, 'ELM')]), ['elm', 'elm']);
    const loading = (await watched).chunks.find((it) => it.murmur?.progress?.loading);
    assert.equal(loading.murmur.progress.node, 'desk');
    assert.equal(loads(desk), 1);
  });

  for (const [node, model] of [
    [desk, 'elm'],
    [pi, 'elm'],
    [pi, 'oak'],
  ]) {
    await t.test(`${model} answers on ${node.name} in every API`, async () => {
      const body = ask('Hi', { model, max_tokens: 9, temperature: 0 });
      for (const [path, sent, textOf] of [
        ['/v1/chat/completions', body, (it) => it.choices[0].message.content],
        ['/v1/chat/completions', { ...body, n: 3 }, (it) => it.choices[2].message.content],
        ['/v1/messages', body, (it) => it.content[0].text],
        ['/v1/responses', { model, input: 'Hi' }, (it) => it.output[0].content[0].text],
        ['/api/chat', body, (it) => it.message.content],
        ['/api/generate', { model, prompt: 'Hi' }, (it) => it.response],
      ]) {
        const reply = await post(node, path, sent);
        assert.equal(reply.model, model, JSON.stringify(reply));
        assert.equal(textOf(reply).trim(), model);
      }
      assert.ok((await post(node, '/v1/messages/count_tokens', body)).input_tokens > 0);
      const long = { messages: [{ role: 'user', content: 'xq '.repeat(3000) }] };
      await assert.rejects(chat(node, model, long), { code: 'context_length_exceeded' });
    });
  }

  await t.test('the commands take a model, also with a file', async () => {
    const note = join(scratch(t), 'note.txt');
    writeFileSync(note, 'The key is in the shed.');
    for (const more of [[], ['--file', note]]) {
      const asked = await run(['ask', '--node', pi.url, '--model', 'elm', ...more, 'Where is it?']);
      assert.match(asked.stdout, /^\s*elm/, asked.stderr);
    }
    const input = '/model\n/model oak\nHi\n/plan local\nHi\n';
    const { stdout, stderr } = await run(['chat', '--node', pi.url], { input });
    assert.match(stderr, /models: fir, elm, oak/);
    assert.match(stdout, /oak\s+fir/);
  });

  await t.test('the page offers them, and names the device that wrote', { skip }, async (its) => {
    const page = await open(its, pi);
    await page.locator('.dial summary').click();
    await page.getByRole('combobox', { name: /^Model/ }).selectOption('elm');
    await put(page, 'Hi');
    await page.getByText('desk wrote this').waitFor();
    await page.locator('p', { hasText: /^elm$/ }).waitFor();
  });

  await t.test('a background response takes a model of another device', async () => {
    const { id } = await post(pi, '/v1/responses', { model: 'elm', input: 'Hi', background: true });
    const look = () => get(pi, `/v1/responses/${id}`);
    await eventually(async () => (await look()).status === 'completed', 'it is complete');
    assert.equal((await look()).output[0].content[0].text.trim(), 'elm');
  });

  await t.test('a batch takes a model of either device', async () => {
    const url = '/v1/chat/completions';
    const line = (it) => ({ custom_id: it, method: 'POST', url, body: ask('Hi', { model: it }) });
    const form = new FormData();
    form.set('purpose', 'batch');
    form.set('file', new Blob(['elm', 'fir'].map((it) => `${JSON.stringify(line(it))}\n`)), 'a');
    const file = await (await fetch(`${desk.url}/v1/files`, { method: 'POST', body: form })).json();
    const order = { input_file_id: file.id, endpoint: url, completion_window: '24h' };
    let batch = await desk.client.batches.create(order);
    const look = async () => (batch = await desk.client.batches.retrieve(batch.id));
    await eventually(async () => (await look()).status === 'completed', 'the batch ends');
    const results = await (await desk.client.files.content(batch.output_file_id)).text();
    for (const name of ['elm', 'fir']) assert.match(results, new RegExp(`"content":" ?${name}"`));
  });

  await t.test('keep_alive loads, keeps and unloads', async () => {
    const keep = (keep_alive) => post(pi, '/api/generate', { model: 'elm', keep_alive });
    assert.equal((await keep(0)).done_reason, 'unload');
    await becomes(pi, 'fir,oak');
    await keep('0s');
    assert.equal(loads(desk), 1);
    assert.equal((await keep('1h30m')).done_reason, 'load');
    await said(pi, 'elm');
    const elm = (await get(pi, '/api/ps')).models.find((it) => it.name === 'elm:latest');
    assert.equal(Math.round((Date.parse(elm.expires_at) - Date.now()) / 60_000), 90);
    assert.match((await keep('soon')).error, /^keep_alive: must be/);
    assert.equal(await said(pi, 'elm', { keep_alive: '200ms' }), 'elm');
    await becomes(pi, 'fir,oak');
  });

  await t.test('an embedder and a reranker work beside a chat model', async () => {
    await pull(t, desk, 'sense', embedderFiles('bert'));
    await pull(t, desk, 'judge', new CrossEncoder('bert').files);
    const input = ['the cat', 'a dog'];
    const far = await post(pi, '/v1/embeddings', { model: 'sense', input });
    const near = await post(desk, '/api/embed', { model: 'sense:latest', input });
    assert.equal(far.model, 'sense');
    assert.deepEqual(far.data[1].embedding.map(Math.fround), near.embeddings[1].map(Math.fround));
    const ranked = await post(pi, '/v1/rerank', { model: 'judge', query: 'cat', documents: input });
    assert.equal(ranked.results?.length, 2, JSON.stringify(ranked));
    assert.deepEqual(await loaded(pi), ['fir', 'judge', 'oak', 'sense']);
    await assert.rejects(chat(pi, 'sense'), /400 sense embeds or ranks/);
  });

  await t.test('two copies of an embedder serve one name, and different files do not', async () => {
    const embed = async () => {
      await listed(pi);
      return post(pi, '/v1/embeddings', { model: 'sense', input: 'the cat' });
    };
    writeFileSync(fileOf(pi.data, 'sense'), readFileSync(fileOf(desk.data, 'sense')));
    assert.equal((await embed()).data.length, 1);
    rmSync(fileOf(pi.data, 'sense'));
    const elsewhere = { data: scratch(t) }; // a member's pull would copy the same file
    await pull(t, elsewhere, 'sense', embedderFiles('roberta'));
    writeFileSync(fileOf(pi.data, 'sense'), readFileSync(fileOf(elsewhere.data, 'sense')));
    assert.match((await embed()).error.message, /different files called sense/);
    rmSync(fileOf(pi.data, 'sense'));
  });

  await t.test('a client that hangs up frees the member', async () => {
    writeFileSync(fileOf(desk.data, 'endless'), readFileSync(endlessModel));
    for await (const chunk of await chat(pi, 'endless', { stream: true })) {
      if (chunk.choices[0].delta.content) break;
    }
    assert.equal((await chat(pi, 'endless', { max_tokens: 2 })).usage.completion_tokens, 2);
  });

  await t.test('an unknown name gets 404, and one line in the log', async () => {
    await assert.rejects(chat(pi, 'ash'), { status: 404 });
    const lines = () => pi.log.join('').match(/failed: this node has no such model/g);
    await eventually(() => lines()?.length === 1, 'the line');
  });

  await t.test('a plan reports cached tokens', async () => {
    const again = () => chat(desk, 'murmur', { murmur: { layers: 0 } });
    await again();
    assert.ok((await again()).usage.prompt_tokens_details.cached_tokens > 0);
  });

  await t.test('the model of a member that has gone is unlisted, but not unknown', async () => {
    await desk.stop();
    await eventually(async () => `${await listed(pi)}` === 'fir', 'its models are gone');
    await assert.rejects(chat(pi, 'elm'), /503 no device offers elm now/);
  });
});

test("the owner's limits hold for models by name", async (t) => {
  const desk = await device(t, 'desk', null, ['oak', 'elm', 'secret'], '--withhold', 'secret');
  symlinkSync(tinyModel(1), fileOf(desk.data, 'linked'));
  const selfish = await device(t, 'selfish', desk, ['fir'], '--work-for', 'self');
  const shy = await device(t, 'shy', desk, ['yew'], '--share-with', 'none');
  assert.deepEqual(await listed(desk), ['elm', 'linked', 'oak', 'yew']);
  assert.deepEqual(await listed(shy), ['yew']);
  assert.equal(await said(selfish, 'elm'), 'elm');
  for (const [node, model] of [
    [desk, 'secret'],
    [desk, 'fir'],
    [selfish, 'secret'],
    [selfish, 'linked'],
    [shy, 'oak'],
  ]) {
    await assert.rejects(chat(node, model), { status: 404 });
  }
});

test('models that do not fit together take turns, and the own one returns', async (t) => {
  const roomy = await device(t, 'roomy', null, ['oak']);
  const memory = `${Math.ceil((1.5 * (await get(roomy, '/api/ps')).models[0].size) / 2 ** 20)}M`;
  const desk = await device(t, 'desk', null, ['oak', 'elm', 'ash'], '--memory', memory);
  assert.equal(await said(desk, 'elm'), 'elm');
  assert.deepEqual(await loaded(desk), ['elm']);
  assert.equal((await get(desk, '/health')).status, 'ok');
  const client = async (model, wanted) => {
    for (let i = 0; i < 10; ++i) assert.equal(await said(desk, model), wanted);
  };
  await Promise.all([client('elm', 'elm'), client('murmur', 'oak'), client('local', 'oak')]);
  assert.ok(loads(desk) <= 3, desk.log.join(''));
  assert.equal(await said(desk, 'elm', { keep_alive: 0 }), 'elm');
  await becomes(desk, 'oak');

  await said(desk, 'elm', { keep_alive: -1 });
  const headers = { 'content-type': 'application/json' };
  const body = JSON.stringify({ model: 'ash' });
  const used = await fetch(`${desk.url}/murmur/models/use`, { method: 'POST', headers, body });
  assert.equal(used.status, 200);
  assert.equal(await said(desk, 'local'), 'ash');
  assert.deepEqual(await loaded(desk), ['ash']);
  assert.equal(await said(desk, 'oak'), 'oak');
});

test('a member that dies while it loads loses no request', async (t) => {
  const desk = await device(t, 'desk', null, ['oak']);
  const others = [];
  for (const name of ['attic', 'cellar']) others.push(await device(t, name, desk, ['fir', 'elm']));
  let killed;
  for (const node of others) {
    node.child.stderr.on('data', () => loads(node) && (killed ??= node.child.kill('SIGKILL')));
  }
  assert.deepEqual(await Promise.all([said(desk, 'elm'), said(desk, 'elm')]), ['elm', 'elm']);
  assert.match(desk.log.join(''), /takes over a request for elm/);
});

test('a file that cannot be loaded fails alone, and a replaced one is loaded anew', async (t) => {
  const desk = await device(t, 'desk', null, ['oak', 'elm']);
  const bytes = readFileSync(fileOf(desk.data, 'elm'), 'latin1');
  writeFileSync(fileOf(desk.data, 'odd'), bytes.replaceAll('llama', 'llamb'), 'latin1');
  await assert.rejects(chat(desk, 'odd'), /503 .*llamb/);
  assert.equal(await said(desk, 'elm'), 'elm');
  for (const name of ['odd', 'elm']) {
    shelve(desk.data, name, 'mended');
    await listed(desk);
    assert.equal(await said(desk, name), 'mended');
  }
});

test('a pull downloads, and no other request does', async (t) => {
  const hub = await Hub.start(t, { 'acme/x-GGUF': { 'x-Q8_0.gguf': readFileSync(tinyModel(2)) } });
  const env = { HF_ENDPOINT: hub.url, HF_TOKEN: '', XDG_DATA_HOME: scratch(t) };
  const flags = ['--model', tinyModel(1), '--unknown-model', 'murmur', ...light];
  const node = await startNodeAt(t, 0, flags, env);
  const model = 'hf.co/acme/x-GGUF:Q8_0';
  await post(node, '/api/show', { model });
  for (const path of ['/api/embed', '/v1/embeddings']) {
    assert.equal((await post(node, path, { model, input: 'a' })).model, 'tiny-1');
  }
  assert.equal((await post(node, '/api/pull', { model: 'acme/x-GGUF' })).status, 'success');
  assert.deepEqual(hub.requests, []);
  const lines = await (await send(node, '/api/pull', { model, stream: true })).text();
  assert.match(lines, /"completed":[1-9].*\n\{"status":"success"\}\n$/);
  assert.equal((await chat(node, model, { max_tokens: 2 })).model, 'x-Q8_0');
  assert.equal((await send(node, '/api/pull', { model: 'hf.co/acme/absent' })).status, 502);
});

test('a model is listed under the name that was pulled, and answers to it', async (t) => {
  const file = readFileSync(tinyModel(2));
  const hub = await Hub.start(t, {
    'acme/x-GGUF': { 'x-Q8_0.gguf': file },
    'unsloth/Qwen3.5-4B-GGUF': { 'Qwen3.5-4B-Q4_K_M.gguf': file },
  });
  const data = scratch(t);
  shelve(data, 'qwen3-0.6b');
  const flags = ['--model', tinyModel(1), '--data', data, ...light];
  const start = () => startNodeAt(t, 0, flags, { HF_ENDPOINT: hub.url, HF_TOKEN: '' });
  const tags = async (node) => (await get(node, '/api/tags')).models;
  const pulled = {
    'hf.co/acme/x-GGUF:x-Q8_0.gguf': 'x-Q8_0',
    'hf.co/acme/x-GGUF:Q8_0': 'x-Q8_0',
    'qwen3.5:4b': 'Qwen3.5-4B-Q4_K_M',
    'qwen3:0.6b': 'qwen3-0.6b',
  };
  const node = await start();
  assert.equal(await said(node, 'qwen3:0.6b'), 'qwen3-0.6b');
  const before = (await tags(node)).length;
  for (const [model, stored] of Object.entries(pulled)) {
    assert.equal((await post(node, '/api/pull', { model })).status, 'success', model);
    assert.equal((await chat(node, model, { max_tokens: 2 })).model, stored);
  }
  for (const model of ['qwen3:1b', 'hf.co/acme/absent']) {
    assert.notEqual((await post(node, '/api/pull', { model })).status, 'success');
    await assert.rejects(chat(node, model), { status: 404 });
  }

  const models = await tags(await start());
  assert.equal(models.length, before + 2 + 4, 'two more models, and four names');
  for (const name of Object.keys(pulled)) {
    const { capabilities, details } = models.find((it) => it.name === name);
    assert.ok(capabilities.includes('completion'), name);
    assert.ok(details.context_length > 0 && details.embedding_length > 0, name);
  }
  const shown = (await post(node, '/api/show', { model: 'qwen3:0.6b' })).model_info;
  assert.ok(shown[`${shown['general.architecture']}.embedding_length`] > 0);
});

test('a context takes memory only as it fills', async (t) => {
  const model = familyModel(t, 'llama', { 'llama.context_length': 2 ** 19 });
  const flags = ['--model', model, '--ctx', `${2 ** 19}`, '--gpu', 'off'];
  const node = await startNodeAt(t, 0, flags, { XDG_DATA_HOME: scratch(t) });
  await chat(node, 'local', { max_tokens: 2 });
  const words = ['-o', 'rss=', '--ppid', node.child.pid];
  const usedBytes = 1024 * Number(execFileSync('ps', words));
  assert.ok(usedBytes > 0 && usedBytes < 2 ** 27, `${usedBytes} bytes, with a cache of over 2^28`);
});
