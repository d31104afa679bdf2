// `murmur launch` starts a coding agent with the node as its model.
import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { engine, story } from '../support/chats.mjs';
import { familyModel } from '../support/families.mjs';
import { gossipNode, run, scratch, startNode, tinyModel } from '../support/murmur.mjs';
import { post } from '../support/shelves.mjs';

/** Launches an agent that prints its arguments and its environment, and fails. */
async function launch(t, node, agent, ...words) {
  const [folder, home] = [scratch(t), scratch(t)];
  const text = '#!/bin/sh\nprintf "%s\\n" "$@"\nenv\nexit 7\n';
  writeFileSync(join(folder, agent), text, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env.PATH}`, HOME: home };
  const result = await run(['launch', agent, '--node', node.url, '--', ...words], { env });
  assert.equal(result.code, 7, result.stderr);
  assert.deepEqual(readdirSync(home), []);
  return { lines: result.stdout.split('\n'), stderr: result.stderr };
}

test('the model gets a context for agents, until the next start', async (t) => {
  const flags = ['--model', familyModel(t, 'llama'), ...engine];
  const node = await gossipNode(t, 'desk', ['up'], flags);
  const usual = (await node.health()).context_tokens;
  const codex = await launch(t, node, 'codex', 'exec', 'Mend "a.py"');
  assert.equal(codex.stderr, '');
  assert.equal((await node.health()).context_tokens, 32768);
  const address = `model_providers.murmur.base_url="${node.url}/v1"`;
  for (const it of ['model_context_window=32768', address, 'exec', 'Mend "a.py"']) {
    assert.ok(codex.lines.includes(it), it);
  }
  const claude = await launch(t, node, 'claude');
  for (const it of [`ANTHROPIC_BASE_URL=${node.url}`, 'CLAUDE_CODE_MAX_CONTEXT_TOKENS=32768']) {
    assert.ok(claude.lines.includes(it), it);
  }
  await node.stop();
  const again = await gossipNode(t, 'desk', ['up'], [], node.data);
  assert.ok(usual < 32768);
  assert.equal((await again.health()).context_tokens, usual);
});

test('or the agent is told the shorter one, and the user why', async (t) => {
  const model = familyModel(t, 'llama');
  const reasons = [
    [['--model', model, '--ctx', '2048'], /keeps 2048: the node was started with --ctx/],
    [['--model', tinyModel(1)], /keeps 4096: the model was not trained for more/],
    [['--model', model, '--slots', '64', '--memory', '700M'], /would need \d+ MB, and has \d+/],
  ];
  for (const [flags, reason] of reasons) {
    const node = await startNode(t, 'desk', [...flags, ...engine]);
    const { lines, stderr } = await launch(t, node, 'codex');
    assert.match(stderr, reason);
    assert.ok(lines.includes(`model_context_window=${(await node.health()).context_tokens}`));
    await node.stop();
  }
  const missing = await run(['launch', 'codex'], { env: { PATH: scratch(t) } });
  assert.match(missing.stderr, /codex is not in PATH; install it with/);
  assert.equal((await run(['launch', 'vim'])).code, 2);
});

test('instructions that follow the first question are not read again for the next', async (t) => {
  const node = await startNode(t, 'desk', ['--model', familyModel(t, 'granite'), ...engine]);
  const runOf = (task) =>
    post(node, '/v1/messages', {
      ...{ model: 'murmur', max_tokens: 1, system: story(1, 500) },
      messages: [
        { role: 'user', content: task },
        { role: 'system', content: story(2, 500) },
      ],
    });
  await runOf('Mend a.py');
  assert.ok((await runOf('Explain b.py')).usage.cache_read_input_tokens > 1000);
});
