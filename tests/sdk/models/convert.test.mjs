// murmur pull makes a chat model of a maker's safetensors. tests/real compares a real one with the
// result of llama.cpp's converter.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { safetensors } from '../support/cross_encoder.mjs';
import { byteTokens, randomWeights } from '../support/families.mjs';
import { Hub, sha256 } from '../support/hub.mjs';
import { ask, run, scratch, startNode } from '../support/murmur.mjs';

const json = (value) => Buffer.from(JSON.stringify(value));
const [first, second] = [1, 2].map((it) => `model-0000${it}-of-00002.safetensors`);
const ends = { 'model.embed_tokens.weight': [260, 64], 'model.norm.weight': [64] };
const layer = Object.fromEntries(
  Object.entries({
    ...{ input_layernorm: [64], post_attention_layernorm: [64] },
    ...{ 'self_attn.q_proj': [128, 64], 'self_attn.o_proj': [64, 128] },
    ...{ 'self_attn.k_proj': [64, 64], 'self_attn.v_proj': [64, 64] },
    ...{ 'mlp.gate_proj': [96, 64], 'mlp.up_proj': [96, 64], 'mlp.down_proj': [64, 96] },
  }).map(([name, shape]) => [`model.layers.0.${name}.weight`, shape]),
);

function shard(shapes, weightsOf = randomWeights) {
  const weights = Object.entries(shapes).map(([name, shape]) => [name, weightsOf(name, shape)]);
  return safetensors(shapes, Object.fromEntries(weights));
}

const checkpoint = (config = {}, tokenizer = {}) => ({
  'config.json': json({
    ...{ architectures: ['LlamaForCausalLM'], num_hidden_layers: 1, hidden_size: 64 },
    ...{ intermediate_size: 96, num_attention_heads: 2, num_key_value_heads: 1, head_dim: 64 },
    ...{ vocab_size: 260, max_position_embeddings: 512, tie_word_embeddings: true, ...config },
  }),
  'tokenizer.json': json({
    pre_tokenizer: { type: 'ByteLevel', add_prefix_space: false },
    added_tokens: [
      { id: 257, content: '<|im_end|>', special: true },
      { id: 260, content: '<pad>', special: true },
    ],
    model: {
      type: 'BPE',
      vocab: Object.fromEntries([...byteTokens, 'hi'].map((it, id) => [it, id])),
      merges: [['h', 'i']],
    },
    ...tokenizer,
  }),
  'tokenizer_config.json': json({ eos_token: { content: '<|im_end|>' } }),
  'chat_template.jinja': Buffer.from(
    '{% for m in messages %}{{ m.content }}<|im_end|>{% endfor %}',
  ),
  'consolidated.safetensors': Buffer.from('the same weights in another layout'),
  [first]: shard(ends),
  [second]: shard(layer),
});

async function place(t, repos = {}) {
  const [hub, data] = [await Hub.start(t, repos), scratch(t)];
  const murmur = (...words) => run([...words, '--data', data], { env: { HF_ENDPOINT: hub.url } });
  const path = (name = '') => join(data, 'models', name);
  mkdirSync(path());
  const files = () => readdirSync(path()).filter((it) => it !== 'locks');
  const weightLoads = () => hub.loads.filter((it) => it.url.includes('.safetensors'));
  return { hub, murmur, path, files, weightLoads };
}

for (const architecture of ['LlamaForCausalLM', 'SmolLM3ForCausalLM', 'GraniteForCausalLM']) {
  test(`${architecture} in shards becomes a model with its tokens and template`, async (t) => {
    const repos = { 'maker/Tiny': checkpoint({ architectures: [architecture] }) };
    const { murmur, path, files } = await place(t, repos);
    const { stdout, stderr } = await murmur('pull', 'maker/Tiny');
    assert.match(stdout, /^Tiny .* is ready/, stderr);
    assert.deepEqual(files(), ['Tiny.gguf', 'Tiny.json']);
    const node = await startNode(t, 'desk', ['--model', path('Tiny.gguf'), '--gpu', 'off']);
    const question = ask('hi!', { model: 'local', max_tokens: 1, grammar: 'root ::= "a"' });
    assert.equal((await node.client.chat.completions.create(question)).usage.prompt_tokens, 3);
    assert.match((await murmur('pull', 'maker/Tiny')).stdout, /already here/);
    assert.match((await murmur('pull', 'maker/Tiny:q4_0')).stdout, /^Tiny-Q4_0 .* is ready/);
    assert.match((await murmur('pull', 'maker/Tiny:IQ1_S')).stderr, /choose one of Q4_0/);
  });
}

/** Converts these files, and resolves with a function that posts to a node with the result. */
async function converted(t, files) {
  const { murmur, path } = await place(t, { 'maker/Tiny': files });
  const { code, stderr } = await murmur('pull', 'maker/Tiny');
  assert.equal(code, 0, stderr);
  const node = await startNode(t, 'desk', ['--model', path('Tiny.gguf'), '--gpu', 'off']);
  const headers = { 'Content-Type': 'application/json' };
  return async (route, body) =>
    (await fetch(node.url + route, { method: 'POST', headers, body: JSON.stringify(body) })).json();
}

test("a model keeps its maker's ends, sampling, shards and template for tools", async (t) => {
  const post = await converted(t, {
    ...checkpoint(),
    'generation_config.json': json({
      eos_token_id: [257, 120, 121, 122],
      top_k: 7,
      repetition_penalty: 1.25,
    }),
    'additional_chat_templates/tool_use.jinja': Buffer.from(
      'Use {{ tools | tojson }}: {{ messages[0].content }}',
    ),
    'model.safetensors.index.json': json({ weight_map: { a: first, b: second } }),
    'model-00001-of-00003.safetensors': shard(ends),
  });
  const forced = (token) =>
    post('/completion', { prompt: 'hi', n_predict: 3, logit_bias: [[token, 99]] });
  for (const token of [120, 121, 122, 257]) assert.equal((await forced(token)).stop_type, 'eos');
  const { content, generation_settings: settings } = await forced(119);
  assert.deepEqual([content, settings.top_k, settings.repeat_penalty], ['www', 7, 1.25]);
  const tools = [{ type: 'function', function: { name: 'sky', parameters: {} } }];
  assert.match(
    (await post('/apply-template', ask('hi', { model: 'local', tools }))).prompt,
    /^Use .*sky/,
  );
});

test('pieces without a tokenizer.model are joined in the order of their merges', async (t) => {
  const bytes = byteTokens.map((_, it) => `<0x${it.toString(16).toUpperCase().padStart(2, '0')}>`);
  const vocab = Object.fromEntries(
    [...bytes, 'ab', '<|im_end|>', 'bc', '▁'].map((it, id) => [it, id]),
  );
  const model = { type: 'BPE', byte_fallback: true, vocab, merges: ['b c', 'a b'] };
  const post = await converted(t, checkpoint({}, { model }));
  assert.deepEqual(
    (await post('/tokenize', { content: 'abc ab' })).tokens,
    [259, 97, 258, 259, 256],
  );
});

test('a model without a template is called what it is', async (t) => {
  const files = checkpoint();
  delete files['chat_template.jinja'];
  const { murmur } = await place(t, { 'maker/Tiny': files });
  assert.match((await murmur('pull', 'maker/Tiny')).stdout, /no chat template/);
});

test('a folder of links gives the same file as the hub, and stays as it is', async (t) => {
  const [here, there] = [await place(t), await place(t, { 'maker/Tiny': checkpoint() })];
  const [blobs, folder] = [scratch(t), join(scratch(t), '模型 1', 'Tiny')];
  mkdirSync(folder, { recursive: true });
  for (const [name, bytes] of Object.entries(checkpoint())) {
    writeFileSync(join(blobs, name), bytes);
    symlinkSync(join(blobs, name), join(folder, name));
  }
  assert.equal((await here.murmur('pull', `${folder}/`)).code, 0);
  await there.murmur('pull', 'maker/Tiny');
  assert.ok(readFileSync(here.path('Tiny.gguf')).equals(readFileSync(there.path('Tiny.gguf'))));
  assert.deepEqual(readdirSync(folder), Object.keys(checkpoint()).sort());
  assert.match((await here.murmur('pull', folder)).stdout, /already here/);
  writeFileSync(join(blobs, 'chat_template.jinja'), '{{ messages[0].content }}');
  assert.match((await here.murmur('pull', folder)).stdout, /is ready/);
  assert.match((await here.murmur('pull', scratch(t))).stderr, /lacks config\.json/);
});

test("a hub without a known GGUF gives the maker's weights, after their size", async (t) => {
  const { hub, murmur } = await place(t, { 'HuggingFaceTB/SmolLM2-360M-Instruct': checkpoint() });
  hub.hubFaults = [{ status: 503 }];
  const busy = await murmur('pull', 'smollm2-360m-instruct', '--retries', '0');
  assert.deepEqual([busy.code, hub.loads.length], [1, 0], 'a passing fault is no reason');
  hub.unknown = 403;
  // As on some mirrors, only the tree has the sizes and hashes.
  hub.list = (repo, files, response) => {
    const siblings = Object.keys(files).map((rfilename) => ({ rfilename }));
    const tree = Object.entries(files).map(([path, it]) => ({
      path,
      size: it.length,
      lfs: { oid: sha256(it) },
    }));
    response.end(json(response.req.url.includes('/tree/') ? tree : { siblings }));
  };
  const { stderr } = await murmur('pull', 'smollm2-360m-instruct');
  assert.match(stderr, /which are larger.*the download has \d+ MB.*converting/s);
  assert.match((await murmur('pull', 'smollm2-360m-instruct')).stdout, /already here/);
});

test('a broken download goes on in its shard', async (t) => {
  const { hub, murmur, weightLoads } = await place(t, { 'maker/Tiny': checkpoint() });
  hub.faults = [null, null, null, null, null, { cutAfter: 5000 }];
  assert.equal((await murmur('pull', 'maker/Tiny', '--retries', '0')).code, 1);
  assert.equal((await murmur('pull', 'maker/Tiny')).code, 0);
  assert.deepEqual(
    weightLoads().map((it) => it.headers.range),
    [undefined, undefined, 'bytes=5000-'],
  );
});

test('a failed quantisation needs no second download, and rm deletes what it kept', async (t) => {
  const broken = shard(layer, (name, shape) => randomWeights(name, shape).fill(NaN, 64));
  const repos = { 'maker/Tiny': { ...checkpoint(), [second]: broken } };
  const { murmur, files, weightLoads } = await place(t, repos);
  for (const attempt of ['first', 'second']) {
    assert.match((await murmur('pull', 'maker/Tiny')).stderr, /cannot quantise.*invalid/, attempt);
  }
  assert.equal(weightLoads().length, 2);
  await murmur('rm', 'Tiny');
  assert.deepEqual(files(), []);
});

test('another layout is refused with its cause, if possible before the weights', async (t) => {
  const withBias = shard({ ...layer, 'model.layers.0.mlp.up_proj.bias': [96] });
  const cases = [
    [checkpoint({ architectures: ['PhiForCausalLM'] }), /architecture is PhiForCausalLM/, 0],
    [checkpoint({ rope_scaling: { type: 'yarn' } }), /rope_scaling\.type/, 0],
    [checkpoint({ quantization_config: { bits: 4 } }), /already rounded/, 0],
    [checkpoint({}, { pre_tokenizer: { type: 'Whitespace' } }), /splits words/, 0],
    [checkpoint({}, { model: { byte_fallback: true } }), /no tokenizer\.model/, 0],
    [{ ...checkpoint(), 'adapter_config.json': json({}) }, /LoRA adapter.*merge_and_unload/, 0],
    [checkpoint({ tie_word_embeddings: false }), /lack lm_head/, 2],
    [{ ...checkpoint(), [second]: withBias }, /up_proj\.bias has no place/, 2],
  ];
  for (const [repo, cause, loads] of cases) {
    const { murmur, files, weightLoads } = await place(t, { 'maker/Tiny': repo });
    assert.match((await murmur('pull', 'maker/Tiny')).stderr, cause);
    assert.deepEqual([files(), weightLoads().length], [[], loads]);
  }
});
