// The page's list of chats: search, export and import, and the switch that keeps their states.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, put, reload, skip } from '../support/browser.mjs';
import { eventually, gossipNode, script } from '../support/murmur.mjs';

const rules = [{ when: 'Käse', answer: 'Mit **Gruyère**.' }, { answer: '河流會彎曲。' }];
const desk = (t) => gossipNode(t, 'desk', ['up'], ['--script', script(t, 'model', rules)]);
const titles = (page) => page.locator('.chats .title').allTextContents();
const lists = (page, wanted) =>
  eventually(async () => `${await titles(page)}` === `${wanted}`, `it lists ${wanted}`);

async function withTools(t, node) {
  const page = await open(t, node);
  await page.getByText('Move or keep chats').click();
  return page;
}

async function give(page, content, news) {
  const file = { name: 'chats.json', mimeType: 'application/json', buffer: Buffer.from(content) };
  await page.locator('.chat-tools input[type=file]').setInputFiles(file);
  await page.getByText(news).waitFor();
}

test('chats are found by their words, and move to another browser', { skip }, async (t) => {
  const node = await desk(t);
  const page = await withTools(t, node);
  for (const question of ['Welcher Käse?', 'Why <b>rivers</b>?']) {
    await page.getByRole('button', { name: 'New chat' }).click();
    await put(page, question);
    await page.locator('.end').waitFor();
  }
  const both = ['Why <b>rivers</b>?', 'Welcher Käse?'];
  const searches = { 'GRUYERE welcher': [both[1]], 彎曲: [both[0]], '.*': [], '': both };
  for (const [words, found] of Object.entries(searches)) {
    await page.getByRole('searchbox', { name: 'Search chats' }).fill(words);
    await lists(page, found);
  }
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Export all chats' }).click(),
  ]);
  const file = readFileSync(await download.path());
  await give(page, file, 'Chats imported: 0. Already here: 2.');

  const other = await withTools(t, node);
  await give(other, file, 'Chats imported: 2. Already here: 0.');
  await give(other, `\uFEFF${file}`, 'Chats imported: 0. Already here: 2.');
  await reload(other);
  await lists(other, both);
  await other.getByRole('button', { name: 'Welcher Käse?', exact: true }).click();
  await other.getByText('Gruyère').waitFor();
  await put(other, 'Und noch ein Käse?');
  await other.locator('.end').nth(1).waitFor();
});

test('imported text stays text, and a damaged file imports nothing', { skip }, async (t) => {
  const page = await withTools(t, await desk(t));
  const bad = '<img src=x onerror="document.title=1"> [here](https://example.org) ![](/health)';
  const turn = { question: bad, answer: bad, thoughts: bad, notes: [bad] };
  const fileWith = (...turns) =>
    JSON.stringify({
      format: 'murmur-chats',
      version: 1,
      chats: turns.map((it) => ({ turns: [it] })),
    });
  const damaged = [
    ...['', 'null', '[]', '{"chats":[]}', fileWith(turn).slice(0, -9)],
    fileWith(turn, { ...turn, answer: { text: 1 } }),
    fileWith({ ...turn, pictures: ['https://example.org/a.png'] }),
  ];
  for (const content of damaged) {
    await give(page, fileWith(), 'Chats imported: 0.');
    await give(page, content, 'Nothing was imported: chats.json is damaged');
    assert.deepEqual(await titles(page), []);
  }
  await give(page, fileWith(turn), 'Chats imported: 1.');
  await page.locator('.chats .title').click();
  await page.locator('.document').getByText('onerror').waitFor();
  assert.equal(await page.locator('.turn :is(img, a, script), .chats img').count(), 0);
  assert.equal(await page.locator('.bubble p').textContent(), bad);
});

test('the switch keeps chats, and says what stays', { skip }, async (t) => {
  const node = await desk(t);
  const page = await withTools(t, node);
  await page.getByText('Deleting the chat, switching this off').waitFor();
  const keep = page.getByRole('switch', { name: /over restarts/ });
  for (const isOn of [true, false]) {
    await keep.click();
    await eventually(async () => (await keep.isChecked()) === isOn, 'the switch follows');
    assert.equal(existsSync(join(node.data, 'states', 'kept')), isOn);
  }
});
