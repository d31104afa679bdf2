// The files of `murmur eval`: datasets as people save them, and folders that releases wrote.
import assert from 'node:assert/strict';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { run, scratch } from '../support/murmur.mjs';
import { savedFile, savings } from '../support/saved_files.mjs';

const data = (name) => fileURLToPath(new URL(`../../data/evaluations/${name}`, import.meta.url));
const trialsIn = (folder) => readFileSync(join(folder, 'trials.jsonl'), 'utf8');

async function evaluate(args) {
  const { code, stdout, stderr } = await run(['eval', '--json', ...args]);
  assert.equal(code, 0, stderr);
  return { summary: JSON.parse(stdout), stderr };
}

test('a table from a spreadsheet is the same dataset as its JSON lines', async (t) => {
  const out = join(scratch(t), 'out');
  const flags = ['--script', data('atlas.json'), '--nodes', '1', '--out', out];
  const lines =
    '{"question": "Which river flows through Dresden?", "answer": "Elbe"}\n' +
    '{"question": "Which café; which town?"}\n';
  const clean = await evaluate([...flags, '--dataset', savedFile(t, 'q.jsonl', lines)]);
  assert.deepEqual([clean.summary.questions, clean.summary.graded], [2, 1]);
  assert.deepEqual(clean.summary.ungraded, [
    { id: '2', file: null, line: 2, reason: 'it has no answer' },
  ]);
  assert.match(clean.stderr, /^1 question cannot be graded.*\n {2}2 \(line 2\): it has no answer/);

  const asked = trialsIn(out);
  const table =
    'Question;Answer\nWhich river flows through Dresden?;Elbe\n;\n"Which café; which town?";\n';
  for (const save of Object.values(savings)) {
    const { summary } = await evaluate([...flags, '--dataset', savedFile(t, 'q.csv', save(table))]);
    assert.deepEqual(summary.members, clean.summary.members);
    assert.equal(trialsIn(out), asked);
  }
});

test('a dataset that never ends is refused at its first bytes', async () => {
  const flags = ['--dataset', '/dev/zero', '--script', data('atlas.json')];
  const { code, stderr } = await run(['eval', ...flags]);
  assert.equal(code, 2);
  assert.match(stderr, /\/dev\/zero: line 1 is binary data/);
});

for (const [format, nodes] of [
  ['format1', 4],
  ['format2', 2],
]) {
  test(`a folder of ${format} opens whole, and can grow`, async (t) => {
    const out = join(scratch(t), 'out');
    cpSync(data(format), out, { recursive: true });
    const flags = [
      ...['--dataset', data('questions.jsonl'), '--out', out],
      ...['--script', data('atlas.json'), '--script', data('abacus.json')],
    ];
    const { summary } = await evaluate([...flags, '--sweep', 'M=1,k=1']);
    assert.equal(trialsIn(out), trialsIn(data(format)), 'no question is asked again');
    assert.deepEqual([summary.members.length, summary.graded], [nodes, 3]);
    assert.ok(Math.abs(summary.members[0].accuracy - 2 / 3) < 1e-9);

    const wider = await evaluate([...flags, '--sweep', 'M=1,k=1;M=2,k=1']);
    assert.match(wider.stderr, new RegExp(`continuing after the ${3 * nodes + 3} answers`));
    assert.match(wider.stderr, /murmur 0\.1\.0 began this evaluation/);
    assert.deepEqual(wider.summary.configs[0], summary.configs[0]);
    const grown = trialsIn(out);
    const trials = grown.trimEnd().split('\n');
    assert.equal(trials.length, 3 * nodes + 6);
    assert.ok(trials.every((line) => JSON.parse(line).node.startsWith('node-')));

    await evaluate([...flags, '--sweep', 'M=1,k=1;M=2,k=1']);
    assert.equal(trialsIn(out), grown);
  });
}
