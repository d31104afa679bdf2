// `murmur eval --ruler`: scores, effective lengths, files, and continuing after an interruption.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { binary, eventually, run, scratch, tinyModel } from '../support/murmur.mjs';
import { readingMock } from '../support/reading_mock.mjs';

const repeatsThePrompt = (body) => body.messages[0].content;

test('one model ends at its context, and a cluster that reads goes on', async (t) => {
  const node = await readingMock(t);
  node.answer = repeatsThePrompt;
  const out = scratch(t);
  const command = ['eval', '--ruler', ...node.at, '--lengths=4k,1k', '--samples=1', '--out', out];
  const { code, stdout, stderr } = await run(command);
  assert.equal(code, 0, stderr);
  assert.match(stdout, /one model: 1024 tokens\n {2}cluster \(auto\): 4096 tokens or more\n$/);
  const [alone, cluster] = JSON.parse(readFileSync(join(out, 'ruler.json'))).systems;
  const figures = (system) => system.lengths.flatMap((it) => [it.score, it.refused]);
  assert.deepEqual(figures(alone), [1, 0, 0, 13]);
  assert.deepEqual(figures(cluster), [1, 0, 1, 0]);
  assert.match(readFileSync(join(out, 'ruler.svg'), 'utf8'), /threshold 85.6%/);
  assert.ok(node.asked.every((it) => it.temperature === 0));
  assert.ok(node.asked.every((it) => JSON.stringify(it).includes('"enable_thinking":false')));
  assert.equal(node.asked[1].murmur.sources, 'apart');
  const other = await run([...command, '--seed', '2']);
  assert.match(other.stderr, /different evaluation: .*seed 1; you asked for .*seed 2/);
  assert.equal(node.asked.length, 2 * 2 * 13);
});

test('an interrupted run keeps its answers', async (t) => {
  const node = await readingMock(t);
  const never = new Promise(() => {});
  node.answer = (body) => (node.asked.length === 3 ? never : repeatsThePrompt(body));
  const design = ['--tasks=vt', '--lengths=1k', '--plan=local', '--samples=4', '--json'];
  const command = ['eval', '--ruler', ...node.at, ...design, '--out', scratch(t)];
  const child = spawn(binary, command, { stdio: 'ignore' });
  t.after(() => child.kill('SIGKILL'));
  await eventually(() => node.asked.length === 3, 'the third question');
  child.kill('SIGINT');
  assert.equal((await once(child, 'exit'))[0], 130);
  const { stdout } = await run(command);
  assert.equal(JSON.parse(stdout).systems[0].effective_length, 1024);
  assert.equal(node.asked.length, 5);
  assert.deepEqual(node.asked[3], node.asked[2]);
});

test("a real model's tokenizer sets the length, so its context is just enough", async (t) => {
  const design = ['--tasks=vt', '--lengths=512,1k', '--plan=local', '--samples=1', '--json'];
  const nodes = ['--model', tinyModel(1), '--ctx', '512', '--out', scratch(t)];
  const { code, stdout, stderr } = await run(['eval', '--ruler', ...design, ...nodes]);
  assert.equal(code, 0, stderr);
  const { lengths } = JSON.parse(stdout).systems[0];
  assert.deepEqual(
    lengths.flatMap((it) => [it.refused, it.failed]),
    [0, 0, 1, 0],
  );
});

test('wrong flags are refused with their cause', async () => {
  for (const [flag, message] of [
    ['--tasks=hay', /--tasks.*needles, tracking/],
    ['--lengths=12', /from 256 to 512k/],
    ['--ctx=512', /need --model/],
  ]) {
    const { code, stderr } = await run(['eval', '--ruler', flag]);
    assert.equal(code, 2);
    assert.match(stderr, message);
  }
});
