// A new device without a terminal: murmur open, doctor and service.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { skip } from '../support/browser.mjs';
import { binary, eventually, gossipNode, run, scratch, script } from '../support/murmur.mjs';
import {
  atModels,
  fakePrograms,
  firstPage,
  joinOnPages,
  membersOf,
  onLoopback,
  startProgram,
} from '../support/opening.mjs';

const echoes = (t) => ['--script', script(t, 'echo', [{ echo: true }])];

async function opened(t, name, data = scratch(t)) {
  const { PATH, calls } = fakePrograms(t, { 'xdg-open': '' });
  const words = ['open', '--name', name, '--data', data, ...onLoopback];
  const node = await startProgram(t, name, [binary, ...words], { PATH });
  return Object.assign(node, { words, PATH, data, calls: () => readFileSync(calls, 'utf8') });
}

async function step(node, body) {
  const headers = { 'Content-Type': 'application/json' };
  const how = body && { method: 'POST', headers, body: JSON.stringify(body) };
  const response = await fetch(`${node.url}/murmur/setup`, how);
  return { status: response.status, ...(await response.json()) };
}

test('a new device joins on the page, and is a member at its next start', { skip }, async (t) => {
  const desk = await gossipNode(t, 'first-desk', ['up'], echoes(t));
  const laptop = await opened(t, 'laptop');
  await eventually(() => laptop.calls() === `xdg-open ${laptop.url}\n`, 'the browser opens');
  await joinOnPages(t, await firstPage(t, laptop), desk);
  assert.deepEqual(await membersOf(desk, 2), ['first-desk', 'laptop']);
  assert.equal(laptop.calls(), `xdg-open ${laptop.url}\n`, 'one browser for both starts');

  const second = await run(laptop.words, { env: { PATH: laptop.PATH } });
  assert.deepEqual([second.code, second.stdout], [0, `your browser opens ${laptop.url}\n`]);
  assert.equal(await laptop.stop(), 0);
  assert.equal((await step(await opened(t, 'laptop', laptop.data))).state, 'member');
});

test('a second start during the choice shows the same page', async (t) => {
  const { words, url, PATH } = await opened(t, 'laptop');
  const second = await run([...words.slice(0, -1), new URL(url).port], { env: { PATH } });
  assert.deepEqual([second.code, second.stdout], [0, `your browser opens ${url}\n`]);
});

test('a device that has made a cluster can choose again', { skip }, async (t) => {
  const page = await firstPage(t, await opened(t, 'alone'), { locale: 'zh-TW' });
  await page.getByRole('button', { name: '建立叢集' }).click();
  await atModels(page);
  await page.locator('nav a[href="#devices"]').click();
  await page.getByRole('button', { name: '改為加入另一個叢集' }).click();
  await page.getByRole('button', { name: '是，離開這個叢集' }).click();
  await page.getByRole('button', { name: '加入它的叢集' }).waitFor();
});

test('an admission counts only with digits that the owner has confirmed', async (t) => {
  const stranger = await gossipNode(t, 'stranger', ['up'], echoes(t));
  const laptop = await opened(t, 'laptop');
  assert.equal((await step(laptop, { step: 'join', digits: '123456' })).status, 409);
  assert.equal((await step(stranger)).state, 'none');
  assert.equal((await step(stranger, { step: 'create' })).status, 409);

  await step(laptop, { step: 'search' });
  const found = async () => (await step(laptop)).found.find((it) => it.members[0] === 'stranger');
  await eventually(found, 'it finds the cluster');
  const { digits } = await found();
  const admit = async () => (await run(['admit', digits, '--node', stranger.url])).code === 0;
  await eventually(admit, 'the stranger admits it');
  // The token comes with the next call, after a second.
  const end = Date.now() + 2500;
  await eventually(async () => {
    assert.equal((await step(laptop)).state, 'searching');
    return Date.now() > end;
  }, 'it goes on searching');
  assert.equal((await step(laptop, { step: 'join', digits })).state, 'starting');
  assert.deepEqual(await membersOf(stranger, 2), ['laptop', 'stranger']);
});

test('doctor names what is missing or blocked, each with its cure', async (t) => {
  const server = createServer();
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close());
  const port = String(server.address().port);
  const PATH = fakePrograms(t, { dnf: '' }).PATH.split(':')[0];
  const { code, stdout } = await run(['doctor', '--port', port], { env: { PATH } });
  assert.equal(code, 1);
  assert.match(stdout, /^missing +pdftotext: .*\n +cure: sudo dnf install poppler-utils$/m);
  assert.match(stdout, new RegExp(`^blocked +port ${port}: .*\\n +cure: .*--port$`, 'm'));
  assert.match(stdout, /^ok +engine: /m);
  assert.match(stdout, /memory: .* of .* are free/);
  assert.match(stdout, / GPU: /);
  assert.match(stdout, / iPhone photos: .*libheif/);

  server.close();
  assert.equal((await run(['doctor', '--port', port])).code, 0);
});

test('service install has systemd start the node, and uninstall takes that back', async (t) => {
  const data = join(scratch(t), '100% "my" $data');
  const config = scratch(t);
  const unit = join(config, 'systemd/user/murmur.service');
  const { PATH, calls } = fakePrograms(t, { systemctl: '', loginctl: 'exit 1' });
  const service = (verb, env = { PATH }) =>
    run(['service', verb, '--data', data], { env: { ...env, XDG_CONFIG_HOME: config } });

  assert.match((await service('install')).stderr, /in no cluster yet; run murmur open/);
  const node = await gossipNode(t, 'desk', ['up'], echoes(t), data);
  assert.match((await service('install')).stderr, /stop that first/);
  await node.stop();
  const noBus = fakePrograms(t, { systemctl: 'echo No medium found >&2; exit 1' });
  const refused = await service('install', noBus);
  assert.match(refused.stderr, /No medium found.*crontab -e: @reboot /);
  assert.deepEqual([refused.code, existsSync(unit)], [1, false]);

  const installing = service('install', { PATH, HF_TOKEN: 'x' });
  await eventually(() => readFileSync(calls, 'utf8').includes('restart'), 'it is started');
  const started = await gossipNode(t, 'desk', ['up'], echoes(t), data); // as systemd would
  const { code, stdout, stderr } = await installing;
  assert.equal(code, 0);
  assert.match(stdout, new RegExp(`when you log in; .*enable-linger[^]*its page: ${started.url}`));
  assert.match(stderr, /may not get HF_TOKEN/);
  const start = /^ExecStart=(.*)$/m.exec(readFileSync(unit, 'utf8'))[1];
  assert.ok(start.endsWith(String.raw`/100%% \"my\" $$data" "--existing-data"`), start);
  assert.match(readFileSync(unit, 'utf8'), /^OOMPolicy=continue$/m);
  assert.match(readFileSync(calls, 'utf8'), /--user enable murmur.service\n.*--user restart/);
  assert.deepEqual([(await service('uninstall')).code, existsSync(unit)], [0, false]);
  assert.match((await service('uninstall')).stderr, /no service is installed/);
});
