// The contrast of the rendered page in both themes, by WCAG 2: 4.5 for text, 3 for controls and
// states.
import assert from 'node:assert/strict';
import test from 'node:test';
import { put, skip } from '../support/browser.mjs';
import { choose } from '../support/page_files.mjs';
import { exchange, household, refusal, show, twelve, vote } from '../support/page_household.mjs';
import { everyState, showBatches, unfoldAll } from '../support/page_played_batches.mjs';
import { modelList, showModels } from '../support/page_played_models.mjs';

/**
 * Runs in the page. Returns the texts and parts whose contrast is too low. A part is a selector and
 * the colour that sets it off from its surroundings.
 */
function faint(parts) {
  const channels = (colour) => colour.match(/[\d.]+/g).map(Number);
  const over = ([r, g, b, alpha = 1], below) =>
    [r, g, b].map((it, i) => it * alpha + below[i] * (1 - alpha));
  const ground = (element) =>
    element
      ? over(channels(getComputedStyle(element).backgroundColor), ground(element.parentElement))
      : [255, 255, 255];
  const linear = (it) => (it <= 0.04045 ? it / 12.92 : ((it + 0.055) / 1.055) ** 2.4);
  const luminance = (rgb) =>
    [0.2126, 0.7152, 0.0722].reduce((sum, it, i) => sum + it * linear(rgb[i] / 255), 0.05);
  const found = [];
  const check = (name, colour, below, least) => {
    const ratio = luminance(over(channels(colour), below)) / luminance(below);
    if (Math.max(ratio, 1 / ratio) < least)
      found.push(`${name}: ${Math.max(ratio, 1 / ratio).toFixed(2)}`);
  };
  for (const element of document.querySelectorAll('#app *')) {
    const hasText = [...element.childNodes].some(
      (it) => it.nodeType === Node.TEXT_NODE && it.data.trim(),
    );
    if (hasText && element.checkVisibility() && !element.closest(':disabled'))
      check(element.textContent, getComputedStyle(element).color, ground(element), 4.5);
    if (element.placeholder)
      check(
        element.placeholder,
        getComputedStyle(element, '::placeholder').color,
        ground(element),
        4.5,
      );
  }
  for (const [selector, property] of parts) {
    const elements = document.querySelectorAll(selector);
    if (elements.length === 0) found.push(`${selector} is missing`);
    for (const element of elements) {
      const style = getComputedStyle(element);
      const line = property.replace(/Color$/, 'Style');
      if (style[line] === 'none') found.push(`${selector} has no ${line}`);
      check(selector, style[property], ground(element.parentElement), 3);
    }
  }
  return found;
}

const border = (selector) => [selector, 'borderBottomColor'];
const fill = (selector) => [selector, 'backgroundColor'];
const everywhere = [
  border('.top [aria-current]'),
  border('button:not(.quiet, .link, .title, :disabled)'),
];

async function openBatchForm(home) {
  await showBatches(home, everyState);
  await choose(home.page, { 'a.csv': 'id,text\n1,Fine' }, 'Choose a file');
  await home.page.getByRole('button', { name: 'Start' }).click();
  await unfoldAll(home.page);
}

for (const colorScheme of ['light', 'dark']) {
  test(`the ${colorScheme} theme has contrast`, { skip }, async (t) => {
    const home = await household(t, twelve, { colorScheme });
    const { node, page } = home;
    const expect = async (...parts) =>
      assert.deepEqual(await page.evaluate(faint, [...everywhere, ...parts]), []);
    await expect();

    node.routes['POST /murmur/verdicts'] = (body) => [200, body];
    const code =
      '```python\n# sum\ndef f(x): return "a" * 408\n```\n\n> [Quoted](http://example.org)';
    await exchange(home, 'What is 17 × 24?\n'.repeat(12), code, vote);
    await page.locator('.end summary').click();
    await page.getByText('More settings').click();
    await page.getByRole('textbox', { name: 'System prompt' }).fill('Be brief.');
    for (const name of ['Right', 'Wrong']) {
      await page.getByRole('button', { name }).click();
      await page.getByRole('button', { name, pressed: true }).waitFor();
      await page.getByText('Noted.').waitFor(); // until then, the buttons take no click
      await page.mouse.move(0, 0);
      await expect(border('[aria-pressed=true]'));
    }
    node.routes['POST /v1/chat/completions'] = refusal(429, 'queue_full', 'the queue is full');
    await put(page, 'Again?');
    await page.getByText('the queue is full').waitFor();
    await page.getByRole('button', { name: 'New chat' }).focus();
    await expect(
      fill('.bubble'),
      border('.chats [aria-current]'),
      border('.dial fieldset :checked + span'),
      border('.line, .settings textarea, .settings select'),
      [':focus-visible', 'outlineColor'],
    );

    await show(page, 'devices');
    await page.getByRole('button', { name: 'Rename desk' }).press('Enter');
    await page.locator('.rename input:focus').waitFor();
    await expect(
      fill('.bar > span'),
      border('.rename input, .device.away'),
      ['.emblem .icon', 'stroke'],
      [':focus-visible', 'outlineColor'],
    );

    await showModels(home, modelList());
    await page.getByRole('button', { name: 'Use it' }).click();
    await expect(fill('.bar > span'), border('.lending [type=number]'));

    await openBatchForm(home);
    await expect(fill('.bar > span'), border('.new-batch :is(textarea, select)'));
  });
}
