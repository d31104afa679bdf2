// A member without a model is a full front door to the others.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { clientOf, ended, linesAt, requestLine, startBatch } from '../support/batch_api.mjs';
import { ask, eventually, gossipNode, run, scratch, script } from '../support/murmur.mjs';

const slow = 40_000;
const answer = 'The key is under the mat, as the notes say.';
const rules = [
  { when: 'Reply Yes or No.', answer: 'Yes', odds: { Yes: 0.99, No: 0.01 } },
  { answer },
];
const get = async (node, path) => (await fetch(`${node.url}${path}`)).json();
const member = async (node, name) =>
  (await get(node, '/murmur/peers')).members.find((it) => it.name === name);

test('a member without a model', async (t) => {
  const door = await gossipNode(t, 'door', ['up'], ['--model', 'none', '--lend', '64M']);
  const client = clientOf(door);
  const refusal = { status: 503, message: /this device runs no model/ };

  await t.test('says why it cannot answer while it is alone', async () => {
    for (const model of ['murmur', 'murmur:moa', 'murmur:self-moa', 'local']) {
      await assert.rejects(client.chat.completions.create(ask('Why?', { model })), refusal);
    }
    const health = await fetch(`${door.url}/health`);
    assert.equal(health.status, 503);
    const { status, why_no_model: why } = await health.json();
    assert.deepEqual([status, why], ['no_model', 'this device runs no model']);
    const { code, stderr } = await run(['ask', '--node', door.url, 'Why?']);
    assert.equal(code, 1);
    assert.match(stderr, refusal.message);
  });

  const { address } = await member(door, 'door');
  const flags = ['--script', script(t, 'large-7b', rules), '--join-at', address];
  const desk = await gossipNode(t, 'desk', ['join', door.token], flags);
  const isHealthy = async () => (await fetch(`${door.url}/health`)).ok;
  await eventually(isHealthy, 'door can ask desk', slow);

  await t.test('answers with every plan that it lists, but not as local', async () => {
    const names = (await get(door, '/v1/models')).data.map((it) => it.id);
    assert.ok(names.includes('murmur:select'));
    for (const model of names.filter((it) => it !== 'local')) {
      const reply = await client.chat.completions.create(ask('Where is the key?', { model }));
      assert.equal(reply.choices[0].message.content, answer, model);
    }
    await assert.rejects(client.chat.completions.create(ask('Why?', { model: 'local' })), refusal);
  });

  await t.test('passes on tools, documents, batches and background responses', async () => {
    const tools = [{ type: 'function', function: { name: 'add', parameters: { type: 'object' } } }];
    for (const model of ['murmur', 'murmur:moa']) {
      const question = ask('Add.', { model, tools, murmur: { trace: true } });
      const { murmur } = await client.chat.completions.create(question);
      assert.equal((murmur.aggregation ?? murmur.layers[0].proposals[0]).node, 'desk');
    }

    const notes = join(scratch(t), 'notes.txt');
    writeFileSync(notes, 'The key is under the mat.\n');
    const read = await run(['ask', '--node', door.url, '--file', notes, 'Where is the key?']);
    assert.ok(read.stdout.includes(answer), read.stderr);

    const batch = await ended(client, await startBatch(client, requestLine('a', ask('Where?'))));
    const [line] = await linesAt(door, `files/${batch.output_file_id}/content`);
    assert.equal(line.response.body.choices[0].message.content, answer);

    const started = await fetch(`${door.url}/v1/responses`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ model: 'murmur', input: 'Where?', background: true }),
    });
    const { id } = await started.json();
    const isDone = async () => (await get(door, `/v1/responses/${id}`)).status === 'completed';
    await eventually(isDone, 'the response is complete', slow);
  });

  await t.test('is shown as a lender by the others, who do not ask it', async () => {
    const lends = async () => (await member(desk, 'door')).lending !== null;
    await eventually(lends, 'desk knows that door lends', slow);
    const { stdout } = await run(['peers', '--node', desk.url]);
    assert.match(stdout, /door .* alive +- /);
    assert.match(stdout, /door offers .*B of memory\n/);
    const question = ask('Why?', { model: 'murmur:moa', murmur: { trace: true } });
    const { murmur } = await clientOf(desk).chat.completions.create(question);
    assert.deepEqual(
      murmur.layers[0].proposals.map((it) => it.node),
      ['desk'],
    );
  });
});
