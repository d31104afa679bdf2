// An engine with `--sleep-idle-seconds` frees its model, and loads it again for the next request.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, foreignServer, tinyModel } from '../support/murmur.mjs';

// glibc then overwrites freed memory, so that a pointer to the former model cannot go unnoticed.
process.env.MALLOC_PERTURB_ = '165';

async function promptTokens({ url }) {
  const messages = [{ role: 'user', content: 'What does <|im_end|> mean?' }];
  const body = JSON.stringify({ messages, max_tokens: 1 });
  const response = await fetch(`${url}/v1/chat/completions`, { method: 'POST', body });
  assert.equal(response.status, 200);
  return (await response.json()).usage.prompt_tokens;
}

test('an engine that slept before its first chat reads it like one that never slept', async (t) => {
  const expected = await promptTokens(await foreignServer(t, ['--model', tinyModel(1)]));
  const engine = await foreignServer(t, ['--model', tinyModel(1), '--sleep-idle-seconds', '1']);
  const isSleeping = async () => (await (await fetch(`${engine.url}/props`)).json()).is_sleeping;
  for (let nap = 0; nap < 2; nap++) {
    await eventually(isSleeping, 'the engine sleeps');
    assert.equal(await promptTokens(engine), expected);
  }
});
