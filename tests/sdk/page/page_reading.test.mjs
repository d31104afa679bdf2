// The pure parts of how the page handles documents.
import assert from 'node:assert/strict';
import test from 'node:test';
import { skip } from '../support/browser.mjs';
import { pageModule } from '../support/page_source.mjs';

const from = (first, last) => Array.from({ length: last - first + 1 }, (_, at) => first + at);

/** Returns the progress after news of the form [node, state, at]. */
async function after(parts, ...news) {
  const { advanced } = await pageModule('documents/reading.ts');
  const rest = { parts, parts_read: 0, parts_planned: parts, left_ms: null };
  const step = (progress, [node, state, at]) => advanced(progress, { node, state, at, ...rest });
  return news.reduce(step, undefined);
}

test('a part whose reader stopped is unread until another reads it', { skip }, async () => {
  const { cellsOf } = await pageModule('documents/reading.ts');
  const map = (progress) => cellsOf(progress, 120).map(({ state, reader }) => [state, reader]);
  const begun = [
    ['desk', 'reading', [1]],
    ['pi', 'reading', [2]],
    ['pi', 'stopped', [2]],
    ['desk', 'read', [1]],
  ];
  const unread = ['unread', undefined];
  assert.deepEqual(map(await after(3, ...begun)), [['read', 0], unread, unread]);
  const resumed = await after(3, ...begun, ['attic', 'reading', [2]]);
  assert.deepEqual(map(resumed), [['read', 0], ['reading', 2], unread]);
});

test('each part lies in exactly the cell that shows it', { skip }, async () => {
  const { cellsOf } = await pageModule('documents/reading.ts');
  for (const parts of [1, 119, 121, 239, 6001]) {
    const cells = cellsOf({ parts, readers: [] }, 120);
    assert.equal(cells.length, Math.min(parts, 120));
    assert.deepEqual(
      cells.flatMap((it) => from(it.first, it.last)),
      from(1, parts),
    );
    for (const [index, { first, last }] of cells.entries()) {
      const readers = [{ node: 'pi', now: [], done: from(first, last) }];
      const touched = cellsOf({ parts, readers }, 120).filter((it) => it.state !== 'unread');
      assert.deepEqual(touched, [{ ...cells[index], reader: 0, state: 'read' }]);
    }
  }
});

test('a cell of many parts shows its main reader, and counts a part once', { skip }, async () => {
  const { cellsOf } = await pageModule('documents/reading.ts');
  const twice = ['desk', 'read', from(1, 20)];
  const progress = await after(6000, twice, twice, ['pi', 'read', from(11, 40)]);
  assert.deepEqual(cellsOf(progress, 120)[0], { first: 1, last: 50, reader: 1, state: 'partly' });
});

test('parts are named in ranges', { skip }, async () => {
  const { ranges } = await pageModule('documents/reading.ts');
  assert.equal(ranges([3, 4, 5, 9]), '3–5, 9');
  assert.equal(ranges([1, 3, 5, 7, 9]), '1, 3, 5, 7, …');
});

test('two files of a chat never have the same name', { skip }, async () => {
  const { freeName } = await pageModule('documents/files.ts');
  assert.equal(freeName('a.pdf', ['b.pdf']), 'a.pdf');
  assert.equal(freeName('a.pdf', ['a.pdf', 'a (2).pdf']), 'a (3).pdf');
  assert.equal(freeName('v1.2/README', ['v1.2/README']), 'v1.2/README (2)');
});

test('a file attached again replaces only the one that it stands for', { skip }, async () => {
  const { substitute } = await pageModule('documents/files.ts');
  const [a, b] = [
    { id: '1', name: 'a' },
    { id: '2', name: 'b' },
  ];
  const [newA, other] = [
    { id: '3', name: 'a' },
    { id: '4', name: 'c' },
  ];
  assert.equal(substitute(a, [a], [{ id: '1', name: 'renamed' }]), a);
  assert.equal(substitute(a, [a, b], [newA]), newA);
  assert.equal(substitute(b, [a, b], [newA]), b);
  assert.equal(substitute(a, [a], [other]), other);
  assert.equal(substitute(b, [a], [other]), b);
});
