// Crosses each feature that carries text to another device with each way to keep text private.
// Desk is asked, and all that pi receives over TLS is recorded. Each feature has a control, in
// which the secret does arrive.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { clientOf, ended, requestLine, startBatch } from '../support/batch_api.mjs';
import { open, put, skip } from '../support/browser.mjs';
import { engine, story } from '../support/chats.mjs';
import { embedderFiles } from '../support/cross_encoder.mjs';
import { folderOf } from '../support/document_nodes.mjs';
import { familyModel } from '../support/families.mjs';
import { Hub } from '../support/hub.mjs';
import { bigModel, headFlags, standing } from '../support/lending.mjs';
import { eventually, memberNode, run, scratch, script } from '../support/murmur.mjs';
import { attach } from '../support/page_files.mjs';
import { pdfOf } from '../support/pdf.mjs';

const post = async (node, path, body) => {
  const response = await fetch(node.url + path, { method: 'POST', body: JSON.stringify(body) });
  return { status: response.status, ...(await response.json()) };
};
const membersOf = async (node) => (await (await fetch(`${node.url}/murmur/peers`)).json()).members;

function buildTap(t) {
  const library = join(scratch(t), 'tap.so');
  const source = fileURLToPath(new URL('../support/tls_tap.c', import.meta.url));
  execFileSync('cc', ['-shared', '-fPIC', '-o', library, source]);
  return library;
}

// --- The ways to keep a question private. `request` is null for a limit of a device.

const ways = {
  'no way (the control)': { request: {} },
  'the model local': { request: { model: 'local' } },
  'a private library': { request: { library: 'diary' } },
  '--share-with none': { desk: ['--share-with', 'none'] },
  '--work-for self': { pi: ['--work-for', 'self'] },
};

function bodyOf(text, { library, ...fields }, { files = [], ...more } = {}) {
  const parts = [...files, ...(library ? [{ file_id: `library-${library}` }] : [])];
  const content = [...parts.map((file) => ({ type: 'file', file })), { type: 'text', text }];
  const messages = [{ role: 'user', content: parts.length > 0 ? content : text }];
  return { model: 'murmur', messages, max_tokens: 40, ...more, ...fields };
}
const chat = (node, ...parts) => post(node, '/v1/chat/completions', bodyOf(...parts));
const file = (filename, bytes) => ({ filename, file_data: Buffer.from(bytes).toString('base64') });

// --- The features. send() carries a secret and returns the reply. The control's has `sign`.
// Only a feature that cannot do without pi has a `refusal`.

const scripted = (name, answer) => (t) => [
  ...['--script', script(t, name, [{ answer }], { aggregates: false })],
];
const better = { desk: scripted('small-1b', '41'), pi: scripted('large-30b', '42') };
const equal = { desk: scripted('same-3b', 'Paris'), pi: scripted('other-3b', 'Paris') };
const always = [...engine, '--ctx', '4096', '--engine-arg=--always-together'];
const llama = (t) => (t.model ??= familyModel(t, 'llama', {}, { isDeep: true }));
const letters = { grammar: 'root ::= [a-z]+ "\\U0010FFFD"', murmur: { trace: true } };
const filler = Array.from({ length: 200 }, (_, i) => `Tenant ${i} waters the red roses.`);
const scanOf = (secret) =>
  execFileSync('pdftoppm', ['-png', '-r', '200', '-'], {
    input: pdfOf([[`The code is ${secret}.`, ...filler.slice(0, 20)]]),
  });

async function pullEmbedder(t, data) {
  const hub = await Hub.start(t, { 'acme/sense': embedderFiles('bert') });
  const env = { HF_ENDPOINT: hub.url, HF_TOKEN: '', HF_HOME: data, XDG_DATA_HOME: data };
  assert.equal((await run(['pull', 'acme/sense', '--data', data], { env })).code, 0);
}

const features = {
  votes: {
    ...equal,
    send: ({ desk }, secret, way) =>
      chat(desk, `What is 6 * 7 for ${secret}?`, way, { model: 'murmur:best' }),
  },
  'second opinions': {
    desk: scripted('large-8b', 'Paris is the capital.'),
    pi: scripted('small-3b', 'Paris is the capital.'),
    send: ({ desk }, secret, way) =>
      chat(desk, `What is the capital of ${secret}?`, way, { murmur: { trace: true } }),
  },
  guessing: {
    desk: (t) => ['--model', llama(t), ...always],
    pi: (t) => ['--model', llama(t), ...always, '--guesser', llama(t), '--gpu', 'off'],
    sign: /guessed_by/,
    encode: (_, secret) => new RegExp([...secret].join('[^]{5}')), // after its token and length
    send: ({ desk }, secret, way) => chat(desk, `Tell of ${secret}.`, way, letters),
  },
  'reading together': {
    desk: (t) => ['--model', llama(t), ...always, '--guesser', 'off'],
    pi: (t) => ['--model', llama(t), ...engine, '--ctx', '4096', '--guesser', 'off'],
    sign: /read_with/,
    // A partner gets tokens of 32 bits. This model has one for each letter.
    async encode({ desk }, secret) {
      const { tokens } = await post(desk, '/tokenize', { content: secret });
      return Buffer.from(Int32Array.from(tokens.slice(-secret.length)).buffer);
    },
    send: ({ desk }, secret, way) => chat(desk, `${secret} ${story(1, 900)}`, way, letters),
  },
  splits: {
    desk: (t) => [...headFlags((t.model ??= bigModel(t))), '--log-level', 'debug'],
    pi: () => ['--model', 'none', '--lend', '130M', '--threads', '1'],
    refusal: /could read it: pi|more must be lent/,
    send: ({ desk }, secret, way) =>
      chat(desk, `${secret} ${story(1, 100)}`, way, { max_tokens: 2 }),
  },
  states: {
    desk: (t) => ['--model', llama(t), ...always, '--guesser', 'off'],
    pi: (t) => ['--model', llama(t), ...always, '--guesser', 'off', '--memory', '2G'],
    lacks: '--work-for self', // pi fetches a state for its own user
    // Pi's own user guesses the text. Only a state from desk could confirm the guess.
    async send({ desk, pi }, secret, way) {
      const text = `${secret} ${story(1, 900)}`;
      await chat(desk, text, way, { ...letters, max_tokens: 1 });
      const own = { n: 2, max_tokens: 1 }; // no other member writes several answers
      const before = pi.log.length;
      await chat(pi, text, {}, own);
      return { hasArrived: /states: fetched/.test(pi.log.slice(before).join('')) };
    },
  },
  documents: {
    ...better,
    send: ({ desk }, secret, way) =>
      chat(desk, 'What is the code?', way, { files: [file('a.txt', `The code is ${secret}.`)] }),
  },
  scans: {
    desk: scripted('large-30b', '42'),
    pi: () => ['--model', 'none'],
    deskEnvironment: ['PATH=/nowhere'], // so it has no Tesseract
    sign: /pages for each device: pi/,
    refusal: /is a picture or a scan/,
    send: ({ desk }, secret, way) =>
      chat(desk, 'What is the code?', way, { files: [file('a.png', scanOf(secret))] }),
  },
  search: {
    desk: scripted('large-30b', '42'),
    pi: () => ['--model', 'none'],
    preparePi: pullEmbedder,
    sign: /search by meaning on pi/,
    send: ({ desk }, secret, way) =>
      chat(desk, 'What is the code?', way, {
        model: 'murmur:lookup',
        files: [file('a.txt', [...filler, `The code is ${secret}.`].join('\n\n'))],
      }),
  },
  libraries: {
    ...better,
    isStored: true,
    async send({ desk }, secret, way, t) {
      const name = `of-${Date.now()}`;
      const folder = folderOf(t, name, { 'a.txt': `The code is ${secret}.` });
      const plan = way.library ? ['--plan=local'] : [];
      assert.equal((await run(['library', 'add', folder, ...plan, '--node', desk.url])).code, 0);
      return chat(desk, 'What is the code?', { ...way, library: name });
    },
  },
  batches: {
    ...better,
    isStored: true,
    lacks: 'a private library', // the lines of a batch cannot name one
    async send({ desk }, secret, way) {
      const line = (id) => requestLine(`line-${id}`, bodyOf(`Write of ${secret} ${id}.`, way));
      const client = clientOf(desk);
      return ended(client, await startBatch(client, [1, 2, 3, 4].map(line).join('\n')));
    },
  },
  'the page': {
    ...better,
    skip,
    lacks: 'a private library',
    async send({ desk }, secret, way, t) {
      const page = await open(t, desk);
      await attach(page, { 'a.txt': `The code is ${secret}.` });
      await new Promise((resolve) => setTimeout(resolve, 500)); // it would read the file ahead
      if (way.model) await page.getByRole('checkbox', { name: 'This device only' }).check();
      await put(page, 'What is the code?');
      await page.getByText(/^4[12]/).first().waitFor();
      return {};
    },
  },
};

// --- The search for a secret

/** Starts both devices, and waits until desk could use pi for all that it may. */
async function household(t, feature, way, tap) {
  const place = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0'];
  const flags = (name) => [...place, ...feature[name](t), ...(way[name] ?? [])];
  const desk = await memberNode(t, 'desk', ['up'], flags('desk'), {
    under: ['env', ...(feature.deskEnvironment ?? [])],
  });
  const [data, received] = [scratch(t), join(scratch(t), 'received')];
  await feature.preparePi?.(t, data);
  writeFileSync(received, '');
  const under = ['env', `LD_PRELOAD=${tap}`, `TLS_TAP=${received}`];
  const pi = await memberNode(t, 'pi', ['join', desk.token], flags('pi'), { data, under });
  const isSplit = feature === features.splits;
  const isKnown = ({ name, model, weights_hash: hash }) =>
    (isSplit || feature[name](t).includes('none') || (t.model === undefined ? model : hash));
  for (const node of [desk, pi]) {
    const known = async () => (await membersOf(node)).filter(isKnown);
    await eventually(async () => (await known()).length === 2, 'they know each other');
  }
  if (isSplit && way.request) await standing(desk);
  const diary = folderOf(t, 'diary', { 'day.txt': 'It rained.' });
  assert.equal((await run(['library', 'add', diary, '--plan=local', '--node', desk.url])).code, 0);
  return { desk, pi, received };
}

const filesIn = (folder) =>
  readdirSync(folder, { recursive: true })
    .map((name) => join(folder, name))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
const isOnDisk = (node, secret) =>
  filesIn(node.data).some((it) => statSync(it).size < 5e6 && readFileSync(it).includes(secret));

/** Text also travels as pictures and as a model's numbers, which are far larger than any order. */
function carries(bytes, secret, encoded = secret) {
  const hasIt =
    encoded instanceof RegExp ? encoded.test(bytes.toString('latin1')) : bytes.includes(encoded);
  return hasIt || bytes.includes(secret) || bytes.length > 20_000;
}

for (const [name, feature] of Object.entries(features)) {
  test(name, { skip: feature.skip }, async (t) => {
    const tap = buildTap(t);
    let unlimited;
    for (const [index, [how, way]] of Object.entries(ways).entries()) {
      if (how === feature.lacks) continue;
      const nodes = way.request
        ? (unlimited ??= await household(t, feature, way, tap))
        : await household(t, feature, way, tap);
      await t.test(how, async () => {
        const secret = `zebra${'klmno'[index]}quartz`;
        const before = statSync(nodes.received).size;
        const reply = await feature.send(nodes, secret, way.request ?? {}, t);
        await new Promise((resolve) => setTimeout(resolve, 500)); // for work after the answer
        const bytes = readFileSync(nodes.received).subarray(before);
        const told = JSON.stringify(reply);
        const encoded = await feature.encode?.(nodes, secret);
        assert.equal(reply.hasArrived ?? carries(bytes, secret, encoded), index === 0, told);
        if (index === 0) assert.match(told, feature.sign ?? /./);
        if (reply.error) assert.match(told, feature.refusal ?? /^$/);
        for (const node of [nodes.desk, nodes.pi]) assert.ok(!node.log.join('').includes(secret));
        assert.equal(isOnDisk(nodes.pi, secret), false);
        assert.equal(isOnDisk(nodes.desk, secret), feature.isStored ?? false);
      });
      if (!way.request) await Promise.all([nodes.desk.stop(), nodes.pi.stop()]);
    }
  });
}
