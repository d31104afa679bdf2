// A device in a home network of its own: others reach it by its address there.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { open, put, skip } from '../support/browser.mjs';
import { eventually, joiningNode, memberNode, run, scratch, script } from '../support/murmur.mjs';
import { enterNamespaces, execute } from '../support/namespaces.mjs';

const why = await enterNamespaces(fileURLToPath(import.meta.url));
if (!why) {
  execute('ip', 'link', 'add', 'home', 'type', 'veth', 'peer', 'name', 'router');
  for (const end of ['home', 'router']) execute('ip', 'link', 'set', end, 'up');
  execute('ip', 'address', 'add', '192.168.7.2/24', 'dev', 'home');
  execute('ip', 'route', 'add', 'default', 'dev', 'home');
}

const source = (t) => ['--script', script(t, 's', [{ answer: 'Yes.' }], { aggregates: false })];
const home = (t) =>
  memberNode(t, 'desk', ['up'], [...source(t), '--port', '0'], { data: scratch(t) });

test('a device finds the cluster in its network', { skip: why }, async (t) => {
  const desk = await home(t);
  const pi = await joiningNode(t, 'pi', 'desk', source(t), { under: [] });
  const waiting = await run(['admit', '--node', desk.url]);
  assert.match(waiting.stdout, new RegExp(`^murmur admit ${pi.digits.replace(' ', '')} .*: pi\n$`));
  assert.equal((await run(['admit', '000000', '--node', desk.url])).code, 1);
  const admitted = await run(['admit', ...pi.digits.split(' '), '--node', desk.url]);
  assert.equal(admitted.code, 0, admitted.stderr);
  const joined = await pi.confirm();
  const knows = async () => (await joined.health()).peers.up.includes('desk');
  await eventually(knows, 'the two ask each other');
  const { members } = await (await fetch(`${joined.url}/murmur/peers`)).json();
  assert.ok(members.every(({ address }) => address.startsWith('192.168.7.2:')), 'not on loopback');
});

test('a phone gets the page with one click, and a key', { skip: why || skip }, async (t) => {
  const desk = await home(t);
  const page = await open(t, desk);
  await page.getByRole('link', { name: 'Devices' }).click();
  await page.getByText('warns that the connection is not private').waitFor();
  await page.getByRole('button', { name: 'Open on your phone' }).click();
  await page.getByRole('img', { name: 'QR code' }).waitFor();
  const url = await page.locator('.phone code').textContent();
  assert.match(url, /^https:\/\/192\.168\.7\.2:\d+\/#key=[0-9a-f]{32}$/);

  const phone = { viewport: { width: 360, height: 640 }, isMobile: true, ignoreHTTPSErrors: true };
  const there = await open(t, { url }, phone);
  await put(there, 'Explain it.');
  await there.getByText('Yes.').waitFor();
  assert.ok(!there.url().includes('key='), 'the key is not left in the address');
  const stranger = await open(t, { url: new URL(url).origin }, phone);
  await stranger.getByText('This node needs a key').waitFor();

  await page.getByRole('button', { name: 'Close it again' }).click();
  await page.getByRole('button', { name: 'Yes, end this link' }).click();
  await there.getByText('scan its code again').waitFor();
});

test('a firewall before the port for peers is named', { skip: why }, async (t) => {
  const rule = ['pref', '1', 'ipproto', 'tcp', 'sport', '8499', 'blackhole'];
  execute('ip', 'rule', 'add', 'pref', '2', 'table', 'local');
  execute('ip', 'rule', 'del', 'pref', '0');
  execute('ip', 'rule', 'add', ...rule);
  const flags = [...source(t), '--port', '0'];
  const desk = await memberNode(t, 'desk', ['up'], [...flags, '--peer-port', '8499']);
  const pi = await memberNode(t, 'pi', ['join', desk.token], flags);
  const isTold = async (node) =>
    (await (await fetch(`${node.url}/murmur/peers`)).text()).includes('Allow TCP port');
  await eventually(() => isTold(pi), 'the port is named');
  assert.ok(!(await isTold(desk)));
  execute('ip', 'rule', 'del', ...rule);
  await eventually(async () => !(await isTold(pi)), 'the advice goes with its cause');
});
