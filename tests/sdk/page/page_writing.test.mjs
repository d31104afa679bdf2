// An answer is shown as the model wrote it. A puppet node plays the model.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { skip } from '../support/browser.mjs';
import { desk, exchange, household, phone } from '../support/page_household.mjs';
import { injectModule, web } from '../support/page_source.mjs';

const r = String.raw;
const fence = '```';
const spaced = (text) => text.replace(/\s+/g, ' ').trim();

/** Runs in the browser. Returns what a reader sees, with the numbers and signs of lists. */
function read(node) {
  if (node.nodeType === node.TEXT_NODE) return node.data.normalize('NFKC');
  const { display, listStyleType } = getComputedStyle(node);
  const text = [...node.childNodes].map(read).join('');
  if (node.localName === 'math') return `⟦${text.replace(/[\s\u2061]/g, '')}⟧`;
  if (node.matches('ol > li')) return `\n${node.value}. ${text}\n`;
  if (node.matches('li')) return `\n${/^"(.*)"$/.exec(listStyleType)?.[1] ?? '• '}${text}\n`;
  return node.matches('br') || /^(block|table)/.test(display) ? `\n${text}\n` : text;
}

/** Opens a page. Its `show()` puts answers into it, and returns what is seen of each. */
async function stage(t) {
  const { page } = await household(t, [desk()]);
  await injectModule(page, 'markdown.ts', 'markdown');
  await page.evaluate(`globalThis.read = ${read}; undefined`);
  const show = (texts, allowed = { links: true, formulas: true }) =>
    page.evaluate(
      (given) =>
        given.texts.map((text) => {
          const place = document.body.appendChild(document.createElement('div'));
          place.className = 'document';
          place.append(globalThis.markdown.rendered(text, given.allowed));
          const all = [...place.querySelectorAll('*')];
          const seen = {
            text: globalThis.read(place),
            tags: all.map((it) => it.localName),
            attributes: all.flatMap((it) => it.getAttributeNames()),
            links: all.flatMap((it) => it.getAttribute('href') ?? []),
          };
          place.remove();
          return seen;
        }),
      { texts, allowed },
    );
  return { page, show };
}

/** Markdown would change each of these, alone or beside another one. */
const plainPieces = [
  ...[
    '2*3*4 = 24',
    '2 * 3 * 4',
    'a*b*c',
    '(a+b)*(c+d)*-1',
    '2**10 + 3**2',
    'x**2*y**3',
    '長*寬*高',
  ],
  ...['5%*$20*3', '*.txt,*.md', 'src/**/a/**/b', 'x^*y^*', '__init__', 'a_1 + b_2', '3~4 or 5~6'],
  ...['$a=$b', '$5 or $6', '$5-$10', '$HOME/$USER', '$(pwd)/$(date)', '5$+3$=8$', '$5 (in US$)'],
  ...['Use the <div> tag, and <b> for bold', 'List<String>', 'vector<std::string>', 'a<b and c>d'],
  ...['<!-- a note -->', 'write &lt; or &#60; for <', 'a[i](x)', '![a cat](cat.png)'],
  ...[r`\\nas\home`, r`C:\dir\.git\*.txt`, r`\d+\.\d+`, r`\(\frac{1}\)`],
  '<img src="/health" onerror="document.title = 1">',
  '<script>document.title = 1</script>',
  '<link rel="stylesheet" href="/health"> <p style="display: none">here</p>',
  '[here](javascript:alert(1))',
  r`\(\href{/health}{a} \includegraphics{/health}\)`,
];
/** Markup within a line, and what is seen of it. */
const markedPieces = [
  ...['**bold**', '*bold*', '_bold_', '***bold***', '~~bold~~', '`bold`'].map((it) => [it, 'bold']),
  ['**H**yper', 'Hyper'],
  ['**2*3 = 6**', '2*3 = 6'],
  ['*so 2*3 is 6*', 'so 2*3 is 6'],
  ['共**5**個，**「重點」。**下一句', '共5個，「重點」。下一句'],
  [r`\$5 \* 2`, '$5 * 2'],
  ['`<b>$a$ &lt;`', '<b>$a$ &lt;'],
  ['H<sub>2</sub>O', 'H2O'],
  ['[a page](https://example.org/a)', 'a page (example.org)'],
  ['$x_1 + y_2$', '⟦x1+y2⟧'],
  [r`$\$5 + 1$`, '⟦$5+1⟧'],
  [r`\(20% \times 50 = 10\)`, '⟦20%×50=10⟧'],
  [r`\[$5 + 1\]`, '⟦$5+1⟧'],
  [r`\[a < b\]`, '⟦a<b⟧'],
];
/** Blocks, and what is seen of them. Each `@` stands for a line of pieces. */
const blocks = [
  ...[
    '@',
    '@\n@',
    '408.',
    '7.',
    '1969. @',
    '>= 5',
    '> 5',
    '-',
    '@\n===',
    '[note]: this',
    'make \\\n@',
  ],
  ...['3. @\n4. @', '1. @\n1. @\n9. @', '0. @', '12\n+ 34\n- 6\n* 2'],
  ['## @', '@'],
  ['> @', '@'],
  ['- @\n  - @\n- @', '• @ • @ • @'],
  ['- [x] @\n- [ ] @', '• [x] @ • [ ] @'],
  [
    `1. @\n${fence}sh\na *b*\n${fence}\n2. @\n${fence}\nc\n${fence}\n3. @`,
    '1. @ a *b* 2. @ c 3. @',
  ],
  [`${fence}x = 5\ny = 6\n${fence}`, 'x = 5 y = 6'],
  ['| a | b |\n|--|--:|\n| @ | c<br>d |', 'a b @ c d'],
  '| a |\n|--|\n| |x| = 5 |',
  ['@\n\\[\nx\n- 1\n=\n2\n\\]\n@', '@ ⟦x−1=2⟧ @'],
  ['$$\na\n$$\n$$\nb\n$$', '⟦a⟧ ⟦b⟧'],
  ['\\[a\\] or \\[b\\]', '⟦a⟧ or ⟦b⟧'],
];
const pair = (it) => (Array.isArray(it) ? it : [it, it]);

/** Returns an answer, and what must be seen of it. */
function randomAnswer(seed) {
  let draws = 0;
  const below = (count) =>
    createHash('sha256').update(`${seed} ${++draws}`).digest().readUInt32LE() % count;
  const some = (all, most) =>
    Array.from({ length: 1 + below(most) }, () => pair(all[below(all.length)]));
  const joined = (pairs, gap) => [0, 1].map((side) => pairs.map((it) => it[side]).join(gap));
  const line = () => joined([pair('So'), ...some([...plainPieces, ...markedPieces], 4)], ' then ');
  const filled = (block) => {
    const lines = Array.from(block[0].matchAll(/@/g), line);
    return block.map((text, side) => {
      let at = 0;
      return text.replace(/@/g, () => lines[at++][side]);
    });
  };
  return joined(some(blocks, 5).map(filled), '\n\nNext\n\n');
}

test('each piece of a random answer is shown, and nothing runs or loads', { skip }, async (t) => {
  const { page, show } = await stage(t);
  const requests = [];
  page.on('request', (it) => it.resourceType() === 'fetch' || requests.push(it.url()));
  const alone = [...plainPieces, ...markedPieces, ...blocks, '> '.repeat(9000) + 'a'].map(pair);
  const answers = [...alone, ...Array.from({ length: 400 }, (_, seed) => randomAnswer(seed))];
  for (const [at, seen] of (await show(answers.map(([written]) => written))).entries()) {
    const [written, expected] = answers[at];
    const wanted = spaced(expected.normalize('NFKC'));
    assert.equal(spaced(seen.text), wanted, `seed ${at - alone.length}:\n${written}\n${seen.text}`);
    assert.doesNotMatch(`${seen.tags}`, /\b(img|script|link|b|div)\b/);
    assert.doesNotMatch(`${seen.attributes}`, /\b(on|src)/);
    assert.ok(seen.links.every((it) => it === 'https://example.org/a'));
  }
  assert.deepEqual([await page.title(), requests, page.complaints], ['Murmur', [], []]);
});

test('markup is still markup, and a document allows less of it', { skip }, async (t) => {
  const { show } = await stage(t);
  const text = r`**a** *b* ~~c~~ x<sup>2</sup> [d](https://example.org/) \(e*f*g\)`;
  const [usual] = await show([text]);
  assert.match(`${usual.tags}`, /^p,strong,em,del,sup,a,math/);
  const [inert] = await show([text], { links: false, formulas: false });
  assert.equal(`${inert.tags}`, 'p,strong,em,del');
  assert.equal(spaced(inert.text), `a b c ${text.slice(text.indexOf('x<'))}`);
});

/** Returns the texts of all answers in a record. */
const answersIn = (record) =>
  Object.entries(record ?? {}).flatMap(([key, value]) => {
    if (typeof value === 'object') return answersIn(value);
    return typeof value === 'string' && /^(text|answer)$/.test(key) ? [value] : [];
  });

test('no recorded answer loses a digit or an operator', { skip }, async (t) => {
  const { show } = await stage(t);
  const files = [
    'gains/arc_easy',
    'plans/open',
    'together/answers',
    'together/facts',
    'together/sums',
    'writing/answers',
  ];
  const texts = files
    .flatMap((it) =>
      readFileSync(join(web, `../docs/research/${it}.jsonl`), 'utf8')
        .trim()
        .split('\n'),
    )
    .flatMap((line) => answersIn(JSON.parse(line)));
  assert.ok(texts.length > 1000);
  const signsIn = (text) =>
    text
      .normalize('NFKC')
      .replaceAll('−', '-')
      .replaceAll('∗', '*')
      .match(/[\d+=×÷/<%]|(?<=[\d)] ?)[-*>](?= ?[\d(])|\$(?=\d+ [a-z]{2})/g) ?? [];
  for (const [at, seen] of (await show(texts)).entries()) {
    const shown = signsIn(seen.text);
    let next = 0;
    const isWhole = signsIn(texts[at]).every((sign) => (next = shown.indexOf(sign, next) + 1));
    assert.ok(isWhole, `${texts[at]}\n\nis shown as\n\n${seen.text}`);
  }
});

const formulas = r`$\binom{5}{2}$, $0.\overline{3}$, $\cancel{4}$, $\boxed{7}$,
$f'(x)$, $\color{white} 8$

$$a = 1$$ $$b = ${'1234 + '.repeat(12)}2$$

99. So $${'x + '.repeat(40)}1$
100000. It is far.`;

test('formulas and numbers look right on a phone, also when imported', { skip }, async (t) => {
  const home = await household(t, [desk()], phone);
  const { page } = home;
  const style = (selector, name) =>
    page
      .locator(`.document ${selector}`)
      .last()
      .evaluate((it, key) => getComputedStyle(it)[key], name);
  const assertFormulas = async () => {
    assert.match(await page.locator('mfrac').getAttribute('linethickness'), /^0/);
    assert.notEqual(await style('.tml-overline', 'borderTopWidth'), '0px');
    assert.match(await style('.tml-cancel', 'clipPath'), /polygon/);
    assert.notEqual(await style('mrow:has(> mn:text-is("7"))', 'borderTopWidth'), '0px');
    assert.equal(await style('mn:text-is("8")', 'color'), await style('p', 'color'));
    const displayed = page.locator('math[display=block]');
    const [first, second] = await Promise.all([0, 1].map((at) => displayed.nth(at).boundingBox()));
    assert.ok(first.y + first.height <= second.y);
    const fit = (all) => all.every((it) => it.scrollWidth <= it.clientWidth + 2);
    assert.ok(await page.locator('.turns, math:has(mo:text-is("+"))').evaluateAll(fit));
  };
  await exchange(home, 'Show me.', formulas);
  await assertFormulas();
  assert.ok((await page.locator('.document li').last().boundingBox()).x > 70, 'its number fits');
  assert.deepEqual(page.complaints, []);

  const turns = [{ question: 'Imported', answer: `${formulas}\n\n[here](https://example.org/)` }];
  const buffer = Buffer.from(
    JSON.stringify({ format: 'murmur-chats', version: 1, chats: [{ turns }] }),
  );
  await page.setViewportSize({ width: 1000, height: 700 });
  await page.getByText('Move or keep chats').click();
  await page.locator('.chat-tools [type=file]').setInputFiles({ name: 'a', mimeType: '', buffer });
  await page.getByRole('button', { name: 'Imported', exact: true }).click();
  await page.getByText('[here](https://example.org/)').waitFor();
  await assertFormulas();
});
