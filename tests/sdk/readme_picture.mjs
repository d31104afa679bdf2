// Makes docs/page.png: three real nodes with the bundled models answer a question on the page.
// After scripts/test has built them, run it from the root of the clone:
//
//   MURMUR=build/release/bin/murmur MURMUR_BUILD_DIR=build/release \
//     node tests/sdk/readme_picture.mjs
//
// It has the form of a test because the helpers stop nodes and browser when a test ends.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { open, put } from './support/browser.mjs';
import { buildDir, eventually, gossipNode } from './support/murmur.mjs';

const picture = fileURLToPath(new URL('../../docs/page.png', import.meta.url));
const specialist = (number) => ['--model', join(buildDir, 'models', `specialist-${number}.gguf`)];

test('the picture shows two devices that outvote a third', async (t) => {
  // Only the first two specialists know capitals (models/README.md).
  const desk = await gossipNode(t, 'desk', ['up'], specialist(1));
  await gossipNode(t, 'laptop', ['join', desk.token], specialist(2));
  await gossipNode(t, 'pi', ['join', desk.token], specialist(3));
  const allAreReady = async () => {
    const { members } = await (await fetch(`${desk.url}/murmur/peers`)).json();
    return members.filter((member) => member.model).length === 3;
  };
  await eventually(allAreReady, 'all three models are ready');

  const page = await open(t, desk, { viewport: { width: 1100, height: 580 } });
  await put(page, 'What is the capital of Norway?');
  await page.locator('.end').waitFor();
  await page.getByText('1 of 3 devices disagreed').waitFor();
  await page.locator('summary', { hasText: 'wrote this' }).click();
  await page.mouse.move(0, 0);
  assert.deepEqual(page.complaints, []);
  await page.screenshot({ path: picture });
});
