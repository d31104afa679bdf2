// Members as devices: their type and memory, their names for people, their shares of the answers.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { hostname, totalmem } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { ask, eventually, gossipNode, run, script, unnamedNode } from '../support/murmur.mjs';
import { stuckSignal } from '../support/patience.mjs';

const source = (t, name) => ['--script', script(t, `of-${name}`, [{ answer: `I am ${name}.` }])];
const peersOf = async (node) => (await fetch(`${node.url}/murmur/peers`)).json();
const member = async (node, name) => (await peersOf(node)).members.find((it) => it.name === name);
const rename = (node, ...words) => run(['rename', ...words, '--node', node.url]);

function shows(node, name, shown) {
  const does = async () => (await member(node, name))?.display_name === shown;
  return eventually(does, `${node.name} shows ${name} as ${shown}`);
}

function restart(t, node) {
  return gossipNode(t, node.name, ['up'], ['--script', node.script], node.data);
}

async function deskAndPi(t, deskSource = source(t, 'desk'), piSource = source(t, 'pi')) {
  const desk = await gossipNode(t, 'desk', ['up'], deskSource);
  const pi = await gossipNode(t, 'pi', ['join', desk.token], piSource);
  const asks = async (one, other) => (await one.health()).peers.up.includes(other.name);
  await eventually(async () => (await asks(desk, pi)) && asks(pi, desk), 'they ask each other');
  return { desk, pi };
}

test('a member tells the others what it is', async (t) => {
  const { desk, pi } = await deskAndPi(t);
  const [own, seen] = [await member(pi, 'pi'), await member(desk, 'pi')];
  assert.ok(own.memory_bytes > 1e8 && own.memory_bytes <= totalmem(), String(own.memory_bytes));
  assert.match(own.device_type, /^(desktop|laptop|server|board|phone|tablet|virtual|container|)$/);
  assert.deepEqual([seen.memory_bytes, seen.device_type], [own.memory_bytes, own.device_type]);
  assert.deepEqual([seen.display_name, seen.named, seen.renamable], ['pi', false, true]);
});

test('a device is shown by the name of its host, unless two are alike', async (t) => {
  const first = await unnamedNode(t, ['up'], source(t, 'a'));
  const { self } = await peersOf(first);
  await shows(first, self, hostname());
  const token = (await run(['keys', 'token', '--node', first.url])).stdout.trim();
  await unnamedNode(t, ['join', token], source(t, 'b'));
  await shows(first, self, self);
  const removal = await run(['remove', hostname(), '--node', first.url]);
  assert.equal(removal.code, 1);
  assert.match(removal.stderr, /several members are called/);
});

test('a new name reaches the others, survives a restart, and can be reset', async (t) => {
  const { desk, pi } = await deskAndPi(t);
  const before = await member(desk, 'pi');
  assert.equal((await rename(pi, ' 客廳電腦 ')).stdout, 'pi is shown as 客廳電腦\n');
  await shows(desk, 'pi', '客廳電腦');
  assert.match((await run(['peers', '--node', desk.url])).stdout, /^ +pi .* 客廳電腦$/m);

  pi.signal('SIGKILL');
  await pi.stop();
  const again = await restart(t, pi);
  const own = await member(again, 'pi');
  assert.deepEqual([own.display_name, own.named], ['客廳電腦', true]);
  assert.equal(own.fingerprint, before.fingerprint);

  assert.equal((await rename(again, '--reset')).stdout, 'pi is shown as pi\n');
  await again.stop();
  assert.equal((await member(await restart(t, pi), 'pi')).named, false);
});

test('another member can be renamed, and removed by that name', async (t) => {
  const { desk, pi } = await deskAndPi(t);
  const name = 'Annas <b>"Laptop"</b>';
  const renamed = await rename(desk, name, '--member', 'pi');
  assert.equal(renamed.stdout, `pi is shown as ${name}\n`, renamed.stderr);
  await shows(pi, 'pi', name);
  await shows(desk, 'pi', name);

  await pi.stop();
  await eventually(async () => !(await member(desk, 'pi')).renamable, 'pi is gone');
  assert.match((await rename(desk, 'x', '--member', name)).stderr, /cannot be reached/);
  assert.match((await run(['remove', name, '--node', desk.url])).stdout, /^pi was removed/);
});

test('the events tell of a new name', async (t) => {
  const { desk, pi } = await deskAndPi(t);
  const events = await fetch(`${desk.url}/murmur/events`, { signal: stuckSignal(t, 20_000) });
  await rename(pi, 'Küche');
  let text = '';
  for await (const piece of events.body.pipeThrough(new TextDecoderStream())) {
    text += piece;
    if (text.includes('"display_name":"Küche"')) return;
  }
  assert.fail(text);
});

test('a bad name is refused with its reason, and changes nothing', async (t) => {
  const { desk } = await deskAndPi(t);
  const refusals = [
    [{ display_name: '電'.repeat(22) }, 400, 'name_too_long'],
    [{ display_name: 'a\nb' }, 400, 'name_not_printable'],
    [{ display_name: 'a\u202eb' }, 400, 'name_not_printable'],
    [{ display_name: '\u200b' }, 400, 'name_not_printable'],
    [{ display_name: 'PI' }, 409, 'name_taken'],
    [{ display_name: 'x', member: 'nobody' }, 409, 'cluster_refused'],
    [{ name: 'x' }, 400, 'invalid_value'],
  ];
  for (const [wish, status, code] of refusals) {
    const body = JSON.stringify(wish);
    const headers = { 'Content-Type': 'application/json' };
    const response = await fetch(`${desk.url}/murmur/rename`, { method: 'POST', headers, body });
    assert.deepEqual([response.status, (await response.json()).error.code], [status, code], body);
  }
  for (const words of [[], [''], ['Annas', 'Laptop'], ['x', '--reset']]) {
    assert.equal((await rename(desk, ...words)).code, 2, words.join(' '));
  }
  assert.equal((await member(desk, 'desk')).named, false);
});

test('each answer counts for its writer, also after a restart', async (t) => {
  const model = (name) => [
    '--script',
    script(t, name, [{ answer: `I am ${name}.` }], { aggregates: false }),
  ];
  const { desk, pi } = await deskAndPi(t, model('small-1b'), model('large-70b'));
  const counts = async (node) => {
    const { answers, members } = await peersOf(node);
    return [answers, ...members.map((it) => [it.name, it.answers, it.answer_share])];
  };
  const answerBy = async (name) => {
    const request = ask('Write a poem about rain.', { model: name });
    return (await desk.client.chat.completions.create(request)).choices[0].message.content;
  };
  assert.equal(await answerBy('local'), 'I am small-1b.');
  for (let i = 0; i < 3; i += 1) assert.equal(await answerBy('murmur'), 'I am large-70b.');
  const expected = [4, ['desk', 1, 0.25], ['pi', 3, 0.75]];
  assert.deepEqual(await counts(desk), expected);
  assert.equal((await peersOf(pi)).answers, 0, "desk's users are not pi's");
  assert.match((await run(['peers', '--node', desk.url])).stdout, /^ +pi .* 75% +pi$/m);

  await desk.stop();
  const again = await restart(t, desk);
  await eventually(() => member(again, 'pi'), 'desk finds pi again');
  assert.deepEqual(await counts(again), expected);
  assert.equal((await run(['leave', '--node', again.url])).code, 0);
  assert.ok(!existsSync(join(desk.data, 'answers')));
});

test('murmur peers --skills has a row for every member', async (t) => {
  const { desk } = await deskAndPi(t);
  const { stdout } = await run(['peers', '--skills', '--node', desk.url]);
  assert.match(stdout, /^name +kind +script +right +exam +compared +judged +role$/m);
  assert.match(stdout, /^desk +-\ndesk +calls alone .*\ndesk +calls helped .*\npi +-$/m);
});
