// The kind of a question, found in any language or stated by the client, with real nodes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { ask, eventually, gossipNode, run, script } from '../support/murmur.mjs';

/** Starts four equal nodes, of which three answer 408. Resolves with the fourth, which says 398. */
async function household(t) {
  const says = (name, answer) => [
    '--script',
    script(t, `model-${name}`, [{ answer }], { aggregates: false }),
  ];
  const desk = await gossipNode(t, 'desk', ['up'], says('desk', '398'));
  for (const name of ['attic', 'cellar', 'pi']) {
    await gossipNode(t, name, ['join', desk.token], says(name, '408'));
  }
  const knowsModels = async () => {
    const { members } = await (await fetch(`${desk.url}/murmur/peers`)).json();
    return members.filter((it) => it.model).length === 4;
  };
  await eventually(knowsModels, 'the first node knows the models of the others');
  return desk;
}

function post(node, path, body) {
  return fetch(node.url + path, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  });
}

/** Resolves with the answer's text, the kind that was used, and whether there was a vote. */
async function answerTo(node, question, options = {}) {
  const request = ask(question, { murmur: { trace: true, ...options } });
  const { choices, murmur } = await (await post(node, '/v1/chat/completions', request)).json();
  const proposals = murmur.layers.flatMap((layer) => layer.proposals);
  return { text: choices[0].message.content, kind: murmur.kind, votes: proposals.length > 1 };
}

test('three members that know a sum outvote the asked one, in every language', async (t) => {
  const desk = await household(t);
  for (const question of [
    'What is 17 times 24?',
    'Was ist 17 mal 24?',
    '¿Cuánto es 17 por 24?',
    '十七乘以二十四是多少',
    '17かける24は？',
    'Laatikossa on 17 omenaa. Laatikoita on 24. Montako omenaa on yhteensä?',
  ]) {
    const answer = await answerTo(desk, question);
    assert.deepEqual(answer, { text: '408', kind: 'number', votes: true }, question);
  }
});

test('a stated kind decides whether the members vote', async (t) => {
  const desk = await household(t);
  const vague = 'Tell me about the boxes.';
  assert.equal((await answerTo(desk, vague)).votes, false);
  for (const kind of ['number', 'fact', 'choice']) {
    assert.deepEqual(await answerTo(desk, vague, { kind }), { text: '408', kind, votes: true });
  }
  const open = await answerTo(desk, 'What is 17 times 24?', { kind: 'open' });
  assert.deepEqual([open.kind, open.votes], ['open', false]);

  const { code, stdout } = await run(['ask', '--node', desk.url, '--kind', 'number', vague]);
  assert.deepEqual([code, stdout], [0, '408\n']);
  const chat = await run(['chat', '--node', desk.url, '--kind', 'number'], { input: `${vague}\n` });
  assert.match(chat.stdout, /^408\s+$/);
});

test('every API and the commands refuse an unknown kind, and name the known ones', async (t) => {
  const node = await gossipNode(t, 'desk', ['up'], ['--script', script(t, 'm', [{ answer: '1' }])]);
  const murmur = { kind: 'sum' };
  const requests = {
    '/v1/chat/completions': ask('Why?', { murmur }),
    '/v1/messages': ask('Why?', { murmur, max_tokens: 9 }),
    '/v1/responses': { model: 'murmur', input: 'Why?', murmur },
    '/api/chat': ask('Why?', { murmur }),
  };
  for (const [path, body] of Object.entries(requests)) {
    const response = await post(node, path, body);
    assert.equal(response.status, 400, path);
    assert.match(await response.text(), /murmur\.kind: must be number, fact, choice or open/);
  }
  const { code, stderr } = await run(['ask', '--node', node.url, '--kind', 'sum', 'Why?']);
  assert.equal(code, 2);
  assert.match(stderr, /--kind.*number.*fact.*choice.*open/);
});
