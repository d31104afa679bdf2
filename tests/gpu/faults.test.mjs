// A backend that is missing, crashes, hangs or computes wrongly costs nothing but speed.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { bigModel, lender, logged, standing } from '../sdk/support/lending.mjs';
import * as murmur from '../sdk/support/murmur.mjs';
import { onLoopback } from '../sdk/support/opening.mjs';
import { lavapipe } from './lavapipe.mjs';

const REAL_BACKEND = join(murmur.buildDir, 'lib/murmur/libggml-vulkan.so');
const faulty = join(murmur.buildDir, 'tests/gpu/libfaulty_backend.so');
Object.assign(process.env, lavapipe, { REAL_BACKEND });
const question = murmur.ask('What is 3 times 14?', { temperature: 0, max_tokens: 32 });
const student = join(import.meta.url.slice('file://'.length), '../../../models/student.gguf');

/** Returns the program of an installation with this backend, or with none. */
function installed(t, backend) {
  const folder = murmur.scratch(t);
  for (const it of ['bin', 'lib/murmur']) mkdirSync(join(folder, it), { recursive: true });
  if (backend) copyFileSync(backend, join(folder, 'lib/murmur/libggml-vulkan.so'));
  copyFileSync(murmur.binary, join(folder, 'bin/murmur'));
  return join(folder, 'bin/murmur');
}

const faults = {
  missing: [null, {}, /has no backend for GPUs/],
  'no driver': [REAL_BACKEND, { VK_ICD_FILENAMES: '/nowhere.json' }, /GPU: none/],
  crash: [faulty, { FAULT: 'crash' }, /its test ended with/],
  hang: [faulty, { FAULT: 'hang' }, /did not finish within a minute/],
  wrong: [faulty, { FAULT: 'wrong' }, /llvmpipe.* computes wrongly/],
};

for (const [name, [backend, env, reason]] of Object.entries(faults)) {
  test(`${name}: the processor answers, and the doctor says why`, async (t) => {
    const program = installed(t, backend);
    const run = (...words) => murmur.runProgram([program, ...words], { env });
    const serve = ['serve', '--port', '0', '--model', student, '--log-level', 'debug'];
    const child = spawn(program, serve, { env: { ...process.env, ...env } });
    t.after(() => child.kill('SIGKILL'));
    const log = [];
    for (const it of [child.stdout, child.stderr]) it.on('data', (text) => log.push(text));
    const [doctor, required] = await Promise.all([run('doctor'), run(...serve, '--gpu', 'on')]);
    assert.match(doctor.stdout, reason);
    assert.match(required.stderr, /--gpu on: found no GPU/);
    const [, url] = await logged({ name, log }, /listening on (http\S+)/);
    assert.match(log.join(''), reason);
    const reply = await new murmur.Node(name, child, url).client.chat.completions.create(question);
    assert.match(reply.choices[0].message.content, /42/);
  });
}

// Vulkan throws after a reset, and Metal returns a failure.
for (const fault of ['reset-throws', 'reset-fails']) {
  test(`${fault}: the engine is restarted on the card, and answers`, async (t) => {
    const reset = join(murmur.scratch(t), 'reset');
    const under = [
      'env',
      `FAULT=${fault}`,
      `RESET=${reset}`,
      ...murmur.instead(installed(t, faulty)),
    ];
    const flags = [...onLoopback, '--gpu', 'on', '--model', student];
    const desk = await murmur.memberNode(t, 'desk', ['up'], flags, { under });
    writeFileSync(reset, '');
    const { choices } = await desk.client.chat.completions.create(question);
    assert.match(choices[0].message.content, /42/);
    await logged(desk, /cannot answer.*the GPU gets another try.*the engine uses the GPU/s);
    assert.doesNotMatch(desk.log.join(''), /to the processor/);
  });
}

test('a card that passes its test and crashes in use is given up, also in a split', async (t) => {
  const under = ['env', 'FAULT=crash-in-use', ...murmur.instead(installed(t, faulty))];
  const start = (name, ...flags) =>
    murmur.memberNode(t, name, ['up'], [...onLoopback, '--gpu', 'on', ...flags], { under });
  const desk = await start('desk', '--model', student);
  const { choices } = await desk.client.chat.completions.create(question);
  assert.match(choices[0].message.content, /42/);
  await logged(desk, /switches from the GPU to the processor/);

  const limits = ['--ctx', '512', '--memory', '75M', '--gpu-memory', '30M'];
  const head = await start('head', '--model', bigModel(t), ...limits);
  await lender(t, 'attic', head, '200M', { more: ['--gpu', 'off'] });
  await logged(head, /on the GPU.*switches from the GPU to the processor/s);
  assert.ok((await standing(head)).attic > 0);
});
