// Mesa's driver that emulates a GPU. It proves results, and says nothing about speed.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const drivers = '/usr/share/vulkan/icd.d';
const driver = readdirSync(drivers).find((it) => it.startsWith('lvp_icd'));

/** llama.cpp ignores that driver unless it is named. */
export const lavapipe = {
  VK_ICD_FILENAMES: join(drivers, driver),
  GGML_VK_VISIBLE_DEVICES: '0',
  MESA_SHADER_CACHE_DIR: process.env.MURMUR_CACHE_DIR,
};

/** Debian 12's version takes minutes to compile flash attention, and can crash in it. */
export const plainAttention = ['--engine-arg=--flash-attn', '--engine-arg=off'];

/** Returns the words that start another program in place of this build's, for memberNode(). */
export const instead = (program) => ['sh', '-c', 'shift; exec "$0" "$@"', program];
