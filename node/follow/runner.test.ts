import assert from 'node:assert/strict';
import { createHook } from 'node:async_hooks';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { listUnfetchedPaths } from '../../model/follow/listings.js';
import { makeStackFollow } from '../../proto/follow-objects.js';
import { HostFollowRunner } from './runner.js';

const { signal } = new AbortController();
const LIMITS = { bytesMax: 100 * 1024, filesMax: 50 };

/** The real git, with an `ssh` that runs the server's command on this machine. */
function createRepository(t: TestContext, branch = 'main', repositoryLimits = LIMITS) {
  const root = mkdtempSync(join(tmpdir(), 'swarm-follow-'));
  t.after(() => rmSync(root, { recursive: true }));
  const [work, bin, checkouts] = ['work', 'bin', 'checkouts'].map((name) => join(root, name)) as [
    string,
    string,
    string,
  ];
  for (const folder of [work, bin]) mkdirSync(folder);
  const install = (name: string, script: string): void =>
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}`, { mode: 0o755 });
  install('ssh', 'for last; do :; done; unset GIT_DIR; exec sh -c "$last"');
  install('ssh-keyscan', `touch ${root}/scanned; exit 1`);
  install('docker', 'exit 1');
  const env = { PATH: process.env['PATH'], HOME: root, GIT_CONFIG_NOSYSTEM: '1' };
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=Ana \u202e', '-c', 'user.email=a@example.com', ...args], {
      cwd: work,
      env,
      encoding: 'utf8',
    });
  git('init', '-q');
  git('checkout', '-q', '-b', branch);
  const host = { clock: new SystemClock(), path: `${bin}:${env.PATH}` };
  const unused = (): never => assert.fail('nothing is deployed');
  const runner = new HostFollowRunner({
    ...{ ...host, swarm: [], log: silentLog, checkoutsFolder: checkouts, runtimeFolder: join(root, 'run') },
    ...{
      repositoryLimits,
      systemCaFiles: [],
      connectToEngine: unused,
      serveControl: unused,
      createDockerServer: unused,
    },
  });
  const follow = makeStackFollow({ id: 'shop', spec: { url: `git@server.invalid:${work}`, branch } });
  const commit = (files: Record<string, string | Buffer>, subject = 'A change'): void => {
    for (const [name, data] of Object.entries(files)) writeFileSync(join(work, name), data);
    git('add', '-A');
    git('commit', '-q', '-m', subject);
  };
  const checkOut = async () => runner.checkOut(follow, await runner.findHead(follow, signal), signal);
  return { root, git, commit, checkOut, install, runner, follow, files: join(checkouts, 'shop/checkout') };
}

test('a checkout has only the files of the commit, for all users, and its texts stay text', async (t) => {
  const { root, git, commit, checkOut, files } = createRepository(t, '$(touch${IFS}ran)');
  commit({ 'index.html': 'hello' }, '`touch ran` \x1b[2Jgrößer\nand more');
  const umask = process.umask(0o077);
  const checkout = await checkOut().finally(() => process.umask(umask));
  const id = git('rev-parse', 'HEAD').trim();
  assert.deepEqual(checkout.commit, {
    id,
    author: 'Ana',
    subject: '`touch ran` [2Jgrößer and more',
    is_modified: false,
  });
  assert.deepEqual([readdirSync(files), readFileSync(join(files, 'index.html'), 'utf8')], [['index.html'], 'hello']);
  assert.equal(statSync(join(files, 'index.html')).mode & 0o777, 0o644);
  await checkout.remove();
  assert.deepEqual(
    [readdirSync(join(root, 'checkouts'), { recursive: true }), readdirSync(join(root, 'run'))],
    [['.repositories'], []],
  );
});

test('a longer name that ends with that of the branch is another branch', async (t) => {
  const { git, commit, checkOut } = createRepository(t);
  commit({ file: '' });
  git('branch', '-m', 'old/refs/heads/main');
  await assert.rejects(checkOut(), { code: 'GIT_BRANCH_MISSING' });
});

for (const [name, files, message] of [
  ['a large download', { big: randomBytes(2 * LIMITS.bytesMax) }, /larger than/],
  ['large files that compress well', { zeros: Buffer.alloc(2 * LIMITS.bytesMax) }, /larger than/],
  ['many files', Object.fromEntries(Array.from({ length: 51 }, (_, index) => [index, ''])), /more than 50 files/],
] as const)
  test(`a commit with ${name} is refused, and leaves nothing`, async (t) => {
    const repository = createRepository(t);
    repository.commit(files);
    await assert.rejects(repository.checkOut(), { code: 'GIT_COMMIT_REFUSED', message });
    assert.equal(existsSync(repository.files), false);
  });

test('submodules and files in Git LFS are named as not fetched', async (t) => {
  const { git, commit, checkOut, files } = createRepository(t);
  commit({ '.gitattributes': '*.png filter=lfs', 'my logo.png': 'a pointer' });
  git('update-index', '--add', '--cacheinfo', `160000,${'1'.repeat(40)},theme`);
  git('commit', '-q', '-m', 'Add a theme');
  await checkOut();
  const read = (name: string): string => readFileSync(join(files, '..', name), 'utf8');
  assert.deepEqual(listUnfetchedPaths(read), ['theme', 'my logo.png']);
});

test("the daemon's own work for a checkout does not grow with the number of files", async (t) => {
  const countRequests = async (files: number): Promise<number> => {
    const repository = createRepository(t, 'main', { ...LIMITS, filesMax: files });
    repository.commit(Object.fromEntries(Array.from({ length: files }, (_, index) => [index, ''])));
    let requests = 0;
    const hook = createHook({ init: (_id, type) => void (type.startsWith('FSREQ') && requests++) }).enable();
    t.after(() => hook.disable());
    await (await repository.checkOut()).remove();
    assert.equal(existsSync(repository.files), false);
    return requests;
  };
  assert.equal(await countRequests(500), await countRequests(1));
});

test('a fetch downloads only what has changed, until the stack is no longer followed', async (t) => {
  const { root, git, commit, checkOut, install, runner, follow, files } = createRepository(t);
  install('ssh', `for last; do :; done; unset GIT_DIR; sh -c "$last" | tee ${root}/sent`);
  const isDownloadedWhole = async (): Promise<boolean> => {
    const checkout = await checkOut();
    assert.deepEqual(readdirSync(files), git('ls-files').trim().split('\n'));
    assert.equal(checkout.commit.id, git('rev-parse', 'HEAD').trim());
    await checkout.remove();
    return statSync(join(root, 'sent')).size > 40_000;
  };
  await runner.keepRepositories(new Set(['shop']));
  commit({ photo: randomBytes(40_000) });
  assert.equal(await isDownloadedWhole(), true);
  commit({ page: 'hello' });
  assert.deepEqual([await isDownloadedWhole(), await isDownloadedWhole()], [false, false]);
  git('reset', '-q', '--hard', 'HEAD~');
  commit({ other: 'after a force push' });
  assert.equal(await isDownloadedWhole(), false);
  follow.spec.url = follow.spec.url.replace('server', 'other');
  assert.equal(await isDownloadedWhole(), true);
  const listKept = (): string[] => readdirSync(join(root, 'checkouts/.repositories'));
  assert.deepEqual(listKept(), ['shop']);
  await runner.keepRepositories(new Set());
  assert.deepEqual(listKept(), []);
});

test('the repositories that are kept share one limit, and the last one used stays', async (t) => {
  const { root, commit, checkOut, runner, follow } = createRepository(t);
  commit({ photo: randomBytes(0.4 * LIMITS.bytesMax) });
  await runner.keepRepositories(new Set(['a', 'b', 'c']));
  for (follow.id of ['a', 'b', 'a', 'c']) await checkOut();
  assert.deepEqual(readdirSync(join(root, 'checkouts/.repositories')), ['a', 'c']);
});

test('a poll by SSH downloads no pull requests and no tags', async (t) => {
  const { root, git, commit, install, runner, follow } = createRepository(t);
  commit({ file: '' });
  for (const ref of ['refs/pull/1/head', 'refs/tags/v1']) git('update-ref', ref, 'HEAD');
  install('ssh', `for last; do :; done; unset GIT_DIR; sh -c "$last" | tee ${root}/sent`);
  assert.equal(await runner.findHead(follow, signal), git('rev-parse', 'HEAD').trim());
  assert.deepEqual(readFileSync(join(root, 'sent'), 'utf8').match(/refs\/\S+/g), ['refs/heads/main']);
});

test('a refused poll makes no further connection, and gives the reason without what surrounds it', async (t) => {
  const { root, install, runner, follow } = createRepository(t);
  const ruler = ['remote: ', `remote: ${'='.repeat(72)}`, 'remote: '];
  const lines = [
    '** WARNING: connection is not using a post-quantum key exchange algorithm.',
    '** This session may be vulnerable to "store now, decrypt later" attacks.',
    ...[...ruler, 'remote: ERROR: The \x1b[31mproject\u202e could not be found.', ...ruler],
  ];
  install('ssh', `cat >&2 <<'END'\n${lines.join('\n')}\nEND\nexit 1`);
  const message = /: ERROR: The project could not be found\. fatal: Could not read from remote repository$/;
  await assert.rejects(runner.findHead(follow, signal), { code: 'GIT_UNREACHABLE', message });
  assert.equal(existsSync(join(root, 'scanned')), false);
});

test('a repository with SHA-1 is fetched by a git whose default is SHA-256', async (t) => {
  const { git, commit, checkOut, install } = createRepository(t);
  commit({ file: '' });
  install(
    'git',
    `export GIT_DEFAULT_HASH="\${GIT_DEFAULT_HASH:-sha256}"; exec "$(PATH='${process.env['PATH']}' command -v git)" "$@"`,
  );
  assert.equal((await checkOut()).commit.id, git('rev-parse', 'HEAD').trim());
});
