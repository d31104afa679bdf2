// Real nodes whose scripted models know a few facts, for tests of scans, libraries and vectors.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ask, eventually, memberNode, scratch, script } from './murmur.mjs';

export const shed = 'The code of the bicycle shed is 7391.';
export const question = 'What is the code of the bicycle shed?';

/** Starts a member whose model says the first of `facts` that it is shown. `env`: NAME=VALUE. */
export function reader(t, name, options = {}) {
  const { verb = ['up'], facts = [shed], flags = [], env = [], data } = options;
  const rules = [
    { when: 'Reply Yes or No.', answer: 'Yes', odds: { Yes: 0.99, No: 0.01 } },
    ...facts.map((fact) => ({ when: fact, answer: fact })),
    { answer: 'Nobody knows.' },
  ];
  const place = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0', '--threads', '1'];
  const args = [...place, '--script', script(t, 'm', rules), ...flags];
  return memberNode(t, name, verb, args, { data, under: ['env', ...env] });
}

/** Starts desk and pi, each with options for reader(), and waits until they know each other. */
export async function deskAndPi(t, ofDesk, ofPi) {
  const desk = await reader(t, 'desk', ofDesk);
  const pi = await reader(t, 'pi', { ...ofPi, verb: ['join', desk.token] });
  const knows = (node) => / joined$/m.test(node.log.join(''));
  await eventually(() => knows(desk) && knows(pi), 'they know each other');
  return { desk, pi };
}

/** Asks about `{ name: bytes }`. Returns the report, with the answer's `text` and all `notes`. */
export async function askAbout(node, files, { model = 'murmur:lookup', text = question } = {}) {
  const parts = Object.entries(files).map(([filename, bytes]) => ({
    type: 'file',
    file: { filename, file_data: Buffer.from(bytes).toString('base64') },
  }));
  const request = ask([...parts, { type: 'text', text }], { model, murmur: { sources: 'apart' } });
  const { choices, murmur } = await node.client.chat.completions.create(request);
  const notes = murmur.reading.notes.join('\n');
  return { ...murmur.reading, notes, text: choices[0].message.content };
}

export function assertCites({ citations, notes }, fact, place) {
  const cited = citations.find(({ quote }) => quote.includes(fact));
  assert.ok(cited, `"${fact}" is not among ${JSON.stringify(citations)}\n${notes}`);
  assert.deepEqual(cited, { ...cited, ...place });
}

/** Writes `{ path: content }` into a new folder with this name. Returns the folder. */
export function folderOf(t, name, files) {
  const folder = join(scratch(t), name);
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}
