import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { makeFollowAttempt } from '../../../proto/follow-objects.js';
import type { FollowAttemptInput } from '../../../proto/gen/swarm/v1/FollowAttempt.js';
import { liveSwarm } from '../../testing/live-swarm.js';
import { withFiles } from '../../testing/stack-files.js';

const URL = 'https://example.com/acme/shop.git';

test('flags change their own setting, a URL replaces all settings, and a dry run stores nothing', async (t) => {
  const { run, world } = await liveSwarm(t);
  const follow = async (words: string): Promise<string> => {
    const { code, out, err } = await run(`swarm stack follow ${words}`, withFiles({ token: ' s3cret\r\n' }));
    assert.equal(code, 0, err);
    return out;
  };
  const getStored = () => world.store.view.stackFollows.get('shop') ?? assert.fail('nothing is stored');
  assert.match(await follow(`shop ${URL} --dry-run`), /^Stack shop follows branch main of https:/);
  assert.equal(world.store.view.stackFollows.size, 0);
  await follow(`shop ${URL} -d --folder apps/shop -c a.yml,b.yml --share network:proxy --token-file token`);
  await follow('shop -d --branch release --share ""');
  const { folder, compose_files, branch, shared } = getStored().spec;
  assert.deepEqual([folder, compose_files, branch, shared], ['apps/shop', ['a.yml', 'b.yml'], 'release', []]);
  await follow(`shop ${URL} -d`);
  assert.deepEqual(
    [getStored().spec.folder, getStored().spec.branch, getStored().credentials?.token],
    ['', 'main', 's3cret'],
  );
  assert.match(await follow('shop --pause'), /paused by ana/);
  assert.match(await follow(''), /^STACK .*\nshop +https:\S+ +main +paused\n$/);
  assert.doesNotMatch((await follow('shop')) + (await follow('--format json')), /s3cret/);
  await follow('shop --stop');
  assert.equal(world.store.view.stackFollows.size, 0);
});

test('a wrong command line says what is meant', async (t) => {
  const { run } = await liveSwarm(t);
  for (const [words, expected] of Object.entries({
    [URL]: /name the stack first/,
    '--resume': /name the stack first/,
    'shop --resume': /follows no branch\. To start: swarm stack follow shop URL/,
    'shop --pause --resume': /cannot be used with/,
    [`shop ${URL} --now`]: /--now cannot be combined/,
    'shop https://ana:s3cret@example.com/shop': /^(?!.*s3cret).*--token-file/,
    'shop example.com/acme/shop': /such as git@example\.com:acme\/shop\.git/,
    [`shop ${URL} --build-node nowhere`]: /nowhere/,
    [`shop ${URL} --role admin --share network:proxy`]: /only for the role deploy/,
  })) {
    const { code, err } = await run(`swarm stack follow ${words}`);
    assert.match(err, expected, words);
    assert.equal(code, 1, words);
  }
});

test('a deploy by hand says that it pauses the following', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  await run(`swarm stack follow shop ${URL} --detach`);
  assert.match(
    (await deploy('services: {web: {image: web}}')).err,
    /stack shop follows branch main\. A change by hand/,
  );
  assert.match((await run('swarm stack follow shop')).out, /paused after an edit by ana[^]*--resume/);
});

test('each command that pauses the following says so, once', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  await deploy('services: {web: {image: web}, cache: {image: cache}}');
  assert.doesNotMatch((await run('swarm service scale -d shop_web=2')).err, /follow/);
  await run(`swarm stack follow shop ${URL} --detach`);
  for (const words of [
    'service scale -d shop_web=3',
    'service update -d --env-add A=1 shop_web',
    'service rollback -d shop_web',
    'service stop -d shop_web',
    'service rm shop_cache',
    'stack stop -d shop',
    'stack rm -d shop',
  ]) {
    await run('swarm stack start -d shop');
    await run('swarm stack follow shop --resume --detach');
    const { code, err } = await run(`swarm ${words}`);
    assert.equal(code, 0, err);
    assert.equal(err.match(/deploys no commits of branch main, until .*stack follow shop --resume/g)?.length, 1, words);
  }
});

test('a change of a plain variable has the branch deployed, or says why not', async (t) => {
  const { run, deploy, world } = await liveSwarm(t);
  await run('swarm stack env set --plain shop TAG=1');
  await deploy('services: {web: {image: "web:$TAG"}}');
  await run(`swarm stack follow shop ${URL} --detach`);
  const countChecks = (): number => world.store.view.stackFollows.get('shop')?.checks_requested ?? 0;
  for (const [words, checks] of Object.entries({
    'TAG=2': 1,
    'TAG=2 --plain': 0,
    'TAG=3 --dry-run': 0,
    'TAG=3 --stage': 0,
    'PASSWORD=secret': 0,
  })) {
    const before = countChecks();
    const { code, err } = await run(`swarm stack env set -d shop ${words}`);
    assert.deepEqual([code, countChecks() - before], [0, checks], `${words}: ${err}`);
  }
  await run('swarm stack follow shop --pause');
  assert.match((await run('swarm stack env set shop TAG=4')).err, /deploys are paused.*follow shop --resume/);
});

test('a sealed variable gives another try to a commit that may have lacked it', async (t) => {
  const { run, world } = await liveSwarm(t);
  await run(`swarm stack follow shop ${URL} --detach`);
  const getStored = () => world.store.view.stackFollows.get('shop') ?? assert.fail('nothing is stored');
  const cases: [FollowAttemptInput, isRetried: boolean][] = [
    [{ state: 'awaits_consent', error_code: 'EMPTY_VARIABLE' }, true],
    [{ state: 'failed', error_code: 'BUILD_FAILED' }, true],
    [{ state: 'preparing' }, true],
    [{ state: 'failed', error_code: 'DEPLOY_FAILED', revision: 1 }, false],
    [{ state: 'unchanged' }, false],
  ];
  for (const [index, [input, isRetried]] of cases.entries()) {
    const attempt = makeFollowAttempt({ ...input, commit: { id: 'abc' }, started_at: formatRfc3339(0) });
    await world.store.update(() => [
      { action: 'update', kind: 'stack_follow', object: { ...getStored(), attempt, tried_commit: 'abc' } },
    ]);
    const { code, err } = await run(`swarm stack env set shop PASSWORD=secret${index}`);
    assert.deepEqual([code, getStored().tried_commit === ''], [0, isRetried], `${attempt.state}: ${err}`);
  }
});

test('a change of a variable neither pauses the following nor says so', async (t) => {
  const { run, deploy, world } = await liveSwarm(t);
  await run('swarm stack env set shop KEY=1');
  await deploy('services: {web: {image: web, environment: [KEY=$KEY]}}');
  await run(`swarm stack follow shop ${URL} --detach`);
  for (const flags of ['--dry-run', '']) {
    const { code, out, err } = await run(`swarm stack env set shop KEY=2 ${flags}`.trim());
    assert.equal(code, 0, err);
    assert.match(out + err, /shop_web/);
    assert.doesNotMatch(out + err, /follows branch/);
  }
  assert.equal(world.store.view.stackFollows.get('shop')?.pause, null);
});
