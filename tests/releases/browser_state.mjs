// What the page keeps in a browser, as JSON. Playwright's own copy leaves out the bytes of files.
import { open } from '../sdk/support/browser.mjs';

const place = { database: 'murmur-files', store: 'files' };

/** Runs in the browser. Stores these `files` (base64, by key), and returns all that it has. */
async function exchangeFiles({ database, store, files = {} }) {
  const result = (call) =>
    new Promise((resolve, reject) => {
      call.onsuccess = () => resolve(call.result);
      call.onerror = () => reject(call.error);
    });
  const opened = await result(indexedDB.open(database));
  const access = () => opened.transaction(store, 'readwrite').objectStore(store);
  for (const [key, base64] of Object.entries(files)) {
    const bytes = Uint8Array.from(atob(base64), (it) => it.charCodeAt(0));
    await result(access().put(new Blob([bytes]), key));
  }
  const all = {};
  for (const key of await result(access().getAllKeys())) {
    const blob = await result(access().get(key));
    all[key] = btoa(String.fromCharCode(...new Uint8Array(await blob.arrayBuffer())));
  }
  opened.close();
  return all;
}

export async function stateOf(page) {
  const [origin] = (await page.context().storageState({ indexedDB: true })).origins;
  origin.indexedDB.find(({ name }) => name === place.database).stores[0].records = [];
  const files = await page.evaluate(exchangeFiles, place);
  const { localStorage, indexedDB } = origin;
  return { localStorage, indexedDB, blobs: { ...place, files } };
}

/** Opens a node's page in a browser that has this state. */
export async function openWith(t, node, { blobs, localStorage = [], indexedDB }) {
  const origins = [{ origin: node.url, localStorage, indexedDB }];
  const page = await open(t, node, { storageState: { cookies: [], origins } });
  if (blobs) await page.evaluate(exchangeFiles, blobs);
  return page;
}
