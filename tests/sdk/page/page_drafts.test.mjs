// What the user has given or chosen stays, and the chat shows what matters. A puppet is the node.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, put, reload, skip } from '../support/browser.mjs';
import { eventually, scratch } from '../support/murmur.mjs';
import { attach, chip, choose, drop, keptFiles } from '../support/page_files.mjs';
import { desk, exchange, household, member, phone } from '../support/page_household.mjs';
import { exported, importFile, press, storedTurns } from '../support/page_tabs.mjs';
import { filesIn } from '../support/puppet_node.mjs';

const box = (page) => page.locator('.line textarea');
const namesIn = (call) => filesIn(call.body).map((it) => it.filename);
const fileOf = (chats) =>
  Buffer.from(JSON.stringify({ format: 'murmur-chats', version: 1, chats }));

test('an unsent question outlasts a reload, with its files and privacy', { skip }, async (t) => {
  const { node, page } = await household(t, [desk(), member('laptop')]);
  await attach(page, { 'notes.txt': 'Some notes.' });
  await eventually(async () => (await keptFiles(page, 'count')) === 1, 'the bytes are kept');
  node.onUpload = (name) => name === 'slow.txt' && new Promise(() => {});
  await choose(page, { 'slow.txt': 'Never there.' });
  await chip(page, 'slow.txt').waitFor();
  await page.getByRole('checkbox', { name: 'This device only' }).check();
  await box(page).fill('Half a quest');
  await reload(page);
  await page.getByText('No longer attached: slow.txt.').waitFor();
  assert.equal(await box(page).inputValue(), 'Half a quest');
  await press(page, 'Send');
  const call = await node.asked();
  assert.deepEqual([call.body.model, namesIn(call)], ['local', ['notes.txt']]);
  call.finish('Yes.', {});
  await page.locator('.end').waitFor();
  await reload(page);
  assert.equal(await box(page).inputValue(), '');
  assert.equal(await page.locator('.composer .chip').count(), 0);
});

test('the chosen model outlasts a reload, and its answer names it', { skip }, async (t) => {
  const home = await household(t, [desk()]);
  const { node, page } = home;
  const data = ['elm', 'oak'].map((id) => ({ id, murmur: { capabilities: ['completion'] } }));
  node.routes['GET /v1/models'] = () => [200, { data }];
  await exchange(home, 'Anybody?', 'Yes.');
  await page.getByText('More settings').click();
  await page.getByRole('combobox', { name: /^Model/ }).selectOption('oak');
  await reload(page);
  assert.equal((await exchange(home, 'Oak?', 'Yes.')).model, 'oak');
  await page.getByText(/^desk wrote this, with oak, [\d.]+ s$/).waitFor();
  await page.getByText(/^desk wrote this, [\d.]+ s$/).waitFor();
});

test('Enter waits for a folder that is still being listed', { skip }, async (t) => {
  const { node, page } = await household(t, [desk()]);
  const folder = join(scratch(t), 'notes');
  mkdirSync(folder);
  for (const name of ['a.txt', 'b.txt']) writeFileSync(join(folder, name), name);
  await page.evaluate(() => {
    const listed = new Promise((resolve) => (globalThis.list = resolve));
    const { getAsFile, webkitGetAsEntry } = DataTransferItem.prototype;
    DataTransferItem.prototype.webkitGetAsEntry = function slowly() {
      const entry = webkitGetAsEntry.call(this);
      const reader = entry.createReader();
      const readEntries = (...ends) => listed.then(() => reader.readEntries(...ends));
      globalThis.dropped = getAsFile.call(this).name;
      return Object.assign(entry, { createReader: () => ({ readEntries }) });
    };
  });
  await drop(page, [folder]);
  await eventually(() => page.evaluate(() => globalThis.dropped), 'the page has the folder');
  await put(page, 'Sum them up.');
  await page.getByText('as soon as the files are ready').waitFor();
  await page.evaluate(() => globalThis.list());
  assert.deepEqual(namesIn(await node.asked()), ['notes/a.txt', 'notes/b.txt']);
});

test('an import doubles nothing, and brings verdicts and documents', { skip }, async (t) => {
  const home = await household(t, [desk()]);
  const { node, page } = home;
  node.routes['POST /murmur/verdicts'] = (body) => [200, body];
  await attach(page, { 'notes.txt': 'Some notes: 筆記.' });
  const remarks = [{ id: 'kind_fact', values: {}, text: 'facts' }];
  await exchange(home, 'One?', 'Yes.', { remarks });
  await press(page, 'Wrong');
  await page.getByText('Noted.').waitFor();
  const early = await exported(page);
  await exchange(home, 'Two?', 'No.');
  await page.locator('.top select').selectOption('zh-Hant');
  const late = await exported(page);
  await page.locator('.top select').selectOption('en');
  for (const file of [early, late])
    assert.equal(await importFile(page, file), 'Chats imported: 0. Already here: 1.');

  const other = await open(t, node);
  for (const file of [early, late])
    assert.equal(await importFile(other, file), 'Chats imported: 1. Already here: 0.');
  await press(other, 'One?');
  await other.getByRole('button', { name: 'Wrong', pressed: true }).waitFor();
  assert.deepEqual(await other.locator('.bubble p').allTextContents(), ['One?', 'Two?']);
  const documents = [...node.documents];
  node.documents.clear();
  await put(other, 'Three?');
  await node.asked();
  assert.deepEqual([...node.documents], documents);
});

test('chats without ids are told apart by their turns', { skip }, async (t) => {
  const { page } = await household(t, [desk()]);
  const [a, b, c] = ['A', 'B', 'C'].map((question) => ({ question, answer: 'Yes.', seconds: 1.5 }));
  await importFile(page, fileOf([{ turns: [a, b] }]));
  const more = [[a, b, c], [a, c], [{ ...a, seconds: 2 }]].map((turns) => ({ turns }));
  await importFile(page, fileOf(more));
  assert.equal(await importFile(page, fileOf(more)), 'Chats imported: 0. Already here: 3.');
  const chats = {};
  for (const { chat, question } of await storedTurns(page))
    chats[chat] = [...(chats[chat] ?? []), question].sort();
  assert.deepEqual(Object.values(chats).map(String).sort(), ['A', 'A,B,C', 'A,C']);
});

test('a follow-up is written in view, until one scrolls away', { skip }, async (t) => {
  const home = await household(t, [desk()], { viewport: phone.viewport });
  const { node, page } = home;
  const lines = (word) => `${word}\n\n`.repeat(30);
  const turns = page.locator('.turns');
  const below = () => turns.evaluate((it) => it.scrollHeight - it.scrollTop - it.clientHeight);
  await exchange(home, 'One?', lines('first'));
  await put(page, 'Two?');
  const call = await node.asked();
  const write = async (word) => {
    call.write(lines(word));
    await page.getByText(word).nth(29).waitFor();
  };
  await write('second');
  await eventually(async () => (await below()) < 4, 'the end is in view');
  await turns.evaluate((it) => {
    it.scrollTop = 100;
    return new Promise((resolve) => it.addEventListener('scroll', () => resolve()));
  });
  await write('third');
  call.finish('', {});
  await page.locator('.end').nth(1).waitFor();
  assert.equal(await turns.evaluate((it) => it.scrollTop), 100);
});

test('at 360 pixels, the chats are a list that folds', { skip }, async (t) => {
  const { page } = await household(t, [desk()], phone);
  await press(page, 'Chats (0)');
  const chat = (_, changed) => ({ changed, turns: [{ question: `Chat ${changed}`, answer: '.' }] });
  await importFile(page, fileOf(Array.from({ length: 36 }, chat)));
  const places = await page
    .locator('.chats .title')
    .evaluateAll((all) => all.map((it) => it.getBoundingClientRect().x));
  assert.deepEqual([places.length, new Set(places).size], [36, 1]);
  assert.ok(await page.locator('.chats').evaluate((it) => it.scrollWidth <= it.clientWidth));
  const isSeen = (name) =>
    page.getByRole('button', { name, exact: true }).evaluate((it) => {
      const { x, y, width, height } = it.getBoundingClientRect();
      return document.elementFromPoint(x + width / 2, y + height / 2) === it;
    });
  const tools = page.getByText('Move or keep chats');
  await tools.click();
  await tools.click();
  await eventually(() => isSeen('Import chats'), 'the unfolded part is in view');
  assert.ok(await isSeen('Chats (36)'), 'the button that folds the list stays in view');
  const corners = (all) => all.map((it) => getComputedStyle(it).borderRadius);
  const controls = page.locator('.chats :is([type=search], .unfold)');
  assert.equal(new Set(await controls.evaluateAll(corners)).size, 1);
  await press(page, 'Chat 0');
  await page.locator('.bubble').getByText('Chat 0').waitFor();
  assert.ok((await page.locator('.chats').boundingBox()).height < 64);
});

test('a chat that is opened on a phone calls up no keyboard', { skip }, async (t) => {
  for (const options of [phone, {}]) {
    const home = await household(t, [desk()], options);
    const { page } = home;
    const hasFocus = () => box(page).evaluate((it) => it === document.activeElement);
    await exchange(home, 'Old?', 'Yes.');
    await press(page, 'New chat');
    await page.locator('.welcome').waitFor();
    assert.ok(await hasFocus());
    if (options === phone) await press(page, 'Chats (1)');
    await press(page, 'Old?');
    await page.locator('.bubble').waitFor();
    assert.equal(await hasFocus(), options !== phone);
  }
});
