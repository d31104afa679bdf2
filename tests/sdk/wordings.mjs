// The tables of src/base/wordings. Run as a program, it writes them into docs/dev/codes.md.
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const read = (name) => readFileSync(new URL(`../../src/${name}`, import.meta.url), 'utf8');
const table = [...read('base/wordings.h').matchAll(/#include "(.+)"/g)]
  .map(([, name]) => read(name))
  .join('');
const literal = /"(?:[^"\\]|\\.)*"/g;
const entry = /^ +\/\/ (.+)$|^ +\{"(\w+)",((?:\s*"(?:[^"\\]|\\.)*")+)\}/gm;

/** The English sentence for each code, with its values as {name}. */
export const wordings = new Map();
let lists = '';
for (const [, heading, code, literals] of table.matchAll(entry)) {
  if (heading) {
    lists += `\n### ${heading}\n\n| code | English |\n|---|---|\n`;
  } else {
    wordings.set(code, literals.match(literal).map(JSON.parse).join(''));
    lists += `| \`${code}\` | ${wordings.get(code)} |\n`;
  }
}

export const docsPath = fileURLToPath(new URL('../../docs/dev/codes.md', import.meta.url));

/** Returns the text of docs/dev/codes.md with today's table. */
export function currentDocs() {
  const title = '## All codes\n';
  return readFileSync(docsPath, 'utf8').split(title)[0] + title + lists;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) writeFileSync(docsPath, currentDocs());
