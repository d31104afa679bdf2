// `murmur batch` with real nodes, whose model is a mock that answers by the prompt.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import {
  binary,
  eventually,
  freePort,
  run,
  scratch,
  script,
  startNode,
  startNodeAt,
} from '../support/murmur.mjs';
import { keys, onTerminal } from '../support/terminal.mjs';
import { serveModels } from '../support/two_models.mjs';

const recordIn = (body) => body.messages.at(-1).content.split('\n\n').at(-1).trim();

/**
 * Starts a model that shouts each record, unless `answerTo` answers. The record "wait" is answered
 * only after release(). `asked` has the body of each request.
 */
async function shouter(t, answerTo = () => undefined) {
  const asked = [];
  let release;
  const released = new Promise((resolve) => (release = resolve));
  const flagsFor = await serveModels(t, { shouter: 1e9 }, async (body) => {
    asked.push(body);
    if (recordIn(body) === 'wait') await released;
    return answerTo(body) ?? recordIn(body).toUpperCase();
  });
  return { asked, release, flags: flagsFor('shouter'), records: () => asked.map(recordIn).sort() };
}

function fileWith(t, name, content) {
  const path = join(scratch(t), name);
  writeFileSync(path, content);
  return path;
}

const batchAt = (node, args, how) => run(['batch', '--node', node.url, ...args], how);

/** Starts the command, for a test that acts while it runs. */
function begin(t, node, args) {
  const child = spawn(binary, ['batch', '--node', node.url, ...args]);
  t.after(() => child.kill('SIGKILL'));
  const seen = { child, stdout: '', stderr: '', ended: once(child, 'close') };
  for (const name of ['stdout', 'stderr']) {
    child[name].setEncoding('utf8').on('data', (text) => (seen[name] += text));
  }
  seen.says = (pattern) => eventually(() => pattern.test(seen.stderr), `it says ${pattern}`);
  return seen;
}

async function hasDone(node, count) {
  const newest = async () => (await node.client.batches.list()).data[0];
  await eventually(async () => (await newest())?.request_counts.completed === count, 'lines end');
  return (await newest()).id;
}

test('each kind of input gets its results in its own form', async (t) => {
  const model = await shouter(t, (body) => {
    const schema = body.response_format?.json_schema.schema;
    if (schema?.enum) return JSON.stringify(schema.enum[recordIn(body).includes('好') ? 0 : 1]);
    return schema && JSON.stringify({ length: recordIn(body).length });
  });
  const node = await startNode(t, 'desk', model.flags);

  await t.test('lines from standard input', async () => {
    const done = await batchAt(node, ['Shout:', '-'], { input: 'one\n\ntwo\n' });
    assert.equal(done.stdout, 'ONE\n\nTWO\n', done.stderr);
    assert.match(done.stderr, /2 of 2 done\n +desk +shouter +2 +100%\n$/);
    assert.equal(done.code, 0);
  });

  await t.test('a Chinese table as Excel saves it, with labels and a bad row', async () => {
    const table = '\ufeff編號\t評論\r\n1\t湯很好喝\r\n2\t\r\n3\t"太鹹\r\n又冷"\r\n';
    const input = fileWith(t, '評論.txt', Buffer.from(table, 'utf16le'));
    const out = join(scratch(t), 'out.csv');
    const flags = ['--column', '評論', '--labels', '正面，負面', '--out', out];
    const done = await batchAt(node, ['這則評論如何？', input, ...flags]);
    assert.equal(done.code, 3, done.stderr);
    assert.match(done.stderr, /line 3: "評論" is empty/);
    const rows = readFileSync(out, 'utf8').split('\r\n');
    assert.equal(rows[0], '\ufeff編號\t評論\tresult\tmodel\terror');
    assert.equal(rows[1], '1\t湯很好喝\t正面\tshouter\t');
    assert.match(rows[2], /^2\t\t\t\t.*is empty/);
    assert.equal(rows[3], '3\t"太鹹\n又冷"\t負面\tshouter\t');
    assert.doesNotMatch(model.asked.at(-1).messages.at(-1).content, /[a-z]/i);
    assert.equal(model.asked.at(-1).temperature, 0);
  });

  await t.test('a workbook, of which one sheet must be chosen', async () => {
    const sheet = (name, text) =>
      `<table:table table:name="${name}">${['text', text]
        .map((it) => `<table:table-row><table:table-cell><text:p>${it}</text:p>`)
        .join('</table:table-cell></table:table-row>')}</table:table-cell></table:table-row>
      </table:table>`;
    const spaces = ['office', 'table', 'text']
      .map((it) => `xmlns:${it}="urn:oasis:names:tc:opendocument:xmlns:${it}:1.0"`)
      .join(' ');
    const content = `<office:document-content ${spaces}><office:body><office:spreadsheet>
      ${sheet('Mai', 'eins')}${sheet('Juni', 'zwei')}
      </office:spreadsheet></office:body></office:document-content>`;
    const input = join(scratch(t), 'book.ods');
    const parts = [
      fileWith(t, 'mimetype', 'application/vnd.oasis.opendocument.spreadsheet'),
      fileWith(t, 'content.xml', content),
    ];
    execFileSync('python3', ['-m', 'zipfile', '-c', input, ...parts]);
    const open = await batchAt(node, ['Shout:\n\n{text}', input]);
    assert.equal(open.code, 2);
    assert.match(open.stderr, /--sheet: .*Mai.*Juni/);
    const done = await batchAt(node, ['Shout:\n\n{text}', input, '--sheet', 'Juni']);
    assert.match(done.stdout, /^.?text,result,model,error\r?\nzwei,ZWEI,shouter,\r?\n$/);
  });

  await t.test('JSON lines with a schema', async () => {
    const input = fileWith(t, 'in.jsonl', '{"id": 7, "say": "grüß"}\n');
    const schema = fileWith(t, 'schema.json', '{"properties": {"length": {"type": "integer"}}}');
    const done = await batchAt(node, ['Zähle:\n\n{say}', input, '--schema', schema]);
    const expected = { id: 7, say: 'grüß', result: { length: 4 }, model: 'shouter', error: null };
    assert.deepEqual(JSON.parse(done.stdout), expected, done.stderr);
  });

  await t.test('a folder, with a file that cannot be read', async () => {
    const folder = scratch(t);
    mkdirSync(join(folder, 'in/sub'), { recursive: true });
    writeFileSync(join(folder, 'in/a, b.txt'), '=formula');
    writeFileSync(join(folder, 'in/photo.png'), Buffer.from('89504e470d0a1a0a0000', 'hex'));
    writeFileSync(join(folder, 'in/sub/c.html'), '<html><body><p>page</p></body></html>');
    const done = await batchAt(node, ['Shout:', join(folder, 'in')]);
    const rows = done.stdout.split('\n');
    assert.equal(rows[0], 'file,result,model,error', done.stderr);
    assert.equal(rows[1], `"in/a, b.txt",'=FORMULA,shouter,`);
    assert.match(rows[2], /^in\/photo.png,,,"in\/photo.png is a picture/);
    assert.equal(rows[3], 'in/sub/c.html,PAGE,shouter,');
    assert.match(done.stderr, /photo.png is a picture.*2 of 3 done, 1 failed/s);
    assert.equal(done.code, 3);
  });

  await t.test('a folder in an encoding that the user names', async () => {
    const folder = scratch(t);
    writeFileSync(join(folder, 'a.txt'), Buffer.from('pia\xfe\xe3', 'latin1'));
    const done = await batchAt(node, ['Shout:', folder, '--encoding', 'windows-1250']);
    assert.match(done.stdout, /PIA[ţŢ][ăĂ]/, done.stderr);
  });

  await t.test('request lines without a prompt', async () => {
    const body = { model: 'murmur', messages: [{ role: 'user', content: 'hi' }] };
    const line = { custom_id: 'a', method: 'POST', url: '/v1/chat/completions', body };
    const done = await batchAt(node, [fileWith(t, 'in.jsonl', JSON.stringify(line))]);
    assert.equal(done.code, 0, done.stderr);
    assert.equal(JSON.parse(done.stdout).response.body.choices[0].message.content, 'HI');
  });
});

test('one label for all of many records gets a warning', async (t) => {
  const colour = (body) => (JSON.stringify(body).includes('Himmel') ? '"blau"' : '"rot"');
  const model = await shouter(t, colour);
  const node = await startNode(t, 'desk', model.flags);
  const warns = async (input) => {
    const { stderr } = await batchAt(node, ['Farbe?', '-', '--labels', 'rot,blau'], { input });
    assert.match(stderr, /2\d of 2\d done/);
    return /Every record got the label rot/.test(stderr);
  };
  assert.equal(await warns('Auto\n'.repeat(20)), true);
  assert.equal(await warns('Auto\n'.repeat(20) + 'Himmel\n'), false);
});

test('after Ctrl-C the same command continues, and does no line twice', async (t) => {
  const model = await shouter(t);
  const node = await startNode(t, 'desk', model.flags);
  const args = ['Shout:', fileWith(t, 'in.txt', 'a\nb\nwait\n')];
  const terminal = onTerminal(t, ['batch', '--node', node.url, ...args]);
  await terminal.sees('2 of 3 done');
  await terminal.sees('100%');
  terminal.type(keys.ctrlC);
  await terminal.sees('the same command again');
  assert.equal(await terminal.ended, 130);

  const second = begin(t, node, args);
  await second.says(/continuing batch_.*\n2 of 3 done.*; desk 100%\n/);
  model.release();
  assert.deepEqual(await second.ended, [0, null]);
  assert.equal(second.stdout, 'A\nB\nWAIT\n');
  assert.equal((await batchAt(node, args)).stdout, 'A\nB\nWAIT\n');
  assert.deepEqual(model.records(), ['a', 'b', 'wait']);
  await batchAt(node, [...args, '--again']);
  assert.equal(model.asked.length, 6);
});

test('the command rides out a node that is killed and started again', async (t) => {
  const model = await shouter(t);
  const start = (port, data) => startNodeAt(t, port, [...model.flags, '--data', data]);
  const place = [await freePort(), scratch(t)];
  const node = await start(...place);
  const command = begin(t, node, ['Shout:', fileWith(t, 'in.txt', 'a\nwait\n')]);
  await hasDone(node, 1);
  node.signal('SIGKILL');
  await command.says(/waiting up to/);
  model.release();
  await start(...place);
  assert.deepEqual(await command.ended, [0, null], command.stderr);
  assert.equal(command.stdout, 'A\nWAIT\n');
  assert.equal(model.records().filter((record) => record === 'a').length, 1);
});

test('batches are listed, cancelled and deleted', async (t) => {
  const node = await startNode(t, 'desk', (await shouter(t)).flags);
  const input = fileWith(t, 'in.txt', 'a\nwait\n');
  const command = begin(t, node, ['Shout:', input]);
  const id = await hasDone(node, 1);
  const listed = await batchAt(node, ['--list']);
  assert.match(listed.stdout, new RegExp(`${id} +in progress +1/2 .* in.txt +Shout:`));
  const soFar = await batchAt(node, ['--results', id]);
  assert.deepEqual([soFar.code, soFar.stdout], [3, 'A\n[error: unfinished]\n']);
  assert.equal((await batchAt(node, ['--results', id, '--out', input])).code, 2);

  assert.equal((await batchAt(node, ['--cancel', id])).code, 0);
  assert.deepEqual(await command.ended, [1, null]);
  assert.match(command.stdout, /^A\n\[error: .*\]\n$/);
  assert.equal((await batchAt(node, ['--delete', id])).code, 0);
  assert.equal((await batchAt(node, ['--resume', id])).code, 1);
  assert.match((await batchAt(node, ['--list'])).stderr, /no batch/);
});

test('a node with keys takes the key as it does for ask; a cut answer is marked', async (t) => {
  const key = 'a-key-of-some-length-1234';
  const path = join(scratch(t), 'keys');
  writeFileSync(path, key, { mode: 0o600 });
  const engine = ['--script', script(t, 'talker', [{ answer: 'one two three four five six' }])];
  const node = await startNode(t, 'desk', [...engine, '--api-key-file', path]);
  const args = ['Count:', fileWith(t, 'in.txt', 'a\n'), '--max-tokens', '2'];
  assert.match((await batchAt(node, args)).stderr, /--api-key-file/);
  const done = await batchAt(node, args, { env: { MURMUR_API_KEY: key } });
  assert.match(done.stdout, /^one.* \[error: cut off\]\n$/, done.stderr);
  assert.match(done.stderr, /line 1: the answer is cut off; raise --max-tokens/);
  assert.equal(done.code, 3);
});

test('wrong usage is refused with its cure before anything is sent', async (t) => {
  const nobody = { url: `http://127.0.0.1:${await freePort()}` };
  const table = fileWith(t, 'in.csv', 'id,text\n1,a\n');
  const link = join(scratch(t), 'link.csv');
  symlinkSync(table, link);
  const cases = [
    [['P', table, '--out', link], /would overwrite the input/],
    [['P', join(table, '..'), '--out', table], /one of the folder's files/],
    [['P', table, '--out', join(link, '../missing/out.csv')], /cannot be written/],
    [['P', table, '--column', 'review'], /no column "review".*id, text/],
    [['P', table, '--labels', 'yes'], /--labels: must name at least two/],
    [['P', fileWith(t, 'in.xlsx', 'PK\x03\x04 xl/workbook.xml')], /is a damaged or incomplete/],
    [['P {b}', fileWith(t, 'in.jsonl', '{"a": 1}')], /line 1: the field "b" is missing/],
    [['P', fileWith(t, 'long.txt', 'x\n'.repeat(50_001))], /50001 records.*split it/],
    [[table, 'My prompt'], /the prompt comes first/],
    [[table], /a prompt is missing/],
    [['P', table, '--list'], /stand alone/],
  ];
  for (const [args, message] of cases) {
    const refused = await batchAt(nobody, args);
    assert.match(refused.stderr, message);
    assert.equal(refused.code, 2, refused.stderr);
  }
  assert.equal(readFileSync(table, 'utf8'), 'id,text\n1,a\n');
  assert.match((await batchAt(nobody, ['P', table])).stderr, /no node answers/);
});
