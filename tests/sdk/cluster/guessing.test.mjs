// A member or a small model guesses ahead, and the answer stays the writer's own, bit for bit.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test as anyTest } from 'node:test';
import { story as letters } from '../support/chats.mjs';
import { familyModel } from '../support/families.mjs';
import { bigModel, headFlags, lender, logged, standing } from '../support/lending.mjs';
import { ask, eventually, gossipNode, run, scratch, tinyModel } from '../support/murmur.mjs';
import { startNode } from '../support/murmur.mjs';

// Other processors round by the size of a step, so they take no guesses for these requests.
const skip = !readFileSync('/proc/cpuinfo', 'utf8').includes(' avx2') && 'it needs AVX2';
const test = (name, body) => anyTest(name, { skip }, body);

const engine = ['--threads', '1', '--gpu', 'off', '--ctx', '4096', '--log-level', 'debug'];
const always = '--engine-arg=--always-together';
const deep = (t, family) => familyModel(t, family, {}, { isDeep: true });
const membersOf = async (node) => (await (await fetch(`${node.url}/murmur/peers`)).json()).members;

async function household(t, flags) {
  const nodes = [];
  for (const [name, more] of Object.entries(flags)) {
    const verb = nodes.length > 0 ? ['join', nodes[0].token] : ['up'];
    nodes.push(await gossipNode(t, name, verb, [...engine, '--model', ...more]));
  }
  const known = async () => (await membersOf(nodes[0])).filter((it) => it.model).length;
  await eventually(async () => (await known()) === nodes.length, 'all members');
  return nodes;
}

const story = (more) =>
  ask('Tell a story.', {
    ...{ max_tokens: 60, temperature: 0, logprobs: true, top_logprobs: 2 },
    ...{ grammar: 'root ::= [ -~]+ "\\U0010FFFD"', murmur: { trace: true } },
    ...{ chat_template_kwargs: { enable_thinking: false }, ...more },
  });

async function answer(node, more = {}) {
  const reply = await node.client.chat.completions.create(story(more));
  const help = reply.murmur?.checks?.find((it) => it.id === 'guessed_by');
  return {
    help: help?.text ?? '',
    timings: reply.timings,
    tokens: reply.choices[0].logprobs.content.map((it) => [it.token, Math.fround(it.logprob)]),
  };
}

const alone = (node, more) => answer(node, { model: 'local', ...more, murmur: undefined });

// The guesser has the writer's weights but not its sampling, so it is both right and wrong.
// models/catalogue.test.mjs has every architecture, at temperature 0.
for (const family of ['llama', 'qwen35', 'gemma4']) {
  test(`${family} gives the same probabilities with guesses`, async (t) => {
    const model = deep(t, family);
    const [desk, attic, plain] = await household(t, {
      desk: [model, always],
      attic: [model, always, '--guesser', model],
      plain: [model, '--guesser', 'off', '--threads', '2'],
    });
    // With the same random numbers, equal texts mean an equal distribution.
    const more = { temperature: 0.5, seed: 7, top_k: 2 };
    const helped = await answer(desk, more); // first, or a member of known speed might write it
    assert.match(helped.help || desk.log.join(''), /^attic saved time by guessing \d+ of 60/);
    const expected = await alone(plain, more);
    assert.equal(expected.timings.draft_n, undefined);
    assert.deepEqual(helped.tokens, expected.tokens);
    const { tokens, timings } = await alone(attic, more);
    assert.ok(timings.draft_n_accepted > 0 && timings.draft_n_accepted < timings.draft_n);
    assert.deepEqual(tokens, expected.tokens);
  });
}

test('a text that repeats itself needs no guesser, and ends where the context does', async (t) => {
  const flags = [deep(t, 'llama'), '--ctx', '512'];
  const [desk, plain] = await household(t, { desk: flags, plain: [...flags, '--guesser', 'off'] });
  const more = { grammar: `root ::= "${'one two three '.repeat(40)}"`, max_tokens: undefined };
  const { tokens, timings } = await alone(desk, more);
  assert.ok(timings.draft_n_accepted > 0);
  assert.deepEqual(tokens, (await alone(plain, more)).tokens);
});

test('an answer beyond a sliding window stays the same', async (t) => {
  const model = deep(t, 'gemma3');
  const [desk, plain] = await household(t, {
    desk: [model, always],
    plain: [model, '--guesser', 'off'],
  });
  const more = { max_tokens: 1200, temperature: 0.5, seed: 7, top_k: 2 };
  const { tokens, timings } = await alone(desk, more);
  assert.ok(timings.draft_n - timings.draft_n_accepted > 3000, JSON.stringify(timings));
  assert.deepEqual(tokens, (await alone(plain, more)).tokens);
});

// The model chooses the letters of the note, which therefore stand nowhere in the prompt.
const note = { type: 'string', minLength: 40, maxLength: 40 };
const properties = { destination: { enum: ['kitchen_table'] }, note };
const parameters = { type: 'object', properties, required: Object.keys(properties) };
const tools = [{ type: 'function', function: { name: 'leave_a_note', parameters } }];

async function forcedCall(node, headers = {}) {
  const { choices, timings } = await node.client.chat.completions.create(
    ask('Leave one.', {
      ...{ model: 'local', tools, tool_choice: 'required', temperature: 0, max_tokens: 400 },
      ...{ cache_prompt: false, chat_template_kwargs: { enable_thinking: false } },
    }),
    { headers },
  );
  const calls = choices[0].message.tool_calls.map((it) => it.function);
  return { calls, tokens: timings.predicted_n, hits: timings.draft_n_accepted };
}

for (const family of ['granite', 'qwen3']) {
  test(`most of a tool call of ${family} is guessed, and the call stays the same`, async (t) => {
    const flags = [...engine, '--model', deep(t, family)];
    const plain = await forcedCall(await startNode(t, 'plain', [...flags, '--guesser', 'off']));
    const desk = await startNode(t, 'desk', [...flags, always]);
    const [first, second] = [await forcedCall(desk), await forcedCall(desk)];
    assert.deepEqual([first.calls, second.calls], [plain.calls, plain.calls]);
    assert.ok(second.hits > 0.75 * second.tokens, JSON.stringify(second));
  });
}

test("a call is guessed only from the same key's calls, until they are erased", async (t) => {
  const keys = ['first-0123456789abcdef', 'second-0123456789abcdef'];
  const file = join(scratch(t), 'keys');
  writeFileSync(file, keys.join('\n'), { mode: 0o600 });
  const flags = [...engine, '--model', deep(t, 'granite'), always];
  const desk = await startNode(t, 'desk', [...flags, '--api-key-file', file]);
  const hits = async (key) => (await forcedCall(desk, { Authorization: `Bearer ${key}` })).hits;
  const unaware = await hits(keys[0]);
  assert.equal(await hits(keys[1]), unaware);
  assert.ok((await hits(keys[0])) > unaware + 10);
  await run(['forget', '--node', desk.url], { env: { MURMUR_API_KEY: keys[0] } });
  assert.equal(await hits(keys[0]), unaware);

  const forgetful = await startNode(t, 'den', [...flags, '--prompt-cache-mb', '0']);
  assert.equal((await forcedCall(forgetful)).hits, unaware);
  assert.equal((await forcedCall(forgetful)).hits, unaware);
});

test("where guesses could change a text, only a plan's own temperature 0 gets them", async (t) => {
  // A window in a cache that slots share rounds by the size of a step, as a GPU does.
  const flags = ['--model', deep(t, 'gemma3'), always, '--engine-arg=--kv-unified'];
  const desk = await startNode(t, 'desk', [...engine, ...flags]);
  const guesses = async (more) => (await alone(desk, more)).timings.draft_n ?? 0;
  assert.equal(await guesses({}), 0);
  assert.ok((await guesses({ default_temperature: true })) > 0);
  assert.equal(await guesses({ default_temperature: true, seed: 7 }), 0);
  assert.equal(await guesses({ metadata: { default_temperature: 'true' } }), 0);
});

// A plan cuts a loop, and rounding decides whether random weights fall into one. Numbered parts
// cannot repeat.
const parts = Array.from({ length: 40 }, (_, i) => `part "${i}"`).join(' ');
const grammar = `root ::= ${parts}\npart ::= [ -~]{100}`;
const long = { max_tokens: 3000, cache_prompt: false, grammar };

const engineOf = ({ child: { pid } }) =>
  parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
const mishaps = {
  dies: (node) => node.signal('SIGKILL'),
  'has a frozen engine': (node) => process.kill(engineOf(node), 'SIGSTOP'),
  'is needed by its owner': (node) => alone(node),
};

for (const [what, befall] of Object.entries(mishaps)) {
  test(`if the guesser ${what}, the writer goes on to the same answer`, async (t) => {
    const model = deep(t, 'llama');
    const [desk, attic] = await household(t, { desk: [model], attic: [model, '--guesser', model] });
    const asked = answer(desk, long);
    await logged(attic, /guessing: a writer has called/, 20_000);
    await befall(attic);
    assert.deepEqual((await asked).tokens, (await alone(desk, long)).tokens);
  });
}

test('only members that may see a text guess for it, and only if the request allows', async (t) => {
  const model = deep(t, 'llama');
  const helper = [model, '--guesser', model];
  const [desk] = await household(t, {
    desk: [model, always, '--share-with', 'office,twin'],
    guest: helper,
    office: [...helper, '--work-for', 'self'],
    twin: [model],
  });
  assert.equal((await answer(desk)).help, '');
  const [open] = await household(t, { desk: [model, always], attic: helper });
  assert.equal((await answer(open, { murmur: { trace: true, fan_out: 0 } })).help, '');
});

test("another device's model gets guesses by name, and the asked device's does not", async (t) => {
  const model = deep(t, 'llama');
  const [desk, attic] = await household(t, {
    desk: [model, always, '--engine-arg=--alias', '--engine-arg=best'],
    attic: [model, '--guesser', model],
  });
  const named = { model: (await desk.health()).model, murmur: undefined, cache_prompt: false };
  const { tokens } = await answer(desk, named);
  assert.doesNotMatch(attic.log.join(''), /a writer has called/);
  assert.deepEqual((await answer(attic, named)).tokens, tokens);
  await logged(attic, /guessing: a writer has called/, 20_000);
});

test('a split model takes guesses at temperature 0, and gives the same text', async (t) => {
  const model = bigModel(t, '--type', 'q8_0');
  const head = await gossipNode(t, 'desk', ['up'], [...headFlags(model), always]);
  await lender(t, 'attic', head, '200M');
  await standing(head);
  const more = { model: 'big', grammar: 'root ::= "abcd "{40}', cache_prompt: false };
  const helped = await alone(head, more);
  assert.ok(helped.timings.draft_n_accepted > 0, JSON.stringify(helped.timings));
  const plain = await alone(head, { ...more, post_sampling_probs: true }); // it gets no guesses
  const words = ({ tokens }) => tokens.map(([token]) => token);
  assert.deepEqual(words(helped), words(plain));
});

test('a guesser that is no model is refused at the start', async () => {
  const { stderr } = await run(['serve', '--model', tinyModel(1), '--guesser', process.execPath]);
  assert.match(stderr, /--guesser: .*GGUF/);
});

test('a member that cannot guess says so, and withdraws its offer', async (t) => {
  const model = deep(t, 'llama');
  const broken = join(scratch(t), 'broken.gguf');
  writeFileSync(broken, readFileSync(model, 'latin1').replaceAll('llama', 'llamb'), 'latin1');
  const [desk, attic] = await household(t, { desk: [model], attic: [model, '--guesser', broken] });
  const offers = async () => /guess/.test((await membersOf(desk)).find(isAttic).adds);
  const isAttic = (it) => it.name === 'attic';
  await eventually(offers, 'attic offers to guess');
  await answer(desk, long);
  await logged(attic, /cannot guess for members: the model of --guesser/, 20_000);
  await eventually(async () => !(await offers()), 'the offer is gone');
});

for (const family of ['llama', 'qwen35']) {
  test(`a guesser of ${family} goes back to a chat without reading it again`, async (t) => {
    const model = deep(t, family);
    const [desk, attic] = await household(t, {
      desk: [model, always],
      attic: [model, always, '--guesser', model, '--ctx', '256'], // too short to answer itself
    });
    const chat = (seed, ...more) => ({
      messages: [{ role: 'user', content: letters(seed, 600) }, ...more],
    });
    await answer(desk, chat(1));
    await answer(desk, chat(2));
    const next = chat(1, { role: 'assistant', content: 'So.' }, { role: 'user', content: 'Why?' });
    const helped = await answer(desk, next);
    await logged(attic, /guessing: has loaded the state of [6-9]\d\d tokens/, 5000);
    assert.match(helped.help, /guessing [2-6]\d of 60/);
  });
}
