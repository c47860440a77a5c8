import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, sleep } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { STACK_LABEL } from '../../../model/labels.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import type { VolumeInput } from '../../../proto/gen/swarm/v1/Volume.js';
import { makeNode } from '../../../proto/objects.js';
import type { CallNode, NodeCallOptions } from '../../access/tunnels/node-calls.js';
import { planVolumeRecheck } from '../../cluster/recovery/volumes.js';
import { VolumeStore } from '../../testing/volumes.js';
import { createSurveyFunction, type SurveyNodeFunction, type VolumeSurveyQuery } from './ask-node.js';
import { VolumeSurveyor } from './surveyor.js';

type Disks = Record<string, (Partial<VolumeFinding> & { onScan?: () => void }) | 'silent'>;

/** `disks`: what each node has under the name "data". */
async function surveying(
  disks: Disks,
  volume: VolumeInput,
  service: Parameters<VolumeStore['putService']>[1] = {},
): Promise<VolumeStore> {
  const world = await VolumeStore.open();
  const callNode = (nodeId: string, _: string, { unread = [] }: VolumeSurveyQuery, { signal }: NodeCallOptions) => {
    const disk = disks[nodeId];
    if (disk === 'silent')
      return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)));
    const isScanned = !unread.includes('data');
    if (isScanned) disk?.onScan?.();
    const finding = { shared: false, empty: false, modified: 1, ...disk, ...(!isScanned && { modified: 0 }) };
    return Promise.resolve({
      found: disk ? [['data', finding]] : [],
      now: world.clock.now(),
    });
  };
  const surveyNode = createSurveyFunction({
    ...world.options,
    callNode: callNode as CallNode,
  });
  await world.putService('db', service);
  new VolumeSurveyor({ ...world.options, surveyNode, onSkipped: () => undefined }).start();
  await world.putVolume({ services: ['db'], in_use: true, survey: 'due', ...volume });
  return world;
}
const ON_H1 = { node_id: 'h1', has_data: true, generation: 1 };

test('survey: the copy that has changed last becomes true, others with data are split, and empty ones do not count', async () => {
  const world = await surveying({ h1: { modified: 5 }, h2: { modified: 9 }, h3: { empty: true, modified: 20 } }, {});
  assert.deepEqual(world.records(), ['data on h2 for db; split on h1']);
  assert.deepEqual([world.volume().survey, world.volume().has_data], ['done', true]);
});

test('survey: tasks wait for a scan of the true copy only if another copy may take its place', async () => {
  const listScanned = async (volume: VolumeInput, finding: Partial<VolumeFinding> = {}): Promise<string[]> => {
    const scanned = new Set<string>();
    await surveying(
      { h1: { ...finding, onScan: () => scanned.add('h1') }, h2: { onScan: () => scanned.add('h2') } },
      volume,
    );
    return [...scanned].sort();
  };
  assert.deepEqual(await listScanned(ON_H1), ['h2']);
  assert.deepEqual(await listScanned({ ...ON_H1, survey: 'after_recovery' }), ['h1', 'h2']);
  const notice = { node: 'h2', mark: 'new', since: formatRfc3339(1), settled_at: '' };
  assert.deepEqual(await listScanned(ON_H1, { notice }), ['h1', 'h2']);
});

test('survey: a copy that the constraints forbid is not the data of the service', async () => {
  assert.deepEqual((await surveying({ h1: {} }, {}, { on: 'h2' })).records(), ['data on no node for db']);
});

test('survey: a volume that somebody has created with a driver is recorded as such', async () => {
  assert.ok((await surveying({ h1: { shared: true }, h2: { shared: true } }, {})).volume().has_driver);
  assert.ok((await surveying({ h1: { shared: true } }, ON_H1)).volume().has_driver);
});

test('survey: a tmpfs counts as a driver, unless it is left from an earlier file of the same stack', async () => {
  const labels = { [STACK_LABEL]: 'shop' };
  const hasDriver = async (stack: string, service = {}) =>
    (await surveying({ h1: { shared: true, tmpfs: true, stack } }, {}, { labels, ...service })).volume().has_driver;
  const volume_options = { driver_config: { name: 'local', options: { type: 'tmpfs', device: 'tmpfs' } } };
  const mounts = [{ type: 'volume', source: 'data', target: '/data', volume_options }];
  assert.equal(await hasDriver('shop'), false);
  assert.equal(await hasDriver('blog'), true);
  assert.equal(await hasDriver('shop', { task_template: { container_spec: { mounts } } }), true);
});

test('survey: a silent node delays it only for a while, and keeps its volume', async () => {
  const world = await surveying({ h1: 'silent', h2: { modified: 9 } }, ON_H1);
  assert.equal(world.volume().survey, 'due');
  await world.clock.advance(limits.volume_survey_ms);
  assert.deepEqual([world.volume().survey, world.records()], ['done', ['data on h1 for db; split on h2']]);
});

test('survey: a volume that was removed by hand is forgotten, and a stale copy does not take its place', async () => {
  const copies = ['h2', 'h3'].map((node_id) => ({ node_id }));
  const world = await surveying({ h2: {} }, { ...ON_H1, copies });
  assert.deepEqual([world.volume().has_data, world.records()], [false, ['data on no node for db; stale on h2']]);
});

test('survey: a volume with backups is not forgotten, so that no task starts without its data', async () => {
  const world = await surveying({}, { ...ON_H1, backup_status: { last_good_at: formatRfc3339(0) } });
  assert.deepEqual([world.volume().has_data, world.records()], [true, ['data on h1 for db']]);
});

test('survey: unused volumes are checked once a day', async () => {
  const world = await surveying({}, { ...ON_H1, survey: 'done', in_use: false });
  assert.equal(world.volume().node_id, 'h1');
  await world.clock.advance(limits.volume_recheck_ms);
  assert.equal(world.volume().node_id, '');
});

test('survey: after a recovery, it waits for the nodes, and finds a move that the store lacks', async () => {
  const disks: Disks = { h1: { modified: 5 }, h2: 'silent' };
  const world = await surveying(disks, {
    ...ON_H1,
    survey: 'done',
    operation: { id: 'o', kind: 'move' },
    hold: { since: formatRfc3339(0) },
  });
  await world.write(...planVolumeRecheck(world.view, world.clock.now()));
  assert.deepEqual([world.volume().operation, world.volume().hold], [null, null]);
  await world.clock.advance(30_000);
  assert.equal(world.volume().survey, 'after_recovery');
  disks['h2'] = { modified: 9 };
  await world.clock.advance(10_000);
  assert.deepEqual([world.volume().survey, world.records()], ['done', ['data on h2 for db; split on h1']]);
});

test('survey: after a recovery, a copy that a restore of older data has replaced stays stale', async () => {
  const copies = [{ node_id: 'h2', since: formatRfc3339(10) }];
  const world = await surveying(
    { h1: { modified: 5 }, h2: { modified: 9 }, h3: 'silent' },
    { ...ON_H1, copies, survey: 'after_recovery', policy: { on_loss: 'empty' } },
  );
  await world.clock.advance(limits.volume_recovery_ms + 20_000);
  assert.deepEqual([world.volume().survey, world.records()], ['done', ['data on h1 for db; stale on h2']]);
});

test('survey: an awaited node must answer this survey, although it has answered another one since', async () => {
  const disks: Disks = { h2: 'silent' };
  const world = await surveying(disks, { awaited_nodes: ['h2'], policy: { on_loss: 'wait' } });
  await world.clock.advance(limits.volume_survey_ms);
  assert.deepEqual([world.volume().survey, world.volume().awaited_nodes], ['due', ['h2']]);
  disks['h2'] = { mark: 'm' };
  await world.clock.advance(limits.volume_survey_ms + 5_000);
  assert.deepEqual([world.volume().survey, world.records()], ['done', ['data on h2 for db']]);
});

const CALL_MS = 100;

/** Adds nodes up to `size`. Each takes `CALL_MS` to answer, and the last has data under every name. */
async function countingCalls(size: number) {
  const world = await VolumeStore.open();
  for (let index = world.view.nodes.size + 1; index <= size; index++)
    await world.write({
      action: 'create',
      kind: 'node',
      object: makeNode({ id: `h${index}`, status: { state: 'ready' } }),
    });
  const calls = { total: 0, open: 0, mostOpen: 0 };
  const surveyNode: SurveyNodeFunction = async (nodeId, { names }) => {
    calls.total++;
    calls.mostOpen = Math.max(calls.mostOpen, ++calls.open);
    await sleep(world.clock, CALL_MS);
    calls.open--;
    const present = nodeId === `h${size}` ? names : [];
    return { nodeId, found: new Map(present.map((name) => [name, { shared: false, empty: false, modified: 1 }])) };
  };
  new VolumeSurveyor({ ...world.options, surveyNode, onSkipped: () => assert.fail('a node was skipped') }).start();
  const addVolume = async (name: string): Promise<void> => {
    await world.putService(name, { source: name });
    await world.putVolume({ id: name, name, services: [name], in_use: true, survey: 'due' });
  };
  return { world, calls, addVolume };
}

test('survey: in a large swarm, new volumes share a few rounds, which ask every node but not all at once', async () => {
  const { world, calls, addVolume } = await countingCalls(150);
  for (let index = 0; index < 30; index++) {
    await addVolume(`data${index}`);
    await world.clock.advance(CALL_MS);
  }
  await world.clock.advance(10_000);
  assert.deepEqual(calls, { total: 2 * 150, open: 0, mostOpen: 32 });
  const located = [...world.view.volumes.values()].filter(
    ({ survey, node_id }) => survey === 'done' && node_id === 'h150',
  );
  assert.equal(located.length, 30);
});

test('survey: in a small swarm, a new volume is surveyed at once, also right after another', async () => {
  const size = limits.small_swarm_nodes_max;
  const { world, calls, addVolume } = await countingCalls(size);
  for (const name of ['first', 'second']) {
    await addVolume(name);
    assert.equal(calls.open, size);
    await world.clock.advance(CALL_MS);
    assert.equal(world.view.volumes.get(name)?.survey, 'done');
  }
});
