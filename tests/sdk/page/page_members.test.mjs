// What the page tells the node of its chats, and the user of members that get no work or are away.
// The tests play the node's part.
import assert from 'node:assert/strict';
import test from 'node:test';
import { put, reload, skip } from '../support/browser.mjs';
import { eventually } from '../support/murmur.mjs';
import { attach, choose } from '../support/page_files.mjs';
import { desk, household, member, report, show } from '../support/page_household.mjs';

const press = (page, name) => page.getByRole('button', { name, exact: true }).click();
const notes = { 'notes.txt': 'Some notes.' };

/** Asks, plays the answer, and resolves with the id of the chat as the node has got it. */
async function chatOf({ node, page }, question) {
  await put(page, question);
  const call = await node.asked();
  call.finish('Yes.', {});
  await page.locator('.turn', { hasText: question }).locator('.end').waitFor();
  return call.chat;
}

test('each chat has its own id, by which it is erased, also later', { skip }, async (t) => {
  const both = await household(t, [desk()]);
  const { node, page } = both;
  const first = await chatOf(both, 'One?');
  assert.match(first, /^[\w-]{16,64}$/);
  await reload(page);
  await page.locator('.turn').waitFor();
  assert.equal(await chatOf(both, 'Again?'), first);
  await press(page, 'New chat');
  const second = await chatOf(both, 'Two?');
  assert.notEqual(second, first);

  page.on('dialog', (dialog) => dialog.accept());
  await press(page, 'Delete: Two?');
  await eventually(() => node.deletedChats.length > 0, 'the node is told');
  let refusals = 0;
  const route = `DELETE /murmur/chats/${first}`;
  node.routes[route] = () => ((refusals += 1), [503, {}]);
  await press(page, 'Delete: One?');
  await eventually(() => refusals > 0, 'the node is busy');
  delete node.routes[route];
  await eventually(() => node.deletedChats.length > 1, 'the page tries again');
  assert.deepEqual(node.deletedChats, [second, first]);
  assert.equal(await page.locator('.notice').count(), 0);
});

test('a deletion names the devices that it has not reached', { skip }, async (t) => {
  const both = await household(t, [desk(), member('laptop'), member('pi')]);
  const { node, page } = both;
  const isTold = async (text) => {
    await page.getByRole('status').getByText(text).waitFor();
    await press(page, 'Close');
    await page.locator('.notice').waitFor({ state: 'detached' });
  };
  const away = (...devices) => {
    const text = `Not reached: ${devices.join(', ')}. It erases later.`;
    const coded = { id: 'remains_on_away', text, values: { devices } };
    return { remains: [text], remains_coded: [coded] };
  };
  node.afterDeletion = away('laptop-0381');
  await chatOf(both, 'One?');
  page.once('dialog', (dialog) => dialog.accept());
  await press(page, 'Delete: One?');
  await isTold('Not reached: laptop.');

  node.afterDeletion = away('laptop-0381', 'pi-0381');
  await attach(page, notes);
  await press(page, 'Remove notes.txt');
  await isTold('Not reached: laptop, pi.');

  const library = { id: 'library-house', name: 'house', files: 1, local: false };
  node.routes['GET /murmur/library'] = () => [200, { data: [library] }];
  node.routes['DELETE /murmur/library'] = () => [200, { murmur: away('pi-0381') }];
  await reload(page);
  await page.getByText('Libraries').click();
  page.once('dialog', (dialog) => dialog.accept());
  await press(page, 'Delete the library: house');
  await isTold('Not reached: pi.');
});

test('a chat without files can stay on this device', { skip }, async (t) => {
  const { node, page } = await household(t, [desk(), member('laptop')]);
  await page.getByRole('checkbox', { name: 'This device only' }).check();
  await put(page, 'My diary?');
  assert.equal((await node.asked()).body.model, 'local');
});

test('a question that waits for its files is not sent in another chat', { skip }, async (t) => {
  const both = await household(t, [desk()]);
  const { node, page } = both;
  await chatOf(both, 'One?');
  await page.locator('.line textarea').fill('Not yet.');
  await press(page, 'New chat');
  node.onUpload = () => new Promise(() => {});
  await choose(page, notes);
  await put(page, 'Two?');
  await page.getByText('as soon as the files are ready').waitFor();
  await press(page, 'One?');
  await page.getByText('as soon as the files are ready').waitFor({ state: 'detached' });
  assert.equal(await page.locator('.line textarea').inputValue(), 'Not yet.');
  assert.equal(await page.locator('.turn').count(), 1);
});

test('a card says whom to upgrade, and who is outside the home', { skip }, async (t) => {
  const { node, page } = await household(t, [
    desk(),
    member('old', { upgrade: 'it' }),
    member('new', { upgrade: 'this' }),
    member('cloud', { outside: true, prompts_withheld: true }),
  ]);
  const alone = await page.locator('.promise').textContent();
  report(node, [desk(), member('cloud', { outside: true, prompts_withheld: false })]);
  await eventually(
    async () => (await page.locator('.promise').textContent()) !== alone,
    'cloud may answer',
  );
  await show(page, 'devices');
  const limits = (name) =>
    page.getByRole('listitem', { name, exact: true }).locator('.limit').allTextContents();
  const outside = 'Its model runs on a server outside your home.';
  assert.deepEqual(await limits('desk'), []);
  assert.deepEqual(await limits('cloud'), [outside]);
  assert.match(`${await limits('old')}`, /older Murmur.* Upgrade old; it needs no new pairing\.$/);
  assert.match(`${await limits('new')}`, /newer Murmur.* Upgrade desk; it needs no new pairing\.$/);
  report(node, [desk(), member('cloud', { outside: true, prompts_withheld: true })]);
  await page.getByText('murmur up --allow-outside cloud-0381').waitFor();
  assert.match((await limits('cloud'))[1], /^It gets no text from desk until the owner of desk/);
  assert.match(alone, /desk/);
  assert.doesNotMatch(alone, /devices are here/);
});

test('a device that cannot answer alone says so, and reads nothing ahead', { skip }, async (t) => {
  const stands_on = ['desk-0381', 'laptop-0381'].map((it) => ({ member: it, layers: 9, bytes: 0 }));
  for (const [facts, words] of [
    [{ stands_on }, 'is split over several devices, so desk refuses such a question'],
    [{ outside: true }, 'runs on a server outside your home, so desk cannot answer alone'],
  ]) {
    const { node, page } = await household(t, [desk(facts), member('laptop')]);
    await page.clock.install();
    await attach(page, notes);
    await page.getByRole('checkbox', { name: 'This device only' }).check();
    await page.getByRole('note').getByText(words).waitFor();
    assert.equal(await page.locator('[title*="answers alone"]').count(), 0);
    await page.clock.runFor(1000);
    await attach(page, { 'more.txt': 'More notes.' });
    report(node, [desk(), member('laptop')]);
    await eventually(() => node.ahead.length > 0, 'a model that is all here reads ahead');
    assert.match(JSON.stringify(node.ahead[0].body), /more\.txt/);
  }
});
