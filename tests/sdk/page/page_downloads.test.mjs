// A hub that fails and a model that is damaged, on the page of a real node.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, skip } from '../support/browser.mjs';
import { Hub } from '../support/hub.mjs';
import { binary, eventually, gossipNode, run, scratch, tinyModel } from '../support/murmur.mjs';
import { fakePrograms, onLoopback, startProgram } from '../support/opening.mjs';

const small = 'smollm2-360m-instruct';
const stored = `${small}-q8_0`;
const slow = { timeout: 120_000 };
const forbidden = () => Array(1000).fill({ status: 403 });

async function startHub(t) {
  const files = { [`${stored}.gguf`]: readFileSync(tinyModel(1)) };
  const hub = await Hub.start(t, { 'HuggingFaceTB/SmolLM2-360M-Instruct-GGUF': files });
  const direct = { MURMUR_THREADS: '1', NO_PROXY: '*', no_proxy: '*' };
  Object.assign(process.env, { HF_ENDPOINT: hub.url, MURMUR_CATALOGUE: small, ...direct });
  return hub;
}

async function modelsPage(t, node, options) {
  const page = await open(t, node, { viewport: { width: 360, height: 740 }, ...options });
  await page.locator('nav a[href="#models"]').click();
  return page;
}

function opened(t, data, ...flags) {
  const { PATH } = fakePrograms(t, { 'xdg-open': '' });
  const words = [binary, 'open', '--data', data, ...onLoopback, ...flags];
  return startProgram(t, 'desk', words, { PATH });
}

/** Returns the data folder of a member that has run this model. */
async function memberWith(t, model, data = scratch(t)) {
  await (await gossipNode(t, 'desk', ['up'], ['--model', model], data)).stop();
  return data;
}

const button = (place, name) => place.getByRole('button', { name, exact: true });
const cardOf = (page, name) => page.getByRole('listitem', { name, exact: true });
const isReady = (node) =>
  eventually(async () => (await fetch(`${node.url}/health`)).ok, 'a model runs', slow.timeout);

/** Makes the next load wait after half of the file. Returns the function that lets it go on. */
function holdHalf(hub) {
  let release;
  const held = new Promise((resolve) => (release = resolve));
  const stallAfter = Math.ceil(readFileSync(tinyModel(1)).length / 2);
  hub.faults.push({ stallAfter, stalled: () => held });
  return release;
}

test('a hub that refuses is named, also after a restart, and asked again', { skip }, async (t) => {
  const hub = await startHub(t);
  const data = await memberWith(t, 'none');
  hub.hubFaults = forbidden();
  const first = await opened(t, data);
  assert.match((await run(['arrange', '--node', first.url])).stdout, /hub gives no model: .*403/);
  await first.stop();

  const node = await opened(t, data);
  const page = await modelsPage(t, node);
  await page.locator('.hub').getByText('refused (403)').waitFor(slow);
  assert.equal(await page.getByText('Free some memory').count(), 0);
  hub.hubFaults = [];
  hub.faults.push({ status: 403 });
  await button(page.locator('.hub'), 'Try again').click();
  await button(page, 'Take it').click();
  // Its storage refuses the listed file, and it lacks the maker's weights.
  const release = holdHalf(hub);
  await page.locator('main > [role=status]').getByText(/\(40[34]\)/).waitFor(slow);
  await page.locator('main > button', { hasText: 'Try again' }).click();
  await page.getByRole('status').getByText('50% of 0.01 GB').waitFor(slow);
  release();
  await isReady(node);
});

test('a silent hub is named, and a lack of memory is not blamed on it', { skip }, async (t) => {
  const hub = await startHub(t);
  hub.isSilent = true;
  const data = await memberWith(t, 'none');
  const node = await opened(t, data);
  const page = await modelsPage(t, node, { locale: 'zh-CN' });
  await page.locator('.hub [role=alert]').waitFor(slow);
  assert.doesNotMatch(await page.locator('.hub').innerText(), /[a-z]|127/);
  await button(cardOf(page, small), '下载').click();
  await cardOf(page, small).getByText('正在等待来源响应').waitFor();
  assert.equal(await page.getByRole('progressbar').count(), 0);
  hub.isSilent = false;
  await button(page.locator('.hub'), '重试').click();
  await page.locator('.hub').waitFor({ state: 'detached' });
  await node.stop();

  hub.hubFaults = forbidden();
  const cramped = await modelsPage(t, await opened(t, data, '--memory', '10M'));
  await cramped.getByText('No model fits these devices').waitFor(slow);
  assert.equal(await cramped.locator('.hub').count(), 0);
});

test('a download shows its first failure, and then its size and share', { skip }, async (t) => {
  const hub = await startHub(t);
  const page = await modelsPage(t, await opened(t, await memberWith(t, 'none')));
  const card = cardOf(page, small);
  hub.faults.push({ status: 503, headers: { 'Retry-After': '200' } });
  await button(card, 'Download').click();
  await card.getByRole('alert').getByText('(503)').waitFor();
  await card.getByText('The download tries again by itself.').waitFor();
  await button(card, 'Stop').click();

  hub.faults.push({ status: 503 });
  const release = holdHalf(hub);
  await button(card, 'Download').click();
  await card.getByText('50% of 0.01 GB').waitFor();
  assert.equal(await card.getByRole('alert').count(), 0);
  release();
  await button(cardOf(page, stored), 'Use it').waitFor();
});

const damages = {
  'is truncated': (path) => truncateSync(path, 50_000),
  'is not a GGUF model': (path) => writeFileSync(path, readFileSync(path).fill(0, 0, 100)),
};
for (const [cause, damage] of Object.entries(damages)) {
  test(`open gives a page that repairs a model which ${cause}`, { skip }, async (t) => {
    await startHub(t);
    const data = await memberWith(t, small);
    const path = join(data, 'models', `${stored}.gguf`);
    damage(path);
    assert.equal((await run(['up', '--data', data, ...onLoopback])).code, 2);
    const node = await opened(t, data);
    const page = await modelsPage(t, node);
    const card = cardOf(page, stored);
    await page.locator('.standing').getByText(cause).waitFor();
    assert.equal(await button(card, 'Use it').count(), 0);
    await button(card, 'Download again').click();
    await card.getByText('in use').waitFor(slow);
    await isReady(node);
    assert.ok(readFileSync(path).equals(readFileSync(tinyModel(1))));
  });
}

test('a card deletes its model after a question, but not a linked file', { skip }, async (t) => {
  await startHub(t);
  const own = join(scratch(t), 'own.gguf');
  const bytes = readFileSync(tinyModel(2));
  writeFileSync(own, bytes);
  const data = await memberWith(t, own, await memberWith(t, small));
  // Its head looks whole, and only the engine fails.
  writeFileSync(own, bytes.toString('latin1').replace('token_embd', 'token_lost'), 'latin1');
  const node = await opened(t, data);
  const page = await modelsPage(t, node);
  await page.locator('.standing [role=alert]').waitFor();
  page.once('dialog', (dialog) => dialog.dismiss());
  await button(cardOf(page, stored), 'Delete').click();
  page.on('dialog', (dialog) => dialog.accept());
  await button(cardOf(page, 'own'), 'Delete').click();
  await cardOf(page, 'own').waitFor({ state: 'detached' });
  assert.ok(existsSync(own));

  await button(cardOf(page, stored), 'Use it').click();
  await cardOf(page, stored).getByText('in use').waitFor(slow);
  await button(cardOf(page, stored), 'Delete').click();
  await button(cardOf(page, small), 'Download').waitFor();
  await page.getByText('This device runs no model.').waitFor();
  assert.ok(!existsSync(join(data, 'models', `${stored}.gguf`)));
});

test('open gives a page if the hub refuses the model that it was to get', { skip }, async (t) => {
  const hub = await startHub(t);
  const data = await memberWith(t, 'none');
  hub.hubFaults = forbidden();
  const page = await modelsPage(t, await opened(t, data, '--model', small));
  await page.locator('.hub').getByText('refused (403)').waitFor(slow);
});
