// Makes docs/page.png: a large model answers two questions on the page, and a small one guesses.
// After scripts/test, pull granite-3.3-8b and granite-3.3-2b, and run it from the clone's root:
//
//   MURMUR=build/release/bin/murmur MURMUR_BUILD_DIR=build/release \
//     node tests/sdk/readme_picture.mjs LARGE.gguf SMALL.gguf
//
// It has the form of a test because the helpers stop nodes and browser when a test ends.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { open, put } from './support/browser.mjs';
import { eventually, gossipNode } from './support/murmur.mjs';

const picture = fileURLToPath(new URL('../../docs/page.png', import.meta.url));
delete process.env.MURMUR_NO_EXAM; // default settings
const timeout = 300_000;
const questions = [
  'Write a short note that asks my neighbour to water my plants.',
  'What is 17.5% of 2,349.80?',
];

test('the picture shows what code and a second device say about two answers', async (t) => {
  const [large, small] = process.argv.slice(2).map((it) => ['--model', it, '--threads', '1']);
  const desk = await gossipNode(t, 'desk', ['up'], large);
  await gossipNode(t, 'laptop', ['join', desk.token], small);
  const bothAreReady = async () => {
    const { members } = await (await fetch(`${desk.url}/murmur/peers`)).json();
    return members.filter((member) => member.model).length === 2;
  };
  await eventually(bothAreReady, 'both models are ready', timeout);

  const page = await open(t, desk, { viewport: { width: 1100, height: 500 } });
  for (const [number, question] of questions.entries()) {
    await put(page, question);
    await page.locator('.end').nth(number).waitFor({ timeout });
  }
  const hidden = await page
    .locator('body *')
    .evaluateAll((all) => Math.max(...all.map((it) => it.scrollHeight - it.clientHeight)));
  await page.setViewportSize({ width: 1100, height: 500 + hidden });
  await page.mouse.move(0, 0);
  assert.deepEqual(page.complaints, []);
  await page.screenshot({ path: picture });
});
