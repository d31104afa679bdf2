// A server that imitates a node's routes for documents, for tests of the commands.
import { createHash } from 'node:crypto';
import { createServer } from 'node:http';

export const contextBytes = 8000;
export const report = {
  way: 'lookup',
  found: true,
  parts: 60,
  parts_read: 3,
  readers: [{ node: 'attic', parts: 3 }],
  reranker: null,
  supervisor: null,
  citations: [{ file: 'lease.txt', page: null, line: 7, quote: 'It ends\x1b]0;x\x07 in May.' }],
  notes: ['Page 3 has no text.'],
};

const refusal = (status, code, message, param) => ({
  status,
  json: { error: { code, message, param } },
});

/** Keeps `uploads` and `asked`. `answer` may return a promise. */
class ReadingMock {
  stored = new Set();
  uploads = [];
  asked = [];
  answer = () => 'In May.';

  upload(name, bytes, type) {
    if (name.endsWith('.bin')) return refusal(415, 'unreadable', `${name} is not a document`);
    const id = `doc-${createHash('sha256').update(bytes).digest('hex').slice(0, 8)}`;
    this.stored.add(id);
    this.uploads.push({ id, name, bytes, type });
    return { json: { id, name, pages: null, parts: 60, tokens: 60_000, notes: [] } };
  }

  chat(body) {
    this.asked.push(body);
    const { content } = body.messages.at(-1);
    const files = Array.isArray(content) ? content.filter((part) => part.file) : [];
    if (files.some(({ file }) => !this.stored.has(file.file_id))) {
      return refusal(404, 'document_not_found', 'upload it again');
    }
    const isLong = content.length > contextBytes;
    if (isLong && (body.model === 'local' || body.murmur.long_input === 'refuse')) {
      return refusal(400, 'context_length_exceeded', 'too long');
    }
    return { events: this.events(body, isLong || files.length > 0) };
  }

  async *events(body, reads) {
    if (reads && body.murmur.trace === 'stream') {
      const counts = { parts: 60, parts_read: 0, parts_planned: 3, left_ms: 600_000 };
      const progress = { node: 'attic', state: 'reading', at: [4, 5, 6], ...counts };
      yield { choices: [], murmur: { reading_progress: progress } };
    }
    yield { choices: [{ delta: { content: await this.answer(body) } }] };
    const murmur = reads ? { reading: report } : {};
    yield { choices: [{ delta: {}, finish_reason: 'stop' }], murmur };
  }

  reply(request, bytes) {
    const url = new URL(request.url, this.url);
    switch (url.pathname) {
      case '/murmur/documents':
        return this.upload(url.searchParams.get('name'), bytes, request.headers['content-type']);
      case '/v1/chat/completions':
        return this.chat(JSON.parse(bytes));
      case '/tokenize':
        return { json: { tokens: Array(JSON.parse(bytes).content.length >> 2).fill(1) } };
      case '/health':
        return { json: { status: 'ok', model: 'mock', context_tokens: contextBytes / 4 } };
      default:
        return refusal(404, 'not_found', 'no such route');
    }
  }
}

/** Starts the server on loopback; it ends with `t`. */
export async function readingMock(t) {
  const mock = new ReadingMock();
  const server = createServer(async (request, response) => {
    const pieces = [];
    for await (const piece of request) pieces.push(piece);
    const { status = 200, json, events } = mock.reply(request, Buffer.concat(pieces));
    response.writeHead(status, { 'content-type': json ? 'application/json' : 'text/event-stream' });
    for await (const event of events ?? []) response.write(`data: ${JSON.stringify(event)}\n\n`);
    response.end(json ? JSON.stringify(json) : 'data: [DONE]\n\n');
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
  mock.url = `http://127.0.0.1:${server.address().port}`;
  mock.at = ['--node', mock.url];
  return mock;
}
