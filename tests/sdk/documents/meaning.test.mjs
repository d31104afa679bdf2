// Embedding models are converted by a pull, and members make the vectors for a search by meaning.
// The weights are random, so these tests show who does the work, and not how well it finds.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { embedderFiles } from '../support/cross_encoder.mjs';
import {
  askAbout,
  assertCites,
  deskAndPi,
  folderOf,
  reader,
  shed,
} from '../support/document_nodes.mjs';
import { Hub } from '../support/hub.mjs';
import { eventually, run, scratch } from '../support/murmur.mjs';

// Enough tokens to be searched, and not read whole.
const filler = Array.from({ length: 100 }, (_, i) => `Tenant ${i} waters the red roses.`);
const notes = { 'notes.txt': [...filler, shed, ...filler].join('\n\n') };

/** Pulls a repository with these files from a hub into the data folder. */
async function pull(t, data, name, files = embedderFiles('bert')) {
  const hub = await Hub.start(t, { [`acme/${name}`]: files });
  const env = { HF_ENDPOINT: hub.url, HF_TOKEN: '', HF_HOME: data, XDG_DATA_HOME: data };
  const pulled = await run(['pull', `acme/${name}`, '--data', data], { env });
  const isModel = (it) => !/^(locks|offers)$/.test(it);
  const stored = readdirSync(join(data, 'models')).filter(isModel);
  return { ...pulled, stored };
}

for (const [kind, pooling] of [
  ['bert', 'mean_tokens'],
  ['roberta', 'cls_token'],
]) {
  test(`a running node searches with a converted ${kind} from its pull on`, async (t) => {
    const desk = await reader(t, 'desk');
    assert.equal((await askAbout(desk, notes)).embedder, null);
    const pulled = await pull(t, desk.data, 'sense', embedderFiles(kind, pooling));
    assert.match(pulled.stdout, /^sense \(.*\) is ready; it makes embeddings/, pulled.stderr);
    assert.deepEqual(pulled.stored, ['sense.gguf', 'sense.json']);
    const answer = await askAbout(desk, notes);
    assert.equal(answer.embedder, 'sense', answer.notes);
    assert.match(answer.notes, /search by meaning on desk\./);
    assertCites(answer, shed);
  });
}

test('a checkpoint without a usable pooling is refused, and leaves nothing', async (t) => {
  const without = embedderFiles('bert');
  delete without['1_Pooling/config.json'];
  for (const [files, cause] of [
    [without, /has no 1_Pooling\/config\.json/],
    [embedderFiles('bert', 'max_tokens'), /pools neither by the first token nor by the mean/],
  ]) {
    const { code, stderr, stored } = await pull(t, scratch(t), 'sense', files);
    assert.match(stderr, cause);
    assert.deepEqual([code, stored], [1, []]);
  }
});

test('a member that alone has the model makes the vectors, but not for "local"', async (t) => {
  const data = scratch(t);
  await pull(t, data, 'sense');
  const { desk, pi } = await deskAndPi(t, {}, { data });
  const alone = await askAbout(desk, notes, { model: 'local' });
  assert.equal(alone.embedder, null);
  assert.doesNotMatch(alone.notes, /meaning/);
  const folder = folderOf(t, 'house', notes);
  assert.equal((await run(['library', 'add', folder, '--plan=local', '--node', desk.url])).code, 0);
  // Pi starts its model for the first text that it gets.
  const { pid } = pi.child;
  const hasModel = () => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8') !== '';
  assert.equal(hasModel(), false);
  const shared = await askAbout(desk, notes);
  assert.equal(shared.embedder, 'sense', shared.notes);
  assert.match(shared.notes, /search by meaning on pi\./);
  assert.equal(hasModel(), true);
});

test("a library's vectors survive a restart, and are made again for another model", async (t) => {
  const data = scratch(t);
  await pull(t, data, 'sense');
  let desk = await reader(t, 'desk', { data });
  const murmur = async (...words) => {
    const { code, stdout, stderr } = await run([...words, '--node', desk.url]);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const asking = ['ask', '--json', '--plan=lookup', '--library=house', 'Which shed code?'];
  await murmur('library', 'add', folderOf(t, 'house', notes));
  await eventually(async () => /1 of them indexed/.test(await murmur('library')), 'it is indexed');
  await desk.stop();
  desk = await reader(t, 'desk', { data });
  const kept = JSON.parse(await murmur(...asking)).reading;
  assert.equal(kept.embedder, 'sense');
  assert.doesNotMatch(kept.notes.join(), /meaning/, 'nothing is indexed again');

  await pull(t, data, 'other', embedderFiles('roberta'));
  const renewed = JSON.parse(await murmur(...asking)).reading;
  assert.equal(renewed.embedder, 'other');
  assert.match(renewed.notes.join(), /search by meaning on desk\./);
  assert.doesNotMatch(renewed.notes.join(), /was not used/);
  assertCites(renewed, shed, { file: 'notes.txt' });
});

test('a member stops making the vectors of a library that becomes private', async (t) => {
  const data = scratch(t);
  await pull(t, data, 'sense');
  const { desk } = await deskAndPi(t, {}, { data });
  const post = async (query, body) => {
    const response = await fetch(`${desk.url}/murmur/library?${query}`, { method: 'POST', body });
    assert.equal(response.status, 200, await response.text());
  };
  const listed = async (name) =>
    (await (await fetch(`${desk.url}/murmur/library`)).json()).data.find((it) => it.name === name);
  const addShared = async (file, count) => {
    await post(`name=shared&file=${file}`, notes['notes.txt']);
    await eventually(async () => (await listed('shared')).files_with_vectors === count, file);
  };
  await addShared('first.txt', 1);
  const long = notes['notes.txt'].repeat(100);
  for (const [at, change] of [['local=true'], ['local=true&file=b.txt', shed]].entries()) {
    await post(`name=house${at}&file=a.txt`, long);
    await post(`name=house${at}&${change[0]}`, change[1]);
    // Vectors are made in order, so those of the long file would be complete first.
    await addShared(`later${at}.txt`, at + 2);
    const { local, files_with_vectors } = await listed(`house${at}`);
    assert.deepEqual([local, files_with_vectors], [true, 0]);
  }
  assert.equal((await listed('shared')).local, false);
});
