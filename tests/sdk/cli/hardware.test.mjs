// What Murmur does on devices that the tests can only imitate.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { logged } from '../support/lending.mjs';
import { binary, run, scratch, tinyModel } from '../support/murmur.mjs';
import { fakePrograms } from '../support/opening.mjs';

const skip = process.platform !== 'linux';

async function threadsOf(t, under, ...flags) {
  const place = ['--model', tinyModel(1), '--host', `${scratch(t)}/engine.sock`];
  const [program, ...words] = [...under, binary, 'engine', ...place, '-lv', '4', ...flags];
  const child = spawn(program, words);
  t.after(() => child.kill('SIGKILL'));
  const log = [];
  for (const it of [child.stdout, child.stderr]) it.on('data', (text) => log.push(text));
  return (await logged({ name: 'engine', log }, /n_threads = (\d+) /))[1];
}

test('the engine computes on the cores that are measured', { skip }, async (t) => {
  const [, cores] = /cores for it: (\d+)/.exec((await run(['doctor'])).stdout);
  assert.equal(await threadsOf(t, []), cores);
  // llama.cpp's own count ignores this limit.
  const [first] = /(?<=Cpus_allowed_list:\s+)\d+/.exec(readFileSync('/proc/self/status', 'utf8'));
  assert.equal(await threadsOf(t, ['taskset', '-c', first]), '1');
  assert.equal(await threadsOf(t, [], '-t', '3'), '3');
});

test('the cure for a firewall lets phones in too', { skip }, async (t) => {
  const { PATH } = fakePrograms(t, { systemctl: '' });
  const { stdout } = await run(['doctor', '--port', '18411'], { env: { PATH } });
  assert.match(stdout, /cure: sudo (ufw|firewall-cmd) .*8412\/tcp.*18411\/tcp/);
});
