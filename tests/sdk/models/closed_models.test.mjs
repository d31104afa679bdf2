// Members copy no model that is gated, private or withheld, however they ask for it.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { Hub } from '../support/hub.mjs';
import { eventually, gossipNode, run, scratch, script, tinyModel } from '../support/murmur.mjs';

const ENGINE = ['--threads', '1', '--gpu', 'off'];
const model = fs.readFileSync(tinyModel(1));
/** Returns the model with a hash of its own. */
const variant = (number) => Buffer.concat([model.subarray(0, -1), Buffer.from([number])]);
const selfOf = async (node) =>
  (await (await fetch(`${node.url}/murmur/peers`)).json()).members.find((it) => it.self);

async function startHub(t, repos) {
  const hub = await Hub.start(t, repos);
  Object.assign(process.env, { HF_ENDPOINT: hub.url, HF_TOKEN: '', HF_HOME: scratch(t) });
  return hub;
}

async function pullWithToken(hub, data, ...words) {
  const pulled = await run(['pull', ...words, '--data', data], { env: { HF_TOKEN: hub.token } });
  assert.equal(pulled.code, 0, pulled.stderr);
}

/** Leaves the manifest as releases before 0.3.0 wrote it. */
function forgetAccess(data, name) {
  const path = join(data, 'models', `${name}.json`);
  const manifest = JSON.parse(fs.readFileSync(path, 'utf8'));
  fs.writeFileSync(path, JSON.stringify({ ...manifest, public: undefined }));
}

async function household(t, data, deskFlags, laptopFlags = ['--model', 'none', ...ENGINE]) {
  const desk = await gossipNode(t, 'desk', ['up'], deskFlags, data);
  const laptop = await gossipNode(t, 'laptop', ['join', desk.token], laptopFlags);
  await eventually(async () => (await laptop.health()).peers.up.length === 1, 'they meet');
  return laptop;
}

test('only a public model comes from a member, by source, hash or name', async (t) => {
  const open = ['open', 'old-open', 'url-open', 'old-url-open'];
  const closed = ['gated', 'private', 'hidden', 'old-gated', 'old-private', 'url-private'];
  const names = [...open, ...closed];
  const repos = names.map((it, at) => [`acme/${it}`, { [`${it}.gguf`]: variant(at) }]);
  const hub = await startHub(t, Object.fromEntries(repos));
  const sourceOf = (it) =>
    it.includes('url') ? `${hub.url}/acme/${it}/resolve/main/${it}.gguf` : `acme/${it}`;
  const data = scratch(t);
  for (const it of names) {
    if (it.endsWith('gated')) hub.listedAs[`acme/${it}`] = { gated: 'manual' };
    if (it.endsWith('private')) hub.gated.add(`acme/${it}`);
    await pullWithToken(hub, data, sourceOf(it));
    if (it.startsWith('old')) forgetAccess(data, it);
  }
  const scripted = ['--script', script(t, 'm', [{ answer: 'a' }])];
  const laptop = await household(t, data, [...scripted, '--withhold', 'hidden'], scripted);
  const comesFromDesk = async (name, source, env = {}) => {
    const { stderr } = await run(['pull', source, '--data', laptop.data], { env });
    await run(['rm', name, '--data', laptop.data]);
    return / from desk/.test(stderr);
  };
  for (const it of names) {
    const routes = {
      name: await comesFromDesk(it, `${it}@desk`),
      hash: await comesFromDesk(it, sourceOf(it), { HF_TOKEN: hub.token }),
      source: await comesFromDesk(it, sourceOf(it), { HF_ENDPOINT: `${hub.url}/gone` }),
    };
    const may = open.includes(it);
    assert.deepEqual(routes, { name: may, hash: may, source: may }, it);
  }

  await t.test('a model of an earlier release waits for the word of its source', async () => {
    forgetAccess(data, 'old-open');
    hub.hubFaults = [{ status: 503 }];
    assert.equal(await comesFromDesk('old-open', 'old-open@desk'), false);
    assert.equal(await comesFromDesk('old-open', 'old-open@desk'), true);
    hub.hubFaults = [{ status: 503 }];
    assert.equal(await comesFromDesk('old-open', 'old-open@desk'), true);
  });
});

for (const kind of ['public', 'gated', 'withheld']) {
  test(`murmur copy and the advice follow the rule for a ${kind} model`, async (t) => {
    const hub = await startHub(t, { 'acme/wise': { 'wise.gguf': model } });
    if (kind === 'gated') hub.gated.add('acme/wise');
    const data = scratch(t);
    await pullWithToken(hub, data, 'acme/wise');
    const withheld = kind === 'withheld' ? ['--withhold', 'all'] : [];
    const laptop = await household(t, data, ['--model', 'wise', ...ENGINE, ...withheld]);
    const isAdvised = (it) => (kind === 'public' ? it.copy_from === 'desk' : it.adds);
    await eventually(async () => isAdvised(await selfOf(laptop)), 'advice', 30_000);
    await pause(3000); // the planner looks once a second
    assert.equal((await selfOf(laptop)).copy_from, kind === 'public' ? 'desk' : '');
    const copied = await run(['copy', 'desk', '--node', laptop.url, '--data', laptop.data]);
    assert.equal(copied.code, kind === 'public' ? 0 : 1, copied.stderr);
    assert.equal(fs.existsSync(join(laptop.data, 'models', 'wise.gguf')), kind === 'public');
  });
}

for (const kind of ['public', 'gated']) {
  test(`an arrangement counts on a copy of a ${kind} model only if there can be one`, async (t) => {
    const [name, repo] = ['smollm2-360m-instruct', 'HuggingFaceTB/SmolLM2-360M-Instruct-GGUF'];
    const hub = await startHub(t, { [repo]: { [`${name}-q8_0.gguf`]: model } });
    process.env.MURMUR_CATALOGUE = name;
    if (kind === 'gated') hub.gated.add(repo);
    const data = scratch(t);
    await pullWithToken(hub, data, name);
    delete hub.repos[repo];
    const desk = ['--model', name, ...ENGINE];
    const laptop = await household(t, data, desk, ['--model', 'auto', ...ENGINE]);
    let plan;
    const isOffered = async () => {
      const { offers } = await (await fetch(`${laptop.url}/murmur/arrangements`)).json();
      plan = offers.find((it) => it.model === name && it.parts.length === 2);
      return plan;
    };
    await eventually(isOffered, 'an offer', 120_000, 500);
    const part = plan.parts.find((it) => it.device === 'laptop');
    assert.equal(part.model, kind === 'public' ? name : '', JSON.stringify(plan));
  });
}
