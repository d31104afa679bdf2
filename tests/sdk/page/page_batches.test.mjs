// The view Batches: its preview of files, batches that a puppet node plays, and real ones.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import axe from 'axe-core';
import { clientOf, requestLine, startBatch } from '../support/batch_api.mjs';
import { open, skip } from '../support/browser.mjs';
import { ask, freePort, scratch, script, startNodeAt } from '../support/murmur.mjs';
import { choose, drop } from '../support/page_files.mjs';
import { four, household, phone, refusal, show } from '../support/page_household.mjs';
import {
  batch,
  diskFull,
  everyState,
  part,
  said,
  showBatches,
  unfoldAll,
} from '../support/page_played_batches.mjs';
import { pageModule } from '../support/page_source.mjs';

const cardOf = (page, name) => page.getByRole('listitem', { name, exact: true });
const button = (within, name) => within.getByRole('button', { name, exact: true });
const promptOf = (page) => page.getByRole('textbox', { name: 'What is to be done' });
const hasFocus = (locator) => locator.and(locator.page().locator(':focus')).waitFor();

async function assertUsable(page) {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => globalThis.axe.run());
  assert.deepEqual(
    violations.map(({ id, nodes }) => [id, nodes[0].html]),
    [],
  );
  const tooWide = (all) =>
    all.filter((it) => it.scrollWidth > it.clientWidth).map((it) => it.className);
  assert.deepEqual(await page.locator('html, .top, main, .card').evaluateAll(tooWide), []);
}

test('a card says how far its batch is, and what went wrong', { skip }, async (t) => {
  const home = await household(t, four, phone);
  const { node, page } = home;
  const markup = '<img src=x onerror=alert(1)>';
  const long = markup + 'W'.repeat(90);
  const marked = batch(long, 'of_a_later_release', [0, 1, 9], {
    task: { prompt: long, format: 'csv', column: long, labels: [long, 'b'] },
    errors: [{ line: 3, param: long, message: long }],
    members: [part(long, 0, 'left_out', { model: long, reason: long })],
    trouble: long,
  });
  const batches = [...everyState, marked];
  await showBatches(home, batches);
  const expected = {
    'reviews.csv': [
      /running.*1,240 of 5,000 lines.*2 failed.*about 2 h 10 min left.*31 lines a minute/,
      /desk qwen3-8b928 lines · 75%working/,
      /laptop .*25%busy with other work, agreed on 29 of 30/,
      /pi smollm2-135m0 lines · 0%left out: it agreed with qwen3-8b on only 11 of 20/,
      /Lines with errors \(2\)Line 17, review "review" is empty.*Line 204/,
    ],
    'stuck.txt': [/waiting.*disk of \/1 is full/, /^(?!.*(time left|Download))/],
    'new.jsonl': [/reading the file/],
    'done.csv': [
      /done, with errors.*110 failed/,
      /errors \(110\).*The downloaded results have/,
      /^(?!.*(working|attic))/,
    ],
    'enough.csv': [
      /cancelled.*12 of 200 lines188 not answered.*what is doneDelete/,
      /^(?!.*errors)/,
    ],
    'book.csv': [/failed.*CSV/],
  };
  for (const [name, patterns] of Object.entries(expected))
    for (const it of patterns) assert.match(await cardOf(page, name).textContent(), it);
  node.routes[`GET /v1/batches/${batches[0].id}/results`] = refusal(503, 'busy', 'not just now');
  await button(cardOf(page, 'reviews.csv'), 'Download what is done').click();
  await cardOf(page, 'reviews.csv').getByRole('alert').getByText('not just now').waitFor();
  await choose(page, { [`${long}.csv`]: `id,${long}\n1,${long}\n` }, 'Choose a file');
  await page.getByRole('radio', { name: long, checked: true }).waitFor();
  await unfoldAll(page);
  assert.equal(await page.locator('main img').count(), 0);
  await assertUsable(page);

  batches[0] = batch('reviews.csv', 'completed', [4998, 2, 5000]);
  await page.getByRole('status').getByText('reviews.csv: done').waitFor({ state: 'attached' });
  batches.push(...Array.from({ length: 14 }, (_, at) => batch(`${at}`, 'expired', [0, 0, 1])));
  await button(page, 'Show older ones').click();
  await hasFocus(cardOf(page, '13').getByRole('heading'));
  assert.equal(await page.locator('.batch').count(), 21);
});

test('the form says what is missing, and keeps what was typed', { skip }, async (t) => {
  const home = await household(t, four);
  const { node, page } = home;
  node.routes['GET /health'] = () => [503, said('storage_trouble', diskFull)];
  await showBatches(home, []);
  await page.getByRole('alert').getByText('free some space').waitFor();
  const folder = scratch(t);
  const files = { 'a.xlsx': 'PK\x03\x04', 'b.txt': ' \n', 'c.csv': 'id,name,note\n1,Al,Came late' };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  for (const [names, words] of [
    [['a.xlsx'], 'save it as CSV'],
    [['b.txt'], 'b.txt is empty'],
    [['b.txt', 'c.csv'], 'takes one file'],
    [[''], 'is a folder'],
  ]) {
    await drop(
      page,
      names.map((it) => join(folder, it)),
    );
    await page.getByRole('alert').getByText(words).waitFor();
  }

  await button(page, 'Paste lines').press('Enter');
  const refuses = async (field, words) => {
    await button(page, 'Start').press('Enter');
    await page.getByRole('alert').getByText(words).waitFor();
    await hasFocus(page.getByRole('textbox', { name: field }));
  };
  await refuses('Your texts', 'at least one line');
  await page.keyboard.insertText('one\ntwo');
  await refuses('What is to be done', 'Say what');
  await page.keyboard.insertText('Sort {line} by {{a}}, {"b": 1} and {c}.');
  await page.getByText('no column {c}. Write {line} for the text').waitFor();
  await promptOf(page).fill('Sort it.');
  await page.getByRole('radio', { name: 'One of my labels' }).check();
  await page.getByRole('textbox', { name: 'Labels' }).fill('yes, yes');
  await refuses('Labels', 'two different labels');
  await page.getByRole('radio', { name: 'JSON For' }).check();
  await refuses('JSON schema', 'not a JSON object');
  await page.keyboard.insertText('{"type": "integer"}');
  await page.getByRole('radio', { name: 'Any model' }).check();
  await page.reload();
  assert.equal(await page.getByRole('textbox', { name: 'Your texts' }).inputValue(), 'one\ntwo');

  await drop(page, [join(folder, 'c.csv')]);
  await page.getByRole('radio', { name: 'note', checked: true }).press('ArrowLeft');
  const calls = [];
  node.routes['POST /v1/files'] = () => [200, { id: 'file-1' }];
  node.routes['POST /v1/batches'] = (body) =>
    calls.push(body.murmur) && refusal(507, '', 'no room')();
  node.routes['DELETE /v1/files/file-1'] = () => [200, calls.push('deleted')];
  await button(page, 'Start').click();
  await page.getByRole('alert').getByText('no room').waitFor();
  const task = { prompt: 'Sort it.', format: 'csv', column: 'name', schema: { type: 'integer' } };
  assert.deepEqual(calls, [{ models: 'any', task }, 'deleted']);
  await assertUsable(page);

  writeFileSync(join(folder, 'c.csv'), 'saved again');
  await button(page, 'Start').click();
  await page.getByRole('alert').getByText('c.csv was changed').waitFor();
});

async function download(card, label) {
  const arrived = card.page().waitForEvent('download');
  await button(card, label).press('Enter');
  const file = await arrived;
  return [file.suggestedFilename(), readFileSync(await file.path(), 'utf8')];
}

const key = 'correct-horse-battery';
const rules = [
  { when: 'broke', answer: '"sad"' },
  { when: 'early', answer: '"glad"' },
];

/** Returns a function that starts a node with a key, always at one port and with one folder. */
async function restartable(t) {
  const [port, data] = [await freePort(), scratch(t)];
  const keys = join(scratch(t), 'keys');
  writeFileSync(keys, key, { mode: 0o600 });
  return (lastRule) => {
    const engine = ['--script', script(t, 'small', [...rules, lastRule])];
    return startNodeAt(t, port, ['--data', data, '--api-key-file', keys, ...engine]);
  };
}

test('a real batch outlasts its node, and comes back in its format', { skip }, async (t) => {
  const start = await restartable(t);
  const first = await start({ hang: true });
  const page = await open(t, { url: `${first.url}/#key=${key}` });
  await show(page, 'batches');
  const table = 'id;review\n1;"Came early; 很好"\n2;\n3;The lid broke\n4;<b>Hm</b>\n';
  await choose(page, { '評論.csv': table }, 'Choose a file');
  await promptOf(page).fill('How does the customer feel?');
  await page.getByRole('radio', { name: 'One of my labels' }).check();
  await page.getByRole('textbox', { name: 'Labels' }).fill('glad, sad');
  await button(page, 'Start').press('Enter');
  const card = cardOf(page, '評論.csv');
  await hasFocus(card.getByRole('heading'));
  await card.getByText('3 of 4 lines').waitFor();
  await card.getByText('The first results').click();
  await card.getByRole('row', { name: 'The lid broke sad small' }).waitFor();
  assert.equal(await card.getByText('Hm').count(), 0, 'an open line is no result');
  await card.getByText('Lines with errors (1)').click();
  await card.getByText('Line 3, review').waitFor();
  const [partName, partial] = await download(card, 'Download what is done');
  assert.equal(partName, '評論-partial-results.csv');
  assert.match(partial, /broke;sad;small;\n4;<b>Hm<\/b>;;;unfinished\n$/);

  first.signal('SIGKILL');
  await page.getByText('No connection to the node').waitFor();
  await start({ answer: '"glad"' });
  await card.getByText('4 of 4 lines').waitFor({ timeout: 30_000 });
  await page.reload();
  const [name, results] = await download(card, 'Download the results');
  assert.equal(name, '評論-results.csv');
  assert.match(
    results,
    /^id;review;result;model;error\n1;"Came early; 很好";glad;small;\n2;;;;.+\n3/,
  );
  assert.match(results, /\n4;<b>Hm<\/b>;glad;small;\n$/);
  await card.getByText('The first results').click();
  await card.getByRole('row', { name: '<b>Hm</b> glad small' }).waitFor();

  await card.getByText('Settings').click();
  await button(card, 'Use them for a new batch').click();
  await hasFocus(button(page, 'Choose a file'));
  assert.equal(await page.getByRole('textbox', { name: 'Labels' }).inputValue(), 'glad\nsad');
});

test('the first results of plain lines stand beside their texts', { skip }, async (t) => {
  const home = await household(t, four, phone);
  const task = { prompt: 'Happy?', format: 'lines', encoding: 'windows-1250' };
  const played = { ...batch('a.txt', 'in_progress', [3, 0, 4], { task }), input_file_id: 'f' };
  const { page } = home;
  const input = Buffer.from('\r\n\xa3\xf3d\x9f\r\n \r\nopen\r\nmute\r\nbad', 'latin1');
  await page.route('**/v1/files/f/content', (route) => route.fulfill({ body: input }));
  const body = '\r\nyes\r\n\r\n[error: unfinished]\r\n\r\nno\r\n';
  await page.route('**/results', (route) => route.fulfill({ body }));
  await showBatches(home, [played]);
  const rows = async () => {
    await page.getByText('The first results').click();
    await page.getByRole('cell', { name: 'yes' }).waitFor();
    return page.getByRole('row').allTextContents();
  };
  assert.deepEqual(await rows(), ['TextResult', 'Łódźyes', 'mute', 'badno']);
  await assertUsable(page);

  await page.unroute('**/v1/files/f/content'); // the node has no such file
  await page.reload();
  assert.deepEqual(await rows(), ['yes', 'no']);
});

test('the preview finds the kind, the header and the text', { skip }, async (t) => {
  const { kindOf, previewOf } = await pageModule('batches/preview.ts');
  const node = await (await restartable(t))({ answer: 'ok' });
  const startOf = (bytes, whole = true) =>
    clientOf(node, key).post('/batches/preview', {
      body: { start: Buffer.from(bytes).toString('base64'), whole },
    });
  const look = async (name, bytes, whole) => {
    const start = await startOf(bytes, whole);
    const kind = kindOf(name, start.text);
    const { columns, rows, wordiest } = previewOf(start, kind);
    return [kind, wordiest, ...[columns, ...rows].map((it) => it.join('|'))];
  };
  const table = ['csv', 'Text', 'id|Text', '1|Süß, wirklich'];
  for (const bytes of [
    '\ufeffid,Text\r\n1,"Süß, wirklich"\r\n',
    'id;Text\r1;Süß, wirklich',
    'sep=|\nid|Text\n1|Süß, wirklich\n',
    'Export of May\n\nid;Text\n1;Süß, wirklich\n',
    'Export of May;\nid;Text\n\n1;Süß, wirklich\n',
    Buffer.from('id;Text\n1;Süß, wirklich\n', 'latin1'),
    Buffer.from('\ufeffid\tText\r\n1\tSüß, wirklich\r\n', 'utf16le'),
  ])
    assert.deepEqual(await look('a.CSV', bytes), table, String(bytes));
  assert.deepEqual(await look('', 'id\tText\n1\tSüß, wirklich'), table);
  assert.deepEqual(await look('a.csv', 'id,Text\n1,"Süß, wirklich"\n2,"cut o', false), table);
  const quoted = await look('a.csv', 'a,b\n5" disk,"say\n""hi"""');
  assert.deepEqual(quoted.slice(3), ['5" disk|say\n"hi"']);
  assert.deepEqual((await look('a.csv', 'Text\nYes, good')).slice(2), ['Text', 'Yes, good']);
  assert.deepEqual(await look('a.txt', 'Yes, good\n\nNo, bad'), [
    'lines',
    '',
    '',
    'Yes, good',
    'No, bad',
  ]);
  const objects = '{"n":1,"constructor":"很好 very"}\noops\n{"n":[2]}';
  assert.deepEqual((await look('', objects)).slice(2), ['n|constructor', '1|很好 very', '[2]|']);
  assert.equal((await look('a.jsonl', '{"custom_id":"a","body":{}}'))[0], 'requests');
  await assert.rejects(startOf('PK\x03\x04\n'), { status: 400 });
  assert.equal((await startOf(Buffer.from('PK is short', 'utf16le'))).text, 'PK is short');
  const russian = await startOf(Buffer.from('c4eee1f0fbe920e4e5edfc2c20e4f0f3e7fcff', 'hex'));
  assert.deepEqual([russian.guess, russian.text], ['windows-1251', 'Добрый день, друзья']);
});

test('the node reads an old encoding as the preview shows it', { skip }, async (t) => {
  const start = await restartable(t);
  const node = await start({ answer: 'ok' });
  const page = await open(t, { url: `${node.url}/#key=${key}` });
  await show(page, 'batches');
  const bytes = Buffer.from('id;tre\x9c\xe6\n1;\xa3\xf3d\x9f\n', 'latin1');
  await choose(page, { 'miasta.csv': bytes }, 'Choose a file');
  await page.getByLabel('choose another encoding').selectOption('windows-1250');
  await page.getByRole('cell', { name: 'Łódź' }).waitFor();
  await promptOf(page).fill('Where is this?');
  await button(page, 'Start').click();
  const [, results] = await download(cardOf(page, 'miasta.csv'), 'Download the results');
  assert.match(results, /id;treść;result.*\n1;Łódź;ok;/);
});

test('reused settings keep the format and the encoding, for one batch', { skip }, async (t) => {
  const home = await household(t, four);
  const { page } = home;
  const task = { prompt: 'Where?', format: 'csv', column: 'town', encoding: 'cp1250' };
  await showBatches(home, [batch('a.txt', 'completed', [1, 0, 1], { task })]);
  assert.equal(await page.locator('.batch .state').textContent(), 'done');
  await page.getByText('Settings').click();
  await button(page, 'Use them for a new batch').click();
  const file = { 'b.txt': Buffer.from('id;town\n1;\xa3\xf3d\x9f\n', 'latin1') };
  await choose(page, file, 'Choose a file');
  await page.getByRole('cell', { name: 'Łódź', exact: true }).waitFor();
  await page.getByRole('radio', { name: 'town', checked: true }).waitFor();
  await button(page, 'Cancel').click();
  await choose(page, file, 'Choose a file');
  assert.equal(await page.getByLabel('Read as').inputValue(), 'lines');
});

test('a batch counts the answers that are cut off or match no label', { skip }, async (t) => {
  const start = await restartable(t);
  const node = await start({ answer: 'on and on '.repeat(50) });
  const client = clientOf(node, key);
  const file = new File(['early\nbroke\nbroke\nother\n'], 'moods.txt');
  const { id } = await client.files.create({ file, purpose: 'user_data' });
  const task = { prompt: 'Mood?', format: 'lines', labels: ['glad', 'calm'], max_tokens: 8 };
  await client.batches.create({
    input_file_id: id,
    endpoint: '/v1/chat/completions',
    murmur: { task },
  });
  const page = await open(t, { url: `${node.url}/#key=${key}` });
  await show(page, 'batches');
  await page.getByText('done, with errors', { exact: true }).waitFor();
  const facts = await page.locator('.facts span').allTextContents();
  assert.deepEqual(facts, ['4 of 4 lines', '1 cut off', '2 without one of your labels']);
});

test('the page cancels and deletes a batch that a program began', { skip }, async (t) => {
  const node = await (await restartable(t))({ hang: true });
  const client = clientOf(node, key);
  const line = (content) => requestLine(content, ask(content));
  const page = await open(t, { url: `${node.url}/#key=${key}` });
  await show(page, 'batches');
  await choose(page, { 'own.jsonl': line('broke') }, 'Choose a file');
  await button(page, 'Start').click();
  const [, own] = await download(cardOf(page, 'own.jsonl'), 'Download the results');
  assert.equal(JSON.parse(own).response.body.choices[0].message.content, '"sad"');

  const { id } = await startBatch(client, ['early', 'endless'].map(line).join('\n'));
  const card = cardOf(page, 'input.jsonl');
  await card.getByText('1 of 2 lines').waitFor();
  await button(card, 'Cancel').press('Enter');
  await hasFocus(button(card, 'Keep it'));
  await page.keyboard.press('Escape');
  await hasFocus(button(card, 'Cancel'));
  await page.keyboard.press('Enter');
  await button(card, 'Cancel the batch').press('Enter');
  await card.getByText('cancelled', { exact: true }).waitFor();
  assert.equal(await card.locator('.facts').textContent(), '1 of 2 lines1 not answered');
  assert.equal(await card.getByRole('progressbar').getAttribute('aria-valuenow'), '1');
  const focusedAtOnce = await button(card, 'Delete').evaluate(async (it) => {
    it.click();
    await Promise.resolve(); // Preact renders in a microtask, before any further key
    return it.ownerDocument.activeElement.textContent;
  });
  assert.equal(focusedAtOnce, 'Keep it');
  const [, partial] = await download(card, 'Download what is done');
  assert.equal(JSON.parse(partial.split('\n')[0]).custom_id, 'early');
  await button(card, 'Delete the batch').press('Enter');
  await hasFocus(cardOf(page, 'own.jsonl').getByRole('heading'));
  await assert.rejects(client.batches.retrieve(id), { status: 404 });
  assert.deepEqual(page.complaints, []);
});
