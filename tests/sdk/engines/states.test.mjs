// A device reads a chat only once: its store of states, in memory and on the disk.
import assert from 'node:assert/strict';
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Chat, distance, engine, rounding, stateFiles, story } from '../support/chats.mjs';
import { families, familyModel, projector } from '../support/families.mjs';
import { bigModel, lender, logged, standing } from '../support/lending.mjs';
import { eventually, gossipNode, memberNode, run, scratch, startNode } from '../support/murmur.mjs';
import { becomes, post } from '../support/shelves.mjs';

const local = { model: 'local' };
const deep = (t, family, metadata = {}) => familyModel(t, family, metadata, { isDeep: true });
// These models read so quickly that a busy machine would often find no copy worth its time.
const always = [...engine, '--engine-arg=--always-together'];
const up = (t, model, flags = [], data = undefined) =>
  gossipNode(t, 'desk', ['up'], ['--model', model, ...always, ...flags], data);
const onlyNew = (turn, slack = 64) => assert.ok(turn.again <= slack, `${turn.again} read again`);
const readsAll = (turn) => assert.ok(turn.read > turn.tokens - 400, `only ${turn.read} read`);

for (const family of Object.keys(families)) {
  const slack = /^(qwen35|lfm2|gemma)/.test(family) ? 512 : 64; // these have checkpoints
  test(`${family}: interleaved chats are read once, and none sees another's secret`, async (t) => {
    const model = deep(t, family);
    // Some states fit the memory, and the others go to the disk.
    const node = await up(t, model, [
      '--prompt-cache-mb',
      family.startsWith('qwen35') ? '60' : '4',
    ]);
    const uncached = await startNode(t, 'uncached', ['--model', model, ...engine]);
    const system = story(1, 600);
    const chats = [system, system, system, ''].map((it) => new Chat(it, local));
    const secret = `The safe opens with 4711. ${story(2, 200)}`;
    const firsts = [secret, story(3, 200), secret.replace('4711', '0815'), story(4, 300)];
    const seen = [];
    for (const [step, letter] of [...`abcd${story(5, 9)}`].entries()) {
      const chat = chats[(letter.charCodeAt(0) + 3) % 4];
      const question = firsts[step] ?? story(10 + step, 70);
      const expected = await chat.probe(uncached, question, { cache_prompt: false });
      assert.equal(expected.read, expected.tokens);
      const turn = await chat.ask(node, question);
      assert.ok(distance(turn, expected) < rounding, `${turn.odds} are not ${expected.odds}`);
      if (step >= chats.length) onlyNew(turn, slack);
      seen.push(turn);
    }
    const spread = Math.max(...seen.map((it) => distance(it, seen[0])));
    assert.ok(spread > 2 * rounding, 'a wrong state would not show');
  });
}

test('a named model goes on after a pause, from files that end with the node', async (t) => {
  const data = scratch(t);
  mkdirSync(join(data, 'models'));
  copyFileSync(deep(t, 'lfm2'), join(data, 'models', 'guest.gguf'));
  let node = await up(t, deep(t, 'llama'), [], data);
  const chat = new Chat('', { model: 'guest' });
  const pause = async () => {
    await post(node, '/api/generate', { model: 'guest', keep_alive: 0 });
    await becomes(node, 'llama');
    await eventually(() => stateFiles(data).length === 1, 'its state is written');
  };
  await chat.ask(node, story(1, 900));
  assert.deepEqual(stateFiles(data), []);
  await pause();
  onlyNew(await chat.ask(node));
  await pause();
  const [file] = stateFiles(data);
  const bytes = readFileSync(file);
  assert.equal(await node.stop(), 0);
  assert.match(readdirSync(join(data, 'states')).join(), /^written-\d+$/);

  // Without the key, which ended with the node, a copy is of no use, not even as a kept one.
  mkdirSync(join(data, 'states', 'kept'));
  writeFileSync(join(data, 'states', 'kept', file.split('/').at(-1)), bytes);
  node = await up(t, deep(t, 'llama'), [], data);
  readsAll(await chat.ask(node));
  await node.stop();
  node = await up(t, deep(t, 'llama'), ['--no-keep-chats'], data);
  await chat.ask(node);
  await pause();
  node.signal('SIGKILL');
  await eventually(() => node.child.signalCode, 'it is killed');
  await up(t, deep(t, 'llama'), [], data);
  assert.deepEqual(stateFiles(data), []);
});

test('--keep-chats outlasts restarts, and a bad file costs only a reading', async (t) => {
  const model = deep(t, 'gemma3');
  let node = await up(t, model, ['--keep-chats']);
  const restart = async (meanwhile = () => {}, flags = []) => {
    assert.equal(await node.stop(), 0);
    meanwhile(stateFiles(node.data));
    node = await up(t, model, flags, node.data);
  };
  const [chat, other] = [new Chat('', local), new Chat('', local)];
  await chat.ask(node, story(1, 900));
  await other.ask(node, story(2, 900));
  await restart((files) =>
    assert.deepEqual(
      files.map((it) => statSync(it).mode & 0o77),
      [0, 0],
    ),
  );
  onlyNew(await chat.ask(node));
  onlyNew(await other.ask(node));
  const flip = (file) => {
    const bytes = readFileSync(file);
    bytes[bytes.length >> 1] ^= 1;
    writeFileSync(file, bytes);
  };
  const harms = {
    'a flipped bit': (files) => files.forEach(flip),
    'a power cut': (files) => files.forEach((it) => truncateSync(it, statSync(it).size - 9)),
    'other weights': () => flip(model),
  };
  for (const [what, harm] of Object.entries(harms)) {
    await restart(harm);
    const turn = await chat.ask(node);
    assert.equal(turn.read, turn.tokens, what);
  }
  await restart(undefined, ['--prompt-disk-mb', '0']);
  readsAll(await chat.ask(node));
  await restart(undefined, ['--no-keep-chats']);
  assert.deepEqual(stateFiles(node.data), []);
});

test('a turn adds to its file what is new, and an emptied folder costs one reading', async (t) => {
  const node = await up(t, deep(t, 'llama'), ['--prompt-cache-mb', '1']);
  const chats = [new Chat('', local), new Chat('', local)];
  const size = () => stateFiles(node.data).reduce((sum, it) => sum + statSync(it).size, 0);
  for (const [i, chat] of chats.entries()) await chat.ask(node, story(i + 1, 1500));
  for (const chat of chats) onlyNew(await chat.ask(node));
  const [files, bytes] = [stateFiles(node.data), size()];
  for (const chat of [...chats, ...chats]) onlyNew(await chat.ask(node));
  assert.deepEqual(stateFiles(node.data), files);
  assert.ok(size() > bytes && size() < 1.5 * bytes, `${bytes} bytes have become ${size()}`);

  rmSync(join(node.data, 'states'), { recursive: true });
  for (const chat of chats) await chat.ask(node);
  for (const chat of chats) onlyNew(await chat.ask(node));
});

test('murmur forget erases the slot, the memory and the disk', async (t) => {
  const node = await up(t, deep(t, 'qwen2'), ['--keep-chats', '--prompt-cache-mb', '2']);
  const chats = Array.from({ length: 4 }, () => new Chat('', local));
  for (const [i, chat] of chats.entries()) await chat.ask(node, story(i + 1, 900));
  await eventually(() => stateFiles(node.data).length > 0, 'some states are on the disk');
  assert.equal((await run(['forget'])).code, 0);
  assert.deepEqual(stateFiles(node.data), []);
  for (const chat of chats.reverse()) readsAll(await chat.ask(node));
});

test('--prompt-cache-mb 0 keeps nothing but the last chat', async (t) => {
  const node = await up(t, deep(t, 'qwen2'), ['--keep-chats', '--prompt-cache-mb', '0']);
  const [chat, other] = [new Chat('', local), new Chat('', local)];
  await chat.ask(node, story(1, 900));
  await other.ask(node, story(2, 900));
  readsAll(await chat.ask(node));
  onlyNew(await chat.ask(node));
  await node.stop();
  assert.deepEqual(stateFiles(node.data), []);
});

test('a split model goes on after it was asked for a title', async (t) => {
  const flags = ['--memory', '85M', '--ctx', '512'];
  const head = await up(t, bigModel(t), flags);
  await lender(t, 'attic', head, '130M');
  assert.ok((await standing(head)).attic > 0);
  const chat = new Chat('', { model: 'big', temperature: 0 }); // it has two tokens for a letter
  await chat.ask(head, story(1, 300));
  await new Chat('', { model: 'big' }).ask(head, 'Write a title.');
  const turn = await chat.probe(head, 'And then?');
  assert.ok(turn.read < 64, `${turn.read} read`);
  const expected = await chat.probe(head, 'And then?', { cache_prompt: false });
  assert.ok(distance(turn, expected) < rounding, `${turn.odds} are not ${expected.odds}`);
});

for (const family of ['granite', 'qwen35']) {
  test(`${family}: a chat that has outgrown the context is shortened and read ahead`, async (t) => {
    const model = deep(t, family);
    const node = await up(t, model, ['--ctx', '2048']);
    const plain = await up(t, model, ['--ctx', '2048', '--prompt-cache-mb', '0']);
    const chat = new Chat('Be brief.', { truncation: 'auto' });
    const aheads = () => node.log.join('').match(/has read \d+ tokens ahead/g)?.length ?? 0;
    let cuts = 0;
    for (let dropped = 0, i = 1; cuts < 2; ++i) {
      // Digits have as many tokens as the node estimates.
      const question = story(i, 170).replace(/[a-z ]/g, (it) => it.charCodeAt(0) % 10);
      const expected = await chat.probe(plain, question);
      const drops = expected.reply.murmur_truncated?.messages ?? 0;
      if (drops > dropped) {
        await eventually(() => aheads() > cuts, 'it has read ahead');
        await new Promise((resolve) => setTimeout(resolve, 2500));
        ++cuts;
      }
      dropped = drops;
      const turn = await chat.ask(node, question);
      assert.equal(turn.tokens, expected.tokens, 'it forgets no more');
      assert.ok(distance(turn, expected) < rounding);
      assert.ok(i === 1 || turn.read <= 170 + 128, `turn ${i} read ${turn.read}`);
    }
  });
}

test("after midnight a chat is read ahead with today's date", async (t) => {
  const template =
    "{{ 'Today is ' + strftime_now('%B %d, %Y') }}{% for it in messages %}" +
    '<{{ it.role }}>{{ it.content }}</end>{% endfor %}' +
    '{% if add_generation_prompt %}<assistant>{% endif %}';
  const model = deep(t, 'llama', { 'tokenizer.chat_template': template });
  const midnight = Math.ceil(Date.now() / 1000) + 12;
  const zone = `TZ=ZZZ${new Date(midnight * 1000).toISOString().slice(11, 19)}`;
  const flags = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0', ...engine];
  const node = await memberNode(t, 'desk', ['up'], ['--model', model, ...flags], {
    under: ['env', zone],
  });
  const chat = new Chat('');
  await chat.ask(node, story(1, 900));
  await new Chat('').ask(node, story(2, 300));
  const prompt = async () => (await post(node, '/apply-template', chat)).prompt;
  const yesterday = await prompt();
  if (Date.now() > 1000 * midnight) return t.skip('the machine was too busy');
  await logged(node, /(has read \d+ tokens ahead[^]*){2}/);
  assert.notEqual(await prompt(), yesterday);
  const turn = await chat.ask(node);
  onlyNew(turn);
  chat.messages.length -= 2;
  assert.ok(
    distance(turn, await chat.probe(node, 'And then?', { cache_prompt: false })) < rounding,
  );
});

test('chats that share two slots at once get their own states', async (t) => {
  const model = deep(t, 'lfm2');
  const node = await up(t, model, ['--slots', '2', '--prompt-cache-mb', '2']);
  const system = story(1, 600);
  const chats = Array.from({ length: 5 }, () => new Chat(system, local));
  const turns = [];
  const talk = async (chat, i) => {
    for (let round = 0; round < 3; ++round) {
      const before = Object.assign(new Chat('', local), { messages: [...chat.messages] });
      const question = story(10 * i + round + 2, 200);
      turns.push({ before, question, ...(await chat.ask(node, question)) });
    }
  };
  await Promise.all(chats.map(talk));
  for (const chat of chats) onlyNew(await chat.ask(node)); // no chat's state was lost
  for (const turn of turns) {
    const expected = await turn.before.probe(node, turn.question, { cache_prompt: false });
    assert.ok(distance(turn, expected) < rounding, `${turn.odds} are not ${expected.odds}`);
  }
  // A turn misses its state if another request takes that slot in the very same step.
  const missed = turns.filter((it) => it.before.messages.length > 1 && it.again > 64);
  assert.ok(missed.length <= 3, `${missed.length} of 10 were read again`);
});

test('a kept state serves the very same prompt, but not another picture', async (t) => {
  const model = deep(t, 'gemma3');
  writeFileSync(model.replace('gemma3.gguf', 'mmproj-gemma3.gguf'), projector());
  const about = (name) => {
    const bytes = readFileSync(new URL(`../../data/pictures/${name}`, import.meta.url));
    const url = `data:image/png;base64,${bytes.toString('base64')}`;
    return [
      { type: 'image_url', image_url: { url } },
      { type: 'text', text: story(1, 900) },
    ];
  };
  let node = await up(t, model, ['--keep-chats']);
  const chat = new Chat('', local);
  const first = await chat.probe(node, about('black-dot.png'));
  await node.stop();
  node = await up(t, model, [], node.data);
  readsAll(await chat.probe(node, about('white-dot.png')));
  const again = await chat.probe(node, about('black-dot.png'));
  assert.ok(again.read < 64, `${again.read} read`);
  assert.ok(distance(first, again) < rounding);
});

test("with llama.cpp's own cache, nothing is written ahead", async (t) => {
  const node = await up(t, deep(t, 'qwen2'), ['--ctx', '1024', '--engine-arg=--kv-unified']);
  const chat = new Chat('', { truncation: 'auto' });
  for (let i = 1; i <= 5; ++i) await chat.ask(node, story(i, 200));
  await logged(node, /(stop processing[^]*){5}/);
  assert.equal(node.log.join('').match(/processing task/g).length, 5);
});
