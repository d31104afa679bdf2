// A real vLLM behind --engine, with SmolLM2-360M. The tests ask only what that model knows by a
// wide margin. scripts/test --only vllm runs them.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  ask,
  collect,
  eventually,
  gossipNode,
  run,
  scratch,
  startNode,
} from '../sdk/support/murmur.mjs';
import { startVllm } from './vllm.mjs';

const capital = 'What is the capital of France?';
const lamp = {
  type: 'function',
  function: {
    name: 'lamp',
    parameters: {
      type: 'object',
      properties: { on: { type: 'boolean' } },
      required: ['on'],
      additionalProperties: false,
    },
  },
};

// Like Qwen3.5's, it opens the thoughts unless they are switched off.
const thinkingTemplate = [
  '{% for it in messages %}<|im_start|>{{ it.role }}\n{{ it.content }}<|im_end|>\n{% endfor %}',
  '{% if add_generation_prompt %}<|im_start|>assistant\n',
  '{% if enable_thinking is not false %}<think>\n{% endif %}{% endif %}',
].join('');

const chat = (node, text, fields) =>
  node.client.chat.completions.create(ask(text, { max_tokens: 24, temperature: 0, ...fields }));

async function post(node, path, body) {
  const response = await fetch(node.url + path, { method: 'POST', body: JSON.stringify(body) });
  assert.equal(response.status, 200, await response.clone().text());
  return response.json();
}

const abilitiesOf = async (node) =>
  (await post(node, '/api/show', { model: 'local' })).capabilities;

async function checkForcedCall(node, model) {
  const fields = { model, tools: [lamp], tool_choice: 'required', max_tokens: 80 };
  const [choice] = (await chat(node, 'Switch the lamp on.', fields)).choices;
  const [call] = choice.message.tool_calls;
  assert.equal(call.function.name, 'lamp');
  assert.equal(typeof JSON.parse(call.function.arguments).on, 'boolean');
}

test('vLLM with its default flags', async (t) => {
  const vllm = await startVllm(t);
  const desk = await gossipNode(t, 'desk', ['up'], ['--engine', vllm.url]);
  const laptop = await gossipNode(t, 'laptop', ['join', desk.token], ['--model', 'none']);

  await t.test('the node says that it has no tools, and names the cure', async () => {
    assert.deepEqual(await abilitiesOf(desk), ['completion']);
    assert.match(desk.log.join(''), /--enable-auto-tool-choice/);
  });

  for (const model of ['local', 'murmur']) {
    await t.test(`${model}: a chat and its stream have the same answer`, async () => {
      const [choice] = (await chat(desk, capital, { model })).choices;
      assert.match(choice.message.content, /Paris/);
      assert.equal(choice.finish_reason, 'stop');
      const { text } = await collect(await chat(desk, capital, { model, stream: true }));
      assert.equal(text, choice.message.content);
    });

    await t.test(`${model}: tools that are only offered do no harm`, async () => {
      const [choice] = (await chat(desk, capital, { model, tools: [lamp] })).choices;
      assert.match(choice.message.content, /Paris/);
    });

    await t.test(`${model}: a demanded call is made`, () => checkForcedCall(desk, model));

    await t.test(`${model}: an answer follows its schema`, async () => {
      const schema = {
        type: 'object',
        properties: { city: { enum: ['Köln', 'München'] } },
        required: ['city'],
        additionalProperties: false,
      };
      const response_format = { type: 'json_schema', json_schema: { name: 'city', schema } };
      const fields = { model, response_format, max_tokens: 60 };
      const answer = await chat(desk, 'Wo steht der Dom?', fields);
      assert.match(JSON.parse(answer.choices[0].message.content).city, /^(Köln|München)$/);
    });

    await t.test(`${model}: a budget for thoughts is not refused`, async () => {
      const thinking = { type: 'enabled', budget_tokens: 1024 };
      const body = ask(capital, { model, thinking, max_tokens: 2048, temperature: 0 });
      assert.match((await post(desk, '/v1/messages', body)).content.at(-1).text, /Paris/);
    });
  }

  await t.test('a second member gets its answers', async () => {
    const sees = async () => (await run(['peers', '--node', laptop.url])).stdout.includes('smol');
    await eventually(sees, 'the laptop knows the model');
    assert.match((await chat(laptop, capital)).choices[0].message.content, /Paris/);
  });

  await t.test('a batch gets a label for each row', async () => {
    const file = join(scratch(t), 'reviews.csv');
    writeFileSync(file, 'review\nI love it\nIt broke at once\nSehr schön\n');
    const words = ['batch', 'Is this review happy?', file, '--labels', 'yes,no'];
    const done = await run([...words, '--node', laptop.url]);
    assert.equal(done.code, 0, done.stderr);
    assert.equal(done.stdout.match(/,(yes|no)\b/g).length, 3, done.stdout);
  });

  await t.test('an answer is not complete if vLLM is stopped in its middle', async () => {
    const fields = { stream: true, max_tokens: 2000, ignore_eos: true };
    const reasons = [];
    let pieces = 0;
    await assert.rejects(async () => {
      for await (const chunk of await chat(desk, 'Tell a long story.', fields)) {
        if (chunk.choices[0]?.delta.content && ++pieces === 3) vllm.stop();
        reasons.push(chunk.choices[0]?.finish_reason);
      }
    });
    assert.ok(pieces >= 3);
    assert.deepEqual(reasons.filter(Boolean), []);
  });
});

test('vLLM with the flags for tools, and a template that thinks', async (t) => {
  const template = join(scratch(t), 'template.jinja');
  writeFileSync(template, thinkingTemplate);
  const flags = ['--enable-auto-tool-choice', '--tool-call-parser', 'hermes'];
  const vllm = await startVllm(t, [...flags, '--chat-template', template]);
  const node = await startNode(t, 'desk', ['--engine', vllm.url]);

  await t.test('the node lists tools and thinking', async () => {
    assert.deepEqual(await abilitiesOf(node), ['completion', 'tools', 'thinking']);
  });

  await t.test('a plan does not think unasked', async () => {
    const { message } = (await chat(node, capital, { tools: [lamp] })).choices[0];
    assert.match(message.content, /Paris/);
    assert.ok(!message.reasoning_content);
  });

  await t.test('thoughts are no part of the answer', async () => {
    const { message } = (await chat(node, capital, { model: 'local', max_tokens: 3 })).choices[0];
    assert.ok(message.reasoning_content);
    assert.ok(!message.content);
  });

  for (const model of ['local', 'murmur']) {
    await t.test(`${model}: a demanded call is made`, () => checkForcedCall(node, model));
  }
});
