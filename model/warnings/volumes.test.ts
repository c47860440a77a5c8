import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL } from '../../lib/version.js';
import type { BackupPolicyInput } from '../../proto/gen/swarm/v1/BackupPolicy.js';
import type { ClusterInput } from '../../proto/gen/swarm/v1/Cluster.js';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { VolumeInput } from '../../proto/gen/swarm/v1/Volume.js';
import { makeCluster, makeNode, makeServiceSpec, makeTask, makeVolume } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { EMPTY_FORECAST, type ChangeForecast } from '../service/forecast.js';
import { collectWarnings } from './rules.js';
import { plainEngines } from './testing/cluster.js';

const nodes = ['h1', 'h2'].map((id) => makeNode({ id, description: { hostname: id } }));
const unexpected = (): never => assert.fail('no rule has a reason to ask the cluster for this');

type SpecOverrides = ServiceSpecInput & { on?: string; mount?: MountInput; max_replicas?: number };
function db({ on, mount, max_replicas = 0, ...spec }: SpecOverrides = {}): ServiceSpec {
  const container_spec = { mounts: [{ type: 'volume' as const, source: 'data', target: '/d', ...mount }] };
  const placement = { constraints: on ? [`node.hostname==${on}`] : [], max_replicas };
  return makeServiceSpec({ name: 'db', task_template: { container_spec, placement }, ...spec });
}

interface Setting {
  before?: ServiceSpec;
  cluster?: ClusterInput;
  /** The record of "data". By default there is none. */
  record?: VolumeInput;
  forecast?: ChangeForecast;
}
async function warnings(specs: ServiceSpec | ServiceSpec[], setting: Setting = {}): Promise<string> {
  const { before = null, cluster: input, record, forecast = EMPTY_FORECAST } = setting;
  const stored = makeCluster({ feature_level: FEATURE_LEVEL, spec: { on_loss: 'wait' }, ...input });
  const data = { name: 'data', node_id: 'h1', services: ['db'], has_data: true, in_use: true };
  const volumes = record ? [makeVolume({ ...data, ...record })] : [];
  const cluster = {
    ...plainEngines,
    ...{ listTasks: unexpected, preview: unexpected, findListeners: unexpected },
    ...{ listNetworks: unexpected, listRoutes: unexpected, getConfig: unexpected },
    listServices: () => Promise.resolve({ services: [] }),
    getCluster: () => Promise.resolve(stored),
    listVolumes: () => Promise.resolve({ volumes }),
    listNodes: () => Promise.resolve({ nodes }),
  };
  const services = [specs].flat().map((spec) => ({ spec, before }));
  const call = { caller: { kind: 'local' as const }, signal: new AbortController().signal };
  return (await collectWarnings({ services, forecast }, { cluster, call })).map(({ text }) => text).join('\n');
}
const choosing = (on_loss: 'wait' | 'empty', source = 'data'): SpecOverrides => ({ volumes: [{ source, on_loss }] });
const replicas = (count: number): SpecOverrides => ({ mode: { replicated: { replicas: count } } });
const spread = (count: number): SpecOverrides => ({ ...replicas(count), max_replicas: 1 });
const backedUp = (backup: BackupPolicyInput): SpecOverrides => ({ volumes: [{ source: 'data', backup }] });

test('a choice has no effect on tasks that use the copy of their node, or a driver', async () => {
  const wait = choosing('wait');
  assert.equal(await warnings(db({ ...wait, ...replicas(2) })), '');
  assert.match(await warnings(db({ ...wait, ...spread(2) })), /changes nothing .* "data-\{\{\.Task\.Slot\}\}"$/m);
  assert.match(await warnings(db({ ...wait, mode: { global: {} } })), /changes nothing .* global service/);
  const mount = { volume_options: { driver_config: { name: 'rexray' } } };
  assert.match(await warnings(db({ ...wait, mount })), /changes nothing .* it has a driver/);
  const source = 'data-{{.Task.Slot}}';
  assert.equal(await warnings(db({ ...choosing('wait', source), ...replicas(2), mount: { source } })), '');
});

test('constraints that give a service other data under the same name are named once', async () => {
  const copy = db({ name: 'copy', on: 'h2' });
  assert.match(await warnings(copy, { record: {} }), /^copy: its volume data is a separate copy from that of db on h1/);
  assert.match(await warnings([db({ on: 'h1' }), copy]), /^copy: .* from that of db, since[^\n]*$/);
  assert.equal(await warnings(copy, { record: {}, before: copy }), '');
  assert.equal(await warnings(db({ name: 'copy' }), { record: {} }), '');
});

test('a service that returns to one replica needs its first copy, also where its constraints forbid that', async () => {
  const setting = { before: db(replicas(2)), record: { services: [], spread_services: ['db'] } };
  assert.match(await warnings(db({ on: 'h2' }), setting), /^db: its constraints exclude h1/);
  assert.equal(await warnings(db(), setting), '');
});

test('new constraints move a task away from its data only under "empty". Otherwise the volume must be moved', async () => {
  const before = db({ on: 'h1' });
  const task = makeTask({ id: 't', service_name: 'db', slot: 1, node_id: 'h1', spec: before.task_template });
  const counts = { created_tasks: 1, stopped_tasks: 0, unplaced_tasks: 0, stopped_first_tasks: 0 };
  const previews = [{ name: 'db', ...counts, unplaced_reason: '', restarted_task_ids: ['t'], moved_task_ids: ['t'] }];
  const setting = {
    before,
    record: {},
    forecast: {
      previews,
      ingressShortage: 0,
      dataProblems: [],
      questions: [],
      downtimes: [],
      restarted: [task],
      nodes: new Map(),
    },
  };
  assert.match(
    await warnings(db({ on: 'h2' }), setting),
    /^db: its constraints exclude h1.*"swarm volume move data h2"$/,
  );
  assert.match(await warnings(db({ on: 'h2', ...choosing('empty') }), setting), /^db\.1 moves away from h1[^\n]*$/);
  const record = { copies: [{ node_id: 'h2', state: 'copied' as const }] };
  assert.equal(await warnings(db({ on: 'h2' }), { ...setting, record }), '');
});

test('commands of a backup that are forbidden, or lack a check, get a warning', async () => {
  const dump = (line: string, ready = ['ok']) => db(backedUp({ method: 'dump', dump: ['sh', '-c', line], ready }));
  assert.equal(await warnings(dump('pg_dump')), '');
  assert.match(await warnings(dump('pg_dump', [])), /Unless the image has a health check/);
  const cluster = { spec: { exec_off: true } };
  assert.match(await warnings(dump('pg_dump'), { cluster }), /--exec=off" forbids the commands/);
  assert.match(
    await warnings({ ...dump('pg_dump'), labels: { 'swarm.exec': 'off' } }),
    /the label swarm\.exec=off forbids/,
  );
});
