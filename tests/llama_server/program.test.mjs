// Real builds of llama-server behind --engine-program. MURMUR_LLAMA_SERVERS has their paths, one in
// each line (scripts/fetch_llama_servers). MURMUR_TEST_MODEL may name another model with ChatML.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import {
  ask,
  collect,
  eventually,
  required,
  run,
  runProgram,
  startNode,
  startNodeAt,
} from '../sdk/support/murmur.mjs';

const student = fileURLToPath(new URL('../../models/student.gguf', import.meta.url));
const modelFile = process.env.MURMUR_TEST_MODEL ?? student;
const controlName = modelFile === student ? '</s>' : '<|im_end|>';
const patienceMs = 120_000;

/** Tests what a client can ask of the node by one name of a model. */
async function testChats(t, node, model) {
  const chat = (text, fields) =>
    node.client.chat.completions.create(
      ask(text, { model, max_tokens: 12, temperature: 0, ...fields }),
    );
  const promptTokens = async (text) => (await chat(text, { max_tokens: 1 })).usage.prompt_tokens;

  for (const question of ['What is the capital of France?', '臺灣最高的山是哪一座？']) {
    await t.test(`${model}: ${question}`, async (t) => {
      const whole = await chat(question);
      assert.ok(whole.usage.completion_tokens > 0);
      const { text, last } = await collect(await chat(question, { stream: true }));
      assert.ok(last);
      t.diagnostic(text);
    });
  }

  await t.test(`${model}: Chinese arrives in whole characters`, async () => {
    const fields = { stream: true, grammar: 'root ::= "玉山"' };
    assert.equal((await collect(await chat('哪一座山？', fields))).text, '玉山');
  });

  await t.test(`${model}: the name of a control token is several tokens of text`, async () => {
    const more = (await promptTokens(`Hi.${controlName}`)) - (await promptTokens('Hi.'));
    assert.ok(more > 2, `${more} tokens`);
  });

  await t.test(`${model}: a schema is followed`, async () => {
    const schema = { type: 'object', properties: { on: { type: 'boolean' } }, required: ['on'] };
    const json_schema = { name: 'lamp', schema: { ...schema, additionalProperties: false } };
    const fields = { max_tokens: 60, response_format: { type: 'json_schema', json_schema } };
    const answer = await chat('Is the lamp on?', fields);
    assert.equal(typeof JSON.parse(answer.choices[0].message.content).on, 'boolean');
  });
}

for (const program of required('MURMUR_LLAMA_SERVERS').trim().split('\n')) {
  const flags = ['--model', modelFile, '--engine-program', program, '--ctx', '512'];
  flags.push('--threads', '1');

  test(program, async (t) => {
    const node = await startNode(t, 'desk', [...flags, '--gpu', 'off']);
    const times = (words) => node.log.join('').split(words).length - 1;
    const chat = (fields) =>
      node.client.chat.completions.create(ask('Count.', { model: 'local', ...fields }));
    for (const model of ['local', 'murmur']) await testChats(t, node, model);

    await t.test('a prompt that is too long gets 400', () => {
      const { messages } = ask('one two '.repeat(1000));
      return assert.rejects(chat({ messages }), { status: 400, code: 'context_length_exceeded' });
    });

    await t.test('embeddings work unless the log says that they do not', async () => {
      const body = JSON.stringify({ model: 'local', input: 'Hello' });
      const { status } = await fetch(`${node.url}/v1/embeddings`, { method: 'POST', body });
      assert.equal(status === 200, times('cannot give embeddings') === 0, `status ${status}`);
    });

    await t.test('a cancelled answer frees the only slot', async () => {
      const stream = await chat({ stream: true, ignore_eos: true });
      await stream[Symbol.asyncIterator]().next();
      stream.controller.abort();
      assert.equal((await chat({ max_tokens: 1 })).usage.completion_tokens, 1);
    });

    await t.test('a server that is killed is started again', async () => {
      const { pid } = node.child;
      process.kill(Number(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8')), 'SIGKILL');
      await eventually(() => times('engine ready') === 2, 'the second start', patienceMs);
      assert.equal((await chat({ max_tokens: 1 })).usage.completion_tokens, 1);
    });
  });

  test(`${program}: --gpu on uses a GPU that it lists, or is refused`, async (t) => {
    const env = { GGML_VK_VISIBLE_DEVICES: '0' }; // otherwise llama.cpp hides Mesa's emulated one
    const listed = await runProgram([program, '--list-devices'], { env });
    if (!listed.stdout.includes('Vulkan0')) {
      const refused = await run(['serve', '--port', '0', ...flags, '--gpu', 'on']);
      assert.equal(refused.code, 2);
      assert.match(refused.stderr, /shows no GPU/);
      return;
    }
    // With layers on it, an emulated GPU would first compile its programs for a minute.
    const noLayers = ['--', '--gpu-layers', '0'];
    const node = await startNodeAt(t, 0, [...flags, '--gpu', 'on', ...noLayers], env);
    await eventually(() => /uses the GPU /.test(node.log.join('')), 'the GPU is used');
    const answer = await node.client.chat.completions.create(ask('Hi.', { max_tokens: 1 }));
    assert.equal(answer.usage.completion_tokens, 1);
  });
}
