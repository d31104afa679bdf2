// The predictions and recommendations of real nodes and of the command line, and the lending route.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import {
  eventually,
  gossipNode,
  run,
  scratch,
  script,
  startNode,
  tinyModel,
} from '../support/murmur.mjs';
import { onTerminal } from '../support/terminal.mjs';

const patienceMs = 120_000; // devices measure their speeds
const listOf = async (node) => (await fetch(`${node.url}/murmur/models`)).json();
const named = ({ models }, name) => models.find((it) => it.name === name);

const lend = (node, body, type = 'application/json') =>
  fetch(`${node.url}/murmur/lend`, {
    method: 'POST',
    headers: { 'Content-Type': type },
    body: JSON.stringify(body),
  });

/** Resolves with the node's list as soon as it satisfies the condition. */
async function listWhen(node, condition, what) {
  let list;
  await eventually(async () => condition((list = await listOf(node))), what, patienceMs);
  return list;
}

test('a member without a model rates all models, alone and with a lender', async (t) => {
  const data = scratch(t);
  mkdirSync(join(data, 'models'));
  copyFileSync(tinyModel(1), join(data, 'models', 'toy.gguf'));
  writeFileSync(join(data, 'models', 'broken.gguf'), 'GGUF');
  const none = ['--model', 'none', '--threads', '1'];
  const desk = await gossipNode(t, 'desk', ['up'], [...none, '--memory', '900M'], data);
  const alone = await listWhen(desk, (it) => !it.measuring, 'desk knows its speed');
  if (!named(alone, 'toy').tokens_per_s) return t.skip('this build has no engine');

  const [toy, small, large] = ['toy', 'qwen3.5-0.8b', 'qwen2.5-1.5b-instruct'].map((name) =>
    named(alone, name),
  );
  assert.ok(toy.tokens_per_s > 20 * small.tokens_per_s && small.tokens_per_s > 0);
  assert.ok(small.fits && small.memory_bytes > small.bytes);
  assert.ok(small.languages.includes('zh') && small.good_at.length > 0);
  assert.deepEqual([large.fits, large.split, large.tokens_per_s], [false, [], 0]);
  assert.equal(large.lacks_coded.id, 'model_too_big');
  assert.equal(named(alone, 'broken').tokens_per_s, 0);
  const [advice] = alone.recommended;
  assert.ok(named(alone, advice.device).fits);
  assert.equal(advice.cluster, '');

  const pi = await gossipNode(t, 'pi', ['join', desk.token], none);
  assert.equal((await lend(pi, { bytes: 1e9 })).status, 200);
  assert.equal((await listOf(pi)).lending.bytes, 1e9);
  const hasPlan = (it) => named(it, large.name).split.length > 0;
  const together = await listWhen(desk, hasPlan, 'desk plans with the memory of pi');
  const { split, tokens_per_s: speed, lacks } = named(together, large.name);
  assert.deepEqual([split.map((it) => it.device), lacks], [['desk', 'pi'], '']);
  assert.equal(split[0].layers + split[1].layers, 28);
  // Each device has measured itself under another load, so either may be the faster one.
  const atPi = await listWhen(pi, (it) => !it.measuring, 'pi knows its speed');
  const smallSpeeds = [together, atPi].map((list) => named(list, small.name).tokens_per_s);
  assert.ok(speed > 0 && speed < Math.max(...smallSpeeds), `${speed} beside ${smallSpeeds}`);

  const { stdout } = await run(['pull', '--data', data], { env: { LC_ALL: 'zh_TW.UTF-8' } });
  assert.match(stdout, /^qwen2\.5-1\.5b-instruct .* split on 2 +[\d.]+ +zh \+28 /m);
  // Which model keeps up with a reader depends on this machine's speed.
  const [, name] = stdout.match(/^Recommended for this device: (\S+), about [\d.]+ tokens\/s$/m);
  assert.ok(named(together, name).fits && named(together, name).languages.includes('zh'), name);
  const narrow = onTerminal(t, ['pull', '--data', data]);
  for (const whole of ['qwen2.5-1.5b-instruct ', 'llama-3.2 ', 'chat, summaries, documents']) {
    await narrow.sees(whole);
  }
  const stored = await run(['models', '--data', data]);
  assert.match(stored.stdout, /^toy .* GB +fits +\d+$/m);

  assert.equal((await lend(pi, { bytes: 0 })).status, 200);
  await listWhen(desk, (it) => !hasPlan(it), 'desk plans without pi');
});

test('lending takes a size in JSON, and needs a cluster', async (t) => {
  const node = await startNode(t, 'desk', ['--script', script(t, 'small', [{ answer: '' }])]);
  for (const body of [{}, { bytes: -1 }, { bytes: '4G' }, { bytes: 0.5 }, { bytes: 1e18 }]) {
    const response = await lend(node, body);
    assert.deepEqual([response.status, (await response.json()).error.param], [400, 'bytes']);
  }
  assert.equal((await lend(node, { bytes: 1e9 }, 'text/plain')).status, 415);
  const refused = await lend(node, { bytes: 1e9 });
  assert.equal(refused.status, 409);
  assert.match((await refused.json()).error.message, /in no cluster.*murmur up/);
});
