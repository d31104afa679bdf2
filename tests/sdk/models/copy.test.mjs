// A device is told what it adds, and takes the model of another one in one step.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, skip } from '../support/browser.mjs';
import { buildDir, eventually, gossipNode, run, scratch } from '../support/murmur.mjs';
import { show } from '../support/page_household.mjs';

const ENGINE = ['--threads', '1', '--gpu', 'off'];
const source = join(buildDir, 'models', 'specialist-1.gguf');

const selfOf = async (node) =>
  (await (await fetch(`${node.url}/murmur/peers`)).json()).members.find((it) => it.self);
const copy = (node, ...args) => run(['copy', ...args, '--node', node.url, '--data', node.data]);

/** Starts a desk with a model that `place` puts into its folder, and a laptop without one. */
async function deskAndLaptop(t, place = fs.copyFileSync) {
  const data = scratch(t);
  fs.mkdirSync(join(data, 'models'), { mode: 0o700 });
  place(source, join(data, 'models', 'wise.gguf'));
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', 'wise', ...ENGINE], data);
  const flags = ['--model', 'none', ...ENGINE];
  const laptop = await gossipNode(t, 'laptop', ['join', desk.token], flags);
  const isKnown = (it) => (place === fs.symlinkSync ? it?.adds : it?.copy_from === 'desk');
  await eventually(async () => isKnown(await selfOf(laptop)), 'advice', 30_000);
  return { desk, laptop };
}

test('murmur copy follows the advice of murmur peers', async (t) => {
  const { desk, laptop } = await deskAndLaptop(t);
  const { stderr } = await run(['peers', '--node', laptop.url]);
  assert.match(stderr, /^laptop: It passes questions on to the others\. With the model of desk/m);
  assert.match(stderr, /Type:\s+murmur\s+copy/);

  const refused = await copy(laptop, 'attic');
  assert.match(refused.stderr, /called attic; name one of these: desk \(wise\)/);
  const copied = await copy(laptop);
  assert.equal(copied.stdout, 'this device now runs wise\n', copied.stderr);
  const file = join(laptop.data, 'models', 'wise.gguf');
  assert.ok(fs.readFileSync(file).equals(fs.readFileSync(source)));
  const { model_hash: hash } = await selfOf(desk);
  await eventually(async () => (await selfOf(laptop)).model_hash === hash, 'the same model');
  const after = await selfOf(laptop);
  assert.match(after.adds, /reads documents, and votes/);
  assert.equal(after.copy_from, '');
  assert.equal((await copy(laptop, 'desk')).code, 0, 'a second time changes nothing');
});

test('a model that its owner keeps outside the folder is not handed out', async (t) => {
  const { laptop } = await deskAndLaptop(t, fs.symlinkSync);
  assert.equal((await selfOf(laptop)).copy_from, '');
  const { code, stderr } = await copy(laptop, 'desk');
  assert.equal(code, 1);
  assert.match(stderr, /desk does not hand out wise; there, the file must be in the models folder/);
});

test('another model of the same name and size does not pass for it', async (t) => {
  const { laptop } = await deskAndLaptop(t);
  const other = fs.readFileSync(source);
  other[other.length - 1] ^= 1;
  fs.mkdirSync(join(laptop.data, 'models'), { mode: 0o700, recursive: true });
  fs.writeFileSync(join(laptop.data, 'models', 'wise.gguf'), other);
  assert.match((await copy(laptop)).stderr, /already another model wise/);
  assert.equal((await copy(laptop, '--name', 'wiser')).stdout, 'this device now runs wiser\n');
});

test('one click on the page does the same', { skip }, async (t) => {
  const { laptop } = await deskAndLaptop(t);
  const page = await open(t, laptop);
  await show(page, 'devices');
  await page.getByRole('button', { name: 'Copy the model of desk, and use it' }).click();
  const card = page.getByRole('listitem', { name: 'laptop', exact: true });
  await card.getByText(/reads documents, and votes/).waitFor();
  assert.equal((await selfOf(laptop)).model, 'wise');
});
