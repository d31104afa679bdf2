// Several tabs of one browser, what they have stored, and a node that returns at the same address.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { eventually, freePort, startNodeAt } from './murmur.mjs';

export const press = (page, name) => page.getByRole('button', { name, exact: true }).click();

/** Starts a node that has `kill()` and `revive()`. */
export async function mortalNode(t, args) {
  const port = await freePort();
  const start = () => startNodeAt(t, port, ['--name', 'desk', ...args]);
  const node = await start();
  node.kill = async () => {
    node.signal('SIGKILL');
    await once(node.child, 'exit');
  };
  node.revive = async () => (node.child = (await start()).child);
  return node;
}

export async function secondTab(page) {
  const tab = await page.context().newPage();
  await tab.goto(page.url());
  await tab.locator('.composer').waitFor();
  return tab;
}

/** Tells a page that it is out of sight, or back. A headless browser never does that itself. */
export const hide = (page, isHidden = true) =>
  page.evaluate((value) => {
    Object.defineProperty(document, 'hidden', { value, configurable: true });
    document.dispatchEvent(new Event('visibilitychange'));
  }, isHidden);

/** Returns the turns in the browser's database, each with the id of its `chat`. */
export const storedTurns = (page) =>
  page.evaluate(async () => {
    const result = (call) =>
      new Promise((resolve) => (call.onsuccess = () => resolve(call.result)));
    const database = await result(indexedDB.open('murmur'));
    const store = database.transaction('chats').objectStore('chats');
    const [keys, values] = await Promise.all([store.getAllKeys(), store.getAll()].map(result));
    database.close();
    const all = values.map((it, index) => ({ ...it, chat: keys[index].split(' ')[0] }));
    return all.filter((it) => it.answer).sort((a, b) => a.at - b.at);
  });

/** Waits until the stored answers are these, the oldest first. */
export const storesAnswers = (page, texts) =>
  eventually(async () => {
    const stored = (await storedTurns(page)).map((it) => it.answer.text);
    return JSON.stringify(stored) === JSON.stringify(texts);
  }, `the browser has ${texts}`);

async function showTools(page) {
  const tools = page.locator('.chat-tools');
  if (!(await tools.evaluate((it) => it.open))) await tools.locator('summary').click();
  return tools;
}

export async function exported(page) {
  const button = (await showTools(page)).locator('button').first();
  const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
  return readFileSync(await download.path());
}

/** Imports a file, and resolves with the page's sentence about it. */
export async function importFile(page, buffer) {
  const tools = await showTools(page);
  const input = tools.locator('input[type=file]');
  await input.setInputFiles({ name: 'chats.json', mimeType: 'application/json', buffer });
  const news = () => tools.locator('[aria-live]').textContent();
  await eventually(async () => !(await news()).startsWith('One moment'), 'the import ends');
  return news();
}
