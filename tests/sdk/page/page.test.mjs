// The page that a node shows to a browser, with Debian's Chromium and real nodes.
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import axe from 'axe-core';
import { open, put, reload, skip } from '../support/browser.mjs';
import { Hub } from '../support/hub.mjs';
import {
  cluster,
  endlessModel,
  eventually,
  gossipNode,
  joiningNode,
  memberNode,
  runProgram,
  scratch,
  script,
  startNode,
  tinyModel,
} from '../support/murmur.mjs';
import { pageModule, web } from '../support/page_source.mjs';

const plain = { aggregates: false };
const rivers = 'Water is faster on the outside of a bend, and **erodes** it.';

/** Three nodes of which the strongest writes texts; all know sums. */
const household = (t, answer = { answer: rivers }) => {
  const rules = (text, sum) => [{ when: 'Explain', ...text }, { answer: sum }];
  return cluster(t, {
    desk: rules({ answer: 'Rivers bend.' }, 'It is 41.'),
    attic: rules(answer, 'It is 42.'),
    pi: rules({ answer: 'Sand.' }, 'It is 42.'),
  });
};

test('its types are right, and no text is missing in a language', { skip }, async () => {
  const { code, stdout } = await runProgram([join(web, 'node_modules/.bin/tsc'), '-p', web]);
  assert.deepEqual([code, stdout], [0, '']);
});

test('who wrote an answer is said truly', { skip }, async () => {
  const { writers } = await pageModule('answer.ts');
  const by = (node, text, agrees) => ({ node, text, agrees });
  const wrote = (text, ...proposals) => writers({ text, proposals });
  const begun = by('attic', 'One, two', false);
  const both = wrote('One, two, three.', begun, by('pi', ', three.', true));
  assert.deepEqual(both, { wrote: ['attic', 'pi'], agree: [] });
  const vote = wrote('It is 42.', by('pi', '42', true), by('attic', 'It is 42.', true));
  assert.deepEqual(vote, { wrote: ['attic'], agree: ['pi'] });
  assert.deepEqual(wrote('Both.', by('pi', 'One.', false)), { wrote: [], agree: [] });
});

test('a question is answered while one reads, and stays in the browser', { skip }, async (t) => {
  const rules = [
    { when: 'more', answer: rivers.repeat(50), tokens_per_s: 20 },
    { answer: rivers, tokens_per_s: 4 },
  ];
  const node = await startNode(t, 'desk', ['--script', script(t, 'small', rules, plain)]);
  const page = await open(t, node);
  await put(page, 'Explain why rivers bend.');
  await page.getByText('desk is writing').waitFor();
  await page.getByText('desk wrote this').waitFor();
  assert.equal(await page.locator('.document strong').textContent(), 'erodes');
  await reload(page);
  await page.getByText('Water is faster').waitFor();
  await put(page, 'Explain more.');
  await page.getByText('desk is writing').waitFor();
  await reload(page);
  await page.getByText('Explain more.', { exact: true }).waitFor();
  await page.getByText('desk is writing').waitFor();
  assert.deepEqual(page.complaints, []);
});

test('the page says what did not fit into the context', { skip }, async (t) => {
  const node = await startNode(t, 'desk', ['--model', endlessModel, '--ctx', '512']);
  const page = await open(t, node);
  await put(page, 'Go on.');
  await page.getByText('This answer was cut off').waitFor();
  await page.getByText('desk wrote this').waitFor();
  assert.equal(await page.getByText('It has not read').count(), 0);
  await put(page, 'And on.');
  await page.getByText('It has not read the first question and its answer.').waitFor();
  assert.deepEqual(page.complaints, []);
});

test('proposals are seen to grow, and who agreed is said', { skip }, async (t) => {
  const { desk } = await household(t);
  const page = await open(t, desk);
  await page.getByText('More settings').click();
  await page.getByText('As in the paper').click();
  await put(page, 'Name a sum.');
  await page.locator('.end summary').click();
  await page.getByRole('region', { name: 'What attic proposed' }).getByText('It is 42.').waitFor();
  await page.getByRole('region', { name: 'What desk proposed' }).getByText('It is 41.').waitFor();
  await page.getByRole('radio', { name: 'Balanced' }).check();
  await put(page, 'How many are 6 times 7?');
  await page.getByText(/(attic wrote this, pi|pi wrote this, attic) agrees/).waitFor();
  assert.deepEqual(page.complaints, []);
});

test('an answer is stopped, asked again, and its question edited', { skip }, async (t) => {
  const rules = [
    { when: 'long', answer: 'on and on '.repeat(200), tokens_per_s: 50 },
    { answer: 'Short.' },
  ];
  const node = await startNode(t, 'desk', ['--script', script(t, 'small', rules, plain)]);
  const page = await open(t, node);
  await put(page, 'A long text');
  await page.getByText('on and on').waitFor();
  await page.locator('.composer').getByRole('button', { name: 'Stop' }).click();
  await page.getByText('Stopped').waitFor();
  await eventually(async () => (await node.health()).queue.running === 0, 'the node stops, too');
  await page.getByRole('button', { name: 'Edit' }).click();
  await page.getByRole('textbox', { name: 'Edit' }).fill('A quick text');
  await page.locator('.editing').getByRole('button', { name: 'Send' }).click();
  await page.getByText('Short.').waitFor();
  assert.equal(await page.getByText('on and on').count(), 0);
});

test('nothing that was written is lost', { skip }, async (t) => {
  const rules = [{ answer: 'An answer.' }];
  const node = await startNode(t, 'desk', ['--script', script(t, 'small', rules, plain)]);
  const page = await open(t, node);
  const answered = (count) => page.locator('.end').nth(count - 1).waitFor();
  for (const [index, question] of ['First', 'Second', 'Third'].entries()) {
    await put(page, question);
    await answered(index + 1);
  }
  const box = page.getByRole('textbox', { name: 'Ask something' });
  await box.fill('Half a quest');
  await page.getByRole('link', { name: 'Devices' }).click();
  await page.getByRole('link', { name: 'Ask' }).click();
  assert.equal(await box.inputValue(), 'Half a quest');

  await page.getByRole('button', { name: 'Edit' }).first().click();
  await page.getByRole('textbox', { name: 'Edit' }).fill('Another first');
  await page.locator('.editing').getByRole('button', { name: 'Send' }).click();
  const chats = page.getByRole('navigation', { name: 'Chats' });
  await chats.getByRole('button', { name: 'Another first', exact: true }).waitFor();
  await page.getByRole('button', { name: 'Earlier version' }).click();
  await answered(3);

  const tab = await page.context().newPage();
  await tab.goto(node.url);
  await tab.getByRole('button', { name: 'First', exact: true }).click();
  await put(tab, 'Fourth');
  await page.getByText('Fourth').waitFor();
  await answered(4);
});

test('joining, leaving and dying devices are seen at once', { skip }, async (t) => {
  const model = (name) => ['--script', script(t, `model-${name}`, [{ answer: name }], plain)];
  const desk = await gossipNode(t, 'desk', ['up'], model('desk'));
  const page = await open(t, desk);
  await page.getByRole('link', { name: 'Devices' }).click();
  await page.getByText('To add a device').waitFor();
  const pi = await gossipNode(t, 'pi', ['join', desk.token], model('pi'));
  const card = page.getByRole('listitem').filter({ hasText: 'model-pi' });
  await card.getByText('idle').waitFor();
  pi.signal('SIGKILL');
  await card.getByText(/does not answer|gone/).waitFor({ timeout: 30_000 });
  await desk.stop();
  await page.getByText('No connection to the node').waitFor();
});

test('a device is let in with one click, and removed for good', { skip }, async (t) => {
  const model = (name) => ['--script', script(t, `model-${name}`, [{ answer: name }], plain)];
  const home = `desk-${process.pid}`;
  const desk = await gossipNode(t, home, ['up'], model('desk'));
  const pi = await joiningNode(t, 'pi', home, model('pi'));
  const page = await open(t, desk);
  const request = page.getByRole('region', { name: 'pi wants to join' });
  assert.equal(await request.locator('output').textContent(), pi.digits);
  await request.getByRole('button', { name: 'Yes, let it in' }).click();
  await page.getByText('If pi still waits, confirm the digits there.').waitFor();
  const joined = await pi.confirm();
  await page.getByRole('link', { name: 'Devices' }).click();
  const card = page.getByRole('listitem').filter({ hasText: 'model-pi' });
  await card.getByText('idle').waitFor();

  await card.getByRole('button', { name: 'Remove pi' }).click();
  await card.getByText('It can return only if').waitFor();
  await card.getByRole('button', { name: 'Remove pi' }).click();
  await card.getByText('removed', { exact: true }).waitFor();
  const stateOf = async (name, { url }) => {
    const { members } = await (await fetch(`${url}/murmur/peers`)).json();
    return members.find((member) => member.name === name).state;
  };
  assert.equal(await stateOf('pi', desk), 'removed');
  // It has only the old key: for it the others are gone.
  const isCutOff = async () => (await stateOf(home, joined)) !== 'alive';
  await eventually(isCutOff, 'the removed device reaches nobody', 30_000);
  assert.deepEqual(page.complaints, []);
});

test('a device gets another model while its node runs', { skip }, async (t) => {
  const repo = 'Qwen/Qwen2.5-0.5B-Instruct-GGUF';
  const small = readFileSync(tinyModel(3));
  const hub = await Hub.start(t, { [repo]: { 'qwen2.5-0.5b-instruct-q4_k_m.gguf': small } });
  const data = scratch(t);
  mkdirSync(join(data, 'models'));
  copyFileSync(tinyModel(2), join(data, 'models', 'second.gguf'));
  writeFileSync(join(data, 'models', 'broken.gguf'), 'GGUF');
  const place = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0'];
  const desk = await memberNode(t, 'desk', ['up'], [...place, '--model', tinyModel(1)], {
    data,
    under: ['env', `HF_ENDPOINT=${hub.url}`],
  });
  const page = await open(t, desk);
  await page.getByRole('link', { name: 'Models' }).click();
  const row = (name) => page.getByRole('listitem', { name, exact: true });
  await row('tiny-1').getByText('in use').waitFor();

  await row('broken').getByRole('alert').getByText('is truncated').waitFor();
  assert.deepEqual(await row('broken').getByRole('button').allTextContents(), ['Delete']);
  const headers = { 'Content-Type': 'application/json' };
  const use = { method: 'POST', headers, body: '{"model": "broken"}' };
  assert.equal((await fetch(`${desk.url}/murmur/models/use`, use)).status, 409);
  assert.equal((await desk.health()).model, 'tiny-1', 'it keeps the model that works');

  await row('second').getByRole('button', { name: 'Use it' }).click();
  await row('second').getByText('in use').waitFor();
  assert.equal((await desk.health()).model, 'second');

  const wanted = row('qwen2.5-0.5b-instruct');
  await wanted.getByRole('button', { name: 'Download' }).click();
  const downloaded = row(/^qwen2\.5-0\.5b/);
  await downloaded.getByRole('button', { name: 'Use it' }).waitFor();
  assert.ok(existsSync(join(data, 'models', 'qwen2.5-0.5b-instruct-q4_k_m.gguf')));
  await page.getByRole('link', { name: 'Ask' }).click();
  await put(page, 'Explain it.');
  await page.getByText('desk wrote this').waitFor();
  assert.deepEqual(page.complaints, []);
});

test('a device that dies in the middle does not cost the answer', { skip }, async (t) => {
  const slow = { answer: 'word '.repeat(500), tokens_per_s: 20 };
  const { desk, attic } = await household(t, slow);
  const page = await open(t, desk);
  await put(page, 'Explain why rivers bend.');
  await page.getByText('attic is writing').waitFor();
  attic.signal('SIGKILL');
  await page.getByText('desk made this from 2 proposals').waitFor();
  assert.deepEqual(page.complaints, []);
});

test('a text of a model can do nothing but be read', { skip }, async (t) => {
  const bad = [
    '<img src="http://127.0.0.1:1/spy.png"><script>document.title = "owned"</script>',
    '<a href="javascript:document.title=1" onclick="document.title=2">one</a>',
    '[your bank](https://evil.example/login) <iframe src="/"></iframe>',
    '![](http://127.0.0.1:1/spy.png) $x^2$ and `code`',
    'A List<String> of 1~2 天，3~4 天 **這是「重點」。**下一句',
  ].join('\n\n');
  const node = await startNode(t, 'desk', ['--script', script(t, 's', [{ answer: bad }], plain)]);
  const page = await open(t, node);
  const asked = [];
  page.on('request', (request) => asked.push(request.url()));
  await put(page, 'Explain it.');
  await page.getByText('(evil.example)').waitFor();
  assert.equal(await page.locator('.document :is(img, script, iframe)').count(), 0);
  assert.equal(await page.locator('.document math').count(), 1);
  await page.getByText('A List<String> of 1~2 天，3~4 天').waitFor();
  assert.equal(await page.locator('.document strong').textContent(), '這是「重點」。');
  await page.getByText('>one</a>').click();
  assert.equal(await page.title(), 'Murmur');
  assert.deepEqual(asked.filter((url) => !url.startsWith(node.url)), []);
});

test('a key is asked for once', { skip }, async (t) => {
  const keys = join(scratch(t), 'keys');
  writeFileSync(keys, 'correct-horse-battery\n', { mode: 0o600 });
  const source = ['--script', script(t, 's', [{ answer: 'Yes.' }], plain)];
  const node = await startNode(t, 'desk', [...source, '--api-key-file', keys]);
  const page = await open(t, node);
  for (const [key, next] of [
    ['wrong-horse-battery', 'does not accept this key'],
    ['correct-horse-battery', 'Ask your devices'],
  ]) {
    await page.getByLabel('Key').fill(key);
    await page.getByRole('button', { name: 'Use this key' }).click();
    await page.getByText(next).waitFor();
  }
  await reload(page);
  await put(page, 'Explain it.');
  await page.getByText('Yes.').waitFor();
});

test('it works by keyboard, on a phone, in two languages and themes', { skip }, async (t) => {
  const { desk } = await household(t);
  const phone = { viewport: { width: 360, height: 640 }, hasTouch: true, isMobile: true };
  for (const options of [{}, { ...phone, colorScheme: 'dark', locale: 'en-GB' }]) {
    const page = await open(t, desk, options);
    await put(page, 'Explain why rivers bend.');
    await page.locator('.end').waitFor();
    await page.keyboard.press('Tab'); // from the question to the next control
    assert.notEqual(await page.evaluate(() => document.activeElement.tagName), 'BODY');
    for (let i = 0; i < 8; ++i) await put(page, `Explain it again, ${i}.`);
    const box = await page.locator('.composer').boundingBox();
    assert.ok(box.y + box.height <= page.viewportSize().height, 'one can go on in a long chat');
    for (const view of ['Ask', 'Devices', 'Models']) {
      await page.getByRole('link', { name: view }).click();
      await page.evaluate(axe.source);
      const { violations } = await page.evaluate(() => globalThis.axe.run());
      assert.deepEqual(violations.map(({ id, nodes }) => [id, nodes[0].html]), [], view);
      const overflow = () => document.documentElement.scrollWidth - innerWidth;
      assert.ok((await page.evaluate(overflow)) <= 0, `${view} is not wider than the screen`);
    }
    await page.getByRole('combobox').selectOption('zh-Hant');
    await page.getByRole('link', { name: '提問' }).waitFor();
    assert.equal(await page.evaluate(() => document.documentElement.lang), 'zh-Hant');
  }
});
