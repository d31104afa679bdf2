// The page says what is true: in its greeting, and under an answer. A puppet node plays the
// cluster.
import assert from 'node:assert/strict';
import test from 'node:test';
import { put, reload, skip } from '../support/browser.mjs';
import { eventually } from '../support/murmur.mjs';
import {
  coded,
  desk,
  exchange,
  four,
  household,
  member,
  phone,
  refusal,
  report,
  skills,
  vote,
} from '../support/page_household.mjs';

test('the greeting promises what these devices do', { skip }, async (t) => {
  const { node, page } = await household(t, [desk()]);
  const other = (name, role, more) =>
    member(name, { skills: skills(0.7, 0.7, 0.7, role), ...more });
  const unrated = desk({ skills: [] });
  const toy = { parameters: 1e6 };
  const cases = [
    [[desk({ model: '' })], 'No device has a model ready yet.'],
    [
      [desk(), other('pi', '', { state: 'dead' })],
      'desk answers. Other devices can join it.',
      'rivers',
    ],
    [[desk({ model: '', skills: [] }), other('pi', 'answers')], 'pi answers. Other', 'rivers'],
    [[desk(), other('pi', '', { exam: 'open' })], 'A short exam is still finding out', 'rivers'],
    [
      [desk(), other('pi', '')],
      'desk is the best choice here, and answers. The other device steps in when it is away.',
      'rivers',
    ],
    [[desk(), other('pi', 'answers')], 'Two cannot outvote each other.', 'rivers'],
    [[desk(), other('pi', ''), other('nas', '')], 'answers. The other 2 step in', 'rivers'],
    [
      [desk(), other('pi', 'votes'), other('nas', 'votes')],
      'vote on short answers (facts, multiple choice, and numbers)',
      'Australia',
    ],
    [
      [unrated, member('pi'), member('nas')],
      '3 devices are here. Your question goes to the one',
      'rivers',
    ],
    [
      [desk(toy), other('pi', '', toy), other('nas', '', { state: 'left' })],
      'These are tiny models',
      '437 plus 86',
    ],
  ];
  for (const [members, promise, suggestion] of cases) {
    const gone = ['pi-0381', 'nas-0381'].filter((name) => !members.some((it) => it.name === name));
    report(node, members, { gone });
    await page.getByText(promise).waitFor();
    const [first] = await page.locator('.welcome button').allTextContents();
    assert.ok(suggestion ? first.includes(suggestion) : !first, `${promise}: ${first}`);
  }
  assert.deepEqual(page.complaints, []);
});

test('the greeting promises nothing that the dial overrules', { skip }, async (t) => {
  const { page } = await household(t, [desk(), member('pi')]);
  await page.getByRole('radio', { name: 'Best' }).check();
  await page.getByText('with the settings that you chose').waitFor();
  await page.getByRole('radio', { name: 'Balanced' }).check();
  await page.getByText('desk is the best choice here').waitFor();
});

test('an answer about documents takes no verdict', { skip }, async (t) => {
  const home = await household(t, [desk()]);
  const opening_coded = coded('not_found_in_text');
  const lists = { readers: [{ node: 'desk-0381', parts: 1 }], citations: [], notes: [] };
  const reading = { way: 'lookup', found: false, parts: 1, parts_read: 1, opening_coded, ...lists };
  await exchange(home, 'Who signed it?', opening_coded.text, { reading });
  await home.page.getByText('Not found in the whole text.').waitFor();
  assert.equal(await home.page.locator('.verdict').count(), 0);
});

test('disagreement and an absent device are seen without unfolding', { skip }, async (t) => {
  const home = await household(t, four);
  const { page } = home;
  await exchange(home, 'What is 17 × 24?', '17 × 24 = 408', vote);
  for (let loads = 0; loads < 2; ++loads) {
    await page.getByText('1 of 3 devices disagreed: pi said “398”.').waitFor();
    await page.getByText('attic knows more, but was away, so desk answered.').waitFor();
    await page.getByText('By vote: desk wrote this, laptop agrees').waitFor();
    assert.doesNotMatch(await page.locator('#app').textContent(), /0381/);
    await reload(page);
  }
  await page.locator('.end').waitFor();
  const labels = await page.locator('.proposal h4 small').allTextContents();
  assert.deepEqual(labels, ['same answer', 'same answer', 'different answer']);
  const unknown = { id: 'of_a_later_release', values: {}, text: 'The moon was <full>.' };
  const proposals = [{ node: 'laptop-0381', text: 'Sand.' }];
  const reason_coded = coded('best_choice', { node: 'laptop-0381', kind: coded('kind_open') });
  await exchange(home, 'Why?', 'Sand.', { proposals, reason_coded, remarks: [unknown] });
  await page.getByText(unknown.text).waitFor();
  await page.getByText(/^laptop wrote this, [\d.]+ s$/).click();
  await page.getByText('laptop is the best choice for open questions').waitFor();
  assert.deepEqual(page.complaints, []);
});

test('a verdict is sent, changed, taken back and kept', { skip }, async (t) => {
  const home = await household(t, four);
  const { node, page } = home;
  const sent = [];
  node.routes['POST /murmur/verdicts'] = (body) => (sent.push(body), [200, body]);
  await exchange(home, 'What is 17 × 24?', '408', { run: 'a1' });
  const button = (name, pressed) =>
    page.getByRole('button', { name, pressed, exact: true }).first();
  await button('Right', false).click();
  await page.getByText('This helps to decide which device answers').waitFor();
  await button('Right', true).click();
  await page.getByText('Your verdict was taken back.').waitFor();

  // An answer that grows meanwhile must not undo it.
  await put(page, 'And now?');
  const call = await node.asked();
  await button('Wrong', false).click();
  await button('Wrong', true).waitFor();
  call.finish('Nothing.', { run: undefined });
  await page.locator('.end').nth(1).waitFor();
  assert.deepEqual(
    sent,
    [true, null, false].map((right) => ({ run: 'a1', right })),
  );
  await reload(page);
  await button('Wrong', true).waitFor();
  assert.equal(await page.locator('.verdict').count(), 1, 'an answer without a run takes none');

  node.routes['POST /murmur/verdicts'] = refusal(404, 'run_not_found', 'no such run');
  await button('Right', false).click();
  await page.getByRole('alert').getByText('The node has forgotten this answer').waitFor();
  await button('Wrong', true).waitFor();
});

test('a system prompt goes with each question, and stays with its chat', { skip }, async (t) => {
  const home = await household(t, [desk()]);
  const { page } = home;
  const systemOf = async (question) => {
    const { messages } = await exchange(home, question, 'Yes.');
    assert.ok(messages.slice(1).every((it) => it.role !== 'system'));
    return messages[0].role === 'system' ? messages[0].content : undefined;
  };
  const chat = (name) => page.getByRole('button', { name, exact: true }).click();
  assert.equal(await systemOf('Plain'), undefined);
  await chat('New chat');
  await page.getByText('More settings').click();
  await page.getByRole('textbox', { name: 'System prompt' }).fill('Rhyme.');
  assert.equal(await systemOf('Rhymed'), 'Rhyme.');
  await reload(page);
  await page.getByRole('button', { name: 'System prompt Rhyme.' }).waitFor();
  assert.equal(await systemOf('Again'), 'Rhyme.');
  await chat('Plain');
  assert.equal(await systemOf('Still plain'), undefined);

  await chat('New chat');
  await page.getByRole('button', { name: 'System prompt Rhyme.' }).click();
  await page.keyboard.type('!');
  assert.match(await systemOf('Loud'), /^(!Rhyme\.|Rhyme\.!)$/);
  await chat('Remove the system prompt'); // the question is declined
  assert.match(await systemOf('Still loud'), /Rhyme/);
  page.once('dialog', (it) => it.accept());
  await chat('Remove the system prompt');
  assert.equal(await systemOf('Quiet'), undefined);
  await chat('Rhymed');
  assert.equal(await systemOf('Once more'), 'Rhyme.');
  assert.deepEqual(page.complaints, []);
});

test('a system prompt is stored while typed, and removed for one chat', { skip }, async (t) => {
  const home = await household(t, [desk()]);
  const { page } = home;
  const press = (name) => page.getByRole('button', { name, exact: true }).click();
  const write = async (text) => {
    const field = page.getByRole('textbox', { name: 'System prompt' });
    if (!(await field.isVisible())) await page.getByText('More settings').click();
    await field.fill(text);
  };
  await exchange(home, 'Old', 'Yes.');
  // Other tabs are told when a chat has been stored. The field keeps the focus meanwhile.
  await reload(page);
  await page.evaluate(() => {
    globalThis.news = new BroadcastChannel('murmur.chats');
    globalThis.news.onmessage = () => (globalThis.isStored = true);
  });
  await write('Rhyme.');
  await eventually(() => page.evaluate(() => globalThis.isStored), 'the chat is stored');
  await reload(page);
  await press('New chat');
  await write('Be brief.');
  await press('Old');
  await page.getByRole('button', { name: 'System prompt Rhyme.' }).waitFor();
  page.on('dialog', (it) => it.accept());
  await press('Remove the system prompt');
  await press('New chat');
  await page.getByRole('button', { name: 'System prompt Be brief.' }).waitFor();
  await press('Remove the system prompt');
  await press('New chat');
  assert.equal(await page.locator('.system-chip').count(), 0);
});

test('a stated kind is sent, and stays in view', { skip }, async (t) => {
  const home = await household(t, [desk()]);
  const { page } = home;
  assert.equal((await exchange(home, 'One?', '1')).murmur.kind, undefined);
  await page.getByText('More settings').click();
  await page.getByRole('combobox', { name: 'Kind of question' }).selectOption('A number');
  await page.locator('.dial summary').click();
  await page.locator('.dial summary').getByText('A number').waitFor();
  assert.equal((await exchange(home, 'Two?', '2')).murmur.kind, 'number');
});

test('a long question is folded, and a short one is not', { skip }, async (t) => {
  const home = await household(t, [desk()], phone);
  const { page } = home;
  await exchange(home, 'Short?', 'Yes.');
  await exchange(home, 'A line of a pasted text.\n'.repeat(100), 'Yes.');
  const height = async () => (await page.locator('.bubble').last().boundingBox()).height;
  const unfold = page.getByRole('button', { name: 'Show the whole question' });
  await unfold.waitFor();
  assert.ok((await height()) < 320);
  await unfold.click();
  await eventually(async () => (await height()) > 2000, 'all lines are shown');
  await page.getByRole('button', { name: 'Fold the question' }).click();
  await unfold.waitFor();
});
