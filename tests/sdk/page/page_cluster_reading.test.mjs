// Documents on the page, from the drop to the passage, with real nodes and scripted models.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, put, reload, skip } from '../support/browser.mjs';
import { CrossEncoder } from '../support/cross_encoder.mjs';
import { Hub } from '../support/hub.mjs';
import {
  cluster,
  freePort,
  gossipNode,
  memberNode,
  scratch,
  script,
  startNode,
  tinyModel,
} from '../support/murmur.mjs';
import { attach, chip, drop, sources } from '../support/page_files.mjs';

const fact = 'The rent is 900 euros a month.';
const question = 'How much is the rent?';
const rules = [
  { when: 'List all cities.', answer: '- Turin\n- Ghent' },
  { when: 'Reply Yes or No.', answer: 'Yes', odds: { Yes: 0.99, No: 0.01 } },
  { when: 'Write the main facts', answer: 'The hedges grow slowly.', ttft_ms: 300 },
  { when: `Question: ${question}`, answer: fact },
  { when: question, answer: 'answer', odds: { answer: 1 } },
  { when: '</text>', answer: 'It is about hedges.' },
  { when: 'Sum it up.', answer: 'summarize', odds: { summarize: 1 } },
];

/** Forty sections that exceed a context of 4,096 tokens. The seventh has the fact. */
const sections = Array.from({ length: 40 }, (_, at) => {
  const filler = `Hedge ${at + 1} grows slowly in the north of the garden. `.repeat(20);
  return at === 6 ? filler + fact : filler;
});
const notes = { 'notes.txt': sections.join('\n\n') };

/** Prints the sections into a PDF, one on each page. Returns its path. */
async function printLease(t, page) {
  const printer = await page.context().newPage();
  await printer.setContent(
    sections.map((text) => `<p style="break-after: page">${text}</p>`).join(''),
  );
  const path = join(scratch(t), 'lease.pdf');
  writeFileSync(path, await printer.pdf());
  await printer.close();
  return path;
}

test('three devices read a dropped PDF, and a click opens the passage', { skip }, async (t) => {
  const model = (name) => ['--script', script(t, `model-${name}`, rules)];
  const pi = await gossipNode(t, 'pi', ['up'], model('pi'));
  for (const name of ['desk', 'attic']) await gossipNode(t, name, ['join', pi.token], model(name));
  const page = await open(t, pi);
  await page.getByText(/^3 devices are here\./).waitFor();
  await drop(page, [await printLease(t, page)]);
  await chip(page, 'lease.pdf').getByText('40 pages').waitFor();
  await put(page, question);
  await sources(page).getByText('lease.pdf, page 7').click();
  assert.match(await page.locator('[open] mark').innerText(), /900\seuros/);
  await page.getByRole('link', { name: 'Open the PDF at page 7' }).waitFor();
  assert.equal(await page.locator('.document').innerText(), fact);

  await put(page, 'Sum it up.');
  const legend = page.getByRole('group', { name: 'Who reads which part' });
  await Promise.all(
    ['pi', 'desk', 'attic'].map((name) => legend.getByText(name, { exact: true }).waitFor()),
  );
  await page
    .getByText(/^(\d+) of \1 parts read by \w+ \(\d+\), \w+ \(\d+\),? and/)
    .waitFor({ timeout: 30_000 });
  await page.getByText('It is about hedges.').first().waitFor();
  assert.deepEqual(page.complaints, []);
});

test('with "this device only", no other device reads', { skip }, async (t) => {
  const { pi } = await cluster(t, { pi: rules, desk: rules });
  const page = await open(t, pi);
  await attach(page, notes);
  await page.getByRole('checkbox', { name: 'This device only' }).check();
  await put(page, 'Sum it up.');
  await page.getByText(/^(\d+) of \1 parts read by pi \(\1\)\.$/).waitFor({ timeout: 30_000 });
  assert.deepEqual(page.complaints, []);
});

test('a follow-up is answered after the node has restarted', { skip }, async (t) => {
  const flags = ['--script', script(t, 'small', rules), '--port', String(await freePort())];
  const first = await startNode(t, 'desk', flags);
  const page = await open(t, first);
  await attach(page, { ...notes, 'broken.pdf': '%PDF-1.4 and nothing else' });
  await chip(page, 'broken.pdf')
    .getByRole('alert')
    .getByText(/damaged/)
    .waitFor();
  await put(page, question);
  await sources(page).getByText('notes.txt, line 13').waitFor();
  await first.stop();
  await startNode(t, 'desk', flags);
  await reload(page);
  await sources(page).getByText('notes.txt, line 13').waitFor();
  await put(page, question);
  await sources(page).getByText('notes.txt, line 13').nth(1).waitFor();
});

test('a message that is too long gets sources like a file', { skip }, async (t) => {
  // A scripted engine takes a prompt of any length.
  const page = await open(
    t,
    await startNode(t, 'desk', ['--model', tinyModel(1), '--ctx', '4096']),
  );
  // The toy's own words would match a sentence only by chance.
  await page.route('**/v1/chat/completions', (route) => {
    const postData = { ...route.request().postDataJSON(), grammar: `root ::= "${fact}"` };
    return route.continue({ postData });
  });
  await put(page, `${notes['notes.txt']}\n\n${question}`);
  await sources(page)
    .getByText(/^your message, line \d+$/)
    .first()
    .click({ timeout: 60_000 });
  const quote = await page.locator('[open] mark').textContent();
  assert.ok(quote && notes['notes.txt'].includes(quote), quote);
});

test('a look-up offers the reranker, which is downloaded in Models', { skip }, async (t) => {
  const repository = 'cross-encoder/mmarco-mMiniLMv2-L12-H384-v1';
  const hub = await Hub.start(t, { [repository]: new CrossEncoder('roberta').files });
  const place = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0'];
  const desk = await memberNode(
    t,
    'desk',
    ['up'],
    [...place, '--model', tinyModel(1), '--ctx', '4096'],
    {
      under: ['env', `HF_ENDPOINT=${hub.url}`],
    },
  );
  const page = await open(t, desk);
  await attach(page, notes);
  await page.getByText('More settings').click();
  await page.getByRole('radio', { name: 'Look it up' }).check();
  await put(page, question);
  await page.getByRole('link', { name: 'Get it in Models' }).click({ timeout: 60_000 });
  await page
    .getByRole('listitem', { name: 'reranker' })
    .getByRole('button', { name: 'Download' })
    .click();
  const row = page.getByRole('listitem', { name: /^mmarco/ });
  await row.getByText('in use').waitFor();
  assert.deepEqual(await row.getByRole('button').allTextContents(), ['Delete']);
  await page.getByRole('link', { name: 'Ask' }).click();
  await page.locator('.sources').waitFor();
  assert.equal(await page.getByText('Get it in Models').count(), 0);
});
