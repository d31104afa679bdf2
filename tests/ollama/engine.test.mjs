// A real Ollama behind --engine: each field has its effect, or is refused by name.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ask, collect, eventually, startNode } from '../sdk/support/murmur.mjs';
import { post, startOllama } from './ollama.mjs';

// Ollama learns from a template that its model can think and call tools. With this one, everything
// that the model writes is a thought unless thinking is switched off.
const thinkingTemplate = [
  'TEMPLATE """{{ if .Tools }}Tools: {{ range .Tools }}{{ .Function.Name }} {{ end }}\n{{ end }}',
  '{{ range .Messages }}<|im_start|>{{ .Role }}\n',
  '{{ if .Thinking }}<think>{{ .Thinking }}</think>{{ end }}{{ .Content }}',
  '{{ if .ToolCalls }}<tool_call>{{ range .ToolCalls }}',
  '{"name": "{{ .Function.Name }}", "arguments": {{ .Function.Arguments }}}',
  '{{ end }}</tool_call>{{ end }}<|im_end|>\n{{ end }}',
  '<|im_start|>assistant\n{{ if .Think }}<think>{{ end }}"""',
].join('');

const question = 'Name a colour.';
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

test('a node in front of Ollama', async (t) => {
  const url = await startOllama(t, { plain: '', thinker: thinkingTemplate });
  const nodeWith = (model) => startNode(t, model, ['--engine', url, '--engine-model', model]);
  const [plain, thinker] = [await nodeWith('plain'), await nodeWith('thinker')];

  await t.test('its other models answer by name, and it gets keep_alive', async () => {
    const shown = await post(`${plain.url}/api/show`, { model: 'thinker' });
    assert.deepEqual(shown.body.capabilities, ['completion', 'tools', 'thinking']);
    const loaded = async () => (await (await fetch(`${url}/api/ps`)).json()).models;
    const body = ask(question, { model: 'thinker', max_tokens: 2, keep_alive: '3h' });
    assert.equal((await plain.client.chat.completions.create(body)).model, 'thinker:latest');
    assert.ok(Date.parse((await loaded())[0].expires_at) > Date.now() + 2 * 3_600_000);
    await post(`${plain.url}/api/generate`, { model: 'thinker', keep_alive: 0 });
    await eventually(async () => (await loaded()).length === 0, 'Ollama unloads it');
  });

  for (const model of ['local', 'murmur']) {
    const chat = (node, fields, text = question) =>
      node.client.chat.completions.create(ask(text, { model, ...fields }));
    const ollamaChat = async (node, fields) => {
      const body = ask(question, { model, stream: false, options: { num_predict: 4 }, ...fields });
      const answer = await post(`${node.url}/api/chat`, body);
      assert.equal(answer.status, 200, answer.body.error);
      return answer.body;
    };

    await t.test(`${model}: max_completion_tokens ends the answer`, async () => {
      const fields = { max_completion_tokens: 2, temperature: 0 };
      const whole = await chat(plain, fields);
      assert.equal(whole.usage.completion_tokens, 2);
      assert.equal(whole.choices[0].finish_reason, 'length');
      const { text } = await collect(await chat(plain, { ...fields, stream: true }));
      assert.equal(text, whole.choices[0].message.content);
    });

    await t.test(`${model}: top_k 1 leaves nothing to chance`, async () => {
      const differentAnswers = async (fields) => {
        const texts = new Set();
        for (const seed of [1, 2, 3]) {
          const answer = await chat(plain, { temperature: 2, max_tokens: 12, seed, ...fields });
          texts.add(answer.choices[0].message.content);
        }
        return texts.size;
      };
      assert.ok((await differentAnswers({})) > 1);
      assert.equal(await differentAnswers({ top_k: 1 }), 1);
    });

    await t.test(`${model}: tool_choice gets its call`, async () => {
      for (const choice of ['required', { type: 'function', function: { name: 'lamp' } }]) {
        const fields = { tools: [lamp], tool_choice: choice, temperature: 0, max_tokens: 300 };
        const [{ message }] = (await chat(thinker, { ...fields, think: false })).choices;
        assert.equal(message.tool_calls[0].function.name, 'lamp');
        assert.equal(typeof JSON.parse(message.tool_calls[0].function.arguments).on, 'boolean');
      }
    });

    await t.test(`${model}: tool_choice none offers no tools`, async () => {
      const read = async (fields) =>
        (await chat(thinker, { max_tokens: 1, think: false, ...fields })).usage.prompt_tokens;
      assert.ok((await read({ tools: [lamp] })) > (await read({})));
      assert.equal(await read({ tools: [lamp], tool_choice: 'none' }), await read({}));
    });

    await t.test(`${model}: think false stops the thinking`, async () => {
      const { message } = await ollamaChat(thinker, { think: false });
      assert.equal(message.thinking, undefined);
      assert.notEqual(message.content, '');
    });

    await t.test(`${model}: a model that cannot think takes any effort`, async () => {
      assert.notEqual((await ollamaChat(plain, { think: 'high' })).message.content, '');
    });

    await t.test(`${model}: logprobs come back`, async () => {
      const { logprobs, message } = await ollamaChat(plain, { logprobs: true, top_logprobs: 2 });
      assert.equal(logprobs.map(({ token }) => token).join(''), message.content);
      assert.equal(logprobs[0].top_logprobs.length, 2);
    });

    await t.test(`${model}: a field that Ollama lacks is refused by name`, async () => {
      for (const [name, value] of Object.entries({ grammar: 'root ::= "a"', mirostat: 2 })) {
        await assert.rejects(chat(plain, { [name]: value }), {
          status: 400,
          message: new RegExp(`${name}: is not supported .*Ollama`),
        });
      }
    });

    await t.test(`${model}: a prompt that is too long is refused, not cut`, async () => {
      const fields = { max_tokens: 1, murmur: { long_input: 'refuse' } };
      await assert.rejects(chat(plain, fields, 'red '.repeat(500)), {
        status: 400,
        code: 'context_length_exceeded',
      });
      const message = (text) => post(`${plain.url}/v1/messages`, ask(text, { model, ...fields }));
      assert.equal((await message(question)).status, 200);
      assert.match((await message('red '.repeat(500))).body.error.message, /^prompt is too long/);
    });
  }

  await t.test('a model thinks unless it is told not to', async () => {
    for (const fields of [{}, { reasoning_effort: 'low' }, { thinking_budget_tokens: 9000 }]) {
      const body = ask(question, { model: 'local', max_tokens: 4, temperature: 0, ...fields });
      const [{ message }] = (await thinker.client.chat.completions.create(body)).choices;
      assert.ok(message.reasoning_content, JSON.stringify(fields));
    }
  });

  await t.test('a raw prompt gets no template', async () => {
    const body = { prompt: 'red', raw: true, stream: false, options: { num_predict: 1 } };
    const direct = await post(`${url}/api/generate`, { ...body, model: 'plain' });
    const relayed = await post(`${plain.url}/api/generate`, { ...body, model: 'local' });
    assert.equal(relayed.body.prompt_eval_count, direct.body.prompt_eval_count);
  });
});
