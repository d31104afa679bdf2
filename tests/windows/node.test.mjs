// The zip for Windows under Wine, beside a node of this build. The tests go on from each other.
// MURMUR_WINDOWS_MODEL may name a real model for the Windows node.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import * as fs from 'node:fs';
import { basename, join } from 'node:path';
import test from 'node:test';
import {
  batchWhen,
  clientOf,
  ended,
  linesAt,
  requestLine,
  startBatch,
} from '../sdk/support/batch_api.mjs';
import { put } from '../sdk/support/browser.mjs';
import * as murmur from '../sdk/support/murmur.mjs';
import { fakePrograms, firstPage, joinOnPages, membersOf } from '../sdk/support/opening.mjs';
import { pdfOf } from '../sdk/support/pdf.mjs';

const { eventually, required, runProgram } = murmur;
const url = 'http://127.0.0.1:8411';
const onDriveZ = (path) => `Z:${path.replaceAll('/', '\\')}`;
const patience = 180_000;

/** Returns the ids of the processes of one Wine prefix whose command has this text. */
function processes(prefix, text) {
  return fs.readdirSync('/proc').filter((id) => {
    try {
      const has = (file, words) => fs.readFileSync(`/proc/${id}/${file}`, 'utf8').includes(words);
      return has('cmdline', text) && has('environ', `WINEPREFIX=${prefix}\0`);
    } catch {
      return false; // it is no process, or has ended
    }
  });
}

test('a Windows laptop beside a Linux desktop', async (t) => {
  const home = murmur.scratch(t);
  const place = join(home, '我的 下載');
  execFileSync('unzip', ['-q', required('MURMUR_WINDOWS_ZIP'), '-d', place]);
  const folder = join(place, fs.readdirSync(place)[0]);
  const program = join(folder, 'murmur.exe');
  const data = join(home, '用戶 資料', 'murmur');
  const prefix = join(home, 'wine');
  const { PATH, calls } = fakePrograms(t, { 'xdg-open': '' });
  const env = { PATH, WINEPREFIX: prefix, WINEDEBUG: '-all', LC_ALL: 'C.UTF-8' };
  env.WINEPATH = onDriveZ(required('MURMUR_WINDOWS_POPPLER'));
  env.XDG_DATA_HOME = onDriveZ(join(data, '..'));
  const wine = (...words) => runProgram(['wine', ...words], { env });
  const exe = (...words) => wine(program, ...words);
  // Wine's own processes would otherwise hold the first command's output open.
  const quietly = { env: { ...process.env, ...env }, stdio: 'ignore' };
  fs.mkdirSync(prefix);
  execFileSync('wineserver', ['--persistent'], quietly);
  t.after(() => execFileSync('wineserver', ['--kill'], quietly));
  execFileSync('wine', ['wineboot'], quietly);

  const laptop = { url };
  const health = () => fetch(`${url}/health`).then((it) => it.json(), () => ({}));
  const doubleClick = () => spawn('wine', ['start', '/wait', onDriveZ(program)], quietly);
  const isReady = async () => (await health()).status === 'ok';
  const bundled = join(folder, 'share/murmur-models/student.gguf');
  const model = process.env.MURMUR_WINDOWS_MODEL ?? bundled;
  const ports = ['--port', '0', '--peer-port', '0', '--gossip', '10.254.0.1:0'];
  const deskModel = join(murmur.buildDir, 'models', 'specialist-1.gguf');
  const desk = await murmur.memberNode(t, 'desk', ['up'], [...ports, '--model', deskModel]);

  await t.test('the demo answers', async () => {
    assert.match((await exe('demo', 'What is 3 times 14?')).stdout, /42/);
  });

  await t.test('the doctor measures its engine', async () => {
    assert.match((await exe('doctor')).stdout, /^ok +engine: /m);
  });

  await t.test('a copy of the program alone says what it lacks', async () => {
    const copy = join(home, 'murmur.exe');
    fs.copyFileSync(program, copy);
    assert.match((await wine(copy, 'doctor')).stderr, /lib.murmur is missing.*whole archive/);
  });

  await t.test('a double click opens the page, where it joins and picks a model', async (s) => {
    doubleClick();
    await eventually(() => fs.readFileSync(calls, 'utf8').includes(url), 'a browser', patience);
    const page = await firstPage(s, laptop);
    await joinOnPages(s, page, desk);
    fs.mkdirSync(join(data, 'models'), { recursive: true });
    fs.copyFileSync(model, join(data, 'models', basename(model)));
    await page.reload();
    const card = page.getByRole('listitem').filter({ hasText: basename(model, '.gguf') });
    await card.getByRole('button', { name: 'Use it' }).click();
    await eventually(isReady, 'the model is loaded', patience);
    await page.locator('nav a[href="#ask"]').click();
    await put(page, 'What is 3 times 14?');
    await page.getByText(/42/).first().waitFor({ timeout: patience });
    laptop.name = (await membersOf(desk, 2)).find((name) => name !== 'desk');
  });

  await t.test('one answer comes from both', async () => {
    const question = ['--plan', 'moa', '--max-tokens', '24', '--trace', 'Was ist 3 mal 14? 你好'];
    const { code, stdout, stderr } = await exe('ask', ...question);
    assert.equal(code, 0, stderr);
    for (const name of ['desk', laptop.name]) assert.ok(`${stdout}${stderr}`.includes(name), name);
    t.diagnostic(`${stdout}${stderr}`);
  });

  await t.test('it reads a PDF with a Chinese name', async () => {
    const pdf = join(place, '租約 2026.pdf');
    fs.writeFileSync(pdf, pdfOf([['The rent is 850 euros a month.'], ['Die Kündigung ist frei.']]));
    const upload = { method: 'POST', body: fs.readFileSync(pdf) };
    upload.headers = { 'Content-Type': 'application/octet-stream' };
    const read = await (await fetch(`${url}/murmur/documents?name=a.pdf`, upload)).json();
    assert.equal(read.pages, 2, JSON.stringify(read));
    const question = ['--plan', 'local', '--max-tokens', '32', 'How much is the rent?'];
    const { code, stdout, stderr } = await exe('ask', '--file', onDriveZ(pdf), ...question);
    assert.equal(code, 0, stderr);
    t.diagnostic(`${stdout}${stderr}`);
  });

  await t.test('its keys are private, and it refuses to lend', async () => {
    for (const secret of ['', 'identity.pem', 'keyring.json']) {
      // Wine gives the user's rights to the group too.
      assert.equal(fs.statSync(join(data, secret)).mode & 0o007, 0, secret);
    }
    assert.match((await exe('up', '--lend', '1G')).stderr, /only on Linux can Murmur confine/);
  });

  await t.test('its engine ends when it is killed, and its batch loses no row', async () => {
    const count = 120;
    const body = (i) => murmur.ask(`What is ${i} plus 2?`, { max_tokens: 16 });
    const lines = Array.from({ length: count }, (_, i) => requestLine(`row-${i}`, body(i)));
    const client = clientOf(laptop);
    const batch = await startBatch(client, lines.join('\n'), { murmur: { models: 'any' } });
    const before = await batchWhen(client, batch, (it) => it.request_counts.completed >= 5);
    const engines = () => processes(prefix, '--alias');
    assert.notEqual(engines().length, 0);
    const entry = fs.readdirSync(join(data, 'nodes')).find((it) => /^\d+\.json$/.test(it));
    assert.equal((await wine('taskkill', '/f', '/pid', parseInt(entry, 10))).code, 0);
    assert.ok(before.request_counts.completed < count, 'it was killed in the middle');
    await eventually(() => engines().length === 0, 'the engine has ended');

    doubleClick();
    await eventually(isReady, 'it runs again, with its model', patience);
    assert.equal((await ended(client, batch)).status, 'completed');
    const results = await linesAt(laptop, `batches/${batch.id}/results`);
    assert.deepEqual(
      results.map((it) => [it.custom_id, it.response.status_code]),
      lines.map((_, i) => [`row-${i}`, 200]),
    );
    const members = new Set(results.map((it) => it.murmur.member));
    assert.deepEqual([...members].sort(), ['desk', laptop.name].sort());
  });

  await t.test('murmur stop ends it, and the service starts it', async () => {
    const atLogin = 'HKCU\\Software\\Microsoft\\Windows\\CurrentVersion\\Run';
    const isListed = async () => (await wine('reg', 'query', atLogin, '/v', 'Murmur')).code === 0;
    assert.match((await exe('stop')).stdout, /has stopped/);
    await eventually(() => processes(prefix, 'murmur.exe').length === 0, 'nothing is left');
    execFileSync('wine', [program, 'service', 'install'], quietly);
    await eventually(isReady, 'the service runs', patience);
    assert.equal(await isListed(), true);
    assert.equal((await exe('service', 'uninstall')).code, 0);
    assert.equal(await isListed(), false);
  });
});
