// Batches for a puppet node to report.
import { coded, show } from './page_household.mjs';

/** Returns a device's part in a batch. */
export const part = (name, lines, state, more) => ({
  name: `${name}-0381`,
  display_name: name,
  model: 'qwen3-8b',
  lines,
  state,
  reason: null,
  agreed: 0,
  compared: 0,
  ...more,
});

/** Returns a field with a sentence of the node, and its twin with the code. */
export const said = (field, sentence) => ({ [field]: sentence.text, [`${field}_coded`]: sentence });

/** Returns a batch on the file `name`, with `[completed, failed, total]` lines. */
export const batch = (name, status, [completed, failed, total], { errors, ...murmur } = {}) => ({
  id: `batch_${Buffer.from(name).toString('hex')}`,
  status,
  created_at: 1_798_000_000,
  request_counts: { completed, failed, total },
  errors: errors ? { object: 'list', data: errors } : null,
  murmur: {
    models: 'agreeing',
    task: { prompt: 'Is this customer happy?', format: 'csv', column: 'review' },
    filename: name,
    lines_per_second: 0,
    seconds_left: null,
    trouble: null,
    members: [],
    ...murmur,
  },
});

const emptyCell = said('message', coded('sheet_empty_field', { field: 'review' }));
const differs = coded('batch_differs', { model: 'qwen3-8b', agreed: 11, compared: 20 });
export const diskFull = coded('store_disk_full', { folder: '/1' });
const paused = coded('batch_cannot_store', { cause: diskFull });

/** One batch in each state that a card shows differently. */
export const everyState = [
  batch('reviews.csv', 'in_progress', [1238, 2, 5000], {
    lines_per_second: 0.52,
    seconds_left: 7800,
    errors: [17, 204].map((line) => ({ line, param: 'review', ...emptyCell })),
    members: [
      part('desk', 928, 'working'),
      part('laptop', 310, 'busy', { model: 'qwen3-1.7b', agreed: 29, compared: 30 }),
      part('pi', 0, 'left_out', { model: 'smollm2-135m', ...said('reason', differs) }),
      part('attic', 0, 'away'),
    ],
  }),
  batch('stuck.txt', 'in_progress', [0, 0, 40], said('trouble', paused)),
  batch('new.jsonl', 'validating', [0, 0, 0], { task: null }),
  batch('done.csv', 'completed', [90, 110, 200], {
    errors: [{ line: 2, param: 'review', ...emptyCell }],
    members: [part('desk', 90, 'working'), part('attic', 0, 'away')],
  }),
  batch('enough.csv', 'cancelled', [12, 188, 200]),
  batch('book.csv', 'failed', [0, 0, 0], {
    errors: [{ line: 1, param: null, ...said('message', coded('sheet_workbook')) }],
  }),
];

/** Lets a puppet node report these batches, and shows them. */
export async function showBatches({ node, page }, batches) {
  node.routes['GET /v1/batches'] = (_, query) => {
    const from = batches.findIndex((it) => it.id === query.get('after')) + 1;
    const to = from + Number(query.get('limit'));
    return [200, { data: batches.slice(from, to), has_more: to < batches.length }];
  };
  await show(page, 'batches');
  if (batches.length) await page.locator('.batch').first().waitFor();
}

export const unfoldAll = (page) =>
  page.locator('details').evaluateAll((all) => all.forEach((it) => (it.open = true)));
