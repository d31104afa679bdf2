// Gives files to a node's page, as a user does.

export const chip = (page, name) =>
  page.locator('.composer').getByRole('listitem', { name, exact: true });

/** Presses a button by keyboard and chooses files, given as `{ name: content }`. */
export async function choose(page, files, button = 'Attach files') {
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: button }).press('Enter');
  const file = ([name, content]) => ({ name, mimeType: '', buffer: Buffer.from(content) });
  await (await chooser).setFiles(Object.entries(files).map(file));
}

/** Chooses files, and waits until the node has accepted or refused each. */
export async function attach(page, files) {
  await choose(page, files);
  for (const name of Object.keys(files)) {
    await chip(page, name).waitFor();
    await chip(page, name).getByRole('progressbar').waitFor({ state: 'detached' });
  }
}

/** Drags files and folders from the disk onto the page, through the browser's own input. */
export async function drop(page, paths) {
  const browser = await page.context().newCDPSession(page);
  const data = { items: [], files: paths, dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop']) {
    await browser.send('Input.dispatchDragEvent', { type, x: 200, y: 20, data });
  }
}

/** Pastes `texts` (by media type) and `files` (by name). Returns whether the page took them. */
export const paste = (page, texts, files = {}) =>
  page.getByRole('textbox', { name: 'Ask something' }).evaluate(
    (area, given) => {
      const clipboardData = new DataTransfer();
      for (const [type, text] of Object.entries(given.texts)) clipboardData.setData(type, text);
      for (const [name, text] of Object.entries(given.files))
        clipboardData.items.add(new File([text], name));
      return !area.dispatchEvent(
        new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }),
      );
    },
    { texts, files },
  );

/** Calls a method of the browser's store of files, such as "count" or "clear". */
export const keptFiles = (page, method) =>
  page.evaluate(async (method) => {
    const result = (call) =>
      new Promise((resolve) => (call.onsuccess = () => resolve(call.result)));
    const database = await result(indexedDB.open('murmur-files'));
    return result(database.transaction('files', 'readwrite').objectStore('files')[method]());
  }, method);

/** Finds the sources of finished answers, without the passages that are shown while one waits. */
export const sources = (page) => page.locator('.sources:not(.found)');
