// `murmur launch` starts a coding agent with the node as its model.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { engine, story } from '../support/chats.mjs';
import { familyModel } from '../support/families.mjs';
import { bigModel, lender, standing } from '../support/lending.mjs';
import { ask, eventually, gossipNode, run, scratch } from '../support/murmur.mjs';
import { script, startNode, tinyModel } from '../support/murmur.mjs';
import { get, post } from '../support/shelves.mjs';

/** Launches an agent that prints its arguments and its environment, and fails. */
async function launch(t, node, agent, ...words) {
  const [folder, home] = [scratch(t), scratch(t)];
  const text = '#!/bin/sh\nprintf "%s\\n" "$@"\nenv\nexit 7\n';
  writeFileSync(join(folder, agent), text, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env.PATH}`, HOME: home, XDG_CACHE_HOME: folder };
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
  // Claude Code takes 13,000 and an answer off its context, and then summarises: at 24,576.
  const limits = ['CLAUDE_CODE_MAX_CONTEXT_TOKENS=41672', 'CLAUDE_CODE_MAX_OUTPUT_TOKENS=4096'];
  for (const it of [`ANTHROPIC_BASE_URL=${node.url}`, ...limits]) {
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

test('Codex gets a tool for patches, and instructions that show its form', async (t) => {
  const node = await startNode(t, 'desk', ['--script', script(t, 'm', [{ answer: 'a' }])]);
  const { lines } = await launch(t, node, 'codex');
  const path = JSON.parse(lines.find((it) => it.startsWith('model_catalog_json=')).split('=')[1]);
  const [model] = JSON.parse(readFileSync(path, 'utf8')).models;
  assert.equal(model.apply_patch_tool_type, 'freeform');
  assert.match(model.base_instructions, /\n\*\*\* Begin Patch\n\*\*\* Update File: /);
  assert.ok(!lines.some((it) => /^(sandbox|approval)/.test(it)));
});

/** Starts a cluster in which `desk` has the only model that takes tools, and `laptop` asks. */
async function household(t, deskFlags, laptopFlags = ['--model', 'none']) {
  const flags = ['--model', familyModel(t, 'llama'), '--no-exam', ...engine];
  const desk = await gossipNode(t, 'desk', ['up'], [...flags, ...deskFlags]);
  const laptop = await gossipNode(t, 'laptop', ['join', desk.token], ['--no-exam', ...laptopFlags]);
  const seen = async () =>
    (await get(laptop, '/murmur/peers')).members.find((it) => it.name === 'desk')?.context_tokens;
  await eventually(seen, 'the laptop knows the desk');
  return { desk, laptop, seen };
}

test('the context grows on the member that writes', async (t) => {
  for (const own of [undefined, ['--model', tinyModel(1), ...engine]]) {
    const { desk, laptop, seen } = await household(t, [], own);
    assert.ok((await seen()) < 32768);
    const { lines, stderr } = await launch(t, laptop, 'codex');
    assert.equal(stderr, '');
    assert.equal(await seen(), 32768);
    assert.equal((await desk.health()).context_tokens, 32768);
    assert.ok(lines.includes('model_context_window=32768'));
    await Promise.all([laptop.stop(), desk.stop()]);
  }
});

test('but not against its owner, nor in the middle of an answer', async (t) => {
  const fixed = await household(t, ['--ctx', '2048']);
  const { lines, stderr } = await launch(t, fixed.laptop, 'codex');
  assert.match(stderr, /the model of desk keeps 2048: the node was started with --ctx/);
  assert.ok(lines.includes('model_context_window=2048'));

  const { desk, laptop, seen } = await household(t, []);
  const before = await seen();
  const endless = ask('Go on', { model: 'local', stream: true, ignore_eos: true, n: 8 });
  const stream = await desk.client.chat.completions.create(endless);
  const busy = await launch(t, laptop, 'codex');
  stream.controller.abort();
  assert.match(busy.stderr, /the model of desk keeps \d+: it is answering somebody now/);
  assert.equal((await desk.health()).context_tokens, before);
});

test('a split model gets the context if its lenders have room', async (t) => {
  const flags = ['--model', bigModel(t, '--ctx', '8192'), '--memory', '150M', '--slots', '1'];
  for (const [lent, outcome] of [
    ['100M', /keeps 4096: .*more must be lent/],
    ['600M', /keeps 8192: it was not trained for more/],
  ]) {
    const head = await gossipNode(t, 'desk', ['up'], [...flags, '--no-exam', ...engine]);
    const attic = await lender(t, 'attic', head, lent);
    assert.ok((await standing(head)).attic > 0);
    assert.match((await launch(t, head, 'codex')).stderr, outcome);
    assert.equal((await head.health()).status, 'ok');
    await Promise.all([head.stop(), attic.stop()]);
  }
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
