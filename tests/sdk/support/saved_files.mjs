// Writes a text as people save it on different systems.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scratch } from './murmur.mjs';

const withCrLf = (text) => text.replaceAll('\n', '\r\n');

/** Functions from a text with Latin-1 letters to its bytes, by name. */
export const savings = {
  'UTF-8 with a mark': (text) => Buffer.from(`\ufeff${withCrLf(text)}`),
  'UTF-16': (text) => Buffer.from(`\ufeff${withCrLf(text)}`, 'utf16le'),
  'Windows-1252 with CR': (text) => Buffer.from(text.replaceAll('\n', '\r'), 'latin1'),
};

/** Writes a file that only its owner may read, and returns its path. */
export function savedFile(t, name, bytes) {
  const path = join(scratch(t), name);
  writeFileSync(path, bytes, { mode: 0o600 });
  return path;
}
