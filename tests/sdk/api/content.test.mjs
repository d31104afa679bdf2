// Content and fields of the other APIs reach the bundled engine, with the local model and a plan.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ask, endlessModel, startNode, toolTemplate } from '../support/murmur.mjs';

const text = (words) => ({ type: 'text', text: words });
const notes = 'The boiler was serviced in March.';
const document = { type: 'document', source: { type: 'text', data: notes } };
const pdf = {
  type: 'document',
  source: { type: 'base64', media_type: 'application/pdf', data: 'JVBERi0xLjQK' },
};

test('what a client gives reaches the model', async (t) => {
  const node = await startNode(t, 'desk', ['--model', endlessModel, ...toolTemplate(t)]);
  const send = (path, body) =>
    fetch(`${node.url}${path}`, { method: 'POST', body: JSON.stringify(body) });
  const post = async (path, body, status = 200) => {
    const response = await send(path, body);
    const answer = await response.json();
    assert.equal(response.status, status, JSON.stringify(answer));
    return answer;
  };

  for (const model of ['local', 'murmur']) {
    const generate = (fields) =>
      post('/api/generate', { model, stream: false, options: { num_predict: 3 }, ...fields });

    await t.test(`${model}: a text document is counted; a damaged PDF is refused`, async () => {
      const bodyWith = (...blocks) => ask([...blocks, text('When?')], { model, max_tokens: 1 });
      const result = (...content) => ({ type: 'tool_result', tool_use_id: 't', content });
      for (const path of ['/v1/messages', '/v1/messages/count_tokens']) {
        const read = async (...blocks) => {
          const answer = await post(path, bodyWith(...blocks));
          const usage = answer.usage ?? answer;
          return usage.input_tokens + (usage.cache_read_input_tokens ?? 0);
        };
        const counts = path.endsWith('count_tokens');
        if (counts || model === 'local') {
          assert.ok((await read(document)) >= (await read(text(notes))));
        } else {
          assert.equal((await post(path, bodyWith(document))).murmur.reading.parts_read, 1);
        }
        assert.ok((await read(result(document))) >= (await read(result(text(notes)))));
        const { error } = await post(path, bodyWith(pdf), 400);
        assert.match(error.message, counts ? /source\.type: .*PDF/ : /^document .*PDF/);
      }
    });

    await t.test(`${model}: the context of /api/generate is remembered`, async () => {
      const first = await generate({ prompt: notes });
      const second = await generate({ prompt: 'When?', context: first.context });
      assert.ok(second.prompt_eval_count > first.prompt_eval_count);
    });

    await t.test(`${model}: Ollama's whole-context penalty and top_p 0 work`, async () => {
      const options = { num_predict: 3, repeat_last_n: -1, repeat_penalty: 1.2, top_p: 0 };
      assert.equal((await generate({ prompt: 'Hi', options })).eval_count, 3);
    });

    await t.test(`${model}: logprobs come with as many alternatives as asked`, async () => {
      for (const count of [0, 2]) {
        const { logprobs } = await generate({ prompt: 'Hi', logprobs: true, top_logprobs: count });
        const { output } = await post('/v1/responses', {
          model,
          input: 'Hi',
          max_output_tokens: 3,
          include: ['message.output_text.logprobs'],
          top_logprobs: count,
        });
        for (const [token] of [logprobs, output[0].content[0].logprobs]) {
          assert.ok(token.logprob <= 0);
          assert.equal(token.top_logprobs.length, count);
        }
      }
    });
  }

  await t.test('the result of a function, in the older form, is read', async () => {
    const read = async (content) => {
      const messages = [
        { role: 'function', name: 'look', content },
        { role: 'user', content: 'When?' },
      ];
      const body = { model: 'local', max_tokens: 1, messages };
      return (await post('/v1/chat/completions', body)).usage.prompt_tokens;
    };
    assert.ok((await read(notes)) > (await read('.')));
  });

  await t.test("a stream of responses has the engine's timings and progress", async () => {
    const response = await send('/v1/responses', {
      input: 'Hi',
      max_output_tokens: 3,
      stream: true,
      return_progress: true,
      timings_per_token: true,
    });
    const lines = (await response.text()).match(/^data: .*/gm);
    const events = lines.map((line) => JSON.parse(line.slice('data: '.length)));
    assert.equal(events.at(-1).timings.predicted_n, 3);
    assert.ok(events.some(({ type, timings }) => type.endsWith('.delta') && timings));
    assert.ok(events.some(({ prompt_progress: progress }) => progress?.total > 0));
  });

  await t.test('answers have the members that the specifications require', async () => {
    for (const model of ['local', 'murmur']) {
      const [choice] = (await post('/v1/chat/completions', ask('Hi', { model, max_tokens: 1 })))
        .choices;
      assert.equal(choice.message.refusal, null);
      assert.equal(choice.logprobs, null);
    }
    const tools = [{ type: 'function', name: 'look' }];
    const response = await post('/v1/responses', { input: 'Hi', max_output_tokens: 1, tools });
    assert.equal(response.usage.input_tokens_details.cache_write_tokens, 0);
    assert.deepEqual(response.tools, [{ ...tools[0], strict: null, parameters: null }]);

    const { data, has_more: hasMore } = await (await fetch(`${node.url}/v1/models`)).json();
    const [{ type, display_name: name, created_at: created, lifecycle }] = data;
    assert.deepEqual([type, name, lifecycle, hasMore], ['model', 'murmur', 'active', false]);
    assert.equal(Date.parse(created), data[0].created * 1000);
  });

  await t.test("the engine's error about counting has Anthropic's form", async () => {
    const answer = await (await send('/v1/messages/count_tokens', { model: 'local' })).json();
    assert.equal(answer.type, 'error');
    assert.match(answer.error.message, /messages/);
    assert.equal(typeof answer.error.code, 'number', "the engine's own members stay");
  });
});
