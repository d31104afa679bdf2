// The zip for Windows under Wine, with a real model on an emulated GPU, beside a Linux node.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { lavapipe, fewShaders } from '../gpu/lavapipe.mjs';
import { logged } from '../sdk/support/lending.mjs';
import { eventually, instead, memberNode, required, run, scratch } from '../sdk/support/murmur.mjs';
import { onLoopback } from '../sdk/support/opening.mjs';

test('a Windows PC answers on its GPU for a Linux laptop', async (t) => {
  const place = join(scratch(t), '我的 下載');
  execFileSync('unzip', ['-q', required('MURMUR_WINDOWS_ZIP'), '-d', place]);
  const program = join(place, readdirSync(place)[0], 'murmur.exe');
  const screen = spawn('Xvfb', ['-displayfd', '1', '-nolisten', 'tcp']); // Wine's Vulkan needs one
  t.after(() => screen.kill());
  const DISPLAY = `:${parseInt(await once(screen.stdout, 'data'), 10)}`;
  const wine = { WINEPREFIX: scratch(t), WINEDEBUG: '-all', LC_ALL: 'C.UTF-8', DISPLAY };
  const env = { ...process.env, ...lavapipe, ...wine, WINEDLLOVERRIDES: 'mscoree,mshtml=' };
  execFileSync('wineserver', ['--persistent'], { env, stdio: 'ignore' });
  t.after(() => execFileSync('wineserver', ['--kill'], { env }));
  execFileSync('wine', ['wineboot'], { env, stdio: 'ignore' });

  const under = instead(required('MURMUR_LINUX_PROGRAM'));
  const empty = [...onLoopback, '--model', 'none'];
  const laptop = await memberNode(t, 'laptop', ['up'], empty, { under });
  const flags = ['--name', 'pc', '--gpu', 'on', '--ctx', '256', '--guesser', 'off', ...onLoopback];
  flags.push(...fewShaders);
  const model = `Z:${required('MURMUR_SMOLLM2_135M')}`;
  const child = spawn('wine', [program, 'join', laptop.token, '--model', model, ...flags], { env });
  const pc = { name: 'pc', log: [] };
  for (const it of [child.stdout, child.stderr]) it.on('data', (text) => pc.log.push(text));
  await logged(pc, /the engine uses the GPU llvmpipe/, 300_000);
  const peers = async () => (await run(['peers', '--node', laptop.url])).stdout;
  await eventually(async () => (await peers()).includes('on GPU'), 'the laptop sees the GPU');

  const messages = [{ role: 'system', content: 'Help.' }];
  messages.push({ role: 'user', content: 'What is the capital of France?' });
  const question = { model: 'murmur', messages, temperature: 0, max_tokens: 8 };
  const reply = await laptop.client.chat.completions.create(question);
  assert.match(reply.choices[0].message.content, /Paris/);
  assert.doesNotMatch(pc.log.join(''), /switches from the GPU/);
});
