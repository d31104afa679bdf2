// A model's projector comes with it, and a picture goes to a member that sees, from any device.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { clientOf, ended, startBatch } from '../support/batch_api.mjs';
import { open, put, skip } from '../support/browser.mjs';
import { familyModel, projector } from '../support/families.mjs';
import { Hub } from '../support/hub.mjs';
import {
  ask,
  eventually,
  gossipNode,
  run,
  scratch,
  script,
  startNode,
} from '../support/murmur.mjs';

const engine = ['--threads', '1', '--gpu', 'off', '--engine-arg=--n-predict', '--engine-arg=8'];
const pathOf = (name) => fileURLToPath(new URL(`../../data/pictures/${name}`, import.meta.url));
const photo = readFileSync(pathOf('orientation-1.jpg'));
const urlOf = (bytes) => `data:image/jpeg;base64,${bytes.toString('base64')}`;
const question = { type: 'text', text: 'What is this?' };
const showing = (url) => [{ type: 'image_url', image_url: { url } }, question];
const isModel = (it) => !/^(locks|offers)$/.test(it);
const filesIn = (data) => readdirSync(join(data, 'models')).filter(isModel);

async function post(node, path, body) {
  const headers = { 'Content-Type': 'application/json' };
  const options = { method: 'POST', headers, body: JSON.stringify({ model: 'murmur', ...body }) };
  return (await fetch(node.url + path, options)).json();
}
const sees = async (node) => (await post(node, '/api/show', {})).capabilities.includes('vision');

/** Resolves with a number that depends on all that the model has read and seen. */
async function impression(node, content, later = [], model = 'murmur') {
  const messages = [{ role: 'user', content }, ...later];
  const body = { model, messages, logprobs: true, max_tokens: 1, temperature: 0 };
  const answer = await post(node, '/v1/chat/completions', body);
  assert.ok(answer.choices, JSON.stringify(answer));
  return answer.choices[0].logprobs.content[0].logprob;
}

test('pictures in a cluster', async (t) => {
  const files = { 'eye-Q8_0.gguf': readFileSync(familyModel(t, 'gemma3')) };
  const hub = await Hub.start(t, { 'maker/eye': files });
  const data = scratch(t);
  const pull = () => run(['pull', 'maker/eye', '--data', data], { env: { HF_ENDPOINT: hub.url } });
  const stored = ['eye-Q8_0.gguf', 'eye-Q8_0.json', 'mmproj-eye-Q8_0.gguf'];

  await t.test('a model that is here gets only its projector, and stays one model', async () => {
    await pull();
    files['mmproj-F16.gguf'] = projector();
    files['mmproj-F32.gguf'] = Buffer.concat([projector(), projector()]);
    assert.equal((await pull()).code, 0);
    assert.deepEqual(
      hub.loads.map((it) => it.url.match(/[\w-]+\.gguf/)[0]),
      ['eye-Q8_0.gguf', 'mmproj-F16.gguf'],
    );
    assert.deepEqual(filesIn(data), stored);
    const { models } = JSON.parse((await run(['models', '--json', '--data', data])).stdout);
    assert.deepEqual(
      models.map((it) => it.name),
      ['eye-Q8_0'],
    );
  });

  const blind = ['--script', script(t, 'blind-7b', [{ answer: 'I SEE NOTHING' }])];
  const laptop = await gossipNode(t, 'laptop', ['up'], blind);
  await t.test('without a member that sees, the refusal names the cure', async () => {
    for (const bytes of [photo, Buffer.concat([photo, Buffer.alloc(7e6)])]) {
      const { error } = await post(laptop, '/v1/chat/completions', ask(showing(urlOf(bytes))));
      assert.match(error.message, /a device whose model sees/);
    }
  });

  const flags = ['--model', 'eye-Q8_0', ...engine, '--engine-arg=--no-cache-prompt'];
  const desk = await gossipNode(t, 'desk', ['join', laptop.token], flags, data);
  await eventually(() => sees(laptop), 'the laptop learns that the desk sees');
  const upright = await impression(desk, showing(urlOf(photo)));
  const other = showing(urlOf(readFileSync(pathOf('other.png'))));

  await t.test(
    'the member gets the very picture, also a large one and in a follow-up',
    async () => {
      const large = Buffer.concat([photo, Buffer.alloc(7e6)]);
      assert.equal(await impression(laptop, showing(urlOf(large))), upright);
      assert.notEqual(await impression(laptop, other), upright);
      const later = [{ role: 'assistant', content: 'A flag.' }, ...ask('Whose?').messages];
      assert.notEqual(
        await impression(laptop, other, later),
        await impression(laptop, showing(urlOf(photo)), later),
      );
    },
  );

  await t.test('the tokens of a large photo are counted', async () => {
    const count = (bytes) => {
      const source = { type: 'base64', media_type: 'image/jpeg', data: bytes.toString('base64') };
      return post(desk, '/v1/messages/count_tokens', ask([{ type: 'image', source }, question]));
    };
    const small = await count(photo);
    assert.ok(small.input_tokens > 0);
    assert.deepEqual(await count(Buffer.concat([photo, Buffer.alloc(7e6)])), small);
  });

  await t.test('a photo is turned as its Exif tag says', async () => {
    for (const tag of [3, 6, 7, 8]) {
      const turned = readFileSync(pathOf(`orientation-${tag}.jpg`));
      assert.equal(await impression(laptop, showing(urlOf(turned))), upright, `${tag}`);
    }
  });

  await t.test('pictures keep their places between the texts, as with local', async () => {
    const labelled = ['Before:', 'After:'].flatMap((text, i) => [
      { type: 'text', text },
      showing(urlOf(readFileSync(pathOf(['turned-dot.webp', 'other.png'][i]))))[0],
    ]);
    const content = [...labelled, question];
    assert.equal(await impression(laptop, content), await impression(desk, content, [], 'local'));
  });

  await t.test('every API and murmur ask reach it', async () => {
    const images = [photo.toString('base64')];
    const source = { type: 'base64', media_type: 'image/jpeg', data: images[0] };
    const input = ask([{ type: 'input_image', image_url: urlOf(photo) }]).messages;
    const bodies = {
      '/v1/chat/completions': ask(showing(urlOf(photo)), { model: 'murmur:moa' }),
      '/v1/messages': ask([{ type: 'image', source }, question], { max_tokens: 8 }),
      '/v1/responses': { input },
      '/api/chat': { messages: [{ role: 'user', content: 'What?', images }], stream: false },
      '/api/generate': { prompt: 'What?', images, stream: false },
    };
    for (const [path, body] of Object.entries(bodies)) {
      const answer = await post(laptop, path, { ...body, murmur: { trace: true } });
      assert.match(JSON.stringify(answer), /desk has a model that sees/, path);
    }
    for (const name of ['other.png', 'note.heic', 'note.webp', 'note.gif']) {
      const asked = await run(['ask', '--node', laptop.url, '--file', pathOf(name), 'What?']);
      assert.match(asked.stdout, /^[a-z]{8}\n/, asked.stderr);
      assert.doesNotMatch(asked.stderr, /recognis/, name);
      const inline = showing(urlOf(readFileSync(pathOf(name))));
      assert.notEqual(await impression(laptop, inline), upright);
    }
  });

  await t.test('the page sends a photo that the browser cannot read', { skip }, async (t2) => {
    const page = await open(t2, laptop);
    await page.locator('input[accept^="image"]').setInputFiles(pathOf('note.heic'));
    await page.getByText('note.heic').waitFor();
    await put(page, 'What is this?');
    await page.getByText('desk wrote this').waitFor();
  });

  await t.test('so does the page', { skip }, async (t2) => {
    const page = await open(t2, laptop);
    await page.locator('input[accept^="image"]').setInputFiles(pathOf('other.png'));
    await page.getByRole('img', { name: 'Picture' }).waitFor();
    await put(page, 'What is this?');
    await page.getByText('desk wrote this').waitFor();
  });

  await t.test('a private question keeps its picture on its device', async () => {
    const body = ask(showing(urlOf(photo)), { murmur: { layers: 0 } });
    assert.match((await post(laptop, '/v1/chat/completions', body)).error.message, /no device/);
  });

  await t.test('pictures that cannot be shown are refused or counted', async () => {
    const chat = (messages) =>
      post(laptop, '/v1/chat/completions', { messages, murmur: { trace: true } });
    const webp = ask(showing(urlOf(Buffer.from('RIFF0000WEBPVP8 ')))).messages;
    assert.match((await chat(webp)).error.message, /as JPEG, PNG or GIF/);
    const cut = ask(showing(urlOf(photo.subarray(0, -20)))).messages;
    assert.match((await chat(cut)).error.message, /is cut off/);
    const turn = [...ask(other).messages, { role: 'assistant', content: 'A flag.' }];
    const { murmur } = await chat(Array(6).fill(turn).flat().slice(0, -1));
    assert.match(JSON.stringify(murmur.remarks), /did not get: 2/);
  });

  await t.test('a batch and a response in the background have pictures too', async () => {
    const line = { custom_id: 'a', method: 'POST', url: '/v1/chat/completions', body: ask(other) };
    const batch = await ended(
      laptop.client,
      await startBatch(clientOf(laptop), JSON.stringify(line)),
    );
    const results = await (await fetch(`${laptop.url}/v1/batches/${batch.id}/results`)).text();
    assert.match(results, /"content":"[a-z]{8}"/);
    const input = ask([{ type: 'input_image', image_url: urlOf(photo) }]).messages;
    const { id } = await post(laptop, '/v1/responses', { input, background: true });
    const response = () => laptop.client.responses.retrieve(id);
    await eventually(async () => /completed?|failed/.test((await response()).status), 'its end');
    assert.match(JSON.stringify(await response()), /"text":"[a-z]{8}"/);
  });

  await t.test('no node fetches a URL', async () => {
    const before = hub.requests.length;
    for (const model of ['murmur', 'local']) {
      const { error } = await post(desk, '/v1/chat/completions', ask(showing(hub.url), { model }));
      assert.match(error.message, /a node fetches nothing/);
    }
    await post(desk, '/v1/embeddings', { model: 'local', input: [{ content: showing(hub.url) }] });
    assert.equal(hub.requests.length, before);
  });

  await t.test('a member copies the projector with the model, and removes it with it', async () => {
    const copied = await run(['pull', 'eye-Q8_0@desk', '--data', laptop.data]);
    assert.deepEqual(filesIn(laptop.data), stored, copied.stderr);
    await run(['rm', 'eye-Q8_0', '--data', laptop.data]);
    assert.deepEqual(filesIn(laptop.data), []);
  });
});

test('a model with a damaged projector still chats, and says why it is blind', async (t) => {
  const model = familyModel(t, 'gemma3');
  writeFileSync(join(dirname(model), 'mmproj-gemma3.gguf'), projector().subarray(0, 999));
  const node = await startNode(t, 'desk', ['--model', model, ...engine]);
  await eventually(() => /sees no pictures.*mmproj-gemma3/.test(node.log.join('')), 'the reason');
  assert.equal(await sees(node), false);
  assert.ok((await impression(node, 'Hello')) < 0);
});

test('a model that fits only without its projector runs without it', async (t) => {
  const model = familyModel(t, 'gemma3');
  writeFileSync(join(dirname(model), 'mmproj-gemma3.gguf'), projector());
  const node = await startNode(t, 'desk', ['--model', model, '--memory', '100M', ...engine]);
  await eventually(() => /sees no pictures.*little memory/.test(node.log.join('')), 'the reason');
  assert.equal(await sees(node), false);
});

test('four large pictures leave room for an answer', async (t) => {
  const model = familyModel(t, 'llama');
  writeFileSync(join(dirname(model), 'mmproj-llama.gguf'), projector('pixtral'));
  const node = await startNode(t, 'desk', ['--model', model, '--ctx', '4096', ...engine]);
  const [picture] = showing(urlOf(Buffer.from('P5 400 400 255\n' + 'a'.repeat(160_000))));
  assert.ok((await impression(node, [...Array(4).fill(picture), question], [], 'local')) < 0);
});
