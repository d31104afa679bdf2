// Models in the folders of Ollama, LM Studio and Hugging Face count, and are never changed.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test from 'node:test';
import { familyModel, tensorsOf } from '../support/families.mjs';
import { Hub, sha256 } from '../support/hub.mjs';
import { logged } from '../support/lending.mjs';
import * as murmur from '../support/murmur.mjs';
import { onLoopback } from '../support/opening.mjs';
import { onTerminal } from '../support/terminal.mjs';

const { ask, eventually, freePort, gossipNode, run, scratch, startNode } = murmur;

function write(path, content) {
  fs.mkdirSync(dirname(path), { recursive: true });
  fs.writeFileSync(path, content);
  return path;
}

const bytesOf = (t, family, edit) => fs.readFileSync(familyModel(t, family, {}, { edit }));

/** Gives the test a home folder of its own, and no hub. */
async function newHome(t) {
  const home = scratch(t);
  for (const name of ['HF_HOME', 'HF_HUB_CACHE', 'HUGGINGFACE_HUB_CACHE']) delete process.env[name];
  Object.assign(process.env, {
    ...{ HOME: home, OLLAMA_MODELS: join(home, 'ollama'), MURMUR_THREADS: '1' },
    ...{ HF_ENDPOINT: `http://127.0.0.1:${await freePort()}`, NO_PROXY: '*', no_proxy: '*' },
  });
  return home;
}

function addBlob(bytes) {
  write(join(process.env.OLLAMA_MODELS, 'blobs', `sha256-${sha256(bytes)}`), bytes);
  return { digest: `sha256:${sha256(bytes)}`, size: bytes.length };
}
const manifestOf = (bytes, more = []) => {
  const prefix = 'application/vnd.ollama.image.';
  const layer = ([type, it]) => ({ mediaType: prefix + type, ...addBlob(it) });
  const layers = bytes && [['model', bytes], ...more].map(layer);
  return JSON.stringify({ schemaVersion: 2, layers });
};
const addToOllama = (place, bytes, more) =>
  write(join(process.env.OLLAMA_MODELS, 'manifests', place), manifestOf(bytes, more));
const library = 'registry.ollama.ai/library';

function contents(folder) {
  const stateOf = (name) => {
    const { size, mtimeMs, nlink } = fs.lstatSync(join(folder, name));
    return [name, size, mtimeMs, nlink];
  };
  const below = (name) =>
    fs.lstatSync(join(folder, name)).isDirectory() ? contents(join(folder, name)) : [];
  return fs.readdirSync(folder).flatMap((name) => [stateOf(name), ...below(name)]);
}

test('murmur models names each one, and says which cannot load', async (t) => {
  const home = await newHome(t);
  const [llama, qwen] = [bytesOf(t, 'llama'), bytesOf(t, 'qwen3')];
  addToOllama(`${library}/llama3.2/3b`, llama);
  addToOllama('hf.co/maker/tuned/Q4_K_M', qwen);
  addToOllama(`${library}/far/cloud`, null);
  const withEyes = (_, tensors) => tensors.push(...tensorsOf({ 'v.patch_embd': [64] }));
  addToOllama(`${library}/gemma3/4b`, bytesOf(t, 'gemma3', withEyes));
  const renamed = (metadata) => (metadata['general.architecture'] = 'gptoss');
  addToOllama(`${library}/gpt-oss/20b`, bytesOf(t, 'llama', renamed));
  const manifests = [{ runner: 'llamacpp', ...addBlob(Buffer.from(manifestOf(qwen))) }];
  const listed = join(process.env.OLLAMA_MODELS, 'manifests-v2/ollama.com/library/new/latest');
  write(listed, JSON.stringify({ manifests }));

  const downloadsFolder = join(home, 'große Platte');
  write(join(home, '.lmstudio/settings.json'), JSON.stringify({ downloadsFolder }));
  write(join(downloadsFolder, 'maker/Own-GGUF/Own-Q8_0.gguf'), llama);
  write(join(downloadsFolder, 'maker/Own-GGUF/mmproj-F16.gguf'), 'no model');
  write(join(downloadsFolder, 'maker/Cut-GGUF/Cut-Q8_0.gguf'), llama.subarray(0, -100));
  write(join(downloadsFolder, 'maker/Apple-4bit/model.safetensors'), '');

  const repository = join(home, '.cache/huggingface/hub/models--maker--Cached-GGUF');
  write(join(repository, 'refs/main'), 'bbb');
  write(join(repository, 'snapshots/aaa/Cached-Q4_0.gguf'), 'an older commit');
  fs.mkdirSync(join(repository, 'snapshots/bbb'));
  const blob = write(join(repository, 'blobs', sha256(qwen)), qwen);
  fs.symlinkSync(blob, join(repository, 'snapshots/bbb/Cached-Q4_0.gguf'));

  const { elsewhere } = JSON.parse((await run(['models', '--json'])).stdout);
  const expected = {
    ...{ 'Cached-Q4_0': /^$/, 'Apple-4bit': /not a GGUF/, 'Cut-Q8_0': /./, 'Own-Q8_0': /^$/ },
    ...{ 'far:cloud': /no GGUF/, 'gemma3:4b': /number of tensors/, 'gpt-oss:20b': /gptoss/ },
    ...{ 'llama3.2:3b': /^$/, 'maker/tuned:Q4_K_M': /^$/, 'new:latest': /^$/ },
  };
  assert.deepEqual(
    elsewhere.map((it) => it.name),
    Object.keys(expected),
  );
  for (const it of elsewhere) assert.match(it.obstacle, expected[it.name], it.name);
  const { stdout, stderr } = await run(['models']);
  assert.doesNotMatch(stdout, /llama3/, 'programs read that table');
  assert.match(stderr, /llama3\.2:3b .* Ollama\n.*gpt-oss:20b of Ollama cannot load/s);
  const refused = await run(['serve', '--port', '0', '--model', 'gpt-oss:20b']);
  assert.deepEqual([refused.code, /cannot load.*gptoss/.test(refused.stderr)], [2, true]);
});

for (const [answer, model] of [
  ['\r', /^(amber-1b|yours)$/],
  ['2\r', /^yours$/],
]) {
  test(`without a hub, ${JSON.stringify(answer)} answers from Ollama's model`, async (t) => {
    await newHome(t);
    addToOllama(`${library}/amber/1b`, bytesOf(t, 'llama'));
    addToOllama(`${library}/yours/latest`, bytesOf(t, 'qwen3'));
    const before = contents(process.env.OLLAMA_MODELS);
    const terminal = onTerminal(t, ['up', '--name', 'desk', '--data', scratch(t), ...onLoopback]);
    const desk = { name: 'desk', log: { join: () => terminal.shown } };
    await logged(desk, /1 amber:1b \(Ollama\).*2 yours:latest.*With n/s, 120_000);
    terminal.type(answer);
    const [, url] = await logged(desk, /listening on (\S+)\s/);
    const get = async (path) => (await fetch(url + path)).json();
    await eventually(async () => (await get('/health')).status === 'ok', 'a model', 60_000);
    const running = (await get('/health')).model;
    assert.match(running, model);

    const [token] = await logged(desk, /murmur-[0-9a-z-]{40,}(?= )/);
    process.env.OLLAMA_MODELS += '-absent';
    const laptop = await gossipNode(t, 'laptop', ['join', token], ['--model', 'none']);
    const answers = () => laptop.client.chat.completions.create(ask('Hallo', { max_tokens: 2 }));
    await eventually(() => answers().catch(() => null), 'an answer', 60_000);
    const other = running === 'yours' ? 'amber' : 'yours';
    for (const path of ['/v1/models', '/murmur/peers', '/murmur/arrangements']) {
      assert.doesNotMatch(await (await fetch(laptop.url + path)).text(), new RegExp(other));
    }
    assert.deepEqual(contents(process.env.OLLAMA_MODELS.replace('-absent', '')), before);
  });
}

test("a model of Ollama's keeps its system text and parameters beside its base", async (t) => {
  await newHome(t);
  const weights = bytesOf(t, 'llama');
  addToOllama(`${library}/plain/latest`, weights);
  const system = ['system', 'Antworte „knapp“. '.repeat(10)];
  addToOllama(`${library}/tutor/latest`, weights, [system, ['params', '{"num_predict":3}']]);
  const usageOf = async ({ client }, model, more) =>
    (await client.chat.completions.create(ask('Hi', { model, ignore_eos: true, ...more }))).usage;
  const plain = await startNode(t, 'plain', ['--model', 'plain']);
  const bare = await usageOf(plain, 'plain', { max_tokens: 5 });
  await plain.stop();
  assert.match((await run(['models'])).stderr, /tutor:latest/);
  const tutor = await startNode(t, 'tutor', ['--model', 'tutor']);
  const own = await usageOf(tutor, 'tutor');
  assert.ok(own.prompt_tokens > bare.prompt_tokens + 150, JSON.stringify([own, bare]));
  assert.equal(own.completion_tokens, 3);
  const beside = await usageOf(tutor, 'plain', { max_tokens: 5 });
  assert.equal(beside.prompt_tokens, bare.prompt_tokens);
});

test("the folder that is set in Ollama's app is found", async (t) => {
  const home = await newHome(t);
  addToOllama(`${library}/moved/latest`, bytesOf(t, 'llama'));
  const file = write(join(home, 'Library/Application Support/Ollama/db.sqlite'), '');
  const settings = new DatabaseSync(file);
  settings.exec(`CREATE TABLE settings AS SELECT '${process.env.OLLAMA_MODELS}' AS models`);
  settings.close();
  delete process.env.OLLAMA_MODELS;
  assert.match((await run(['models'])).stderr, /moved:latest/);
});

test('a pulled model outlasts the program that had its file', async (t) => {
  await newHome(t);
  const bytes = bytesOf(t, 'llama');
  const hub = await Hub.start(t, { 'me/oak': { 'oak-Q8_0.gguf': bytes } });
  process.env.HF_ENDPOINT = hub.url;
  addToOllama(`${library}/tree/latest`, bytes);
  hub.hubFaults = [{ status: 401 }]; // as for a token that has expired
  const pulled = await run(['pull', 'me/oak'], { env: { HF_TOKEN: 'hf_expired' } });
  assert.deepEqual([pulled.code, hub.loads.length], [0, 0], pulled.stderr);
  fs.rmSync(process.env.OLLAMA_MODELS, { recursive: true });
  await startNode(t, 'desk', ['--model', 'oak-Q8_0']);
  assert.equal(hub.loads.length, 0);
});

test("the catalogue's own file is used in place, and murmur rm leaves it", async (t) => {
  const home = await newHome(t);
  const bytes = bytesOf(t, 'qwen3');
  const hub = await Hub.start(t, { 'Qwen/Qwen3-0.6B-GGUF': { 'Qwen3-0.6B-Q8_0.gguf': bytes } });
  process.env.HF_ENDPOINT = hub.url;
  const theirs = join(home, '.lmstudio/models/Qwen/Qwen3-0.6B-GGUF/Qwen3-0.6B-Q8_0.gguf');
  write(theirs, bytes);
  assert.equal((await run(['pull', 'qwen3-0.6b'])).code, 0);
  assert.equal(hub.loads.length, 0);
  assert.equal((await run(['rm', 'qwen3-0.6b'])).code, 0);
  assert.ok(fs.readFileSync(theirs).equals(bytes));

  const tuned = Buffer.from(bytes);
  tuned[tuned.length - 1] ^= 1;
  write(theirs, tuned);
  assert.equal((await run(['pull', 'qwen3-0.6b'])).code, 0);
  assert.equal(hub.loads.length, 1, 'the name and the size are not enough');
  assert.ok(fs.readFileSync(theirs).equals(tuned));
});

test('a model in two files is used in place only if both are there', async (t) => {
  const home = await newHome(t);
  const names = [1, 2].map((it) => `two-Q8_0-0000${it}-of-00002.gguf`);
  const files = { [names[0]]: bytesOf(t, 'llama'), [names[1]]: bytesOf(t, 'qwen3') };
  const hub = await Hub.start(t, { 'me/two': files });
  process.env.HF_ENDPOINT = hub.url;
  for (const [name, loads] of [
    [names[0], 2],
    [names[1], 2],
  ]) {
    write(join(home, '.lmstudio/models/me/two', name), files[name]);
    const pulled = await run(['pull', 'me/two']);
    assert.deepEqual([pulled.code, hub.loads.length], [0, loads], pulled.stderr);
    await run(['rm', 'two-Q8_0']);
  }
});

test("an owner's catalogue adds a model, which no other device downloads", async (t) => {
  const home = await newHome(t);
  const hub = await Hub.start(t, { 'me/mine': { 'mine-Q4_K_M.gguf': bytesOf(t, 'llama') } });
  Object.assign(process.env, { HF_ENDPOINT: hub.url, MURMUR_CATALOGUE: 'mine' });
  t.after(() => delete process.env.MURMUR_CATALOGUE);
  const file = write(join(home, '.local/share/murmur/catalogue.toml'), '[model.mine]\nrep = 1');
  const warned = await run(['models']);
  assert.deepEqual([warned.code, warned.stderr.includes(`${file}: line 2`)], [0, true]);

  write(file, '[model.mine]\nrepo = "me/mine"\nmegabytes = 300\n');
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', 'auto']);
  await logged(desk, /arranging: mine.*desk is ready/s, 120_000);
  fs.rmSync(file);
  const laptop = await gossipNode(t, 'laptop', ['join', desk.token], ['--model', 'auto']);
  await logged(laptop, /arranging: mine.*laptop \(no model\)/s, 120_000);
  assert.equal((await run(['arrange', '--node', desk.url, 'mine'])).code, 0);
  assert.equal((await (await fetch(`${laptop.url}/health`)).json()).status, 'no_model');
  assert.equal(hub.loads.length, 1);
});
