// What Murmur does on devices that the tests can only imitate.
import assert from 'node:assert/strict';
import { execSync, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { logged } from '../support/lending.mjs';
import { binary, run, runProgram, scratch, tinyModel } from '../support/murmur.mjs';
import { fakePrograms } from '../support/opening.mjs';

const skip = process.platform !== 'linux';

async function threadsOf(t, under, ...flags) {
  const place = ['--model', tinyModel(1), '--host', `${scratch(t)}/engine.sock`];
  const [program, ...words] = [...under, binary, 'engine', ...place, '-lv', '4', ...flags];
  const child = spawn(program, words);
  t.after(() => child.kill('SIGKILL'));
  const log = [];
  for (const it of [child.stdout, child.stderr]) it.on('data', (text) => log.push(text));
  return (await logged({ name: 'engine', log }, /n_threads = (\d+) /))[1];
}

test('the engine computes on the cores that are measured', { skip }, async (t) => {
  const [, cores] = /cores for it: (\d+)/.exec((await run(['doctor'])).stdout);
  assert.equal(await threadsOf(t, []), cores);
  // llama.cpp's own count ignores this limit.
  const [first] = /(?<=Cpus_allowed_list:\s+)\d+/.exec(readFileSync('/proc/self/status', 'utf8'));
  assert.equal(await threadsOf(t, ['taskset', '-c', first]), '1');
  assert.equal(await threadsOf(t, [], '-t', '3'), '3');
});

test('the cure for a firewall lets phones in too', { skip }, async (t) => {
  const { PATH } = fakePrograms(t, { systemctl: '' });
  const { stdout } = await run(['doctor', '--port', '18411'], { env: { PATH } });
  assert.match(stdout, /cure: sudo (ufw|firewall-cmd) .*8412\/tcp.*18411\/tcp/);
});

test('the installer lifts the quarantine of a Mac before it runs anything', { skip }, async (t) => {
  const installer = fileURLToPath(new URL('../../../packaging/install.sh', import.meta.url));
  const folder = scratch(t);
  mkdirSync(`${folder}/murmur/bin`, { recursive: true });
  const blocked = `#!/bin/sh\n[ -e '${folder}/lifted' ] && echo murmur 1\n`;
  writeFileSync(`${folder}/murmur/bin/murmur`, blocked, { mode: 0o755 });
  const pack = 'tar -cJf murmur-1-macos-arm64.tar.xz murmur && sha256sum murmur-* >SHA256SUMS';
  execSync(pack, { cwd: folder });
  const installWith = (xattr) => {
    const { PATH } = fakePrograms(t, { uname: 'echo Darwin arm64', xattr });
    return runProgram(['sh', installer, folder, `${folder}/home`], { env: { PATH } });
  };
  assert.match((await installWith('exit 1')).stderr, /does not run here.*needs macOS/);
  const lifts = `[ "$1 $2" = '-dr com.apple.quarantine' ] && touch '${folder}/lifted'`;
  assert.match((await installWith(lifts)).stdout, /murmur 1 is installed/);
});
