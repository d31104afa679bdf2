// What leaves the asked device, and what stays on it. The page is on desk, and attic has the better
// model, so every question that may leave goes there.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, put, reload, skip } from '../support/browser.mjs';
import { folderOf, question, shed } from '../support/document_nodes.mjs';
import { ask, eventually, memberNode, scratch, script } from '../support/murmur.mjs';
import { onLoopback } from '../support/opening.mjs';
import { attach, chip, choose } from '../support/page_files.mjs';
import { pdfOf } from '../support/pdf.mjs';

const rules = [
  { when: 'Reply Yes or No.', answer: 'Yes', odds: { Yes: 0.99, No: 0.01 } },
  { answer: shed },
];
const textOf = (name) => ({ [name]: `These are the notes in ${name}.\n\n${shed}\n` });
const only = (page) => page.getByRole('checkbox', { name: 'This device only' });
const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
const chips = (page) => page.locator('.composer .chip bdi').allTextContents();

/** Returns how many tokens a node's model has read. */
async function tokensRead(node) {
  const metrics = await (await fetch(`${node.url}/metrics`)).text();
  return Number(metrics.match(/^murmur_tokens_total\{.*kind="prompt".*\} (\S+)/m)[1]);
}

/** Collects the ids of the page's uploads in `page.ids`, by name. */
function noteUploads(page) {
  page.ids = {};
  page.on('response', async (response) => {
    if (!/\/murmur\/documents\?name=/.test(response.url())) return;
    const { name, id } = await response.json().catch(() => ({}));
    page.ids[name] = id;
  });
  return page;
}

/** `env` has further variables for each node, as NAME=VALUE. */
async function start(t, env = {}) {
  const member = (name, verb, model) => {
    const flags = [...onLoopback, '--script', script(t, model, rules)];
    return memberNode(t, name, verb, flags, { under: ['env', ...(env[name] ?? [])] });
  };
  const desk = await member('desk', ['up'], 'small-1b');
  const attic = await member('attic', ['join', desk.token], 'big-8b');
  const isAnsweredByAttic = async () => {
    await desk.client.chat.completions.create(ask('Tell a story.'));
    return (await tokensRead(attic)) > 0;
  };
  await eventually(isAnsweredByAttic, 'attic answers for desk');
  const page = noteUploads(await open(t, desk));
  const has = async (name) => {
    await eventually(() => page.ids[name], `${name} has an id`);
    const parts = [{ type: 'file', file: { file_id: page.ids[name] } }];
    const asking = desk.client.chat.completions.create(ask(parts, { model: 'local' }));
    return asking.then(Boolean, (error) => (assert.equal(error.status, 404), false));
  };
  const loses = (name) => eventually(async () => !(await has(name)), `desk deletes ${name}`);
  /** Does something, and waits until either model has read because of it. */
  const readingAhead = async (action) => {
    const read = async () => (await tokensRead(desk)) + (await tokensRead(attic));
    const before = await read();
    await action();
    await eventually(async () => (await read()) > before, 'a model reads ahead');
  };
  return { desk, attic, page, has, loses, readingAhead };
}

async function exchange(page, text) {
  await put(page, text);
  await page.locator('.turn', { hasText: text }).locator('.end').waitFor();
}

test('an unsent file stays on the asked device, and in its chat', { skip }, async (t) => {
  const { attic, page, readingAhead } = await start(t);
  await attach(page, textOf('public.txt'));
  await exchange(page, question);
  const before = await tokensRead(attic);

  await press(page, 'New chat');
  await readingAhead(() => attach(page, textOf('secret.txt')));
  await only(page).check();
  await page.locator('.line textarea').fill('Only for desk.');
  await press(page, question);
  await page.locator('.turn').waitFor();
  assert.deepEqual(await chips(page), []);
  assert.equal(await only(page).isChecked(), false);
  assert.equal(await page.locator('.line textarea').inputValue(), '');

  await readingAhead(() => attach(page, textOf('second.txt')));
  assert.equal(await tokensRead(attic), before);

  await readingAhead(() => press(page, 'New chat'));
  assert.deepEqual(await chips(page), ['secret.txt']);
  assert.equal(await only(page).isChecked(), true);
  await press(page, 'Send');
  await page.locator('.turn', { hasText: 'Only for desk.' }).locator('.end').waitFor();
  assert.equal(await tokensRead(attic), before);

  await press(page, question);
  await chip(page, 'second.txt').waitFor();
  await exchange(page, 'And what do both say?');
  assert.ok((await tokensRead(attic)) > before, 'Send lets attic read');
  assert.deepEqual(page.complaints, []);
});

test('no other device gets a scan before it is sent', { skip }, async (t) => {
  // Only attic has a tesseract, which notes that it was started.
  const [poppler, own] = [scratch(t), scratch(t)];
  for (const name of ['pdftotext', 'pdftoppm', 'pdfimages', 'pdfinfo']) {
    const path = execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' });
    symlinkSync(path.trim(), join(poppler, name));
  }
  const mark = join(own, 'used');
  writeFileSync(join(own, 'tesseract'), `#!/bin/sh\n: >'${mark}'\nexit 1\n`, { mode: 0o755 });
  const { page } = await start(t, { desk: [`PATH=${poppler}`], attic: [`PATH=${own}`] });
  await attach(page, textOf('public.txt'));
  await exchange(page, question);

  let hasReadAhead = false;
  const readWhole = async (route) => {
    await route.fulfill({ response: await route.fetch({ timeout: 0 }) });
    hasReadAhead = true;
  };
  await page.route('**/v1/chat/completions', readWhole, { times: 1 });
  const picture = execFileSync('pdftoppm', ['-jpeg', '-r', '72', '-'], { input: pdfOf([[shed]]) });
  await attach(page, { 'scan.pdf': pdfOf([picture]) });
  await eventually(() => hasReadAhead, 'the scan was read ahead');
  await attach(page, { 'photo.jpg': picture });
  assert.equal(existsSync(mark), false);
  await put(page, 'And now?');
  await eventually(() => existsSync(mark), 'attic gets a page');
});

test('the node deletes a removed file, unless a chat still has it', { skip }, async (t) => {
  const { page, has, loses } = await start(t);
  await attach(page, textOf('sent.txt'));
  await exchange(page, question);
  await attach(page, textOf('unsent.txt'));
  const tab = await page.context().newPage();
  await tab.goto(page.url());
  await attach(tab, textOf('in_tab.txt'));

  await press(page, 'New chat');
  const names = ['sent.txt', 'unsent.txt', 'in_tab.txt', 'removed.txt'];
  for (const name of names) await attach(page, textOf(name));
  for (const name of names) await press(page, `Remove ${name}`);
  await loses('removed.txt');
  for (const name of names.slice(0, -1)) assert.ok(await has(name), name);

  await tab.goto('about:blank');
  await loses('in_tab.txt');
  page.on('dialog', (dialog) => dialog.accept());
  await press(page, `Delete: ${question}`);
  await loses('sent.txt');
  await loses('unsent.txt');
});

test('the node deletes a file that was removed before its id had come', { skip }, async (t) => {
  const { page, has, loses } = await start(t);
  const isUpload = (url) => url.searchParams.get('name') === 'late.txt';
  let answer;
  await page.route(isUpload, async (route) => {
    const response = await route.fetch({ postData: textOf('late.txt')['late.txt'] });
    page.ids['late.txt'] = (await response.json()).id;
    answer = () => route.fulfill({ response });
  });
  await choose(page, textOf('late.txt'));
  assert.ok(await has('late.txt'));
  await press(page, 'Remove late.txt');
  await attach(page, textOf('next.txt')); // it does not wait for the other one
  await answer();
  await loses('late.txt');
  assert.ok(await has('next.txt'));
});

test('what is deleted offline leaves the node when the browser is back', { skip }, async (t) => {
  const { desk, page, has, loses } = await start(t);
  for (const name of ['first', 'second', 'kept']) {
    await press(page, 'New chat');
    await attach(page, { ...textOf(`${name}.txt`), ...textOf('common.txt') });
    await exchange(page, `What is in the ${name} notes?`);
  }
  page.on('dialog', (dialog) => dialog.accept());
  const deleteOffline = async (name) => {
    await page.context().setOffline(true);
    const failed = page.waitForEvent('requestfailed', (it) => it.method() === 'DELETE');
    await press(page, `Delete: What is in the ${name} notes?`);
    await failed;
    assert.ok(await has(`${name}.txt`));
  };
  await deleteOffline('first');
  await page.context().setOffline(false);
  await loses('first.txt');

  await deleteOffline('second');
  await page.close();
  await page.context().setOffline(false);
  assert.ok(await has('second.txt'));
  await (await page.context().newPage()).goto(desk.url);
  await loses('second.txt');
  assert.ok((await has('kept.txt')) && (await has('common.txt')));
});

test('the user chooses whether a library is private, and sees it', { skip }, async (t) => {
  const { attic, page } = await start(t);
  page.on('dialog', (dialog) => dialog.accept());
  const row = (name) => page.locator('.libraries li', { hasText: `${name} (1)` });
  const folders = {};
  const keep = async (name, isPrivate) => {
    folders[name] ??= folderOf(t, name, textOf(`${name}.txt`));
    await page.getByLabel('Keep the next folder private').setChecked(isPrivate);
    await page.locator('.libraries input[type=file]').setInputFiles(folders[name]);
    await row(name)
      .getByText(isPrivate ? 'Private: no other' : 'other devices may read')
      .waitFor();
  };
  const reachesAttic = async (name) => {
    const before = await tokensRead(attic);
    await press(page, 'New chat');
    await press(page, `${name} (1)`);
    await exchange(page, question);
    const extent = await page.locator('.question .chip small').textContent();
    const hasReached = (await tokensRead(attic)) > before;
    assert.equal(extent, hasReached ? 'library' : 'private library');
    return hasReached;
  };
  await page.getByText('Libraries').click();
  await keep('diary', true);
  // The chat that is shown has no say.
  await attach(page, textOf('secret.txt'));
  await only(page).check();
  await exchange(page, question);
  for (const name of ['recipes', 'letters']) await keep(name, false);

  await reload(page);
  await page.getByText('Libraries').click();
  assert.equal(await reachesAttic('diary'), false);
  assert.equal(await reachesAttic('recipes'), true);
  await row('recipes').getByRole('button', { name: 'Make private' }).click();
  await row('recipes').getByText('Private: no other').waitFor();
  assert.equal(await reachesAttic('recipes'), false);
  await keep('letters', true); // none of its files has changed
  assert.equal(await reachesAttic('letters'), false);
  assert.deepEqual(page.complaints, []);
});
