import assert from 'node:assert/strict';
import test from 'node:test';
import { renderMetrics, createMetricPrinters } from '../../lib/metrics.js';
import { STANDBY_METRICS } from '../../manager/metrics/standby.js';
import { AlertWorld } from '../../manager/testing/alerts.js';
import { shop } from '../../manager/testing/deploys.js';
import type { VolumeInput } from '../../proto/gen/swarm/v1/Volume.js';
import { makeVolume } from '../../proto/objects.js';
import type { ClusterCall } from '../cluster-api.js';

const call: ClusterCall = { caller: { kind: 'local' }, signal: new AbortController().signal };
const SPLIT: VolumeInput = { copies: [{ node_id: 'n2', state: 'split', cause: 'lost' }] };

/** Returns a world whose volumes have their true copies on n1. */
async function withVolumes(volumes: Record<string, VolumeInput>): Promise<AlertWorld> {
  const world = await AlertWorld.start();
  for (const [id, more] of Object.entries(volumes)) {
    const usual = { node_id: 'n1', has_data: true, in_use: true, policy: { on_loss: 'wait' } } as const;
    const object = makeVolume({ id, name: id, ...usual, services: [id], ...more });
    await world.write({ action: 'create', kind: 'volume', object });
  }
  return world;
}
const troublesIn = async (world: AlertWorld) => (await world.api().getHealth({}, call)).troubles;

test('volume health: each doubt is in the status at once, and has an alert that ends with it', async () => {
  const cases: [VolumeInput, string, string, RegExp][] = [
    [SPLIT, 'critical', 'volume db is split', /"swarm volume use db n1"/],
    [{ ...SPLIT, policy: { on_loss: 'empty' } }, 'warning', 'volume db is split', /"swarm volume use db n1"/],
    [
      { copies: [{ node_id: 'n2', state: 'split', cause: 'failed_over' }] },
      'warning',
      'volume db has failed over',
      /every confirmed commit/,
    ],
    [{ missing: 'gone' }, 'critical', 'volume db has lost its data', /"swarm volume use --empty db"/],
    [{ awaited_nodes: ['n3'] }, 'critical', 'volume db waits for nodes that may have its data', /node rm --force n3/],
    [
      { bypassed: true, spread_services: ['db'] },
      'critical',
      'volume db is used by no task of its service',
      /one replica/,
    ],
  ];
  for (const [doubt, severity, title, advice] of cases) {
    const world = await withVolumes({ db: doubt });
    const [trouble, ...more] = await troublesIn(world);
    assert.deepEqual([trouble?.severity, trouble?.title, more], [severity, title, []]);
    assert.match(trouble!.advice, advice);
    await world.clock.advance(120_000);
    await world.write({ action: 'remove', kind: 'volume', object: world.store.view.volumes.get('db')! });
    await world.clock.advance(600_000);
    assert.deepEqual(
      world.notices.map(({ kind }) => kind),
      ['firing', 'resolved'],
    );
  }
});

test('volume health: volumes that await the same nodes are one trouble, and a lost node hides no split', async () => {
  const world = await withVolumes({ a: { awaited_nodes: ['n1'] }, b: { awaited_nodes: ['n1'] }, c: SPLIT });
  await world.lose('n1');
  const rules = (await troublesIn(world)).map(({ problems }) => problems.map(({ rule }) => rule).join());
  assert.deepEqual(rules.sort(), ['node_down', 'volume_split', 'volume_unanswered,volume_unanswered']);
});

test('volume health: a problem names the stack that uses the volume, whose silence does not hide it', async () => {
  const world = await withVolumes({ db: SPLIT, other: SPLIT });
  await world.deploy([shop('db', 'db:1')]);
  await world.api().setSilence({ target: 'stack/shop', duration: 3_600e9, comment: '' }, call);
  assert.deepEqual(
    (await troublesIn(world)).map(({ problems, is_muted }) => [problems[0]?.labels, is_muted]),
    [
      [{ volume: 'db', stack: 'shop' }, false],
      [{ volume: 'other' }, false],
    ],
  );
});

test('volume health: a database without a standby in sync is unprotected, and then does not fail over', async () => {
  for (const phase of ['joining', 'in_sync'] as const) {
    const world = await AlertWorld.start();
    await world.deploy([shop('db', 'db:1')]);
    await world.clock.advance(60_000);
    const { node_id, service_name } = [...world.store.view.tasks.values()][0]!;
    const [isSafe, usual] = [phase === 'in_sync', { id: 'db', name: 'db', has_data: true, in_use: true }];
    const standby = { phase, waits_for: isSafe ? '' : 'it is slow' };
    const object = makeVolume({ ...usual, node_id, services: [service_name], policy: { standby: true }, standby });
    await world.write({ action: 'create', kind: 'volume', object });
    const told = async () =>
      JSON.stringify((await troublesIn(world)).filter(({ title }) => title.startsWith('database')));
    assert.match(await told(), isSafe ? /^\[]$/ : /is unprotected.*it is slow/);
    const metrics = await renderMetrics(createMetricPrinters(STANDBY_METRICS, world.store.view));
    assert.ok(metrics.includes(`swarm_standby_in_sync{volume="db"} ${Number(isSafe)}`));
    await world.lose(node_id);
    assert.match(await told(), isSafe ? /^\[]$/ : /does not fail over.*Bring n\d back/);
  }
});
