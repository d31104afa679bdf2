// Clusters whose first member has a model that is too big for it.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { buildDir, eventually, gossipNode, scratch } from './murmur.mjs';

export const slow = 90_000;
export const engineFlags = ['--ctx', '512', '--threads', '1', '--gpu', 'off', '--no-exam'];

/** Writes a model of 8 layers and 67 MB that never ends an answer. */
export function bigModel(t, ...more) {
  const path = join(scratch(t), 'big.gguf');
  const shape = ['--layers', '8', '--embd', '512', '--heads', '8', '--ffn', '2048'];
  const tool = join(buildDir, 'bin', 'murmur-tiny-gguf');
  execFileSync(tool, ['--out', path, '--name', 'big', '--endless', ...shape, ...more]);
  return path;
}

/** The flags of a head that has room for two of that model's layers. */
export const headFlags = (model) => ['--model', model, '--memory', '75M', ...engineFlags];

/** Joins the head's cluster and lends `size`; it has no model, unless `more` names one. */
export function lender(t, name, head, size, { more = [], data } = {}) {
  const flags = ['--lend', size, '--threads', '1', '--no-exam', ...more];
  return gossipNode(t, name, ['join', head.token], flags, data);
}

/** Waits for a line of the node's log, and returns the match. */
export async function logged(node, pattern, timeoutMs = slow) {
  const found = () => node.log.join('').match(pattern);
  await eventually(found, `${node.name} logs ${pattern}`, timeoutMs).catch((error) => {
    throw new Error(`${error.message}\n${node.log.join('')}`);
  });
  return found();
}

/** Waits until the head's model is ready, and returns the layers of each device in its plan. */
export async function standing(head) {
  const isReady = async () => (await head.health()).status === 'ok';
  await eventually(isReady, 'the split model is ready', slow).catch((error) => {
    throw new Error(`${error.message}\n${head.log.join('')}`);
  });
  const plan = head.log.join('').match(/plan: .*/g).at(-1);
  const shares = [...plan.matchAll(/([\w-]+) \((\d+) layer/g)];
  return Object.fromEntries(shares.map(([, name, layers]) => [name, Number(layers)]));
}
