// murmur bench calibrate with a real engine.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { run, scratch, tinyModel } from '../support/murmur.mjs';

test('the command prints the speeds and writes them as a profile', async (t) => {
  const profile = join(scratch(t), 'profile.toml');
  const { code, stdout, stderr } = await run([
    ...['bench', 'calibrate', '--model', tinyModel(1), '--threads', '1', '--slots', '1'],
    ...['--rounds', '1', '--prompt-tokens', '64', '--answer-tokens', '200'],
    ...['--out', profile, '--json'],
  ]);
  assert.equal(code, 0, stderr);
  const { prefill_tokens_per_s: prefill, decode_tokens_per_s: decode, ...how } = JSON.parse(stdout);
  const asked = { threads: 1, prompt_tokens: 64, answer_tokens: 200, rounds: 1 };
  assert.deepEqual(how, { model: 'tiny-1.gguf', ...asked });
  assert.ok(prefill[0] > 0 && decode[0] > 0);
  const written = readFileSync(profile, 'utf8').match(/^decode_tokens_per_s = \[(.*)\]$/m)[1];
  assert.ok(Math.abs(Number(written) - decode[0]) < 0.01);
});

test('a model that is not there is a wrong command line', async () => {
  const { code, stderr } = await run(['bench', 'calibrate', '--model', '/nowhere.gguf']);
  assert.equal(code, 2);
  assert.match(stderr, /murmur bench calibrate: .*\/nowhere\.gguf/);
});
