// Single modules of the page, for tests that call them directly.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const web = fileURLToPath(new URL('../../../web', import.meta.url));

async function compiled(path, options) {
  const { build } = await import(join(web, 'node_modules/rolldown/dist/index.mjs')); // Vite's
  const { output } = await build({
    input: join(web, 'src', path),
    moduleTypes: { '.css': 'empty' },
    write: false,
    output: { codeSplitting: false, ...options },
  });
  return output[0].code;
}

/** Compiles a module of web/src with all that it imports, and imports it. */
export const pageModule = async (path) =>
  import(`data:text/javascript,${encodeURIComponent(await compiled(path, { format: 'esm' }))}`);

/** Compiles a module of web/src, and makes it the global `name` of a browser's page. */
export async function injectModule(page, path, name) {
  const options = { format: 'iife', name };
  await page.evaluate(`${await compiled(path, options)}; void (globalThis.${name} = ${name})`);
}
