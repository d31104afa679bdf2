// The models of families.mjs with the tensor types of their published files, and with MTP heads.
import { createHash } from 'node:crypto';
import { families, familyModel, prefixed, tensorsOf } from './families.mjs';

/** ggml's number, a block's weights and bytes, and its scales by their places. */
const types = {
  Q4_0: [2, 32, 18, { 0: 6e-3 }],
  Q5_0: [6, 32, 22, { 0: 3e-3 }],
  Q8_0: [8, 32, 34, { 0: 4e-4 }],
  Q4_K: [12, 256, 144, { 0: 1.2e-4, 2: 9e-4 }],
  Q5_K: [13, 256, 176, { 0: 7e-5, 2: 1.085e-3 }],
  Q6_K: [14, 256, 210, { 208: 2e-5 }],
  BF16: [30, 1, 2, {}],
};

function half(number) {
  const exponent = Math.max(Math.floor(Math.log2(number)), -14);
  return Math.round((exponent + 14 + number / 2 ** exponent) * 1024);
}

function randomBlocks(name, shape, type) {
  const [number, weights, size, scales] = types[type];
  const outputLength = (shape.reduce((a, b) => a * b) / weights) * size;
  const bytes = new Uint8Array(createHash('shake128', { outputLength }).update(name).digest());
  const view = new DataView(bytes.buffer);
  for (const [place, scale] of Object.entries(scales)) {
    for (let at = +place; at < bytes.length; at += size) view.setUint16(at, half(scale), true);
  }
  for (let at = 1; type === 'BF16' && at < bytes.length; at += 2)
    bytes[at] = (bytes[at] & 128) | 60;
  return [name, shape, bytes, number];
}

/** The catalogue has Gemma 4 in Q4_0, and of the others mostly Q4_K_M. */
function typeOf(architecture, name) {
  const isTable = /^(token_embd|output)\./.test(name);
  if (name.startsWith('per_layer_model_proj')) return 'BF16';
  if (architecture.startsWith('gemma4')) return isTable ? 'Q8_0' : 'Q4_0';
  // The smallest models of these are not a multiple of 256 wide.
  if (/qwen2|gemma3/.test(architecture) && !/ffn_down/.test(name)) return isTable ? 'Q8_0' : 'Q5_0';
  if (/ssm_(alpha|beta)|shexp/.test(name)) return 'Q8_0';
  if (/attn_qkv|ssm_out/.test(name)) return 'Q5_K';
  return isTable || /[024]\.(attn_v|ffn_down)/.test(name) ? 'Q6_K' : 'Q4_K';
}

/** Its rows are 256 wide, as those types need. A small one has the first two of the six layers. */
export function publishedModel(t, architecture, { isSmall = false } = {}) {
  const edit = (metadata, tensors) => {
    for (const [key, value] of Object.entries(metadata)) {
      if (/length/.test(key) && value === 64) metadata[key] = 256;
      if (/ssm\.(inner_size|time_step_rank)/.test(key)) metadata[key] = value / 16;
    }
    const wide = { 32: 128, 64: 256, 128: 512, 192: 768, 384: 1536 };
    const twoHeads = { 32: 2, 64: 256, 4096: 256, 4352: 512 };
    tensors.forEach(([name, narrow], i) => {
      const shape = narrow.map(
        (it) => (/ssm|qkv|attn_gate/.test(name) ? twoHeads : wide)[it] ?? it,
      );
      const staysFloat = shape.length === 1 || /conv(1d)?\.weight|ffn_gate_inp/.test(name);
      tensors[i] = staysFloat
        ? tensorsOf({ [name.replace('.weight', '')]: shape })[0]
        : randomBlocks(name, shape, typeOf(architecture, name));
      if (name === 'output.weight') {
        // Only a to h have scores, so that a relative is often right.
        const row = tensors[i][2].length / shape[1];
        tensors[i][2].fill(0, 0, 97 * row).fill(0, 105 * row);
      }
      // Gemma 4 does not scale its scores.
      if (architecture.startsWith('gemma4') && name.includes('q_norm')) tensors[i][2].fill(1 / 16);
    });
  };
  return familyModel(t, architecture, {}, { isDeep: !isSmall, edit });
}

/** Sets a matrix to zeros, with a one in the row and column that `place` gives for each letter. */
function setLetters(tensors, name, place) {
  const [, [columns], values] = tensors.find(([it]) => it === `${name}.weight`);
  values.fill(0);
  for (let letter = 0; letter < 26; letter += 1) {
    const [row, column] = place(letter, (letter + 1) % 26);
    values[row * columns + column] = 1;
  }
}

function silenceLayers(tensors) {
  for (const [name, , values] of tensors) {
    if (/attn_output|ssm_out|ffn_down/.test(name)) values.fill(0);
    if (/output_scale/.test(name)) values.fill(1);
  }
}

function becomeGemmasHead(metadata, tensors) {
  const sizes = { embedding_length: 32, embedding_length_out: 64, nextn_predict_layers: 2 };
  Object.assign(sizes, { 'attention.key_length': 64, 'attention.value_length': 64 });
  for (const [key, value] of Object.entries({ ...metadata, ...prefixed('gemma4', sizes) })) {
    metadata[key.replace('gemma4', 'gemma4-assistant')] = value;
  }
  metadata['general.architecture'] = 'gemma4-assistant';
  const [up, down, norm] = [[32, 64], [64, 32], [32]];
  const layer = {
    ...{ attn_q: up, attn_output: down, ffn_gate: up, ffn_up: up, ffn_down: down },
    ...{ attn_norm: norm, ffn_norm: norm, post_attention_norm: norm, post_ffw_norm: norm },
    ...{ attn_q_norm: [64], layer_output_scale: [1] },
  };
  const own = tensorsOf({
    ...{ token_embd: [32, tensors[0][1][1]], output_norm: norm, rope_freqs: [32] },
    ...{ 'nextn.pre_projection': [128, 32], 'nextn.post_projection': up },
    ...{ ...prefixed('blk.0', layer), ...prefixed('blk.1', layer) },
  });
  tensors.splice(0, Infinity, ...own);
  silenceLayers(tensors);
  setLetters(tensors, 'nextn.pre_projection', (it, next) => [next, 64 + it]);
  setLetters(tensors, 'nextn.post_projection', (it) => [it, it]);
  setLetters(tensors, 'token_embd', (it, next) => [97 + next, it]);
}

/**
 * Returns a model that recites the alphabet, and Gemma's file with its head. The head ignores the
 * tokens, so it is right only if it gets the right hidden states.
 */
export function recitingModel(t, architecture) {
  const isApart = architecture === 'gemma4';
  const edit = (metadata, tensors) => {
    if (!isApart) {
      const head = prefixed('nextn', { eh_proj: [128, 64], enorm: [64], hnorm: [64] });
      tensors.push(
        ...tensorsOf(prefixed('blk.2', { ...families[architecture].layers[0], ...head })),
      );
      setLetters(tensors, 'blk.2.nextn.eh_proj', (it, next) => [next, 64 + it]);
      const sizes = { block_count: 3, nextn_predict_layers: 1 };
      sizes['attention.recurrent_layers'] = [false, true, false];
      Object.assign(metadata, prefixed(architecture, sizes));
    }
    silenceLayers(tensors);
    setLetters(tensors, 'token_embd', (it) => [97 + it, it]);
    setLetters(tensors, 'output', (it, next) => [97 + next, it]);
  };
  const write = (how) => familyModel(t, architecture, {}, { edit: how });
  return { model: write(edit), head: isApart ? write(becomeGemmasHead) : undefined };
}
