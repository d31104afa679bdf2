// While an engine reads a prompt, each API sends events that its clients see, and that add nothing.
import assert from 'node:assert/strict';
import test from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { ask, eventually } from '../support/murmur.mjs';
import { slow, steeredEngine, steeredNode } from '../support/steered_node.mjs';

/** Sends a request. The `events` of its stream grow until `ended` resolves. */
function follow(node, path, body, headers = {}) {
  const seen = { events: [] };
  const read = async () => {
    const options = { method: 'POST', headers, body: JSON.stringify({ stream: true, ...body }) };
    const response = await fetch(node.url + path, options);
    let text = '';
    for await (const piece of response.body.pipeThrough(new TextDecoderStream())) {
      text += piece;
      const lines = text.split('\n').slice(0, -1);
      const objects = lines.map((it) => /^(?:data:)? *(\{.*)/.exec(it)?.[1]).filter(Boolean);
      seen.events = objects.map((it) => JSON.parse(it));
    }
  };
  seen.ended = read();
  return seen;
}

const { messages } = ask('wait');
const apis = {
  '/v1/chat/completions': [{ messages }, (it) => it.choices[0].delta.content],
  '/v1/completions': [{ prompt: 'wait' }, (it) => it.choices[0].text],
  '/v1/responses': [{ input: 'wait' }, (it) => it.delta],
  '/api/chat': [{ messages }, (it) => it.message.content],
  '/api/generate': [{ prompt: 'wait' }, (it) => it.response],
};

test('streams show life', { concurrency: true }, async (t) => {
  /** Starts a test with an engine and a node of its own. */
  const trying = (name, body) =>
    t.test(name, async (t2) => {
      const engine = await steeredEngine(t2);
      await body(await steeredNode(t2, engine, ['--slots', '16']), engine);
    });

  const inEveryApi = trying('before and within the answer', async (node, engine) => {
    const streams = Object.entries(apis).flatMap(([path, [body, textOf]]) =>
      (path === '/v1/completions' ? ['local'] : ['local', 'murmur']).map((model) => ({
        name: `${path} with ${model}`,
        textOf,
        seen: follow(node, path, { ...body, model }),
      })),
    );
    const keyed = { 'Idempotency-Key': 'one' };
    streams.push({
      name: 'a request with a key',
      textOf: (it) => it.delta,
      seen: follow(node, '/v1/responses', { model: 'local', input: 'wait' }, keyed),
    });
    const generations = [];
    while (generations.length < streams.length) generations.push(await engine.next());
    for (const { name, seen } of streams) await eventually(() => seen.events.length, name, slow);
    for (const it of generations) it.say('The first words are here.\n');
    for (const { name, seen, textOf } of streams) {
      const hasText = () => seen.events.some(textOf);
      await eventually(() => hasText() && !textOf(seen.events.at(-1)), name, slow);
    }
    for (const it of generations) it.end('The end.');
    for (const { name, seen, textOf } of streams) {
      await seen.ended;
      assert.equal(seen.events.map(textOf).join(''), 'The first words are here.\nThe end.', name);
      assert.equal(new Set(seen.events.map((it) => it.id)).size, 1, name);
      const numbers = seen.events.flatMap((it) => it.sequence_number ?? []);
      assert.deepEqual(numbers, [...numbers.keys()], name);
    }
  });

  const inHelpers = trying("and the SDKs' helpers get the whole answer", async (node, engine) => {
    const anthropic = new Anthropic({ baseURL: node.url, apiKey: 'none' });
    const request = { model: 'murmur', max_tokens: 9, messages };
    const message = anthropic.messages.stream(request).finalText();
    const response = node.client.responses.stream({ model: 'local', input: 'wait' });
    const chat = node.client.chat.completions.stream({ model: 'local', messages });
    const raw = follow(node, '/v1/messages', request);
    const generations = [];
    while (generations.length < 4) generations.push(await engine.next());
    await eventually(() => raw.events.length > 1, 'two events', slow);
    assert.deepEqual(raw.events[0], { type: 'ping' });
    for (const it of generations) it.end('Done.');
    assert.equal(await message, 'Done.');
    assert.equal((await response.finalResponse()).output[0].content[0].text, 'Done.');
    const { role, content } = await chat.finalMessage();
    assert.deepEqual([role, content], ['assistant', 'Done.']);
  });

  const oneRole = trying('and the role comes once', async (node, engine) => {
    const tools = [{ type: 'function', function: { name: 'ls', parameters: {} } }];
    for (const model of ['local', 'murmur']) {
      const seen = follow(node, '/v1/chat/completions', { model, messages, tools });
      const generation = await engine.next();
      await eventually(() => seen.events.length, 'an event', slow);
      const choices = [{ index: 0, delta: { role: 'assistant', content: 'Done.' } }];
      generation.response.write(`data: ${JSON.stringify({ id: 'engine', choices })}\n\n`);
      generation.end();
      await seen.ended;
      assert.equal(seen.events.map((it) => it.choices[0].delta.role).join(''), 'assistant', model);
    }
  });

  const lateOverflow = trying('and a late overflow keeps its code', async (node, engine) => {
    const seen = follow(node, '/v1/responses', { model: 'local', input: 'wait' });
    const generation = await engine.next();
    await eventually(() => seen.events.length, 'an event', slow);
    generation.fail(400, "This model's maximum context length is 4096 tokens.");
    await seen.ended;
    const failed = seen.events.find((it) => it.type === 'response.failed');
    assert.equal(failed.response.error.code, 'context_length_exceeded');
  });

  await Promise.all([inEveryApi, inHelpers, oneRole, lateOverflow]);
});
