// What a release is given when its files are recorded, and this build when it opens them.
import { readFileSync } from 'node:fs';
import { Hub } from '../sdk/support/hub.mjs';
import { tinyModel } from '../sdk/support/murmur.mjs';
import { readingMock } from '../sdk/support/reading_mock.mjs';

const number = (value, bytes) => Buffer.from([value, ...Array(bytes - 1).fill(0)]);
const text = (words) => [number(words.length, 8), Buffer.from(words)];
const header = [
  ...[Buffer.from('GGUF'), number(3, 4), number(1, 8), number(1, 8)], // version, tensors, keys
  ...[...text('general.architecture'), number(8, 4), ...text('llama')], // 8: a text
  ...[...text('weights'), number(1, 4), number(64, 8), number(0, 4), number(0, 8)], // 64 floats
];
/** A GGUF file with one tensor: enough to be pulled and listed. Its data begins at byte 128. */
export const modelBytes = Buffer.concat([Buffer.concat(header, 128), Buffer.alloc(4 * 64, 1)]);
export const halfBytes = 200;

/**
 * The members of the recorded cluster. Their folders and its token name their ports, so these are
 * fixed, and below those that the system hands out.
 */
export const household = [
  { name: 'desk', gossipPort: 27_946, model: 'a', answer: 'It is 42.' },
  { name: 'attic', gossipPort: 27_947, model: 'b', answer: 'It is 42.' },
  { name: 'pi', gossipPort: 27_948, model: 'c', answer: 'It is 41.' },
];

/** Starts a hub with the repositories test/whole and test/half. */
export const startHub = (t) =>
  Hub.start(t, {
    'test/whole': { 'whole-Q8_0.gguf': modelBytes },
    'test/half': { 'half-Q8_0.gguf': modelBytes },
  });

export const arranged = 'smollm2-360m-instruct';
/** Starts a hub with that model alone. Resolves with it, and the variables that lead to it. */
export async function startCatalogue(t) {
  const files = { [`${arranged}-q8_0.gguf`]: readFileSync(tinyModel(1)) };
  const hub = await Hub.start(t, { 'HuggingFaceTB/SmolLM2-360M-Instruct-GGUF': files });
  return { hub, env: { HF_ENDPOINT: hub.url, MURMUR_CATALOGUE: arranged } };
}

/** An owner's catalogue, with a model of startHub(). Its path is below the home folder. */
export const catalogue = {
  path: '.local/share/murmur/catalogue.toml',
  model: 'home-7b',
  text: `[family.home]
languages = "en de"
good_at = "recipes"

[model."home-7b"]
repo = "test/whole"
quant = "Q8_0"
megabytes = 4700
family = "home"
quality = 50
layers = 32
width = 4096
vocabulary = 32000
`,
};

export const system = 'Be brief.';
export const questions = ['Grüße, 世界: is "\\" a 😀?', 'What is 6 * 7?'];

const fact = 'The code of the bicycle shed is 7391.';
/** A document, a question about it, and the rules of a model that finds the answer. */
export const shed = {
  name: 'notes.txt',
  text: `Grüße from the tenants.\n\n${fact}\n`,
  question: 'What is the code of the bicycle shed?',
  fact,
  rules: [
    { when: 'Reply Yes or No.', answer: 'Yes', odds: { Yes: 0.99, No: 0.01 } },
    { when: 'bicycle shed', answer: fact },
  ],
};

export const serveReader = (program) =>
  program.start(['serve', '--name=desk', '--port=0', ...program.script('a', shed.rules)]);

/** Returns the flags for a model that answers every sum with `answer`, and does not join texts. */
export const voter = (program, model, answer = 'It is 42.') =>
  program.script(model, [{ answer }], { aggregates: false });

/** Writes a dataset and two scripts. Returns the command that evaluates them in `folder`. */
export function evaluation(program, folder) {
  const sums = ['40 + 2', '6 * 7', '40 + 1'].map((sum, at) => ({
    id: `q${at + 1}`,
    skill: 'sums',
    prompt: `What is ${sum}?`,
    answer: at < 2 ? '42' : '41',
  }));
  const dataset = program.write('sums.jsonl', sums.map((it) => `${JSON.stringify(it)}\n`).join(''));
  const models = [...program.script('a'), ...program.script('b', [{ answer: '41' }])];
  const sweep = ['--nodes', '2', '--sweep', 'M=0,k=0;M=1,k=1'];
  return ['eval', '--dataset', dataset, ...models, ...sweep, '--out', folder, '--json'];
}

/** The same for plans with settings, and for keys with capitals, which count since format 3. */
export function evaluationOfPlans(program, folder) {
  const lines = [42, 41].map((sum) =>
    JSON.stringify({ ID: `q${sum}`, Skill: 'sums', Prompt: `${sum - 1} + 1?`, Answer: `${sum}` }),
  );
  const dataset = program.write('capitals.jsonl', lines.join('\n'));
  const models = [...program.script('a'), ...program.script('b', [{ answer: '41' }])];
  return [
    ...['eval', '--dataset', dataset, ...models, '--sweep', 'M=1,k=1'],
    ...['--plan', 'moa,self-moa', '--aggregator', 'strongest', '--samples', '2'],
    ...['--out', folder, '--json'],
  ];
}

/** Starts a mock node that finds needles. Resolves with it, and with the command that tests it. */
export async function ruler(t, folder) {
  const node = await readingMock(t);
  node.answer = ({ messages }) => String(messages[0].content.match(/\d{7}/g));
  const design = ['--tasks=niah_single_1', '--lengths=1k,4k', '--samples=1'];
  return { node, words: ['eval', '--ruler', ...node.at, ...design, '--out', folder, '--json'] };
}

/** The models of two members that take the exam. Option A is right in a quarter of its choices. */
export const pupils = (program) => [
  voter(program, 'a', 'A'),
  voter(program, 'b', 'Purple tides rehearse.'),
];

/** A request whose repeat gets the stored answer. */
export const keyed = {
  method: 'POST',
  headers: { 'Content-Type': 'application/json', 'Idempotency-Key': 'once' },
  body: JSON.stringify({ model: 'murmur', messages: [{ role: 'user', content: questions[0] }] }),
};

/** Writes a table. Returns the command that runs it as a batch at this node. */
export const batch = (program, node) => [
  ...['batch', 'Stadt: {Ort}', program.write('towns.csv', 'Nr;Ort\n1;Köln\n')],
  ...['--node', node.url],
];
