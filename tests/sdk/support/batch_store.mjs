// Helpers for the tests of a node's stored batches.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { clientOf, linesAt, requestLine } from './batch_api.mjs';
import { ask, script, startNode } from './murmur.mjs';

/** Returns request lines with the ids r0, r1, ... Each asks for its id, and then for `more`. */
export const requests = (count, more = () => '') =>
  Array.from({ length: count }, (_, i) => requestLine(`r${i}`, ask(`r${i} ${more(i)}`))).join('\n');

/** Starts a node that echoes, on the store in `data`. With `hangs`, it never ends "wait". */
export async function nodeOn(t, data, { hangs = false, ttft = 0, args = [] } = {}) {
  const rules = [...(hangs ? [{ when: 'wait', hang: true }] : []), { echo: true, ttft_ms: ttft }];
  const model = ['--script', script(t, 'm', rules)];
  const node = await startNode(t, 'a', [...model, '--data', data, ...args]);
  return Object.assign(node, { client: clientOf(node) });
}

/** The store of such a node. */
export const storeIn = (data) => join(data, 'jobs', '0');

export async function kill(node) {
  node.signal('SIGKILL');
  await once(node.child, 'exit');
}

/** Runs a statement on a store that no node uses, and returns its rows. */
export function sql(store, statement) {
  const program = `import json, sqlite3, sys
database = sqlite3.connect(sys.argv[1], isolation_level=None)
print(json.dumps(database.execute(sys.argv[2]).fetchall()))
database.close()`;
  return JSON.parse(execFileSync('python3', ['-c', program, join(store, 'jobs.db'), statement]));
}

/** Returns the bytes of all files below a folder, in which a node may be deleting. */
export function bytesIn(folder) {
  const read = (entry) => {
    const path = join(folder, entry.name);
    try {
      return entry.isDirectory() ? bytesIn(path) : readFileSync(path);
    } catch (error) {
      assert.equal(error.code, 'ENOENT');
      return Buffer.alloc(0);
    }
  };
  return Buffer.concat(readdirSync(folder, { withFileTypes: true }).map(read));
}

/** Asserts that each of these requests() has its own answer, once and in order. */
export async function assertAllAnswered(node, batch, count) {
  assert.equal(batch.status, 'completed');
  assert.deepEqual(batch.request_counts, { total: count, completed: count, failed: 0 });
  const lines = await linesAt(node, `files/${batch.output_file_id}/content`);
  const said = (line) => line.response.body.choices[0].message.content.split(' ')[0];
  const expected = Array.from({ length: count }, (_, i) => [`r${i}`, `r${i}`]);
  assert.deepEqual(
    lines.map((line) => [line.custom_id, said(line)]),
    expected,
  );
  return lines;
}
