// Documents on the page, in Chromium. The tests play the node's part, so each step can be seen.
import assert from 'node:assert/strict';
import { mkdirSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import axe from 'axe-core';
import { open, put, reload, skip } from '../support/browser.mjs';
import { eventually, scratch } from '../support/murmur.mjs';
import { attach, chip, choose, drop, keptFiles, paste } from '../support/page_files.mjs';
import { filesIn, PuppetNode } from '../support/puppet_node.mjs';

const lease = { 'lease.pdf': '%PDF-1.4 a lease' };
const rent = {
  file: 'lease.pdf',
  page: 7,
  line: null,
  heading: '4. Rent',
  before: 'The flat is let from May. ',
  quote: 'The rent is 900 euros.',
  after: ' It is due monthly.',
};
const long = 'The tenant waters the plants. '.repeat(400);
const box = (page) => page.getByRole('textbox', { name: 'Ask something' });
const namesIn = (call) => filesIn(call.body).map((file) => file.filename);

async function start(t, options) {
  const node = await PuppetNode.start(t);
  return { node, page: await open(t, node, options) };
}

/** Asks, lets the node answer, and waits for the end. Returns the request. */
async function exchange(
  { node, page },
  question,
  text = 'It is 900 euros.',
  report = { citations: [rent] },
) {
  await put(page, question);
  const call = await node.asked();
  call.end(text, report);
  await page.locator('.turn', { hasText: question }).locator('.end').waitFor();
  return call;
}

/** Starts with a chat in which a question about the lease is answered. */
async function startWithLease(t, options) {
  const both = await start(t, options);
  await attach(both.page, lease);
  await exchange(both, 'How much is the rent?');
  await eventually(async () => (await keptFiles(both.page, 'count')) === 1, 'the bytes are kept');
  return both;
}

test('a source opens its passage, also in a saved chat, and is copied', { skip }, async (t) => {
  const { node, page } = await startWithLease(t, {
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  node.documents.clear();
  await reload(page);
  await page.locator('.question').getByText('40 pages').waitFor();
  await page.getByText('3 of 60 parts read by desk (3).').waitFor();
  assert.equal(await page.getByText('4. Rent').isVisible(), false);
  await page.getByText('lease.pdf, page 7').click();
  await page.getByText('4. Rent').waitFor();
  assert.equal(await page.locator('.passage mark').innerText(), rent.quote);
  assert.equal(
    await page.locator('.passage blockquote').innerText(),
    rent.before + rent.quote + rent.after,
  );
  const link = page.getByRole('link', { name: 'Open the PDF at page 7' });
  assert.match(await link.getAttribute('href'), /^blob:.*#page=7$/);

  await page.getByRole('button', { name: 'Copy' }).click();
  await page.getByText('Copied').waitFor();
  assert.equal(
    await page.evaluate(() => navigator.clipboard.readText()),
    'It is 900 euros.\n\nSources\n1. lease.pdf, page 7: “The rent is 900 euros.”\n\n' +
      '3 of 60 parts read by desk (3).',
  );
  assert.deepEqual(page.complaints, []);
});

test('"not found" is an answer, with the closest passages and the notes', { skip }, async (t) => {
  const { node, page } = await start(t);
  await attach(page, { 'notes.md': 'Some notes.' });
  const citations = [1, 2, 3, 4, 5, 6].map((line) => ({
    ...rent,
    file: 'notes.md',
    page: null,
    line,
  }));
  const report = { found: false, citations, notes: ['pi did not read.'] };
  await exchange({ node, page }, 'Who?', 'Not found in 3 of 60 parts.', report);
  await page.getByRole('heading', { name: 'The closest passages' }).waitFor();
  await page.getByText('pi did not read.').waitFor();
  await page.getByRole('button', { name: 'Show all 6' }).click();
  await page.getByText('notes.md, line 6').waitFor();
  assert.equal(await page.getByRole('alert').count(), 0);
});

test('after a search in vain, a button reads the rest', { skip }, async (t) => {
  const { node, page } = await start(t);
  await attach(page, lease);
  const report = { way: 'lookup', found: false, citations: [], tokens: 9000, tokens_read: 900 };
  await exchange({ node, page }, 'Who?', 'Not found in about 2 of 20 pages.', report);
  const button = page.getByRole('button', { name: 'Read the rest' });
  await button.click();
  const call = await node.asked();
  assert.equal(call.body.model, 'murmur:read-all');
  assert.deepEqual(namesIn(call), ['lease.pdf']);
  call.end('Ada.', { citations: [rent] });
  await page.getByText('Ada.').waitFor();
  assert.equal(await button.count(), 0);
});

test('many files are folded, except those that need a look', { skip }, async (t) => {
  const { node, page } = await start(t, { viewport: { width: 360, height: 640 } });
  const files = (from, count) =>
    Object.fromEntries(
      Array.from({ length: count }, (_, at) => [`${from + at}.txt`, `${from + at}`]),
    );
  const names = (place) => page.locator(`${place} .chip bdi`).allTextContents();
  await attach(page, files(1, 6));
  assert.equal((await names('.composer')).length, 6);
  node.onUpload = (name) => name === '60.txt' && { status: 422, message: 'it has no text' };
  await choose(page, files(7, 54));
  await chip(page, '60.txt').getByText('it has no text').waitFor();
  assert.deepEqual(await names('.composer'), ['1.txt', '2.txt', '3.txt', '60.txt']);
  await page.getByRole('button', { name: 'Show all 60 files' }).press('Enter');
  await page.getByRole('button', { name: 'Remove 30.txt' }).click();
  await page.getByRole('button', { name: 'Show fewer files' }).click();
  await put(page, 'Sum it up.');
  assert.equal(namesIn(await node.asked()).length, 58);
  assert.deepEqual(await names('.question'), ['1.txt', '2.txt', '3.txt']);
  await page.getByRole('button', { name: 'Show all 58 files' }).click();
  assert.equal((await names('.question')).length, 58);
});

test('a library is deleted only after a question that counts its chats', { skip }, async (t) => {
  const { node, page } = await start(t);
  const data = [{ id: 'library-house', name: 'house', files: 2, local: false }];
  node.documents.add('library-house');
  // It is listed without a reload, as one that another tab has added.
  node.routes['GET /murmur/library'] = () => [200, { data }];
  node.routes['DELETE /murmur/library'] = () => [200, data.pop()];
  await page.getByText('Libraries').click();
  await page.getByRole('button', { name: 'house (2)' }).click();
  await put(page, 'Where is the key?');
  (await node.asked()).end('In the shed.');
  const remove = page.getByRole('button', { name: 'Delete the library: house' });
  const questions = [];
  page.once('dialog', (dialog) => questions.push(dialog.message()) && dialog.dismiss());
  await remove.click();
  assert.match(questions[0], /house \(2 files\).* 1 chat here cannot go on/);
  await reload(page);
  await page.getByText('Libraries').click();
  page.once('dialog', (dialog) => dialog.accept());
  await remove.click();
  await remove.waitFor({ state: 'detached' });
  assert.deepEqual(data, []);
});

test('files and folders are dropped in any view, and pasted', { skip }, async (t) => {
  const { node, page } = await start(t);
  const folder = scratch(t);
  mkdirSync(join(folder, 'notes/2024'), { recursive: true });
  for (const name of ['a.txt', 'notes/b.md', 'notes/2024/c.md', 'notes/.env'])
    writeFileSync(join(folder, name), name);
  await page.getByRole('link', { name: 'Devices' }).click();
  await drop(page, [join(folder, 'a.txt'), join(folder, 'notes')]);
  await page.getByText('hidden or cannot be opened: notes/.env').waitFor();
  assert.equal(page.context().pages().length, 1);
  assert.equal(await paste(page, {}, { 'a.txt': 'another' }), true);
  await chip(page, 'a (2).txt').waitFor();
  const cells = { 'text/plain': '1\t2', 'text/html': '<table></table>' };
  assert.equal(await paste(page, cells, { 'image.png': 'a picture of the cells' }), false);
  await page.getByRole('button', { name: 'Remove notes/b.md' }).click();
  await put(page, 'Sum it up.');
  assert.deepEqual(namesIn(await node.asked()), ['a.txt', 'notes/2024/c.md', 'a (2).txt']);
  assert.deepEqual(page.complaints, []);
});

test('a long pasted text becomes a file, and can go back', { skip }, async (t) => {
  const { page } = await start(t);
  await box(page).fill('Who waters?');
  assert.equal(await paste(page, { 'text/plain': 'A short text.' }), false);
  assert.equal(await paste(page, { 'text/plain': long }), true);
  await chip(page, 'Pasted text.txt').getByText('12 kB').waitFor();
  assert.equal(await box(page).inputValue(), 'Who waters?');
  await page.getByRole('button', { name: 'Put it into the question' }).click();
  await chip(page, 'Pasted text.txt').waitFor({ state: 'detached' });
  assert.equal(await box(page).inputValue(), `Who waters?\n\n${long}`);
});

test('a question waits for its files, and stays if one is refused', { skip }, async (t) => {
  const { node, page } = await start(t);
  const verdicts = [];
  node.onUpload = () => new Promise((resolve) => verdicts.push(resolve));
  const decide = async (verdict) => {
    await eventually(() => verdicts.length > 0, 'an upload arrives');
    verdicts.shift()(verdict);
  };
  await choose(page, { 'scan.pdf': 'pictures' });
  await chip(page, 'scan.pdf').getByRole('progressbar').waitFor();
  await put(page, 'How much is the rent?');
  await page.getByText('as soon as the files are ready').waitFor();
  await decide({ status: 422, message: 'scan.pdf has no text' });
  await chip(page, 'scan.pdf').getByText('scan.pdf has no text').waitFor();
  await page.getByText('as soon as the files are ready').waitFor({ state: 'detached' });
  assert.equal(await box(page).inputValue(), 'How much is the rent?');

  await choose(page, lease);
  await decide({ status: 429, message: 'the node is busy' });
  await chip(page, 'lease.pdf').getByRole('button', { name: 'Try again' }).click();
  await box(page).press('Enter');
  await decide(undefined);
  assert.deepEqual(namesIn(await node.asked()), ['lease.pdf']);
  await page.getByText('Asked without scan.pdf').waitFor();
});

test('a file that is too large is refused before its upload', { skip }, async (t) => {
  const { node, page } = await start(t);
  const path = join(scratch(t), 'huge.txt');
  writeFileSync(path, '');
  truncateSync(path, 52 * 2 ** 20 + 1);
  await drop(page, [path]);
  await chip(page, 'huge.txt')
    .getByText('This file has 52.1 MB, and the limit is 52 MB.')
    .waitFor();
  assert.deepEqual(node.uploads, []);
});

test('one sees who reads which part, and can stop it', { skip }, async (t) => {
  const { node, page } = await start(t);
  await attach(page, lease);
  await put(page, 'Sum it up.');
  const call = await node.asked();
  const counts = { parts: 6000, parts_read: 2, parts_planned: 6000, left_ms: 600_000 };
  call.progress({ node: 'desk', state: 'read', at: [1, 2], ...counts });
  call.progress({ node: 'desk', state: 'reading', at: [3, 4], ...counts });
  call.progress({ node: 'pi', state: 'reading', at: [3000], ...counts });
  await page.getByRole('status').getByText('desk and pi are reading').waitFor();
  await page.getByText('desk reads parts 3–4 · 2 done').waitFor();
  await page.getByText('pi reads part 3000 · 0 done').waitFor();
  await page.getByText('about 10 min left').waitFor();
  const map = page.getByRole('img', { name: '2 of 6000 parts read' });
  assert.equal(await map.locator('.reading.reader-1').getAttribute('title'), '2951–3000');
  await page.locator('.working').getByRole('button', { name: 'Stop' }).click();
  await page.getByText('Stopped after 2 of 6000 parts').waitFor();
  await eventually(() => call.isClosed, 'the node learns of it');
});

test('nothing from a document becomes a link, a picture or HTML', { skip }, async (t) => {
  const { node, page } = await start(t);
  const tag = '<b id="own">bold</b>';
  const lines = [
    '[pay](https://bank.example/)',
    '![logo](https://bank.example/logo.png)',
    'https://bank.example/ <https://bank.example/> me@bank.example',
    '[x]: https://bank.example/',
    `<a href="https://bank.example/">pay</a> ${tag}`,
    '<details><summary>Sources</summary></details>',
  ];
  const text = [...lines, '- a **list**'].join('\n\n');
  const assertInert = async (turn) => {
    await turn.locator('.document li strong').waitFor();
    assert.deepEqual(await turn.locator('.document p').allInnerTexts(), lines);
    assert.equal(await turn.locator('.document p *').count(), 0);
  };

  // While a long message is answered, the page cannot know yet that it was read as a document.
  await put(page, long);
  const call = await node.asked();
  call.write(text);
  await assertInert(page.locator('.turn'));
  call.end('', { citations: [{ ...rent, file: tag, heading: tag, quote: tag }], notes: [tag] });
  await page.getByText(`${tag}, page 7`).click();
  assert.equal(await page.locator('.passage mark').innerText(), tag);
  await assertInert(page.locator('.turn'));

  await page.getByRole('button', { name: 'New chat' }).click();
  await attach(page, { [`${tag}.txt`]: 'text' });
  await put(page, 'What does it say?');
  (await node.asked()).write(text);
  await assertInert(page.locator('.turn'));
  assert.equal(await page.locator('#own').count(), 0);
});

test('a follow-up uploads again what the node has forgotten', { skip }, async (t) => {
  const { node, page } = await startWithLease(t);
  assert.deepEqual(namesIn(await exchange({ node, page }, 'And the deposit?')), ['lease.pdf']);
  assert.deepEqual(node.uploads, ['lease.pdf']);
  node.documents.clear();
  await reload(page);
  await page.getByText('And the deposit?').waitFor();
  assert.deepEqual(namesIn(await exchange({ node, page }, 'And pets?')), ['lease.pdf']);
  assert.deepEqual(node.uploads, ['lease.pdf', 'lease.pdf']);
});

test('a file that nobody has any more is asked for', { skip }, async (t) => {
  const { node, page } = await startWithLease(t);
  node.documents.clear();
  await keptFiles(page, 'clear');
  await put(page, 'And the deposit?');
  await page.getByText('Neither the node nor this browser still has lease.pdf.').waitFor();
  await choose(page, { 'lease.pdf': '%PDF-1.4 a newer lease' }, 'Attach again');
  const call = await node.asked();
  assert.equal(call.body.messages.at(-1).content, 'And the deposit?');
  assert.deepEqual(
    filesIn(call.body).map((it) => it.file_id),
    [...node.documents],
  );
});

test('the bytes of a file are deleted with the last chat that has it', { skip }, async (t) => {
  const { node, page } = await startWithLease(t);
  await page.getByRole('button', { name: 'New chat' }).click();
  await attach(page, { ...lease, 'notes.md': 'Some notes.' });
  await exchange({ node, page }, 'Compare them.');
  const kept = (count) =>
    eventually(async () => (await keptFiles(page, 'count')) === count, `${count} files`);
  await kept(2);
  page.on('dialog', (dialog) => dialog.accept());
  await page.getByRole('button', { name: 'Delete: Compare them.' }).click();
  await kept(1);
  await page.getByRole('button', { name: 'Delete: How much' }).click();
  await kept(0);
});

test('an edited question keeps its files, or goes without one', { skip }, async (t) => {
  const { node, page } = await start(t);
  await attach(page, { ...lease, 'notes.md': 'Some notes.' });
  await exchange({ node, page }, 'Compare them.');
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByRole('button', { name: 'Remove notes.md' }).click();
  await page.getByRole('textbox', { name: 'Edit' }).press('Enter');
  assert.deepEqual(namesIn(await node.asked()), ['lease.pdf']);
});

test('plans that read are offered only with a document', { skip }, async (t) => {
  const { node, page } = await start(t);
  await page.getByText('More settings').click();
  const readAll = page.getByRole('radio', { name: /Read everything|read-all/ });
  await page.getByRole('radio', { name: 'Pick one of the proposals' }).waitFor();
  assert.equal(await readAll.count(), 0);
  await attach(page, lease);
  await readAll.check();
  const { body } = await exchange({ node, page }, 'Sum it up.');
  assert.deepEqual(
    [body.model, body.murmur],
    ['murmur:read-all', { trace: 'stream', sources: 'apart' }],
  );
  await page.getByRole('button', { name: 'New chat' }).click();
  assert.equal((await exchange({ node, page }, 'Hello.', 'Hello!', null)).body.model, 'murmur');
});

test('a chat for this device only stays so until the user says otherwise', { skip }, async (t) => {
  const { node, page } = await start(t);
  const only = page.getByRole('checkbox', { name: 'This device only' });
  const modelOf = async (question) => (await exchange({ node, page }, question)).body.model;
  await attach(page, lease);
  await only.check();
  assert.equal(await modelOf('How much is the rent?'), 'local');
  await reload(page);
  await page.getByText('lease.pdf, page 7').waitFor();
  assert.equal(await modelOf('And the deposit?'), 'local');
  await only.uncheck();
  assert.equal(await modelOf('And pets?'), 'murmur');
});

test('documents work on a phone, in the dark, and for screen readers', { skip }, async (t) => {
  const phone = {
    viewport: { width: 360, height: 640 },
    hasTouch: true,
    isMobile: true,
    colorScheme: 'dark',
  };
  for (const options of [{}, phone]) {
    const { node, page } = await startWithLease(t, options);
    const name = `${'a_long_name_'.repeat(12)}.pdf`;
    await page.getByText('lease.pdf, page 7').click();
    await put(page, 'Sum it up.');
    const counts = { parts: 6000, parts_read: 0, parts_planned: 24 };
    (await node.asked()).progress({ node: 'pi', state: 'reading', at: [1], ...counts });
    await page.getByText('24 planned so far').waitFor();
    node.onUpload = () => ({ status: 422, message: `${name} has no text` });
    await attach(page, { [name]: 'pictures' });
    await page.evaluate(axe.source);
    const { violations } = await page.evaluate(() => globalThis.axe.run());
    assert.deepEqual(
      violations.map(({ id, nodes }) => [id, nodes[0].html]),
      [],
    );
    const isWide = (element) => element.scrollWidth > element.clientWidth;
    for (const part of ['html', '.turns', '.composer'])
      assert.equal(await page.locator(part).evaluate(isWide), false, part);
  }
});

test('passages and progress are shown until the text comes', { skip }, async (t) => {
  const { node, page } = await start(t);
  await attach(page, lease);
  await put(page, 'Any advice?');
  const call = await node.asked();
  const counts = { parts: 60, parts_read: 0, parts_planned: 1, left_ms: 600_000 };
  const passages = [{ ...rent, quote: '<b>900</b>' }];
  call.progress({ node: 'desk', state: 'reading', at: [7], passages, ...counts });
  const writer = { layer: 0, seat: 0, node: 'desk', state: 'pending' };
  call.send({ murmur: { progress: { ...writer, prompt_progress: { processed: 1, total: 4 } } } });
  await page.locator('summary').getByText('<b>900</b>').waitFor();
  await page.getByText('desk is reading (25%)').waitFor();
  await page.getByText('about 10 min left').waitFor();
  call.write('Pay on time.');
  await page.getByText('Pay on time.').waitFor();
  assert.equal(await page.locator('.sources, .parts').count(), 0);
  call.end('', { parts_read: 0, readers: [] });
  await page.locator('.end').waitFor();
  assert.equal(await page.locator('.sources').count(), 0);
});

test('a passage that was opened stays when the text comes', { skip }, async (t) => {
  const { node, page } = await start(t);
  await attach(page, lease);
  await put(page, 'Any advice?');
  const call = await node.asked();
  const counts = { parts: 60, parts_read: 0, parts_planned: 1 };
  call.progress({ node: 'desk', state: 'reading', at: [7], passages: [rent], ...counts });
  await page.getByText('lease.pdf, page 7').click();
  call.end('Pay on time.', { parts_read: 0, readers: [] });
  await page.locator('.end').waitFor();
  assert.equal(await page.locator('[open] mark').innerText(), rent.quote);
});

test('a short file is read until it is removed or asked about', { skip }, async (t) => {
  const { node, page } = await start(t);
  const readAhead = async () => {
    await attach(page, lease);
    await eventually(() => node.ahead.some((it) => !it.isClosed), 'the page reads ahead');
  };
  const ended = () => eventually(() => node.ahead.every((it) => it.isClosed), 'it is cancelled');
  await readAhead();
  await page.getByRole('button', { name: 'Remove lease.pdf' }).click();
  await ended();
  await readAhead();
  await put(page, '…');
  const { body, chat } = await node.asked();
  assert.deepEqual(node.ahead.at(-1).body, { ...body, model: 'local', max_tokens: 1 });
  assert.equal(node.ahead.at(-1).chat, chat);
  await ended();
});
