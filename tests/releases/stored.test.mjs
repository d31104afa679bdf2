// What a release stored opens whole: this build opens copies of the files that each one wrote.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { ended, upload } from '../sdk/support/batch_api.mjs';
import { assertAllAnswered, nodeOn, sql, storeIn } from '../sdk/support/batch_store.mjs';
import { open, put, reload, skip } from '../sdk/support/browser.mjs';
import { binary, eventually, scratch, tinyModel } from '../sdk/support/murmur.mjs';
import { choose } from '../sdk/support/page_files.mjs';
import { importFile, storedTurns } from '../sdk/support/page_tabs.mjs';
import { openWith } from './browser_state.mjs';
import { valuesIn } from './facts.mjs';
import {
  arranged,
  batch,
  catalogue,
  evaluation,
  evaluationOfPlans,
  halfBytes,
  household,
  keyed,
  modelBytes,
  pupils,
  questions,
  ruler,
  serveReader,
  shed,
  startCatalogue,
  startHub,
  system,
  voter,
} from './inputs.mjs';
import { Program, meet, patienceMs, place, tokenOf } from './program.mjs';
import { readJson, recorded, releases } from './releases.mjs';

const never = 2 ** 40; // what is in a recorded store has expired since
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

/** The members take no exam now, so all that they know of it is from their folders. */
async function ownersFolders(t, release) {
  const program = withCopies(t, release, 'owners');
  const said = readJson(recorded(release, 'owners', 'said.json'));
  const kept = join(program.home, 'owners', 'desk', 'states', 'kept');
  if (said.keepsChats) mkdirSync(kept, { recursive: true }); // git has no empty folders
  const models = pupils(program);
  const start = (at) => {
    const { name, gossipPort } = household[at];
    return program.start(['up', ...place(`owners/${name}`, gossipPort), ...models[at]]);
  };
  const desk = await start(0);
  const token = await tokenOf({ ...desk, name: 'owners/desk' });
  const namesake = await program.member('attic', models[1], { token });
  const isRefused = async () =>
    (await desk.get('/murmur/peers')).troubles.some((it) => it.includes('another key'));
  await eventually(isRefused, "desk knows whose name 'attic' is", patienceMs);
  await namesake.stop('SIGKILL');

  const attic = await start(1);
  let peers;
  const knowsBoth = async () => {
    peers = await desk.get('/murmur/peers');
    return peers.members.filter(({ state, model }) => state === 'alive' && model).length === 2;
  };
  await eventually(knowsBoth, 'desk knows both models', patienceMs);

  const byKind = (skills) => Object.fromEntries(skills.map((it) => [it.kind, it]));
  const comparable = (member) => ({ ...member, skills: byKind(member.skills) });
  for (const member of said.members) {
    const now = peers.members.find(({ name }) => name === member.name);
    assertContains(comparable(now), comparable(member), member.name);
  }
  assertContains(peers, said.desk, 'desk');
  assertContains(await attic.get('/murmur/peers'), said.attic, 'attic');
  assertContains((await desk.get('/murmur/models')).lending, said.lending, 'lending');
  if (said.keepsChats) assert.equal((await desk.get('/murmur/chats')).keep, true);
  for (const name of said.withheld ?? []) {
    const folder = join(program.home, 'owners', 'attic', 'models');
    for (const it of [name, 'open']) cpSync(tinyModel(1), join(folder, `${it}.gguf`));
    const listed = (await attic.get('/v1/models')).data.map(({ id }) => id);
    assert.ok(listed.includes('open') && !listed.includes(name), `${listed}`);
  }
}

/** The model answers otherwise now, so equal answers are the stored ones. */
async function storedWork(t, release) {
  const program = new Program(t, binary);
  const { format, rows, answer, results } = readJson(recorded(release, 'work', 'said.json'));
  const store = storeIn(program.home);
  const tablesOfFormat = recorded('jobs', `format-${format}`, 'store', 'jobs.db');
  cpSync(tablesOfFormat, join(store, 'jobs.db'));
  cpSync(recorded(release, 'work', 'contents'), join(store, 'contents'), { recursive: true });
  const tables = sql(store, "SELECT name FROM sqlite_schema WHERE type = 'table'");
  const statements = [
    ...tables.map(([table]) => `DELETE FROM ${table}`),
    ...rows,
    ...['files', 'idempotency_keys'].map((table) => `UPDATE ${table} SET expires_at = ${never}`),
    `UPDATE batches SET kept_until = ${never}`,
  ];
  const run = 'import sqlite3, sys; sqlite3.connect(sys.argv[1]).executescript(sys.argv[2])';
  execFileSync('python3', ['-c', run, join(store, 'jobs.db'), statements.join(';')]);

  const model = program.script('a', [{ answer: 'A new answer.' }]);
  const node = await program.start(['serve', '--name=desk', '--port=0', '--data=.', ...model]);
  assert.equal(await (await fetch(`${node.url}/v1/chat/completions`, keyed)).text(), answer);
  assert.equal(await program.output(batch(program, node)), results);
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

async function arrangement(t, release) {
  const program = withCopies(t, release, 'arranged');
  const { env } = await startCatalogue(t);
  const node = await program.start(['up', ...place('arranged', 0)], env);
  assert.ok((await node.get('/health')).model.startsWith(arranged));
  const order = (folder) => readJson(join(folder, 'arranged', 'arrangement.json'));
  await eventually(() => order(program.home).done, 'the order is done');
  const { number, model, parts } = order(recorded(release));
  assertContains(order(program.home), { number, model, parts });
}

async function ownersCatalogue(t, release) {
  const program = new Program(t, binary);
  cpSync(recorded(release, 'catalogue.toml'), join(program.home, catalogue.path));
  const hub = await startHub(t);
  const pull = ['pull', catalogue.model, '--name', 'mine', '--data', '.'];
  await program.output(pull, { env: { HF_ENDPOINT: hub.url } });
  assert.deepEqual(readFileSync(join(program.home, 'models', 'mine.gguf')), modelBytes);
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

async function savedChatWithFile(t, release) {
  const program = new Program(t, binary);
  const saved = textOf(recorded(release, 'chat_with_file.jsonl'));
  program.write('chat.jsonl', saved.replaceAll('$HOME', realpathSync(program.home)));
  program.write(shed.name, shed.text);
  const node = await serveReader(program);
  const input = `/load chat.jsonl\n${shed.question}\n/save again.jsonl\n`;
  const { stderr } = await program.run(['chat', '--node', node.url], { input });
  assert.ok(stderr.includes(`${shed.name}, line 3`), `the answer cites no file: ${stderr}`);
  const after = valuesIn(textOf(program.home, 'again.jsonl'));
  assertContains(after.slice(0, -2), valuesIn(textOf(program.home, 'chat.jsonl')));
}

async function plansFolder(t, release) {
  const program = withCopies(t, release, 'plans');
  const summary = JSON.parse(await program.output(evaluationOfPlans(program, 'plans')));
  const figures = ({ configs }) =>
    configs.map((it) => [it.plan, it.samples, it.aggregator, it.accuracy, it.by_skill]);
  assert.deepEqual(figures(summary), figures(readJson(recorded(release, 'plans', 'summary.json'))));
  const trials = (folder) => valuesIn(textOf(folder, 'plans', 'trials.jsonl'));
  assertContains(trials(program.home), trials(recorded(release)), 'trials');
}

async function rulerFolder(t, release) {
  const program = withCopies(t, release, 'ruler');
  const { node, words } = await ruler(t, 'ruler');
  const scores = ({ systems }) =>
    systems.map((it) => [it.plan, it.effective_length, it.lengths.map(({ score }) => score)]);
  const before = readJson(recorded(release, 'ruler', 'ruler.json'));
  assert.deepEqual(scores(JSON.parse(await program.output(words))), scores(before));
  assert.equal(node.asked.length, 0, 'no question is asked again');
}

async function speeds(t, release) {
  const program = withCopies(t, release, 'speeds.toml');
  await program.output(['sim', '--service', 'tokens:speeds.toml', '--horizon', '20', '--json']);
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
  const page = await openWith(t, node, { indexedDB: readJson(recorded(release, 'page.json')) });
  await page.getByRole('button', { name: questions[0] }).first().click();
  for (const [at, question] of questions.entries()) {
    await page.getByText(question, { exact: true }).last().waitFor();
    await page.getByText('It is 42.').nth(at).waitFor();
    await page.getByText('desk wrote this').nth(at).waitFor();
  }
  await put(page, 'And now?');
  await page.locator('.end').nth(questions.length).waitFor();
  await page.getByText('A new answer.').waitFor();
  await reload(page);
  assert.deepEqual(await page.locator('.bubble p').allTextContents(), [...questions, 'And now?']);
  assert.equal((await storedTurns(page)).length, questions.length + 1);
  assert.deepEqual(page.complaints, []);
}

/** The node has never had the file, so it can only get it from the browser. */
async function pageAttachments(t, release) {
  const node = await serveReader(new Program(t, binary));
  const page = await openWith(t, node, readJson(recorded(release, 'attachments.json')));
  assert.equal(await page.locator('html').getAttribute('data-theme'), 'dark');
  const systemPrompt = page.getByRole('button', { name: `System prompt ${system}` });
  await systemPrompt.waitFor(); // of a new chat
  await page.getByRole('button', { name: shed.question }).first().click();
  await page.locator('.question').getByText(shed.name).waitFor();
  await systemPrompt.waitFor();
  await put(page, shed.question);
  for (const at of [0, 1]) {
    const turn = page.locator('.turn').nth(at);
    await turn.locator('.end').waitFor();
    await turn.getByText(`${shed.name}, line 3`).click();
    assert.equal(await turn.locator('.passage mark').innerText(), shed.fact);
  }
  const isOfForgottenFile = (complaint) => complaint.includes('404');
  assert.deepEqual(
    page.complaints.filter((it) => !isOfForgottenFile(it)),
    [],
  );
}

/** If the export lacks the file's bytes, the page asks for them. */
async function pageExport(t, release) {
  const page = await open(t, await serveReader(new Program(t, binary)));
  await page.getByText('Move or keep chats').click();
  const field = page.locator('.chat-tools input[type=file]');
  await field.setInputFiles(recorded(release, 'export.json'));
  await page.getByRole('button', { name: shed.question, exact: true }).click();
  await page.locator('.question').getByText(shed.name).waitFor();
  await page.locator('.document').getByText(shed.fact).first().waitFor();
  await page.getByRole('button', { name: `System prompt ${system}` }).waitFor();
  assert.ok(await page.getByRole('checkbox', { name: 'This device only' }).isChecked());
  await put(page, shed.question);
  const file = recorded(release, 'export.json');
  if (!readJson(file).documents) await choose(page, { [shed.name]: shed.text }, 'Attach again');
  const sources = page.locator('.turn').nth(1).locator('.sources');
  await sources.getByText(`${shed.name}, line 3`).waitFor();
  assert.equal(await importFile(page, readFileSync(file)), 'Chats imported: 0. Already here: 1.');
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
  if (has('owners')) it("the exam's results, names and the owner's settings hold", ownersFolders);
  if (has('work')) it("a repeated request and a command's batch get what is stored", storedWork);
  if (has('arranged')) it('an unfinished arrangement goes on', arrangement);
  if (has('chat_with_file.jsonl')) it('a saved chat keeps its file', savedChatWithFile);
  if (has('plans')) it('an evaluation of plans with settings is not asked again', plansFolder);
  if (has('ruler')) it('a folder of RULER gives its scores without asking again', rulerFolder);
  if (has('speeds.toml')) it('the simulator takes its profile of speeds', speeds);
  if (has('catalogue.toml')) it("a model of the owner's catalogue is pulled", ownersCatalogue);
  if (has('export.json')) it('an exported chat opens, and stays private', pageExport, { skip });
  if (has('attachments.json')) {
    it("the page's settings hold, and its files reach a new node", pageAttachments, { skip });
  }
}

for (const format of readdirSync(recorded('jobs'))) {
  test(`a store of ${format} opens whole, and its unfinished work goes on`, async (t) => {
    const [data, fresh] = [scratch(t), scratch(t)];
    cpSync(recorded('jobs', format, 'store'), storeIn(data), { recursive: true });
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
    if (said.library) {
      assertContains(
        await (await fetch(`${node.url}/murmur/library?name=home`)).json(),
        said.library,
      );
      const file = { type: 'file', file: { file_id: 'library-home' } };
      const messages = [{ role: 'user', content: [file, { type: 'text', text: shed.question }] }];
      const answer = await node.client.chat.completions.create({
        model: 'murmur:lookup',
        messages,
      });
      assert.ok(shed.text.includes(answer.murmur.reading.citations[0].quote));
    }

    const other = await nodeOn(t, fresh);
    await upload(other.client, 'text');
    await Promise.all([node.stop(), other.stop()]);
    const tables = (it) => sql(storeIn(it), 'SELECT name, sql FROM sqlite_schema ORDER BY name');
    assert.deepEqual(tables(data), tables(fresh), 'a change of the tables needs a migration');
  });
}
