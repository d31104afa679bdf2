// Tables from their bytes to a result. The model is a script that writes the right query.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { open, skip } from '../support/browser.mjs';
import { askAbout } from '../support/document_nodes.mjs';
import { entries, ledgerFile, sumOf } from '../support/ledger.mjs';
import { run, scratch, script, startNode } from '../support/murmur.mjs';
import { onTerminal } from '../support/terminal.mjs';
import { xlsxOf, zipOf } from '../support/workbook.mjs';

const sum = 'SELECT SUM(Amount) FROM t';
const questions = {
  all: ['What do the amounts add up to?', sum],
  food: ['What is the sum of amount for Food?', `${sum} WHERE Category = 'Food'`],
  february: ['What is the sum of amount in February?', `${sum} WHERE MONTH(Date) = 2`],
  mean: ['What is the average amount?', 'SELECT AVG(Amount) FROM t'],
  count: ['How many rows are there?', 'SELECT COUNT(*) FROM t'],
  latest: ['What is the latest amount?', 'SELECT Amount FROM t ORDER BY Date DESC LIMIT 1'],
  expense: ['What is the highest Expense?', "SELECT MAX(Amount) FROM t WHERE Type = 'Expense'"],
  noon: ['What is the sum at noon?', 'SELECT SUM("12:00") FROM t'],
};

async function calculator(t) {
  const rules = Object.values(questions).map(([when, query]) => ({ when, answer: `${query};` }));
  const node = await startNode(t, 'desk', ['--script', script(t, 'm', rules)]);
  return async (bytes, kind = 'all') => {
    const file = { [typeof bytes === 'string' ? 'a.csv' : 'a.xlsx']: bytes };
    const answer = await askAbout(node, file, { model: 'murmur', text: questions[kind][0] });
    const value = answer.result?.map((line) => line.cells.join(' ')).join('; ');
    return { ...answer, value, other: answer.notes.match(/the result is (.*)\. Check/)?.[1] };
  };
}

test('a ledger gives its sums in hundreds of layouts, never a wrong one unwarned', async (t) => {
  const calculate = await calculator(t);
  const wanted = Object.entries({
    all: sumOf(entries) / 100,
    food: sumOf(entries.filter((it) => it.group === 'Food')) / 100,
    february: sumOf(entries.filter((it) => it.month === 2)) / 100,
    count: entries.length,
  });
  const [first, layouts] = [Number(process.env.MURMUR_SEED ?? 1), 400];
  const seen = { right: [], doubted: [], warned: [], silent: [] };
  for (let seed = first; seed < first + layouts; seed++) {
    const [kind, number] = wanted[seed % wanted.length];
    const { value, notes } = await calculate(ledgerFile(seed).bytes, kind);
    // The note on a refund is about the question. It comes with every layout, and excuses nothing.
    const warns = /check|cannot be read|is empty/i.test(notes.replace(/^This result nets.*/m, ''));
    const [plain, noted] = value === `${number}` ? ['right', 'doubted'] : ['silent', 'warned'];
    seen[warns ? noted : plain].push(`seed ${seed}, ${kind}: ${value} ${notes}`);
  }
  t.diagnostic(Object.entries(seen).map(([name, all]) => `${name}: ${all.length}`).join(', '));
  assert.deepEqual(seen.silent, []);
  assert.ok(seen.warned.length <= 0.05 * layouts, seen.warned.join('\n'));
  assert.ok(seen.doubted.length <= 0.1 * (layouts - seen.warned.length), seen.doubted.join('\n'));
});

test('layout and arithmetic decide, and a doubt gives both results', async (t) => {
  const calculate = await calculator(t);
  const pivot = 'Category,Amount Car,731 Oil,214 Tyre,517 Food,139 Tea,43 Jam,96 All,870';
  const dated = 'Date,Text,Amount 1.3.26,Anfangssaldo,500 4.3.26,Oil,-33 9.3.26,Pay,850';
  for (const [rows, value, other, kind] of [
    ['Item,Amount Rent,900 Food,300 Due,1200', '1200', '2400'],
    ['Item,Amount Total,1237 Rent,900 Food,337', '1237'],
    ['Film,Amount Up,3 Jaws,4 Total_Recall,5', '12', '7'],
    ['Item,Amount Tea,43.10 Jam,9.25 Net,52.35 Tax,10.47 Due,62.82', '62.82'],
    ['Item,Kind,Amount Tea,a,43 Jam,b,9 Oil,a,20 Total,,52', '72', '124'],
    [`${dated} 31.3.26,Endsaldo,1317`, '817', '2634'],
    [pivot, '870'],
    [pivot, '139', undefined, 'food'],
    ['Item,Category,Amount Tea,Food,40 Ink,,9 Oil,Car,21 Jam,Food,65', '105', undefined, 'food'],
    ['Item,Amount,Unit Bus,42,EUR Inn,18000,JPY Cab,25,EUR', '67 EUR; 18000 JPY'],
    ['Amount,Suunta,Saldo 12,otto,88 31,pano,119 7,otto,112 5,otto,107', '7'],
    ['Item,Amount,Unit Bus,42, Inn,900,Yen Cab,25,', '67 ; 900 Yen'],
    ['Name,Amount Bob,325 Ron,450 Cy,775', '775', '1550'],
    ['Amount,Saldo,Side 12,88,Dr 31,119,Cr 7,112,Dr', '12'],
    ['Type,Amount Expense,150 Expense,20 Income,900', '150', undefined, 'expense'],
    ['Item,Date,Amount A,2.1.24,40 B,9.1.24,35 C,20.1.24,12 Total,31.1.24,80', '167', '87'],
    ['Item,Amount, Tea,43, Jam,20, Back,9,CR', '54'],
    ['0,Name,Amount,Size 1,Ann,4,60 2,Bob,7,75', '11'],
    ['Who,Amount Ann,7:30 Bob,6:45 Cy,8:00', '22.25'],
    ['Item,Amount Tea,1.234 Jam,2', '3.234', '1236'],
    ['Date,Amount 02/03/2026,5 04/02/2026,8', '5', '8', 'february'],
    ['Date,Amount Nov-24,7 Dec-24,5 Jan-25,9', '9', '5', 'latest'],
    ['Date,Amount November,7 December,5 January,9', '9', undefined, 'latest'],
    ['Meter,06:00,12:00 Roof,4,7 Shed,5,9', '16', undefined, 'noon'],
    ['Item,Amount Tea,4 Item,Amount Jam,5', '2', undefined, 'count'],
    ['1.3.26,Tea,4 2.3.26,Jam,7 3.3.26,Oil,5', '3', undefined, 'count'],
  ]) {
    await t.test(rows, async () => {
      const answer = await calculate(rows.replaceAll(' ', '\n').replaceAll('_', ' '), kind);
      assert.deepEqual([answer.value, answer.other], [value, other], answer.text + answer.notes);
    });
  }
});

test('a workbook is calculated by its values, and shown by its looks', async (t) => {
  const calculate = await calculator(t);
  const book = (values, look, options) =>
    xlsxOf([['Item', 'Amount'], ...values.map((value) => ['Tea', { value, ...look }])], options);
  const rounded = await calculate(book([1.4, 1.3, 1.25], { format: '0' }));
  assert.match(rounded.text, /^The result is 3\.95\..*\| Tea \| 1 \|/s);
  assert.equal((await calculate(book([1 / 3, 1 / 3, 1 / 3]))).value, '1');
  assert.match((await calculate(book([0.3125, 1.25], { format: 'h:mm' }))).text, /is 37:30\./);
  const hidden = await calculate(book([4, 7, 20], {}, { hidden: [2] }));
  assert.deepEqual([hidden.value, hidden.other], ['31', '24']);
  const fresh = { book: '<calcPr fullCalcOnLoad="1"/>' };
  const uncomputed = await calculate(book([0, 0], { formula: '2*3' }, fresh));
  assert.ok(!uncomputed.value);
  assert.match(uncomputed.notes, /formulas without a stored result are empty: 2/);
  const zeros = [10, 0, 20, 0, 35];
  assert.equal((await calculate(book(zeros, { format: '0;-0;;@' }), 'mean')).value, '13');
  assert.equal((await calculate(book(zeros, { formula: 'C1' }, fresh), 'mean')).value, '13');

  const cell = (text, more = '') => `<table-cell ${more}><p>${text}</p></table-cell>`;
  const row = (cells, more = '') => `<table-row ${more}>${cells}</table-row>`;
  const tea = (value) => cell('Tea') + cell('1', `value-type="float" value="${value}"`);
  const rows = row(cell('Item') + cell('Amount')) + row(tea(1.4));
  const table = `<table name="A">${rows}${row(tea(1.2), 'visibility="filter"')}</table>`;
  const content = `<a><spreadsheet>${table}</spreadsheet></a>`;
  const ods = await calculate(zipOf({ 'content.xml': content }));
  assert.deepEqual([ods.value, ods.other], ['2.6', '1.4']);
  const error = row(cell('Jam') + cell('#DIV/0!', 'value-type="float" value="0"'));
  const broken = content.replace('</table>', `${error}</table>`);
  const mean = await calculate(zipOf({ 'content.xml': broken }), 'mean');
  assert.equal(mean.value, '1.3');
  assert.match(mean.notes, /cannot be read: 1, such as “#DIV\/0!”/);
  const dash = row(cell('Jam') + cell('-', 'value-type="float" value="0"'));
  const withZero = content.replace('</table>', `${dash}</table>`);
  assert.equal((await calculate(zipOf({ 'content.xml': withZero }), 'mean')).value, '0.87');
});

test('lines about the account are no table, with any separator', async (t) => {
  const calculate = await calculator(t);
  const about = ['Account|Amounts of Ann', 'Bank|Oak', 'Period|01.03.2026 - 04.04.2026'];
  const rows = ['Date|Text|Amount', ...[23, 15, 29, 14, 17].map((n, i) => `2${i}.3.26|T|${n}~10`)];
  for (const [separator, mark] of [';,', ',.', '\t,']) {
    for (const gap of [[], [''], ['||']]) {
      const lines = [...about, ...gap, ...rows].join('\n');
      const answer = await calculate(lines.replaceAll('|', separator).replaceAll('~', mark));
      assert.deepEqual([answer.value, answer.notes], ['98.5', ''], `${separator} ${gap.length}`);
    }
  }
  const balances = ['Name:,Everyday', 'Balance:,£2406.63', 'Available:,£2400.00', ''];
  const table = rows.map((it) => it.replaceAll('|', ',').replace('~', '.'));
  const answer = await calculate([...balances, ...table].join('\n'));
  assert.deepEqual([answer.value, answer.notes], ['98.5', '']);
});

test('sources and notes are in the language of the question, but not in a pipe', async (t) => {
  const node = await startNode(t, 'desk', ['--script', script(t, 'm', [{ answer: `${sum};` }])]);
  const file = join(scratch(t), 'a.csv');
  writeFileSync(file, 'Type,Amount\nCargo,120\nCargo,33\nAbono,45\n');
  const question = '¿Cuál es la suma total de los importes?';
  const words = ['ask', '--node', node.url, '--file', file, question];
  assert.match((await run(words)).stderr, /Sources:.*Read 1 of 1 part.*Note: By Type: Cargo/s);
  const spanish = /Cálculo:.*Fuentes:.*a\.csv, línea 2.*Leída 1.*Por Type: Cargo = 153/is;
  const terminal = onTerminal(t, words);
  await terminal.ended;
  assert.match(terminal.shown, spanish);
  await t.test('on the page', { skip }, async () => {
    const page = await open(t, node);
    await page.locator('.composer input[type=file]').setInputFiles(file);
    await page.locator('textarea').first().fill(question);
    await page.locator('textarea').first().press('Enter');
    await page.locator('.sources [role=note]').waitFor();
    assert.match(await page.locator('.turn').innerText(), spanish);
  });
});

test('a table beyond the limit for text is calculated, but not translated', async (t) => {
  const rules = [{ when: questions.all[0], answer: `${sum};` }];
  const node = await startNode(t, 'desk', ['--script', script(t, 'm', rules)]);
  const row = (_, i) => `2024-03-${10 + (i % 19)},Nr. ${7_000_000_000 + i},${i % 1000}.25\n`;
  const file = join(scratch(t), 'big.csv');
  writeFileSync(file, `Date,Reference,Amount\n${Array.from({ length: 400_000 }, row).join('')}`);
  const asked = (question) => run(['ask', '--node', node.url, '--file', file, question]);
  assert.match((await asked(questions.all[0])).stdout, /199900000/);
  assert.match((await asked('Translate this into French.')).stderr, /cannot be read word by word/);
});
