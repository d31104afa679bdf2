// Namespaces for tests that mount file systems or create networks. Everything in them is removed
// when the process ends, even if it is killed.
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { atTheLatest } from './patience.mjs';

const inside = 'MURMUR_TEST_INSIDE';
const lastLine = (text) => text.trim().split('\n').pop();

export const execute = (...words) =>
  execFileSync(words[0], words.slice(1), { stdio: ['ignore', 'pipe', 'pipe'] });

/** Returns why a command fails; null if it succeeds. */
export function fault(file, ...args) {
  const timeout = atTheLatest(10_000);
  const { error, status, stderr } = spawnSync(file, args, { encoding: 'utf8', timeout });
  if (error?.code === 'ENOENT') return `${file} is not installed`;
  return error || status !== 0 ? lastLine(stderr ?? '') || 'no reason given' : null;
}

/** Returns why this machine cannot provide a test disk; false if it can. */
export function disksMissing() {
  const why = fault('mount', '-t', 'tmpfs', 'none', '/mnt');
  if (why) return `this needs a small disk and may not mount one (${why})`;
  execute('umount', '/mnt');
  return false;
}

/**
 * Call it first in a test file, with the file's path. If this machine allows it, runs the file
 * again inside new namespaces, and returns (false) only there. Otherwise returns why the tests must
 * be skipped.
 */
export async function enterNamespaces(file) {
  process.env.PATH += ':/usr/sbin:/sbin';
  if (process.env[inside]) {
    execute('ip', 'link', 'set', 'lo', 'up');
    return false;
  }
  if (fault('ip', '-V')) return "this needs ip (Debian's package iproute2)";
  const unshare = ['setpriv', '--pdeathsig', 'KILL', 'unshare', '--mount', '--net', '--pid'];
  unshare.push('--fork', '--kill-child', '--mount-proc');
  if (process.getuid() !== 0) unshare.push('--user', '--map-root-user');
  const why = fault(...unshare, 'true');
  if (why) return `this needs namespaces of its own and may not make them (${why})`;
  process.exit(await runInside([...unshare, process.execPath, ...process.execArgv, file]));
}

function runInside([program, ...args]) {
  const env = { ...process.env, [inside]: 'yes' };
  const child = spawn(program, args, { stdio: 'inherit', env });
  process.on('exit', () => child.kill('SIGKILL')); // this also ends everything inside
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
  return new Promise((resolve) => child.once('exit', (code) => resolve(code ?? 1)));
}
