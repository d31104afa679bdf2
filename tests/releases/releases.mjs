// The recorded releases, and where their records and programs are.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const here = fileURLToPath(new URL('.', import.meta.url));

/** The commits of the releases, oldest first. */
export const releases = readFileSync(join(here, 'list.txt'), 'utf8').split('\n').filter(Boolean);

/** Returns the path of a file or folder in the record of a release. */
export const recorded = (release, ...names) => join(here, release, ...names);

export const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'));

/** Returns the program of a release, and builds it if the cache does not have it. */
export const programOf = (release) =>
  execFileSync(join(here, 'build'), [release], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  }).trim();
