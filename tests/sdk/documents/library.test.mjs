// `murmur library`, `murmur ask --library` and `--out`, and libraries on the page.
import assert from 'node:assert/strict';
import { readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, put, skip } from '../support/browser.mjs';
import { deskAndPi, folderOf, question, reader, shed } from '../support/document_nodes.mjs';
import { eventually, run, scratch } from '../support/murmur.mjs';
import { chip, sources } from '../support/page_files.mjs';

const changed = 'The code of the bicycle shed is 2648 now.';
const files = { 'rent.txt': 'It costs 900 euros.', 'yard/shed.md': shed, 'pets.txt': 'No cats.' };

/** Returns functions that run a command against the node, and check its exit code. */
function commandsFor(node, env) {
  const ends = async (expected, ...words) => {
    const { code, stdout, stderr } = await run([...words, '--node', node.url], { env });
    assert.equal(code, expected, stderr);
    return stdout + stderr;
  };
  const murmur = (...words) => ends(0, ...words);
  const asking = ['ask', '--plan', 'lookup', '--library', 'house', question];
  return { ends, murmur, asking, answer: () => murmur(...asking) };
}

test('a library follows its folder, and lasts until it is removed', async (t) => {
  const folder = folderOf(t, 'house', files);
  const facts = [shed, changed];
  const first = await reader(t, 'desk', { facts });
  const { asking } = commandsFor(first);
  let { ends, murmur, answer } = commandsFor(first);
  const add = () => murmur('library', 'add', folder);
  assert.match(await murmur('library'), /^no libraries/);
  assert.match(await add(), /^house: 3 new or changed, 0 unchanged, 0 removed, 0 skipped/);
  assert.match(await murmur('library'), /^house: 3 files/);
  assert.match(await answer(), /7391.*yard\/shed\.md, line 1.*library house has 3 files/s);

  await t.test('an update sends only what has changed', async () => {
    assert.match(await add(), /0 new or changed, 3 unchanged/);
    writeFileSync(join(folder, 'yard/shed.md'), changed);
    assert.match(await add(), /1 new or changed, 2 unchanged, 0 removed/);
    assert.match(await answer(), /2648/);
    assert.doesNotMatch(await answer(), /7391/);
  });

  await t.test('it survives a restart', async () => {
    await first.stop();
    const second = await reader(t, 'desk', { facts, data: first.data });
    ({ ends, murmur, answer } = commandsFor(second));
    assert.match(await answer(), /2648.*yard\/shed\.md, line 1/s);
    assert.match(await add(), /0 new or changed, 3 unchanged/);
  });

  await t.test('a deleted file gives no more answers', async () => {
    rmSync(join(folder, 'yard/shed.md'));
    assert.match(await add(), /0 new or changed, 2 unchanged, 1 removed/);
    assert.doesNotMatch(await answer(), /2648|shed\.md/);
  });

  await t.test('after rm, its name is unknown', async () => {
    assert.match(await murmur('library', 'rm', 'house'), /house is removed/);
    assert.match(await ends(1, ...asking), /there is no library house/);
    assert.match(await ends(1, 'library', 'rm', 'house'), /there is no library house/);
    assert.match(await murmur('library'), /^no libraries/);
    assert.equal(readFileSync(join(folder, 'pets.txt'), 'utf8'), files['pets.txt']);
  });
});

test('another folder of the same name is refused, but a moved one is not', async (t) => {
  const { ends, murmur, answer } = commandsFor(await reader(t, 'desk'));
  const first = folderOf(t, 'house', files);
  const second = folderOf(t, 'house', { 'yard/shed.md': changed });
  await murmur('library', 'add', first);
  assert.match(await ends(2, 'library', 'add', second), /another folder,\s+\/.*house;/s);
  assert.match(await answer(), /7391/);
  assert.match(await murmur('library', 'add', second, '--name', 'other'), /1 new/);
  const moved = join(scratch(t), 'house');
  renameSync(first, moved);
  rmSync(join(moved, 'pets.txt'));
  assert.match(await murmur('library', 'add', moved), /2 unchanged, 1 removed/);
});

test('a library without a known folder is recognised by its files', async (t) => {
  const node = await reader(t, 'desk');
  const { ends, murmur } = commandsFor(node);
  const upload = { method: 'POST', body: 'Old.' };
  await fetch(`${node.url}/murmur/library?name=house&file=pets.txt`, upload);
  await ends(2, 'library', 'add', folderOf(t, 'house', { 'other.txt': shed }));
  assert.match(await murmur('library', 'add', folderOf(t, 'house', files)), /3 new/);
});

test('once a library is local, no other device reads it', async (t) => {
  const { desk } = await deskAndPi(t);
  await eventually(async () => (await desk.health()).peers.up.includes('pi'), 'pi takes work');
  const { murmur } = commandsFor(desk);
  const folder = folderOf(t, 'house', { 'long.txt': `${shed}\n\n`.repeat(1500) });
  const readers = async () => {
    const flags = ['--json', '--library', 'house', '--plan', 'minions', '--supervisor', 'pi'];
    return new Set((await murmur('ask', ...flags, question)).match(/(?<=")(desk|pi)(?=")/g));
  };
  await murmur('library', 'add', folder);
  assert.ok((await readers()).has('pi'));
  await murmur('library', 'add', folder, '--plan', 'local');
  await murmur('library', 'add', folder);
  assert.deepEqual([...(await readers())], ['desk']);
});

test('a file that is not UTF-8 arrives as it is', async (t) => {
  const fact = 'The code of the bicycle shed is 7391, says Frau Müller in Köln, with Grüße.';
  const { murmur, answer } = commandsFor(await reader(t, 'desk', { facts: [fact] }));
  const encoded = [Buffer.from(fact, 'latin1'), Buffer.from(`\uFEFF${fact}`, 'utf16le')];
  for (const [index, bytes] of encoded.entries()) {
    await murmur('library', 'add', folderOf(t, 'house', { [`${index}.txt`]: bytes }));
    assert.match(await answer(), /\.txt, line 1\s+"[^"]*Frau Müller in Köln, with Grüße/);
    await murmur('library', 'rm', 'house');
  }
});

test('another API key sees nothing of a library', async (t) => {
  const keys = ['anna-0123456789abcdef', 'bert-0123456789abcdef'];
  const keyFile = join(scratch(t), 'keys');
  writeFileSync(keyFile, keys.join('\n'), { mode: 0o600 });
  const node = await reader(t, 'desk', { flags: ['--api-key-file', keyFile] });
  const [anna, bert] = keys.map((key) => commandsFor(node, { MURMUR_API_KEY: key }));
  await anna.murmur('library', 'add', folderOf(t, 'house', files));
  assert.match(await bert.murmur('library'), /^no libraries/);
  const headers = { Authorization: `Bearer ${keys[1]}` };
  const listed = await fetch(`${node.url}/murmur/library?name=house`, { headers });
  assert.deepEqual(await listed.json(), { data: [] });
  assert.match(await bert.ends(1, ...bert.asking), /there is no library house/);
  assert.match(await bert.ends(1, 'library', 'rm', 'house'), /there is no library house/);
  assert.match(await anna.answer(), /7391/);
});

test('bad names are refused, and an unreadable file is skipped and named', async (t) => {
  const node = await reader(t, 'desk');
  const { ends, murmur, answer } = commandsFor(node);
  const folder = folderOf(t, 'house', { ...files, 'broken.pdf': '%PDF-1.4\n' });
  for (const name of ['x'.repeat(81), 'two\nlines']) {
    assert.match(await ends(1, 'library', 'add', folder, '--name', name), /name of 1 to 80 bytes/);
  }
  const upload = { method: 'POST', body: shed };
  for (const query of ['file=a', 'name=a', 'name=a&file=%1B', `name=a&file=${'x'.repeat(513)}`]) {
    const response = await fetch(`${node.url}/murmur/library?${query}`, upload);
    assert.deepEqual([response.status, (await response.json()).error.code], [400, 'invalid_value']);
  }
  assert.match(await ends(2, 'library', 'add', join(folder, 'pets.txt')), /is not a folder/);
  assert.match(await murmur('library'), /^no libraries/);
  assert.match(await murmur('library', 'add', folder), /3 new .* 1 skipped.*skipped broken\.pdf/s);
  assert.match(await answer(), /7391/);
});

test('--out saves the answer, but never over its input', async (t) => {
  const { ends } = commandsFor(await reader(t, 'desk'));
  const folder = folderOf(t, 'house', { 'shed.txt': `${shed} It is green.` });
  const at = (name) => join(folder, name);
  const save = (code, out, input = at('shed.txt')) =>
    ends(code, 'ask', '--file', input, '--out', at(out), question);
  await save(0, 'answer.txt');
  assert.match(readFileSync(at('answer.txt'), 'utf8'), /^The code .* 7391\..*\n$/);
  symlinkSync(at('shed.txt'), at('link.txt'));
  for (const words of [['shed.txt'], ['link.txt'], ['shed.txt', folder]]) {
    assert.match(await save(2, ...words), /would replace the original/);
  }
  assert.match(await save(2, 'gone/answer.txt'), /cannot be written/);
  assert.equal(readFileSync(at('shed.txt'), 'utf8'), `${shed} It is green.`);
});

test('the page keeps a folder, and asks its library', { skip }, async (t) => {
  const node = await reader(t, 'desk');
  const page = await open(t, node);
  const folder = folderOf(t, 'house', files);
  await page.getByText('Libraries', { exact: true }).click();
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'Keep or update a folder' }).click();
  await (await chooser).setFiles(folder);
  await page.getByRole('button', { name: 'house (3)' }).click();
  await chip(page, 'house').waitFor();
  await put(page, question);
  await sources(page).getByText('yard/shed.md, line 1').click();
  assert.equal(await page.locator('.passage mark').innerText(), shed);
  assert.deepEqual(page.complaints, []);
  assert.match(await commandsFor(node).murmur('library', 'add', folder), /0 new .* 3 unchanged/);
});
