// Records a release: its interface, and the files that it writes. The script `record` runs this.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { homedir, hostname, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { open, put } from '../sdk/browser.mjs';
import { ask, required } from '../sdk/murmur.mjs';
import { essential } from './facts.mjs';
import { evaluation, halfBytes, household, questions, startHub, system, voter } from './inputs.mjs';
import { observe, parts } from './interface.mjs';
import { Program, meet, tokenOf } from './program.mjs';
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

test('its interface', async (t) => {
  const blocks = [];
  for (const part of Object.keys(parts)) {
    // A fact that two runs do not share depends on chance, and is no promise.
    const [first, second] = [await observe(t, file, part), await observe(t, file, part)];
    const lines = [...first].flatMap(([probe, { facts, isPromise }]) => {
      if (!isPromise) t.diagnostic(`it does not have: ${probe}`);
      const steady = essential(facts.filter((fact) => second.get(probe).facts.includes(fact)));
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
  for (const node of nodes) assert.equal(await node.stop(), 0);
  for (const { name } of nodes) keep(program, name, `data/${name}`);
  saveJson('data/cluster.json', {
    token,
    keys: keys.map(({ fingerprint }) => fingerprint),
    members: members.map(({ name, fingerprint, skills }) => ({ name, fingerprint, skills })),
  });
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

test('a saved chat', async (t) => {
  const program = new Program(t, file);
  const node = await serve(program);
  const input = `${questions.join('\n')}\n/save chat.jsonl\n`;
  await program.output(['chat', '--node', node.url, '--system', system], { input });
  keep(program, 'chat.jsonl');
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
