// `murmur ask --file`, piped documents, and `/file` in a chat.
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { run, scratch } from '../support/murmur.mjs';
import { contextBytes, readingMock, report } from '../support/reading_mock.mjs';
import { onTerminal } from '../support/terminal.mjs';

/** Writes files that contain their own names, and returns a function that gives their paths. */
function filesIn(t, ...names) {
  const folder = scratch(t);
  for (const name of names) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), name);
  }
  return (name = '') => join(folder, name);
}
const namesIn = (body) => body.messages.at(-1).content.flatMap(({ file }) => file?.filename ?? []);

test('a pipe gets only the answer, without the escapes of a document', async (t) => {
  const node = await readingMock(t);
  node.answer = () => 'In \x1bMay.';
  const file = ['--file', filesIn(t, 'Mietvertrag ä&b.txt')('Mietvertrag ä&b.txt')];
  const flags = [...node.at, ...file];
  const { code, stdout, stderr } = await run(['ask', ...flags, '--supervisor=desk', 'When?']);
  assert.equal(code, 0, stderr);
  assert.equal(stdout, 'In May.\n');
  assert.match(stderr, /lease.txt, line 7\n.*in May."\nRead 3 of 60 parts.\nNote: /);
  assert.ok(!stderr.includes('\x1b') && !stderr.includes('reranker'));
  assert.equal(node.uploads[0].name, 'Mietvertrag ä&b.txt');
  assert.equal(node.uploads[0].type, 'application/octet-stream');
  assert.deepEqual(node.asked[0].murmur, { supervisor: 'desk', sources: 'apart', trace: true });
  const json = await run(['ask', ...flags, '--json', '--plan', 'local', 'When?']);
  assert.deepEqual(JSON.parse(json.stdout).reading, report);
  assert.equal(node.asked[1].model, 'local');
});

test('an unreadable file is skipped in a folder, and an error if it is named', async (t) => {
  const node = await readingMock(t);
  const path = filesIn(t, 'd/b.txt', 'd/a/c.md', 'd/photo.bin', 'd/.secret', 'e/only.bin');
  const ask = (name) => run(['ask', ...node.at, '--file', path(name), 'When?']);
  const folder = await ask('d');
  assert.equal(folder.code, 0, folder.stderr);
  assert.match(folder.stderr, /skipped d\/photo.bin is not a document/);
  assert.deepEqual(namesIn(node.asked[0]), ['d/a/c.md', 'd/b.txt']);
  for (const [name, code, message] of [
    ['d/photo.bin', 1, /photo.bin is not a document/],
    ['e', 1, /none of the files can be read/],
    ['gone', 2, /gone: cannot be read/],
  ]) {
    const failed = await ask(name);
    assert.equal(failed.code, code);
    assert.match(failed.stderr, message);
  }
  assert.equal(node.asked.length, 1);
});

test('piped input stays in the prompt if it fits, and is a document otherwise', async (t) => {
  const node = await readingMock(t);
  const ask = (input, ...words) => run(['ask', ...node.at, 'When?', ...words], { input });
  const fitting = 'word '.repeat(400);
  await ask(fitting, '-');
  assert.equal(node.asked.at(-1).messages[0].content, `When?\n\n${fitting}`);
  const long = 'x'.repeat(contextBytes);
  for (const [input, ...words] of [
    [long, '-'],
    [Buffer.from('%PDF-1.7\n\xff\0', 'latin1'), '-'],
    ['short', '--file', '-'],
  ]) {
    const { stdout, stderr } = await ask(input, ...words);
    assert.equal(stdout, 'In May.\n', stderr);
    assert.doesNotMatch(stderr, /is not read/);
    assert.deepEqual(node.uploads.at(-1).bytes, Buffer.from(input));
    assert.equal(node.asked.at(-1).messages[0].content.at(-1).text, 'When?');
  }
  assert.match((await ask(long, '-', '--long-input', 'refuse')).stderr, /too long/);
  assert.equal((await ask('x', '-', '--file', '-')).code, 2);
  assert.equal(node.uploads.length, 3);
});

test('with a plan that reads documents, piped input is never sent as a prompt', async (t) => {
  const node = await readingMock(t);
  for (const flag of ['--plan=minions', '--supervisor=desk']) {
    await run(['ask', ...node.at, flag, 'When?', '-'], { input: 'secret' });
  }
  assert.equal(node.asked.length, 2);
  assert.equal(node.uploads.length, 2);
  assert.doesNotMatch(JSON.stringify(node.asked), /secret/);
  const unused = await run(['ask', ...node.at, '--plan=auto', '--supervisor=desk', 'When?']);
  assert.match(unused.stderr, /--supervisor has no effect with the plan auto/);
});

test('with a schema, standard output is JSON', async (t) => {
  const node = await readingMock(t);
  node.answer = () => '{"month":"May"}';
  const path = filesIn(t, 'a.txt');
  writeFileSync(path('schema.json'), '{"type": "object"}');
  const ask = (schema) =>
    run(['ask', ...node.at, '--file', path('a.txt'), '--schema', path(schema), 'When?']);
  assert.deepEqual(JSON.parse((await ask('schema.json')).stdout), { month: 'May' });
  assert.deepEqual(node.asked[0].response_format.json_schema.schema, { type: 'object' });
  assert.match((await ask('a.txt')).stderr, /a.txt: is not a JSON object/);
});

test('a terminal shows who reads what, then the answer and its sources', async (t) => {
  const node = await readingMock(t);
  let release;
  const held = new Promise((resolve) => (release = resolve));
  node.answer = () => held;
  const file = ['--file', filesIn(t, 'a.txt')('a.txt')];
  const terminal = onTerminal(t, ['ask', ...node.at, ...file, 'When?']);
  await terminal.sees(' left');
  await terminal.sees('attic reads parts 4-6');
  release('In May.');
  for (const text of ['May.', 'Sources:', 'line 7', 'Read 3 of 60', 'has no text']) {
    await terminal.sees(text);
  }
  assert.ok(!terminal.shown.includes('\x1b]'));
  assert.doesNotMatch(terminal.shown, /reranker/, 'hints come only after a miss');
});

test('a chat keeps its files, and uploads again what the node has dropped', async (t) => {
  const node = await readingMock(t);
  node.answer = () => {
    if (node.asked.length === 2) node.stored.clear();
    return 'In May.';
  };
  const path = filesIn(t, 'my lease.txt');
  const input = '/file "~/my lease.txt"\nOne?\nTwo?\nThree?\n/file none\nFour?\n';
  const env = { HOME: path() };
  const { code, stdout, stderr } = await run(['chat', ...node.at], { input, env });
  assert.equal(code, 0, stderr);
  assert.equal(stdout, 'In May.\n'.repeat(4));
  assert.equal(node.uploads.length, 2);
  assert.deepEqual(node.asked.slice(0, 4).flatMap(namesIn), Array(4).fill('my lease.txt'));
  assert.equal(node.asked[4].messages.at(-1).content, 'Four?');
});

test('a saved chat resumes with its files, and names one that is missing', async (t) => {
  const node = await readingMock(t);
  const path = filesIn(t, 'a.txt', 'b.txt');
  const files = ['--file', path('a.txt'), '--file', path('b.txt')];
  await run(['chat', ...node.at, ...files], { input: `One?\n/save ${path('chat')}\n` });
  rmSync(path('a.txt'));
  const resumed = await run(['chat', ...node.at], { input: `/load ${path('chat')}\nTwo?\n` });
  assert.equal(resumed.code, 1);
  assert.match(resumed.stderr, /a.txt is missing; \/file PATH adds it/);
  assert.deepEqual(namesIn(node.asked[1]), ['b.txt']);
  assert.equal(node.asked[1].messages.length, 3);
});
