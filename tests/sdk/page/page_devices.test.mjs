// The view Devices, with households that a puppet node plays, and with real nodes.
import assert from 'node:assert/strict';
import test from 'node:test';
import axe from 'axe-core';
import { open, put, skip } from '../support/browser.mjs';
import { gossipNode, script } from '../support/murmur.mjs';
import {
  coded,
  desk,
  four,
  household,
  member,
  phone,
  refusal,
  report,
  show,
  twelve,
} from '../support/page_household.mjs';

const cardOf = (page, name) => page.getByRole('listitem', { name, exact: true });

test('a device that is kept from questions says so, and is not promised', { skip }, async (t) => {
  const { page } = await household(t, [
    desk({ own_work_only: true }),
    member('laptop', { own_work_only: true }),
    member('pi', { prompts_withheld: true }),
  ]);
  await page.getByText('desk answers. Other devices can join it.').waitFor();
  await show(page, 'devices');
  const ownWork = 'Takes no work from other devices.';
  const limits = await page.locator('.limit').allTextContents();
  assert.deepEqual(limits, [ownWork, ownWork, 'Is not allowed to see what is asked on desk.']);
});

test('the advice to arrange names the button of the page', { skip }, async (t) => {
  const advice = coded('could_arrange', { model: 'oak' });
  const { page } = await household(t, [desk({ adds: advice.text, adds_coded: advice })]);
  await show(page, 'devices');
  await page.getByText('with oak. See “Arrange the devices” below.').waitFor();
  await page.getByRole('button', { name: 'Arrange the devices' }).waitFor();
});

test('a card says what its device is, knows and does', { skip }, async (t) => {
  const { node, page } = await household(t, twelve);
  report(node, twelve, { away: [member('shed', { state: '' })] });
  await show(page, 'devices');
  await page.getByText('10 of 13 here').waitFor();
  const expected = {
    desk: [
      'desktop',
      'Desktop',
      '32 GB of memory',
      'qwen3-8b',
      'Good at numbers, facts, and multiple choice',
      '90%',
      'Wrote 31 of 50 answers',
      '62%',
      'numbers: 18 of 20 right in the exam, 7 compared',
      'this device',
    ],
    laptop: ['laptop', '8 GB', 'Good at numbers', 'writes 1 text, 2 waiting'],
    pi: ['board', '4 GB', 'Taking the exam: 4 questions so far'],
    attic: ['server', 'gone', 'No strength found', 'that size is not believed'],
    '<b>Anna’s</b> phone': ['phone', 'no model'],
    tablet: ['tablet', 'The exam is turned off.'],
    docker: ['container', '0.5 GB', 'Waiting for the exam'],
    fridge: ['unknown', 'does not answer'],
    shed: ['laptop', 'away'],
    'cellar-1127': ['unknown', 'Not rated yet'],
    'garage-23': ['unknown', 'Good at facts', '30 compared'],
  };
  for (const [name, [icon, ...texts]] of Object.entries(expected)) {
    const card = cardOf(page, name);
    await card.locator(`.emblem .${icon}-icon`).waitFor();
    const shown = await card.textContent();
    for (const text of texts) assert.ok(shown.includes(text), `${text} is not in: ${shown}`);
    assert.doesNotMatch(shown, /0381|undefined|NaN|\b0 GB/);
  }
  assert.doesNotMatch(await cardOf(page, 'pi').textContent(), /20%/, 'four answers are a guess');
  assert.equal(await page.getByRole('button', { name: /Rename (cellar|attic)/ }).count(), 0);
  assert.deepEqual(page.complaints, []);
});

test('a device that left while the tab was hidden is not shown', { skip }, async (t) => {
  const { node, page } = await household(t, four);
  const hide = (value) =>
    page.evaluate((value) => {
      Object.defineProperty(document, 'hidden', { value, configurable: true });
      document.dispatchEvent(new Event('visibilitychange'));
    }, value);
  await show(page, 'devices');
  await cardOf(page, 'pi').waitFor();
  await hide(true);
  report(node, [desk(), member('laptop', { load: { running: 0, waiting: 2 } })]);
  await hide(false);
  await cardOf(page, 'laptop').getByText('2 texts waiting', { exact: true }).waitFor();
  assert.equal(await page.locator('.device').count(), 2);
});

test('a node that does not gossip promises no members and no rating', { skip }, async (t) => {
  const { node, page } = await household(t, [desk({ skills: [] })]);
  report(node, [desk()], { gossips: false, members: [], gone: ['desk-0381'] });
  await page.getByText('desk-0381 answers.', { exact: true }).waitFor();
  await show(page, 'devices');
  await page.getByText('qwen3-8b').waitFor();
  assert.equal(await page.locator('.skills').count(), 0);
});

test('1 to 12 devices can be read at 360 pixels', { skip }, async (t) => {
  const { node, page } = await household(t, [desk()], phone);
  await show(page, 'devices');
  for (const count of [1, 2, 4, 12]) {
    report(node, twelve.slice(0, count));
    await page
      .locator('.device')
      .nth(count - 1)
      .waitFor();
    const faults = await page
      .locator('.devices *')
      .evaluateAll((all) =>
        all
          .filter(
            (it) =>
              it.getBoundingClientRect().right > 360 ||
              parseFloat(getComputedStyle(it).fontSize) < 12,
          )
          .map((it) => it.outerHTML),
      );
    assert.deepEqual(faults, [], `${count} devices`);
  }
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => globalThis.axe.run());
  assert.deepEqual(
    violations.map(({ id, nodes }) => [id, nodes[0].html]),
    [],
  );
});

test('a device is renamed by keyboard, and a refusal keeps the draft', { skip }, async (t) => {
  const { node, page } = await household(t, four);
  await show(page, 'devices');
  const focused = () => page.locator(':focus').getAttribute('aria-label');
  const type = async (name, text, key) => {
    await page.getByRole('button', { name: `Rename ${name}` }).press('Enter');
    await page.locator('.rename input:focus').waitFor();
    await page.keyboard.type(text);
    await page.keyboard.press(key);
  };
  node.routes['POST /murmur/rename'] = refusal(409, 'name_taken', 'another member is called desk');
  await type('pi', 'desk', 'Enter');
  await page.getByRole('alert').getByText('another member is called desk').waitFor();
  assert.equal(await page.getByRole('textbox').inputValue(), 'desk');
  await page.keyboard.press('Escape');
  assert.equal(await focused(), 'Rename pi');

  const sent = [];
  node.routes['POST /murmur/rename'] = (body) => (
    sent.push(body),
    [200, { ...body, display_name: body.display_name || 'pi' }]
  );
  await type('pi', ' 廚房 ', 'Enter');
  await cardOf(page, '廚房').waitFor();
  assert.equal(await focused(), 'Rename 廚房');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Reset' }).click();
  await cardOf(page, 'pi').waitFor();
  assert.deepEqual(
    sent,
    ['廚房', ''].map((display_name) => ({ member: 'pi-0381', display_name })),
  );
});

test('the link for phones is shown again, renewed and ended', { skip }, async (t) => {
  const { node, page } = await household(t, four);
  const link = (key) => () => [200, { url: `https://192.0.2.7:8411/#key=${key}` }];
  node.routes['GET /murmur/phone'] = link('old');
  node.routes['POST /murmur/phone/renew'] = link('new');
  node.routes['POST /murmur/phone/close'] = () => [200, {}];
  await show(page, 'devices');
  await page.getByText('#key=old').waitFor();
  await page.getByText('keeps working after a restart').waitFor();
  await page.getByRole('button', { name: 'Make a new link' }).click();
  await page.getByRole('button', { name: 'Yes, end this link' }).click();
  await page.getByText('#key=new').waitFor();
  await page.getByRole('button', { name: 'Close it again' }).click();
  await page.getByRole('button', { name: 'Yes, end this link' }).click();
  await page.getByText('The link no longer works.').waitFor();
  assert.equal(await page.getByRole('img', { name: 'QR code' }).count(), 0);
});

test('a link that waits for its network can be renewed for this one', { skip }, async (t) => {
  const { node, page } = await household(t, four);
  node.routes['GET /murmur/phone'] = () => [200, { url: '', waiting: true }];
  node.routes['POST /murmur/phone/renew'] = () => [200, { url: 'https://192.0.2.7/#key=new' }];
  await show(page, 'devices');
  await page.getByText('back in the network where it was made').waitFor();
  await page.getByRole('button', { name: 'Make a new link' }).click();
  await page.getByRole('button', { name: 'Yes, end this link' }).click();
  await page.getByRole('img', { name: 'QR code' }).waitFor();
});

test('the arrangements are asked for again after an error', { skip }, async (t) => {
  const { node, page } = await household(t, four);
  const route = 'GET /murmur/arrangements';
  const offering = (model) => () => {
    const offers = [{ model, recommended: true, tokens_per_s: 8, page_s: 9, parts: [] }];
    return [200, { offers, progress: [], own_models: [] }];
  };
  const failing = refusal(503, 'draining', 'it is busy');
  node.routes[route] = failing;
  await show(page, 'devices');
  await page.getByRole('button', { name: 'Arrange' }).click();
  const alert = page.locator('.arrange').getByRole('alert');
  for (const model of ['first-model', 'second-model']) {
    await alert.waitFor();
    node.routes[route] = offering(model);
    await page.getByText(`Recommended: ${model}`).waitFor();
    assert.equal(await alert.count(), 0);
    node.routes[route] = failing;
  }
});

test('real devices are renamed, counted and judged', { skip }, async (t) => {
  const model = (name) => [
    '--script',
    script(t, `model-${name}`, [{ answer: 'It is 42.' }], { aggregates: false }),
  ];
  const own = await gossipNode(t, 'desk', ['up'], model('desk'));
  const page = await open(t, own);
  await put(page, 'What is 6 times 7?');
  await page.getByRole('button', { name: 'Right' }).click();
  await page.getByText('Noted.').waitFor();
  await gossipNode(t, 'pi', ['join', own.token], model('pi'));
  await show(page, 'devices');
  for (const [before, after] of [
    ['desk', '書房'],
    ['pi', 'Kitchen'],
  ]) {
    await page.getByRole('button', { name: `Rename ${before}` }).click();
    await page.getByRole('textbox', { name: 'Name of the device' }).fill(after);
    await page.getByRole('button', { name: 'Save' }).click();
    await cardOf(page, after).waitFor();
  }
  await page.reload();
  await cardOf(page, 'Kitchen').waitFor({ timeout: 20_000 });
  await cardOf(page, '書房')
    .getByText(/GB of memory/)
    .waitFor();
  await cardOf(page, '書房').getByText('Wrote 1 of 1 answer').waitFor();
  await show(page, 'ask');
  await page.getByText('書房 wrote this').waitFor();
  assert.deepEqual(page.complaints, []);
});
