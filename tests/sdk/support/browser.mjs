// Debian's Chromium, with the page of a node.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { chromium } from 'playwright-core';
import { atTheLatest, unlessStuck } from './patience.mjs';

const program = '/usr/bin/chromium-headless-shell';
/** Why tests with a browser are skipped, or false. */
export const skip = existsSync(program) ? false : 'needs chromium-headless-shell';

let browser;
test.after(() => browser?.close());

const limitMs = 25_000;
const patientKinds = new Set();

/** Makes the waits of all objects of this kind follow patience.mjs instead of the clock. */
function makePatient(object) {
  const kind = Object.getPrototypeOf(object);
  if (patientKinds.has(kind)) return;
  patientKinds.add(kind);
  for (const [name, { value: method }] of Object.entries(Object.getOwnPropertyDescriptors(kind))) {
    if (method?.constructor.name !== 'AsyncFunction' || name.startsWith('_')) continue;
    kind[name] = function patiently(...args) {
      const ownLimitMs = args.at(-1)?.timeout;
      if (ownLimitMs) args.push({ ...args.pop(), timeout: atTheLatest(ownLimitMs) });
      return unlessStuck(method.apply(this, args), `${name} of ${this}`, ownLimitMs ?? limitMs);
    };
  }
}

/** Starts a browser in a network namespace of `ip netns`, for open(). Ends it when `t` ends. */
export async function browserIn(t, namespace, folder) {
  const executablePath = join(folder, 'browser');
  const text = `#!/bin/sh\nexec ip netns exec ${namespace} ${program} "$@"\n`;
  writeFileSync(executablePath, text, { mode: 0o755 });
  const other = await chromium.launch({ executablePath });
  t.after(() => other.close());
  return other;
}

/** Opens a node's page in a new browser profile. Tests look at `page.complaints`. */
export async function open(t, node, { browser: other, ...options } = {}) {
  if (!other) browser ??= await chromium.launch({ executablePath: program });
  const context = await (other ?? browser).newContext({ locale: 'en-GB', ...options });
  t.after(() => context.close());
  const page = await context.newPage();
  page.setDefaultTimeout(atTheLatest(limitMs));
  makePatient(page.locator('body'));
  page.complaints = [];
  page.on('pageerror', (error) => page.complaints.push(error.message));
  page.on('console', (message) => {
    // A scripted engine cannot tell what its model can see.
    const isExpected = message.location().url.endsWith('/props');
    if (message.type() === 'error' && !isExpected) page.complaints.push(message.text());
  });
  await page.goto(node.url);
  await page.locator('.welcome h2, .key h2, .setup h2').waitFor();
  return page;
}

/** Loads the page again, and waits while it stores and reads its chats in the background. */
export async function reload(page) {
  const storeIsIdle = () =>
    page.evaluate(async () => {
      const opening = indexedDB.open('murmur');
      await new Promise((resolve) => (opening.onsuccess = resolve));
      // It comes after all transactions that have begun.
      const last = opening.result.transaction('chats', 'readwrite');
      last.objectStore('chats').count();
      await new Promise((resolve) => (last.oncomplete = resolve));
      opening.result.close();
    });
  await storeIsIdle();
  await page.reload();
  await page.locator('.top').waitFor();
  await storeIsIdle();
}

/** Asks a question. On a touch screen, Enter only begins a new line. */
export async function put(page, question) {
  await page.locator('.line textarea').fill(question);
  const isTouched = await page.evaluate(() => matchMedia('(pointer: coarse)').matches);
  if (isTouched) await page.locator('.line button.main').click();
  else await page.keyboard.press('Enter');
}
