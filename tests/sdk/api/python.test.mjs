// Runs python/clients.py, which tests the official Python clients, and the node that it needs.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import test from 'node:test';
import { promisify } from 'node:util';
import { callerModel, required, script, startNode, toolTemplate } from '../support/murmur.mjs';

test("OpenAI's, Anthropic's and Ollama's Python clients get what they expect", async (t) => {
  const peers = [];
  for (const name of ['b', 'c']) {
    const node = await startNode(t, name, ['--script', script(t, name, [{ answer: '9' }])]);
    peers.push('--peer', `${name}=${node.url}`);
  }
  const model = ['--model', callerModel, '--ctx', '2048', '--threads', '1', ...toolTemplate(t)];
  const node = await startNode(t, 'a', [...model, ...peers]);
  const python = ['-B', '-m', 'unittest', 'clients'];
  const packages = required('MURMUR_PYTHON_PACKAGES');
  const { stderr } = await promisify(execFile)('python3', python, {
    cwd: new URL('../support/python', import.meta.url),
    env: { ...process.env, NODE_URL: node.url, PYTHONPATH: packages },
  });
  assert.match(stderr, /\nOK\n$/);
});
