// Runs any build of murmur on loopback, with a home folder of its own.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually, scratch } from '../sdk/support/murmur.mjs';

export const patienceMs = 60_000;

export class Program {
  /** Commands run in the folder `home`. All that still run end with the test `t`. */
  constructor(t, file) {
    Object.assign(this, { t, file, home: scratch(t) });
  }

  /** Writes a private file into the home folder, and returns its name. */
  write(name, content) {
    writeFileSync(join(this.home, name), content, { mode: 0o600 });
    return name;
  }

  /** Returns the flags for a scripted model. Unless `more` says otherwise, it joins proposals. */
  script(model, rules = [{ answer: '42' }], more = {}) {
    return ['--script', this.write(`${model}.json`, JSON.stringify({ model, ...more, rules }))];
  }

  #spawn(words, env) {
    const child = spawn(this.file, words, {
      cwd: this.home,
      // The scripted models only claim their sizes, so they take no exam unless `env` says so.
      env: {
        PATH: process.env.PATH,
        HOME: this.home,
        LANG: 'C.UTF-8',
        MURMUR_NO_EXAM: '1',
        ...env,
      },
    });
    const said = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr']) {
      child[stream].setEncoding('utf8').on('data', (text) => (said[stream] += text));
    }
    child.stdin.on('error', () => {}); // it may not read its input
    const ended = new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code) => resolve({ code, ...said }));
    });
    this.t.after(() => {
      child.kill('SIGKILL');
      return ended;
    });
    return { child, said, ended };
  }

  /** Runs a command to its end. Resolves with its code, stdout and stderr. */
  run(words, { input = '', env = {} } = {}) {
    const { child, ended } = this.#spawn(words, env);
    child.stdin.end(input);
    return ended;
  }

  /** Runs a command that must succeed. Resolves with its stdout. */
  async output(words, how) {
    const { code, stdout, stderr } = await this.run(words, how);
    assert.equal(code, 0, `murmur ${words.join(' ')}: ${stderr}`);
    return stdout;
  }

  /** Starts a node. Resolves when it is ready, and rejects if it ends before. */
  async start(words, env = {}) {
    const { child, said, ended } = this.#spawn(words, env);
    child.stdin.end();
    const address = () => said.stdout.match(/listening on (http:\S+)/)?.[1];
    const isReady = async () => {
      assert.equal(child.exitCode, null, `murmur ${words.join(' ')} ended: ${said.stderr}`);
      return address() && (await fetch(`${address()}/health`).catch(() => null))?.ok;
    };
    await eventually(isReady, `murmur ${words.join(' ')} is ready`, patienceMs);
    const url = address();
    return {
      url,
      program: this,
      get: async (path) => (await fetch(url + path)).json(),
      post: (path, body) => post(url + path, body),
      /** Resolves with the exit code. */
      stop: async (signal = 'SIGTERM') => {
        child.kill(signal);
        return (await ended).code;
      },
    };
  }

  /** Starts a member whose data folder has its name. Without a token, it runs `murmur up`. */
  async member(name, flags, { token, gossipPort = 0, env } = {}) {
    const command = token ? ['join', token] : ['up'];
    const words = [...command, '--name', name, ...place(name, gossipPort), ...flags];
    return { ...(await this.start(words, env)), name };
  }
}

/** Returns the flags that keep a member on loopback. */
export const place = (data, gossipPort) => [
  ...['--data', data, '--gossip', `127.0.0.1:${gossipPort}`],
  ...['--port', '0', '--peer-port', '0'],
];

export const post = (url, body) =>
  fetch(url, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: typeof body === 'string' ? body : JSON.stringify(body),
  });

export async function tokenOf({ program, name, url }) {
  const printed = await program.output(['keys', 'token', '--data', name, '--node', url]);
  return printed.match(/murmur-[0-9a-z-]{20,}/)[0];
}

/** Waits until each of these nodes can ask all the others, and knows their models. */
export async function meet(...nodes) {
  for (const node of nodes) {
    const knowsAll = async () => {
      const { members } = await node.get('/murmur/peers');
      const known = members.filter(({ state, model }) => state === 'alive' && model);
      const { peers } = await node.get('/health');
      return known.length === nodes.length && peers.up.length === nodes.length - 1;
    };
    await eventually(knowsAll, `${nodes.length} members meet`, patienceMs);
  }
}

/** Starts the members `desk` and `attic` of a new cluster. Each is [program, flags]. */
export async function startPair([founder, founderFlags], [joiner, joinerFlags]) {
  const desk = await founder.member('desk', founderFlags);
  const attic = await joiner.member('attic', joinerFlags, { token: await tokenOf(desk) });
  await meet(desk, attic);
  // Some fields have a value only after the first probe.
  const hasProbed = async () =>
    (await desk.get('/murmur/peers')).members.some((it) => typeof it.round_trip_ms === 'number');
  await eventually(hasProbed, 'desk probes attic', patienceMs);
  return [desk, attic];
}
