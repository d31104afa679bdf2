// Two commands without flags give a household its model. The hub has small files under real names.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { open, put, skip } from '../support/browser.mjs';
import { Hub } from '../support/hub.mjs';
import { logged } from '../support/lending.mjs';
import * as murmur from '../support/murmur.mjs';
import { onLoopback } from '../support/opening.mjs';
import { onTerminal } from '../support/terminal.mjs';

const { ask, eventually, gossipNode, run, scratch, tinyModel } = murmur;
const [small, large] = ['smollm2-360m-instruct', 'smollm2-1.7b-instruct'];
const slow = 120_000;

async function hubWith(t, catalogue) {
  const [one, two] = [1, 2].map((it) => readFileSync(tinyModel(it)));
  const hub = await Hub.start(t, {
    'HuggingFaceTB/SmolLM2-360M-Instruct-GGUF': { [`${small}-q8_0.gguf`]: one },
    'HuggingFaceTB/SmolLM2-1.7B-Instruct-GGUF': { [`${large}-q4_k_m.gguf`]: two },
    'Qwen/Qwen2.5-0.5B-Instruct-GGUF': { 'qwen2.5-0.5b-instruct-q4_k_m.gguf': one },
  });
  const threads = { MURMUR_THREADS: '1', NO_PROXY: '*', no_proxy: '*' };
  Object.assign(process.env, { HF_ENDPOINT: hub.url, MURMUR_CATALOGUE: catalogue, ...threads });
  return hub;
}

const health = async (node) => (await fetch(`${node.url}/health`)).json();
const arrange = (node, ...words) => run(['arrange', '--node', node.url, ...words]);

async function runs(node, model) {
  const isIt = (it) => it.status === 'ok' && it.model.startsWith(model);
  await eventually(async () => isIt(await health(node)), model, slow).catch((error) => {
    throw new Error(`${error.message}\n${node.log.join('')}`);
  });
}

/** Starts a node on a terminal, and types `answer` at its question. */
async function atTerminal(t, name, verb, answer, data = scratch(t)) {
  const terminal = onTerminal(t, [...verb, '--name', name, '--data', data, ...onLoopback]);
  const node = { name, data, terminal, log: { join: () => terminal.shown } };
  terminal.type('\r'); // too early to count
  if (answer !== undefined) await logged(node, /Press Enter to take it/, slow);
  if (answer) terminal.type(answer);
  [, node.url] = await logged(node, /listening on (\S+)\s/, slow);
  return node;
}

test('Enter takes the recommendation, and the file is downloaded once', async (t) => {
  const hub = await hubWith(t, small);
  const desk = await atTerminal(t, 'desk', ['up'], '\r');
  assert.match(desk.terminal.shown, /recommended: smollm2-360m.* words a second.*downloads 1 MB/);
  const [token] = await logged(desk, /murmur-[0-9a-z-]{40,}(?= )/);
  const laptop = await atTerminal(t, 'laptop', ['join', token], '\r');
  assert.match(laptop.terminal.shown, /─ desk \(smollm2/);
  for (const node of [desk, laptop]) await runs(node, small);
  assert.equal(hub.loads.length, 1);

  laptop.terminal.type('\x03');
  await laptop.terminal.ended;
  const again = await atTerminal(t, 'laptop', ['up'], undefined, laptop.data);
  assert.doesNotMatch(again.terminal.shown, /Press Enter/);
  await runs(again, small);
});

test('without an answer it starts as before, and keeps its own choice', async (t) => {
  await hubWith(t, small);
  const desk = await atTerminal(t, 'desk', ['up'], '');
  assert.match((await health(desk)).model, /^qwen2.5-0.5b/);
  const { code, stdout } = await arrange(desk, 'best');
  assert.equal(code, 0);
  assert.match(stdout, /murmur up --model smollm2-360m-instruct\b.*needs its owner's command/s);
  assert.match((await health(desk)).model, /^qwen2.5-0.5b/);
  assert.match((await arrange(desk, 'gpt-9')).stderr, /gpt-9 is not in the catalogue/);
});

const askedFor = (hub) => hub.requests.map((it) => it.url).filter((it) => it.startsWith('/api/'));

test('only what the hub has is offered, after a few requests, and once', async (t) => {
  const hub = await hubWith(t, '');
  delete hub.repos['HuggingFaceTB/SmolLM2-1.7B-Instruct-GGUF'];
  delete hub.repos['Qwen/Qwen2.5-0.5B-Instruct-GGUF'];
  hub.unknown = 403;
  const desk = await atTerminal(t, 'desk', ['up'], '\r');
  assert.match(desk.terminal.shown, /recommended: smollm2-360m/);
  await runs(desk, small);
  await arrange(desk);
  const asked = askedFor(hub);
  assert.ok(asked.length <= 14, `${asked}`);
  assert.equal(new Set(asked).size, asked.length - 1, 'only the pull repeats a request');

  desk.terminal.type('\x03');
  await desk.terminal.ended;
  const { stdout } = await arrange(await gossipNode(t, 'desk', ['up'], [], desk.data));
  assert.deepEqual(new Set(stdout.match(/(?<=: )[\w.-]+(?=,)/g)), new Set([small]), stdout);
  assert.deepEqual(askedFor(hub), asked);
});

test('a recommendation whose file is refused gives way to another', async (t) => {
  const hub = await hubWith(t, `${small},qwen2.5-0.5b`);
  hub.faults = [{ status: 403 }];
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', 'auto']);
  const [, refused] = await logged(desk, /has failed with (\S+):/, slow);
  await runs(desk, refused === small ? 'qwen2.5-0.5b' : small);
});

test('an offered model that talks nonsense is dropped, but runs if it is named', async (t) => {
  const hub = await hubWith(t, small);
  const file = join(scratch(t), 'nonsense.gguf');
  const sizes = ['--embd', '1024', '--heads', '16', '--ffn', '8192', '--layers', '4'];
  const tool = join(murmur.buildDir, 'bin', 'murmur-tiny-gguf');
  execFileSync(tool, ['--out', file, '--type', 'q8_0', ...sizes]);
  const files = hub.repos['HuggingFaceTB/SmolLM2-1.7B-Instruct-GGUF'];
  files[`${large}-q4_k_m.gguf`] = readFileSync(file);
  let desk = await gossipNode(t, 'desk', ['up'], ['--model', 'auto']);
  await runs(desk, small);
  await desk.stop();
  process.env.MURMUR_CATALOGUE = `${small},${large}`;
  desk = await gossipNode(t, 'desk', ['up'], [], desk.data);

  const { code, stdout } = await arrange(desk, 'best');
  assert.equal(code, 1, stdout);
  assert.match(stdout, /does not work here.*asked “.+”, it wrote.*now recommends smollm2-360m/);
  await runs(desk, small);
  assert.match((await arrange(desk)).stdout, /best: smollm2-360m/);
  assert.equal((await arrange(desk, large)).code, 0);
  await runs(desk, large);
});

test('without a terminal the smallest model replaces the default, and no named one', async (t) => {
  const hub = await hubWith(t, '');
  delete hub.repos['Qwen/Qwen2.5-0.5B-Instruct-GGUF'];
  const flags = ['--data', scratch(t), ...onLoopback];
  assert.equal((await run(['up', '--model', 'qwen2.5-0.5b-instruct', ...flags])).code, 1);
  assert.equal(hub.loads.length, 0);
  await runs(await gossipNode(t, 'desk', ['up'], []), small);
});

test('people wait for the first download, and programs learn of it', { skip }, async (t) => {
  const hub = await hubWith(t, small);
  let goOn;
  hub.faults = [{ stallAfter: 50_000, stalled: () => new Promise((resolve) => (goOn = resolve)) }];
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', 'auto']);
  const terminal = onTerminal(t, ['ask', '--node', desk.url, '--max-tokens', '2', 'Hallo']);
  const log = [];
  const piped = run(['ask', '--node', desk.url, '--max-tokens', '2', 'Hallo'], { log });
  await eventually(() => goOn, 'the download begins', slow);
  const progress = /smollm2-360m-instruct is still being pulled: \d+% \(1 MB\)/;
  await logged({ name: 'ask', log: { join: () => terminal.shown } }, progress);
  await logged({ name: 'the piped ask', log }, /your question waits/);
  const refusal = { status: 503, code: 'engine_unavailable', message: progress };
  await assert.rejects(desk.client.chat.completions.create(ask('Hallo')), refusal);
  const page = await open(t, desk);
  await put(page, 'Hallo');
  await page.locator('.working').getByText(progress).waitFor();

  goOn();
  assert.equal(await terminal.ended, 0, terminal.shown);
  assert.equal((await piped).code, 0, log.join(''));
  await page.locator('.turn .document').waitFor({ timeout: slow });
});

test('a change outlasts a failed download, a sleeper and a kill, deleting nothing', async (t) => {
  const hub = await hubWith(t, small);
  const auto = ['--model', 'auto'];
  const ports = { desk: await murmur.freePort(), laptop: await murmur.freePort() };
  const start = (name, verb, flags, data) => {
    const place = ['--gossip', `127.0.0.1:${ports[name]}`, '--peer-port', '0', '--port', '0'];
    return murmur.memberNode(t, name, verb, [...place, ...flags], { data });
  };
  let desk = await start('desk', ['up'], auto);
  let laptop = await start('laptop', ['join', desk.token], auto);
  for (const node of [desk, laptop]) await runs(node, small);
  process.env.MURMUR_CATALOGUE = 'smollm2';
  const restarted = async (node, signal) => {
    node.signal(signal);
    await eventually(() => node.child.exitCode !== null || node.child.signalCode, 'its end');
    const next = await start(node.name, ['up'], [], node.data);
    const members = async () => (await (await fetch(`${next.url}/murmur/peers`)).json()).members;
    const isThere = (it) => !it.self && it.state === 'alive';
    await eventually(async () => (await members()).some(isThere), 'the other device', 60_000).catch(
      () => assert.fail([desk, laptop, next].map((it) => it.log.join('')).join('\n')),
    );
    return next;
  };
  desk = await restarted(desk, 'SIGTERM');
  const answers = (node) => node.client.chat.completions.create(ask('Hallo', { max_tokens: 2 }));

  hub.faults = Array(9).fill({ status: 404 });
  const failed = await arrange(desk, large);
  assert.equal(failed.code, 1, failed.stdout);
  assert.match(failed.stdout + failed.stderr, /failed with smollm2-1.7b.*same command resumes/s);
  await answers(desk);

  const stall = () => new Promise(() => {});
  hub.faults = [{ stallAfter: 50_000, stalled: stall }];
  await arrange(desk, large, '--json');
  const hasPart = (node) => readdirSync(join(node.data, 'models')).some((it) => /\.part$/.test(it));
  await eventually(() => hub.faults.length === 0 && [desk, laptop].some(hasPart), 'a download');
  await answers(desk);
  desk = await restarted(desk, 'SIGKILL');
  laptop = await restarted(laptop, 'SIGKILL');
  laptop.signal('SIGSTOP');
  await arrange(desk);
  laptop.signal('SIGCONT');
  const isDone = async () => {
    await answers(desk);
    await sleep(300);
    const order = ({ data }) => JSON.parse(readFileSync(join(data, 'arrangement.json'), 'utf8'));
    return [desk, laptop].map(order).every((it) => it.model === large && it.done);
  };
  await eventually(isDone, 'both are done', slow);
  const { stdout: now } = await arrange(laptop);
  assert.match(now, /^now: smollm2-1.7b.*writes/s);
  const takesGuesses = /kernels for avx/.test((await run(['version'])).stdout);
  assert.equal(/writes.*guesses ahead/s.test(now), takesGuesses, now);
  for (const { data } of [desk, laptop]) {
    assert.ok(readdirSync(join(data, 'models')).includes(`${small}-q8_0.gguf`));
  }
});

test('an order waits for an owner, repeats her limits, and can be cancelled', async (t) => {
  const hub = await hubWith(t, small);
  const limits = ['--memory', '3000M', '--ctx', '2048', '--gpu', 'off'];
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', small, ...limits]);
  const pi = await gossipNode(t, 'pi', ['join', desk.token], ['--model', 'auto', '--memory', '1G']);
  await runs(pi, small);
  process.env.MURMUR_CATALOGUE = 'smollm2';
  const attic = await gossipNode(
    t,
    'attic',
    ['join', desk.token],
    ['--model', 'none', '--memory', '1M'],
  );
  await logged(attic, /desk/);
  const { stdout } = await arrange(attic, 'smollm2:1.7b');
  assert.match(stdout, /--model smollm2-1.7b-instruct --ctx 2048/); // the device keeps its limits
  assert.match((await arrange(pi)).stdout, /desk needs its owner's command.*cancel ends/s);

  assert.equal((await arrange(pi, 'cancel')).code, 0);
  const isOver = async () => JSON.parse((await arrange(desk, '--json')).stdout).chosen === null;
  await eventually(isOver, 'the order has ended');
  assert.equal(hub.loads.length, 1);
  await runs(pi, small);
});

test('a device on which nothing fits goes on when a lender comes', async (t) => {
  await hubWith(t, small);
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', 'auto', '--memory', '400M']);
  await logged(desk, /no model fits yet/, slow);
  await gossipNode(t, 'attic', ['join', desk.token], ['--lend', '2G']);
  await logged(desk, /arranging: smollm2-360m.*attic \(no model\) lends memory/s, slow);
  await runs(desk, small);
});

test('a device that works only for itself plans for nobody else', async (t) => {
  await hubWith(t, small);
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', 'auto']);
  await runs(desk, small);
  const own = ['--model', 'auto', '--work-for', 'self'];
  const laptop = await gossipNode(t, 'laptop', ['join', desk.token], own);
  await runs(laptop, small);
  assert.doesNotMatch((await arrange(laptop)).stdout, /desk/);
  assert.doesNotMatch((await arrange(desk)).stdout, /laptop/);
});

test('on the page Enter takes it, and a new device brings a suggestion', { skip }, async (t) => {
  await hubWith(t, small);
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', 'none']);
  const page = await open(t, desk);
  await page.locator('nav a[href="#models"]').click();
  await page.getByRole('button', { name: 'Take it' }).waitFor({ timeout: slow });
  await eventually(() => page.evaluate('document.activeElement.tagName === "BUTTON"'), 'the focus');
  await page.keyboard.press('Enter');
  await runs(desk, small);

  const laptop = await gossipNode(t, 'laptop', ['join', desk.token], ['--model', 'none']);
  await logged(desk, /could answer better or sooner, with smollm2-360m/, slow);
  await page.locator('nav a[href="#devices"]').click();
  await page.getByRole('button', { name: 'Arrange' }).click();
  await page.getByText(`murmur up --model ${small}`).first().waitFor({ timeout: slow });
  assert.equal((await health(laptop)).status, 'no_model');
});

test('a device takes its own part on its page, and only there', { skip }, async (t) => {
  await hubWith(t, small);
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', 'none', '--memory', '400M']);
  const attic = await gossipNode(
    t,
    'attic',
    ['join', desk.token],
    ['--model', 'none', '--memory', '1M'],
  );
  await logged(desk, /attic/);
  const arranging = async (node) => {
    const page = await open(t, node);
    await page.locator('nav a[href="#devices"]').click();
    await page.getByRole('button', { name: 'Arrange' }).click();
    await page.getByRole('button', { name: 'Take it' }).first().waitFor({ timeout: slow });
    return page;
  };
  const lent = async (node) =>
    (await (await fetch(`${node.url}/murmur/models`)).json()).lending.bytes;

  const first = await arranging(desk);
  await first.getByText('the cluster chooses the model of this device').first().waitFor();
  assert.equal(await first.getByText('murmur up --model').count(), 0);
  await first.getByRole('button', { name: 'Take it' }).first().click();
  await first.getByText('attic needs its owner’s command').waitFor();
  assert.equal(await first.getByText('desk needs its owner’s command').count(), 0);
  assert.deepEqual([await lent(desk), await lent(attic)], [0, 0]);

  const second = await arranging(attic);
  await second.getByText('attic waits for you').waitFor();
  await second.getByText('This device then lends about 0.').first().waitFor();
  await second.getByRole('button', { name: 'Take it' }).first().click();
  await runs(desk, small);
  assert.ok((await lent(attic)) > 0);
});
