// An error says what has happened in the user's language. Its technical parts are folded away.
import assert from 'node:assert/strict';
import test from 'node:test';
import { open, put, skip } from '../support/browser.mjs';
import { script, startNode } from '../support/murmur.mjs';
import { coded, desk, household, refusal } from '../support/page_household.mjs';

const about = (subject, text) => coded('about', { subject, text });
const unreachable = about('https://10.0.0.7:8412', about(coded('cannot_connect'), 'No route'));
const failed = coded('node_outcome', { node: '甲', outcome: coded('outcome_peer_failed') });
const full = coded('context_exceeded', { tokens: 9, context: 8 });

/** Each has the node's sentence, what the English and the Chinese page show, and a folded part. */
const cases = [
  [
    coded('could_not_finish', { node: '甲', cause: unreachable }),
    /^甲 could not finish the answer: cannot connect: No route\b/,
    /^甲 .*无法连接/,
    '10.0.0.7',
  ],
  [
    coded('no_usable_proposal', {
      outcomes: [coded('with_detail', { text: failed, detail: 'reset by 10.0.0.7' })],
    }),
    /^there is no usable proposal: 甲 failed\b/,
    /^没有可用的提案：甲/,
    'reset by',
  ],
  [
    coded('engine_down', { cause: 'POST /v1/completions was refused' }),
    /^The model has failed/,
    /^模型运行失败/,
    '/v1/completions',
  ],
  ['max_tokens is too high', /^The model has failed/, /^模型运行失败/, 'max_tokens'],
  [coded('peer_refused', { failure: 'too_long', cause: full }), /^the conv.* holds 8$/, /8 个$/],
  [coded('document_not_found', { id: 'doc-abc' }), /attach it again$/, /请重新附加$/],
  [coded('engine_killed', { exit: 'signal 9' }), /signal 9, perhaps/, /内存不足/],
  [coded('engine_down', { cause: 'out of memory' }), /running: out of memory$/, /^模型运行失败/],
];

for (const locale of ['en-GB', 'zh-CN']) {
  test(`no error shows an address or a name of the API for ${locale}`, { skip }, async (t) => {
    const { node, page } = await household(t, [desk()], { locale });
    for (const [index, [sentence, english, chinese, folded]] of cases.entries()) {
      node.routes['POST /v1/chat/completions'] = refusal(500, 'engine_failed', sentence);
      await put(page, '？');
      const failure = page.locator('.end .failure').nth(index);
      const shown = await failure.innerText();
      assert.match(shown, locale === 'en-GB' ? english : chinese);
      assert.doesNotMatch(shown, locale === 'en-GB' ? /10\.0|\/v1|_|--/ : /10\.0|[a-z]/);
      if (!folded) continue;
      await failure.locator('summary').press('Enter');
      assert.ok((await failure.innerText()).includes(folded));
    }
  });
}

test("an error keeps a hub's name and a file's", { skip }, async (t) => {
  const { node, page } = await household(t, [desk()], { locale: 'zh-CN' });
  const kept = {
    'https://hub.example': about('https://hub.example', coded('host_not_found')),
    'my_notes.txt': coded('file_refused', { file: 'my_notes.txt', cause: coded('file_scan') }),
  };
  for (const [index, [name, sentence]] of Object.entries(kept).entries()) {
    node.routes['POST /v1/chat/completions'] = refusal(500, 'engine_failed', sentence);
    await put(page, '？');
    assert.ok((await page.locator('.end .failure').nth(index).innerText()).startsWith(name));
  }
  assert.equal(await page.locator('.own-words').count(), 0);
});

test('a real node whose engine is gone says so in Chinese', { skip }, async (t) => {
  const back = await startNode(t, 'back', ['--script', script(t, '模型', [{ answer: '好。' }])]);
  const front = await startNode(t, 'front', ['--engine', back.url, '--engine-model', 'local']);
  const page = await open(t, front, { locale: 'zh-TW' });
  await back.stop();
  await put(page, '你好嗎？');
  assert.doesNotMatch(await page.locator('.end .failure').innerText(), /[a-z]{3}|127\./);
});
