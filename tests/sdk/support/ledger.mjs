// One ledger in the layouts that banks, spreadsheets and people give it.
import { xlsxOf } from './workbook.mjs';

export const entries = [
  ['Food', 'Bakery', 1, 3, 2000],
  ['Food', 'Market', 1, 17, 3000],
  ['Food', 'Butcher', 2, 6, 5000], // the sum of the two above it
  ['Food', 'Grocer', 3, 21, 8437],
  ['Car', 'Garage', 1, 9, 124_050],
  ['Car', 'Fuel stop', 2, 14, 6135],
  ['Car', 'Total station', 2, 27, 5420],
  ['Post', 'Stamps', 3, 2, 950],
  ['House', 'Landlord', 1, 1, 90_000],
  ['House', 'Landlord', 2, 1, 90_000],
  ['House', 'Paint shop', 3, 11, 4799],
  ['House', 'Refund', 3, 25, -1250],
].map(([group, payee, month, day, cents]) => ({ group, payee, month, day, cents }));

export const sumOf = (some) => some.reduce((sum, it) => sum + it.cents, 0);

const local = (place) => (it) => it.toLocaleString(place, { minimumFractionDigits: 2 });
const typedAmounts = [
  String,
  ...['en', 'de', 'fr', 'de-CH'].map(local),
  (it) => `${local('de')(it)} €`,
  (it) => (it < 0 ? `$(${local('en')(-it)})` : `$${local('en')(it)}`),
  (it) => `${Math.abs(it).toFixed(2)} ${it < 0 ? 'DR' : 'CR'}`,
  (it) => `${local('de')(Math.abs(it))}${it < 0 ? '-' : ''}`,
  (it) => it.toExponential(6).toUpperCase(),
];
const two = (it) => String(it).padStart(2, '0');
const typedDates = [
  (month, day) => `2026-${two(month)}-${two(day)}`,
  (month, day) => `2026${two(month)}${two(day)}`,
  (month, day) => `${two(day)}.${two(month)}.26`,
  (month, day) => `${month}/${day}/2026`,
  (month, day) => `${day} ${['Jan', 'Feb', 'Mär'][month - 1]} 2026`,
];

function cellMakers(isWorkbook, pick) {
  if (!isWorkbook) return { amount: pick(typedAmounts), date: pick(typedDates) };
  const format = pick(['General', '0', '#,##0.00 "€"', '#,##0;(#,##0)', '0.0,"K"', '0.0E+00']);
  const dayFormat = pick(['yyyy-mm-dd', 'mmm yy', 'd-mmm', 'dd/mm', 'dddd']);
  const serial = (month, day) => Date.UTC(2026, month - 1, day) / 86_400_000 + 25_569;
  const isPartlyTyped = pick([true, false, false]);
  return {
    amount: (value) => (isPartlyTyped && pick([1, 0, 0]) ? local('de')(value) : { value, format }),
    date: (month, day) => ({ value: serial(month, day), format: dayFormat }),
  };
}

/** Returns records by the names of their columns, with totals and headings among them. */
function recordsOf({ amount, date }, hasSide, pick) {
  const naming = pick(['each', 'each', 'once', 'heading']);
  const subtotals = pick(['none', 'none', 'below', naming === 'heading' ? 'above' : 'below']);
  const label = pick(['Total', 'Summe', 'Yhteensä', 'Amount due', 'Celkem', '']);
  const labelled = pick(['Category', 'Payee', 'Date']);
  const total = (some) => ({ [labelled]: label, Amount: amount(sumOf(some) / 100) });
  const groups = ['Food', 'Car', 'Post', 'House'];
  groups.push(...groups.splice(0, pick([0, 1, 2, 3])));
  const records = groups.flatMap((name) => {
    const own = entries.filter((it) => it.group === name);
    const rows = own.map((it, at) => ({
      Category: naming === 'each' || (naming === 'once' && at === 0) ? name : '',
      Payee: it.payee,
      Date: date(it.month, it.day),
      Memo: pick(['card', 'card', 'cash', '']),
      Amount: amount((hasSide ? Math.abs(it.cents) : it.cents) / 100),
      Side: it.cents < 0 ? 'S' : 'H',
      Currency: 'EUR',
      Pieces: pick(['1', '2', '3']),
    }));
    const heading = { Category: name, Amount: subtotals === 'above' ? total(own).Amount : '' };
    if (naming === 'heading') rows.unshift(heading);
    return subtotals === 'below' ? [...rows, total(own)] : rows;
  });
  return pick([records, [...records, total(entries)], [total(entries), ...records]]);
}

/** Returns `{ name, bytes, rows }` for a seed. */
export function ledgerFile(seed) {
  let state = Math.imul(seed, 0x9e3779b1);
  const pick = (list) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return list[Math.floor((state / 2 ** 32) * list.length)];
  };
  const separator = pick([',', ';', '\t', 'xlsx', 'xlsx']);
  const extras = ['Memo', 'Currency', 'Pieces'].filter(() => pick([true, false, false]));
  const side = pick([['Side'], [], [], []]);
  const middle = pick([['Date', 'Payee'], ['Payee', 'Date']]);
  const names = ['Category', ...middle, ...extras, 'Amount', ...side];
  const records = recordsOf(cellMakers(separator === 'xlsx', pick), side.length > 0, pick);
  const notes = [['Account:', '4711'], ['From', '1.1.2026', 'onwards']];
  const rows = [
    ...pick([[], [['Our year']], [['Our year'], []], [['', '', 'As of 3 May']], notes]),
    names,
    ...records.map((record) => names.map((name) => record[name] ?? '')),
    ...pick([[], [], [[], ['Printed at home']]]),
  ];
  if (separator === 'xlsx') return { name: 'ledger.xlsx', bytes: xlsxOf(rows), rows };
  const quoted = (cell) => (cell.includes(separator) ? `"${cell}"` : cell);
  const padded = pick([(row) => row, (row) => names.map((_, at) => row[at] ?? '')]);
  const lines = rows.map((row) => padded(row).map(quoted).join(separator));
  return { name: 'ledger.csv', bytes: lines.join(pick(['\n', '\r\n'])), rows };
}
