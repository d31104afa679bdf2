// Starts real nodes as child processes for tests, reads their addresses from their output, and ends
// them.
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import OpenAI from 'openai';
import { eventually, whenStuck } from './patience.mjs';
import { freePort } from './ports.mjs';

export { eventually, freePort };

process.setMaxListeners(0); // one for each scratch folder
// Tests count an engine's requests, and their models only claim a size. exam.test.mjs turns it on.
process.env.MURMUR_NO_EXAM = '1';
export const binary = required('MURMUR');
export const buildDir = required('MURMUR_BUILD_DIR');

export function required(name) {
  const value = process.env[name];
  if (!value) throw new Error(`${name} must be set: run scripts/test, which sets it`);
  return value;
}

export const tinyModel = (number) => join(buildDir, 'models', 'test', `tiny-${number}.gguf`);
export const endlessModel = join(buildDir, 'models', 'test', 'tiny-endless.gguf');
/** An answer that always calls the tool `add` with a = 4 and b = 5. */
export const callerModel = join(buildDir, 'models', 'test', 'caller.gguf');
export const noBytesModel = join(buildDir, 'models', 'test', 'no-bytes.gguf');

const startTimeoutMs = 60_000;
const stopTimeoutMs = 5_000;

/**
 * Creates a folder for one test's files. It is removed when the process exits, because a stopping
 * node still writes into its own.
 */
export function scratch(t) {
  const name = t.name.replace(/\W+/g, '-').slice(0, 30);
  const dir = mkdtempSync(join(tmpdir(), `murmur-test-${name}-`));
  process.once('exit', () => rmSync(dir, { recursive: true, force: true }));
  return dir;
}

/** Creates an authority, and a certificate from it for localhost and hub.test. */
export function makeCertificates(t) {
  const folder = scratch(t);
  const at = (name) => join(folder, name);
  const openssl = (...args) => execFileSync('openssl', args, { stdio: 'pipe' });
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];
  openssl('req', '-x509', ...key, '-keyout', at('ca.key'), '-out', at('ca.pem'), '-subj', '/CN=ca');
  const out = ['-keyout', at('server.key'), '-out', at('server.csr'), '-subj', '/CN=server'];
  openssl('req', ...key, ...out);
  writeFileSync(at('names'), 'subjectAltName=DNS:localhost,DNS:hub.test');
  const by = ['-CA', at('ca.pem'), '-CAkey', at('ca.key'), '-CAcreateserial', '-days', '2'];
  const request = ['-req', '-in', at('server.csr'), '-extfile', at('names')];
  openssl('x509', ...request, ...by, '-out', at('server.pem'));
  const tls = { key: readFileSync(at('server.key')), cert: readFileSync(at('server.pem')) };
  return { folder, tls, authority: at('ca.pem') };
}

/** Writes a script for ScriptedEngine; `rules` are described in src/engine/README.md. */
export function script(t, model, rules, more = {}) {
  const path = join(scratch(t), `${model}.json`);
  writeFileSync(path, JSON.stringify({ model, ...more, rules }));
  return path;
}

/**
 * Returns flags for `--model` that set a chat template with tools, like Qwen's. The test models'
 * own templates have none, and llama.cpp then ignores tools.
 */
export function toolTemplate(t) {
  const path = join(scratch(t), 'tools.jinja');
  writeFileSync(
    path,
    `{%- if tools %}
<|im_start|>system
# Tools
<tools>
{%- for tool in tools %}
{{ tool | tojson }}
{%- endfor %}
</tools>
For each function call, return a json object within <tool_call></tool_call> XML tags:
<tool_call>
{"name": <function-name>, "arguments": <args-json-object>}
</tool_call><|im_end|>
{%- endif %}
{%- for message in messages %}
{%- if message.role == "assistant" and message.tool_calls %}
<|im_start|>assistant
{%- for tool_call in message.tool_calls %}
{%- if tool_call.function %}{%- set tool_call = tool_call.function %}{%- endif %}
<tool_call>
{"name": "{{ tool_call.name }}", "arguments": {{ tool_call.arguments | tojson }}}
</tool_call>
{%- endfor %}<|im_end|>
{%- elif message.role == "tool" %}
<|im_start|>user
<tool_response>
{{ message.content }}
</tool_response><|im_end|>
{%- else %}
<|im_start|>{{ message.role }}
{{ message.content }}<|im_end|>
{%- endif %}
{%- endfor %}
{%- if add_generation_prompt %}
<|im_start|>assistant
{% endif %}`,
  );
  return ['--engine-arg=--chat-template-file', `--engine-arg=${path}`];
}

/** A running node. */
export class Node {
  constructor(name, child, url, log) {
    Object.assign(this, { name, child, url, log });
    this.client = new OpenAI({ baseURL: `${url}/v1`, apiKey: 'none', maxRetries: 0 });
  }

  async health() {
    const response = await fetch(`${this.url}/health`);
    return response.json();
  }

  signal(name) {
    this.child.kill(name);
  }

  /** Kills it and waits for its end. Resolves with its exit code. */
  async stop() {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return this.child.exitCode;
    const ended = new Promise((resolve) => this.child.once('exit', resolve));
    this.child.kill('SIGCONT');
    this.child.kill('SIGTERM');
    const endWatch = whenStuck(stopTimeoutMs, () => this.child.kill('SIGKILL'), this.child.pid);
    const code = await ended;
    endWatch();
    return code;
  }
}

/** Starts `murmur serve` on a free port with these arguments; stops it when `t` ends. */
export function startNode(t, name, args) {
  return launch(t, name, [binary, 'serve', '--name', name, '--port', '0', ...args]);
}

/** The same at a given port, with further variables in its environment. */
export function startNodeAt(t, port, args, env) {
  return launch(t, `node-${port}`, [binary, 'serve', '--port', String(port), ...args], env);
}

/** Starts a member on loopback that chooses its own name; stops it when `t` ends. */
export function unnamedNode(t, verb, args) {
  const place = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0'];
  return launch(t, 'a node', [binary, ...verb, '--data', scratch(t), ...place, ...args]);
}

/**
 * Starts `murmur up` or `murmur join TOKEN` on loopback with free ports; stops it when `t` ends.
 * The result has the node's data folder, its script and, after the first `up` in its folder, its
 * join token.
 */
export function gossipNode(t, name, verb, args, data = scratch(t)) {
  const place = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0'];
  return memberNode(t, name, verb, [...place, ...args], { data });
}

/** The same at any address, optionally started by another program (`ip netns exec NAME`). */
export async function memberNode(t, name, verb, args, { data = scratch(t), under = [] } = {}) {
  const words = [...under, binary, ...verb, '--name', name, '--data', data, ...args];
  const node = await launch(t, name, words);
  node.data = data;
  node.script = args[args.indexOf('--script') + 1];
  if (verb[0] === 'up') {
    const printed = () =>
      node.log.join('').match(/(?<= )murmur-[0-9a-z-]{20,}|join with murmur join/i);
    await eventually(printed, `${name} prints its token, or how others join`);
    node.token = printed()[0];
  }
  return node;
}

/** Returns the words that start another program in place of this build's, for memberNode(). */
export const instead = (program) => ['sh', '-c', 'shift; exec "$0" "$@"', program];

async function launch(t, name, [file, ...args], env = {}) {
  const stdio = ['ignore', 'pipe', 'pipe'];
  const child = spawn(file, args, { stdio, env: { ...process.env, ...env } });
  return started(t, name, child, textOf(child));
}

/** Collects what a program prints. */
function textOf(child) {
  const log = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => log.push(text));
  }
  return log;
}

async function started(t, name, child, log) {
  const node = new Node(name, child, await listeningUrl(name, child, log), log);
  t.after(() => node.stop());
  return node;
}

/**
 * Starts `murmur join` without a token. Resolves once it shows digits for the cluster of `member`,
 * which must be a unique name: other tests have clusters, too. confirm() says that the digits are
 * the same, and resolves with the node. It stays on loopback unless it is started `under` other
 * words, as in memberNode(), which is for tests in namespaces.
 */
export async function joiningNode(t, name, member, args, { under } = {}) {
  const place = ['--data', scratch(t), '--peer-port', '0', '--port', '0'];
  if (!under) place.push('--gossip', '127.0.0.1:0');
  const [file, ...words] = [...(under ?? []), binary, 'join', '--name', name, ...place, ...args];
  const child = spawn(file, words, { stdio: ['pipe', 'pipe', 'pipe'] });
  t.after(() => child.kill('SIGKILL'));
  const log = textOf(child);
  const line = () => log.join('').match(new RegExp(`(\\d\\. +)?(\\d{3} \\d{3}) .*${member}`));
  await eventually(line, `${name} finds the cluster of ${member}`);
  const [, number = '', digits] = line();
  const confirm = () => {
    child.stdin.write(`${number.slice(0, 1)}\n`);
    return started(t, name, child, log);
  };
  return { digits, confirm };
}

/**
 * Starts llama.cpp's bare server as a foreign OpenAI server. Resolves with its URL when it is
 * ready.
 */
export async function startForeignServer(t, model) {
  return (await foreignServer(t, ['--model', model])).url;
}

/** The same with any arguments and port. Resolves with its url, port and child. */
export async function foreignServer(t, args, port) {
  port ??= await freePort();
  const place = ['--host', '127.0.0.1', '--port', String(port), '--threads', '1'];
  const child = spawn(binary, ['engine', ...args, ...place], { stdio: 'ignore' });
  t.after(() => child.kill('SIGKILL'));
  const url = `http://127.0.0.1:${port}`;
  const ready = async () => (await fetch(`${url}/health`).catch(() => null))?.ok;
  await eventually(ready, 'the foreign server is ready', startTimeoutMs);
  return { url, port, child };
}

function listeningUrl(name, child, log) {
  return new Promise((resolve, reject) => {
    const fail = (why) => reject(new Error(`${name} ${why}\n${log.join('')}`));
    const endWatch = whenStuck(startTimeoutMs, () => {
      child.kill('SIGKILL');
      fail('did not start in time');
    });
    child.once('exit', (code) => {
      endWatch();
      fail(`ended with code ${code}`);
    });
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text) => {
      output += text;
      const found = output.match(/listening on (https?:\S+)/);
      if (!found) return;
      endWatch();
      resolve(found[1]);
    });
  });
}

/** Runs `murmur` with these arguments until it exits. */
export const run = (args, how) => runProgram([binary, ...args], how);

/** The words that start a script of research/, which finds this build by itself. */
export const benchScript = (name) => [
  'python3',
  '-B',
  fileURLToPath(new URL(`../../../research/${name}.py`, import.meta.url)),
];

/** Runs a program until it exits. `log` gets its standard error meanwhile. */
export function runProgram([file, ...args], { input = '', env = {}, log = [] } = {}) {
  return new Promise((resolve) => {
    const child = spawn(file, args, { env: { ...process.env, ...env } });
    let stdout = '';
    child.stdout.setEncoding('utf8').on('data', (text) => (stdout += text));
    child.stderr.setEncoding('utf8').on('data', (text) => log.push(text));
    child.stdin.on('error', () => {}); // it may not read its input
    child.stdin.end(input);
    child.once('close', (code) => resolve({ code, stdout, stderr: log.join('') }));
  });
}

/**
 * Starts an origin and its peers, all scripted. `rules` by node name, for example { a: [{ answer:
 * '1' }], b: [{ answer: '2' }] }; the first name is the origin.
 */
export async function cluster(t, rules, originArgs = []) {
  const [origin, ...others] = Object.keys(rules);
  const nodes = {};
  for (const name of others) {
    nodes[name] = await startNode(t, name, ['--script', script(t, `model-${name}`, rules[name])]);
  }
  const peers = others.flatMap((name) => ['--peer', `${name}=${nodes[name].url}`]);
  nodes[origin] = await startNode(t, origin, [
    '--script',
    script(t, `model-${origin}`, rules[origin]),
    ...peers,
    ...originArgs,
  ]);
  return nodes;
}

export const ask = (content, more = {}) => ({
  model: 'murmur',
  messages: [{ role: 'user', content }],
  ...more,
});

/** Reads an SDK stream to its end. */
export async function collect(stream) {
  let text = '';
  let last;
  const chunks = [];
  for await (const chunk of stream) {
    chunks.push(chunk);
    text += chunk.choices[0]?.delta?.content ?? '';
    if (chunk.choices[0]?.finish_reason) last = chunk;
  }
  return { text, chunks, last };
}
