// A program written against a release keeps working: this build has every fact of each release's
// interface, except those that CHANGELOG.md explains.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { binary } from '../sdk/support/murmur.mjs';
import { differences } from './differences.mjs';
import { observe, parts } from './interface.mjs';
import { here, readJson, recorded, releases } from './releases.mjs';

/** Returns the recorded facts that are not among those seen, as "PROBE: FACT". */
function lost(promised, seen) {
  return Object.entries(promised).flatMap(([probe, facts]) => {
    const present = new Set(seen.get(probe)?.facts);
    return facts.filter((fact) => !present.has(fact)).map((fact) => `${probe}: ${fact}`);
  });
}

for (const part of Object.keys(parts)) {
  test(`interface: ${part}`, async (t) => {
    const seen = await observe(t, binary, part);
    for (const release of releases) {
      await t.test(`${part}: nothing of ${release} is lost without a reason`, () => {
        const missing = lost(readJson(recorded(release, 'interface.json'))[part], seen);
        const known = differences.filter((it) => it.release === release && it.part === part);
        const unexplained = missing.filter((fact) => !known.some((it) => it.facts.test(fact)));
        assert.deepEqual(unexplained, []);
        const outdated = known.filter((it) => !missing.some((fact) => it.facts.test(fact)));
        assert.deepEqual(outdated, [], 'these are no differences: remove them');
      });
    }
  });
}

test('the changelog explains every difference', () => {
  const page = readFileSync(join(here, '../../CHANGELOG.md'), 'utf8');
  for (const { release, words } of differences) {
    const concerns = (heading) =>
      releases.some(
        (it, index) =>
          heading.includes(it) &&
          (it === release || (heading.includes('earlier') && index > releases.indexOf(release))),
      );
    const sections = page.split(/^#+ /m).filter((it) => concerns(it.split('\n')[0]));
    assert.ok(sections.join('').includes(words), `no section on ${release} mentions ${words}`);
  }
});
