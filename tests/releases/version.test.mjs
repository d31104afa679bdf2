// Builds of different sources have different versions (src/base/version/README.md).
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { binary, scratch } from '../sdk/support/murmur.mjs';
import { Program } from './program.mjs';
import { here } from './releases.mjs';

const env = { PATH: process.env.PATH, GIT_COMMITTER_DATE: '2026-01-31T13:00:00+01:00' };
const author = ['-c', 'user.name=test', '-c', 'user.email=test@localhost'];
const git = (folder, ...words) =>
  execFileSync('git', ['-C', folder, ...author, ...words], { env, stdio: 'pipe' }).toString();

/** Returns a repository with two commits. */
function repository(t) {
  const root = scratch(t);
  git(root, 'init');
  mkdirSync(join(root, 'src'));
  for (const text of ['one', 'two']) {
    writeFileSync(join(root, 'src/a.cc'), text);
    git(root, 'add', '.');
    git(root, 'commit', '-m', text);
  }
  return root;
}

function versionOf(t, root, { out = scratch(t), release = '1.2.3' } = {}) {
  const values = [`-DRELEASE=${release}`, `-DROOT=${root}`, `-DOUT=${out}`];
  const script = join(here, '../../cmake/write_version.cmake');
  execFileSync('cmake', [...values, '-P', script], { env, stdio: 'pipe' });
  return readFileSync(join(out, 'murmur_build_version.h'), 'utf8').match(/"(.*)"/)[1];
}

test('a commit has the same version in a shallow clone, and a package also its time', (t) => {
  const root = repository(t);
  const commit = git(root, 'rev-parse', 'HEAD').slice(0, 7);
  const [clone, out] = [scratch(t), scratch(t)];
  git(clone, 'clone', '--depth', '1', `file://${root}`, '.');
  assert.equal(versionOf(t, root), `1.2.3+g${commit}`);
  assert.equal(versionOf(t, clone, { out }), `1.2.3+g${commit}`);
  assert.equal(
    readFileSync(join(out, 'package_version.cmake'), 'utf8'),
    `set(CPACK_PACKAGE_VERSION 1.2.3+20260131120000.g${commit})\n`,
  );
});

test('each change of the sources gives another version, and other files do not', (t) => {
  const root = repository(t);
  const after = (name, text) => {
    writeFileSync(join(root, name), text);
    return versionOf(t, root);
  };
  const clean = versionOf(t, root);
  assert.equal(after('notes.txt', 'no source'), clean);
  const changed = [after('src/b.cc', 'new'), after('src/a.cc', 'x'), after('src/a.cc', 'y')];
  assert.equal(new Set(changed).size, 3);
  for (const version of changed) assert.ok(version.startsWith(`${clean}.`), version);
});

test('an archive has the version of its sources, also inside another repository', (t) => {
  const root = repository(t);
  const unpacked = (commit, folder) => {
    mkdirSync(folder, { recursive: true });
    git(root, 'archive', '--output', join(folder, 'all.tar'), commit);
    execFileSync('tar', ['-xf', 'all.tar'], { cwd: folder });
    return versionOf(t, folder);
  };
  const version = unpacked('HEAD', scratch(t));
  assert.match(version, /^1\.2\.3\+s[0-9a-f]{12}$/);
  assert.equal(unpacked('HEAD', join(root, 'inside')), version);
  assert.notEqual(unpacked('HEAD~', scratch(t)), version);
});

test('the header stays untouched while the version is the same', (t) => {
  const [root, out] = [repository(t), scratch(t)];
  const header = join(out, 'murmur_build_version.h');
  versionOf(t, root, { out });
  utimesSync(header, 1000, 1000);
  versionOf(t, root, { out });
  assert.equal(statSync(header).mtimeMs, 1_000_000);
});

test('a version that gossip would cut stops the build', (t) => {
  const release = '1000.2000.3000000';
  assert.throws(() => versionOf(t, repository(t), { release }), /more\s+than\s+the\s+24\s+bytes/);
});

test('a node tells the version of its program everywhere', async (t) => {
  const program = new Program(t, binary);
  const [, version] = (await program.output(['version'])).match(/^murmur (\S+)/);
  assert.match(version, /^\d+\.\d+\.\d+\+[gs][0-9a-f]{7}/);
  const node = await program.member('desk', program.script('a'));
  assert.equal((await node.get('/health')).version, version);
  assert.equal((await node.get('/murmur/peers')).members[0].version, version);
  assert.ok((await (await fetch(`${node.url}/metrics`)).text()).includes(`version="${version}"`));
});
