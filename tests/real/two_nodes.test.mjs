// A pretrained model on two nodes. Its words differ between processors, so the tests ask only what
// it knows by a wide margin, and count what each turn costs. scripts/test --only real runs them.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import {
  ask,
  eventually,
  gossipNode,
  required,
  run,
  scratch,
  startNode,
} from '../sdk/support/murmur.mjs';
import { pdfOf } from '../sdk/support/pdf.mjs';

// The weights are those of llama.cpp's convert_hf_to_gguf.py --outtype bf16, quantised to Q8_0. The
// tokens are those of the maker's tokenizer.
const reference = {
  weightBytes: 384_618_240,
  weightsSha256: 'cdd0e99013e219bd9c86c69ca650d219e58fe784ca7e5c74d8b9e4a34a136226',
  text: 'Grüße, 世界! 1234 <|im_end|>',
  tokens: [
    27302, 7170, 34878, 85, 28, 216, 7906, 240, 178, 239, 230, 17, 216, 33, 34, 35, 36, 216, 2,
  ],
};

const lease = [
  'The tenancy of the flat in Alder Road begins in April 2026.',
  'The monthly rent is 940 pounds.',
  'The deposit is 1315 pounds.',
  'The tenant pays for electricity, and the landlord pays for water.',
];
const attached = (filename, bytes, text) => [
  { type: 'file', file: { filename, file_data: Buffer.from(bytes).toString('base64') } },
  { type: 'text', text },
];

/** Returns the new prompt tokens of each call so far, as llama.cpp itself has logged them. */
const callsOf = (node) =>
  [...node.log.join('').matchAll(/prompt eval time =.*?(\d+) tokens/g)].map(([, it]) => Number(it));

async function isIdle(node) {
  const { queue } = await node.health();
  const count = (pattern) => node.log.join('').match(pattern)?.length ?? 0;
  return (
    queue.running + queue.waiting === 0 && count(/processing task/g) === count(/stop processing/g)
  );
}

test('SmolLM2-360M on two nodes', async (t) => {
  const data = scratch(t);
  const pulled = await run([
    'pull',
    required('MURMUR_TEST_MODEL'),
    '--name',
    'smol',
    '--data',
    data,
  ]);
  assert.equal(pulled.code, 0, pulled.stderr);
  const model = join(data, 'models', 'smol.gguf');
  const flags = ['--model', model, '--gpu', 'off', '--log-level', 'debug'];
  const desk = await gossipNode(t, 'desk', ['up'], flags);
  const token = (await run(['keys', 'token', '--node', desk.url])).stdout.trim();
  const nodes = [desk, await gossipNode(t, 'laptop', ['join', token], flags)];
  const members = async () => (await (await fetch(`${desk.url}/murmur/peers`)).json()).members;
  await eventually(async () => (await members()).filter((it) => it.model).length === 2, 'both');

  /** Does the work, and asserts the most calls and new prompt tokens on both nodes together. */
  async function costing(most, work) {
    const before = nodes.map((node) => callsOf(node).length);
    const result = await work();
    for (const node of nodes) await eventually(() => isIdle(node), `${node.name} is idle`);
    const byNode = nodes.map((node, i) => callsOf(node).slice(before[i]));
    const [calls, tokens] = [byNode.flat().length, byNode.flat().reduce((a, b) => a + b, 0)];
    const cost = `${calls} calls, ${tokens} new tokens: ${JSON.stringify(byNode)}`;
    t.diagnostic(cost);
    assert.ok(calls >= 1 && calls <= most.calls && tokens <= most.tokens, cost);
    return { ...result, byNode };
  }

  /** Adds a question and its answer to the messages. */
  async function turn(messages, content, most, more = {}) {
    messages.push({ role: 'user', content });
    const murmur = { trace: true, sources: 'apart' };
    const body = ask('', { messages, max_tokens: 40, temperature: 0, murmur, ...more });
    const answer = await costing(most, () => desk.client.chat.completions.create(body));
    const text = answer.choices[0].message.content;
    messages.push({ role: 'assistant', content: text });
    return { ...answer, text };
  }

  await t.test('it has the weights and the tokens of the reference', async () => {
    const weights = readFileSync(model).subarray(-reference.weightBytes);
    assert.equal(createHash('sha256').update(weights).digest('hex'), reference.weightsSha256);
    const headers = { 'Content-Type': 'application/json' };
    const body = JSON.stringify({ content: reference.text, add_special: true });
    const response = await fetch(`${desk.url}/tokenize`, { method: 'POST', headers, body });
    assert.deepEqual((await response.json()).tokens, reference.tokens);
  });

  await t.test('a chat takes one call for each turn, and remembers', async () => {
    const chat = [];
    const first = await turn(chat, 'Write a sentence about the capital of France.', {
      calls: 1,
      tokens: 50,
    });
    assert.match(first.text, /Paris/);
    const second = await turn(chat, 'Now write one about its famous tower.', {
      calls: 1,
      tokens: 30,
    });
    assert.match(second.text, /Eiffel/);
  });

  await t.test('a question about a PDF and its follow-up quote it', async () => {
    const chat = [];
    const pdf = pdfOf([lease.slice(0, 2), lease.slice(2)]);
    const first = await turn(chat, attached('lease.pdf', pdf, 'How much is the monthly rent?'), {
      calls: 1,
      tokens: 150,
    });
    assert.match(first.text, /940/);
    assert.match(first.murmur.reading.citations[0].quote, /940 pounds/);
    const second = await turn(chat, 'And how large is the deposit?', { calls: 1, tokens: 35 });
    assert.match(second.text, /1,?315/);
    assert.match(second.murmur.reading.citations[0].quote, /1315 pounds/);
    const thanks = await turn(chat, 'Thank you!', { calls: 1, tokens: 25 });
    assert.deepEqual(thanks.murmur.reading.citations, []);
  });

  await t.test('the sum of a table is right, or is not given', async () => {
    const table = 'item,amount\nrent,940.00\nfood,212.35\nbus,49.90\nphone,17.99\n';
    const question = attached('may.csv', table, 'What is the total amount?');
    const { text, murmur } = await turn([], question, { calls: 4, tokens: 2200 });
    assert.ok(/1,?220\.24/.test(text) || !murmur.reading.found, text);
  });

  await t.test('a schema is filled in one call, in German too', async () => {
    const properties = { stadt: { enum: ['Wien', 'Hamburg'] }, alter: { type: 'integer' } };
    const schema = { type: 'object', properties, required: ['stadt', 'alter'] };
    const form = { response_format: { type: 'json_schema', json_schema: { name: 'ich', schema } } };
    const question = 'Ich wohne in Hamburg. Mein Alter ist 34. Gib Stadt und Alter als JSON an.';
    const { text } = await turn([], question, { calls: 1, tokens: 75 }, form);
    assert.deepEqual(JSON.parse(text), { stadt: 'Hamburg', alter: 34 });
  });

  await t.test('both nodes work on a batch, and its rows keep their order', async () => {
    const capitals = {
      France: 'Paris',
      Italy: 'Rome',
      Japan: 'Tokyo',
      Spain: 'Madrid',
      Germany: 'Berlin',
      Egypt: 'Cairo',
    };
    const file = join(scratch(t), 'countries.csv');
    writeFileSync(
      file,
      ['id,country', ...Object.keys(capitals).map((it, i) => `${i},${it}`)].join('\n'),
    );
    const words = [
      'batch',
      'Write a sentence that names the capital of {country}.',
      file,
      '--temperature',
      '0',
      '--max-tokens',
      '12',
    ];
    const { stdout, byNode } = await costing({ calls: 8, tokens: 120 }, () =>
      run([...words, '--node', desk.url]),
    );
    assert.match(stdout, new RegExp(Object.keys(capitals).join(',.*'), 's'));
    const right = Object.entries(capitals).filter((it) => new RegExp(it.join(',.*')).test(stdout));
    assert.ok(right.length >= 3, stdout);
    assert.ok(byNode.every((calls) => calls.length > 0));
  });

  await t.test('an invented author is doubted, outside a cluster too', async (t) => {
    for (const node of [desk, await startNode(t, 'alone', flags)]) {
      const question = 'Who wrote the novel The Glass Heron of Tull?';
      const body = ask(question, { max_tokens: 32, murmur: { trace: true } });
      const { choices, murmur } = await node.client.chat.completions.create(body);
      const isDoubted = murmur.remarks.some((it) => it.id === 'writer_unsure');
      // The second opinion is drawn by chance, and a name that it repeats is not doubted.
      const text = choices[0].message.content;
      const opinion = murmur.layers[0]?.proposals.find((it) => it.node !== node.name);
      const isRepeated = opinion?.text.includes(text.match(/\p{Lu}\p{L}+/gu).at(-1));
      assert.ok(isDoubted || isRepeated, `${node.name}: ${text}`);
    }
    for (const node of nodes) await eventually(() => isIdle(node), `${node.name} is idle`);
  });

  await t.test('moa joins a proposal of each node', async () => {
    const question = 'Which planet is known as the Red Planet?';
    const { text, murmur } = await turn(
      [],
      question,
      { calls: 5, tokens: 250 },
      { model: 'murmur:moa' },
    );
    assert.deepEqual(
      murmur.layers[0].proposals.map((it) => it.node),
      ['desk', 'laptop'],
    );
    assert.equal(murmur.path, 'synthesis');
    assert.match(text, /Mars/);
  });
});
