// Mesa's driver that emulates a GPU. It proves results, and says nothing about speed.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const mesa = join(process.env.MURMUR_CACHE_DIR, 'lavapipe');
const drivers = join(mesa, 'share/vulkan/icd.d');
const driver = readdirSync(drivers).find((it) => it.startsWith('lvp_icd'));

/** llama.cpp ignores that driver unless it is named. */
export const lavapipe = {
  VK_ICD_FILENAMES: join(drivers, driver),
  GGML_VK_VISIBLE_DEVICES: '0',
  MESA_SHADER_CACHE_DIR: mesa,
};

/** The driver takes minutes to compile flash attention, and each size of a step. */
export const fewShaders = ['--flash-attn', 'off', '--ubatch-size', '2', '--always-together'].map(
  (it) => `--engine-arg=${it}`,
);
