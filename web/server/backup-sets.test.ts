import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { VolumeCluster } from '../../manager/testing/volume-cluster.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { RestoreStackRequest } from '../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { StackBackupInput } from '../../proto/gen/swarm/v1/StackBackup.js';
import { makeBackupTarget } from '../../proto/objects.js';
import { makeBackupSet, makeStackBackup } from '../../proto/stack-backup-objects.js';
import type { WebUiAction, ActionByKind } from '../protocol/actions.js';
import type { TestTab } from './testing/tab.js';
import { apiOf, pageOn } from './testing/twins.js';

const SET = makeBackupSet({
  id: 'a1',
  stack: 'shop',
  target: 'vault',
  cluster_id: 'old',
  time: '2026-01-02T03:04:05Z',
});
const BACK_UP: WebUiAction = { kind: 'back-up-stack', stack: 'shop', accept: false };
const RESTORE: ActionByKind<'restore-stack'> = {
  kind: 'restore-stack',
  stack: 'shop',
  set: { id: 'a1', cluster: 'old', target: 'vault' },
  mode: 'in-place',
  copyName: 'staging',
  allowEgress: true,
  dropConstraints: false,
};
const SERVICE = { labels: { [STACK_LABEL]: 'shop' }, stack_backup: { target: 'vault', schedule: '0 3 * * *' } };
const cancelOf = (operation: string): WebUiAction => ({ kind: 'cancel-stack-operation', stack: 'shop', operation });

async function shopWith(...records: StackBackupInput[]): Promise<VolumeCluster> {
  const world = await VolumeCluster.start();
  const vault = makeBackupTarget({ id: 'v', spec: { name: 'vault', address: 'sftp:ana@far:/x' } });
  await world.write({ action: 'create', kind: 'backup_target', object: vault });
  await world.deploy('shop_db', SERVICE);
  for (const record of records)
    await world.write({ action: 'create', kind: 'stack_backup', object: makeStackBackup(record) });
  return world;
}

async function act(tab: TestTab, action: WebUiAction) {
  const plan = await tab.ask('action.plan', action);
  await tab.ask('action.run', { action, basis: plan.basis });
  return plan;
}

/** Stands in for the call that reads the target. `begun`: the requests that have started a restore. */
async function withSet(
  t: TestContext,
  replaces: (request: RestoreStackRequest) => boolean,
  older_data: string[] = [],
  set = SET,
  empty_data: string[] = [],
) {
  const world = await shopWith();
  const begun: RestoreStackRequest[] = [];
  const restoreStack = (request: RestoreStackRequest) => {
    const begins = !request.dry_run && (request.replace || !replaces(request));
    if (begins) begun.push(request);
    return Promise.resolve({
      set,
      stack: request.copy_name || 'shop',
      steps: [
        { kind: 'secret', name: 'key', action: 'keep', detail: '' },
        { kind: 'volume', name: 'data', action: replaces(request) ? 'replace' : 'create', detail: '1kB on h1' },
      ],
      downtimes: [],
      warnings: ['the volume cache is not in the set', ...older_data, ...empty_data],
      questions: [
        ...older_data.map((text) => ({ code: 'OLDER_DATA', objects: ['shop_db'], text, consents: [] })),
        ...empty_data.map((text) => ({ code: 'EMPTY_DATA', objects: ['shop_db'], text, consents: [] })),
      ],
      replaces: replaces(request),
      operation_id: begins ? 'op' : '',
    });
  };
  return { world, begun, tab: await pageOn(t, world, { ...apiOf(world), restoreStack })() };
}

test('backup sets: a stack shows its policy, problems and copies', async (t) => {
  const status = { last_good_at: SET.time, last_snapshot: 'a1', last_bytes: 7, failure: 'it is full' };
  const world = await shopWith(
    {
      id: 'shop',
      status,
      history: [{ id: 'b', set: SET, state: 'succeeded', suspect: true, warnings: ['vault is full'] }],
    },
    { id: 'shop-rehearsal', operation: { id: 't', kind: 'test', set: SET, phase: 'removing', state: 'succeeded' } },
    { id: 'blog', operation: { id: 'other', set: {} } },
  );
  const open = pageOn(t, world);
  const viewer = await open('view');
  const {
    stacks: [shop],
    underWay,
    history,
  } = await viewer.ask('sets.status', { stack: 'shop' });
  assert.ok(shop);
  assert.deepEqual(shop.lastGood, { id: 'a1', time: SET.time, bytes: 7 });
  assert.match(shop.policy.nextAt, /T03:00:00/);
  assert.equal(shop.problemCount, 1);
  assert.match(JSON.stringify(history), /vault is full/);
  assert.deepEqual(
    [...underWay, ...history].map(({ stack, state, isCancellable }) => [stack, state, isCancellable]),
    [
      ['shop-rehearsal', 'running', false],
      ['shop', 'suspect', false],
    ],
  );
  const all = await (await open()).ask('sets.status', { stack: '' });
  assert.equal(all.underWay.length, 2);
});

test('backup sets: the newest comes first, and those of other clusters are marked', async (t) => {
  const world = await shopWith();
  const own = { ...SET, id: 'b2', cluster_id: [...world.view.clusters.values()][0]!.id };
  const listBackupSets = () => Promise.resolve({ sets: [SET, own], warnings: ['one cannot be read'] });
  const tab = await pageOn(t, world, { ...apiOf(world), listBackupSets })('view');
  const { sets, errors } = await tab.ask('sets.stored', { stack: '' });
  assert.deepEqual(
    sets.map(({ id, isForeign }) => `${id} ${isForeign}`),
    ['b2 false', 'a1 true'],
  );
  assert.deepEqual(errors, ['one cannot be read']);
});

test('backup sets: roles below admin get no plan, not even for their own stack', async (t) => {
  const open = pageOn(t, await shopWith());
  for (const tab of [await open('view'), await open('deploy')])
    for (const action of [BACK_UP, RESTORE, cancelOf('b')]) {
      await assert.rejects(tab.ask('action.plan', action), { code: 'PAGE_ROLE_REFUSED' });
      await assert.rejects(tab.ask('action.run', { action, basis: '' }), { code: 'PAGE_ROLE_REFUSED' });
    }
});

test('backup sets: Cancel stops the backup that was shown, and no later one', async (t) => {
  const world = await shopWith();
  const tab = await pageOn(t, world)();
  const operation = () => world.view.stackBackups.get('shop')!.operation!;
  assert.equal((await act(tab, BACK_UP)).command, 'swarm stack backup shop');
  assert.equal((await act(tab, cancelOf('earlier'))).isNothing, true);
  assert.deepEqual([operation().author, operation().cancelled], ['ana', false]);
  await act(tab, cancelOf(operation().id));
  assert.equal(operation().cancelled, true);
});

test('backup sets: what a partial set lacks is shown as a loss, also where nothing is replaced', async (t) => {
  const partial = makeBackupSet({ ...SET, missing_volumes: [{ id: 'shop_files' }] });
  const { tab, begun } = await withSet(t, () => false, [], partial);
  const { losses, nameToConfirm, command } = await act(tab, RESTORE);
  assert.match(losses.join(), /lacks the volume shop_files, .* starts empty$/);
  assert.match(command, / --allow-partial shop$/);
  assert.deepEqual([nameToConfirm, begun.map(({ allow_partial }) => allow_partial)], ['shop', [true]]);
});

test('backup sets: a restore takes exactly the chosen set, and only the fields of its mode', async (t) => {
  const { tab, begun } = await withSet(t, (request) => request.copy_name === '' && !request.test);
  const inPlace = await act(tab, RESTORE);
  assert.deepEqual(
    inPlace.changes.map(({ verb, name, why }) => [verb, name, why]),
    [['update', 'data', '1kB on h1']],
  );
  assert.match(inPlace.losses.join(), /^stack shop loses all that was written after 2026-01-02 03:04:05 UTC/);
  assert.deepEqual([inPlace.nameToConfirm, inPlace.warnings], ['shop', ['the volume cache is not in the set']]);
  const copy = await act(tab, { ...RESTORE, mode: 'copy', copyName: ' staging ' });
  assert.deepEqual([copy.losses, copy.nameToConfirm], [[], undefined]);
  assert.equal(
    copy.command,
    'swarm stack restore --target vault --cluster old --set a1 --as staging --allow-egress shop',
  );
  await act(tab, { ...RESTORE, mode: 'test', allowEgress: false, dropConstraints: true });
  await assert.rejects(act(tab, { ...RESTORE, mode: 'copy', copyName: ' ' }), { code: 'INVALID_FIELD' });
  const plain = {
    ...{ stack: 'shop', set: 'a1', cluster_id: 'old', target: 'vault', at: '', copy_name: '' },
    ...{ test: false, allow_egress: false, drop_constraints: false, replace: false, dry_run: false },
  };
  assert.deepEqual(begun, [
    { ...plain, replace: true },
    { ...plain, copy_name: 'staging', allow_egress: true },
    { ...plain, test: true, drop_constraints: true },
  ]);
});

test('backup sets: a restore replaces nothing that has appeared since its plan', async (t) => {
  // The first call is the plan, the second its repetition, and the third the restore.
  for (const appearsAt of [2, 3]) {
    const calls = new Set<RestoreStackRequest>();
    const { tab, begun } = await withSet(t, (request) => calls.add(request).size >= appearsAt);
    await assert.rejects(act(tab, RESTORE), { code: 'PAGE_PLAN_CHANGED' });
    assert.deepEqual(begun, []);
  }
  const { world, tab } = await withSet(t, () => true);
  const { basis } = await tab.ask('action.plan', RESTORE);
  await world.deploy('shop_db', { ...SERVICE, image: 'app:2' });
  await assert.rejects(tab.ask('action.run', { action: RESTORE, basis }), { code: 'PAGE_PLAN_CHANGED' });
});

test('backup sets: a restore onto older data outside the set begins with that loss, and has its consent', async (t) => {
  const loss = 'shop_db would get older data from the folder /srv/db';
  const { tab, begun } = await withSet(t, () => true, [loss]);
  const { losses, warnings, command } = await act(tab, RESTORE);
  assert.deepEqual(
    [losses[0], warnings.includes(loss), begun[0]?.accepted?.values],
    [loss, false, ['OLDER_DATA=shop_db']],
  );
  assert.match(command, / --accept older-data=shop_db$/);
});

test('backup sets: a restore that leaves data behind begins with that loss, and has its consent', async (t) => {
  const loss = 'shop_db: it would run without its data at /data/uploads';
  const { tab, begun } = await withSet(t, () => true, [], SET, [loss]);
  const { losses, warnings, command } = await act(tab, RESTORE);
  assert.deepEqual(
    [losses[0], warnings.includes(loss), begun[0]?.accepted?.values],
    [loss, false, ['EMPTY_DATA=shop_db']],
  );
  assert.match(command, / --accept empty-data=shop_db$/);
});
