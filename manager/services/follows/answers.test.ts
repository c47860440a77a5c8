/** Every push gets an answer, and nothing holds a commit silently or for longer than its cause lasts. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../../lib/limits.js';
import { judgeHeadCommit, listCommitVerdicts } from '../../../model/follow/verdict.js';
import { makeVolume } from '../../../proto/objects.js';
import { makeStackBackup } from '../../../proto/stack-backup-objects.js';
import { AlertWorld } from '../../testing/alerts.js';
import { ANA, BUILD_MS, createWebSpec, FollowWorld } from '../../testing/follows.js';

const MINUTE = 60_000;

/** Returns lines such as "v2 waiting paused", the head first. */
const listVerdicts = ({ record }: FollowWorld): string[] =>
  listCommitVerdicts(record).map(({ commit, outcome, waitsFor = '' }) =>
    `${Buffer.from(commit.id, 'hex').toString().replaceAll('\0', '')} ${outcome} ${waitsFor}`.trim(),
  );
const listRules = async ({ api }: FollowWorld): Promise<string[]> =>
  (await api.getHealth({}, ANA)).troubles.flatMap(({ problems }) => problems.map(({ rule }) => rule));
const setStopped = ({ api }: FollowWorld, stopped: boolean, ref = 'shop_web'): Promise<unknown> =>
  api.setStopped({ refs: [ref], stopped }, ANA);
const rollBack = async ({ api, world }: FollowWorld, tag: string, restores: number): Promise<void> => {
  await api.deployStack(world.request([createWebSpec(tag)], { restores }), ANA);
  await world.finish();
};
async function pushAndPass(follows: FollowWorld, tag: string, ms = 3 * MINUTE): Promise<void> {
  follows.head = tag;
  await follows.world.pass(ms);
}

test('each broken commit gets its alert, and so does a commit that waits', async () => {
  const world = await AlertWorld.start();
  const follows = await FollowWorld.start(world);
  await follows.follow();
  for (const tag of ['v1', 'unbuildable', 'huge-repository']) await pushAndPass(follows, tag);
  await follows.control('pause');
  for (const tag of ['v2', 'v3']) await pushAndPass(follows, tag);
  assert.deepEqual(
    world.messages.filter((message) => message.startsWith('firing')),
    [
      'firing: commit 756e627 of stack shop has failed',
      'firing: commit 6875676 of stack shop has failed',
      'firing: a commit of stack shop is not deployed',
    ],
  );
});

test('a commit that a pause holds is a problem, and a pause alone is none', async () => {
  const follows = await FollowWorld.startDeployed();
  await setStopped(follows, true);
  await follows.world.pass(3 * MINUTE);
  assert.deepEqual([listVerdicts(follows), await listRules(follows)], [['v1 live'], []]);
  for (const tag of ['v2', 'v3']) await pushAndPass(follows, tag);
  assert.deepEqual(listVerdicts(follows), ['v3 waiting paused', 'v1 live', 'v2 superseded']);
  assert.deepEqual(await listRules(follows), ['commit_waits']);
  await setStopped(follows, false);
  await follows.awaitState('deployed');
  assert.deepEqual([follows.deployed, await listRules(follows)], [['v1', 'v3'], []]);
});

test('a stop with its start leaves no pause, and repeats no deploy', async () => {
  const follows = await FollowWorld.startDeployed();
  for (const stopped of [true, false]) await setStopped(follows, stopped);
  await follows.world.pass(3 * MINUTE);
  assert.deepEqual([follows.record.pause, follows.builds], [null, ['shop v1']]);
});

test('a start ends the pause of a stop only with the last service, and no other pause', async () => {
  const follows = await FollowWorld.startDeployed();
  for (const name of ['db', 'idle'])
    await follows.api.createService({ spec: { ...createWebSpec('v1'), name: `shop_${name}` } }, ANA);
  for (const stopped of [true, false]) await setStopped(follows, stopped);
  assert.equal(follows.record.pause?.cause, 'edit');
  await setStopped(follows, true, 'shop_idle');
  await follows.control('resume');
  for (const ref of ['shop_web', 'shop_db']) await setStopped(follows, true, ref);
  await setStopped(follows, false);
  assert.equal(follows.record.pause?.cause, 'stop');
  await setStopped(follows, false, 'shop_db');
  assert.equal(follows.record.pause, null);
});

test('a pause that a user requests during a stop outlasts the start', async () => {
  const follows = await FollowWorld.startDeployed();
  await setStopped(follows, true);
  await follows.control('pause');
  await setStopped(follows, false);
  assert.equal(follows.record.pause?.cause, 'request');
});

test("a newer commit ends an older one's build", async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('slow', 'preparing');
  await pushAndPass(follows, 'v2');
  assert.deepEqual(
    [listVerdicts(follows), follows.concurrentBuilds.now],
    [['v2 live', 'slow superseded', 'v1 live'], 0],
  );
});

test('commits are deployed although each push comes before the last build has ended', async () => {
  for (const [tag, pushMs] of [
    ['v2', BUILD_MS / 2],
    ['slow', 3 * MINUTE],
  ] as const) {
    const follows = await FollowWorld.startDeployed();
    const verdicts = new Set<string | undefined>();
    for (let push = 0; push < 40 && follows.deployed.length === 1; push++) {
      await pushAndPass(follows, `${tag}#${push}`, pushMs);
      verdicts.add(judgeHeadCommit(follows.record)?.waitsFor);
    }
    assert.deepEqual([follows.deployed.length, verdicts.has('earlier_build')], [2, true], tag);
  }
});

test('a build that no longer gives way holds its fix for minutes, or until a user asks', async () => {
  for (const isRequested of [false, true]) {
    const follows = await FollowWorld.startDeployed();
    for (let push = 0; push <= limits.follow_superseded_builds_max; push++)
      await follows.push(`slow#${push}`, 'preparing');
    await pushAndPass(follows, 'v2', MINUTE);
    assert.equal(listVerdicts(follows)[0], 'v2 waiting earlier_build');
    if (isRequested) await follows.control('check');
    await follows.world.pass(MINUTE + (isRequested ? 0 : limits.follow_build_grace_ms));
    assert.deepEqual([listVerdicts(follows)[0], follows.deployed], ['v2 live', ['v1', 'v2']]);
    await follows.push('slow', 'preparing');
    await pushAndPass(follows, 'v3', MINUTE);
    assert.equal(follows.deployed.at(-1), 'v3');
  }
});

test('another try of a live commit still names its revision', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.control('check');
  await follows.awaitState('unchanged');
  assert.equal(judgeHeadCommit(follows.record)?.summary, 'is deployed as revision 1');
  await follows.push('v1#2', 'unchanged');
  assert.equal(judgeHeadCommit(follows.record)?.summary, 'changes nothing');
});

test('a newer commit waits for a rollout, and says so', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('huge', 'deploying');
  follows.head = 'v3';
  await follows.world.until(() => judgeHeadCommit(follows.record)?.outcome === 'waiting');
  assert.deepEqual(listVerdicts(follows).slice(0, 2), ['v3 waiting release', 'huge deploying']);
  await follows.awaitState('deployed');
  assert.deepEqual(listVerdicts(follows), ['v3 live', 'huge failed', 'v1 live']);
});

test("one stack's build holds up no other stack, until all room is taken", async () => {
  const follows = await FollowWorld.start();
  const { view } = follows.world.store;
  const findHead = follows.findHead.bind(follows);
  const checkOut = follows.checkOut.bind(follows);
  let shopHead = 'v1';
  const selectHead = (stack: string): void => void (follows.head = stack === 'shop' ? shopHead : 'slow');
  Object.assign(follows, {
    findHead: (...[follow]: Parameters<typeof checkOut>) => (selectHead(follow.id), findHead()),
    checkOut: (...call: Parameters<typeof checkOut>) => (selectHead(call[0].id), checkOut(...call)),
  });
  const followOwnRepository = (stack: string) => follows.follow({ stack, spec: { url: `git@example.com:${stack}` } });
  await followOwnRepository('slow0');
  await follows.world.until(() => view.stackFollows.get('slow0')?.attempt?.state === 'preparing');
  await followOwnRepository('shop');
  await follows.world.pass(BUILD_MS + MINUTE);
  assert.deepEqual(listVerdicts(follows), ['v1 live']);

  for (let index = 1; index < limits.follow_builds_max; index++) await followOwnRepository(`slow${index}`);
  await follows.world.pass(MINUTE);
  shopHead = 'v2';
  await follows.world.pass(3 * MINUTE);
  assert.deepEqual([listVerdicts(follows)[0], await listRules(follows)], ['v2 waiting builds', []]);
  await follows.world.pass(limits.follow_wait_ms);
  assert.deepEqual(await listRules(follows), ['commit_waits']);
  await follows.world.pass(25 * MINUTE);
  assert.deepEqual([listVerdicts(follows)[0], follows.concurrentBuilds.most], ['v2 live', limits.follow_builds_max]);
});

test('a failed release is not repeated until its content changes, or a user asks', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('bad', 'failed');
  for (const tag of ['bad#2', 'bad#3']) await follows.push(tag, 'failed');
  assert.deepEqual([follows.deployed, follows.record.attempt?.error_code], [['v1', 'bad'], 'FOLLOW_RELEASE_FAILED']);
  await follows.control('check');
  await follows.awaitState('failed');
  await follows.push('bad#4', 'failed');
  await follows.push('v2', 'deployed');
  assert.deepEqual(follows.deployed, ['v1', 'bad', 'bad#3', 'v2']);
});

test('a resume does not repeat the release from which a user has gone back', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('v2', 'deployed');
  await follows.push('bad', 'failed');
  await follows.world.finish();
  await rollBack(follows, 'v1', 1);
  await follows.control('resume');
  await follows.world.pass(3 * MINUTE);
  assert.deepEqual([follows.deployed, listVerdicts(follows)[0]], [['v1', 'v2', 'bad'], 'bad failed']);
});

test('a commit waits for a restore, and is deployed after it', async () => {
  const follows = await FollowWorld.startDeployed();
  const { world } = follows;
  const object = makeStackBackup({ id: 'shop', operation: { id: 'o1', kind: 'restore', set: {} } });
  await follows.push('v2', 'preparing');
  await world.write({ action: 'create', kind: 'stack_backup', object });
  await world.pass(20 * MINUTE);
  assert.equal(listVerdicts(follows)[0], 'v2 waiting operation');
  const stored = world.store.view.stackBackups.get('shop') ?? assert.fail();
  await world.write({ action: 'update', kind: 'stack_backup', object: { ...stored, operation: null } });
  await world.pass(2 * MINUTE);
  assert.deepEqual(world.serving, ['web:v2']);
});

test('a release that fails while the host with its data is down is tried again when that is back', async () => {
  const follows = await FollowWorld.startDeployed();
  const { world } = follows;
  await world.addNode('n2', { status: { state: 'down' } });
  const object = makeVolume({ id: 'shop_data', name: 'shop_data', stacks: ['shop'], node_id: 'n2', in_use: true });
  await world.write({ action: 'create', kind: 'volume', object });
  const { fitsNode } = world;
  world.fitsNode = (task) => !task.spec.container_spec.image.endsWith(':v2');
  await pushAndPass(follows, 'v2', 40 * MINUTE);
  assert.deepEqual([listVerdicts(follows)[0], follows.deployed], ['v2 waiting host', ['v1', 'v2']]);
  assert.ok((await listRules(follows)).includes('commit_waits'));
  world.fitsNode = fitsNode;
  await world.setNode('n2', { status: { state: 'ready' } });
  await world.pass(2 * MINUTE);
  assert.deepEqual([listVerdicts(follows)[0], world.serving], ['v2 live', ['web:v2']]);

  await world.setNode('n2', { status: { state: 'down' } });
  await pushAndPass(follows, 'unbuildable');
  assert.equal(listVerdicts(follows)[0], 'unbuildable failed', 'no host would mend that');
});

test('the verdict has the warnings of a commit, and tells that it was rolled back by hand', async () => {
  const follows = await FollowWorld.startDeployed();
  await follows.push('warns', 'deployed');
  assert.deepEqual(judgeHeadCommit(follows.record)?.warnings, ['the key "build" has no effect']);
  assert.equal(listVerdicts(follows)[0], 'warns live_with_warnings');
  await rollBack(follows, 'v1', 1);
  assert.equal(listVerdicts(follows)[0], 'warns rolled_back');
  await rollBack(follows, 'warns', 2);
  assert.equal(listVerdicts(follows)[0], 'warns live_with_warnings');
});
