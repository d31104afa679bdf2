// Usage: node run_files.mjs TEST_FILE...
//
// Runs test files side by side. Each gets a home folder and a network namespace of its own, so its
// nodes find no other file's nodes, and no port is taken. Where namespaces are not allowed, the
// files run in turn. Prints each file's report when it ends; the last line is the total.
import { spawn } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
} from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { fault } from './support/namespaces.mjs';
import { whenStuck } from './support/patience.mjs';

// The stories mostly wait, so more of them run than there are cores.
const filesAtOnce = Math.min(2 * availableParallelism(), 12);
const fileTimeoutMs = 1_200_000;

// The slowest files start first, so that none of them runs alone at the end.
const isSlow = (file) =>
  /^(arrange|catalogue|elsewhere|models|split|page|namespaces)\b/.test(basename(file));

// This one pulls a model from the real hub. It is the only file on the machine's own network.
const usesTheInternet = (file) => basename(file) === 'reranker.test.mjs';

// Like a device at home, the namespace has one address besides loopback. Its cable leads nowhere.
// Its fe80:: address must be ready at once: a browser drops its requests when an address appears.
const makeNetwork = `PATH=$PATH:/usr/sbin:/sbin
  { echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad; } 2>/dev/null
  ip link set lo up && ip link add eth0 type veth peer name nowhere &&
  ip address add 10.254.0.1/24 dev eth0 && ip link set nowhere up && ip link set eth0 up &&
  exec "$@"`;

// On a battery the exam waits, so the files must not see a laptop's.
const supplies = '/sys/class/power_supply';
const hideSupplies =
  existsSync(supplies) && readdirSync(supplies).length > 0
    ? ['unshare', '--mount', 'sh', '-c', `mount -t tmpfs none ${supplies}; exec "$@"`, 'sh']
    : [];

/** Returns the words that start a program in a new network, as the same user. */
function inOwnNetwork() {
  const start = ['sh', '-c', makeNetwork, 'sh', ...hideSupplies];
  if (process.getuid() === 0) return ['unshare', '--net', ...start];
  const user = ['--user', '--map-current-user', '--keep-caps'];
  const dropRights = ['setpriv', '--inh-caps=-all', '--ambient-caps=-all'];
  return ['unshare', '--net', ...user, ...start, ...dropRights];
}

// An engine lowers its own session to 10. The files' sessions get the same weight, or they would
// starve each other's engines.
const setNiceness = fileURLToPath(new URL('../../scripts/session_niceness', import.meta.url));
const likeAnEngine = [setNiceness, '10'];

const running = new Set();

function signalAll(child, signal) {
  try {
    process.kill(-child.pid, signal);
  } catch {
    // Nothing of its process group is left.
  }
}

/** Runs the words with `home`, and with their output in the file `report`. Resolves at the end. */
async function runToEnd([program, ...args], home, report) {
  const env = { ...process.env, HOME: home, OLLAMA_MODELS: join(home, '.ollama') };
  for (const kind of ['DATA', 'CONFIG', 'CACHE', 'STATE']) delete env[`XDG_${kind}_HOME`];
  const output = openSync(report, 'w');
  const child = spawn(program, args, { env, detached: true, stdio: ['ignore', output, output] });
  closeSync(output);
  running.add(child);
  let late = false;
  const giveUp = () => {
    late = true;
    signalAll(child, 'SIGKILL');
  };
  const endWatch = whenStuck(fileTimeoutMs, giveUp, child.pid);
  const [code, signal] = await new Promise((ended) => child.once('exit', (...how) => ended(how)));
  endWatch();
  running.delete(child);
  signalAll(child, 'SIGKILL');
  if (late) return 'did not end';
  return code === 0 ? null : `ended with ${signal ?? `status ${code}`}`;
}

/** Reads the counts from the end of a report. A file that ends badly has at least one failure. */
function countsOf(report, trouble) {
  const count = (name) => Number(report.match(new RegExp(`^ℹ ${name} (\\d+)$`, 'm'))?.[1] ?? 0);
  const failed = count('fail') + count('cancelled');
  return {
    passed: count('pass'),
    failed: trouble || count('tests') === 0 ? Math.max(failed, 1) : failed,
    skipped: count('skipped') + count('todo'),
  };
}

async function runFile(file, isolation, work) {
  const folder = mkdtempSync(join(work, 'file-'));
  const [home, reportFile] = [join(folder, 'home'), join(folder, 'report')];
  mkdirSync(home);
  const node = [process.execPath, '--test', '--test-reporter=spec', file];
  const words = [...likeAnEngine, ...(usesTheInternet(file) ? [] : isolation), ...node];
  const start = performance.now();
  const trouble = await runToEnd(words, home, reportFile);
  const seconds = Math.round((performance.now() - start) / 1000);
  const report = stripVTControlCharacters(readFileSync(reportFile, 'utf8'));
  const counts = countsOf(report, trouble);
  console.log(`${counts.failed ? 'FAILED' : 'ok'} ${file} (${seconds} s) ${trouble ?? ''}`.trim());
  console.log(report.replace(/^ℹ \w+ [\d.]+\n/gm, '').replace(/^(?=.)/gm, '    '));
  return { file, seconds, ...counts };
}

function printSummary(results) {
  const slowest = [...results].sort((a, b) => b.seconds - a.seconds).slice(0, 5);
  console.log(`The slowest: ${slowest.map((it) => `${it.file} ${it.seconds} s`).join(', ')}`);
  for (const { file } of results.filter((it) => it.failed)) console.log(`FAILED ${file}`);
  const sum = (name) => results.reduce((total, result) => total + result[name], 0);
  console.log(`${sum('passed')} passed, ${sum('failed')} failed, ${sum('skipped')} skipped`);
}

const work = mkdtempSync(join(tmpdir(), 'murmur-'));
process.on('exit', () => {
  for (const child of running) signalAll(child, 'SIGKILL');
  rmSync(work, { recursive: true, force: true, maxRetries: 3 });
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));

const whyNot = fault(...inOwnNetwork(), 'true');
if (whyNot) console.log(`The files run in turn: they may not have namespaces (${whyNot})`);
const waiting = process.argv.slice(2).sort((a, b) => isSlow(b) - isSlow(a));
const results = [];
async function takeFiles() {
  while (waiting.length) {
    results.push(await runFile(waiting.shift(), whyNot ? [] : inOwnNetwork(), work));
  }
}
await Promise.all(Array.from({ length: whyNot ? 1 : filesAtOnce }, takeFiles));
printSummary(results);
process.exitCode = results.some((result) => result.failed) ? 1 : 0;
