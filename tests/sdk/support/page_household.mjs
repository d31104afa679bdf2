// Households for a puppet node to report, and the node's sentences.
import { open, put } from './browser.mjs';
import { PuppetNode } from './puppet_node.mjs';
import { wordings } from '../wordings.mjs';

export const phone = { viewport: { width: 360, height: 640 }, hasTouch: true, isMobile: true };

/** Returns a sentence of the node. Throws if the node has no such code, or a value is missing. */
export function coded(code, values = {}) {
  const written = (value) =>
    [value]
      .flat()
      .map((it) => it.text ?? it)
      .join(', ');
  const text = wordings.get(code).replace(/\{(\w+)\}/g, (_, name) => written(values[name]));
  return { id: code, values, text };
}

/**
 * Returns a played route that fails with a sentence of the node, or with a text that has no code.
 */
export function refusal(status, code, sentence) {
  const message = sentence.text
    ? { message: sentence.text, message_coded: sentence }
    : { message: sentence };
  return () => [status, { error: { code, ...message } }];
}

/** Returns the skills of a model that has had 20 questions of each kind. */
export const skills = (numbers, facts, choice, role = '') =>
  Object.entries({ numbers, facts, 'multiple choice': choice }).map(([kind, accuracy]) => ({
    kind,
    accuracy,
    role,
    checked: 7,
    examined: 20,
    passed: Math.round(20 * accuracy),
    judged: 0,
  }));

/** Returns a member with only the fields that every release has. */
export const oldMember = (name, more) => ({
  name,
  state: 'alive',
  self: false,
  model: 'qwen2.5-0.5b-instruct',
  parameters: 5e8,
  gpu: false,
  decode_tokens_per_s: 14,
  skills: [],
  load: null,
  ...more,
});

/** Returns a member whose name in the API is `name` and a number. */
export const member = (name, more) =>
  oldMember(`${name}-0381`, {
    display_name: name,
    named: false,
    renamable: true,
    device_type: 'laptop',
    memory_bytes: 8.2e9,
    exam: 'done',
    outvoted: false,
    answers: 0,
    ...more,
  });

export const desk = (more) =>
  member('desk', {
    self: true,
    device_type: 'desktop',
    memory_bytes: 34e9,
    model: 'qwen3-8b',
    parameters: 8e9,
    gpu: true,
    decode_tokens_per_s: 42,
    skills: skills(0.9, 0.75, 0.8, 'answers'),
    answers: 31,
    ...more,
  });

/** Four devices, one in each state that a card shows differently. */
export const four = [
  desk(),
  member('laptop', {
    model: 'qwen3-1.7b',
    skills: skills(0.7, 0.4, 0.55),
    answers: 12,
    load: { running: 1, waiting: 2 },
  }),
  member('pi', {
    device_type: 'board',
    memory_bytes: 4e9,
    model: 'smollm2-135m',
    decode_tokens_per_s: 6.2,
    exam: 'open',
    skills: [{ kind: 'numbers', accuracy: 0.2, checked: 0, examined: 4, passed: 1, judged: 0 }],
  }),
  member('attic', {
    device_type: 'server',
    state: 'dead',
    renamable: false,
    skills: skills(0.2, 0.3, 0.3),
    outvoted: true,
    answers: 7,
  }),
];

export const twelve = [
  ...four,
  member('a', {
    display_name: '客廳電視櫃下面的那台舊筆記型電腦',
    named: true,
    skills: skills(0.6, 0.6, 0.6),
  }),
  member('b', { display_name: 'W'.repeat(64), device_type: 'virtual', model: 'm'.repeat(90) }),
  member('c', { display_name: '<b>Anna’s</b> phone', device_type: 'phone', model: '' }),
  member('tablet', { device_type: 'tablet', exam: 'off' }),
  member('docker', { device_type: 'container', memory_bytes: 5e8, exam: 'open' }),
  member('fridge', { device_type: 'refrigerator', state: 'suspect' }),
  oldMember('cellar-1127'),
  oldMember('garage-23', { skills: [{ kind: 'facts', accuracy: 0.7, checked: 30 }] }),
];

/** Lets a puppet node report these members, of which the first is its own. */
export function report(node, members, more) {
  const [{ name, model }] = members;
  const queue = { waiting: 0, running: 0 };
  node.announce('health', { node: name, model, queue, peers: { up: [], down: [] } });
  const answers = members.reduce((sum, it) => sum + (it.answers ?? 0), 0);
  const lists = { join_requests: [], troubles: [], gone: [], away: [] };
  node.announce('cluster', { gossips: true, members, answers, ...lists, ...more });
}

/** Opens the page of a puppet node with these members. */
export async function household(t, members, options) {
  const node = await PuppetNode.start(t);
  node.routes['GET /murmur/phone'] = () => [200, { url: '' }];
  report(node, members);
  const page = await open(t, node, options);
  await page.locator('.promise').waitFor();
  return { node, page };
}

/** Asks a question, and plays its answer. Resolves with the request's body. */
export async function exchange({ node, page }, question, text, trace = {}) {
  const before = await page.locator('.end').count();
  await put(page, question);
  const call = await node.asked();
  call.finish(text, trace);
  await page.locator('.end').nth(before).waitFor();
  return call.body;
}

/** The trace of the answer "408", for which two of three devices voted. */
export const vote = {
  path: 'vote',
  reason: '2 of 3 answers agree',
  reason_coded: coded('answers_agree', { agree: 2, answers: 3 }),
  proposals: [
    { node: 'desk-0381', text: '17 × 24 = 408', agrees: true },
    { node: 'laptop-0381', text: '408', agrees: true },
    { node: 'pi-0381', text: '398' },
  ],
  remarks: [
    coded('others_disagreed', {
      count: 1,
      members: 3,
      answers: [coded('member_said', { node: 'pi-0381', answer: '398' })],
    }),
    coded('better_member_away', { node: 'attic-0381', writer: 'desk-0381' }),
  ],
};

export async function show(page, view) {
  await page.locator(`.top a[href="#${view}"]`).click();
  await page.locator(`.top a[href="#${view}"][aria-current]`).waitFor();
}
