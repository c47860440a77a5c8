/** Replicas under one volume name: what plans and commands say, and whether the leader then does that. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../../lib/clock.js';
import { runToCompletion } from '../../../lib/slices.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { ensureReplicasFollowMoves } from '../../../model/volume/drain-moves.js';
import type { WarningRuleAccess } from '../../../model/warnings/proposal.js';
import { collectWarnings } from '../../../model/warnings/rules.js';
import { formatRisks, plainEngines } from '../../../model/warnings/testing/cluster.js';
import { makeNode, makeServiceSpec } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { simulateChanges } from '../../services/scheduler/preview.js';
import { report } from '../../testing/database-servers.js';
import { specOf, START_FIRST, VolumeCluster, type SpecOverrides } from '../../testing/volume-cluster.js';
import { listSplitRisks } from '../../rules/datasets/split.js';
import { planMove } from '../../rules/placement/move-plan.js';
import { VolumeApi } from './requests.js';

const { signal } = new AbortController();
const SHARED = { volumes: [{ source: 'data', shared_by_tasks: true }] };
const TWO = { mode: { replicated: { replicas: 2 } } };
const COPIES = { volumes: [{ source: 'data', separate_copies: true }] };
/** A port of the host leaves room for one replica on each node. */
const SPREAD: SpecOverrides = {
  endpoint_spec: { ports: [{ target_port: 80, published_port: 80, publish_mode: 'host' }] },
};
const READS = { mounts: ['data:ro'] };
const on = (node: string) => ({ constraints: [`node.hostname==${node}`] });

async function start(byService: Record<string, SpecOverrides> = {}): Promise<VolumeCluster> {
  const c = await VolumeCluster.start();
  for (const node of [...c.view.nodes.values()]) {
    const object = makeNode({ ...node, description: { ...node.description, feature_level: FEATURE_LEVEL } });
    await c.change({ action: 'update', kind: 'node', object });
  }
  for (const [name, overrides] of Object.entries(byService)) await c.deploy(name, overrides);
  await c.settle(60_000);
  return c;
}

function accessTo({ view, clock }: VolumeCluster): WarningRuleAccess {
  const unexpected = (): never => assert.fail('no rule has a reason to ask the cluster for this');
  const counts = { running_tasks: 0, desired_tasks: 0, completed_tasks: 0 };
  const services = [...view.services.values()].map((service) => ({ ...counts, service }));
  return {
    cluster: {
      ...plainEngines,
      ...{ findListeners: unexpected, listNetworks: unexpected, listRoutes: unexpected, getConfig: unexpected },
      getCluster: () => Promise.resolve(view.cluster()!),
      listVolumes: () => Promise.resolve({ volumes: [...view.volumes.values()] }),
      listNodes: () => Promise.resolve({ nodes: [...view.nodes.values()] }),
      listServices: () => Promise.resolve({ services }),
      listTasks: () => Promise.resolve({ tasks: [...view.tasks.values()] }),
      preview: ({ specs, remove_services }) => {
        const input = { specs: specs.map(makeServiceSpec), remove_services };
        return Promise.resolve({
          ...runToCompletion(simulateChanges(view, input, clock.now())),
          ingress_addresses_missing: 0,
          data_problems: [],
          questions: [],
          app_upgrade: null,
        });
      },
    },
    call: { caller: { kind: 'local' }, signal },
  };
}

/** Returns the questions about separate copies, and the warnings, one on each line. */
async function plan(c: VolumeCluster, byService: Record<string, SpecOverrides>): Promise<string> {
  const services = Object.entries(byService).map(([name, overrides]) => ({
    spec: specOf(name, overrides),
    before: c.view.services.byName(name)?.spec ?? null,
  }));
  const warnings = await collectWarnings({ services }, accessTo(c));
  const risks = listSplitRisks(c.view, { specs: services.map(({ spec }) => spec), remove_services: [] });
  return formatRisks([...risks, ...warnings.map(({ text }) => text)]);
}

/** Each node has the volume. */
function apiOf(c: VolumeCluster): VolumeApi {
  const answer = (_: string, __: string, { mark = '' }: { mark?: string }) =>
    Promise.resolve({ mark, found: [['data', { empty: false, modified: 0 }]] });
  return new VolumeApi({ ...c.options, callNode: answer as CallNode });
}

test('plan: it warns of tasks that write to separate copies which the volume does not ask for', async () => {
  const c = await start();
  const jobs = { mode: { replicated_job: { max_concurrent: 2, total_completions: 2 } } };
  for (const web of [{ ...TWO, ...SPREAD }, jobs])
    assert.match(await plan(c, { web }), /^web: its tasks write to the volume data, [^\n]*"x-shared: true"[^\n]*$/);
  const harmless: SpecOverrides[] = [
    TWO,
    { autoscale: { min: 1, max: 3 } },
    { ...TWO, ...COPIES },
    { ...TWO, ...SHARED },
    { ...TWO, ...on('h1') },
    { ...TWO, ...READS },
    { ...TWO, mounts: ['data-{{.Task.Slot}}'] },
    { ...TWO, volumes: [{ source: 'data', on_loss: 'empty' }] },
    { mode: { global: {} } },
  ];
  for (const web of harmless) assert.equal(await plan(c, { web }), '');
  assert.equal(await plan(c, { db: {}, report: jobs }), '');
});

test('plan: the replicas of a database are not told to share their volume', async () => {
  const mounts = [{ type: 'volume' as const, source: 'data', target: '/var/lib/postgresql/data' }];
  const db = { task_template: { container_spec: { image: 'postgres:15', mounts } } };
  const said = await plan(await start(), { db: { ...db, ...TWO, ...SPREAD } });
  assert.match(said, /PostgreSQL servers cannot share their files, so use one replica/);
  assert.doesNotMatch(said, /x-shared/);
});

test('plan: spread replicas that read what another service writes are warned, or asked once it runs', async () => {
  const warning = /^nginx: its tasks read the volume data, which php writes\. [^\n]*"x-shared: true"[^\n]*$/;
  const nginx = { ...TWO, ...READS, ...SPREAD };
  assert.equal(await plan(await start(), { php: {}, nginx: { ...TWO, ...READS } }), '');
  assert.match(await plan(await start(), { php: {}, nginx }), warning);
  const c = await start({ php: on('h1') });
  assert.match(await plan(c, { nginx }), /^SPLIT_DATA nginx: .* without the data on h1\. .*"x-shared: true"/);
  assert.match(await plan(c, { nginx: { ...nginx, ...on('h2') } }), /^EMPTY_DATA nginx: .* is on h1/);
  assert.equal(await plan(c, { nginx: { ...nginx, ...on('h1') } }), '');
  assert.equal(await plan(c, { nginx: { ...nginx, ...SHARED } }), '');
});

test('plan: replicas that wait for a drained node would start empty without their pin', async () => {
  const c = await start({ web: { ...TWO, ...on('h3') } });
  await c.setSpec('h3', { availability: 'drain', drain_deadline: formatRfc3339(c.clock.now()) });
  await c.settle(60_000);
  assert.doesNotMatch(c.shown('web'), /running/);
  const said = await plan(c, { web: TWO });
  for (const slot of [1, 2]) assert.match(said, new RegExp(`^web.${slot} moves away from h3, but its local`, 'm'));
  assert.match(said, /"x-shared: true"/);

  await c.deploy('web', { ...TWO, ...SHARED });
  await c.settle(60_000);
  assert.equal(c.shown('web'), 'pending: awaits_volume, pending: awaits_volume');
  assert.deepEqual(planMove(c.view, c.volume('data@h3'), 'h1').slots.length, 2);
});

test('plan: replicas that are meant to have copies are not said to move away from them', async () => {
  const c = await start({ web: { ...TWO, ...COPIES, ...on('h3') } });
  assert.doesNotMatch(await plan(c, { web: { ...TWO, ...COPIES, ...START_FIRST, image: 'app:2' } }), /moves away/);
});

test('plan: constraints that exclude all data of the replicas are named, also while no task runs', async () => {
  const c = await start({ web: { ...TWO, ...on('h3') } });
  await report(c, 'h3', { service: 'web', volume: 'data', target: '/0', start_epoch: 1, change_epoch: 1 });
  await c.remove('web');
  assert.match(
    await plan(c, { web: { ...TWO, ...COPIES, ...on('h1') } }),
    /^EMPTY_DATA web: the data .* is on h3, .* replicas start empty/,
  );
  assert.equal(await plan(c, { web: { ...TWO, ...on('h3') } }), '');
});

test('plan: for x-shared on spread services, it names the copy that the leader then chooses', async () => {
  const byService = { nginx: READS, php: TWO };
  const c = await start(byService);
  const shared = { nginx: { ...READS, ...SHARED }, php: { ...TWO, ...SHARED } };
  assert.equal(
    await plan(c, shared),
    'volume data: all tasks will use the copy on h2. These tasks are replaced there: nginx.1, php.2. The files on ' +
      'h1, h3 are kept, but no longer served. To go on with one of those copies, use "swarm volume use data NODE", now or later',
  );
  await c.deployAll(shared);
  assert.deepEqual([c.shown('nginx'), c.shown('php')], ['running on h2', 'running on h2, running on h2']);
  assert.equal(await plan(c, shared), '');
  assert.equal(await plan(c, byService), '');
  assert.match(
    await plan(c, { php: { ...TWO, ...SPREAD } }),
    /^SPLIT_DATA php: replicas on other nodes get a separate copy of the volume data, without the data on h2/,
  );
});

test('plan: x-shared that cannot hold, or changes nothing', async () => {
  const apart = { php: { ...SHARED, ...on('h1') }, nginx: { ...SHARED, ...on('h2') } };
  assert.match(await plan(await start(), apart), /^volume data: no node meets the constraints of all [^\n]*$/);
  const c = await start({ php: apart.php });
  assert.match(await plan(c, apart), /^nginx: its constraints exclude h1, [^\n]* tasks wait$/);
  await c.deployAll(apart);
  assert.equal(c.shown('nginx'), 'pending: awaits_volume');
  assert.match(await plan(c, { agent: { ...SHARED, mode: { global: {} } } }), /^agent: sharing changes nothing/);
});

test('drain --move-volumes: it is refused if no replica of a service would have its data', async () => {
  const check = (c: VolumeCluster): Promise<void> =>
    ensureReplicasFollowMoves(accessTo(c), c.view.nodes.get('h1')!, [...c.view.volumes.values()]);
  const refusal = { code: 'DRAIN_WITHOUT_MOVE', message: /replicas of web .* on h1, .*"x-shared: true"/ };
  const c = await start({ web: { ...TWO, ...on('h1') } });
  await assert.rejects(check(c), refusal);
  await c.setSpec('h1', { availability: 'drain' });
  await c.settle(60_000);
  await assert.rejects(check(c), refusal);
  await assert.rejects(check(await start({ php: {}, web: { ...TWO, ...READS, ...on('h1') } })), refusal);
  const cache = { volumes: [{ source: 'data', on_loss: 'empty' as const }], ...on('h1') };
  const logs = makeServiceSpec({ ...specOf('web', on('h1')), ...TWO });
  logs.task_template.container_spec.mounts[0]!.target = '/var/log/app';
  for (const overrides of [{}, SHARED, cache, logs, { ...READS, ...on('h1') }])
    await check(await start({ web: { ...TWO, ...overrides } }));
});

test('move: the new node needs room for all replicas that share the volume', async () => {
  const c = await start({ web: { ...TWO, ...SHARED, cpus: 1 }, other: { mounts: [], cpus: 1, ...on('h2') } });
  assert.throws(() => planMove(c.view, c.volume(), 'h2'), { code: 'MOVE_REFUSED' });
  await c.deploy('web', { ...SHARED, cpus: 1, mode: { replicated: { replicas: 3 } } });
  assert.equal(planMove(c.view, c.volume(), '').nodeId, 'h3');
});

test('use: the copy of a replica can be chosen, for x-shared or for one replica', async () => {
  for (const next of [{ ...TWO, ...SHARED }, {}]) {
    const c = await start({ web: TWO });
    await assert.rejects(apiOf(c).use({ ref: 'data', node: 'h3' }, signal), { code: 'VOLUME_NO_COPY' });
    await apiOf(c).use({ ref: 'data', node: 'h2' }, signal);
    await c.settle();
    assert.equal(c.shown('web'), 'running on h1, running on h2');
    await c.deploy('web', next);
    assert.match(c.shown('web'), /^running on h2(, running on h2)?$/);
    assert.deepEqual(c.records(), ['data@h2 on h2 for web; split on h1']);
  }
});

test('use: a choice among the copies of a removed service holds for its next deploy', async () => {
  const c = await start({ web: TWO });
  await c.remove('web');
  await apiOf(c).use({ ref: 'data', node: 'h2' }, signal);
  await c.deploy('web', { ...TWO, ...SHARED });
  assert.deepEqual(c.records(), ['data@h2 on h2 for web; stale on h1']);
});

test('use: the tasks of a global service have no copy to choose', async () => {
  const c = await start({ agent: { mode: { global: {} } } });
  await assert.rejects(apiOf(c).use({ ref: 'data', node: 'h2' }, signal), { code: 'VOLUME_UNBOUND' });
});

test('rm: the removed copy of a replica does not return from the history of its tasks', async () => {
  const c = await start({ web: TWO });
  const withData = (): string[] => [...c.view.volumes.values()].flatMap(({ id, has_data }) => (has_data ? id : []));
  await c.deploy('web', { ...TWO, ...on('h1') });
  await c.settle(60_000);
  await apiOf(c).removeCopy({ copy: { node: 'h2', name: 'data' }, force: true }, signal);
  await c.settle(60_000);
  assert.deepEqual(withData(), ['data@h1']);
  await c.deploy('web', { ...TWO, ...on('h2') });
  await c.settle(60_000);
  assert.deepEqual(withData(), ['data@h1', 'data@h2']);
});
