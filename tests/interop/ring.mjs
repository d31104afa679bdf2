// Serf's agents and bare members as child processes, on loopback.
import { execFile, spawn } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { buildDir, eventually, freePort } from '../sdk/support/murmur.mjs';

const serf = process.env.MURMUR_SERF;
export const skip = serf ? false : 'MURMUR_SERF names no serf agent (scripts/test fetches one)';
const bareMember = join(buildDir, 'bin', 'bare_member');
export const slow = 40_000; // detection takes up to 8 s with confirmations, up to 25 s without

// With the usual four repetitions, about one rumour in 200 misses a member of a ring of six. Only a
// later exchange of states with a random member mends that, which can take minutes.
const env = { ...process.env, RETRANSMIT_MULT: '20' };

function startProcess(t, file, args) {
  const child = spawn(file, args, { stdio: ['pipe', 'pipe', 'pipe'], env });
  const log = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => log.push(text));
  }
  t.after(() => {
    child.kill('SIGCONT');
    child.kill('SIGKILL');
  });
  return { child, log: () => log.join('') };
}

export async function startAgent(t, name, { key, joins, tags = {} } = {}) {
  const [port, rpc] = [await freePort(), await freePort()];
  const args = ['agent', '-node', name, '-bind', `127.0.0.1:${port}`];
  args.push('-rpc-addr', `127.0.0.1:${rpc}`);
  if (key) args.push('-encrypt', key.toString('base64'));
  if (joins) args.push('-join', `127.0.0.1:${joins}`);
  for (const [tag, value] of Object.entries(tags)) args.push('-tag', `${tag}=${value}`);
  const process = startProcess(t, serf, args);
  const command = async (...words) => {
    const [verb, ...rest] = words;
    const run = promisify(execFile)(serf, [verb, `-rpc-addr=127.0.0.1:${rpc}`, ...rest]);
    return (await run).stdout;
  };
  const members = async () => {
    const list = JSON.parse(await command('members', '-format=json')).members;
    return Object.fromEntries(list.map((member) => [member.name, member]));
  };
  /** Records everything that the agent reports from now on: { log }. */
  const monitor = () => startProcess(t, serf, ['monitor', `-rpc-addr=127.0.0.1:${rpc}`]);
  const agent = { name, port, command, members, monitor, ...process };
  const serves = () => members().then((all) => name in all, () => false);
  await eventually(serves, `${name} to serve`, slow);
  return agent;
}

export async function startOurs(t, name, { key, joins } = {}) {
  const port = await freePort();
  const args = [name, String(port), key ? key.toString('hex') : '-', joins ? String(joins) : '-'];
  const process = startProcess(t, bareMember, args);
  const says = (line, what = line) =>
    eventually(() => process.log().split('\n').includes(line), `${name} to say: ${what}`, slow);
  const order = (text) => process.child.stdin.write(text + '\n');
  await says(`listening ${port}`);
  return { name, port, says, order, ...process };
}

export const sees = (agent, name, status) =>
  eventually(
    async () => (await agent.members())[name]?.status === status,
    `${agent.name} to see ${name} ${status}`,
    slow,
  );

/** Starts two agents and two of our nodes that see each other. */
export async function startRing(t, options = {}) {
  const first = await startAgent(t, 'agent-1', options);
  const joining = { ...options, joins: first.port };
  const second = await startAgent(t, 'agent-2', joining);
  const ours = [await startOurs(t, 'ours-1', joining), await startOurs(t, 'ours-2', joining)];
  const agents = [first, second];
  for (const agent of agents) {
    for (const name of ['agent-1', 'agent-2', 'ours-1', 'ours-2']) await sees(agent, name, 'alive');
  }
  for (const one of ours) {
    const knows = () => ['agent-1', 'agent-2', ours.find((it) => it !== one).name];
    const sawAll = () => knows().every((name) => one.log().includes(`joined ${name}`));
    await eventually(sawAll, `${one.name} to see all`, slow);
  }
  return { agents, ours, key: options.key };
}

/** Waits until an agent sees a living node at this port. */
export const seesAt = (agent, name, port) =>
  eventually(
    async () => {
      const member = (await agent.members())[name];
      return member?.status === 'alive' && member.addr === `127.0.0.1:${port}`;
    },
    `${agent.name} to see ${name} alive at ${port}`,
    slow,
  );

/** Returns the errors in the agent's log, except those caused by its own tools. */
export const complaints = (agent) =>
  (agent.log().match(/.*\[ERR\].*/g) ?? []).filter((line) => !/agent\.ipc/.test(line));
