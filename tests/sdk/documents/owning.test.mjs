// Whose documents are whose, and what is left after deleting, with both makers' SDKs.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import Anthropic, { toFile } from '@anthropic-ai/sdk';
import {
  clientOf,
  ended,
  requestLine,
  startBatch,
  storingNode,
  upload,
} from '../support/batch_api.mjs';
import { ask, eventually } from '../support/murmur.mjs';
import { savedFile } from '../support/saved_files.mjs';

const fact = 'The code of the bicycle shed is 7391.';
const question = { type: 'text', text: 'What is the code of the bicycle shed?' };
const rules = [
  { when: 'Reply Yes or No.', answer: 'Yes', odds: { Yes: 0.99, No: 0.01 } },
  { answer: fact },
];
const askAbout = (client, id) =>
  client.chat.completions.create(
    ask([{ type: 'file', file: { file_id: id } }, question], { model: 'murmur' }),
  );

test('a document belongs to the key that sent it, until that key deletes it', async (t) => {
  const keys = savedFile(t, 'keys', 'the-long-key-of-ada\nthe-long-key-of-bob\n');
  const node = await storingNode(t, rules, ['--api-key-file', keys]);
  const [ada, bob] = ['ada', 'bob'].map((name) => clientOf(node, `the-long-key-of-${name}`));
  const call = (client, method, query, body) =>
    fetch(`${node.url}/murmur/documents?${query}`, {
      method,
      body,
      headers: { Authorization: `Bearer ${client.apiKey}` },
    });

  const { id } = await (await call(ada, 'POST', 'name=a.txt', fact)).json();
  await assert.rejects(askAbout(bob, id), { status: 404 });
  assert.equal((await call(bob, 'DELETE', `id=${id}`)).status, 404);
  assert.match((await askAbout(ada, id)).choices[0].message.content, /7391/);

  const deleted = await (await call(ada, 'DELETE', `id=${id}`)).json();
  assert.deepEqual(deleted.murmur, { remains: [], remains_coded: [], unreached: [] });
  await assert.rejects(askAbout(ada, id), { status: 404 });
});

test('a stored file is cited by its id, and cannot be read after its deletion', async (t) => {
  const { client } = await storingNode(t, rules);
  const { id } = await upload(client, fact, 'assistants', 'shed.txt');
  const content = [
    { type: 'input_file', file_id: id },
    { type: 'input_text', text: question.text },
  ];
  const request = { model: 'murmur', input: [{ role: 'user', content }] };
  const added = [];
  for await (const event of await client.responses.create({ ...request, stream: true })) {
    if (event.type === 'response.output_text.annotation.added') added.push(event.annotation);
  }
  assert.deepEqual(
    added.map((it) => it.file_id),
    [id],
  );
  await client.files.delete(id);
  await assert.rejects(askAbout(client, id), { status: 404 });
});

test("a finished batch's text leaves the disk with its last file", async (t) => {
  const node = await storingNode(t);
  const { client } = node;
  const isOnDisk = () => spawnSync('grep', ['-rq', '7391'.repeat(4), node.data]).status === 0;
  const line = requestLine('a', { messages: [{ role: 'user', content: '7391'.repeat(4) }] });
  const batch = await ended(client, await startBatch(client, line));

  const { murmur } = await client.files.delete(batch.input_file_id);
  assert.ok(murmur.remains.some((it) => it.includes(batch.id)));
  assert.ok(isOnDisk());
  await client.files.delete(batch.output_file_id);
  await eventually(() => !isOnDisk(), 'the text is erased');
  const results = await fetch(`${node.url}/v1/batches/${batch.id}/results`);
  assert.equal((await results.json()).error.code, 'batch_erased');
});

test("Anthropic's client keeps files, and gets citations in its own units", async (t) => {
  const node = await storingNode(t, rules);
  const { beta } = new Anthropic({ baseURL: node.url, apiKey: 'none', maxRetries: 0 });
  const citationsOf = async (source, more) => {
    const blocks = [{ type: 'document', source, ...more }, question];
    const request = ask(blocks, { model: 'murmur', max_tokens: 99 });
    return (await beta.messages.create(request)).content[0].citations ?? [];
  };

  const file = await beta.files.upload({ file: await toFile(Buffer.from(fact), 'shed.txt') });
  assert.deepEqual([file.mime_type, file.size_bytes], ['text/plain', fact.length]);
  assert.deepEqual((await beta.files.list()).data, [file]);
  assert.equal((await citationsOf({ type: 'file', file_id: file.id }))[0].cited_text, fact);
  assert.equal((await beta.files.delete(file.id)).type, 'file_deleted');

  const data = `Grüße.\r\n\r\nMore.\r\n\r\n${fact}\r\n`;
  const text = { type: 'text', media_type: 'text/plain', data };
  const [inText] = await citationsOf(text);
  assert.equal(data.slice(inText.start_char_index, inText.end_char_index), fact);
  assert.deepEqual(await citationsOf(text, { citations: { enabled: false } }), []);

  const content = ['Hello.', fact, 'Bye.'].map((it) => ({ type: 'text', text: it }));
  const [inBlocks] = await citationsOf({ type: 'content', content });
  assert.deepEqual([inBlocks.start_block_index, inBlocks.end_block_index], [1, 2]);
});
