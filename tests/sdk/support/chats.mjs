// Long chats with made-up models, which have one token for each letter.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

export const engine = ['--threads', '1', '--gpu', 'off', '--log-level', 'debug'];

/** Returns a text of this many tokens, in which no stretch repeats. */
export function story(seed, tokens) {
  let state = seed;
  const letter = () => 'abcdefghijklmnopqrstuvw   '[(state = (state * 48271) % 2147483647) % 26];
  return `${Array.from({ length: tokens - 1 }, letter).join('')}.`.replace(/^ /, 'a');
}

export class Chat {
  constructor(system, fields = {}) {
    this.messages = system ? [{ role: 'system', content: system }] : [];
    this.fields = fields;
  }

  /** Sends the messages so far and a question, and leaves the chat as it is. */
  async probe(node, question, fields = {}) {
    const reply = await node.client.chat.completions.create({
      ...{ model: 'murmur', messages: [...this.messages, { role: 'user', content: question }] },
      ...{ max_tokens: 8, grammar: 'root ::= "abcdefg"', logprobs: true, top_logprobs: 1 },
      ...{ chat_template_kwargs: { enable_thinking: false }, ...this.fields, ...fields },
    });
    const { prompt_tokens: tokens, prompt_tokens_details: details } = reply.usage;
    return {
      reply,
      tokens,
      read: tokens - (details?.cached_tokens ?? 0),
      odds: reply.choices[0].logprobs.content.map((it) => it.top_logprobs[0].logprob),
    };
  }

  /** Takes a turn. `again` counts the tokens that were read although they were not new. */
  async ask(node, question = 'And then?', fields = {}) {
    const turn = await this.probe(node, question, fields);
    const again = turn.read - (turn.tokens - (this.tokens ?? 0));
    this.tokens = turn.tokens;
    this.messages.push(
      { role: 'user', content: question },
      { role: 'assistant', content: turn.reply.choices[0].message.content },
    );
    return { ...turn, again };
  }
}

export const distance = (a, b) => Math.max(...a.odds.map((it, i) => Math.abs(it - b.odds[i])));
// ggml adds up the attention of a step with few tokens in 16 bits.
export const rounding = 0.02;

/** Returns the paths of all states in a data folder. */
export const stateFiles = (data) =>
  readdirSync(join(data, 'states'), { recursive: true })
    .filter((name) => /\.(own|member)$/.test(name))
    .map((name) => join(data, 'states', name));
