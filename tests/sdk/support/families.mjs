// Small models of random weights, each with the architecture of a real family and the chat template
// that llama.cpp ships for it. They write only lower-case letters, one for each token, without end.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildDir, scratch } from './murmur.mjs';

const bytesOf = (Type, ...values) => Buffer.from(Type.from(values).buffer);
const u32 = (value) => bytesOf(Uint32Array, value);
const u64 = (value) => bytesOf(BigUint64Array, BigInt(value));
const text = (value) => Buffer.concat([u64(Buffer.byteLength(value)), Buffer.from(value)]);
const padded = (bytes) => Buffer.concat([bytes, Buffer.alloc(-bytes.length & 31)]);

/** Returns GGUF's number for the type of a value, and its bytes. */
function typed(value, wholeType = 4) {
  if (typeof value === 'string') return [8, text(value)];
  if (typeof value === 'boolean') return [7, Buffer.from([value])];
  if (Number.isInteger(value)) return [wholeType, u32(value)];
  if (!Array.isArray(value)) return [6, bytesOf(Float32Array, value)];
  const items = value.map((it) => typed(it, 5));
  return [9, Buffer.concat([u32(items[0][0]), u64(items.length), ...items.map((it) => it[1])])];
}

/** `tensors` has [name, shape with the columns first, values, ggml's type if not F32] for each. */
export function gguf(metadata, tensors) {
  const entries = Object.entries(metadata);
  const head = [Buffer.from('GGUF'), u32(3), u64(tensors.length), u64(entries.length)];
  for (const [key, value] of entries) head.push(text(key), u32(typed(value)[0]), typed(value)[1]);
  const data = tensors.map(([, , values]) => padded(Buffer.from(values.buffer)));
  let offset = 0;
  tensors.forEach(([name, shape, , type = 0], i) => {
    head.push(text(name), u32(shape.length), ...shape.map(u64), u32(type), u64(offset));
    offset += data[i].length;
  });
  return Buffer.concat([padded(Buffer.concat(head)), ...data]);
}

/** Returns the same numbers from -`size` to `size` for the same name. */
export function randomWeights(name, shape, size = 0.05) {
  let state = [...name].reduce((hash, it) => (hash * 31 + it.charCodeAt(0)) % 2147483647, 7);
  const next = () => (state = (state * 48271) % 2147483647) / 2147483647;
  return new Float32Array(shape.reduce((a, b) => a * b)).map(() => (2 * next() - 1) * size);
}

const isShown = (byte) => (byte > 32 && byte < 127) || (byte > 160 && byte !== 173);
const allBytes = [...Array(256).keys()];
const hidden = allBytes.filter((it) => !isShown(it));
/** The tokens of byte-level BPE for the 256 bytes. */
export const byteTokens = allBytes.map((it) =>
  String.fromCodePoint(isShown(it) ? it : 256 + hidden.indexOf(it)),
);

const width = 64;
const square = [width, width];
const attention = { attn_q: square, attn_k: square, attn_v: square, attn_output: square };
const feeding = { attn_norm: [width], ffn_gate: square, ffn_up: square, ffn_down: square };
const llamaLayer = { ...attention, ...feeding, ffn_norm: [width] };
const headNorms = { attn_q_norm: [width], attn_k_norm: [width] };
const normedLayer = { ...llamaLayer, ...headNorms };
const gemmaLayer = { ...normedLayer, post_attention_norm: [width], post_ffw_norm: [width] };
const without = (layer, pattern) =>
  Object.fromEntries(Object.entries(layer).filter(([name]) => !pattern.test(name)));
const olmoLayer = without(gemmaLayer, /^(attn|ffn)_norm/);
const stateHeads = 32;
/** A recurrent layer of this Qwen3.5 keeps as much as one of Qwen3.5-4B. */
export const stateBytes = stateHeads * 128 * 128 * 4;
const deltaLayer = {
  ...{ attn_qkv: [width, 128 * (2 + stateHeads)], attn_gate: [width, 128 * stateHeads] },
  ...{ ssm_conv1d: [4, 128 * (2 + stateHeads)], 'ssm_dt.bias': [stateHeads], ssm_a: [stateHeads] },
  ...{ ssm_beta: [width, stateHeads], ssm_alpha: [width, stateHeads], ssm_norm: [128] },
  ssm_out: [128 * stateHeads, width],
};
const convolution = {
  'shortconv.conv': [3, width],
  'shortconv.in_proj': [width, 3 * width],
  'shortconv.out_proj': square,
};

/** By architecture. `layers` has the tensors of both layers. */
export const families = {
  llama: { template: 'meta-llama-Llama-3.2-3B-Instruct', layers: [llamaLayer, llamaLayer] },
  smollm3: { template: 'HuggingFaceTB-SmolLM3-3B', layers: [llamaLayer, llamaLayer] },
  granite: {
    template: 'ibm-granite-granite-3.3-2B-Instruct',
    layers: [llamaLayer, llamaLayer],
    sizes: { logit_scale: 1.1, residual_scale: 0.9, embedding_scale: 1.1 },
  },
  // llama.cpp ships no template of OLMo 2. Phi's has its marks, and ignores tools as it does.
  olmo2: { template: 'microsoft-Phi-3.5-mini-instruct', layers: [olmoLayer, olmoLayer] },
  qwen2: { template: 'Qwen-Qwen2.5-7B-Instruct', layers: [llamaLayer, llamaLayer] },
  qwen3: { template: 'Qwen-Qwen3-0.6B', layers: [normedLayer, normedLayer] },
  qwen35: {
    template: 'Qwen3.5-4B',
    layers: [{ ...attention, ...headNorms, attn_q: [width, 2 * width] }, deltaLayer].map((it) => ({
      ...it,
      ...feeding,
      post_attention_norm: [width],
    })),
    sizes: {
      ...{
        'rope.dimension_sections': [11, 11, 10, 0],
        'attention.recurrent_layers': [false, true],
      },
      ...{ 'ssm.conv_kernel': 4, 'ssm.inner_size': 128 * stateHeads, 'ssm.state_size': 128 },
      ...{ 'ssm.time_step_rank': stateHeads, 'ssm.group_count': 1 },
    },
  },
  lfm2: {
    template: 'LFM2.5-Instruct',
    layers: [{ ...feeding, ffn_norm: [width], ...convolution }, normedLayer],
    sizes: { 'shortconv.l_cache': 3, 'attention.head_count_kv': [0, 1] },
    ends: { token_embd_norm: [width] },
  },
  lfm3: {
    template: 'LFM3',
    layers: [
      { ...feeding, ffn_norm: [width], ...convolution },
      { ...normedLayer, attn_gate: [width, 1] },
    ],
    sizes: {
      ...{
        'shortconv.l_cache': 3,
        'attention.head_count_kv': [0, 1],
        'rope.freq_base_swa': 1e4 + 0.5,
      },
      ...{ 'attention.sliding_window': 128, 'attention.sliding_window_pattern': [false, true] },
    },
  },
  // llama.cpp ships no template of Gemma 3, whose turns are those of Gemma 2.
  gemma3: {
    template: 'google-gemma-2-2b-it',
    layers: [gemmaLayer, gemmaLayer],
    sizes: { 'attention.sliding_window': 128, 'attention.sliding_window_pattern': 2 },
  },
  gemma4: {
    template: 'google-gemma-4-31B-it',
    layers: [gemmaLayer, gemmaLayer],
    sizes: {
      ...{ 'attention.sliding_window': 128, 'attention.sliding_window_pattern': [true, false] },
      ...{ 'attention.key_length_swa': width, 'attention.value_length_swa': width },
      embedding_length_per_layer_input: 0,
    },
    ends: { output_norm: [width], rope_freqs: [width / 2] },
  },
};

const experts = { ffn_gate_inp: [width, 8] };
const sharedExpert = { ffn_gate_inp_shexp: [width] };
for (const name of ['gate', 'up', 'down']) {
  experts[`ffn_${name}_exps`] = [...square, 8];
  sharedExpert[`ffn_${name}_shexp`] = square;
}
for (const [dense, more] of [['qwen3'], ['qwen35', sharedExpert]]) {
  const { template, layers, sizes } = families[dense];
  families[`${dense}moe`] = {
    template,
    layers: layers.map((it) => ({ ...without(it, /^ffn_(gate|up|down)/), ...experts, ...more })),
    sizes: { ...sizes, expert_count: 8, expert_used_count: 2, expert_feed_forward_length: width },
  };
}
const gemmaExperts = { ...experts, 'ffn_gate_inp.scale': [width], pre_ffw_norm_2: [width] };
Object.assign(gemmaExperts, { post_ffw_norm_1: [width], post_ffw_norm_2: [width] });
families.gemma4moe = {
  ...families.gemma4,
  written: 'gemma4',
  layers: families.gemma4.layers.map((it) => ({ ...it, ...gemmaExperts })),
  sizes: {
    ...families.gemma4.sizes,
    ...{ expert_count: 8, expert_used_count: 2, expert_feed_forward_length: width },
  },
};

function tensorOf(name, shape) {
  const values = randomWeights(name, shape);
  if (/norm(_\d)?$|freqs$|ln\d?$|\.scale$/.test(name)) values.fill(1);
  if (name.endsWith('ssm_a')) values.fill(-0.01);
  // Every token has a large first number, for which the output layer favours the letters.
  for (let row = 0; row < shape[1]; row += 1) {
    if (name === 'token_embd') values[row * width] = 8;
    if (name === 'output') values[row * width] = row >= 97 && row <= 122 ? 4 : 0;
  }
  return [/ssm_a$|bias$|break$|\.scale$/.test(name) ? name : `${name}.weight`, shape, values];
}

export const prefixed = (prefix, object) =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [`${prefix}.${key}`, value]));
export const tensorsOf = (shapes) => Object.entries(shapes).map((it) => tensorOf(...it));

/** Repeats both layers three times. Gemma 4 also gets the inputs and shared caches of its E2B. */
function deepened(architecture) {
  const { layers, sizes = {}, ...rest } = families[architecture];
  const thrice = (it) => (it.length === 2 ? [...it, ...it, ...it] : it);
  const entries = Object.entries(sizes).map(([key, value]) => [key, thrice(value)]);
  const deep = { ...rest, layers: thrice(layers), sizes: Object.fromEntries(entries) };
  if (architecture === 'lfm3') {
    deep.sizes['attention.sliding_window_pattern'][3] = false;
    deep.ends = { output_norm: [width], rope_freqs: [width / 2] };
  }
  if (architecture !== 'gemma4') return deep;
  const input = { inp_gate: square, proj: square, post_norm: [width] };
  deep.layers = deep.layers.map((it) => ({ ...it, ...input }));
  deep.sizes['attention.shared_kv_layers'] = 2;
  deep.sizes.embedding_length_per_layer_input = width;
  const projection = { per_layer_model_proj: [width, 6 * width], per_layer_proj_norm: [width] };
  return { ...deep, ends: { ...deep.ends, ...projection } };
}

/** Gives a template one day for ever. Random weights write anew for each prompt. */
const withoutClock = (jinja) =>
  jinja
    .replaceAll(/strftime_now\(.*?\)/g, '"26 Jul 2024"')
    .replaceAll(/\b(date_string|datetime)\b/g, 'own_$1'); // llama.cpp sets these to today

/**
 * Writes the model of a family into a folder of its own, and returns its path. In a deep one, the
 * probabilities depend clearly on the whole prompt. `edit` may change the metadata and the tensors.
 */
export function familyModel(t, architecture, metadata = {}, { isDeep = false, edit } = {}) {
  const family = isDeep ? deepened(architecture) : families[architecture];
  const { template, layers, sizes, ends = { output_norm: [width] } } = family;
  const { written = architecture } = family;
  const cache = readFileSync(join(buildDir, 'CMakeCache.txt'), 'utf8');
  const [, source] = cache.match(/^MURMUR_LLAMA_CPP_DIR:\w+=(.*)$/m);
  const jinja = readFileSync(join(source, 'models', 'templates', `${template}.jinja`), 'utf8');
  const controls = ['<bos>', '<eos>', ...new Set(jinja.match(/<\|\w+\|?>|<\w+\|>|<\w+_turn>/g))];
  const added = ['<think>', '</think>', '<fake_token_around_image>', '<global-img>'];
  // Words of the sentence that ends thoughts are single tokens, as in real vocabularies.
  added.push('I have no more time', ' to think, so I answer');
  const plain = [...byteTokens, 'ĊĊ'];
  const tokens = [...plain, ...controls, ...added];
  const table = [width, tokens.length];
  const blocks = layers.map((layer, i) => prefixed(`blk.${i}`, layer));
  const all = {
    'general.architecture': written,
    ...prefixed(written, {
      ...{ block_count: layers.length, context_length: 32768, embedding_length: width },
      ...{ feed_forward_length: width, 'attention.head_count': 1, 'attention.head_count_kv': 1 },
      ...{ 'attention.layer_norm_rms_epsilon': 1e-6, ...sizes },
    }),
    ...prefixed('tokenizer.ggml', {
      ...{ model: 'gpt2', pre: 'qwen2', tokens, merges: ['Ċ Ċ'] },
      token_type: [...plain.map(() => 1), ...controls.map(() => 3), ...added.map(() => 4)],
      ...{ bos_token_id: plain.length, eos_token_id: plain.length + 1 },
    }),
    'tokenizer.chat_template': withoutClock(jinja),
    ...metadata,
  };
  const path = join(scratch(t), `${architecture}.gguf`);
  const shapes = Object.assign({ token_embd: table, output: table }, ends, ...blocks);
  if (ends.per_layer_proj_norm) shapes.per_layer_token_embd = [6 * width, tokens.length];
  const tensors = tensorsOf(shapes);
  for (const [name, , values] of isDeep ? tensors : []) {
    const factor = { token_embd: 40, output: 8, attn_q: 4, attn_k: 4, attn_v: 4, attn_output: 4 };
    const by = factor[name.split('.').at(-2)] ?? 1;
    values.set(values.map((it) => (Math.abs(it) < 1 ? it * by : it)));
    if (name.includes('attn_q_norm')) values.fill(2.5); // the norm undoes the queries' factor
  }
  edit?.(all, tensors);
  writeFileSync(path, gguf(all, tensors));
  return path;
}

/** Returns a projector: Gemma 3's makes 4 tokens of a picture, and Pixtral's up to 1,024. */
export function projector(type = 'gemma3') {
  const layer = { ...attention, attn_out: square, ffn_up: square, ffn_down: square };
  delete layer.attn_output;
  const metadata = {
    ...{ 'general.architecture': 'clip', 'clip.projector_type': type },
    'clip.has_vision_encoder': true,
    ...prefixed('clip.vision', {
      ...{ image_size: 32, patch_size: 4, embedding_length: width, feed_forward_length: width },
      ...{ projection_dim: width, block_count: 1, 'attention.head_count': 1 },
      ...{ 'attention.layer_norm_epsilon': 1e-6, image_mean: [0.5, 0.5, 0.5] },
      image_std: [0.5, 0.5, 0.5],
    }),
  };
  const shapes = {
    ...{ 'v.patch_embd': [4, 4, 3, width], 'v.position_embd': [width, 64] },
    ...prefixed('v.blk.0', { ...layer, ln1: [width], ln2: [width] }),
    ...(type === 'gemma3'
      ? { 'mm.input_projection': square, 'mm.soft_emb_norm': [width] }
      : { 'mm.1': square, 'mm.2': square, 'v.token_embd.img_break': [width] }),
  };
  return gguf(metadata, tensorsOf(shapes));
}
