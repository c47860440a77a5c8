import assert from 'node:assert/strict';
import test from 'node:test';
import { millisToNanos, MINUTE, rfc3339 } from '../../../lib/clock.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { isInSync } from '../../../model/volume/standby.js';
import { makeNode } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { checkExecForStandby } from '../../rules/validate/standby.js';
import { RebootLoop } from '../../services/reboots/reboot-loop.js';
import { servePlanReboot } from '../../services/reboots/requests.js';
import { VolumeCluster } from '../../testing/volume-cluster.js';
import { standbyTask } from './facts.js';
import { EXAMINED_FIELDS } from './postgres/statements.js';
import { StandbyLoop } from './standby-loop.js';

/** The leader's loops with the service db, whose servers are nothing but their synchronous_standby_names. */
async function setUp() {
  const cluster = await VolumeCluster.start('wait', FEATURE_LEVEL);
  for (const node of [...cluster.view.nodes.values()]) {
    const description = { ...node.description, feature_level: FEATURE_LEVEL, boot_id: 'first' };
    await cluster.change({ action: 'update', kind: 'node', object: makeNode({ ...node, description }) });
  }
  const settings = new Map<string, string>();
  const psql = (node: string, input: string): string => {
    const setting = /SET synchronous_standby_names = E?'(.*)'/.exec(input)?.[1];
    if (setting ?? input.includes('RESET synchronous_standby_names')) settings.set(node, setting ?? '');
    if (!input.includes('json_build_array')) return '0/1';
    const clone = standbyTask(cluster.view, cluster.volume()) ? `${cluster.volume().standby?.id}_1` : null;
    const server = { weak_mode: '', folder: '/0', mount: '/0', port: 5432, position: '0/1', is_slot_lost: false };
    const wal = {
      system: '1',
      segment: '0'.repeat(24),
      end: 1,
      digest: '0'.repeat(64),
      matches: true,
      is_ahead: false,
    };
    const found = {
      ...server,
      ...wal,
      data_bytes: 0,
      logical_slots: [],
      setting: settings.get(node) ?? '',
      clone,
      flushed: clone && '0/1',
    };
    return JSON.stringify(EXAMINED_FIELDS.map((field) => found[field]));
  };
  const callNode = (node: string, name: string, { input = '' }): Promise<object> =>
    Promise.resolve(
      name === 'archive-command'
        ? { code: 0, output: psql(node, input) }
        : { found: [['', { mark: '' }]], setAside: '' },
    );
  new StandbyLoop({ ...cluster.options, callNode: callNode as CallNode }).start();
  new RebootLoop(cluster.options).start();
  const deploy = (standby: boolean) => cluster.deploy('db', { volumes: [{ source: 'data', standby }] });
  await deploy(true);
  await cluster.settle(10_000);
  assert.ok(isInSync(cluster.volume()), cluster.volume().standby?.waits_for);
  const [primary, standby] = [cluster.volume().node_id, cluster.volume().standby!.node_id];
  const reboot = (ref: string) =>
    servePlanReboot(cluster.options, { ref, action: 'begin', time: millisToNanos(MINUTE) });
  return { cluster, settings, primary, standby, deploy, reboot };
}

const LOSSES: Record<string, [copy: string, (world: Awaited<ReturnType<typeof setUp>>) => Promise<unknown>]> = {
  'is down': ['split', ({ cluster, primary }) => cluster.setDown(primary)],
  'is drained': ['stale', ({ cluster, primary }) => cluster.setSpec(primary, { availability: 'drain' })],
  'is drained at once': [
    'stale',
    ({ cluster, primary }) =>
      cluster.setSpec(primary, { availability: 'drain', drain_deadline: rfc3339(cluster.clock.now()) }),
  ],
  reboots: ['stale', ({ primary, reboot }) => reboot(primary)],
};
for (const [name, [copy, lose]] of Object.entries(LOSSES))
  test(`standby: it takes over if the primary's node ${name}, and gets a standby of its own`, async () => {
    const world = await setUp();
    const { cluster, primary, standby } = world;
    await lose(world);
    await cluster.settle(10_000);
    assert.equal(cluster.shown('db'), `running on ${standby}`);
    assert.ok(cluster.task('db').quick_checks, 'it waits for no interval of a health check');
    assert.deepEqual(cluster.records(), [`data on ${standby} for db; ${copy} on ${primary}`]);
    assert.ok(isInSync(cluster.volume()));
    assert.notEqual(cluster.volume().standby?.node_id, primary);
  });

test('standby: commits do not wait for one whose node may reboot', async () => {
  const { cluster, settings, primary, standby, reboot } = await setUp();
  await reboot(standby);
  await cluster.settle(10_000);
  assert.deepEqual([cluster.view.nodes.get(standby)?.reboot?.state, settings.get(primary)], ['prepared', '']);
});

test('standby: one that was away when the primary was lost is not promoted', async () => {
  const { cluster, primary, standby } = await setUp();
  await cluster.setDown(standby);
  await cluster.setDown(primary);
  await cluster.setUp(standby);
  await cluster.settle(10 * MINUTE);
  assert.equal(cluster.volume().node_id, primary);
  assert.match(cluster.volume().standby?.waits_for ?? '', /no standby has all confirmed commits/);
});

test('standby: exec must stay on until nothing is left of it', async () => {
  const { cluster, settings, primary, deploy } = await setUp();
  assert.throws(() => checkExecForStandby(cluster.view), /exec must stay on/);
  await deploy(false);
  await cluster.settle(10_000);
  checkExecForStandby(cluster.view);
  const { services, secrets } = cluster.view;
  const names = [...services.values(), ...secrets.values()].map(({ spec }) => spec.name);
  assert.deepEqual([names, settings.get(primary)], [['db'], '']);
});
