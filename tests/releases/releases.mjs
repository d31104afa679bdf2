// The recorded releases, and where their records are.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const here = fileURLToPath(new URL('.', import.meta.url));

/** The commits of the releases, oldest first. */
export const releases = readFileSync(join(here, 'list.txt'), 'utf8').split('\n').filter(Boolean);

/** Returns the path of a file or folder in the record of a release. */
export const recorded = (release, ...names) => join(here, release, ...names);

export const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'));
