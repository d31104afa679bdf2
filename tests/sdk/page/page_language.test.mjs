// The Chinese page is all Chinese, also where it shows the sentences of the node.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, put, skip } from '../support/browser.mjs';
import { script, startNode } from '../support/murmur.mjs';
import {
  coded,
  desk,
  exchange,
  household,
  member,
  refusal,
  report,
  show,
  skills,
  twelve,
  vote,
} from '../support/page_household.mjs';
import { everyState, showBatches } from '../support/page_played_batches.mjs';
import { model, modelList, said, showModels } from '../support/page_played_models.mjs';
import { pageModule, web } from '../support/page_source.mjs';
import { wordings } from '../wordings.mjs';

const placesOf = (template) => [...template.matchAll(/\{(\w+)\}/g)].map((it) => it[1]).sort();

test('every code of the node has every language, with its values', { skip }, async () => {
  const { en, ...others } = (await pageModule('words/wordings.ts')).wordings;
  const leftOut = {
    in_api_words: 'words',
    peer_refused: 'failure',
    not_this_machine: 'path',
    document_not_found: 'id',
    engine_ended: 'exit',
    engine_killed: 'exit',
    file_reader_ended: 'exit',
  };
  for (const [language, { templates }] of Object.entries(others)) {
    assert.deepEqual(
      [...wordings.keys()].filter((code) => !templates[code]),
      [],
      `missing in ${language}`,
    );
    const prose = Object.values(templates).filter((it) => /\b(the|is|not|of|to)\b/.test(it));
    assert.deepEqual(prose, []);
  }
  for (const { templates } of [en, ...Object.values(others)]) {
    for (const [code, template] of Object.entries(templates)) {
      assert.ok(wordings.has(code), `the node has no code ${code}`);
      assert.deepEqual(
        placesOf(template),
        placesOf(wordings.get(code)).filter((it) => it !== leftOut[code]),
        code,
      );
    }
  }
});

test('every general code of an error has Chinese words', { skip }, async () => {
  const table = readFileSync(join(web, '../docs/api/errors.md'), 'utf8');
  const cells = [...table.matchAll(/^\| [\d, -]+ \|([^|]+)\|/gm)].map((it) => it[1]);
  const codes = cells.join('').match(/\w+/g);
  assert.ok(codes.includes('queue_full'));
  const { hant, hans } = await pageModule('words/errors.ts');
  assert.deepEqual(
    codes.filter((code) => !hant.errors[code] || !hans.errors[code]),
    [],
  );
});

test('a sentence is translated through its values, or else left as it is', { skip }, async () => {
  const { worded } = await pageModule('coded.ts');
  const all = (await pageModule('words/wordings.ts')).wordings;
  const say = (sentence, language = 'zh-Hant') =>
    worded(sentence, {
      ...all[language],
      nameOf: (node) => ({ 'pi.1': '$& {node}' })[node] ?? node,
    });
  const outcome = (node) => coded('node_outcome', { node, outcome: coded('outcome_late') });
  const failed = coded('no_usable_proposal', { outcomes: ['pi.10', 'pi.1'].map(outcome) });
  assert.equal(say(failed), '沒有可用的提案：pi.10 太晚回答；$& {node} 太晚回答');
  const busy = coded('best_choice', { node: 'pi.1', kind: coded('kind_fact') });
  assert.equal(say(busy, 'en'), '$& {node} is the best choice for facts');
  assert.equal(say(failed, 'en'), 'there is no usable proposal: pi.10 late, $& {node} late');
  for (const code of [null, 'of_a_later_release', 'constructor', 'answers_agree'])
    assert.equal(say({ id: code, values: { agree: 2 }, text: 'Its own words.' }), 'Its own words.');
});

test('a browser gets the script of its region', { skip }, async (t) => {
  const node = await startNode(t, 'desk', ['--script', script(t, 'small', [{ answer: '' }])]);
  const expected = { 'zh-TW': 'zh-Hant', 'zh-HK': 'zh-Hant', 'zh-CN': 'zh-Hans', de: 'en' };
  for (const [locale, language] of Object.entries(expected)) {
    const page = await open(t, node, { locale });
    assert.equal(await page.locator('html').getAttribute('lang'), language);
  }
});

test('the Chinese page goes by the skills in Chinese', { skip }, async (t) => {
  const inChinese = (...given) => skills(...given).map((it) => ({ ...it, script: 'chinese' }));
  const { page } = await household(t, [
    desk({ other_scripts: inChinese(0.2, 0.2, 0.2) }),
    member('pi', {
      skills: skills(0.3, 0.3, 0.3),
      other_scripts: inChinese(0.8, 0.3, 0.3, 'answers'),
    }),
  ]);
  await page.getByText('desk is the best choice here').waitFor();
  await page.getByRole('combobox').selectOption('zh-Hant');
  await page.getByText('pi 是這裡的最佳選擇，由它回答。它離線時，由另一台接手。').waitFor();
  await show(page, 'devices');
  const [first, second] = await page
    .locator('.device')
    .last()
    .locator('.ratings')
    .allTextContents();
  assert.match(first, /^用中文提問時.*%擅長數字/);
  assert.match(second, /拉丁字母提問時.*%目前還沒有發現強項/);
});

/**
 * Runs in the page. Returns all texts and labels, folded ones too, but no command and no
 * quotation.
 */
function texts() {
  const all = [...document.querySelectorAll('#app *')].filter(
    (it) => !it.closest('code, option[lang], .own-words [lang]'),
  );
  return all.flatMap((element) => [
    ...[...element.childNodes].filter((it) => it.nodeType === Node.TEXT_NODE).map((it) => it.data),
    ...['aria-label', 'title', 'placeholder', 'alt'].map(
      (name) => element.getAttribute(name) ?? '',
    ),
  ]);
}

/** Names of programs, units, commands, flags, and the names in the API of the played members. */
const neutral =
  /Murmur|Minions?|reranker|GPU|[GMk]B|QR|UDP|TCP|OCR|ocrmypdf|murmur \w+|--\w+|\w+-\d+/g;
const formats = /CSV|JSONL?|OpenAI|Excel|SIZE/g;
const members = twelve.map((it, index) => ({
  ...it,
  display_name: `第${index}台`,
  model: it.model && '模型',
}));

async function assertChinese(page) {
  const english = (await page.evaluate(texts)).filter((it) =>
    /[a-z]{2}/i.test(it.replace(neutral, '').replace(formats, '')),
  );
  assert.deepEqual(english, []);
}

/** Does something that must fail, and looks at the page with the new alert. */
async function fails(page, act) {
  const before = await page.getByRole('alert').count();
  await act();
  await page.getByRole('alert').nth(before).waitFor();
  await assertChinese(page);
}

async function walkThroughAsk(home) {
  const { node, page } = home;
  await assertChinese(page);
  const late = { node: 'attic-0381', text: '', outcome: 'late', detail_coded: coded('late_busy') };
  await exchange(home, '多少？', '408', { ...vote, proposals: [...vote.proposals, late] });
  await page.getByText(/第2台 回答.398/).waitFor();
  node.routes['POST /murmur/verdicts'] = refusal(404, 'run_not_found', coded('run_not_found'));
  await fails(page, () => page.locator('.verdict button').first().click());

  await put(page, '文件呢？');
  const call = await node.asked();
  call.progress({
    node: 'pi-0381',
    state: 'reading',
    at: [1],
    parts: 9,
    parts_read: 0,
    parts_planned: 3,
    left_ms: 9000,
  });
  await page.locator('.map').waitFor();
  await assertChinese(page);
  const note = coded('parts_not_read', { cause: coded('deadline_came_first') });
  const opening = coded('not_found_in_pages', { read: 3, pages: 9 });
  call.end(opening.text, {
    opening_coded: opening,
    readers: [{ node: 'pi-0381', parts: 3 }],
    notes: [note.text],
    notes_coded: [note],
  });
  await page
    .locator('.document')
    .getByText(/有找到/)
    .waitFor();

  const full = coded('context_exceeded', { tokens: 7790, context: 4096 });
  const error = { message: full.text, message_coded: full };
  for (const end of [(it) => it.send({ error }), (it) => (it.write('半'), it.response.end())])
    await fails(page, () =>
      put(page, '再問')
        .then(() => node.asked())
        .then(end),
    );
  for (const route of [
    refusal(400, 'context_length_exceeded', full),
    refusal(500, 'engine_failed', 'out of memory'),
    refusal(400, null, 'not like this'),
    () => [502, 'Bad Gateway'],
  ]) {
    node.routes['POST /v1/chat/completions'] = route;
    await fails(page, () => put(page, '再問'));
  }
  const scan = coded('file_refused', { file: '租約', cause: coded('file_scan') });
  node.routes['POST /murmur/documents'] = refusal(400, 'document_unreadable', scan);
  const file = { name: '租約', mimeType: '', buffer: Buffer.from('1') };
  await fails(page, () => page.locator('.composer input[type=file]').setInputFiles(file));
}

async function walkThroughDevices({ node, page }) {
  await show(page, 'devices');
  const trouble = coded('udp_blocked', { node: 'pi-0381', address: '192.0.2.7', port: 7946 });
  const join_requests = [{ name: '新的', digits: '568412' }];
  await fails(page, () =>
    report(node, members, { troubles: [trouble.text], troubles_coded: [trouble], join_requests }),
  );
  node.routes['POST /murmur/admit'] = refusal(409, 'cluster_refused', coded('digits_unknown'));
  await fails(page, () => page.locator('.joining .main').click());
  node.routes['POST /murmur/remove'] = refusal(409, 'cluster_refused', coded('removal_under_way'));
  await page.locator('.device footer button').first().click();
  await fails(page, () => page.locator('.sure .main').click());
  node.routes['POST /murmur/rename'] = refusal(400, 'name_too_long', 'the name is too long');
  await page.locator('.name button').first().click();
  await page.locator('.rename input').fill('長');
  await fails(page, () => page.locator('.rename .main').click());
  node.routes['POST /murmur/phone'] = () => [200, { url: 'https://192.0.2.7:8411/#key=1' }];
  node.routes['POST /murmur/phone/renew'] = refusal(409, 'cluster_refused', coded('no_network'));
  await page.locator('.phone button').click();
  await page.locator('.code').waitFor();
  await page.locator('.phone button').first().click();
  await fails(page, () => page.locator('.phone .sure .main').click());
}

async function walkThroughModels(home) {
  const { node, page } = home;
  const lending = { bytes: 3e9, head: 'pi-0381', model: '模型', layers: 9, held_bytes: 2e9 };
  await showModels(home, modelList({ lending, rerankers: [model('丁', 0.1)] }));
  const cause = coded('pull_given_up', { cause: coded('transfer_broke_off'), times: 3 });
  const pull = { model: '中-4', running: false, ...said('error', cause) };
  await fails(page, () => node.announce('models', modelList({ lending, pull })));
  await page.locator('.model .main').click();
  await assertChinese(page);
  node.routes['POST /murmur/models/use'] = refusal(409, 'cluster_refused', coded('model_loading'));
  await fails(page, () => page.locator('.model .main').click());
}

async function walkThroughBatches(home) {
  const { node, page } = home;
  // The user's own words and the models' names are Chinese, too.
  const own = /\b(?<=")(\w+\.(csv|txt|jsonl)|Is this[^"]+|review|(qwen|smol)[^"]+)(?=")/g;
  await showBatches(home, JSON.parse(JSON.stringify(everyState).replace(own, '文字')));
  await page.locator('.batch footer .quiet').first().click();
  await page.locator('.batch footer .quiet').last().click();
  const give = (text) =>
    page
      .locator('input[type=file]')
      .setInputFiles({ name: '表', mimeType: '', buffer: Buffer.from(text) });
  await fails(page, () => give(' '));
  await give('編號\t評論\n1\t很好');
  await page.locator('[name=form]').nth(1).check();
  await fails(page, () => page.locator('.new-batch .main').click());
  await page.locator('#batch-prompt').fill('分類');
  await page.locator('#batch-labels').fill('好、壞');
  node.routes['POST /v1/files'] = refusal(503, 'busy', 'not just now');
  await fails(page, () => page.locator('.new-batch .main').click());
}

for (const locale of ['zh-TW', 'zh-CN']) {
  test(`no view and no error has English words for ${locale}`, { skip }, async (t) => {
    const home = await household(t, members, { locale });
    await walkThroughAsk(home);
    await walkThroughDevices(home);
    await walkThroughModels(home);
    await walkThroughBatches(home);
    home.node.routes['GET /murmur/events'] = refusal(401, 'invalid_api_key', coded('key_required'));
    await home.page.reload();
    await home.page.locator('.key').waitFor();
    await assertChinese(home.page);
  });
}

test('a real node refuses in Chinese', { skip }, async (t) => {
  const rules = script(t, '模型', [{ answer: '好。' }]);
  const page = await open(t, await startNode(t, 'desk-1', ['--script', rules]), {
    locale: 'zh-TW',
  });
  await put(page, '你好嗎？');
  await page.locator('.reason').waitFor({ state: 'attached' });
  const file = { name: '空白', mimeType: '', buffer: Buffer.from(' \n') };
  await fails(page, () => page.locator('.composer input[type=file]').setInputFiles(file));
  await page.getByText('是空的').waitFor();
});
