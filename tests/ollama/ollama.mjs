// Runs a real Ollama for tests: its command line, and its server on loopback.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { eventually, required, runProgram, scratch } from '../sdk/support/murmur.mjs';

const program = required('MURMUR_OLLAMA');
const startTimeoutMs = 60_000;

export const studentModel = fileURLToPath(new URL('../../models/student.gguf', import.meta.url));

/** Returns a function that runs `ollama` with its arguments against the server at `url`. */
export function commandLine(t, url) {
  const env = { HOME: scratch(t), OLLAMA_HOST: url };
  return (...args) => runProgram([program, ...args], { env });
}

/**
 * Starts `ollama serve` on a free port; ends it when `t` ends. `models` has, by name, the lines
 * that a Modelfile adds to models/student.gguf. Resolves with the server's URL.
 */
export async function startOllama(t, models) {
  const home = scratch(t);
  const env = {
    PATH: process.env.PATH,
    HOME: home,
    OLLAMA_HOST: '127.0.0.1:0',
    OLLAMA_NO_CLOUD: '1',
  };
  // In a process group of its own, so that the processes that run its models end with it.
  const child = spawn(program, ['serve'], {
    env,
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  t.after(() => process.kill(-child.pid, 'SIGKILL'));
  let log = '';
  child.stderr.setEncoding('utf8').on('data', (text) => (log += text));
  const address = () => log.match(/Listening on (127\.0\.0\.1:\d+)/)?.[1];
  await eventually(address, 'Ollama listens', startTimeoutMs);
  const url = `http://${address()}`;

  const ollama = commandLine(t, url);
  for (const [name, lines] of Object.entries(models)) {
    const file = join(home, `${name}.Modelfile`);
    writeFileSync(file, `FROM ${studentModel}\nPARAMETER num_thread 1\n${lines}\n`);
    const created = await ollama('create', name, '--file', file);
    assert.equal(created.code, 0, created.stderr);
  }
  return url;
}

/** Posts JSON. Resolves with the status and the parsed body. */
export async function post(url, body) {
  const response = await fetch(url, { method: 'POST', body: JSON.stringify(body) });
  return { status: response.status, body: await response.json() };
}
