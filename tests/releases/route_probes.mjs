// Finds out what a node offers over HTTP: routes, statuses, fields, error codes and metrics. Each
// function calls note(probe, facts) for every probe.
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { CrossEncoder } from '../sdk/support/cross_encoder.mjs';
import { Hub } from '../sdk/support/hub.mjs';
import { binary, foreignServer, tinyModel } from '../sdk/support/murmur.mjs';
import { metricsIn, responseFacts } from './facts.mjs';
import { shed } from './inputs.mjs';
import { ownership } from './owner_probes.mjs';
import { Program, startPair } from './program.mjs';
import { background, batches, documents, repeats } from './work_probes.mjs';

const messages = [{ role: 'user', content: 'Sum?' }];
const short = { max_tokens: 8, seed: 1, temperature: 0 };
const chat = (model, more) => ({ model, messages, ...short, ...more });
const text = (more) => ({ prompt: '3, 1', ...short, ...more });
const stream = { stream: true, stream_options: { include_usage: true } };
const completions = '/v1/chat/completions';

// A probe is [path, body, what sets it apart from others of its path]. Without a body, it is a GET.
const ofNode = [
  ...['/', '/health', '/v1/health', '/models', '/v1/models', '/v1/models/murmur'].map((it) => [it]),
  ...['/api/version', '/api/tags', '/api/ps', '/murmur/keys', '/murmur/models'].map((it) => [it]),
  ['/api/show', { model: 'murmur' }],
  ['/chat/completions', chat('murmur')],
  ...['', ':auto', ':fast', ':best', ':moa', ':select'].map((plan) => [
    completions,
    chat(`murmur${plan}`, { murmur: { trace: true } }),
    `murmur${plan}`,
  ]),
  [completions, chat('murmur:moa', { ...stream, murmur: { trace: 'stream' } }), 'traced stream'],
  [
    completions,
    chat('murmur', { murmur: { layers: 2, fan_out: 1, choice: 'distinct', deadline_ms: 60_000 } }),
    'options',
  ],
  ...[false, true].flatMap((streams) =>
    [
      ['/api/chat', { model: 'murmur', messages, options: { num_predict: 8 } }],
      ['/api/generate', { model: 'murmur', prompt: 'Sum?', options: { num_predict: 8 } }],
      ['/v1/messages', chat('murmur')],
      ['/v1/responses', { model: 'murmur', input: 'Sum?', max_output_tokens: 16 }],
    ].map(([path, body]) => [path, { ...body, stream: streams }, streams ? 'stream' : 'whole']),
  ),
  ['/murmur/peers'],
  ...[
    ['murmur:self-moa', { samples: 2, trace: true }, 'samples'],
    ['murmur:self-moa-seq', { samples: 3 }, 'samples in steps'],
    ['murmur:moa', { aggregator: 'strongest', read_ahead: false }, 'aggregator'],
    ['murmur', { kind: 'number', wait_for_all: true }, 'kind'],
  ].map(([model, murmur, variant]) => [completions, chat(model, { murmur }), variant]),
  [completions, chat('murmur', { truncation: 'auto' }), 'truncation'],
  ['/api/pull', { model: 'murmur', stream: false }],
  ['/api/generate', { model: 'murmur' }, 'load'],
  ['/murmur/keys/rotate', ''],
];

/** Their statuses and error codes are promises, too. */
const refused = [
  ['/absent'],
  [completions],
  [completions, '{', 'no JSON'],
  [completions, chat('absent'), 'unknown model'],
  [completions, chat('murmur', { messages: [] }), 'no messages'],
  [completions, chat('murmur', { murmur: { layers: 99 } }), 'too many layers'],
  [completions, chat('local', { messages: [{ role: 'user', content: 'Fail' }] }), 'engine fails'],
  [completions, chat('murmur', { murmur: { samples: 2 } }), 'samples without effect'],
  [completions, chat('murmur', { modalities: ['audio'] }), 'audio'],
  ['/v1/responses', { model: 'murmur', input: 'Sum?', previous_response_id: 'a' }, 'previous'],
  ['/v1/messages', chat('absent'), 'unknown model'],
  ['/api/chat', { model: 'absent', messages }, 'unknown model'],
  ['/v1/audio/transcriptions', {}],
  ['/props', {}],
  ['/v1/messages/count_tokens', chat('local')], // a script cannot count
];

const tool = { type: 'function', function: { name: 'add', parameters: { type: 'object' } } };
const responses = { input: '3, 1', max_output_tokens: 16, temperature: 0 };
const anthropicTool = { name: 'add', input_schema: { type: 'object' } };
const noThinking = { thinking: { type: 'disabled' } };
const ollama = { model: 'local', stream: false, options: { num_predict: 8, temperature: 0 } };
const ofEngine = [
  ...['/props', '/slots', '/lora-adapters', '/v1/models/local'].map((it) => [it]),
  [completions, chat('local'), 'local'],
  [completions, chat('local', stream), 'local stream'],
  [completions, chat('murmur:moa', { n: 2 }), 'n'],
  [completions, chat('murmur:moa', { logprobs: true, top_logprobs: 2 }), 'logprobs'],
  [completions, chat('murmur:moa', { tools: [tool] }), 'tools'],
  [completions, chat('murmur:moa', { grammar: 'root ::= "1"' }), 'grammar'],
  [completions, chat('local', { stop: [...Array(101).keys()].map((it) => `s${it}`) }), '101 stops'],
  [
    completions,
    chat('local', { messages: [{ role: 'function', name: 'add', content: '3' }, ...messages] }),
    'role function',
  ],
  ['/v1/completions', text()],
  ['/v1/completions', text(stream), 'stream'],
  ['/v1/completions', text({ echo: true }), 'echo'],
  ['/v1/completions', text({ suffix: '.' }), 'suffix'],
  ...['/completion', '/completions'].map((it) => [it, text({ n_predict: 8 })]),
  ...['/v1/responses', '/responses'].map((it) => [it, responses]),
  ['/v1/responses', { ...responses, stream: true }, 'stream'],
  ['/v1/messages', chat('local')],
  ['/v1/messages', chat('local', { stream: true }), 'stream'],
  ['/v1/messages', chat('local', { tools: [anthropicTool], ...noThinking }), 'translated'],
  ['/api/chat', { ...ollama, messages, logprobs: true, top_logprobs: 2 }, 'logprobs'],
  ['/api/generate', { model: 'local', keep_alive: '1h' }, 'keep_alive'],
  ['/api/chat', { ...ollama, messages, tools: [tool], think: false }, 'tools'],
  ['/api/generate', { ...ollama, prompt: '3, 1', raw: true }, 'raw'],
  ['/tokenize', { content: '3, 1' }],
  ['/detokenize', { tokens: [5, 6] }],
  ...['/apply-template', '/v1/messages/count_tokens', `${completions}/input_tokens`].map((it) => [
    it,
    chat('local'),
  ]),
  ['/v1/responses/input_tokens', responses],
];

const ofEmbeddings = [
  ...['/v1/embeddings', '/embeddings', '/embedding'].map((it) => [it, { input: '3, 1' }]),
  ['/v1/embeddings', { input: '3, 1', dimensions: 4 }, 'dimensions'],
  ['/api/embed', { model: 'local', input: '3, 1' }],
  ['/api/embeddings', { model: 'local', prompt: '3, 1' }],
];

const ofReranker = ['/v1/rerank', '/v1/reranking', '/rerank', '/reranking'].map((it) => [
  it,
  { query: 'who owns the boat', documents: ['anna owns the boat', 'rain falls'] },
]);

async function send(node, probes, note, { mayFail = false } = {}) {
  for (const [path, body, variant] of probes) {
    const response = await (body === undefined ? fetch(node.url + path) : node.post(path, body));
    const name = `${body === undefined ? 'GET' : 'POST'} ${path}${variant ? ` (${variant})` : ''}`;
    note(name, await responseFacts(response), response.ok || mayFail);
  }
}

/** Listing a model, and unloading one that is not loaded, need no engine. */
async function namedModels(node, note) {
  const folder = join(node.program.home, node.name, 'models');
  mkdirSync(folder, { recursive: true });
  copyFileSync(tinyModel(1), join(folder, 'elm.gguf'));
  const probes = [
    ['/v1/models/elm'],
    ['/api/show', { model: 'elm' }, 'by name'],
    ['/api/generate', { model: 'elm', keep_alive: 0 }, 'unload by name'],
  ];
  await send(node, probes, note);
}

export async function routes(program, note) {
  const rules = [{ when: 'Fail', fail: 'out of memory' }, ...shed.rules, { answer: '42' }];
  const scripted = (name) => [program, program.script(name, rules)];
  const [desk] = await startPair(scripted('a'), scripted('b'));
  await send(desk, ofNode, note);
  await send(desk, refused, note, { mayFail: true });
  for (const probes of [documents, repeats, background, batches, ownership]) {
    await probes(desk, note);
  }
  note('GET /metrics', metricsIn(await (await fetch(`${desk.url}/metrics`)).text()));
  await namedModels(desk, note);
  await send(desk, [['/murmur/leave', '']], note);
}

/** Resolves with the path of a tiny reranker, which the present build converts. */
async function pullReranker(t) {
  const hub = await Hub.start(t, { 'test/ranker': new CrossEncoder('bert').files });
  const present = new Program(t, binary);
  await present.output(['pull', 'test/ranker', '--data', '.'], { env: { HF_ENDPOINT: hub.url } });
  return join(present.home, 'models', 'ranker.gguf');
}

/** Every release stands in front of the present build's llama.cpp, so it needs none of its own. */
export async function engineRoutes(program, note) {
  const engine = async (model, ...flags) => {
    const { url } = await foreignServer(program.t, ['--model', model, ...flags]);
    return ['--engine', url];
  };
  const writes = await engine(tinyModel(1), '--ctx-size', '2048', '--parallel', '1');
  const [desk] = await startPair([program, writes], [program, writes]);
  await send(desk, ofEngine, note);
  const embeds = await engine(tinyModel(1), '--embeddings', '--pooling', 'mean');
  await send(await program.start(['serve', '--port', '0', ...embeds]), ofEmbeddings, note);
  const ranks = await engine(await pullReranker(program.t), '--reranking');
  await send(await program.start(['serve', '--port', '0', ...ranks]), ofReranker, note);
}
