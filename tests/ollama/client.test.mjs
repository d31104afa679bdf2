// Ollama's own command line, with a node in place of Ollama's server.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { script, startNode } from '../sdk/support/murmur.mjs';
import { commandLine } from './ollama.mjs';

test("Ollama's command line works against a node", async (t) => {
  const answers = script(t, 'parrot', [{ answer: 'It is nine.' }]);
  const node = await startNode(t, 'desk', ['--script', answers]);
  const ollama = commandLine(t, node.url);
  const output = async (...args) => {
    const { code, stdout, stderr } = await ollama(...args);
    assert.equal(code, 0, `ollama ${args.join(' ')}: ${stderr}`);
    return stdout;
  };

  for (const model of ['murmur', 'murmur:moa', 'local', 'parrot:latest', 'Parrot']) {
    await t.test(`run, show, pull and stop take ${model}`, async () => {
      assert.equal((await output('run', model, '4 plus 5?')).trim(), 'It is nine.');
      assert.match(await output('show', model), /Capabilities\s+completion\s+tools/);
      await output('pull', model);
      await output('stop', model);
    });
  }

  await t.test('list has the plans and the local model, and ps the local model', async () => {
    const names = (table) => table.match(/^\S+/gm).slice(1);
    const listed = names(await output('list'));
    for (const name of ['murmur:latest', 'murmur:moa', 'local:latest', 'parrot:latest']) {
      assert.ok(listed.includes(name), `${name} is in ${listed}`);
    }
    assert.deepEqual(names(await output('ps')), ['parrot:latest']);
  });

  await t.test('an unknown model fails, and the error lists the models', async () => {
    for (const args of [
      ['run', 'absent', 'Hi'],
      ['show', 'absent'],
      ['pull', 'absent'],
    ]) {
      const { code, stderr } = await ollama(...args);
      assert.equal(code, 1);
      assert.match(stderr, /it has: murmur, .*parrot/);
    }
  });
});
