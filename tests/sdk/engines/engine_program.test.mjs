// --engine-program with an imitated llama-server. tests/llama_server has real ones.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ask, eventually, gossipNode, run, scratch, startNodeAt } from '../support/murmur.mjs';

const student = fileURLToPath(new URL('../../../models/student.gguf', import.meta.url));
const fake = fileURLToPath(new URL('../support/fake_llama_server.mjs', import.meta.url));

function shellProgram(t, text, mode = 0o755) {
  const path = join(scratch(t), 'llama-server');
  writeFileSync(path, `#!/bin/sh\n${text}\n`, { mode });
  return path;
}

/** Returns the path of an imitated server, and a function that lists its starts. */
function fakeProgram(t) {
  const file = join(scratch(t), 'starts');
  const path = shellProgram(t, `exec '${process.execPath}' '${fake}' '${file}' "$@"`);
  const starts = () => readFileSync(file, 'utf8').trim().split('\n').map(JSON.parse);
  return { path, starts, fail: (error) => writeFileSync(`${file}.fault`, error) };
}

const logged = (node, line) => eventually(() => line.test(node.log.join('')), `the log: ${line}`);
const peersOf = async (node) => (await run(['peers', '--node', node.url])).stdout;

test('a node runs its model with a stock server', async (t) => {
  const program = fakeProgram(t);
  const data = scratch(t);
  const flags = ['--model', student, '--engine-program', program.path];
  const node = await gossipNode(t, 'desk', ['up'], flags, data);
  const received = async (text, model) => {
    const answer = await node.client.chat.completions.create(ask(text, { model }));
    return answer.choices[0].message.content;
  };

  await t.test('it says what the server lacks, and uses its GPU', async () => {
    await logged(node, /llama-server, version 7 \(abcdef0\)/);
    await logged(node, /llama-server cannot give embeddings/);
    await logged(node, /llama-server sends nothing while it reads a prompt/);
    await logged(node, /llama-server does not give way to other programs/);
    assert.match(await peersOf(node), /student on GPU/);
    const { args, folder } = program.starts().at(-1);
    assert.match(args.join(' '), /--gpu-layers 999/);
    assert.equal(folder, dirname(args[args.indexOf('--host') + 1]));
  });

  for (const model of ['local', 'murmur']) {
    await t.test(`${model}: the name of a control token arrives in two pieces`, async () => {
      assert.match(await received('你好</s>', model), /"你好<\u200b\/s>"/);
    });
  }

  await t.test('an error in the old form of a stream reaches the client', () =>
    assert.rejects(received('too long', 'local'), { status: 400, code: 'context_length_exceeded' }),
  );

  await t.test('another model runs with it, too', async () => {
    mkdirSync(join(data, 'models'), { recursive: true });
    copyFileSync(student, join(data, 'models', 'other.gguf'));
    const body = JSON.stringify({ model: 'other' });
    const headers = { 'content-type': 'application/json' };
    const used = await fetch(`${node.url}/murmur/models/use`, { method: 'POST', headers, body });
    assert.equal(used.status, 200, await used.text());
    assert.match(program.starts().at(-1).args.join(' '), /--alias other/);
  });

  await t.test('up remembers it, and --gpu off keeps it on the processor', async (t) => {
    await node.stop();
    const again = await gossipNode(t, 'desk', ['up'], ['--gpu', 'off'], data);
    assert.match(program.starts().at(-1).args.join(' '), /--alias other .*--device none/);
    assert.doesNotMatch(await peersOf(again), /on GPU/);
  });
});

test('a server from PATH that fails on its GPU goes on with the processor', async (t) => {
  const PATH = `${dirname(fakeProgram(t).path)}:${process.env.PATH}`;
  const env = { PATH, MURMUR_ENGINE_PROGRAM: 'llama-server' };
  const node = await startNodeAt(t, 0, ['--model', student, '--', '--fail-on-gpu'], env);
  await logged(node, /switches from the GPU to the processor: .*out of memory/);
});

test('a server that lives and cannot answer is restarted, and the question answered', async (t) => {
  const program = fakeProgram(t);
  const node = await startNodeAt(t, 0, ['--model', student, '--engine-program', program.path]);
  const answer = (text) => node.client.chat.completions.create(ask(text, { model: 'local' }));
  const usesGpu = () => !program.starts().at(-1).args.join(' ').includes('--device none');
  const before = program.starts().length;

  await assert.rejects(answer('unparsable'), /Failed to parse input/);
  assert.equal(program.starts().length, before, "one request's fault restarts nothing");

  program.fail('a fault that nobody has seen before');
  await answer('Hallo');
  await logged(node, /cannot answer: a fault that nobody.*the GPU gets another try/);
  assert.deepEqual([program.starts().length, usesGpu()], [before + 1, true]);

  program.fail('Compute error. On the GPU');
  await answer('Hallo');
  await logged(node, /Compute error.*switches from the GPU to the processor/);
  assert.deepEqual([program.starts().length, usesGpu()], [before + 2, false]);
});

test('a question is not blamed for a GPU that fails at every try', async (t) => {
  const program = fakeProgram(t);
  const node = await startNodeAt(t, 0, ['--model', student, '--engine-program', program.path]);
  program.fail('decode() failed: vk::Queue::submit: ErrorDeviceLost on the GPU');
  await node.client.chat.completions.create(ask('Hallo', { model: 'local' }));
  await logged(node, /another try.*switches from the GPU to the processor/s);
});

test('a question that crashes the engine anywhere fails, and the GPU stays', async (t) => {
  const program = fakeProgram(t);
  const node = await startNodeAt(t, 0, ['--model', student, '--engine-program', program.path]);
  const answer = (text) => node.client.chat.completions.create(ask(text, { model: 'local' }));
  await assert.rejects(answer('crash'));
  await eventually(() => answer('Hallo').catch(() => null), 'an answer', 60_000);
  assert.doesNotMatch(program.starts().at(-1).args.join(' '), /--device none/);
});

test('a program that cannot be used gets one line and status 2', async (t) => {
  const withHelp = (host) =>
    shellProgram(t, `printf '%s\\n' '--model F' '--parallel N' '--ctx-size N' '--host ${host}'`);
  const socket = `H${' '.repeat(32)}a.sock`;
  const settings = join(scratch(t), 'node.toml');
  writeFileSync(settings, 'engine-program = "/nowhere/from-file"\n');
  const using = (program, ...more) => ['--engine-program', program, ...more];
  const cases = [
    [using('no-such-llama-server'), /no such program in PATH/],
    [['--config', settings], /from-file: no such file/],
    [using(shellProgram(t, '', 0o644)), /is not executable/],
    [using(shellProgram(t, 'echo usage')), /is not a llama-server: its --help lists no --model/],
    [using(shellProgram(t, 'echo no libcuda.so; exit 127')), /exit code 127, no libcuda/],
    [using(shellProgram(t, 'exec yes')), /it does not end/],
    [using(withHelp('H')), /cannot listen on a Unix socket.*--engine URL/],
    [using(withHelp(socket), '--gpu', 'on'), /--gpu on: .* shows no GPU/],
  ];
  for (const [flags, line] of cases) {
    const { code, stderr } = await run(['serve', '--port', '0', '--model', student, ...flags]);
    assert.equal(code, 2, stderr);
    assert.match(stderr, line);
    assert.equal(stderr.trim().split('\n').length, 1, stderr);
  }
});
