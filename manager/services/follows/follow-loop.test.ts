import assert from 'node:assert/strict';
import test from 'node:test';
import { getFollowState } from '../../../model/follow/state.js';
import { listCommitVerdicts } from '../../../model/follow/verdict.js';
import { planNewEpoch } from '../../store/origin.js';
import { ANA, BUILD_MS, FollowWorld } from '../../testing/follows.js';

const MINUTE = 60_000;
const listTroubles = async ({ api }: FollowWorld): Promise<string[][]> =>
  (await api.getHealth({}, ANA)).troubles.map(({ problems }) => problems.map(({ rule }) => rule));

test('nothing is polled while no stack follows, and a poll without news writes nothing', async () => {
  const follows = await FollowWorld.start();
  await follows.world.pass(5 * MINUTE);
  assert.equal(follows.polls, 0);
  await follows.follow();
  await follows.awaitState('deployed');
  const [version, polls] = [follows.record.version.index, follows.polls];
  await follows.world.pass(10 * MINUTE);
  assert.ok(follows.polls - polls > 100, `${follows.polls - polls} polls`);
  assert.deepEqual([follows.record.version.index, follows.world.serving], [version, ['web:v1']]);
});

test('of the commits that arrive during a build, only the newest is deployed', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('v2', 'preparing');
  for (const tag of ['v3', 'v4', 'v5']) {
    follows.head = tag;
    await follows.world.pass(BUILD_MS / 5);
  }
  await follows.awaitState('deployed');
  assert.deepEqual(follows.deployed, ['v1', 'v5']);
  await follows.push('v1', 'deployed');
  assert.deepEqual(follows.world.serving, ['web:v1'], 'a force push to an earlier commit');
});

test('a request for newer images restarts a build, outlasts a question, and holds for one deploy', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('loses-data', 'preparing');
  await follows.world.until(() => follows.builds.length === 2);
  await follows.control('pull');
  await follows.awaitState('awaits_consent');
  await follows.control('approve', follows.record.attempt?.commit.id);
  await follows.awaitState('deployed');
  await follows.push('v3', 'deployed');
  const pulling = 'shop loses-data --pull';
  assert.deepEqual(follows.builds, ['shop v1', 'shop loses-data', pulling, pulling, 'shop v3']);
});

test('the log has only the last state of a progress line, and no control characters', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('unbuildable', 'failed');
  assert.equal(follows.record.attempt?.log, 'sent 2 MB\nsyntax error\n');
});

test('the log has no sealed value that a build has printed, which it may have from a file of the commit', async () => {
  const follows = await FollowWorld.startDeployed();
  const setting = { generate: false, derived_from: [] };
  const set = [
    { ...setting, name: 'TOKEN', value: 'syntax', visibility: 'sealed' as const },
    { ...setting, name: 'SIZE', value: 'sent 2', visibility: 'plain' as const },
  ];
  await follows.api.setStackVariables({ stack: 'shop', set, remove: [], imported_file: '', dry_run: false }, ANA);
  await follows.push('unbuildable', 'failed');
  assert.equal(follows.record.attempt?.log, 'sent 2 MB\n${stored:TOKEN} error\n');
});

test('a commit whose build or release fails gets one try, also under a new leader, until a user asks', async () => {
  const follows = await FollowWorld.startDeployed();
  for (const tag of ['unbuildable', 'bad']) {
    await follows.push(tag, 'failed');
    const troubles = await listTroubles(follows);
    assert.equal(troubles.length, 1, JSON.stringify(troubles));
    assert.ok(troubles.flat().includes('commit_failed'));
    await follows.changeLeader();
    await follows.world.pass(10 * MINUTE);
    assert.deepEqual([follows.world.serving, await listTroubles(follows)], [['web:v1'], [['commit_failed']]]);
  }
  assert.deepEqual(follows.builds, ['shop v1', 'shop unbuildable', 'shop bad']);
  assert.equal(follows.record.pause, null, 'an automatic rollback does not pause');
  await follows.control('check');
  await follows.awaitState('failed');
  assert.deepEqual(follows.deployed, ['v1', 'bad', 'bad']);
});

test('a repository that is too large is not fetched again', async () => {
  const follows = await FollowWorld.startDeployed();
  follows.head = 'huge-repository';
  await follows.world.until(() => getFollowState(follows.record) === 'failed');
  const { id } = follows.record.attempt ?? {};
  await follows.world.pass(5 * MINUTE);
  assert.deepEqual([follows.record.attempt?.id, follows.record.attempt?.error_code], [id, 'GIT_COMMIT_REFUSED']);
});

test('whenever the leader changes, a commit gets exactly one revision', async () => {
  for (let delay = 0; delay <= BUILD_MS + 12_000; delay += 2_000) {
    const follows = await FollowWorld.startDeployed();
    await follows.push('v2', 'preparing');
    await follows.world.pass(delay);
    await follows.changeLeader();
    await follows.awaitState('deployed');
    await follows.world.pass(2 * MINUTE);
    assert.deepEqual([follows.deployed, follows.world.serving], [['v1', 'v2'], ['web:v2']], `after ${delay} ms`);
  }
});

test('a commit whose build ends three leaders has failed', async () => {
  const follows = await FollowWorld.startDeployed();
  follows.head = 'v2';
  for (let builds = 2; builds <= 4; builds++) {
    await follows.world.until(() => follows.builds.length === builds);
    await follows.changeLeader();
  }
  await follows.world.pass(5 * MINUTE);
  assert.deepEqual([getFollowState(follows.record), follows.builds.length, follows.deployed], ['failed', 4, ['v1']]);
});

test('the next commit waits until a release has failed and is rolled back', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('huge', 'deploying');
  await follows.push('v3', 'preparing');
  await follows.awaitState('deployed');
  assert.deepEqual(follows.world.history.slice(1), [
    '2 deployed failed',
    '3 rolled_back to 1 succeeded',
    '4 deployed succeeded',
  ]);
});

test('a failed fetch is stored once, shows in status, and is tried again', async () => {
  const follows = await FollowWorld.startDeployed();
  Object.assign(follows, { isReachable: false, head: 'v2' });
  await follows.world.until(() => getFollowState(follows.record) === 'unreachable');
  const { index } = follows.record.version;
  await follows.world.pass(20 * MINUTE);
  assert.deepEqual([follows.record.version.index, await listTroubles(follows)], [index, [['branch_unreachable']]]);
  follows.isReachable = true;
  await follows.awaitState('deployed');
  assert.deepEqual(await listTroubles(follows), []);
});

test('a commit waits for consent, which holds for no other commit', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('loses-data', 'awaits_consent');
  await follows.world.pass(5 * MINUTE);
  assert.deepEqual([follows.builds.length, await listTroubles(follows)], [2, [['commit_awaits_consent']]]);
  await assert.rejects(follows.control('approve', 'abcdef0'), { code: 'FOLLOW_NO_QUESTION' });
  follows.head = 'loses-data-too';
  await follows.control('approve', follows.record.attempt?.commit.id);
  await follows.awaitState('awaits_consent');
  assert.deepEqual(follows.deployed, ['v1']);
  await follows.control('approve', follows.record.attempt?.commit.id);
  await follows.awaitState('deployed');
  assert.deepEqual([follows.deployed, follows.record.approval], [['v1', 'loses-data-too'], null]);
});

test('the stacks of one repository are built a few at a time', async () => {
  const follows = await FollowWorld.start();
  const stacks = ['shop', 'blog', 'wiki', 'mail', 'chat'];
  for (const stack of stacks) await follows.follow({ stack });
  const isDone = (stack: string): boolean =>
    follows.world.store.view.stackFollows.get(stack)?.attempt?.state === 'deployed';
  await follows.world.until(() => stacks.every(isDone));
  assert.deepEqual([follows.builds.length, follows.concurrentBuilds.most], [5, 3]);
});

test('a build whose node is lost is repeated on the leader', async () => {
  const follows = await FollowWorld.start();
  await follows.world.addNode('n2');
  await follows.follow({ spec: { build_node: 'n2' } });
  await follows.world.until(() => follows.builds.length === 1);
  follows.lostNodes = ['n2'];
  await follows.awaitState('deployed');
  assert.deepEqual(follows.buildNodes, ['n2', 'n1']);
  assert.match(follows.record.attempt?.log ?? '', /the leader builds in place of node n2/);
});

test("a commit keeps its try while the leader's own node does not answer", async () => {
  const follows = await FollowWorld.startDeployed();
  follows.lostNodes = ['n1'];
  await follows.push('v2', 'waiting');
  follows.lostNodes = [];
  await follows.awaitState('deployed');
  assert.deepEqual(follows.deployed, ['v1', 'v2']);
});

test('a recovery of the managers pauses the following', async () => {
  const follows = await FollowWorld.startDeployed();
  const { store, clock } = follows.world;
  await store.update((view) => planNewEpoch(view, clock.now()));
  follows.head = 'v2';
  await follows.changeLeader();
  await follows.world.pass(5 * MINUTE);
  assert.deepEqual([follows.record.pause?.cause, follows.deployed], ['recovery', ['v1']]);
  await follows.control('resume');
  await follows.awaitState('deployed');
});

test('a commit whose release keeps crashing has failed, as has a later one that changed nothing', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('late', 'deployed');
  await follows.push('late#docs', 'unchanged');
  await follows.world.pass(3 * MINUTE);
  const verdicts = listCommitVerdicts(follows.record);
  assert.deepEqual(
    verdicts.map(({ summary }) => summary),
    ['has failed as revision 2', 'has failed as revision 2', 'is deployed as revision 1'],
  );
  assert.match(verdicts[0]?.message ?? '', /^the tasks of service shop_web fail/);
  assert.deepEqual([follows.world.serving, follows.record.pause], [['web:v1'], null]);
  assert.ok((await listTroubles(follows)).flat().includes('commit_failed'));
  await follows.push('late#again', 'failed');
  await follows.push('v2', 'deployed');
  assert.deepEqual(follows.world.history.slice(2), ['3 rolled_back to 1 succeeded', '4 deployed succeeded']);
});
