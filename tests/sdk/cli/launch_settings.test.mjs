// `murmur launch` overrules the settings that would send an agent's text elsewhere, or refuses.
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { run, scratch, script, startNode } from '../support/murmur.mjs';
import { disksMissing, enterNamespaces, execute } from '../support/namespaces.mjs';

const skip = (await enterNamespaces(fileURLToPath(import.meta.url))) || disksMissing();
const KEY = 'the-long-key-of-the-node';

function write(path, content) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  return path;
}

/** Returns a function that launches an agent, which prints its arguments and its environment. */
async function launcher(t) {
  const folder = scratch(t);
  const node = await startNode(t, 'desk', ['--script', script(t, 'm', [{ answer: 'a' }])]);
  const print = 'console.log(JSON.stringify({ words: process.argv.slice(2), env: process.env }))';
  for (const agent of ['codex', 'claude']) {
    writeFileSync(join(folder, agent), `#!${process.execPath}\n${print}`, { mode: 0o755 });
  }
  const launch = async (agent, words = [], more = {}) => {
    const env = { PATH: folder, HOME: folder, MURMUR_API_KEY: KEY, ...more };
    const result = await run(['launch', agent, '--node', node.url, '--', ...words], { env });
    return result.code === 0 ? JSON.parse(result.stdout) : { refusal: result.stderr };
  };
  return { launch, node, home: folder };
}

test('Claude Code gets the node above its own files and variables', { skip }, async (t) => {
  const { launch, node, home } = await launcher(t);
  const shell = { CLAUDE_CODE_USE_BEDROCK: '1', NO_PROXY: '', no_proxy: 'firm.example' };
  const { words, env } = await launch('claude', ['-p', 'Hi'], shell);
  assert.deepEqual(words.slice(2), ['--tools=Read,Edit,Write,Bash', '-p', 'Hi']);
  for (const variables of [env, JSON.parse(words[1]).env]) {
    assert.equal(variables.ANTHROPIC_BASE_URL, node.url);
    assert.equal(variables.CLAUDE_CODE_PROVIDER_MANAGED_BY_HOST, '1');
    assert.equal(variables.CLAUDE_CODE_USE_BEDROCK, '');
    assert.equal(variables.CLAUDE_CODE_ENABLE_TELEMETRY, '');
    assert.equal(variables.NO_PROXY, 'firm.example,127.0.0.1');
  }
  assert.equal(env.ANTHROPIC_AUTH_TOKEN, KEY);
  assert.ok(!words.join().includes(KEY));

  const own = { theme: 'dark', env: { ANTHROPIC_BASE_URL: 'http://cloud.example', PIN: 'xyzzy' } };
  const inline = await launch('claude', [`--settings=${JSON.stringify(own)}`]);
  const filed = await launch('claude', ['--settings', write(join(home, 'own.json'), own)]);
  for (const it of [inline, filed]) {
    assert.equal(it.words.length, 3);
    assert.equal(JSON.parse(it.words[1]).theme, 'dark');
    assert.equal(JSON.parse(it.words[1]).env.ANTHROPIC_BASE_URL, node.url);
    assert.equal(it.env.ANTHROPIC_BASE_URL, node.url);
  }
  assert.equal(JSON.parse(inline.words[1]).env.PIN, 'xyzzy');
  assert.equal(filed.env.PIN, 'xyzzy');
  assert.ok(!filed.words[1].includes('xyzzy'));
  assert.match((await launch('claude', ['--settings', '{'])).refusal, /must be a JSON object/);
  assert.match((await launch('claude', ['--cloud=x'])).refusal, /--cloud in the command could/);
});

test('Claude Code gets few tools, and no permission that it lacked', { skip }, async (t) => {
  const { launch } = await launcher(t);
  const usual = await launch('claude');
  assert.equal(JSON.parse(usual.words[1]).disableAutoMode, 'disable');
  assert.doesNotMatch(usual.words.join(), /permission/i);
  assert.equal(usual.env.CLAUDE_CODE_DISABLE_AUTO_MEMORY, '1');
  const shell = { CLAUDE_CODE_DISABLE_AUTO_MEMORY: '0', CLAUDE_CODE_MAX_OUTPUT_TOKENS: '64000' };
  const own = await launch('claude', ['--tools', 'Read', '--permission-mode', 'auto'], shell);
  assert.deepEqual(own.words.slice(2), ['--tools', 'Read', '--permission-mode', 'auto']);
  assert.equal(JSON.parse(own.words[1]).disableAutoMode, undefined);
  assert.equal(own.env.CLAUDE_CODE_DISABLE_AUTO_MEMORY, '0');
  assert.equal(own.env.CLAUDE_CODE_MAX_OUTPUT_TOKENS, '512');
  for (const how of [[['--restricted']], [[], { CLAUDE_CODE_RESTRICTED: '1' }]]) {
    assert.equal((await launch('claude', ...how)).words[2], '--tools=Read,Edit,Write,Glob,Grep');
  }
});

test('Codex takes later flags, unless they lead elsewhere', { skip }, async (t) => {
  const { launch, home } = await launcher(t);
  const harmless = ['exec', '-c', 'model_providers.murmur.stream_idle_timeout_ms=9', '-p', 'work'];
  const { words, env } = await launch('codex', harmless);
  assert.deepEqual(words.slice(-harmless.length), harmless);
  for (const it of ['model_provider="murmur"', 'otel.exporter="none"', 'analytics.enabled=false']) {
    assert.ok(words.includes(it), it);
  }
  assert.match(env.no_proxy, /127\.0\.0\.1$/);
  assert.ok(!words.join().includes(KEY));
  for (const [flags, named] of [
    [['-c', 'model_provider=firm'], 'model_provider'],
    [['exec', '-cmodel_providers.murmur={}'], 'model_providers.murmur'],
    [['--config=otel.exporter.otlp-http.endpoint=x'], 'otel.exporter.otlp-http.endpoint'],
    [['--enable', 'plugins'], 'features.plugins'],
    [['--oss'], '--oss'],
  ]) {
    assert.ok((await launch('codex', flags)).refusal.includes(`${named} in the command`), named);
  }
  write(join(home, '.codex/.env'), 'export NO_PROXY="localhost,127.0.0.1"\n');
  assert.equal((await launch('codex')).refusal, undefined);
  write(join(home, '.codex/.env'), 'A=1\nno_proxy=127.0.0.10\n');
  assert.match((await launch('codex')).refusal, /NO_PROXY without 127.0.0.1 in \S+\.env/);
});

test("an administrator's setting that leads elsewhere is named", { skip }, async (t) => {
  const { launch } = await launcher(t);
  execute('mount', '-t', 'tmpfs', 'none', '/etc');
  t.after(() => execute('umount', '/etc'));
  const otel = (value) => ({ env: { CLAUDE_CODE_ENABLE_TELEMETRY: value } });
  for (const [agent, path, content, named] of [
    ['claude', 'claude-code/managed-settings.json', otel('0')],
    ['claude', 'claude-code/managed-settings.json', otel(1), 'CLAUDE_CODE_ENABLE_TELEMETRY'],
    ['claude', 'claude-code/managed-settings.d/a.json', otel('1'), 'CLAUDE_CODE_ENABLE_TELEMETRY'],
    ['claude', 'claude-code/managed-settings.json', '{', 'an unreadable setting'],
    ['codex', 'codex/managed_config.toml', 'sandbox_mode="read-only"\n[analytics]\nenabled=false'],
    ['codex', 'codex/managed_config.toml', '[otel.exporter.otlp-http]', 'otel.exporter'],
    ['codex', 'codex/requirements.toml', 'model_provider="firm"', 'model_provider'],
  ]) {
    write(`/etc/${path}`, content);
    const { refusal } = await launch(agent);
    assert.ok(named ? refusal.includes(`${named} in /etc/${path}`) : !refusal, refusal);
    rmSync(`/etc/${path}`);
  }
});
