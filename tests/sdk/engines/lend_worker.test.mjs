// An engine whose layers stand on the confined workers of lenders, without any node.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readdirSync, readlinkSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { binary, buildDir, foreignServer, run, scratch } from '../support/murmur.mjs';
import { stuckSignal } from '../support/patience.mjs';

// Three layers of 256 numbers, with types of weights that the kernels repack and others.
const model = ['--model', join(buildDir, 'models', 'test', 'kernels.gguf'), '--ctx-size', '1024'];
const activationBytes = 256 * 4;

/** Starts a worker. Its `ended` resolves once its keeper has ended too. */
function startWorker(t, flags) {
  const child = spawn(binary, ['engine', '--lend-worker', '--threads', '1', ...flags]);
  t.after(() => child.kill('SIGKILL'));
  let said = '';
  child.stderr.on('data', (text) => (said += text));
  child.stdin.on('error', () => {});
  return { child, ended: once(child, 'close').then(([code]) => ({ code, said })) };
}

/** Listens for one head, as a node does, and counts what passes. */
async function lender(t, { cache = scratch(t), cacheBytes = 1e8, memory = 1e8 } = {}) {
  const flags = ['--memory', `${memory}`, '--cache', cache, '--cache-bytes', `${cacheBytes}`];
  const worker = startWorker(t, flags);
  const it = { ...worker, path: join(scratch(t), 's'), sent: 0, answers: 0, connections: 0 };
  const { stdin, stdout } = worker.child;
  const server = createServer((head) => {
    it.connections++;
    head.on('data', (bytes) => (it.sent += bytes.length)).on('error', () => {});
    head.on('close', () => stdin.destroy()).pipe(stdin);
    stdout.on('data', () => it.answers++).pipe(head);
    head.on('close', () => stdout.resume());
    worker.ended.then(() => head.destroy());
  });
  t.after(() => server.close());
  await once(server.listen(it.path), 'listening');
  return it;
}

/** Returns the flags that give each lender one layer. */
const splitOver = (lenders) => [
  ...model,
  ...['--rpc', lenders.map((one) => one.path).join(','), '--fit', 'off'],
  ...['--device', lenders.map((_, i) => `RPC${i}`).join(',')],
  ...['--gpu-layers', `${lenders.length + 1}`, '--override-tensor', '^(output|token_embd)=CPU'],
  ...['--tensor-split', lenders.map((_, i) => (i + 1 === lenders.length ? 2 : 1)).join(',')],
];

async function logProbabilities(engine, tokens = 8, prompt = 'Lumo tari, beno kasu. '.repeat(20)) {
  const body = JSON.stringify({ prompt, n_predict: tokens, temperature: 0, n_probs: 5 });
  const answer = await (await fetch(`${engine.url}/completion`, { method: 'POST', body })).json();
  assert.equal(answer.completion_probabilities.length, tokens);
  return answer.completion_probabilities.map((token) => token.top_logprobs);
}

/** Splits the model over one new lender, and ends both after one answer. */
async function oneLease(t, options) {
  const one = await lender(t, options);
  const head = await foreignServer(t, splitOver([one]));
  const loadingBytes = one.sent;
  const answer = await logProbabilities(head);
  head.child.kill('SIGKILL');
  assert.deepEqual(await one.ended, { code: 0, said: '' });
  return { loadingBytes, answer };
}

const filesIn = (folder) => readdirSync(folder).map((name) => join(folder, name));
const bytesIn = (folder) => filesIn(folder).reduce((sum, file) => sum + statSync(file).size, 0);

test('a model on a head and two workers', async (t) => {
  const lenders = [await lender(t), await lender(t)];
  const head = await foreignServer(t, [...splitOver(lenders), '--cache-ram', '0']);

  await t.test('has exactly the log-probabilities of one engine', async () => {
    const alone = await foreignServer(t, [...model, '--device', 'none']);
    assert.deepEqual(await logProbabilities(head), await logProbabilities(alone));
    assert.deepEqual(
      lenders.map((one) => one.connections),
      [1, 1],
    );
  });

  await t.test('costs one round trip and little more than its activations a token', async () => {
    const before = lenders.map(({ sent, answers }) => ({ sent, answers }));
    await logProbabilities(head, 100, 'Miva');
    for (const [i, { sent, answers }] of lenders.entries()) {
      assert.ok(sent - before[i].sent < 100 * 1.5 * activationBytes, `${sent - before[i].sent}`);
      assert.ok(answers - before[i].answers <= 110, `${answers - before[i].answers} answers`);
    }
  });

  await t.test('reads further steps of a prompt while the first worker has one', async (own) => {
    own.after(() => lenders[0].child.kill('SIGCONT'));
    lenders[0].child.kill('SIGSTOP');
    const prompt = 'Kasu beno, tari lumo. '.repeat(20);
    const body = JSON.stringify({ prompt, n_predict: 1, stream: true, return_progress: true });
    const signal = stuckSignal(own, 60_000);
    const reply = await fetch(`${head.url}/completion`, { method: 'POST', body, signal });
    for await (const bytes of reply.body) {
      if (/"processed":\d{3}/.test(Buffer.from(bytes))) lenders[0].child.kill('SIGCONT');
    }
  });

  await t.test('has confined workers that are the first to be killed for memory', () => {
    const folder = `/proc/${lenders[0].child.pid}`;
    assert.match(readFileSync(`${folder}/status`, 'utf8'), /NoNewPrivs:\s+1\nSeccomp:\s+2/);
    assert.match(readFileSync(`${folder}/limits`, 'utf8'), /Max address space +\d+ +\d+/);
    assert.equal(readFileSync(`${folder}/oom_score_adj`, 'utf8'), '1000\n');
    const open = filesIn(`${folder}/fd`).map((link) => readlinkSync(link));
    assert.deepEqual(
      open.filter((name) => !name.startsWith('socket:')),
      ['/proc/stat'],
    );
  });

  await t.test('ends without a core dump when a worker is gone', async () => {
    const exited = once(head.child, 'exit');
    lenders[1].child.kill('SIGKILL');
    await assert.rejects(logProbabilities(head));
    assert.deepEqual(await exited, [1, null]);
  });
});

test('a second start sends only the weights whose cached file is damaged', async (t) => {
  const cache = scratch(t);
  const first = await oneLease(t, { cache });
  const second = await oneLease(t, { cache });
  assert.ok(second.loadingBytes < first.loadingBytes / 10, JSON.stringify(second.loadingBytes));
  assert.deepEqual(second.answer, first.answer);

  const [file] = filesIn(cache);
  const sound = readFileSync(file);
  writeFileSync(file, Buffer.from(sound).fill(0, 1000, 2000));
  const third = await oneLease(t, { cache });
  assert.ok(Math.abs(third.loadingBytes - second.loadingBytes - sound.length) < 5000);
  assert.deepEqual(third.answer, first.answer);
  assert.ok(readFileSync(file).equals(sound));
});

test('the cache keeps to its quota, and a lease needs none', async (t) => {
  const cache = scratch(t);
  const small = await oneLease(t, { cache, cacheBytes: 200_000 });
  assert.ok(bytesIn(cache) > 0 && bytesIn(cache) <= 200_000, `${bytesIn(cache)}`);
  const impossible = await oneLease(t, { cache: join(filesIn(cache)[0], 'below-a-file') });
  assert.deepEqual(impossible.answer, small.answer);
});

test('a worker refuses a head that needs more than --memory', async (t) => {
  const one = await lender(t, { memory: 200_000 });
  const head = await run(['engine', ...splitOver([one]), '--host', join(scratch(t), 'h.sock')]);
  assert.equal(head.code, 1);
  assert.match((await one.ended).said, /the head asked for .* but only 0.2 of the lent 0.2/);
});

test('a worker ends with one line when the bytes are not its protocol', async (t) => {
  const weightsAtAddressZero = Buffer.concat([Buffer.from([2]), Buffer.alloc(48)]);
  const hugeFrame = Buffer.from([1, 255, 255, 255, 255]);
  const notCompressed = Buffer.from('\x01\x08\0\0\0abcdefgh');
  for (const bytes of ['GET / HTTP/1.1\r\n', weightsAtAddressZero, hugeFrame, notCompressed]) {
    const worker = startWorker(t, ['--memory', '1000']);
    worker.child.stdin.write(bytes);
    const said = 'murmur engine --lend-worker: the head sent an invalid message\n';
    assert.deepEqual(await worker.ended, { code: 1, said });
  }
});

test('the engine says what is wrong with the flags for lending', async (t) => {
  for (const [flags, code, message] of [
    [['--lend-worker'], 2, '--memory BYTES is required'],
    [['--lend-worker', '--memory', '4G'], 2, '--memory must be 1 to \\d+, not "4G"'],
    [['--lend-worker', '--port', '1'], 2, 'there is no flag --port'],
    [['--measure-speed', '--threads', '-1'], 2, '--threads must be 0 to 1024'],
    [['--rpc', join(scratch(t), 'none')], 1, 'cannot be reached: No such file'],
  ]) {
    const ended = await run(['engine', ...flags]);
    assert.equal(ended.code, code);
    assert.match(ended.stderr, new RegExp(`^murmur engine.*${message}`, 'm'));
  }
});

test('--measure-speed prints a plausible speed for each common type of weights', async () => {
  const { code, stdout } = await run(['engine', '--measure-speed', '--threads', '1']);
  assert.equal(code, 0);
  assert.match(stdout, /^12 \d+ q4_K$/m);
  const speeds = [...stdout.matchAll(/^\d+ (\d+) \w+$/gm)].map((found) => Number(found[1]));
  assert.equal(speeds.length, 16);
  assert.ok(
    speeds.every((speed) => speed > 1e6 && speed < 1e12),
    stdout,
  );
});
