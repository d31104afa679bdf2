// The link for phones, in a home network of its own: it lasts until something ends it.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { get } from 'node:https';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { browserIn, open, put, skip as noBrowser } from '../support/browser.mjs';
import { eventually, memberNode, run, scratch, script, startNodeAt } from '../support/murmur.mjs';
import { enterNamespaces, execute } from '../support/namespaces.mjs';

const skip = await enterNamespaces(fileURLToPath(import.meta.url));
const address = (verb, own = '192.168.7.2') =>
  execute('ip', 'address', verb, `${own}/24`, 'dev', 'home');
const atRouter = (...words) => execute('ip', '-n', 'router', ...words);
/** Plugs the device into the router with this hardware address. All have the same subnet. */
function plugInto(router, own = '192.168.7.2') {
  execute('ip', 'address', 'flush', 'dev', 'home');
  atRouter('link', 'set', 'lan', 'address', router);
  address('add', own);
  execute('ip', 'route', 'add', 'default', 'via', '192.168.7.1');
}
const [ourRouter, otherRouter] = ['02:00:00:00:00:01', '02:00:00:00:00:02'];
if (!skip) {
  execute('mount', '-t', 'tmpfs', 'none', '/run');
  execute('ip', 'netns', 'add', 'router');
  execute('ip', 'link', 'add', 'home', 'type', 'veth', 'peer', 'name', 'lan', 'netns', 'router');
  execute('ip', 'link', 'set', 'home', 'up');
  atRouter('link', 'set', 'lan', 'up');
  atRouter('address', 'add', '192.168.7.1/24', 'dev', 'lan');
  plugInto(ourRouter);
}

const source = (t) => ['--script', script(t, 's', [{ answer: 'Yes.' }])];
const member = (t, name, data, verb = ['up']) =>
  memberNode(t, name, verb, [...source(t), '--port', '0'], { data });

const linkOf = async (node) => (await (await fetch(`${node.url}/murmur/phone`)).json()).url;

async function change(node, path = '') {
  const request = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{}' };
  const response = await fetch(`${node.url}/murmur/phone${path}`, request);
  assert.equal(response.status, 200);
  return (await response.json()).url;
}

/** Resolves with a response and the server's certificate. Without `ca` it accepts any. */
const visit = (url, { ca, headers } = {}) =>
  new Promise((resolve, reject) => {
    get(url, { ca, headers, rejectUnauthorized: Boolean(ca), agent: false }, (response) => {
      const certificate = new X509Certificate(response.socket.getPeerCertificate().raw);
      let body = '';
      response.on('data', (text) => (body += text));
      response.on('end', () => resolve({ status: response.statusCode, body, certificate }));
    }).on('error', reject);
  });

/** Resolves with the status that a phone with this link gets, or with why it gets none. */
function statusAt(link, ca) {
  const { origin, hash } = new URL(link);
  const headers = { Authorization: `Bearer ${hash.slice('#key='.length)}` };
  return visit(`${origin}/v1/models`, { ca, headers }).then(
    ({ status }) => status,
    ({ code, message }) => (/^E(CONN|NET|HOST)/.test(code) ? 'closed' : message),
  );
}

const authorityOf = async (node) => (await fetch(`${node.url}/murmur/phone/certificate`)).text();

test('the link, a new one and their end each survive a restart', { skip }, async (t) => {
  const data = scratch(t);
  let desk = await member(t, 'desk', data);
  const restart = async () => {
    desk.signal('SIGKILL');
    await desk.stop();
    desk = await member(t, 'desk', data);
  };
  assert.equal(await linkOf(desk), '');
  const link = await change(desk);
  assert.equal(statSync(join(data, 'phone')).mode & 0o777, 0o600);
  await restart();
  assert.equal(await statusAt(link), 200);
  assert.equal(await linkOf(desk), link);
  assert.ok(!desk.log.join('').includes(link.split('=')[1]), 'the key is in no log');

  const renewed = await change(desk, '/renew');
  await restart();
  assert.deepEqual([await statusAt(link), await statusAt(renewed)], [401, 200]);

  await change(desk, '/close');
  assert.equal(await statusAt(renewed), 'closed');
  await restart();
  assert.deepEqual([await linkOf(desk), await statusAt(renewed)], ['', 'closed']);
});

test('a node without a cluster keeps it too, and waits for the network', { skip }, async (t) => {
  const home = scratch(t);
  const start = (port) => startNodeAt(t, port, source(t), { XDG_DATA_HOME: home });
  const first = await start(8500);
  const link = await change(first);
  await first.stop();
  assert.equal(await linkOf(await start(8501)), '', 'another node has no link');
  address('del');
  const again = await start(8500).finally(() => plugInto(ourRouter));
  await eventually(async () => (await statusAt(link)) === 200, 'the link works again');
  assert.equal(await linkOf(again), link);
});

test('programs download its certificate, which the node keeps', { skip }, async (t) => {
  const data = scratch(t);
  const desk = await member(t, 'desk', data);
  assert.equal((await fetch(`${desk.url}/murmur/phone/certificate`)).status, 404);
  const link = await change(desk);
  const place = `${new URL(link).origin}/murmur/phone/certificate`;
  const { body: ca, certificate } = await visit(place);
  assert.equal(ca, await authorityOf(desk));
  assert.doesNotMatch(ca, /PRIVATE/);
  assert.equal(await statusAt(link, ca), 200);

  // Apple's systems require these, and Android installs only authorities.
  const days = (Date.parse(certificate.validTo) - Date.parse(certificate.validFrom)) / 86_400_000;
  assert.ok(days <= 825);
  assert.deepEqual(certificate.keyUsage, ['1.3.6.1.5.5.7.3.1']);
  assert.equal(certificate.subjectAltName, 'IP Address:192.168.7.2');
  assert.ok(new X509Certificate(ca).ca);
  writeFileSync(join(data, 'ca.pem'), ca);
  const text = `${execute('openssl', 'x509', '-in', join(data, 'ca.pem'), '-text')}`;
  assert.match(text, /Permitted:\s+DNS:invalid\s+IP:192.168.7.0\/255.255.255.0\n/);

  await change(desk, '/renew');
  await desk.stop();
  await member(t, 'desk', data);
  assert.equal((await visit(place, { ca })).certificate.fingerprint, certificate.fingerprint);
});

test('it follows a new address, but not into another network', { skip }, async (t) => {
  t.after(() => plugInto(ourRouter));
  const desk = await member(t, 'desk', scratch(t));
  const link = await change(desk);
  const ca = await authorityOf(desk);
  plugInto(otherRouter);
  const waits = async () => (await (await fetch(`${desk.url}/murmur/phone`)).json()).waiting;
  await eventually(waits, 'it notices the other router');
  assert.equal(await statusAt(link), 'closed');

  plugInto(ourRouter, '192.168.7.3');
  const moved = link.replace('192.168.7.2', '192.168.7.3');
  await eventually(async () => (await linkOf(desk)) === moved, 'it is back');
  assert.equal(await statusAt(moved, ca), 200);
});

test('a phone moves its chats from an HTTP link', { skip: skip || noBrowser }, async (t) => {
  const data = scratch(t);
  await (await member(t, 'desk', data)).stop();
  writeFileSync(join(data, 'phone'), `${'a'.repeat(32)} 8600 0\n`, { mode: 0o600 });
  const desk = await member(t, 'desk', data);
  const url = await linkOf(desk);
  assert.equal(url, `http://192.168.7.2:8600/#key=${'a'.repeat(32)}`);
  const phone = await open(t, { url }, { ignoreHTTPSErrors: true });
  await put(phone, 'Is it Tuesday?');
  await phone.locator('.end').waitFor();

  const page = await open(t, desk);
  await page.getByRole('link', { name: 'Devices' }).click();
  await page.getByText('“Export all chats” on each phone').waitFor();
  await page.getByRole('button', { name: 'Make a new link' }).click();
  await page.getByText('Has each phone exported its chats?').waitFor();
  assert.equal(await linkOf(desk), url);
  await phone.getByText('Move or keep chats').click();
  const [download] = await Promise.all([
    phone.waitForEvent('download'),
    phone.getByRole('button', { name: 'Export all chats' }).click(),
  ]);
  await page.getByRole('button', { name: 'Yes, end this link' }).click();
  await page.getByText('https://192.168.7.2:8600/#key=').waitFor();

  await phone.goto(await linkOf(desk));
  await phone.getByText('Move or keep chats').click();
  await phone.locator('.chat-tools input[type=file]').setInputFiles(await download.path());
  await phone.getByText('Chats imported: 1. Already here: 0.').waitFor();
});

test('a new link works in the open tabs of a phone', { skip: skip || noBrowser }, async (t) => {
  const desk = await member(t, 'desk', scratch(t));
  const browser = await browserIn(t, 'router', scratch(t));
  const phone = await open(t, { url: await change(desk) }, { browser, ignoreHTTPSErrors: true });
  const answers = async (page, question) => {
    await put(page, question);
    await page.locator('.turn', { hasText: question }).getByText('Yes.').first().waitFor();
    assert.equal(new URL(page.url()).hash, '', 'the key is not left in the address');
  };
  await answers(phone, 'Is it Monday?');
  const other = await phone.context().newPage();
  await assert.rejects(other.goto(desk.url), /CONNECTION_REFUSED|UNREACHABLE|DISCONNECTED/);

  // The tab has not noticed that its key has ended.
  await phone.goto(await change(desk, '/renew'));
  await answers(phone, 'Is it Tuesday?');

  const newest = await change(desk, '/renew');
  await Promise.all([phone.reload(), other.goto(new URL(newest).origin)]);
  for (const page of [phone, other]) await page.locator('.key h2').waitFor();
  await phone.goto(newest);
  await other.locator('.line textarea').waitFor();
  await answers(phone, 'Is it Wednesday?');
});

test('leaving the cluster ends it', { skip }, async (t) => {
  const data = scratch(t);
  const desk = await member(t, 'desk', data);
  const link = await change(desk);
  assert.equal((await run(['leave', '--node', desk.url])).code, 0);
  await desk.stop();
  assert.ok(!existsSync(join(data, 'phone')));
  await member(t, 'desk', data);
  assert.equal(await statusAt(link), 'closed');
});

test('a removed device ends it', { skip }, async (t) => {
  const desk = await member(t, 'desk', scratch(t));
  const sold = await member(t, 'sold', scratch(t), ['join', desk.token]);
  await eventually(async () => (await desk.health()).peers.up.includes('sold'), 'they meet');
  const [ours, theirs] = [await change(desk), await change(sold)];
  assert.equal((await run(['remove', 'sold', '--node', desk.url])).code, 0);
  await eventually(async () => (await linkOf(sold)) === '', 'it notices', 90_000);
  assert.deepEqual([await statusAt(ours), await statusAt(theirs)], [200, 'closed']);
  assert.ok(!existsSync(join(sold.data, 'phone')));
});
