// Each family of the catalogue behaves as its users expect, with its architecture and its template.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { families, familyModel, stateBytes } from '../support/families.mjs';
import { lender, standing } from '../support/lending.mjs';
import { ask, eventually, gossipNode, startNode } from '../support/murmur.mjs';

const engine = ['--threads', '1', '--gpu', 'off'];
const serve = (t, family, more = [], metadata = {}) =>
  startNode(t, family, ['--model', familyModel(t, family, metadata), ...engine, ...more]);

async function post(node, path, body) {
  const headers = { 'Content-Type': 'application/json' };
  const reply = await fetch(node.url + path, {
    method: 'POST',
    headers,
    body: JSON.stringify(body),
  });
  const text = await reply.text();
  assert.equal(reply.status, 200, text);
  return JSON.parse(text);
}

const chat = (node, content, more) =>
  post(node, '/v1/chat/completions', ask(content, { model: 'local', max_tokens: 4, ...more }));
const said = async (...words) => (await chat(...words)).choices[0].message;
const newTokens = ({ usage }) => usage.prompt_tokens - usage.prompt_tokens_details.cached_tokens;

/** Resolves with the sampling of the engine's last text. */
async function lastSampling(node) {
  const [{ params }] = await (await fetch(`${node.url}/slots`)).json();
  const names = ['temperature', 'presence_penalty', 'repeat_penalty'];
  return names.map((it) => Math.round(params[it] * 100) / 100);
}

/** Resolves with the tokens that the last of so many turns had to read. */
async function talk(node, turns, messages = [], model = 'local') {
  let answer;
  for (let turn = 0; turn < turns; turn += 1) {
    messages.push({ role: 'user', content: `Turn ${messages.length}: and what then?` });
    answer = await chat(node, '', { messages, model });
    messages.push({ role: 'assistant', content: answer.choices[0].message.content });
  }
  return newTokens(answer);
}

const makers = {
  ...{ llama: [0.7, 0, 1], qwen2: [0.7, 0, 1], smollm3: [0.6, 0, 1], qwen3: [0.7, 0, 1] },
  ...{ qwen35: [0.7, 1.5, 1], lfm2: [0.1, 0, 1.05], gemma3: [1, 0, 1], gemma4: [1, 0, 1] },
  ...{ granite: [0.7, 0, 1], olmo2: [0.7, 0, 1], lfm3: [0.1, 0, 1.1] },
};
const withoutTools = ['gemma3', 'olmo2', 'smollm3']; // the last only with llama.cpp's old template
const tools = [{ type: 'function', function: { name: 'sky', parameters: { type: 'object' } } }];
const thinkers = ['granite', 'smollm3', 'qwen3', 'qwen35', 'gemma4', 'lfm3'];

for (const family of Object.keys(families).filter((it) => !it.endsWith('moe'))) {
  test(family, async (t) => {
    const node = await serve(t, family);

    await t.test('a short limit and a grammar both leave an answer', async () => {
      assert.match(
        (await said(node, 'Hi', { max_tokens: 16, think: true })).content,
        /^[a-z]{16}$/,
      );
      const bound = { max_tokens: 200, think: true, grammar: 'root ::= "yes"' };
      assert.equal((await said(node, 'Hi', bound)).content, 'yes');
    });

    await t.test('a growing chat reads only its end', async () => {
      assert.ok((await talk(node, 6)) < 110);
    });

    await t.test('records read their common instructions only at first', async () => {
      const read = [];
      for (const record of ['ab', 'cd', 'ce', 'fg', 'hi']) {
        read.push(newTokens(await chat(node, 'Sort this. '.repeat(60) + record.repeat(200))));
      }
      assert.ok(Math.max(...read.slice(2)) < 480, `${read}`);
    });

    await t.test('the model sees its own tool call beside the result', async () => {
      const call = { name: 'weather', arguments: '{"town":"Graz"}' };
      const messages = [
        { role: 'user', content: 'Coat?' },
        { role: 'assistant', tool_calls: [{ id: 'c1', type: 'function', function: call }] },
        { role: 'tool', tool_call_id: 'c1', content: 'sleet' },
      ];
      const { prompt } = await post(node, '/apply-template', { messages });
      assert.match(prompt, /Coat.*weather.*Graz.*sleet/s);
    });

    await t.test('an answer with a schema can be begun for it', async () => {
      const messages = [...ask('JSON?').messages, { role: 'assistant', content: '{' }];
      const schema = { type: 'object', properties: { a: { const: 1 } }, required: ['a'] };
      const format = { type: 'json_schema', json_schema: { name: 'a', schema } };
      const { content } = await said(node, '', {
        messages,
        response_format: format,
        max_tokens: 99,
      });
      assert.match(content, /^\{?\s*"a"\s*:\s*1\s*\}\s*$/);
    });

    await t.test("it has its maker's sampling, unless the client has its own", async () => {
      await chat(node, 'Tell me a story.', { model: 'murmur' });
      assert.deepEqual(await lastSampling(node), makers[family]);
      await chat(node, 'Tell me a story.', { model: 'murmur', temperature: 0.7 });
      assert.deepEqual(await lastSampling(node), [0.7, 0, 1]);
      await chat(node, 'What is 3 + 4?', { model: 'murmur' });
      assert.deepEqual(await lastSampling(node), [0, 0, 1]);
    });

    await t.test("Ollama's clients learn whether it thinks", async () => {
      const { capabilities } = await post(node, '/api/show', { model: 'local' });
      assert.equal(capabilities.includes('thinking'), thinkers.includes(family));
      const body = ask('Hi', {
        model: 'local',
        think: true,
        stream: false,
        options: { num_predict: 4 },
      });
      await post(node, '/api/chat', body);
    });

    await t.test('it offers tools only if it sees them, or else leaves them out', async () => {
      for (const model of ['local', 'murmur']) {
        const { capabilities } = await post(node, '/api/show', { model });
        assert.equal(capabilities.includes('tools'), !withoutTools.includes(family));
        const plain = await chat(node, 'Hi', { model });
        const offered = await chat(node, 'Hi', { model, tools });
        const sees = capabilities.includes('tools');
        assert.equal(offered.usage.prompt_tokens > plain.usage.prompt_tokens, sees);
        assert.deepEqual(offered.murmur_truncated, sees ? undefined : { tools: 1 });
        const forbidden = await chat(node, 'Hi', { model, tools, tool_choice: 'none' });
        assert.equal(forbidden.murmur_truncated, undefined);
      }
    });
  });
}

test('tools and thoughts go to the member whose model has them', async (t) => {
  const flags = (family) => ['--model', familyModel(t, family), ...engine];
  const desk = await gossipNode(t, 'desk', ['up'], flags('olmo2'));
  await gossipNode(t, 'attic', ['join', desk.token], flags('granite'));
  const shown = async (model) => (await post(desk, '/api/show', { model })).capabilities;
  await eventually(async () => (await shown('murmur')).includes('tools'), 'attic is known');
  assert.deepEqual(await shown('local'), ['completion']);
  for (const more of [{ tools }, { think: true }]) {
    const body = ask('Hi', { stream: false, options: { num_predict: 60 }, ...more });
    const answer = await post(desk, '/api/chat', body);
    assert.ok(answer.prompt_eval_count > 500, 'only Granite has so long an instruction');
  }
});

test("a model that always thinks has its file's sampling, and few thoughts unasked", async (t) => {
  const template =
    "{% for m in messages %}<|im_start|>{{ m.content.split('</think>')[-1] }}<|im_end|>" +
    '{% endfor %}{% if add_generation_prompt %}<|im_start|><think>{% endif %}';
  const node = await serve(t, 'qwen3', [], {
    'tokenizer.chat_template': template,
    'general.sampling.temp': 0.55,
  });
  const { reasoning_content: thoughts } = await said(node, 'Hi', { think: false, max_tokens: 900 });
  assert.ok(thoughts.length < 200, thoughts);
  await chat(node, 'What is 3 + 4?', { model: 'murmur', max_tokens: 60 });
  assert.deepEqual(await lastSampling(node), [0.55, 0, 1]);
});

test("a model stops at the token that ends its template's turns", async (t) => {
  const template = '{% for m in messages %}{{ m.content }}<|user|>{% endfor %}';
  const node = await serve(t, 'olmo2', [], { 'tokenizer.chat_template': template });
  const { tokens } = await post(node, '/tokenize', { content: '<|user|>' });
  const [choice] = (await chat(node, 'Hi', { logit_bias: { [tokens[0]]: 100 } })).choices;
  assert.deepEqual([choice.finish_reason, choice.message.content], ['stop', '']);
});

test('the thoughts of Qwen3.5', async (t) => {
  const node = await serve(t, 'qwen35', ['--ctx', '1024']);
  const thoughts = async (more) => (await said(node, 'Hi', more)).reasoning_content?.length ?? 0;

  await t.test('a small one has none unless it is told to', async () => {
    assert.equal(await thoughts({ max_tokens: 100 }), 0);
  });
  await t.test('less effort makes them shorter', async () => {
    assert.ok((await thoughts({ max_tokens: 600, reasoning_effort: 'minimal' })) < 200);
    assert.ok((await thoughts({ max_tokens: 600, reasoning_effort: 'high' })) > 280);
  });
  await t.test('they leave room for the answer after a prompt of digits', async () => {
    const { content } = await said(node, '1234567890'.repeat(85), { max_tokens: -1, think: true });
    assert.ok(content.length > 30, content);
  });
  await t.test("they leave room in Anthropic's API", async () => {
    const thinking = { type: 'enabled', budget_tokens: 1024 };
    for (const more of [{}, { thinking }]) {
      const body = ask('Hi', { model: 'local', max_tokens: 200, ...more });
      assert.match((await post(node, '/v1/messages', body)).content.at(-1).text, /[a-z]{20}/);
    }
  });
  await t.test('they are not greedy for a closed question', async () => {
    await chat(node, 'What is 3 + 4?', { model: 'murmur', think: true, max_tokens: 60 });
    assert.deepEqual(await lastSampling(node), [1, 1.5, 1]);
  });
});

test("the penalty of Qwen3.5 counts all of the answer and none of the question", async (t) => {
  const node = await serve(t, 'qwen35');
  // The grammar leaves a choice between a and b, after a beginning that it dictates.
  const oddsOfA = async (question, beginning, more) => {
    const { choices } = await chat(node, question, {
      ...{ grammar: `root ::= "${beginning}" [ab]`, max_tokens: beginning.length + 1 },
      ...{ logprobs: true, top_logprobs: 20, post_sampling_probs: true, top_p: 1, min_p: 0 },
      ...{ logit_bias: { 97: 20, 98: 20 }, ...more },
    });
    const { top_probs: all } = choices[0].logprobs.content.at(-1);
    const [a, b] = ['a', 'b'].map((letter) => all.find((it) => it.token === letter).prob);
    return 0.7 * Math.log(a / b);
  };
  const penalty = async (question, beginning, more) => {
    const plain = await oddsOfA(question, beginning, { presence_penalty: 0 });
    return Math.abs(plain - (await oddsOfA(question, beginning, more))).toFixed(1);
  };
  const longAgo = `a${'x'.repeat(80)}`;
  assert.equal(await penalty('a?', 'x'), '0.0');
  assert.equal(await penalty('a?', longAgo), '1.5');
  // A client's own penalty counts the last 64 tokens, wherever they are.
  assert.equal(await penalty('a?', 'x', { presence_penalty: 1 }), '1.0');
  assert.equal(await penalty('a?', longAgo, { presence_penalty: 1 }), '0.0');
  assert.equal(await penalty('a?', longAgo, { frequency_penalty: 1 }), '0.0');
  await chat(node, 'Hi', { tools });
  const [{ params }] = await (await fetch(`${node.url}/slots`)).json();
  assert.deepEqual([params.presence_penalty, params.min_p], [0, 0]);
  assert.ok(params.samplers.indexOf('temperature') < params.samplers.indexOf('top_p'));
});

test('the memory of Qwen3.5 stops growing with the turns', async (t) => {
  const node = await serve(t, 'qwen35');
  const { pid } = node.child;
  const [child] = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ');
  const bytes = () =>
    1024 * readFileSync(`/proc/${child}/status`, 'utf8').match(/RssAnon:\s*(\d+)/)[1];
  const messages = [];
  await talk(node, 4, messages);
  const before = bytes();
  await talk(node, 12, messages);
  assert.ok(bytes() - before < 8 * stateBytes, `${(bytes() - before) / stateBytes} states more`);
});

test('a split Qwen3.5 reads only the end of a growing chat', async (t) => {
  const flags = [
    '--model',
    familyModel(t, 'qwen35'),
    '--ctx',
    '1024',
    '--memory',
    '54M',
    ...engine,
  ];
  const head = await gossipNode(t, 'desk', ['up'], flags);
  await lender(t, 'attic', head, '100M');
  assert.ok((await standing(head)).attic > 0);
  assert.ok((await talk(head, 6, [], 'qwen35')) < 110);
});

test("a peer writes at its file's own temperature, except as in the paper", async (t) => {
  const model = familyModel(t, 'llama', { 'general.sampling.temp': 0.3 });
  const desk = await gossipNode(t, 'desk', ['up'], ['--model', model, ...engine]);
  const phone = await gossipNode(t, 'phone', ['join', desk.token], ['--model', 'none']);
  const story = (plan) => chat(phone, 'Tell me a story.', { model: plan });
  await eventually(() => story('murmur').catch(() => false), 'the desk answers');
  assert.deepEqual(await lastSampling(desk), [0.3, 0, 1]);
  await story('murmur:moa');
  assert.notDeepEqual(await lastSampling(desk), [0.3, 0, 1]);
});

test('the context grows only as far as the owner, the model and the memory allow', async (t) => {
  const context = async (...how) =>
    (await (await serve(t, 'llama', ...how)).health()).context_tokens;
  assert.equal(await context(), 16384);
  assert.equal(await context(['--ctx', '4096']), 4096);
  assert.equal(await context([], { 'llama.context_length': 8192 }), 8192);
  assert.equal(await context(['--memory', '160M', '--slots', '4']), 4096);
});

test('a grown context makes no look-up read more', async (t) => {
  const lines = Array.from({ length: 300 }, (_, i) => `Shed ${i} is 12345678 by 87654321 mm.`);
  const text = lines.join('\n\n');
  const file = { filename: 'sheds.txt', file_data: Buffer.from(text).toString('base64') };
  const question = 'How large is shed 77?';
  const node = await serve(t, 'llama');
  const attached = [
    { type: 'file', file },
    { type: 'text', text: question },
  ];
  for (const content of [attached, `${text}\n\n${question}`]) {
    const { reading } = (await chat(node, content, { model: 'murmur' })).murmur;
    assert.notEqual(reading.way, 'whole');
  }
});
