// Finds out what a program offers on the command line: commands, flags, exit codes, JSON fields and
// the keys of its configuration. Each function calls note(probe, facts) for every probe.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fieldsIn, flagsIn } from './facts.mjs';
import { ruler, shed } from './inputs.mjs';
import { startPair } from './program.mjs';

const namesIn = (text, pattern) => new Set([...text.matchAll(pattern)].map(([, name]) => name));

export async function help(program, note) {
  const helpOf = async (...words) => (await program.run([...words, '--help'])).stdout;
  const commands = namesIn(await helpOf(), /^ {2}([a-z]+) {2,}[A-Z]/gm);
  note('murmur --help', [...commands]);
  commands.delete('engine'); // its flags are llama.cpp's
  for (const command of commands) {
    const text = await helpOf(command);
    note(`murmur ${command} --help`, flagsIn(text));
    const mentioned = new RegExp(`(?:murmur ${command} |^ {2})([a-z]+)\\b`, 'gm');
    for (const word of namesIn(text, mentioned)) {
      const own = await helpOf(command, word);
      if (own && own !== text) note(`murmur ${command} ${word} --help`, flagsIn(own));
    }
  }
}

const toNode = [
  'ask Sum?',
  'ask -',
  'ask --trace Sum?',
  ...['auto', 'fast', 'best', 'moa', 'select', 'local'].map((it) => `ask --json --plan ${it} Sum?`),
  ...['uniform', 'capacity', 'distinct'].map((it) => `ask --choose ${it} -M 2 -k 1 Sum?`),
  'chat',
  'peers',
  'peers --json',
  'peers --skills',
  ...['self-moa', 'self-moa-seq'].map((it) => `ask --plan ${it} --samples 2 Sum?`),
  'ask --plan moa --aggregator strongest Sum?',
  'ask --kind number --long-input refuse Sum?',
  'ask --schema schema.json Sum?',
  `ask --file ${shed.name} Code?`,
  `ask --json --plan lookup --file ${shed.name} Code?`,
  'batch Say lines.txt',
  'batch Say rows.csv --column text --labels 41,42 --models best',
  'batch Say rows.jsonl --column text --models best',
  'batch --list',
  'rename Küche',
  'rename --member attic Loft',
  'rename --reset',
  'keys list',
  'keys rotate',
  'arrange --json',
  'forget',
];
const alone = [
  'version',
  '--version',
  'list',
  'ps',
  'pull',
  'demo --script a.json --plan moa --json Sum?',
  'sim --horizon 20 --json',
  'sim --horizon 20 --seeds 2 --json',
  'bench load --nodes 2 --service const:0.02 --rho 0.5 --horizon 2 --warmup 0 --json',
  'bench calibrate --help',
  'eval --dataset sums.jsonl --script a.json --script b.json --sweep M=1,k=3 --out wide --json',
  'eval --dataset sums.jsonl --script a.json --out usual --json',
  'eval --dataset sums.jsonl --script a.json --plan self-moa --samples 2 --out sampled',
];
/** Their exit codes are promises, too. */
const failing = [
  '',
  'nonsense',
  'ask --nonsense',
  'serve',
  'serve --model absent.gguf',
  'join nonsense --script a.json',
  'rm absent',
  'batch Say absent.txt',
  'eval --dataset absent.jsonl --script a.json',
];

const files = {
  [shed.name]: shed.text,
  'schema.json': '{"type": "integer"}',
  'lines.txt': 'Sum?\n',
  'failing.csv': 'n,text\n1,Sum?\n2,\n',
  'rows.csv': 'n,text\n1,Sum?\n',
  'rows.jsonl': '{"text": "Sum?"}\n',
};

export async function commands(program, note) {
  const rules = [{ when: 'Fail', fail: 'out of memory' }, ...shed.rules, { answer: '42' }];
  const scripted = (name) => [program, program.script(name, rules)];
  const [desk] = await startPair(scripted('a'), scripted('b'));
  const sums = [1, 2, 3].map((it) => JSON.stringify({ prompt: `${it}+${42 - it}?`, answer: '42' }));
  program.write('sums.jsonl', sums.join('\n'));
  for (const [name, content] of Object.entries(files)) program.write(name, content);

  const probe = async (line, { node = [], mayFail = false } = {}) => {
    const words = [...line.split(' ').filter(Boolean), ...node];
    const input = /^chat| -$/.test(line) ? 'Sum?\n' : '';
    const { code, stdout } = await program.run(words, { input });
    const isAnswer = /^(ask|chat|batch)/.test(line) && !/--json|--trace|--list|failing/.test(line);
    const output = isAnswer ? [`prints=${JSON.stringify(stdout)}`] : [];
    const fields = line.includes('--json') ? fieldsIn(stdout) : [];
    note(`murmur ${line}`, [`exit=${code}`, ...output, ...fields], code === 0 || mayFail);
  };
  const node = ['--node', desk.url];
  for (const line of toNode) await probe(line, { node });
  for (const line of alone) await probe(line);
  for (const line of failing) await probe(line, { mayFail: true });
  await probe('ask Fail', { node, mayFail: true });
  await probe('batch Say failing.csv --column text', { node, mayFail: true });
  await probe('leave', { node });
  await desk.stop();
  await probe('ask Gone?', { node, mayFail: true });

  const written = join(program.home, 'usual');
  note('files of murmur eval', readdirSync(written));
  note('trials.jsonl', fieldsIn(readFileSync(join(written, 'trials.jsonl'), 'utf8')));
  const textOf = (name) => (existsSync(name) ? readFileSync(name, 'utf8') : '');
  const subject = fieldsIn(textOf(join(written, 'evaluation.json')));
  note('evaluation.json', subject, subject.length > 0);
  const columns = textOf(join(written, 'answers.csv')).match(/^.*/)[0];
  note('answers.csv', columns.split(','), columns !== '');

  const { words } = await ruler(program.t, 'ruler');
  const { code, stdout } = await program.run(words);
  note('murmur eval --ruler --json', [`exit=${code}`, ...fieldsIn(stdout)], code === 0);
  if (code !== 0) return;
  note('files of murmur eval --ruler', readdirSync(join(program.home, 'ruler')));
  note('ruler.jsonl', fieldsIn(textOf(join(program.home, 'ruler', 'ruler.jsonl'))));
}

/** Keys with a value that a scripted node can start with. Each is tried alone. */
const values = {
  ...{ name: 'cellar', host: '127.0.0.1', 'host-name': 'cellar.test', slots: 3, ctx: 512 },
  ...{ threads: 1, gpu: 'off', plan: 'moa', layers: 2, 'fan-out': 2, choose: 'capacity' },
  ...{ deadline: 30, 'layer-deadline': 9.5, 'drain-time': 3, seed: 7, 'log-level': 'debug' },
  ...{ 'queue-jobs': 9, 'queue-mb': 8, 'max-body-mb': 2, 'unknown-model': 'local' },
  ...{ 'allow-origin': 'https://app.test', 'api-key-file': 'keys.txt', profile: 'local' },
  ...{ template: 'template.txt', 'no-key': true, 'peer-port': 0, 'stop-when-idle': 600 },
  ...{ samples: 4, aggregator: 'strongest', 'no-exam': true, 'store-mb': 64 },
  ...{ 'temporary-store': true, 'work-for': 'self', 'share-with': 'none', lend: '0' },
  ...{ memory: 'auto', 'prompt-cache-mb': 64, reranker: 'none' },
  ...{ guesser: 'off', withhold: 'all', 'prompt-disk-mb': 0, 'keep-chats': true },
};
/** Other ways to write a value. */
const spellings = [
  'peer = []',
  'allow-origin = ["https://a.test", "https://b.test"]',
  'no-key = 1',
  'no-key = false',
  'template = ""',
  'queue_jobs = 9',
  'Queue-Jobs = 1_024',
  'host = 127.0.0.1',
  'no-key = "off"',
  'share-with = ["desk", "pi"]',
  "name = 'cellar' # a comment",
];

export async function configuration(program, note) {
  program.write('keys.txt', '# for tests\nonly-a-key-for-tests\n');
  program.write('template.txt', '{{question}}{{#proposals}} {{text}}{{/proposals}}');
  const script = program.script('a');
  let tried = 0;
  const probe = async (name, words, env = {}) => {
    const place = ['--port', '0', '--gossip', '127.0.0.1:0', '--data', `data-${(tried += 1)}`];
    const freePeerPort = name.includes('eer-port') ? [] : ['--peer-port', '0'];
    const all = ['up', ...script, ...place, ...freePeerPort, ...words];
    const node = await program.start(all, env).catch((error) => error);
    if (node instanceof Error) return note(name, [node.message], false);
    const health = await node.get('/health');
    const facts = [`slots=${health.slots}`, `named=${health.node === values.name}`];
    await node.stop('SIGKILL');
    return note(name, ['starts', ...facts]);
  };
  const lines = Object.entries(values).map(([key, value]) => `${key} = ${JSON.stringify(value)}`);
  for (const line of [...lines, ...spellings]) {
    await probe(`--config: ${line}`, ['--config', program.write('murmur.toml', `${line}\n`)]);
  }
  await probe('MURMUR_CONFIG', [], { MURMUR_CONFIG: program.write('murmur.toml', 'slots = 3\n') });
  await probe('MURMUR_NAME, MURMUR_SLOTS', [], { MURMUR_NAME: values.name, MURMUR_SLOTS: '3' });
}
