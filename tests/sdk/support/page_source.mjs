// The pure modules of the page, for tests without a browser.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const web = fileURLToPath(new URL('../../../web', import.meta.url));

/** Compiles a module of web/src with all that it imports, and imports it. */
export async function pageModule(path) {
  const { build } = await import(join(web, 'node_modules/esbuild/lib/main.js'));
  const entryPoints = [join(web, 'src', path)];
  const { outputFiles } = await build({ entryPoints, bundle: true, format: 'esm', write: false });
  return import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);
}
