// What a release stored opens whole: this build opens copies of the files that each one wrote.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { ended, upload } from '../sdk/batch_api.mjs';
import { assertAllAnswered, nodeOn, sql, storeIn } from '../sdk/batch_store.mjs';
import { open, put, skip } from '../sdk/browser.mjs';
import { binary, eventually, scratch } from '../sdk/murmur.mjs';
import { valuesIn } from './facts.mjs';
import {
  evaluation,
  halfBytes,
  household,
  modelBytes,
  questions,
  startHub,
  voter,
} from './inputs.mjs';
import { Program, meet, place } from './program.mjs';
import { readJson, recorded, releases } from './releases.mjs';

const textOf = (...names) => readFileSync(join(...names), 'utf8');

/** Returns this build, with copies of these files of a release in its home folder. */
function withCopies(t, release, ...names) {
  const program = new Program(t, binary);
  for (const name of names) {
    cpSync(recorded(release, name), join(program.home, name), { recursive: true });
  }
  execFileSync('chmod', ['-R', 'go=', program.home]); // git does not keep who may read a file
  return program;
}

/** Asserts that `actual` has everything that `expected` has, with the same values. */
function assertContains(actual, expected, path = '') {
  if (expected === null || typeof expected !== 'object') {
    assert.equal(actual, expected, `${path} is ${actual}, and was ${expected}`);
    return;
  }
  if (Array.isArray(expected)) assert.equal(actual?.length, expected.length, `length of ${path}`);
  for (const [key, inner] of Object.entries(expected)) {
    assertContains(actual?.[key], inner, `${path}.${key}`);
  }
}

async function dataFolders(t, release) {
  const program = withCopies(t, release, 'data');
  const cluster = readJson(recorded(release, 'data', 'cluster.json'));
  const nodes = {};
  for (const { name, gossipPort, model, answer } of household) {
    // No token and no address of another member: the folder has them. Most also have the name.
    const named = existsSync(recorded(release, 'data', name, 'last_start')) ? [] : ['--name', name];
    const flags = [...place(`data/${name}`, gossipPort), ...voter(program, model, answer)];
    nodes[name] = await program.start(['up', ...named, ...flags]);
  }
  await meet(...Object.values(nodes));

  const { members } = await nodes.desk.get('/murmur/peers');
  for (const { name, fingerprint, skills = [] } of cluster.members) {
    const member = members.find((it) => it.name === name);
    assert.equal(member.fingerprint, fingerprint);
    const checked = (list) => list.map((skill) => [skill.kind, skill.checked]);
    assert.deepEqual(checked(member.skills ?? []), checked(skills), `what desk learned of ${name}`);
  }
  const { keys } = await nodes.desk.get('/murmur/keys');
  assert.deepEqual(
    keys.map(({ fingerprint }) => fingerprint),
    cluster.keys,
  );
  const newcomer = await program.member('new', voter(program, 'd'), { token: cluster.token });
  await meet(...Object.values(nodes), newcomer);
}

async function modelStore(t, release) {
  const program = withCopies(t, release, 'store');
  const hub = await startHub(t);
  const murmur = (...words) =>
    program.output([...words, '--data', 'store'], { env: { HF_ENDPOINT: hub.url } });
  const listed = (await murmur('models', '--json')).replaceAll(`${program.home}/`, '');
  assertContains(JSON.parse(listed), readJson(recorded(release, 'store.json')));

  await murmur('pull', 'test/whole', '--name', 'whole');
  await murmur('pull', 'test/half', '--name', 'half');
  const ranges = hub.loads.map(({ headers }) => headers.range);
  assert.deepEqual(ranges, [`bytes=${halfBytes}-`], 'only the missing half is loaded');
  const folder = join(program.home, 'store', 'models');
  assert.deepEqual(readFileSync(join(folder, 'half.gguf')), modelBytes);

  await murmur('rm', 'whole');
  assert.ok(!readdirSync(folder).some((name) => name.startsWith('whole')));
}

async function savedChat(t, release) {
  const program = withCopies(t, release, 'chat.jsonl');
  const node = await program.start(['serve', '--port', '0', ...voter(program, 'a')]);
  const input = '/load chat.jsonl\nAnd now?\n/save again.jsonl\n';
  await program.output(['chat', '--node', node.url], { input });
  const before = valuesIn(textOf(recorded(release, 'chat.jsonl')));
  const after = valuesIn(textOf(program.home, 'again.jsonl'));
  assert.equal(before.length, 1 + 2 * questions.length);
  assertContains(after.slice(0, -2), before);
}

async function evaluationFolder(t, release) {
  const program = withCopies(t, release, 'evaluation');
  const summary = JSON.parse(await program.output(evaluation(program, 'evaluation')));
  const before = readJson(recorded(release, 'evaluation', 'summary.json'));
  // A question that was asked again would change the mean latency.
  const figures = ({ members, configs }) => [
    members.map(({ model, accuracy }) => ({ model, accuracy })),
    configs.map((it) => [it.layers, it.fan_out, it.accuracy, it.latency_mean_s.toFixed(5)]),
  ];
  assert.deepEqual(figures(summary), figures(before));
}

async function recording(t, release) {
  const program = withCopies(t, release, 'recording.jsonl');
  const replay = ['eval', '--recorded', 'recording.jsonl', '--learn', '0', '--json'];
  const { questions: count, members } = readJson(recorded(release, 'replay.json'));
  assertContains(JSON.parse(await program.output(replay)), { questions: count, members });
}

async function pageChats(t, release) {
  const program = new Program(t, binary);
  const flags = ['--name', 'desk', '--port', '0', ...voter(program, 'a', 'A new answer.')];
  const node = await program.start(['serve', ...flags]);
  const indexedDB = readJson(recorded(release, 'page.json'));
  const origins = [{ origin: node.url, localStorage: [], indexedDB }];
  const page = await open(t, node, { storageState: { cookies: [], origins } });
  await page.getByRole('button', { name: questions[0] }).first().click();
  for (const [at, question] of questions.entries()) {
    await page.getByText(question, { exact: true }).last().waitFor();
    await page.getByText('It is 42.').nth(at).waitFor();
    await page.getByText('desk wrote this').nth(at).waitFor();
  }
  await put(page, 'And now?');
  await page.getByText('A new answer.').waitFor();
  assert.deepEqual(page.complaints, []);
}

for (const release of releases) {
  const has = (name) => existsSync(recorded(release, name));
  const it = (sentence, check, options = {}) =>
    test(`${release}: ${sentence}`, options, (t) => check(t, release));
  it('members meet again with their names, keys and knowledge; its token admits', dataFolders);
  it('its models are listed, and a half pull continues', modelStore);
  it('a saved chat continues', savedChat);
  it('an evaluation gives its figures without asking again', evaluationFolder);
  if (has('recording.jsonl')) it('a recording replays', recording);
  if (has('page.json')) it("the page's chats open and continue", pageChats, { skip });
}

for (const format of readdirSync(recorded('jobs'))) {
  test(`a store of ${format} opens whole, and its unfinished work goes on`, async (t) => {
    const [data, fresh] = [scratch(t), scratch(t)];
    cpSync(recorded('jobs', format, 'store'), storeIn(data), { recursive: true });
    const never = 2 ** 40; // it has expired since it was recorded
    sql(storeIn(data), `UPDATE files SET expires_at = ${never}`);
    sql(storeIn(data), `UPDATE batches SET kept_until = ${never}`);
    sql(storeIn(data), `UPDATE batches SET expires_at = ${never} WHERE ended_at = 0`);
    const said = readJson(recorded('jobs', format, 'said.json'));
    const node = await nodeOn(t, data);
    const get = (path) => fetch(`${node.url}/v1/${path}`);
    for (const [path, object] of Object.entries(said.objects)) {
      const expected = path.startsWith('files') ? { ...object, expires_at: never } : object;
      assertContains(await (await get(path)).json(), expected, path);
    }
    for (const [path, text] of Object.entries(said.texts)) {
      assert.equal(await (await get(path)).text(), text);
    }
    await assertAllAnswered(node, await ended(node.client, { id: said.open_batch }), 4);
    const response = () => node.client.responses.retrieve(said.open_response);
    await eventually(async () => (await response()).status === 'completed', 'the response ends');

    const other = await nodeOn(t, fresh);
    await upload(other.client, 'text');
    await Promise.all([node.stop(), other.stop()]);
    const tables = (it) => sql(storeIn(it), 'SELECT name, sql FROM sqlite_schema ORDER BY name');
    assert.deepEqual(tables(data), tables(fresh), 'a change of the tables needs a migration');
  });
}
