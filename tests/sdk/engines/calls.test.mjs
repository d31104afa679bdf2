// What the bundled engine does for tool calls, with a model of random weights.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import test from 'node:test';
import { familyModel } from '../support/families.mjs';
import { binary, eventually, freePort } from '../support/murmur.mjs';

/** Starts an engine, and resolves with a function that posts to it. */
async function engineOf(t, family) {
  const port = await freePort();
  const model = familyModel(t, family, {}, { isDeep: true });
  const flags = ['--port', `${port}`, '--api-key', 'key', '--parallel', '1', '--ctx-size', '4096'];
  const child = spawn(binary, ['engine', '--model', model, '--threads', '1', ...flags], {
    stdio: 'ignore',
  });
  t.after(() => child.kill('SIGKILL'));
  const url = `http://127.0.0.1:${port}`;
  await eventually(async () => (await fetch(`${url}/health`).catch(() => ({}))).ok, 'an engine');
  return async (path, body) => {
    const headers = { Authorization: 'Bearer key' };
    const reply = await fetch(url + path, { method: 'POST', headers, body: JSON.stringify(body) });
    assert.equal(reply.status, 200, await reply.clone().text());
    return reply.json();
  };
}

const user = (content) => ({ role: 'user', content });
const unthinking = { chat_template_kwargs: { enable_thinking: false } };

for (const family of ['granite', 'qwen35']) {
  test(`${family} gives a question the odds of a chat, and keeps its cache`, async (t) => {
    const post = await engineOf(t, family);
    const chat = (messages, more) =>
      post('/v1/chat/completions', { messages, max_tokens: 1, ...unthinking, ...more });
    const example = [user('An example.'), { role: 'assistant', content: 'a' }];
    const question = (text) => [...example, user(text)];
    const expected = new Map();
    for (const text of ['One thing?', 'Quite another?']) {
      const reply = await chat(question(text), { logprobs: true, top_logprobs: 20 });
      const likeliest = reply.choices[0].logprobs.content[0].top_logprobs;
      expected.set(text, likeliest.filter((it) => /^[a-z]$/i.test(it.token)).slice(0, 2));
    }
    const long = [user('A long chat. '.repeat(50))];
    const { prompt_tokens: read } = (await chat(long)).usage;
    for (const [text, words] of [...expected, ...expected]) {
      const asked = { messages: question(text), words: words.map((it) => it.token) };
      const { odds } = await post('/murmur/odds', asked);
      assert.equal(odds.length, 2);
      for (const [i, it] of words.entries()) {
        assert.ok(Math.abs(Math.log(odds[i]) - it.logprob) < 0.02, `${text} ${it.token}`);
      }
    }
    assert.ok((await chat(long)).usage.prompt_tokens_details.cached_tokens > 0.8 * read);
  });
}

test('a call is written at temperature 0, and thoughts are still sampled', async (t) => {
  const post = await engineOf(t, 'qwen3');
  const parameters = { required: ['v'], properties: { v: { pattern: '^[a-z]{12}$' } } };
  const different = async (part, more) => {
    const texts = new Set();
    for (const seed of [1, 2, 3, 4]) {
      const reply = await post('/v1/chat/completions', {
        messages: [user('Go')],
        tools: [{ type: 'function', function: { name: 'f', parameters } }],
        ...{ tool_choice: 'required', parallel_tool_calls: false, temperature: 2, seed },
        ...{ max_tokens: 300, reasoning_budget_tokens: 30, ...more },
      });
      texts.add(part(reply.choices[0].message));
    }
    return texts.size;
  };
  const call = (message) => message.tool_calls[0].function.arguments;
  const greedy = { murmur_calls: { greedy: true } };
  assert.equal(await different(call, unthinking), 4);
  assert.equal(await different(call, { ...unthinking, ...greedy }), 1);
  const begun = { role: 'assistant', reasoning_content: 'Hm', content: '' };
  const thinking = { messages: [user('Go'), begun] };
  assert.equal(await different((it) => it.reasoning_content, { ...thinking, ...greedy }), 4);
});
