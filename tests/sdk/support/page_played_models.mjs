// Models and lenders for a puppet node to report.
import { coded, desk, member, report, show } from './page_household.mjs';

const qwen = { good_at: ['reasoning', 'code'], languages: ['en', 'zh', 'fr'], language_count: 201 };
const english = { good_at: ['summaries'], languages: ['en'], language_count: 1 };

/** Returns a sentence of the node as the two members that a list of models has for it. */
export const said = (name, sentence) => ({ [name]: sentence.text, [`${name}_coded`]: sentence });

export const model = (name, gigabytes, more) => ({
  name,
  bytes: gigabytes * 1e9,
  memory_bytes: gigabytes * 1.1e9 + 2e8,
  here: false,
  in_use: false,
  loading: false,
  fits: true,
  split: [],
  lacks: '',
  tokens_per_s: 20 / gigabytes,
  ...qwen,
  ...more,
});

export const plan = [
  { device: 'desk-0381', layers: 20, bytes: 3.9e9 },
  { device: 'laptop-0381', layers: 12, bytes: 2.2e9 },
];

export const tooBig = coded('model_too_big', {
  model: '大-30',
  needed: '20.66 GB',
  room: '4.00 GB',
  cure: coded('split_lacks', {
    missing: '12.00 GB',
    lenders: coded('split_could_lend', { members: ['pi-0381'] }),
  }),
});

export const notLending = { bytes: 0, head: '', model: '', layers: 0, held_bytes: 0, obstacle: '' };

/** Returns a list with one model of each kind. The names have no English words. */
export const modelList = (more) => ({
  memory_bytes: 8.2e9,
  room_bytes: 4e9,
  measuring: false,
  waits: '',
  pull: null,
  models: [
    model('小-1', 0.5, { here: true, in_use: true }),
    model('英-2', 1.1, english),
    model('中-4', 2.7),
    model('分-9', 5.7, { here: true, fits: false, split: plan, tokens_per_s: 5.26 }),
    model('大-30', 18.6, { fits: false, tokens_per_s: 0, ...said('lacks', tooBig) }),
  ],
  recommended: [
    { language: '', device: '中-4', cluster: '分-9' },
    { language: 'en', device: '英-2', cluster: '分-9' },
  ],
  lending: notLending,
  ...more,
});

/** A head, its lender, a free lender without a model, and a member whose model waits. */
export const splitHousehold = [
  desk({
    stands_on: plan.map(({ device, layers }, i) => ({ member: device, layers, bytes: i * 2.2e9 })),
  }),
  member('laptop', {
    lending: { offer_bytes: 0, lease: { head: 'desk-0381', layers: 12, bytes: 2.2e9 } },
  }),
  member('pi', { model: '', lending: { offer_bytes: 1.5e9, lease: null } }),
  member('attic', { model: '', missing_bytes: 7e8 }),
];

/** Plays a list of models, and shows it. */
export async function showModels({ node, page }, list, members) {
  node.routes['GET /murmur/models'] ??= () => [200, list];
  if (members) report(node, members);
  node.announce('models', list);
  await show(page, 'models');
  await page.locator('.model').first().waitFor();
}
