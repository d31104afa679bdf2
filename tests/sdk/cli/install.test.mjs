// The README's way: install to ~/.local, then use the installed program with its default folders.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { buildDir, eventually, runProgram, scratch, script } from '../support/murmur.mjs';

/** Installs Murmur in a new home folder. Returns functions that run it there. */
async function installed(t) {
  const home = scratch(t);
  const prefix = join(home, '.local');
  const install = await runProgram(['cmake', '--install', buildDir, '--prefix', prefix]);
  assert.equal(install.code, 0, install.stderr);
  const program = join(prefix, 'bin', 'murmur');
  const env = { HOME: home, XDG_DATA_HOME: '', XDG_STATE_HOME: '', XDG_RUNTIME_DIR: home };
  const murmur = (...args) => runProgram([program, ...args], { env });
  const flags = (name) => [
    ...['--name', name, '--script', script(t, name, [{ answer: `I am ${name}` }])],
    ...['--gossip', '127.0.0.1:0', '--peer-port', '0'],
  ];
  const up = async (name, ...more) => {
    const args = ['up', ...flags(name), '--port', '0', ...more];
    const child = spawn(program, args, { env: { ...process.env, ...env } });
    const node = { ended: once(child, 'exit'), said: '' };
    t.after(() => child.kill() && node.ended);
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text) => (node.said += text));
    }
    await eventually(() => /gossiping/.test(node.said) || child.exitCode !== null, 'it starts');
    assert.match(node.said, /made a new cluster/);
    node.port = node.said.match(/listening on .*:(\d+)/)[1];
    return node;
  };
  return { home, murmur, flags, up };
}

test('an installation runs its models, and leaves the data folder to its user', async (t) => {
  const { murmur, up } = await installed(t);
  assert.match((await murmur('list')).stdout, /no models/);
  const demo = await murmur('demo', '--nodes', '2', 'What is 4 plus 5?');
  assert.equal(demo.code, 0, demo.stderr);
  await up('desk');
});

test('an installation has murmur-lab, and murmur says how to get a missing one', async (t) => {
  const { home, murmur } = await installed(t);
  const simulated = await murmur('sim', '--horizon', '100', '--json');
  assert.equal(simulated.code, 0, simulated.stderr);
  assert.match((await murmur('help', 'eval')).stdout, /Usage: murmur eval/);
  rmSync(join(home, '.local/bin/murmur-lab'));
  const missing = await murmur('sim');
  assert.equal(missing.code, 2);
  assert.match(missing.stderr, /needs the program \S+\/bin\/murmur-lab .* scripts\/install/);
});

test('an installation carries the licences of what is compiled into it', async (t) => {
  const { home } = await installed(t);
  const read = (...path) => readFileSync(join(...path), 'utf8').trim();
  const copyright = read(home, '.local/share/doc/murmur/copyright');
  const [, llamaCpp] = read(buildDir, 'CMakeCache.txt').match(/^MURMUR_LLAMA_CPP_DIR:\w+=(.*)$/m);
  for (const file of ['LICENSE', 'licenses/LICENSE-jsonhpp', 'vendor/cpp-httplib/LICENSE']) {
    assert.ok(copyright.includes(read(llamaCpp, file)), file);
  }
  for (const words of ['Apache License', 'Mozilla Foundation', 'CLI11', '@preact/signals-core']) {
    assert.ok(copyright.includes(words), words);
  }
});

test('of two nodes on one device, each command reaches the one that is meant', async (t) => {
  const { home, murmur, flags, up } = await installed(t);
  const folder = join(home, 'attic');
  mkdirSync(folder, { mode: 0o755 });
  const desk = await up('desk');
  const attic = await up('attic', '--data', folder);
  assert.equal((await murmur('ask', '--node', 'attic', 'Who?')).stdout.trim(), 'I am attic');

  const again = await murmur('join', ...flags('attic'), '--data', folder);
  assert.ok(again.stderr.includes(`murmur leave --data ${folder} first`), again.stderr);
  const third = ['--data', join(home, 'third'), '--port', desk.port];
  assert.match((await murmur('join', ...flags('third'), ...third)).stderr, /another node has port/);

  assert.match((await murmur('leave')).stderr, /choose the one that leaves/);
  assert.equal((await murmur('stop', `http://127.0.0.1:${desk.port}`)).code, 0);
  assert.match((await murmur('leave')).stderr, /choose the one that leaves/, 'desk is only off');
  assert.ok((await murmur('leave', '--data', folder)).stdout.includes(attic.port));
  await attic.ended;
});
