// A device stays awake while it works, and its exam waits on a battery. Scripts stand in for
// the desktop's tools, and a folder for the kernel's power supplies.
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Hub } from '../support/hub.mjs';
import { bigModel, headFlags, lender, standing } from '../support/lending.mjs';
import * as murmur from '../support/murmur.mjs';
import { disksMissing, enterNamespaces, execute } from '../support/namespaces.mjs';
import { serveModels } from '../support/two_models.mjs';

const { ask, eventually, gossipNode, run, scratch, script, startNode } = murmur;
const skip = (await enterNamespaces(fileURLToPath(import.meta.url))) || disksMissing();
const usualPath = process.env.PATH;

/** Gives the programs that start next a logind that grants only `granted`, a pattern of sh. */
function logind(t, granted = '*') {
  const folder = scratch(t);
  const log = join(folder, 'log');
  appendFileSync(log, '');
  const tool = `#!/bin/sh
    case $1 in --what=${granted}) ;; *) echo refused >>'${log}'; exit 1 ;; esac
    echo "$1" >>'${log}'; shift 3; "$@"; echo released >>'${log}'`;
  writeFileSync(join(folder, 'systemd-inhibit'), tool, { mode: 0o755 });
  process.env.PATH = `${folder}:${usualPath}`;
  const lines = () => readFileSync(log, 'utf8').split('\n').filter(Boolean);
  const isHeld = () => lines().at(-1)?.startsWith('--what');
  return {
    lines,
    held: () => eventually(isHeld, 'the device stays awake'),
    released: (limitMs) => eventually(() => !isHeld(), 'the device may sleep', limitMs),
  };
}

const holder = (t) => ['--script', script(t, 'holder', [{ answer: 'so far ', hang: true }])];

/** Begins a request that stays open. Returns a function that hangs up. */
function hold(node, more) {
  const controller = new AbortController();
  const body = ask('hold', { model: 'local', ...more });
  node.client.chat.completions.create(body, { signal: controller.signal }).catch(() => {});
  return () => controller.abort();
}

test('a job keeps the device awake until it ends, or the node is killed', { skip }, async (t) => {
  const lock = logind(t);
  const node = await startNode(t, 'desk', holder(t));
  await pause(2000);
  assert.deepEqual(lock.lines(), []);
  const hangUp = hold(node);
  await lock.held();
  hangUp();
  await lock.released();
  hold(node);
  await lock.held();
  node.signal('SIGKILL');
  await lock.released();
  const once = ['--what=sleep', 'released'];
  assert.deepEqual(lock.lines(), [...once, ...once]);
});

test('a member stays awake, and a refusal does no harm', { skip }, async (t) => {
  const refusing = logind(t, 'idle');
  const desk = await gossipNode(t, 'desk', ['up'], holder(t));
  const lock = logind(t);
  await gossipNode(t, 'attic', ['join', desk.token], holder(t));
  await eventually(async () => (await desk.health()).peers.up.length === 1, 'desk knows attic');
  const hangUp = hold(desk, { model: 'murmur:moa' });
  await lock.held();
  await eventually(() => refusing.lines().length > 0, 'desk has tried');
  await pause(2000);
  assert.deepEqual(lock.lines(), ['--what=sleep']);
  assert.deepEqual(refusing.lines(), ['refused'], 'the lock "idle" would keep a screen unlocked');
  assert.equal((await desk.health()).status, 'ok');
  hangUp();
});

test('a user who logs in during the work keeps GNOME awake too', { skip }, async (t) => {
  const refusing = logind(t, 'nothing');
  const [folder] = process.env.PATH.split(':');
  const log = join(folder, 'gnome');
  const tools = {
    'gnome-session-inhibit': `echo "$1 $2" >>'${log}'; shift 6; "$@"; echo released >>'${log}'`,
    timeout: `seconds=$(($1 / 30)); shift; PATH='${usualPath}' exec timeout $seconds "$@"`,
  };
  for (const [name, text] of Object.entries(tools)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}`, { mode: 0o755 });
  }
  writeFileSync(log, '');
  const count = (line) => readFileSync(log, 'utf8').split(`${line}\n`).length - 1;
  const node = await startNode(t, 'desk', holder(t));
  hold(node);
  await eventually(() => count('--inhibit suspend') > 2, 'GNOME is asked again');
  await eventually(() => refusing.lines().length > 1, 'logind is asked again');
  node.signal('SIGKILL');
  await eventually(() => count('--inhibit suspend') === count('released'), 'all locks end');
});

test('a download keeps the device awake', { skip }, async (t) => {
  const lock = logind(t);
  const files = { 'tiny-Q8_0.gguf': readFileSync(murmur.tinyModel(1)) };
  const hub = await Hub.start(t, { 'maker/tiny': files });
  hub.faults = [{ stallAfter: 1000, stalled: lock.held }];
  const env = { HF_ENDPOINT: hub.url };
  const pulled = await run(['pull', 'maker/tiny', '--data', scratch(t)], { env });
  assert.equal(pulled.code, 0, pulled.stderr);
  await lock.released();
  assert.deepEqual(lock.lines(), ['--what=sleep', 'released']);
});

test('a lender stays awake while it computes, but not for an idle lease', { skip }, async (t) => {
  logind(t);
  const head = await gossipNode(t, 'desk', ['up'], headFlags(bigModel(t)));
  const lock = logind(t);
  await lender(t, 'attic', head, '200M');
  await standing(head);
  await lock.held();
  await lock.released(90_000);
  await head.client.chat.completions.create(ask('Hi', { model: 'big', max_tokens: 2 }));
  await lock.held();
});

test('the exam waits on a battery, and keeps no device awake', { skip }, async (t) => {
  execute('mount', '-t', 'tmpfs', 'none', '/sys/class');
  t.after(() => execute('umount', '/sys/class'));
  const battery = '/sys/class/power_supply/BAT0';
  mkdirSync(battery, { recursive: true });
  writeFileSync(join(battery, 'status'), 'Discharging\n');
  delete process.env.MURMUR_NO_EXAM;
  const lock = logind(t);
  let asked = 0;
  const answer = () => pause(200, `${(asked += 1)}`);
  const flagsFor = await serveModels(t, { 'a-1b': 1e9, 'b-2b': 2e9 }, answer);
  const desk = await gossipNode(t, 'desk', ['up'], flagsFor('a-1b'));
  await gossipNode(t, 'attic', ['join', desk.token], flagsFor('b-2b'));
  await eventually(async () => (await desk.health()).peers.up.length === 1, 'desk knows attic');
  await pause(6000);
  assert.equal(asked, 0);
  writeFileSync(join(battery, 'status'), 'Charging\n');
  await eventually(() => asked > 20, 'the exam begins');
  await pause(2000);
  assert.deepEqual(lock.lines(), []);
});
