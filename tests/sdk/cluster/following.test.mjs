// A chat follows its user between devices that have the same model.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Chat, distance, engine, rounding, stateFiles, story } from '../support/chats.mjs';
import { familyModel } from '../support/families.mjs';
import { ask, eventually, gossipNode, run } from '../support/murmur.mjs';
import { get } from '../support/shelves.mjs';

const deep = (t, family) => familyModel(t, family, {}, { isDeep: true });
/** Leaves out the beginnings that all prompts share. */
const given = (node) =>
  [...node.log.join('').matchAll(/giving (\d+) of (\d+) tokens, in (\d+)/g)]
    .map((it) => it.slice(1).map(Number))
    .filter(([tokens]) => tokens > 600);
const traced = { murmur: { trace: true } };

async function household(t, model, flags) {
  const nodes = [];
  for (const [name, more] of Object.entries(flags)) {
    const verb = nodes.length > 0 ? ['join', nodes[0].token] : ['up'];
    const own = ['--model', model, '--ctx', '16384', '--engine-arg=--always-together', ...engine];
    nodes.push(await gossipNode(t, name, verb, [...own, '--guesser', 'off', ...more]));
  }
  for (const node of nodes) {
    const members = async () => (await get(node, '/murmur/peers')).members;
    const hashed = async () => (await members()).filter((it) => it.weights_hash);
    await eventually(async () => (await hashed()).length === nodes.length, 'all members');
  }
  return nodes;
}

/** Returns once `observer` has heard what `node` has done so far. */
async function heard(observer, node, isBusy = false) {
  await new Promise((resolve) => setTimeout(resolve, 2500));
  const load = async () =>
    (await get(observer, '/murmur/peers')).members.find((it) => it.name === node.name).load;
  await eventually(async () => (await load())?.running > 0 === isBusy, `${node.name}'s load`);
}

/**
 * Keeps a node writing, however soon a fast machine fills its context. Call the result to end that,
 * since a node that is stopped finishes its answers first.
 */
function occupy(t, node) {
  const endless = { model: 'local', ignore_eos: true, grammar: 'root ::= "a" root' };
  // The engine checks no guesses for such a request; with them it can take under two seconds.
  const body = ask('Hi', { ...endless, post_sampling_probs: true });
  const end = new AbortController();
  t.after(() => end.abort());
  const write = () => node.client.chat.completions.create(body, { signal: end.signal });
  const goOn = () => write().then(goOn, () => {});
  goOn();
  goOn(); // waits in the queue, so that there is no pause between two answers
  return () => end.abort();
}

test('the member that has read a chat goes on with it, wherever its user asks', async (t) => {
  const [desk, attic] = await household(t, deep(t, 'llama'), { desk: [], attic: [] });
  const chat = new Chat('', traced);
  await chat.ask(desk, story(1, 3000));
  await heard(attic, desk);
  const { again, reply } = await chat.ask(attic);
  assert.ok(again <= 0, `${again} read again`);
  assert.equal(reply.murmur.reason, 'desk can go on with this chat soonest');
  assert.deepEqual(given(desk), []);
  const fresh = await new Chat('', traced).ask(attic, story(2, 600));
  assert.doesNotMatch(fresh.reply.murmur.reason, /desk/);
});

for (const family of ['granite', 'gemma3', 'qwen35']) {
  test(`${family}: if that member is busy, another fetches what matches`, async (t) => {
    const [desk, attic] = await household(t, deep(t, family), { desk: [], attic: [] });
    const chat = new Chat('');
    await chat.ask(desk, story(1, 1200));
    const beginning = Object.assign(new Chat(''), { messages: [...chat.messages] });
    await chat.ask(desk, `The safe opens with 4711. ${story(2, 900)}`);
    const release = occupy(t, desk);
    await heard(attic, desk, true);

    // Attic is shown the first turn and another question.
    const branch = await beginning.probe(attic, story(3, 40));
    const slack = family === 'granite' ? 64 : 512;
    assert.ok(branch.read <= 100 + slack, `${branch.read} read`);
    const [[tokens, all]] = given(desk);
    assert.ok(tokens <= branch.tokens - 40 && all > branch.tokens + 800);
    const alone = { model: 'local', cache_prompt: false };
    assert.ok(distance(branch, await beginning.probe(attic, story(3, 40), alone)) < rounding);

    const expected = await chat.probe(attic, 'And then?', alone);
    const headers = { 'content-type': 'application/json' };
    await fetch(`${attic.url}/murmur/chats`, { method: 'POST', headers, body: '{"erase":true}' });
    const turn = await chat.ask(attic);
    assert.ok(turn.again <= slack, `${turn.again} read again`);
    assert.ok(distance(turn, expected) < rounding, `${turn.odds} are not ${expected.odds}`);
    const [first, second] = given(desk).map((it) => it[2]);
    assert.ok(first < second, 'the first state had none of the later tokens');
    release();
  });
}

test('only members that may see a chat get its state, and none of a private one', async (t) => {
  const [desk, attic, guest] = await household(t, deep(t, 'qwen2'), {
    desk: ['--share-with', 'attic'],
    attic: [],
    guest: [],
  });
  // Attic has the same diaries, so its prompts about them are desk's.
  const askLibrary = async (node, seed, query = '') => {
    const place = `${node.url}/murmur/library?name=diary${seed}&file=diary.txt&stamp=1${query}`;
    assert.ok((await fetch(place, { method: 'POST', body: story(seed, 900) })).ok);
    const file = { type: 'file', file: { file_id: `library-diary${seed}` } };
    const question = [file, { type: 'text', text: 'Summarise it.' }];
    await node.client.chat.completions.create(ask(question, { max_tokens: 4 }));
  };
  await askLibrary(desk, 7, '&local=true');
  await askLibrary(desk, 8);
  const wishes = [{ model: 'local' }, { murmur: { layers: 0 } }, {}];
  const chats = wishes.map(() => new Chat(''));
  for (const [i, chat] of chats.entries()) await chat.ask(desk, story(i + 1, 900), wishes[i]);
  const release = occupy(t, desk);
  await heard(attic, desk, true);

  const read = async (chat, node) => (await chat.probe(node, 'So?')).read;
  await askLibrary(attic, 7);
  assert.ok((await read(chats[0], attic)) > 900);
  assert.ok((await read(chats[1], attic)) > 900);
  assert.ok((await read(chats[2], guest)) > 900);
  assert.deepEqual(given(desk), []);
  await guest.stop();
  assert.ok((await read(chats[2], attic)) < 100);
  await askLibrary(attic, 8);
  assert.equal(given(desk).length, 2);
  release();
});

test("a member's chat is kept only if both keep chats, and leave erases it", async (t) => {
  const model = deep(t, 'qwen2');
  const start = (data) =>
    gossipNode(t, 'desk', ['up'], ['--model', model, ...engine, '--keep-chats'], data);
  let desk = await start();
  const join = (name, ...flags) =>
    gossipNode(t, name, ['join', desk.token], ['--model', 'none', ...flags]);
  const askers = [desk, await join('keeps', '--keep-chats'), await join('forgets')];
  const chats = askers.map(() => new Chat(''));
  for (const [i, node] of askers.entries()) {
    await eventually(() => chats[i].ask(node, story(i + 1, 900)).catch(() => false), 'an answer');
  }
  await desk.stop();
  const ends = () => stateFiles(desk.data).map((it) => it.split('.').at(-1));
  assert.deepEqual(ends().sort(), ['member', 'own']);
  desk = await start(desk.data);
  const reads = [];
  for (const chat of chats) reads.push((await chat.probe(desk, 'So?', { model: 'local' })).read);
  assert.deepEqual(
    reads.map((it) => it < 100),
    [true, true, false],
  );
  assert.equal((await run(['leave', '--node', desk.url])).code, 0);
  await eventually(() => desk.child.exitCode !== null, 'it has left');
  assert.ok(ends().length > 0 && ends().every((it) => it === 'own'));
});
