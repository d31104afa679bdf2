// Records a release: its interface, and the files that it writes. The script `record` runs this.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { homedir, hostname, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { sql, storeIn } from '../sdk/support/batch_store.mjs';
import { open, put, reload } from '../sdk/support/browser.mjs';
import { ask, eventually, required, tinyModel } from '../sdk/support/murmur.mjs';
import { attach, keptFiles } from '../sdk/support/page_files.mjs';
import { stateOf } from './browser_state.mjs';
import { essential } from './facts.mjs';
import {
  batch,
  catalogue,
  evaluation,
  evaluationOfPlans,
  halfBytes,
  household,
  keyed,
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
import { observe, parts } from './interface.mjs';
import { Program, meet, place, tokenOf } from './program.mjs';
import { recorded } from './releases.mjs';

const release = required('RELEASE');
const file = required('RELEASE_PROGRAM');

function save(name, text) {
  fs.mkdirSync(dirname(recorded(release, name)), { recursive: true });
  fs.writeFileSync(recorded(release, name), text);
}
const saveJson = (name, value) => save(name, `${JSON.stringify(value, null, 1)}\n`);
const keep = (program, from, name = from) =>
  fs.cpSync(join(program.home, from), recorded(release, name), { recursive: true });

/** Starts a node with a model that only votes; in a release without any, with an ordinary one. */
const startVoter = (program, start, model = 'a', answer = 'It is 42.') =>
  start(voter(program, model, answer)).catch(() => start(program.script(model, [{ answer }])));

const serve = (program) =>
  startVoter(program, (flags) => program.start(['serve', '--name=desk', '--port=0', ...flags]));

/** Returns whether the help of a command has this word. */
const offers = async (program, command, word) =>
  (await program.run([command, '--help'])).stdout.includes(word);

/** Facts that two runs may share, and that a busy machine changes all the same. */
const byChance = [
  /\.reason_coded\.values\./, // they belong to one reason of many
  /\.(left_ms|lines_per_second|seconds_left):/, // null until a speed is known
  /^\.loads\[\].*(:|\[\]$)/, // null if too few prompts were answered
  /\.notes(_coded)?\[|\.notes_coded/,
];

test('its interface', async (t) => {
  const blocks = [];
  for (const part of Object.keys(parts)) {
    // A fact that two runs do not share depends on chance, and is no promise.
    const [first, second] = [await observe(t, file, part), await observe(t, file, part)];
    const lines = [...first].flatMap(([probe, { facts, isPromise }]) => {
      if (!isPromise) t.diagnostic(`it does not have: ${probe}`);
      const shared = facts.filter((fact) => second.get(probe).facts.includes(fact));
      const steady = essential(shared.filter((fact) => !byChance.some((it) => it.test(fact))));
      return isPromise ? [`  ${JSON.stringify(probe)}: ${JSON.stringify(steady)}`] : [];
    });
    blocks.push(` "${part}": {\n${lines.join(',\n')}\n }`);
  }
  save('interface.json', `{\n${blocks.join(',\n')}\n}\n`);
});

test('the data folders of a cluster that has changed its key and answered', async (t) => {
  const program = new Program(t, file);
  const nodes = [];
  for (const { name, gossipPort, model, answer } of household) {
    const token = nodes.length > 0 && (await tokenOf(nodes[0]));
    const start = (flags) => program.member(name, flags, { token, gossipPort });
    nodes.push(await startVoter(program, start, model, answer));
  }
  await meet(...nodes);
  const [desk] = nodes;
  await program.output(['keys', 'rotate', '--node', desk.url]);
  const token = await tokenOf(desk);
  for (let term = 1; term <= 8; term += 1) {
    const question = ask(`What is ${term} + ${42 - term}?`, { murmur: { wait_for_all: true } });
    // Not every release has that option.
    const response = await desk.post('/v1/chat/completions', question);
    if (!response.ok) await desk.post('/v1/chat/completions', { ...question, murmur: {} });
  }
  const { members } = await desk.get('/murmur/peers');
  const { keys } = await desk.get('/murmur/keys');
  // A new key makes a node forget its members' addresses until it saves them, every 5 seconds.
  await pause(6000);
  for (const node of nodes) assert.equal(await node.stop(), 0);
  for (const { name } of nodes) keep(program, name, `data/${name}`);
  saveJson('data/cluster.json', {
    token,
    keys: keys.map(({ fingerprint }) => fingerprint),
    members: members.map(({ name, fingerprint, skills }) => ({ name, fingerprint, skills })),
  });
});

test("the exam's results and the owner's settings, if it has an exam", async (t) => {
  const program = new Program(t, file);
  if (!(await offers(program, 'up', '--no-exam'))) return;
  const [a, b] = pupils(program);
  const env = { MURMUR_NO_EXAM: undefined };
  const how = (at) => ({ gossipPort: household[at].gossipPort, env });
  const desk = await program.member('desk', [...a, '--share-with', 'attic'], how(0));
  const attic = await program.member('attic', b, { ...how(1), token: await tokenOf(desk) });
  await meet(desk, attic);
  const isOver = async () =>
    (await desk.get('/murmur/peers')).members.every(({ exam }) => exam === 'done');
  await eventually(isOver, 'the exam ends', 300_000);

  const change = async (node, path, body) => {
    const response = await node.post(path, body);
    assert.ok(response.ok, path);
    return response.json();
  };
  const question = ask(questions[1], { murmur: { trace: true } });
  const { murmur: trace } = await change(desk, '/v1/chat/completions', question);
  await change(desk, '/murmur/verdicts', { run: trace.run, right: false });
  await change(desk, '/murmur/rename', { display_name: 'Küche 世界' });
  await change(desk, '/murmur/lend', { bytes: 70e6 });
  const keepsChats = await offers(program, 'up', '--keep-chats');
  if (keepsChats) await change(desk, '/murmur/chats', { keep: true });
  await eventually(isOver, 'the exam has no further questions', 300_000);
  const peers = await desk.get('/murmur/peers');
  const { lending } = await desk.get('/murmur/models');
  for (const node of [desk, attic]) assert.equal(await node.stop(), 0);
  const withheld = (await offers(program, 'up', '--withhold')) ? ['--withhold', 'secret'] : [];
  const limited = await program.member('attic', [...b, '--work-for', 'self', ...withheld], {
    gossipPort: household[1].gossipPort,
  });
  assert.equal(await limited.stop(), 0);

  for (const { name } of [desk, attic]) keep(program, name, `owners/${name}`);
  const pick = (object, ...keys) => Object.fromEntries(keys.map((key) => [key, object[key]]));
  const members = peers.members.map((it) => ({
    ...pick(it, 'name', 'display_name', 'fingerprint', 'answers'),
    skills: it.skills.map((skill) => pick(skill, 'kind', 'examined', 'passed', 'judged')),
  }));
  saveJson('owners/said.json', {
    desk: pick(peers, 'answers', 'restricts_prompts', 'share_with'),
    lending: pick(lending, 'bytes'),
    attic: { own_work_only: true },
    withheld: withheld.slice(1),
    keepsChats,
    members,
  });
});

// The tables are in jobs/format-N, whose store has neither of these.
test("the rows of a stored answer and of a command's batch, if it has batches", async (t) => {
  const program = new Program(t, file);
  if (!(await offers(program, 'batch', '--resume'))) return;
  const flags = ['--name=desk', '--port=0', '--data=.', ...program.script('a')];
  const node = await program.start(['serve', ...flags]);
  const answer = await (await fetch(`${node.url}/v1/chat/completions`, keyed)).text();
  const results = await program.output(batch(program, node));
  assert.equal(await node.stop(), 0);

  const store = storeIn(program.home);
  const tables = "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite%'";
  const rows = sql(store, tables).flatMap(([table]) => {
    const columns = sql(store, `PRAGMA table_info(${table})`).map(([, name]) => `quote(${name})`);
    const values = sql(store, `SELECT ${columns} FROM ${table}`);
    return values.map((row) => `INSERT INTO ${table} VALUES (${row})`);
  });
  const [[format]] = sql(store, 'PRAGMA user_version');
  keep(program, 'jobs/0/contents', 'work/contents');
  saveJson('work/said.json', { format, rows, answer, results });
});

test('a model store with a whole and a half pull', async (t) => {
  const program = new Program(t, file);
  const hub = await startHub(t);
  const env = { HF_ENDPOINT: hub.url };
  await program.output(['pull', 'test/whole', '--name', 'whole', '--data', 'store'], { env });
  hub.faults = [{ cutAfter: halfBytes }];
  const half = ['pull', 'test/half', '--name', 'half', '--retries', '0', '--data', 'store'];
  assert.equal((await program.run(half, { env })).code, 1);
  const listed = await program.output(['models', '--json', '--data', 'store']);
  keep(program, 'store');
  saveJson('store.json', JSON.parse(listed.replaceAll(`${program.home}/`, '')));
});

test('an arrangement whose download has not ended, if it makes any', async (t) => {
  const program = new Program(t, file);
  if (!(await offers(program, 'help', 'arrange'))) return;
  const { hub, env } = await startCatalogue(t);
  hub.faults = [{ stallAfter: 0, stalled: () => new Promise(() => {}) }];
  const flags = ['--name=desk', ...place('arranged', household[0].gossipPort), '--model=auto'];
  const ended = program.run(['up', ...flags], { env });
  await eventually(() => hub.loads.length > 0, 'the download begins', 120_000);
  await program.output(['stop']);
  await ended;
  fs.rmSync(join(program.home, 'arranged/models'), { recursive: true });
  fs.rmSync(join(program.home, 'arranged/jobs'), { recursive: true, force: true });
  keep(program, 'arranged');
});

test("an owner's catalogue, if it reads one", async (t) => {
  const program = new Program(t, file);
  fs.mkdirSync(dirname(join(program.home, catalogue.path)), { recursive: true });
  program.write(catalogue.path, catalogue.text);
  const hub = await startHub(t);
  const { stdout } = await program.run(['pull'], { env: { HF_ENDPOINT: hub.url } });
  if (stdout.includes(catalogue.model)) keep(program, catalogue.path, 'catalogue.toml');
});

test('a saved chat', async (t) => {
  const program = new Program(t, file);
  const node = await serve(program);
  const input = `${questions.join('\n')}\n/save chat.jsonl\n`;
  await program.output(['chat', '--node', node.url, '--system', system], { input });
  keep(program, 'chat.jsonl');
});

test('a saved chat with a file, if it reads files', async (t) => {
  const program = new Program(t, file);
  if (!(await offers(program, 'chat', '--file'))) return;
  const node = await serveReader(program);
  program.write(shed.name, shed.text);
  const input = `/file ${shed.name}\n${shed.question}\n/save chat.jsonl\n`;
  await program.output(['chat', '--node', node.url], { input });
  const saved = fs.readFileSync(join(program.home, 'chat.jsonl'), 'utf8');
  save('chat_with_file.jsonl', saved.replaceAll(fs.realpathSync(program.home), '$HOME'));
});

test('an evaluation folder, and a recording if it makes any', async (t) => {
  const program = new Program(t, file);
  const records = (await program.output(['eval', '--help'])).includes('--record');
  await program.output(evaluation(program, 'evaluation'));
  keep(program, 'evaluation');
  if (!records) return;
  const voters = [...voter(program, 'a'), ...voter(program, 'b', 'It is 41.')];
  const alone = ['--sweep', 'M=0,k=0', '--out', 'alone', '--record', 'recording.jsonl'];
  await program.output(['eval', '--dataset', 'sums.jsonl', ...voters, ...alone]);
  keep(program, 'recording.jsonl');
  const replay = ['eval', '--recorded', 'recording.jsonl', '--learn', '0', '--json'];
  saveJson('replay.json', JSON.parse(await program.output(replay)));
});

test('folders of plans with settings and of RULER, if it makes them', async (t) => {
  const program = new Program(t, file);
  if (!(await offers(program, 'eval', '--ruler'))) return;
  await program.output(evaluationOfPlans(program, 'plans'));
  await program.output((await ruler(t, 'ruler')).words);
  // The other files are only written, never read.
  const read = ['evaluation.json', 'trials.jsonl', 'summary.json'].map((it) => `plans/${it}`);
  for (const name of [...read, 'ruler/ruler.jsonl', 'ruler/ruler.json']) keep(program, name);
});

test('a profile of speeds, if it measures them', async (t) => {
  const program = new Program(t, file);
  if (!(await offers(program, 'bench', 'calibrate'))) return;
  fs.copyFileSync(tinyModel(1), join(program.home, 'tiny.gguf'));
  await program.output([
    ...['bench', 'calibrate', '--model', 'tiny.gguf', '--threads', '1', '--slots', '1'],
    ...['--rounds', '1', '--prompt-tokens', '64', '--answer-tokens', '200', '--out', 'speeds.toml'],
  ]);
  keep(program, 'speeds.toml');
});

test("the page's chats, if it has a page", async (t) => {
  const program = new Program(t, file);
  const node = await serve(program);
  const front = await fetch(node.url, { headers: { Accept: 'text/html' } });
  if (!front.headers.get('content-type').startsWith('text/html')) return;
  const page = await open(t, node);
  for (const [at, question] of questions.entries()) {
    await put(page, question);
    await page.getByText('desk wrote this').nth(at).waitFor();
  }
  await page.reload();
  await page.getByText('desk wrote this').nth(1).waitFor();
  const [{ indexedDB }] = (await page.context().storageState({ indexedDB: true })).origins;
  saveJson('page.json', indexedDB);
});

test("the page's attachments and settings, if it takes files", async (t) => {
  const program = new Program(t, file);
  if (!(await offers(program, 'ask', '--file'))) return;
  const page = await open(t, await serveReader(program));
  await page.getByRole('button', { name: 'Light or dark' }).click();
  await page.getByText('More settings').click();
  await page.getByRole('textbox', { name: 'System prompt' }).fill(system);
  await attach(page, { [shed.name]: shed.text });
  await put(page, shed.question);
  await page.locator('.turn .end').waitFor();
  await eventually(async () => (await keptFiles(page, 'count')) === 1, 'the bytes are kept');
  await reload(page);
  saveJson('attachments.json', await stateOf(page));
});

test("the page's export of a private chat with a file, if it makes one", async (t) => {
  const program = new Program(t, file);
  if (!(await offers(program, 'ask', '--file'))) return;
  const page = await open(t, await serveReader(program));
  const tools = page.getByText('Move or keep chats');
  if ((await tools.count()) === 0) return;
  await page.getByText('More settings').click();
  await page.getByRole('textbox', { name: 'System prompt' }).fill(system);
  await attach(page, { [shed.name]: shed.text });
  await page.getByRole('checkbox', { name: 'This device only' }).check();
  await put(page, shed.question);
  await page.locator('.turn .end').waitFor();
  await tools.click();
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Export all chats' }).click(),
  ]);
  save('export.json', fs.readFileSync(await download.path()));
});

test('no file tells of this machine', () => {
  const folder = recorded(release);
  const files = fs.readdirSync(folder, { recursive: true }).map((name) => join(folder, name));
  for (const path of files.filter((it) => fs.statSync(it).isFile())) {
    const text = fs.readFileSync(path, 'utf8');
    for (const own of [`${tmpdir()}/`, `${homedir()}/`, `"${hostname()}"`]) {
      assert.ok(!text.includes(own), `${path} contains ${own}`);
    }
  }
});
