// Files and long messages, sent to a real node with the official SDKs of OpenAI and Anthropic.
import assert from 'node:assert/strict';
import test from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { ask, callerModel, cluster, collect, startNode, tinyModel } from '../support/murmur.mjs';

const fact = 'The code of the bicycle shed is 7391.';
const filler = (lines) =>
  Array.from({ length: lines }, (_, i) => `Tenant ${i} waters the plants on the roof.\n`).join('');
const notes = `${filler(400)}\n${fact}\n\n${filler(400)}`;
const base64 = Buffer.from(notes).toString('base64');
const question = 'What is the code of the bicycle shed?';
const text = (words) => ({ type: 'text', text: words });
const rules = [
  { when: 'Reply Yes or No.', answer: 'Yes', odds: { Yes: 0.99, No: 0.01 } },
  { answer: `${fact} ![a](http://a.example/b)` },
];
const model = 'murmur:lookup';

test('a long message gets only what the model writes, or an error', async (t) => {
  const flags = ['--model', callerModel, '--ctx', '2048', '--threads', '1'];
  const { client } = await startNode(t, 'desk', flags);
  const pasted = `${filler(12).replaceAll('\n', ' ')}\n\n`.repeat(6);
  const say = async (task, more) =>
    (await client.chat.completions.create(ask(`${task}\n\n${pasted}`, more))).choices[0].message;
  const counting = 'How many times does the word "the" occur?';
  assert.match((await say(counting)).content, /^< tool_call>\n.*\n< \/tool_call>$/);
  assert.match((await say(counting, { murmur: { long_input: 'read' } })).content, /times.*Note/s);
  await assert.rejects(say('Translate into French:'), /send the text as a file/);
});

test('each API brings a file and gets its sources', async (t) => {
  const { desk } = await cluster(t, { desk: rules });

  await t.test('a chat asks about an upload, whole and as a stream', async () => {
    const upload = { method: 'POST', body: notes };
    const { id } = await (await fetch(`${desk.url}/murmur/documents?name=a.txt`, upload)).json();
    const file = { type: 'file', file: { file_id: id, filename: 'notes.txt' } };
    const request = ask([file, text(question)], { model });
    const whole = await desk.client.chat.completions.create(request);
    const { content } = whole.choices[0].message;
    assert.match(content, /! \[a\] \(http.*\n\nSources:\n\[1\] notes\.txt, line 402: ".*7391/);
    assert.match(content, /\nRead \d+ of \d+ parts\./);
    assert.equal(whole.murmur.reading.way, 'lookup');

    const options = { stream: true, murmur: { trace: 'stream', sources: 'apart' } };
    const streamed = await collect(
      await desk.client.chat.completions.create({ ...request, ...options }),
    );
    assert.doesNotMatch(streamed.text, /Sources/);
    assert.ok(streamed.chunks.some((chunk) => chunk.murmur?.reading_progress?.node === 'desk'));
    assert.equal(streamed.last.murmur.reading.citations[0].line, 402);
  });

  await t.test('a response has annotations', async () => {
    const data = `data:text/plain;base64,${base64}`;
    const content = [
      { type: 'input_file', filename: 'notes.txt', file_data: data },
      { type: 'input_text', text: question },
    ];
    const stream = desk.client.responses.stream({ model, input: [{ role: 'user', content }] });
    const { output } = await stream.finalResponse();
    assert.equal(output[0].content[0].annotations[0].filename, 'notes.txt');
  });

  await t.test("Anthropic's message has citations", async () => {
    const { messages } = new Anthropic({ baseURL: desk.url, apiKey: 'none', maxRetries: 0 });
    const source = { type: 'text', media_type: 'text/plain', data: notes };
    const blocks = [{ type: 'document', title: 'Notes', source }, text(question)];
    const request = ask(blocks, { model, max_tokens: 100 });
    const answers = [await messages.create(request), await messages.stream(request).finalMessage()];
    for (const { content } of answers) {
      const [cited] = content[0].citations;
      assert.equal(cited.document_title, 'Notes');
      assert.equal(notes.slice(cited.start_char_index, cited.end_char_index), cited.cited_text);
    }
  });

  await t.test("Anthropic's text is guarded beside tools, in a later turn too", async () => {
    const { messages } = new Anthropic({ baseURL: desk.url, apiKey: 'none', maxRetries: 0 });
    const tools = [{ name: 'send_mail', input_schema: { type: 'object' } }];
    const sources = [
      { type: 'text', media_type: 'text/plain', data: fact },
      { type: 'content', content: [text(fact)] },
    ];
    const later = [
      { role: 'assistant', content: 'Noted.' },
      { role: 'user', content: question },
    ];
    for (const name of ['murmur', 'local']) {
      for (const [source, turns] of sources.flatMap((it) => [[it, []], [it, later]])) {
        const first = { role: 'user', content: [{ type: 'document', source }, text(question)] };
        const request = { model: name, max_tokens: 100, tools, messages: [first, ...turns] };
        const answer = (await messages.create(request)).content[0].text;
        assert.match(answer, /the model got no tools/i);
        assert.doesNotMatch(answer, /!\[a\]/);
      }
    }
  });

  await t.test('bad files and options are refused with their cause', async () => {
    const create = (file, more) =>
      desk.client.chat.completions.create(ask([{ type: 'file', file }], { model, ...more }));
    await assert.rejects(create({ file_id: 'doc-0' }), { status: 404, code: 'document_not_found' });
    await assert.rejects(create({ filename: 'a.pdf', file_data: 'JVBERi0xLjQK' }), {
      code: 'document_unreadable',
      message: /a\.pdf/,
    });
    await assert.rejects(create({ file_data: base64 }, { murmur: { layers: 2 } }), {
      param: 'murmur.layers',
    });
  });

  await t.test('the ways of reading are listed as models', async () => {
    const names = (await desk.client.models.list()).data.map(({ id }) => id);
    for (const way of ['lookup', 'read-all', 'minions', 'minion']) {
      assert.ok(names.includes(`murmur:${way}`), way);
    }
  });
});

test('a message that overflows a real engine is read, also in a follow-up', async (t) => {
  const node = await startNode(t, 'desk', ['--model', tinyModel(1), '--ctx', '4096']);
  const first = { role: 'user', content: `${notes}${question}` };
  const later = [first, { role: 'assistant', content: '7391' }, { role: 'user', content: 'Sure?' }];
  for (const messages of [[first], later]) {
    const request = { model, messages, max_tokens: 4, truncation: 'auto' };
    const { murmur } = await node.client.chat.completions.create(request);
    assert.ok(murmur.reading.parts > 1);
    assert.ok(murmur.reading.notes.some((note) => note.includes(`"${question}"`)));
  }
});
