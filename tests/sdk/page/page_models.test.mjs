// The view Models, and split models in the view Devices, as a puppet node plays them.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import axe from 'axe-core';
import { skip } from '../support/browser.mjs';
import {
  coded,
  desk,
  exchange,
  household,
  phone,
  refusal,
  show,
} from '../support/page_household.mjs';
import {
  model,
  modelList,
  notLending,
  plan,
  said,
  showModels,
  splitHousehold,
  tooBig,
} from '../support/page_played_models.mjs';
import { pageModule, web } from '../support/page_source.mjs';

const cardOf = (page, name) => page.getByRole('listitem', { name, exact: true });

async function assertFitsPhone(page) {
  const isTooWide = (all) =>
    all.filter((it) => it.getBoundingClientRect().right > 360).map((it) => it.outerHTML);
  assert.deepEqual(await page.locator('.devices *').evaluateAll(isTooWide), []);
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate(() => globalThis.axe.run());
  assert.deepEqual(
    violations.map(({ id, nodes }) => [id, nodes[0].html]),
    [],
  );
}

test('every strength in the catalogue has words in every language', { skip }, async () => {
  const source = readFileSync(join(web, '../src/models/catalogue.toml'), 'utf8');
  const codes = [...source.matchAll(/^good_at = "(.+)"/gm)].flatMap((it) => it[1].split(' '));
  assert.ok(codes.includes('reasoning'));
  for (const { modelStrengths } of Object.values(await pageModule('words/models.ts'))) {
    assert.deepEqual(Object.keys(modelStrengths).sort(), [...new Set(codes)].sort());
  }
});

test('Models rates, recommends, and shows a plan before it splits', { skip }, async (t) => {
  const home = await household(t, splitHousehold, phone);
  const { node, page } = home;
  let asked = 0;
  node.routes['GET /murmur/models'] = () => [200, { asked: ++asked }];
  const unmeasured = [model('小-1', 0.5, { tokens_per_s: 0 })];
  await showModels(home, modelList({ measuring: true, recommended: [], models: unmeasured }));
  await page.getByText('Fits this device · speed is being measured').waitFor();

  node.announce('models', modelList());
  await cardOf(page, '英-2').getByText('Recommended for this device').waitFor();
  assert.deepEqual(await cardOf(page, '中-4').locator('p').allTextContents(), [
    '2.7 GB · needs 3.2 GB of memory',
    'Fits this device · about 7.4 tokens/s',
    'Good at reasoning and programming',
    'Speaks English and 200 more languages',
  ]);
  await cardOf(page, '大-30').getByText('Too big for now').click();
  await page.getByText('12.00 GB more must be lent: pi could do that').waitFor();

  const used = [];
  node.routes['POST /murmur/models/use'] = (body) => [200, { count: used.push(body.model) }];
  await page.locator('.standing').getByRole('button', { name: '分-9' }).press('Enter');
  await cardOf(page, '分-9').getByText('Split with laptop · about 5.3 tokens/s').waitFor();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Split it like this' }).waitFor();
  assert.deepEqual(await page.locator('.plan li').allTextContents(), [
    'desk 20 layers · 3.9 GB',
    'laptop 12 layers · 2.2 GB',
  ]);
  assert.deepEqual(used, []);
  await assertFitsPhone(page);
  const answered = page.waitForResponse('**/murmur/models/use');
  await page.keyboard.press('Enter');
  await answered;
  assert.deepEqual([used, asked], [['分-9'], 1]);

  const own = (more) => [model('分-9', 5.7, { here: true, in_use: true, fits: false, ...more })];
  node.announce('models', modelList({ models: own({ split: plan }) }));
  await page.locator('.standing').getByText('12 layers · 2.2 GB').waitFor();
  const waiting = { models: own(said('lacks', tooBig)), ...said('waits', tooBig) };
  node.announce('models', modelList(waiting));
  await page.locator('.standing .notice').getByText('12.00 GB more must be lent').waitFor();

  node.announce('models', modelList());
  await page.getByRole('combobox').selectOption('zh-Hans');
  await cardOf(page, '中-4').getByText('推荐给这台设备').waitFor();
  await cardOf(page, '中-4').getByText('支持中文、英语和其他 199 种语言').waitFor();
  assert.deepEqual(page.complaints, []);
});

test('the switch lends a size, and asks before it takes memory back', { skip }, async (t) => {
  const home = await household(t, splitHousehold);
  const { node, page } = home;
  const sizes = [];
  const tell = (more) =>
    node.announce('models', modelList({ lending: { ...notLending, ...more } }));
  node.routes['POST /murmur/lend'] = refusal(409, 'cluster_refused', coded('lend_works_for_self'));
  await showModels(home, modelList());
  const flip = () => page.getByRole('switch', { name: 'Lend memory' }).press('Space');
  const size = page.getByRole('spinbutton');
  await flip();
  await page.getByRole('alert').getByText('--work-for self').waitFor();
  assert.equal(await page.getByRole('switch').isChecked(), false);

  node.routes['POST /murmur/lend'] = ({ bytes }) => {
    tell({ bytes });
    return [200, { count: sizes.push(bytes) }];
  };
  await size.fill('99'); // more than the device has
  await flip();
  await size.fill('2.5');
  await flip();
  await page.getByText('lends up to 2.5 GB. Nobody uses it now.').waitFor();
  assert.equal(await page.getByRole('switch').isChecked(), true);
  await size.fill('3');
  await size.press('Enter');
  await page.getByText('lends up to 3.0 GB').waitFor();

  tell({ bytes: 3e9, head: 'laptop-0381', model: 'qwen3-14b', layers: 9, held_bytes: 2e9 });
  await page.getByText('2.0 GB are lent to laptop now, for 9 layers of qwen3-14b.').waitFor();
  page.once('dialog', (dialog) => dialog.dismiss());
  await flip();
  page.once('dialog', (dialog) => dialog.accept());
  await flip();
  await page.getByText('This device lends no memory.').waitFor();
  assert.deepEqual(sizes, [2.5e9, 3e9, 0]);
});

test('Devices shows a split model and lenders; one without a model asks', { skip }, async (t) => {
  const [head, ...others] = splitHousehold;
  const own = desk({ name: 'hall-0381', display_name: 'hall', model: '', skills: [] });
  const home = await household(t, [own, { ...head, self: false }, ...others], phone);
  const { node, page } = home;
  const idle = { queue: { waiting: 0, running: 0 }, peers: { up: [], down: [] } };
  node.announce('health', { node: own.name, status: 'no_model', model: 'lost', ...idle });
  assert.equal((await exchange(home, 'Why?', 'Because.')).model, 'murmur');
  await show(page, 'devices');
  await cardOf(page, 'hall').getByText('no model').waitFor();
  assert.deepEqual(await cardOf(page, 'desk').locator('.plan li').allTextContents(), [
    'desk 20 layers',
    'laptop 12 layers · 2.2 GB',
  ]);
  assert.deepEqual(await page.locator('.limit').allTextContents(), [
    'Its model waits for 0.70 GB of lent memory',
    'Lends 2.2 GB to desk, for 12 layers',
    'Offers to lend 1.5 GB of memory',
  ]);
  await assertFitsPhone(page);
});
