// Members with one model file read a long prompt together, and the answer is that of one device.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { families, familyModel } from '../support/families.mjs';
import { logged } from '../support/lending.mjs';
import { ask, eventually, gossipNode } from '../support/murmur.mjs';

const engine = ['--threads', '1', '--gpu', 'off', '--ctx', '16384', '--log-level', 'debug'];
const always = ['--engine-arg=--always-together'];
const get = async (node, path) => (await fetch(node.url + path)).json();

/** Starts a member for each entry of names and further flags. */
async function household(t, model, flags) {
  const nodes = [];
  for (const [name, more] of Object.entries(flags)) {
    const verb = nodes.length > 0 ? ['join', nodes[0].token] : ['up'];
    nodes.push(await gossipNode(t, name, verb, ['--model', model, ...engine, ...more]));
  }
  for (const node of nodes) {
    const members = async () => (await get(node, '/murmur/peers')).members;
    const hashed = async () => (await members()).filter((it) => it.weights_hash);
    await eventually(async () => (await hashed()).length === nodes.length, 'all members');
  }
  return nodes;
}

/** Returns a text of this many tokens, in which no stretch repeats. */
function story(seed, tokens) {
  let state = seed;
  const letter = () => 'abcdefghijklmnopqrstuvw   '[(state = (state * 48271) % 2147483647) % 26];
  return Array.from({ length: tokens }, letter).join('');
}

async function answer(node, text, more = {}) {
  const reply = await node.client.chat.completions.create(
    ask(`Go on with this story: ${text}.`, {
      ...{ max_tokens: 6, grammar: 'root ::= "abcdefg"', logprobs: true, top_logprobs: 1 },
      ...{ chat_template_kwargs: { enable_thinking: false }, murmur: { trace: true }, ...more },
    }),
  );
  const help = reply.murmur?.checks?.find((it) => it.id === 'read_with');
  const odds = reply.choices[0].logprobs.content.map((it) => it.top_logprobs[0].logprob);
  assert.equal(odds.length, 6);
  return { help: help?.text, odds };
}

const alone = (node, text) => answer(node, text, { model: 'local', murmur: undefined });
const distance = (a, b) => Math.max(...a.odds.map((it, i) => Math.abs(it - b.odds[i])));
// ggml adds up the attention of a step with few tokens in 16 bits.
const rounding = 0.015;
const assertSame = (a, b) => assert.ok(distance(a, b) < rounding, `${a.odds} are not ${b.odds}`);

for (const family of Object.keys(families)) {
  const skip = family === 'lfm3' && "LFM3 reads alone, because a partner's first step can fail";
  test(`${family} gives the probabilities of one device`, { skip }, async (t) => {
    const model = familyModel(t, family, {}, { isDeep: true });
    const [desk, attic] = await household(t, model, { desk: always, attic: [], pi: [] });
    // The second text begins with most of the first, which the partners get from the cache.
    const first = story(1, 700);
    let together;
    for (const text of [first, first.slice(0, 650) + story(2, 400)]) {
      together = await answer(desk, text);
      assert.match(together.help ?? desk.log.join(''), /^attic.* pi helped to read/);
      assertSame(together, await alone(attic, text));
    }
    assert.doesNotMatch(desk.log.join(''), /reading alone/);
    const other = await alone(attic, story(3, 1030) + story(2, 400).slice(-20));
    assert.ok(distance(together, other) > 2 * rounding, 'a wrong beginning would not show');
  });
}

const engineOf = ({ child: { pid } }) =>
  parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
const mishaps = {
  dies: (node) => node.signal('SIGKILL'),
  'has a frozen engine': (node) => process.kill(engineOf(node), 'SIGSTOP'),
  'is needed by its owner': (node) => alone(node, 'Hi'),
};

for (const [what, befall] of Object.entries(mishaps)) {
  test(`if the partner ${what}, the writer goes on alone to the same answer`, async (t) => {
    const model = familyModel(t, 'lfm2', {}, { isDeep: true });
    const [desk, attic] = await household(t, model, { desk: always, attic: [] });
    const text = story(4, 8000);
    const expected = await alone(attic, text);
    const asked = answer(desk, text);
    const read = async () => (await get(desk, '/slots'))[0].n_prompt_tokens_processed;
    await eventually(async () => (await read()) > 200, 'the reading has begun');
    await befall(attic);
    assertSame(await asked, expected);
    assert.match((await asked).help, /^attic helped/);
    await logged(desk, /reading alone from token \d{3,}: a partner is gone or late/, 5000);
  });
}

test('only members that may see a text, and compute alike, help to read it', async (t) => {
  const [desk] = await household(t, familyModel(t, 'llama', {}, { isDeep: true }), {
    desk: [...always, '--slots', '2', '--share-with', 'attic,office,odd'],
    attic: [],
    guest: [],
    office: ['--work-for', 'self'],
    odd: ['--engine-arg=--rope-freq-base', '--engine-arg=500'],
  });
  assert.match((await answer(desk, story(5, 600))).help, /^attic helped/);
  assert.match((await answer(desk, story(5, 1200))).help, /^attic helped/);
  await alone(desk, story(6, 600));
  await answer(desk, story(7, 600), { murmur: { fan_out: 0 } });
  await answer(desk, 'A short one');
  assert.equal(desk.log.join('').match(/reading together/g).length, 2);
});

test('two tunings that differ only in the middle of their files never read together', async (t) => {
  const filler = ' '.repeat(9 << 20);
  const tuning = (name) =>
    familyModel(t, 'llama', { 'test.text': filler + name + filler }, { isDeep: true });
  const [desk, attic] = await household(t, tuning('one'), { desk: always, attic: [] });
  const hashes = async () =>
    Object.fromEntries(
      (await get(desk, '/murmur/peers')).members.map((it) => [it.name, it.model_hash]),
    );
  const { desk: sample } = await hashes();
  await gossipNode(t, 'tuned', ['join', desk.token], ['--model', tuning('two'), ...engine]);
  const areApart = (it) =>
    it.tuned && it.desk !== sample && it.desk === it.attic && it.desk !== it.tuned;
  await eventually(async () => areApart(await hashes()), 'only equal files have one hash', 40_000);
  assert.match((await answer(desk, story(1, 700))).help, /^attic helped/);
  assert.match(readFileSync(join(attic.data, 'model_hashes'), 'utf8'), new RegExp(sample));
});

test("a peer that writes the answer keeps to the asker's limits", async (t) => {
  const model = familyModel(t, 'llama', {}, { isDeep: true });
  const [desk] = await household(t, model, { desk: always, attic: always });
  const helpFor = async (name, seed, more) => {
    const node = await gossipNode(t, name, ['join', desk.token], ['--model', 'none', ...more]);
    await eventually(() => answer(node, 'Hi').catch(() => false), 'a member answers');
    return (await answer(node, story(seed, 600))).help;
  };
  assert.match(await helpFor('phone', 8, []), /^(desk|attic) helped/);
  assert.equal(await helpFor('wary', 9, ['--share-with', 'desk']), undefined);
});
