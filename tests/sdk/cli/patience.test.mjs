// The time limits of these tests themselves.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import test from 'node:test';
import { atTheLatest, eventually, unlessStuck } from '../support/patience.mjs';

/** Starts a grandchild that computes until the test ends. */
function compute(t) {
  const shell = spawn('sh', ['-c', 'cat /dev/zero >/dev/null & read -r _; kill $!']);
  t.after(() => shell.stdin.end());
}

test('a wait in vain fails', async () => {
  const waiting = eventually(() => false, 'a miracle', 500);
  await assert.rejects(waiting, /never happened: a miracle/);
  await assert.rejects(unlessStuck(new Promise(() => {}), 'an end', 500), /never happened: an end/);
});

test('a wait outlasts its limit while a process of the test computes', async (t) => {
  compute(t);
  const end = performance.now() + 3000;
  await eventually(() => performance.now() > end, 'three seconds pass', 1000);
});

test('a process that computes without end does not make a wait endless', async (t) => {
  compute(t);
  assert.equal(atTheLatest(100), 2000);
  const waiting = eventually(() => false, 'a miracle', 100);
  await assert.rejects(waiting, /never happened/);
});
