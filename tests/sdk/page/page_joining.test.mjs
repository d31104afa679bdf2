// Devices that are removed, locked out or leave, and their ways back. All nodes are real.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, skip } from '../support/browser.mjs';
import {
  binary,
  eventually,
  freePort,
  gossipNode,
  memberNode,
  run,
  scratch,
  script,
} from '../support/murmur.mjs';
import {
  atModels,
  fakePrograms,
  firstPage,
  joinOnPages,
  membersOf,
  onLoopback,
  startProgram,
} from '../support/opening.mjs';
import { show } from '../support/page_household.mjs';

const echoes = (t) => ['--script', script(t, 'echo', [{ echo: true }])];
const button = (page, name) => page.getByRole('button', { name, exact: true });
const cardOf = (page, name) => page.getByRole('listitem', { name, exact: true });
const hasKey = (data) => existsSync(join(data, 'keyring.json'));
const narrow = { viewport: { width: 360, height: 640 } };

/** Starts a node on loopback that chooses its own id. `name` is only for the test's messages. */
async function started(t, name, words, data = scratch(t)) {
  const { PATH } = fakePrograms(t, { 'xdg-open': '' });
  const node = await startProgram(t, name, [binary, ...words, '--data', data, ...onLoopback], {
    PATH,
  });
  return Object.assign(node, { data });
}

const rename = async (node, name) =>
  assert.equal((await run(['rename', name, '--node', node.url])).code, 0);

async function devicesOf(t, node) {
  const page = await open(t, node, narrow);
  await show(page, 'devices');
  return page;
}

test('a device leaves its cluster only after a question', { skip }, async (t) => {
  const desk = await gossipNode(t, 'desk', ['up'], echoes(t));
  const page = await devicesOf(t, desk);
  const instead = button(page, 'Join another cluster instead');
  await instead.dblclick();
  await page.getByText('deletes the cluster’s key').waitFor();
  await button(page, 'Yes, leave this cluster').dispatchEvent('click', { detail: 2 });
  await button(page, 'Keep it').press('Enter');
  await instead.waitFor();
  assert.ok(hasKey(desk.data));

  await page.keyboard.press('Enter');
  await button(page, 'Yes, leave this cluster').click();
  await button(page, 'Start a cluster').waitFor();
  assert.ok(!hasKey(desk.data));
  assert.ok(await page.locator('.top nav').isHidden(), 'no view can be shown yet');
  await button(page, 'Start a cluster').click();
  await atModels(page);
  assert.ok(hasKey(desk.data));
  assert.equal(await desk.stop(), 0);
});

test('a removal names whom it locks out, and those join again', { skip }, async (t) => {
  const place = ['--gossip', `127.0.0.1:${await freePort()}`, '--peer-port', '0', '--port', '0'];
  const first = await memberNode(t, 'desk', ['up'], [...echoes(t), ...place]);
  const joining = (name, data) => gossipNode(t, name, ['join', first.token], echoes(t), data);
  const [attic, pi, sold, gift] = await Promise.all(
    ['attic', 'pi', 'sold', 'gift'].map((it) => joining(it)),
  );
  await membersOf(first, 5);
  // The attic goes before the desk's last start. The gift leaves, and so needs no key.
  assert.equal((await run(['leave', '--node', gift.url])).code, 0);
  await attic.stop();
  await membersOf(first, 3);
  await first.stop();
  const desk = await memberNode(t, 'desk', ['up'], [...echoes(t), ...place], { data: first.data });
  await membersOf(desk, 3);
  await rename(pi, 'Kitchen');
  const page = await devicesOf(t, desk);
  await cardOf(page, 'Kitchen').waitFor();
  await pi.stop();

  await button(page, 'Remove sold').click();
  await page.getByText('must join again: attic and Kitchen.').waitFor();
  await button(page, 'Remove sold').click();
  await page.getByText('attic and Kitchen did not get').waitFor();
  await page.reload();
  await page.getByText('attic and Kitchen did not get').waitFor();
  await sold.stop();

  const again = await joining('pi', pi.data);
  const theirs = await devicesOf(t, again);
  await button(theirs, 'Join again').click();
  assert.equal(await button(page, 'Join again').count(), 0);
  await button(theirs, 'Yes, leave this cluster').click();
  await joinOnPages(t, theirs, desk);
  assert.deepEqual(await membersOf(desk, 2), ['desk', 'pi']);
  await page.getByText(/^attic did not get/).waitFor();
  await again.stop();
  await cardOf(page, 'Kitchen').getByText('left', { exact: true }).waitFor();
  await page.getByText(/^attic did not get/).waitFor();
});

test('after murmur leave, murmur join gets the port of murmur open', async (t) => {
  const desk = await gossipNode(t, 'desk', ['up'], echoes(t));
  const member = await gossipNode(t, 'pi', ['join', desk.token], echoes(t));
  await membersOf(desk, 2);
  const { data } = member;
  await member.stop();
  await membersOf(desk, 1);
  assert.equal((await run(['remove', 'pi', '--node', desk.url])).code, 0);
  const pi = await started(t, 'pi', ['open'], data);

  assert.equal((await run(['leave', '--data', data])).code, 0);
  await assert.rejects(pi.health());
  const flags = ['--data', data, '--gossip', '127.0.0.1:0', '--port', new URL(pi.url).port];
  const child = spawn(binary, ['join', ...flags]);
  t.after(() => child.kill('SIGKILL'));
  let shown = '';
  child.stdout.on('data', (text) => (shown += text));
  const digits = () => /(\d{3}) (\d{3}) +\(desk\)/.exec(shown)?.slice(1).join('');
  await eventually(digits, 'it shows digits');
  const admit = async () => (await run(['admit', digits(), '--node', desk.url])).code === 0;
  await eventually(admit, 'the desk admits it');
  child.stdin.write('\n');
  assert.deepEqual(await membersOf(desk, 2), ['desk', 'pi']);
});

test('devices that join are shown by their names, and not by ids', { skip }, async (t) => {
  const desk = await started(t, 'Study', ['up', ...echoes(t)]);
  await rename(desk, 'Study');
  const ours = await devicesOf(t, desk);
  const laptop = await started(t, 'laptop', ['open']);
  const page = await firstPage(t, laptop);
  const joinsAs = async (name) => {
    await button(page, 'Join its cluster').click();
    await page.getByRole('region', { name: 'Study', exact: true }).waitFor();
    await page.getByText(`It says that ${name} wants to join`).waitFor();
    await ours.getByRole('region', { name: `${name} wants to join`, exact: true }).waitFor();
    await button(page, 'Back').click();
  };
  await joinsAs((await laptop.health()).node); // the host's name, while it has no id

  await button(page, 'Start a cluster').click();
  await atModels(page);
  await rename(laptop, '廚房');
  await show(page, 'devices');
  await button(page, 'Join another cluster instead').click();
  await button(page, 'Yes, leave this cluster').click();
  await joinsAs('廚房');
  await joinOnPages(t, page, desk);
  await cardOf(ours, '廚房').waitFor();
});
