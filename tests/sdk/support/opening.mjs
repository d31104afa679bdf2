// Starts `murmur open`, and goes through its page as the owner of a new device does.
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { open } from './browser.mjs';
import { eventually, Node, scratch } from './murmur.mjs';

export const onLoopback = ['--gossip', '127.0.0.1:0', '--peer-port', '0', '--port', '0'];

/** Returns a PATH that begins with these shell scripts, and the file with the calls of them. */
export function fakePrograms(t, scripts) {
  const folder = join(scratch(t), 'bin');
  const calls = join(folder, 'calls');
  mkdirSync(folder);
  writeFileSync(calls, '');
  for (const [name, rest] of Object.entries(scripts)) {
    const text = `#!/bin/sh\necho "${name} $*" >>'${calls}'\n${rest}\n`;
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  }
  return { PATH: `${folder}:${process.env.PATH}`, calls };
}

/** Starts a node with these words. Resolves once it listens, and ends it when `t` ends. */
export async function startProgram(t, name, [file, ...words], env) {
  const child = spawn(file, words, { env: { ...process.env, ...env } });
  const log = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => log.push(text));
  }
  const url = () => /listening on (http\S+)/.exec(log.join(''))?.[1];
  const node = new Node(name, child, '', log);
  t.after(() => node.stop());
  await eventually(() => url() || child.exitCode !== null, `${name} listens`, 120_000);
  if (!url()) throw new Error(`${name} has ended:\n${log.join('')}`);
  return new Node(name, child, url(), log);
}

export async function firstPage(t, node, options) {
  const page = await open(t, node, options);
  await page.locator('.setup h2').waitFor();
  return page;
}

export const atModels = (page) => page.locator('a[href="#models"][aria-current]').waitFor();

/** Joins the cluster of `member` with the two pages alone. Ends on the view Models. */
export async function joinOnPages(t, page, member) {
  const theirs = await open(t, member);
  await page.getByRole('button', { name: 'Join its cluster' }).click();
  const found = page.getByRole('region', { name: member.name });
  const digits = await found.locator('output').textContent();
  await found.getByRole('button', { name: 'It shows the same digits' }).click();
  await page.getByText('Now let this device in there.').waitFor();
  const request = theirs.locator('.joining', { hasText: digits });
  await request.getByRole('button', { name: 'Yes, let it in' }).click();
  await atModels(page);
}

/** Resolves with the names of the members that are alive, once there are so many. */
export async function membersOf(node, count) {
  let names = [];
  const look = async () => {
    const { members } = await (await fetch(`${node.url}/murmur/peers`)).json();
    names = members.filter((it) => it.state === 'alive').map((it) => it.name);
    return names.length === count;
  };
  await eventually(look, `${node.name} knows ${count} members`, 60_000);
  return names.sort();
}
