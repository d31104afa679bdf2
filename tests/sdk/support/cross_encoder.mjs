// Tiny cross-encoders with random weights, as Hugging Face's Transformers saves them, and the
// scores that they must give.
const width = 32;
const inner = 48; // no multiple of 32, so one matrix cannot be stored in blocks
const heads = 2;
const words = ['who', 'owns', 'the', 'red', 'boat', 'anna', 'rain', 'falls'];

const special = (id, content) => ({ id, content, special: true });
const mark = (id, type = 0) => ({ SpecialToken: { id, type_id: type } });
const text = (id, type = 0) => ({ Sequence: { id, type_id: type } });
const numbered = (tokens) => Object.fromEntries(tokens.map((token, id) => [token, id]));

const kinds = {
  bert: {
    config: { architectures: ['BertForSequenceClassification'], type_vocab_size: 2 },
    classifier: ['bert.pooler.dense', 'classifier'],
    firstPosition: 0,
    between: [2],
    tokenizer: {
      added_tokens: ['[CLS]', '[PAD]', '[SEP]', '[UNK]'].map((token, id) => special(id, token)),
      normalizer: { type: 'BertNormalizer', lowercase: true },
      post_processor: {
        type: 'TemplateProcessing',
        pair: [mark('[CLS]'), text('A'), mark('[SEP]'), text('B', 1), mark('[SEP]', 1)],
        special_tokens: { '[CLS]': { ids: [0] }, '[SEP]': { ids: [2] } },
      },
      model: {
        continuing_subword_prefix: '##',
        unk_token: '[UNK]',
        vocab: numbered(['[CLS]', '[PAD]', '[SEP]', '[UNK]', ...words]),
      },
    },
  },
  roberta: {
    config: { architectures: ['XLMRobertaForSequenceClassification'], type_vocab_size: 1 },
    classifier: ['classifier.dense', 'classifier.out_proj'],
    firstPosition: 2,
    between: [2, 2],
    tokenizer: {
      added_tokens: ['<s>', '<pad>', '</s>', '<unk>'].map((token, id) => special(id, token)),
      post_processor: { type: 'RobertaProcessing', cls: ['<s>', 0], sep: ['</s>', 2] },
      model: {
        unk_id: 3,
        vocab: ['<s>', '<pad>', '</s>', '<unk>', ...words.map((w) => `▁${w}`)].map((t) => [t, -1]),
      },
    },
  },
};

/** Returns the names and shapes of the tensors. */
function shapesOf(kind, config) {
  const shapes = {};
  const layer = (name, ...shape) => {
    shapes[`${name}.weight`] = shape;
    shapes[`${name}.bias`] = [shape[0]];
  };
  const input = `${kind}.embeddings`;
  shapes[`${input}.word_embeddings.weight`] = [config.vocab_size, width];
  shapes[`${input}.token_type_embeddings.weight`] = [config.type_vocab_size, width];
  shapes[`${input}.position_embeddings.weight`] = [config.max_position_embeddings, width];
  layer(`${input}.LayerNorm`, width);
  const at = `${kind}.encoder.layer.0`;
  for (const part of ['self.query', 'self.key', 'self.value', 'output.dense']) {
    layer(`${at}.attention.${part}`, width, width);
  }
  layer(`${at}.attention.output.LayerNorm`, width);
  layer(`${at}.intermediate.dense`, inner, width);
  layer(`${at}.output.dense`, width, inner);
  layer(`${at}.output.LayerNorm`, width);
  layer(kinds[kind].classifier[0], width, width);
  layer(kinds[kind].classifier[1], 1, width);
  return shapes;
}

export function safetensors(shapes, weights) {
  const table = { __metadata__: { format: 'pt' } };
  const data = [];
  let offset = 0;
  for (const [name, shape] of Object.entries(shapes)) {
    const bytes = Buffer.from(new Float32Array(weights[name]).buffer);
    table[name] = { dtype: 'F32', shape, data_offsets: [offset, offset + bytes.length] };
    offset += bytes.length;
    data.push(bytes);
  }
  const json = Buffer.from(JSON.stringify(table));
  const length = Buffer.from(new BigUint64Array([BigInt(json.length)]).buffer);
  return Buffer.concat([length, json, ...data]);
}

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);
const add = (...vectors) => vectors[0].map((_, i) => sum(vectors.map((vector) => vector[i])));
const dot = (a, b) => sum(a.map((x, i) => x * b[i]));
const gelu = (x) => (x / 2) * (1 + Math.tanh(Math.sqrt(2 / Math.PI) * (x + 0.044715 * x ** 3)));

/** Returns what the first token gathers from all. */
function attend(query, keys, values) {
  const size = width / heads;
  return query.map((_, i) => {
    const head = (vector) => vector.slice(i - (i % size), i - (i % size) + size);
    const shares = keys.map((key) => Math.exp(dot(head(query), head(key)) / Math.sqrt(size)));
    return sum(shares.map((share, token) => share * values[token][i])) / sum(shares);
  });
}

/** A checkpoint of the kind 'bert' or 'roberta' with one layer. `files` are its repository's. */
export class CrossEncoder {
  constructor(kind) {
    this.kind = kind;
    this.config = {
      ...kinds[kind].config,
      id2label: { 0: 'LABEL_0' },
      num_hidden_layers: 1,
      hidden_size: width,
      intermediate_size: inner,
      num_attention_heads: heads,
      vocab_size: 4 + words.length + 1, // one more than the tokenizer has
      max_position_embeddings: 64,
    };
    const shapes = shapesOf(kind, this.config);
    let state = 1;
    const random = () => (state = (state * 48271) % 2147483647) / 2147483647 - 0.5;
    this.weights = {};
    for (const [name, [rows, columns = 1]] of Object.entries(shapes)) {
      const mean = name.endsWith('LayerNorm.weight') ? 1 : 0;
      this.weights[name] = Array.from({ length: rows * columns }, () => mean + random() * 0.7);
    }
    this.files = {
      'config.json': Buffer.from(JSON.stringify(this.config)),
      'tokenizer.json': Buffer.from(JSON.stringify(kinds[kind].tokenizer)),
      'model.safetensors': safetensors(shapes, this.weights),
    };
  }

  row(name, index, length = width) {
    return this.weights[`${name}.weight`].slice(index * length, (index + 1) * length);
  }

  linear(name, x) {
    const biases = this.weights[`${name}.bias`];
    return biases.map((bias, i) => bias + dot(this.row(name, i, x.length), x));
  }

  norm(name, x) {
    const centred = x.map((value) => value - sum(x) / width);
    const spread = Math.sqrt(dot(centred, centred) / width);
    const scaled = this.row(name, 0).map((weight, i) => (weight * centred[i]) / spread);
    return add(scaled, this.weights[`${name}.bias`]);
  }

  embed(query, passage) {
    const { between, firstPosition } = kinds[this.kind];
    const tokensOf = (line) => line.split(' ').map((word) => 4 + words.indexOf(word));
    const first = [0, ...tokensOf(query), ...between];
    const input = `${this.kind}.embeddings`;
    return [...first, ...tokensOf(passage), 2].map((token, place) => {
      const type = place < first.length ? 0 : this.config.type_vocab_size - 1;
      const vector = add(
        this.row(`${input}.word_embeddings`, token),
        this.row(`${input}.token_type_embeddings`, type),
        this.row(`${input}.position_embeddings`, firstPosition + place),
      );
      return this.norm(`${input}.LayerNorm`, vector);
    });
  }

  /** Returns the score of a passage, as Transformers computes it. */
  score(query, passage) {
    const at = `${this.kind}.encoder.layer.0`;
    const tokens = this.embed(query, passage);
    const all = (part) => tokens.map((x) => this.linear(`${at}.attention.self.${part}`, x));
    const gathered = attend(all('query')[0], all('key'), all('value'));
    const attended = add(tokens[0], this.linear(`${at}.attention.output.dense`, gathered));
    const x = this.norm(`${at}.attention.output.LayerNorm`, attended);
    const hidden = this.linear(`${at}.intermediate.dense`, x).map(gelu);
    const fed = add(x, this.linear(`${at}.output.dense`, hidden));
    const y = this.norm(`${at}.output.LayerNorm`, fed);
    const [pooler, classifier] = kinds[this.kind].classifier;
    return this.linear(classifier, this.linear(pooler, y).map(Math.tanh))[0];
  }
}

/** Returns the files of the same encoder as an embedding model: no classifier, and a pooling. */
export function embedderFiles(kind, pooling = 'mean_tokens') {
  const { config, weights, files } = new CrossEncoder(kind);
  const bare = (tensors) =>
    Object.fromEntries(
      Object.entries(tensors)
        .filter(([name]) => name.startsWith(`${kind}.e`))
        .map(([name, value]) => [name.slice(kind.length + 1), value]),
    );
  const architectures = [config.architectures[0].replace('ForSequenceClassification', 'Model')];
  return {
    ...files,
    'config.json': Buffer.from(JSON.stringify({ ...config, architectures, id2label: undefined })),
    'model.safetensors': safetensors(bare(shapesOf(kind, config)), bare(weights)),
    '1_Pooling/config.json': Buffer.from(JSON.stringify({ [`pooling_mode_${pooling}`]: true })),
  };
}
