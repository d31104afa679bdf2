// A turn is never lost: not by a reload, another tab, a new attempt, or a node that fails.
import assert from 'node:assert/strict';
import test from 'node:test';
import { open, put, reload, skip } from '../support/browser.mjs';
import { eventually } from '../support/murmur.mjs';
import {
  hide,
  mortalNode,
  press,
  secondTab,
  storedTurns,
  storesAnswers,
} from '../support/page_tabs.mjs';
import { steeredEngine } from '../support/steered_node.mjs';

const shows = (page, text) => page.locator('.document').getByText(text, { exact: true }).waitFor();
const questions = (page) => page.locator('.bubble p').allTextContents();
const ends = (page, count) => page.locator('.end').nth(count - 1).waitFor();

async function start(t) {
  const engine = await steeredEngine(t);
  const node = await mortalNode(t, engine.flags);
  const page = await open(t, node);
  /** Asks, and lets the engine begin its answer. */
  const begin = async (question = 'Please wait.') => {
    await put(page, question);
    const generation = await engine.next();
    generation.say('One two ');
    await shows(page, 'One two');
    return generation;
  };
  const isHeld = async ({ id }) => {
    const response = await fetch(`${node.url}/murmur/answers/${id}`);
    await response.body.cancel();
    return response.ok;
  };
  return { engine, node, page, begin, isHeld };
}

test('a reload attaches to the answer, and the node holds it until stored', { skip }, async (t) => {
  const { engine, page, begin, isHeld } = await start(t);
  const generation = await begin();
  await page.reload();
  await shows(page, 'One two');
  generation.say('three ');
  await shows(page, 'One two three');
  const [turn] = await storedTurns(page);

  const url = page.url();
  await page.goto('about:blank');
  generation.end('four.');
  assert.ok(await isHeld(turn));
  await page.goto(url);
  await page.getByText('desk wrote this').waitFor();
  await storesAnswers(page, ['One two three four.']);
  await eventually(async () => !(await isHeld(turn)), 'the node forgets it');
  assert.equal(engine.count, 1);
});

test('a second tab shows the answer, stops it, or goes on with it alone', { skip }, async (t) => {
  const { page, begin } = await start(t);
  const stopped = await begin();
  const tab = await secondTab(page);
  await press(tab, 'Please wait.');
  stopped.say('three ');
  for (const it of [page, tab]) await shows(it, 'One two three');
  await page.locator('.working').getByRole('button', { name: 'Stop' }).click();
  await tab.getByText('Stopped').waitFor();
  await eventually(() => stopped.closed, 'the engine stops');

  const left = await begin('And wait again.');
  await page.close();
  left.end('end.');
  await tab.getByText('desk wrote this').waitFor();
  await storesAnswers(tab, ['One two three ', 'One two end.']);
});

test('two tabs ask in one chat at once, and both turns stay', { skip }, async (t) => {
  const { page } = await start(t);
  await put(page, 'First');
  await ends(page, 1);
  const tab = await secondTab(page);
  await press(tab, 'First');
  await ends(tab, 1);
  // The other tab's news comes too late.
  await page.evaluate(() => (BroadcastChannel.prototype.postMessage = () => {}));
  await put(page, 'Left');
  await ends(page, 2);
  await put(tab, 'Right');
  for (const it of [page, tab]) {
    await ends(it, 3);
    assert.deepEqual(await questions(it), ['First', 'Left', 'Right']);
  }
  await storesAnswers(page, ['Answer 1.', 'Answer 2.', 'Answer 3.']);
});

test('a hidden tab keeps the text of a node that dies', { skip }, async (t) => {
  const { engine, node, page, begin } = await start(t);
  await begin();
  await hide(page);
  await hide(page, false);
  await node.kill();
  await page.getByRole('status').getByText('The node does not answer').waitFor();
  await node.revive();
  await page.getByRole('alert').getByText('no longer has the rest').waitFor();
  await reload(page);
  await shows(page, 'One two');
  assert.equal(engine.count, 1);

  await node.kill();
  await press(page, 'New chat');
  await put(page, 'Anybody there?');
  await page.getByRole('status').getByText('The node does not answer').waitFor();
  await node.revive();
  await shows(page, 'Answer 2.');
});

test('a node that hangs is called silent, and its answer goes on', { skip }, async (t) => {
  const { node, page, begin } = await start(t);
  await page.clock.install();
  await reload(page);
  const generation = await begin();
  node.signal('SIGSTOP');
  const silent = page.getByRole('status').getByText('The node does not answer');
  await eventually(async () => {
    await page.clock.runFor(5000);
    return silent.isVisible();
  }, 'the page gives up');
  await page.getByText('No connection to the node').waitFor();
  node.signal('SIGCONT');
  generation.end('three.');
  await page.getByText('desk wrote this').waitFor();
  await storesAnswers(page, ['One two three.']);
});

test('a stop that cannot reach the node is sent later', { skip }, async (t) => {
  const { page, begin } = await start(t);
  const generation = await begin();
  await page.route('**/murmur/answers/*', (route) => route.abort(), { times: 1 });
  await page.locator('.composer').getByRole('button', { name: 'Stop' }).click();
  await eventually(() => generation.closed, 'the engine stops');
});

test('a new attempt that fails leaves the old answer', { skip }, async (t) => {
  const { page } = await start(t);
  await put(page, 'First');
  await shows(page, 'Answer 1.');
  const json = { error: { message: 'the queue is full' } };
  await page.route('**/chat/completions', (it) => it.fulfill({ status: 429, json }), { times: 1 });
  await press(page, 'Try again');
  await page.getByText('so this answer stays: the queue is full').waitFor();
  await shows(page, 'Answer 1.');
  await press(page, 'Try again');
  await shows(page, 'Answer 2.');
  assert.equal(await page.getByRole('alert').count(), 0);
  await storesAnswers(page, ['Answer 1.', '', 'Answer 2.']);
});

test('an earlier turn gets a version, and later ones stay with theirs', { skip }, async (t) => {
  const { engine, page } = await start(t);
  let asked;
  engine.onPrompt = ({ messages }) => (asked = messages.map((it) => it.content));
  for (const [index, question] of ['A', 'B', 'C'].entries()) {
    await put(page, question);
    await ends(page, index + 1);
  }
  await page.getByRole('button', { name: 'Edit' }).nth(1).click();
  await page.getByRole('textbox', { name: 'Edit' }).fill('Other B');
  await reload(page);
  await page.getByRole('textbox', { name: 'Edit' }).press('Enter');
  await page.getByText('The later question stays with the earlier version.').waitFor();
  await ends(page, 2);
  await put(page, 'D');
  await ends(page, 3);
  assert.deepEqual(asked, ['A', 'Answer 1.', 'Other B', 'Answer 4.', 'D']);

  await page.getByRole('button', { name: 'Earlier version' }).press('Enter');
  await page.getByText('Version 1 of 2').waitFor();
  assert.equal(await page.locator(':focus').getAttribute('aria-label'), 'Earlier version');
  await reload(page);
  await put(page, 'E');
  await ends(page, 4);
  assert.deepEqual(asked, ['A', 'Answer 1.', 'B', 'Answer 2.', 'C', 'Answer 3.', 'E']);
  await press(page, 'Later version');
  await shows(page, 'Answer 5.');
  assert.deepEqual(await questions(page), ['A', 'Other B', 'D']);
  assert.equal(await page.locator('.chats .title').count(), 1);
});

test('a double click on Send or Try again does not stop the answer', { skip }, async (t) => {
  const { engine, page } = await start(t);
  await page.locator('.line textarea').fill('Please wait.');
  for (const [index, name] of ['Send', 'Try again'].entries()) {
    await page.getByRole('button', { name }).dblclick({ delay: 50 });
    (await engine.next()).end(`Whole ${index}.`);
    await shows(page, `Whole ${index}.`);
    await page.getByText('desk wrote this').waitFor();
  }
  await storesAnswers(page, ['Whole 0.', 'Whole 1.']);
});

test('deleting asks first, takes one chat, and ends its answer', { skip }, async (t) => {
  const { page, begin, isHeld } = await start(t);
  await put(page, 'Kept');
  await ends(page, 1);
  await press(page, 'New chat');
  const generation = await begin();
  const [, running] = await storedTurns(page);
  const cross = page.getByRole('button', { name: 'Delete: Please wait.' });
  page.once('dialog', (dialog) => dialog.dismiss());
  await cross.click();
  await storesAnswers(page, ['Answer 1.', 'One two ']);

  const asked = [];
  page.on('dialog', (dialog) => (asked.push(dialog.message()), dialog.accept()));
  await cross.dblclick({ delay: 50 });
  await eventually(() => generation.closed, 'the engine stops');
  assert.equal(await isHeld(running), false);
  await storesAnswers(page, ['Answer 1.']);
  assert.deepEqual(asked, ['Delete the chat “Please wait.”? This cannot be undone.']);
});

test('a browser without room shows the turn, and the node keeps it', { skip }, async (t) => {
  const { page, isHeld } = await start(t);
  await page.evaluate(() => {
    IDBObjectStore.prototype.put = () => {
      throw new DOMException('full', 'QuotaExceededError');
    };
  });
  const request = page.waitForRequest('**/chat/completions');
  for (const [index, question] of ['First', 'Second'].entries()) {
    await put(page, question);
    await ends(page, index + 1);
  }
  await page.getByText('The browser has no room').waitFor();
  assert.deepEqual(await questions(page), ['First', 'Second']);
  assert.ok(await isHeld({ id: (await request).headers()['murmur-hold'] }));
});
