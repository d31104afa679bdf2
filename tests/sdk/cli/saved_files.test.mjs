// Files and piped text in the encodings that people use, and text that a command does not read.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import {
  binary,
  eventually,
  run,
  runProgram,
  scratch,
  script,
  startNode,
} from '../support/murmur.mjs';
import { savedFile, savings } from '../support/saved_files.mjs';
import { onTerminal } from '../support/terminal.mjs';

const echoScript = (t) => script(t, 'echo', [{ echo: true }]);
const echoNode = (t) => startNode(t, 'a', ['--script', echoScript(t)]);
const notRead = /standard input is not read/;

/** Runs a line of bash, in which "$M" is the program. */
const shell = (line, env) => runProgram(['bash', '-c', line], { env: { M: binary, ...env } });

for (const [saving, save] of Object.entries(savings)) {
  test(`a node starts from files in ${saving}`, async (t) => {
    const keys = savedFile(t, 'keys', save('# Küche\n0123456789abcdef0123\n'));
    const rules = savedFile(t, 's.json', save('{"Model": "m",\n"Rules": [{"Answer": "Tschüs"}]}'));
    const toml = `# Küche\nScript = '${rules}'\nAPI_KEY_FILE = '${keys}'\npeer = []\n`;
    const node = await startNode(t, 'a', ['--config', savedFile(t, 'c.toml', save(toml))]);
    const answered = await run(['ask', '--node', node.url, '--api-key-file', keys, 'Bye']);
    assert.deepEqual(answered, { code: 0, stdout: 'Tschüs\n', stderr: '' });
    assert.equal((await fetch(`${node.url}/v1/models`)).status, 401);
  });

  test(`piped text and a saved chat in ${saving} reach the model unchanged`, async (t) => {
    const at = ['--node', (await echoNode(t)).url];
    const input = save('Which café?\nIn Zürich');
    assert.equal((await run(['ask', ...at], { input })).stdout, 'Which café?\nIn Zürich\n');
    const lines = await run(['chat', ...at], { input });
    assert.deepEqual(lines.stdout.split('\n').filter(Boolean), ['Which café?', 'In Zürich']);

    const clean = '{"role":"user","content":"Thé?"}\n{"role":"assistant","content":"Café."}\n';
    const saved = savedFile(t, 'chat.jsonl', save(clean.replace('"role":"user"', '"Role":"User"')));
    const again = join(scratch(t), 'again.jsonl');
    const loaded = await run(['chat', ...at], { input: `/load ${saved}\n/save ${again}\n` });
    assert.equal(loaded.code, 0, loaded.stderr);
    assert.equal(readFileSync(again, 'utf8'), clean);
  });
}

test('binary input is refused with its cause', async (t) => {
  const at = ['--node', (await echoNode(t)).url];
  const asked = await run(['ask', ...at], { input: Buffer.from('PK\x03\x04\0\0') });
  assert.equal(asked.code, 2);
  assert.match(asked.stderr, /standard input: line 1 is binary data, not text/);
  const chat = await run(['chat', ...at], { input: 'one\ntw\0o\nthree\n' });
  assert.equal(chat.code, 1);
  assert.match(chat.stderr, /standard input: line 2 is binary data/);
  assert.deepEqual(chat.stdout.split('\n').filter(Boolean), ['one', 'three']);
});

test('a command says that it does not read its input, and leaves the input alone', async (t) => {
  const env = { MURMUR_NODE: (await echoNode(t)).url, NOTES: savedFile(t, 'notes', 'one\ntwo\n') };
  for (const line of [
    'cat "$NOTES" | while read -r word; do "$M" ask "$word"; done',
    'while read -r word; do "$M" ask "$word"; done <"$NOTES"',
  ]) {
    const { stdout, stderr } = await shell(line, env);
    assert.equal(stdout, 'one\ntwo\n');
    assert.match(stderr, /^murmur ask: standard input is not read.*add "-" after the prompt/);
  }
  const cured = await shell('"$M" ask Count: - <"$NOTES"', env);
  assert.deepEqual([cured.stdout.trim(), cured.stderr], ['Count:\n\none\ntwo', '']);

  const demo = await shell(`"$M" demo --nodes 1 --script '${echoScript(t)}' Hi <"$NOTES"`, env);
  assert.match(demo.stderr, /^murmur demo: standard input is not read.*\$\(cat FILE\)/);
  const ran = await shell(`"$M" run --data '${scratch(t)}' /nowhere.gguf Hi <"$NOTES"`, env);
  assert.match(ran.stderr, /^murmur run: standard input is not read/);
});

test('a pipe whose writer is slower than the answer is noticed, and not waited for', async (t) => {
  const env = { MURMUR_NODE: (await echoNode(t)).url, PIPE: join(scratch(t), 'pipe') };
  const line = 'mkfifo "$PIPE" && exec 3<>"$PIPE" && "$M" ask Hi <"$PIPE"';
  const { stdout, stderr } = await shell(line, env);
  assert.equal(stdout, 'Hi\n');
  assert.match(stderr, notRead);
});

test('nothing is said about a terminal or /dev/null', async (t) => {
  const env = { MURMUR_NODE: (await echoNode(t)).url };
  assert.equal((await shell('"$M" ask Hi </dev/null', env)).stderr, '');
  const terminal = onTerminal(t, ['ask', 'Hello'], env);
  await terminal.sees('Hello');
  assert.equal(await terminal.ended, 0);
  assert.doesNotMatch(terminal.shown, notRead);
});

test('neither the log nor --json can control a terminal', async (t) => {
  const rules = { model: 'a\x1b[31mb', rules: [{ answer: 'x\u009b31m' }] };
  const node = await startNode(t, 'a', ['--script', savedFile(t, 's.json', JSON.stringify(rules))]);
  const { stdout } = await run(['ask', '--node', node.url, '--json', 'Hi']);
  assert.equal(JSON.parse(stdout).answer, 'x\u009b31m');
  assert.ok(!stdout.includes('\u009b'), stdout);
  await eventually(() => node.log.join('').includes('engine ready: a?[31mb'), 'a harmless log');
});
