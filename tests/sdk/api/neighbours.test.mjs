// A proxy's clients and the machine's other accounts are not the node's owner.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { createServer, request } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { open, put, skip } from '../support/browser.mjs';
import * as murmur from '../support/murmur.mjs';
import { startProgram } from '../support/opening.mjs';

const { ask, gossipNode, scratch, script } = murmur;
const says = (t, answer) => ['--script', script(t, 'plain', [{ answer }])];

/** Resolves with the status of a POST with exactly these header lines. */
async function statusOf(node, path, body, lines, version = '1.1') {
  const text = JSON.stringify(body);
  const head = [`POST ${path} HTTP/${version}`, ...lines, 'Content-Type: application/json'];
  const socket = connect(Number(new URL(node.url).port), '127.0.0.1');
  socket.write(`${head.join('\r\n')}\r\nContent-Length: ${text.length}\r\n\r\n${text}`);
  for await (const piece of socket) return Number(piece.toString().split(' ')[1]);
  return 0;
}

test('a forwarded request may chat, and may not manage', async (t) => {
  const node = await gossipNode(t, 'desk', ['up'], [...says(t, 'Ja.'), '--host-name', 'ai.home']);
  const rename = ['/murmur/rename', { display_name: 'Mine' }];
  const here = 'Host: 127.0.0.1';
  const forwarded = [
    [[here, 'X-Forwarded-For: 192.168.1.11']],
    [[here, 'x-forwarded-for: 127.0.0.1']],
    [[here, 'Forwarded: for=192.168.1.11']],
    [[here, 'X-Real-IP: 192.168.1.11']],
    [[here, 'CF-Connecting-IP: 192.168.1.11']],
    [[here, 'Via: 1.1 squid']],
    [['Host: AI.home:443']],
    [['Host: 192.168.1.10']],
    [[here, 'Connection: close'], '1.0'],
  ];
  for (const how of forwarded) {
    assert.equal(await statusOf(node, ...rename, ...how), 403, `${how}`);
    assert.equal(await statusOf(node, '/api/pull', { model: 'qwen3:4b' }, ...how), 403, `${how}`);
    assert.equal(await statusOf(node, '/v1/chat/completions', ask('Hi'), ...how), 200, `${how}`);
  }
  const named = `Host: ai.home:${new URL(node.url).port}`;
  const direct = [[[here, 'Connection: close']], [['Host: localhost']], [[named]], [[here], '1.0']];
  for (const how of direct) {
    assert.equal(await statusOf(node, ...rename, ...how), 200, `${how}`);
  }
});

test("the page works below a proxy's path", { skip }, async (t) => {
  const node = await gossipNode(t, 'desk', ['up'], says(t, 'Guten Tag.'));
  const strays = [];
  const proxy = createServer((from, to) => {
    if (!from.url.startsWith('/ai/')) return (strays.push(from.url), to.writeHead(404).end());
    const { method, headers } = from;
    const onward = request(node.url + from.url.slice(3), { method, headers }, (reply) =>
      reply.pipe(to.writeHead(reply.statusCode, reply.headers)),
    );
    return from.pipe(onward.on('error', () => to.destroy()));
  });
  await new Promise((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  t.after(() => proxy.close().closeAllConnections());
  const page = await open(t, { url: `http://127.0.0.1:${proxy.address().port}/ai/` });
  await put(page, 'Hallo');
  await page.getByText('Guten Tag.').first().waitFor();
  const uploaded = page.waitForResponse((it) => it.url().includes('/ai/murmur/documents'));
  await page
    .locator('input[type=file][multiple]')
    .first()
    .setInputFiles(script(t, 'a file', []));
  await uploaded;
  assert.deepEqual([strays, page.complaints], [[], []]);
});

const accounts = { skip: process.getuid() !== 0 && 'only root can act as other accounts' };

test('commands say whose node they came upon, and destroy nothing there', accounts, async (t) => {
  const folder = scratch(t);
  const program = join(folder, 'murmur'); // the build may lie where only root can enter
  fs.chmodSync(folder, 0o777);
  fs.copyFileSync(murmur.binary, program);
  fs.copyFileSync(says(t, 'Ja.')[1], join(folder, 'model.json'));
  fs.mkdirSync(join(folder, 'diary'));
  fs.writeFileSync(join(folder, 'diary', 'may.txt'), 'The present is a kite.');
  const as = (user) => [
    ...['setpriv', `--reuid=${user}`, `--regid=${user}`, '--clear-groups'],
    ...['env', '-C', folder, `HOME=${folder}/${user}`, program],
  ];
  const start = (user) =>
    startProgram(t, `${user}`, [...as(user), 'up', '--gossip=127.0.0.1:0', '--script=model.json']);
  const run = (user, line) => murmur.runProgram([...as(user), ...line.split(' ')]);
  const [ada, bo, service] = [61501, 61502, 991];

  const node = await start(ada);
  const whose = /belongs to another account \(user 61501\)/;
  assert.equal((await run(ada, 'rename Ada')).stderr, '');
  assert.equal((await run(bo, 'peers')).stderr, '');
  assert.equal((await run(ada, 'library add diary')).code, 0);
  assert.doesNotMatch((await run(bo, 'library')).stdout, /diary/);
  for (const line of ['library add diary', 'library rm diary']) {
    const { code, stderr } = await run(bo, line);
    assert.deepEqual([code, whose.test(stderr)], [0, true], stderr);
  }
  assert.match((await run(ada, 'library')).stdout, /diary/);
  const managing = ['leave', 'rename Bo', 'keys rotate', 'remove attic', 'admit 123456', 'forget'];
  for (const line of [...managing, 'keys rotate --node 8411']) {
    const { code, stderr } = await run(bo, line);
    assert.deepEqual([code, /only that account and root/.test(stderr)], [1, true], stderr);
  }
  assert.equal((await run(0, 'keys rotate')).code, 0);
  await node.stop();

  await start(service);
  assert.match((await run(bo, 'pull nonsense')).stderr, /system's service.*sudo -u murmur/);
});
