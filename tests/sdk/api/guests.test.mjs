// Without keys, stored work is closed to other machines, a proxy's clients and other accounts.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { get } from 'node:http';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { clientOf, ended, requestLine, startBatch, upload } from '../support/batch_api.mjs';
import { open, skip as noBrowser } from '../support/browser.mjs';
import * as murmur from '../support/murmur.mjs';
import { enterNamespaces, execute } from '../support/namespaces.mjs';
import { startProgram } from '../support/opening.mjs';
import { choose } from '../support/page_files.mjs';
import { show } from '../support/page_household.mjs';

const skip =
  process.getuid() === 0
    ? await enterNamespaces(fileURLToPath(import.meta.url))
    : 'only root can act as other accounts';
const [desk, laptop] = ['10.9.0.1', '10.9.0.2'];
const [ada, bo, service] = [61501, 61502, 991];
if (!skip) for (const it of [desk, laptop]) execute('ip', 'address', 'add', it, 'dev', 'lo');

const { ask, scratch } = murmur;
const secret = 'The code of the safe is 7391.';
const json = { 'Content-Type': 'application/json' };

/** Starts a node that echoes, as this account and on all addresses. */
async function nodeOf(t, user, ...flags) {
  const folder = scratch(t);
  const program = join(folder, 'murmur'); // the build may lie where only root can enter
  fs.chmodSync(folder, 0o777);
  fs.copyFileSync(murmur.binary, program);
  fs.copyFileSync(murmur.script(t, 'plain', [{ echo: true }]), join(folder, 'model.json'));
  return startProgram(t, `${user}`, [
    ...['setpriv', `--reuid=${user}`, `--regid=${user}`, '--clear-groups'],
    ...['env', '-C', folder, `HOME=${folder}/home`, program, 'up', '--gossip=127.0.0.1:0'],
    ...['--script=model.json', ...(flags.length > 0 ? flags : ['--host=0.0.0.0'])],
  ]);
}

/** Returns a client whose connections reach the node from this account and address. */
async function clientAt(t, node, { user = 0, host = '127.0.0.1', localAddress, headers = {} }) {
  const port = Number(new URL(node.url).port);
  const relay = createServer((from) => {
    process.seteuid(user);
    const to = connect({ port, host, localAddress }); // it makes its socket in the next tick
    process.nextTick(() => process.seteuid(0));
    from.on('error', () => to.destroy()).pipe(to.on('error', () => from.destroy()));
    to.pipe(from);
    from.unref();
    to.unref();
  });
  await new Promise((resolve) => relay.listen(0, '127.0.0.1', resolve));
  t.after(() => void relay.close());
  const url = `http://127.0.0.1:${relay.address().port}`;
  const call = async (method, path, body, more = {}) => {
    const isJson = typeof body === 'object';
    const response = await fetch(url + path, {
      method,
      headers: { ...(isJson && json), ...headers, ...more },
      body: isJson ? JSON.stringify(body) : body,
    });
    const text = await response.text();
    const parsed = response.headers.get('content-type')?.includes('json') && JSON.parse(text);
    return { ...parsed, status: response.status, text, headers: response.headers };
  };
  return { url, call, sdk: clientOf({ url }) };
}

const fromLaptop = { host: desk, localAddress: laptop };
const byProxy = { headers: { 'X-Forwarded-For': '127.0.0.1' } };
const about = (file_id) =>
  ask([
    { type: 'file', file: { file_id, filename: 'safe.txt' } },
    { type: 'text', text: 'What is the code?' },
  ]);
const rename = (who) => who.call('POST', '/murmur/rename', { display_name: 'Mine' });
const listed = async (who, path) => (await who.call('GET', path)).data.map((it) => it.id);
const lists = ['/v1/files', '/v1/batches', '/murmur/library'];
const library = '/murmur/library?name=home&file=safe.txt';

/** Stores work of each kind that has a random id. Returns the requests that reach it. */
async function storeWork(who) {
  const file = await upload(who.sdk, secret, 'user_data', 'safe.txt');
  const batch = await ended(who.sdk, await startBatch(who.sdk, requestLine('a', ask(secret))));
  const order = { model: 'murmur', input: secret, background: true };
  const response = await who.call('POST', '/v1/responses', order);
  const document = await who.call('POST', '/murmur/documents?name=safe.txt', secret);
  return [
    ['GET', `/v1/files/${file.id}/content`],
    ['GET', `/v1/files/${batch.output_file_id}`],
    ['GET', `/v1/batches/${batch.id}/results`],
    ['GET', `/v1/responses/${response.id}`],
    ['POST', '/v1/chat/completions', about(file.id)],
    ['POST', '/v1/chat/completions', about(document.id)],
    ['DELETE', `/murmur/documents?id=${document.id}`],
    ['DELETE', `/v1/responses/${response.id}`],
    ['DELETE', `/v1/batches/${batch.id}`],
    ['DELETE', `/v1/files/${file.id}`],
  ];
}

async function assertAll(who, requests, status) {
  for (const it of requests) assert.equal((await who.call(...it)).status, status, `${it}`);
}

test("nobody else lists or reaches the owner's work", { skip }, async (t) => {
  const node = await nodeOf(t, ada);
  const owner = await clientAt(t, node, { user: ada });
  const work = await storeWork(owner);
  await owner.call('POST', library, secret);
  work.push(['POST', '/v1/chat/completions', about('library-home')]);
  const once = ['POST', '/v1/chat/completions', ask('Hi'), { 'Idempotency-Key': 'a'.repeat(20) }];
  await owner.call(...once);
  const others = [fromLaptop, { ...byProxy, user: ada }, { user: bo }, { user: bo, host: desk }];
  for (const how of others) {
    const other = await clientAt(t, node, how);
    for (const path of [...lists, '/files/', '/v1/v1/batches', '/murmur/library?name=home']) {
      assert.deepEqual(await listed(other, path), [], path);
    }
    await assertAll(other, work, 404);
    assert.equal((await rename(other)).status, 403);
    assert.equal((await other.call('GET', '/murmur/phone')).status, 403);
    assert.equal((await other.call('POST', '/api/pull', { model: 'qwen3:4b' })).status, 403);
    assert.equal((await other.call(once[0], once[1], ask('Hello'), once[3])).status, 200);
  }
  for (const path of lists) assert.notDeepEqual(await listed(owner, path), [], path);
  await assertAll(owner, work, 200);
});

test('guests reach their work by its id alone, from any address', { skip }, async (t) => {
  const node = await nodeOf(t, ada);
  const [guest, proxied, owner, other] = await Promise.all(
    [fromLaptop, byProxy, { user: ada }, { user: bo }].map((how) => clientAt(t, node, how)),
  );
  const work = await storeWork(guest);
  for (const path of lists) {
    const { data, murmur: more } = await guest.call('GET', path, undefined, {
      'Anthropic-Version': '2023-06-01',
    });
    assert.deepEqual([data, /--api-key-file/.test(more.unlisted)], [[], true], path);
  }
  assert.equal((await guest.call('POST', library, secret)).error.code, 'key_needed');
  await assertAll(other, work, 404);
  await assertAll(proxied, work, 200);

  await t.test('the owner sees it and can delete it', async () => {
    const again = await storeWork(guest);
    assert.equal((await listed(owner, '/v1/batches')).length, 1);
    await assertAll(owner, again.slice(-3), 200);
    await assertAll(guest, again.slice(-3), 404);
  });

  await t.test("a document's id does not follow from its content", async () => {
    const idOf = async (who, salt = '') =>
      (await who.call('POST', `/murmur/documents?name=safe.txt&salt=${salt}`, secret)).id;
    const [own, others] = ['a'.repeat(16), 'b'.repeat(16)];
    const ids = [await idOf(owner)];
    for (const salt of ['', '', 'short', 'short', own, others]) ids.push(await idOf(guest, salt));
    assert.equal(new Set(ids).size, ids.length);
    assert.deepEqual([await idOf(owner, own), await idOf(proxied, own)], [ids[0], ids[5]]);
  });

  await t.test('only a long idempotency key replays an answer', async () => {
    const isReplayed = async (key) => {
      const once = ['POST', '/v1/chat/completions', ask('Hi'), { 'Idempotency-Key': key }];
      assert.equal((await guest.call(...once)).status, 200);
      return (await proxied.call(...once)).headers.has('Idempotent-Replayed');
    };
    assert.equal(await isReplayed('order-1'), false);
    assert.equal(await isReplayed('c'.repeat(16)), true);
  });

  await t.test('murmur batch runs, and says why it lists nothing', async () => {
    const batch = (...words) =>
      murmur.run(['batch', ...words, '--node', guest.url], { input: 'A kite.\n' });
    assert.match((await batch('Repeat this:', '-')).stdout, /A kite/);
    assert.match((await batch('--list')).stderr, /only on its own machine/);
  });
});

test('another account has stored work of its own', { skip }, async (t) => {
  const node = await nodeOf(t, ada);
  const [other, third, owner] = await Promise.all(
    [bo, 65534, ada].map((user) => clientAt(t, node, { user })),
  );
  const work = await storeWork(other);
  await other.call('POST', library, secret);
  for (const path of lists) {
    assert.notDeepEqual(await listed(other, path), [], path);
    assert.deepEqual([await listed(third, path), await listed(owner, path)], [[], []], path);
  }
  await assertAll(third, work, 404);
  await assertAll(other, work, 200);
  assert.match((await rename(other)).error.message, /belongs to another account/);
});

const noIpv6 = skip || (!fs.existsSync('/proc/net/tcp6') && 'this needs IPv6');

test('the account counts at each address of the machine', { skip: noIpv6 }, async (t) => {
  const node = await nodeOf(t, ada, '--host=::');
  for (const host of ['127.0.0.1', '127.0.0.2', '::1', '::ffff:127.0.0.1', desk]) {
    const statuses = [];
    for (const user of [ada, 0, bo]) {
      statuses.push((await rename(await clientAt(t, node, { user, host }))).status);
    }
    assert.deepEqual(statuses, [200, 200, 403], host);
  }
});

test('a key lets another account in, but does not let it manage', { skip }, async (t) => {
  const key = 'family-0123456789abcdef';
  const file = join(scratch(t), 'keys');
  fs.chmodSync(join(file, '..'), 0o755);
  fs.writeFileSync(file, key, { mode: 0o600 });
  fs.chownSync(file, ada, ada);
  const node = await nodeOf(t, ada, '--host=0.0.0.0', `--api-key-file=${file}`);
  const headers = { Authorization: `Bearer ${key}` };
  const [owner, other, far] = await Promise.all(
    [{ user: ada }, { user: bo }, fromLaptop].map((how) => clientAt(t, node, { ...how, headers })),
  );
  await far.call('POST', library, secret);
  for (const who of [owner, other, far]) {
    assert.deepEqual(await listed(who, '/murmur/library'), ['library-home']);
  }
  assert.deepEqual([(await rename(owner)).status, (await rename(other)).status], [200, 403]);
});

test("a web site's name for this machine makes a guest", { skip }, async (t) => {
  const node = await nodeOf(t, 0, '--host=0.0.0.0', '--host-name=ai.example');
  const { port } = new URL(node.url);
  const statusAs = (name) =>
    new Promise((resolve) => {
      const headers = { Host: `${name}:${port}` };
      get({ host: '127.0.0.1', port, path: '/murmur/phone', headers }, (it) =>
        resolve(it.resume().statusCode),
      );
    });
  const machine = fs.readFileSync('/proc/sys/kernel/hostname', 'utf8').trim();
  for (const name of ['desk', 'desk.local', 'ai.example', `${machine}.fritz.box`, desk]) {
    assert.equal(await statusAs(name), 200, name);
  }
  assert.equal(await statusAs('site.example'), 403);
});

/** Gives this test's namespace the service's accounts. Returns the path of its list of groups. */
function installService(t) {
  const folder = scratch(t);
  const entry = (name, id) => `${name}:x:${id}:${id}::/:/bin/false\n`;
  const users = entry('root', 0) + entry('murmur', service) + entry('ada', ada) + entry('bo', bo);
  for (const [name, text] of [
    ['passwd', users],
    ['group', `murmur:x:${service}:ada\n`],
  ]) {
    fs.writeFileSync(join(folder, name), text, { mode: 0o644 });
    execute('mount', '--bind', join(folder, name), `/etc/${name}`);
    t.after(() => execute('umount', '--lazy', `/etc/${name}`));
  }
  return join(folder, 'group');
}

test('root and the group murmur own the service, and no other node', { skip }, async (t) => {
  const groups = installService(t);
  const node = await nodeOf(t, service);
  const [root, member, other] = await Promise.all(
    [0, ada, bo].map((user) => clientAt(t, node, { user })),
  );
  const { id } = await upload(root.sdk, secret, 'user_data');
  assert.deepEqual([(await rename(root)).status, (await rename(member)).status], [200, 200]);
  assert.deepEqual([await listed(member, lists[0]), await listed(other, lists[0])], [[id], []]);
  assert.match((await rename(other)).error.message, /sudo usermod -aG murmur bo$/);

  await t.test('the page names the command', { skip: noBrowser }, async (t) => {
    const phone = (page) => page.getByRole('button', { name: 'Open on your phone' });
    const command = (page) => page.getByText('sudo usermod -aG murmur bo');
    const refused = await open(t, other);
    await show(refused, 'devices');
    await command(refused).waitFor();
    const allowed = await open(t, member);
    await show(allowed, 'devices');
    await phone(allowed).waitFor();
    assert.deepEqual([await phone(refused).count(), await command(allowed).count()], [0, 0]);
  });

  fs.writeFileSync(groups, `murmur:x:${service}:ada,bo\n`);
  assert.equal((await rename(other)).status, 200);
  await node.stop();
  assert.equal((await rename(await clientAt(t, await nodeOf(t, ada), { user: bo }))).status, 403);
});

test("a guest's page keeps its own batches", { skip: skip || noBrowser }, async (t) => {
  const guest = await clientAt(t, await nodeOf(t, ada), fromLaptop);
  const [page, neighbour] = [await open(t, guest), await open(t, guest)];
  await show(page, 'batches');
  await choose(page, { 'own.jsonl': requestLine('a', ask(secret)) }, 'Choose a file');
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  const card = (it) => it.getByRole('listitem', { name: 'own.jsonl', exact: true });
  await card(page).getByText('1 of 1 line').waitFor();
  await page.reload();
  await card(page).getByText('1 of 1 line').waitFor();
  await show(neighbour, 'batches');
  await neighbour.locator('h2 + p.about').nth(1).waitFor(); // it says that there are none
  assert.equal(await card(neighbour).count(), 0);
  await card(page).getByRole('button', { name: 'Delete', exact: true }).click();
  await card(page).getByRole('button', { name: 'Delete the batch' }).click();
  await card(page).waitFor({ state: 'detached' });
  assert.equal(await page.evaluate(() => localStorage.getItem('murmur.batches')), '');
});
