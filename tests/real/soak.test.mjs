// Two nodes with a real model live for 20 minutes among faults. scripts/test --only soak runs this.
// SOAK_SEED chooses the faults and their order, and SOAK_MINUTES the length.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import * as murmur from '../sdk/support/murmur.mjs';
import { membersOf } from '../sdk/support/opening.mjs';

const { ask, eventually, scratch } = murmur;
const seed = Number(process.env.SOAK_SEED ?? 1);
const minutes = Number(process.env.SOAK_MINUTES ?? 20);
const recoveryMs = 60_000;
const questions = [
  ['What is the capital of France?', /Paris/],
  ['Wie heißt die Hauptstadt von Deutschland?', /Berlin/],
];

/** Returns a function that draws an item of a list, by Park and Miller's generator. */
function drawing(state) {
  return (items) => items[(state = (state * 48_271) % 2_147_483_647) % items.length];
}

const enginesOf = ({ child: { pid } }) =>
  fs
    .readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')
    .split(' ')
    .filter(Boolean)
    .filter((it) => {
      try {
        return fs.readFileSync(`/proc/${it}/cmdline`, 'utf8').includes('--model');
      } catch {
        return false; // it has ended meanwhile
      }
    });

/** Returns the memory that a process has written, in MB, and the number of its open files. */
function useOf(pid) {
  const [, kilobytes] = /RssAnon:\s*(\d+)/.exec(fs.readFileSync(`/proc/${pid}/status`, 'utf8'));
  return { memory: Math.round(kilobytes / 1000), files: fs.readdirSync(`/proc/${pid}/fd`).length };
}

/** A device whose disk holds the model, and whose node can be started again. */
class Device {
  constructor(t, name, model) {
    Object.assign(this, { t, name, data: scratch(t), temporary: scratch(t) });
    this.disk = join(scratch(t), 'disk');
    fs.mkdirSync(this.disk);
    fs.linkSync(model, join(this.disk, 'smol.gguf'));
    fs.symlinkSync(this.disk, join(this.data, 'models'));
  }

  async start(verb = ['up'], flags = []) {
    this.ports ??= [await murmur.freePort(), await murmur.freePort()];
    const place = [
      '--port',
      this.ports[0],
      '--gossip',
      `127.0.0.1:${this.ports[1]}`,
      '--peer-port',
      0,
    ];
    const how = {
      data: this.data,
      under: ['env', '-u', 'MURMUR_NO_EXAM', `TMPDIR=${this.temporary}`],
    };
    this.node = await murmur.memberNode(
      this.t,
      this.name,
      verb,
      [...place.map(String), ...flags],
      how,
    );
  }

  signalEngine(signal) {
    for (const pid of enginesOf(this.node)) process.kill(Number(pid), signal);
  }

  async withoutDisk(work) {
    fs.renameSync(this.disk, `${this.disk}.away`);
    await work();
    await pause(10_000);
    fs.renameSync(`${this.disk}.away`, this.disk);
  }
}

/** These leave the node's process alive, so what they leak adds up. */
const faults = {
  'the engine is killed': (it) => it.signalEngine('SIGKILL'),
  'the engine is frozen': (it) => it.signalEngine('SIGSTOP'),
  'the temporary files are removed': ({ temporary }) => {
    for (const name of fs.readdirSync(temporary))
      fs.rmSync(join(temporary, name), { recursive: true });
  },
  'the disk is gone while the engine restarts': (it) =>
    it.withoutDisk(() => it.signalEngine('SIGKILL')),
  'the device sleeps': async ({ node }) => {
    const pids = [node.child.pid, ...enginesOf(node).map(Number)];
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    await pause(15_000);
    for (const pid of pids) process.kill(pid, 'SIGCONT');
  },
  'a client sends nonsense': async ({ node }) => {
    const before = enginesOf(node);
    const bad = ask('Hi', { model: 'local', grammar: 'root ::= (' });
    await assert.rejects(node.client.chat.completions.create(bad), { status: 400 });
    assert.deepEqual(enginesOf(node), before, 'a bad request restarts nothing');
  },
};
const restarts = {
  'the disk comes after the start': async (it) => {
    await it.node.stop();
    await it.withoutDisk(() => it.start());
  },
  'the data folder moves': async (it) => {
    await it.node.stop();
    const moved = join(dirname(it.disk), `moved-${Date.now()}`);
    fs.renameSync(it.data, moved);
    it.data = moved;
    await it.start();
  },
};

/** Resolves with true for the right answer, and false for a clear error. Anything else fails. */
async function isAnswered({ node }, [question, expected], model) {
  const body = ask(question, { model, max_tokens: 24, temperature: 0 });
  try {
    const { choices } = await node.client.chat.completions.create(body, {
      timeout: 2 * recoveryMs,
    });
    assert.match(choices[0].message.content, expected);
    return true;
  } catch (error) {
    assert.ok([502, 503].includes(error.status) && error.code && error.error.message, error);
    return false;
  }
}

test(`two nodes answer for ${minutes} minutes among faults`, async (t) => {
  const store = scratch(t);
  const from = murmur.required('MURMUR_TEST_MODEL');
  assert.equal((await murmur.run(['pull', from, '--name', 'smol', '--data', store])).code, 0);
  const model = join(store, 'models', 'smol.gguf');
  const devices = ['desk', 'laptop'].map((name) => new Device(t, name, model));
  const [desk, laptop] = devices;
  await desk.start(['up'], ['--model', 'smol']);
  await laptop.start(['join', desk.node.token], ['--model', 'smol']);
  await membersOf(desk.node, 2);

  // A user asks the desk all the time. Only the laptop's node is ever stopped.
  const end = Date.now() + minutes * 60_000;
  const counts = { answers: 0, errors: 0 };
  const user = (async () => {
    for (const draw = drawing(seed + 1); Date.now() < end; await pause(1000)) {
      const answered = await isAnswered(desk, draw(questions), draw(['murmur', 'local']));
      counts[answered ? 'answers' : 'errors'] += 1;
    }
  })();
  user.catch(() => {}); // it is awaited below

  const uses = [];
  const recoveries = [];
  const all = { ...faults, ...restarts };
  for (let left = [], draw = drawing(seed); Date.now() < end;) {
    if (left.length === 0) left = Object.keys(all);
    const name = draw(left);
    left = left.filter((it) => it !== name);
    const device = name in restarts ? laptop : draw(devices);
    await all[name](device);
    const since = Date.now();
    await eventually(
      () => isAnswered(device, questions[0], 'local'),
      `an answer after ${name}`,
      recoveryMs,
    );
    recoveries.push(Date.now() - since);
    assert.ok(recoveries.at(-1) < recoveryMs, `${name}: ${recoveries.at(-1)} ms`);
    assert.equal((await device.node.health()).status, 'ok');
    await membersOf(desk.node, 2);
    await pause(5000);
    assert.equal(enginesOf(desk.node).length, 1);
    uses.push({ ...useOf(desk.node.child.pid), engine: useOf(enginesOf(desk.node)[0]).memory });
  }
  await user;

  // The first quarter fills the caches. The least of several looks leaves out running requests.
  const quarter = Math.floor(uses.length / 4);
  const least = (some, key) => Math.min(...some.map((it) => it[key]));
  for (const [key, noise] of Object.entries({ memory: 4, files: 2, engine: 40 })) {
    const [early, late] = [uses.slice(quarter, 2 * quarter), uses.slice(-quarter)];
    t.diagnostic(`${key}: ${least(early, key)}, and at the end ${least(late, key)}`);
    assert.ok(
      least(late, key) <= least(early, key) + noise,
      `${key} grows: ${JSON.stringify(uses)}`,
    );
  }
  assert.ok(fs.readdirSync(desk.temporary).length <= 2, 'temporary folders pile up');
  assert.ok(counts.answers > counts.errors, JSON.stringify(counts));
  t.diagnostic(`seed ${seed}: ${recoveries.length} faults, ${JSON.stringify(counts)}`);
  t.diagnostic(`the slowest return took ${Math.max(...recoveries)} ms`);
});
