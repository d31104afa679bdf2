// An ordinary client gets its answer despite hundreds of misbehaving connections.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { ask, collect, scratch, startNode } from '../support/murmur.mjs';

const post = 'POST /v1/chat/completions HTTP/1.1\r\nHost: localhost\r\n';
const get = 'GET /v1/models HTTP/1.1\r\nHost: localhost\r\n\r\n';
const model = 'm'.repeat(20_000); // 400 copies of the long list of models fill every buffer
const crowds = [
  [17, 'announce a body in chunks and send nothing', `${post}Transfer-Encoding: chunked\r\n\r\n`],
  [300, 'announce a body of 4 MiB and send nothing', `${post}Content-Length: 4194304\r\n\r\n`],
  [1100, 'stop in the middle of a request', post],
  [1100, 'do not read their answers', get.repeat(400)],
];

/**
 * Connects, sends this, and reads nothing. Resolves when it is sent, or the node closed the
 * connection.
 */
function rudeClient(t, url, bytes) {
  const socket = connect(new URL(url).port, '127.0.0.1').on('error', () => {});
  t.after(() => socket.destroy());
  socket.pause();
  return new Promise((resolve) => socket.on('close', resolve).write(bytes, resolve));
}

for (const [count, what, bytes] of crowds) {
  test(`chats are answered while ${count} clients ${what}`, async (t) => {
    const slow = { when: 'slow', answer: 'word '.repeat(100), tokens_per_s: 50 };
    const path = join(scratch(t), 'script.json');
    writeFileSync(path, JSON.stringify({ model, rules: [slow, { echo: true }] }));
    const node = await startNode(t, 'a', ['--script', path, '--slots', '2']);
    const chats = node.client.chat.completions;
    const begun = await chats.create(ask('slow', { model: 'local', stream: true }));
    const whole = collect(begun);
    whole.catch(() => {}); // if it is not awaited below, another failure came first

    await Promise.all(Array.from({ length: count }, () => rudeClient(t, node.url, bytes)));
    for (let i = 0; i < 20; ++i) {
      const answer = await chats.create(ask(`question ${i}`, { model: 'local' }));
      assert.equal(answer.choices[0].message.content, `question ${i}`);
    }
    assert.equal((await whole).text, slow.answer, 'the answer that had begun before');
  });
}
