import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, SimClock } from '../../../../lib/clock.js';
import { limits } from '../../../../lib/limits.js';
import { assertEvery } from '../../../../lib/testing/every.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { describeEntry, getEntryTone } from '../../../../model/timeline/sentences.js';
import type { TimelineEntry } from '../../../../model/timeline/types.js';
import { makeAlertChannel, makeIncident } from '../../../../proto/alert-objects.js';
import {
  makeBackupTarget,
  makeCluster,
  makeNetwork,
  makeNode,
  makeSecret,
  makeService,
  makeTask,
  makeVolume,
} from '../../../../proto/objects.js';
import { makeStackBackup } from '../../../../proto/stack-backup-objects.js';
import { getTable, type StoreKind } from '../../../store/kinds.js';
import type { ObjectOf, Store, StoreChange } from '../../../store/types.js';
import { DeployWorld, shop } from '../../../testing/deploys.js';
import { localStore } from '../../../testing/store.js';
import { localCall } from '../../../testing/timeline.js';
import { getPositionAfterCommit } from '../keys.js';
import { matchesQuery, parseTimelineQuery } from '../query.js';
import { deriveCommitEntries } from './commit.js';

const HIDDEN = 'hunter2';

function line({ type, subject, author, deploy, facts, differences }: TimelineEntry): string {
  const changed = differences.map(({ key, old = '-', new: next = '-' }) => `${key}:${old}>${next}`);
  const said = Object.entries(facts).map(([key, value]) => `${key}=${value}`);
  const parts = [type, subject?.name, author && `by ${author}`, deploy && `#${deploy}`, ...said, ...changed];
  return parts.filter(Boolean).join(' ');
}

/** `told` returns the entries since its last call. */
function record(store: Store) {
  const all: TimelineEntry[] = [];
  let seen = 0;
  store.watch((commit) => {
    all.push(
      ...deriveCommitEntries(commit, {
        view: store.view,
        position: getPositionAfterCommit(commit.index, undefined),
        now: 0,
      }),
    );
  });
  const told = (): string[] => {
    const fresh = all.slice(seen);
    seen = all.length;
    return fresh.filter(({ type }) => type !== 'touched').map(line);
  };
  return { all, told };
}

async function setUp() {
  const clock = new SimClock();
  const store = localStore(clock);
  await store.update(() => [{ action: 'create', kind: 'cluster', object: makeCluster({ id: 'c' }) }]);
  const { all, told } = record(store);
  const write = async (action: StoreChange['action'], kind: StoreKind, object: object): Promise<string[]> => {
    await store.update(() => [{ action, kind, object } as StoreChange]);
    return told();
  };
  /** Creates the object, or replaces the stored one. */
  const put = <K extends StoreKind>(kind: K, object: ObjectOf[K]): Promise<string[]> => {
    const stored = getTable(store.view, kind).get(object.id);
    return write(stored ? 'update' : 'create', kind, { ...object, version: stored?.version ?? object.version });
  };
  const remove = (kind: StoreKind, id: string): Promise<string[]> =>
    write('remove', kind, { ...getTable(store.view, kind).get(id) });
  return { clock, store, all, put, remove };
}

test('entries: a deploy names its author and its number in all that it does, up to its rollback', async (t) => {
  const world = await DeployWorld.start();
  t.after(() => world.stopLeader());
  const { all, told } = record(world.store);
  const deploy = async (author: string, request: ReturnType<DeployWorld['request']>): Promise<string[]> => {
    await world.api().deployStack(request, { ...localCall(), author });
    await world.finish();
    return told().map((text) => text.replace(/ (message|image|error)=.*/, ''));
  };
  assert.deepEqual(await deploy('ana', world.request([shop('web', 'web:1'), shop('old', 'old:1')])), [
    'deploy.started shop by ana #1 cause=deployed services=web old',
    'service.created web by ana #1',
    'service.created old by ana #1',
    'deploy.succeeded shop by ana #1',
  ]);
  assert.deepEqual(await deploy('bob', world.request([shop('web', 'web:2')], { remove_services: ['old'] })), [
    'deploy.started shop by bob #2 cause=deployed services=old web',
    'service.removed old by bob #2',
    'service.updated web by bob #2 cause=updated image:web:1>web:2',
    'update.completed web #2',
    'deploy.succeeded shop by bob #2',
  ]);
  assert.deepEqual(await deploy('eve', world.request([shop('web', 'web:bad')], { rollback_on_failure: true })), [
    'deploy.started shop by eve #3 cause=deployed services=web',
    'service.updated web by eve #3 cause=updated image:web:2>web:bad',
    'task.failed web.1 state=failed',
    'update.paused web #3',
    'deploy.failed shop by eve #3',
    'deploy.started shop #4 cause=rolled_back automatic=true restores=2 services=web',
    'service.updated web #4 cause=rolled_back restores=2 image:web:bad>web:2',
    'update.rollback_started web #4',
    'update.rollback_completed web #4',
    'deploy.succeeded shop #4 cause=rolled_back automatic=true',
  ]);
  const rollback = all.filter(({ deploy, type }) => deploy === 4 && /^deploy|rollback_started/.test(type));
  assert.deepEqual(
    rollback.map((entry) => `${getEntryTone(entry)}: ${describeEntry(entry)}`),
    [
      'plain: the managers rolled back stack shop automatically to revision 2 (now revision 4)',
      'plain: the rollback of web began: automatic rollback of its stack',
      'plain: the automatic rollback of stack shop completed: the failed change is not in effect',
    ],
  );
  assert.deepEqual(
    all.filter((entry) => matchesQuery(parseTimelineQuery({ problems: true }), entry)).map(({ type }) => type),
    ['task.failed', 'update.paused', 'deploy.failed', 'deploy.started', 'deploy.succeeded'],
  );
  assert.deepEqual([...new Set(all.filter(({ type }) => type !== 'touched').map(({ stack }) => stack))], ['shop']);
  assert.deepEqual(
    all.filter(({ type }) => type === 'service.updated').map(({ loop, revision }) => `${loop} ${revision}`),
    ['deployer 2', 'deployer 3', 'deployer 4'],
  );
});

test('entries: calls at the same time each name their own author, and a removal has its time', async (t) => {
  const world = await DeployWorld.start();
  t.after(() => world.stopLeader());
  await world.deploy([shop('a', 'a:1'), shop('b', 'b:1')]);
  const { all, told } = record(world.store);
  const api = world.api();
  await Promise.all(['a', 'b'].map((ref) => api.removeService({ ref }, { ...localCall(), author: `user-${ref}` })));
  assert.deepEqual(told(), ['service.removed a by user-a', 'service.removed b by user-b']);
  assert.equal(all[0]?.time, formatRfc3339(world.clock.now()));
});

test('entries: of a service, with the events that Docker has', async () => {
  const { put, all } = await setUp();
  const web = (replicas: number, more = {}, force_update = 0, auth = '') =>
    makeService({
      id: 's',
      spec: {
        name: 'web',
        mode: { replicated: { replicas } },
        task_template: { force_update, container_spec: { image: 'web:1', pull_options: { registry_auth: auth } } },
      },
      ...more,
    });
  const canary = (phase: string) => ({ update_status: { state: 'updating', canary: { phase } } });
  await put('service', web(1, {}, 0, HIDDEN));
  assert.deepEqual(await put('service', web(1, {}, 0, `${HIDDEN}!`)), []);
  assert.deepEqual(await put('service', web(0)), ['service.scaled web from=1 to=0']);
  assert.deepEqual(all.at(-1)?.event, {
    type: 'service',
    action: 'update',
    id: 's',
    attributes: { name: 'web', 'replicas.old': '1', 'replicas.new': '0' },
  });
  assert.deepEqual(await put('service', web(3, { autoscale_status: { scaled_at: 'now', cpu_percent: 90 } })), [
    'service.autoscaled web from=0 to=3 cpu_percent=90',
  ]);
  assert.deepEqual(await put('service', web(3, { stopped: true })), ['service.stopped web']);
  assert.deepEqual(await put('service', web(3, {}, 1)), ['service.restarted web', 'service.started web']);
  assert.deepEqual(await put('service', web(3, canary('starting'), 1)), []);
  assert.deepEqual(await put('service', web(3, canary('holding'), 1)), ['canary.holding web']);
  assert.deepEqual(await put('service', web(3, canary('promoted'), 1)), ['canary.promoted web']);
  assert.equal(all.filter(({ event }) => event).length, 9, 'one for each write');
  assert.ok(!JSON.stringify(all).includes(HIDDEN));
});

test("entries: Docker's events tell the state of an update, and a change of the leader", async () => {
  const { put, all } = await setUp();
  const listAttributes = () =>
    all.splice(0).flatMap(({ event }) => (event?.action === 'update' ? [event.attributes] : []));
  for (const state of [undefined, 'updating', 'completed'] as const)
    await put('service', makeService({ id: 's', spec: { name: 'web' }, update_status: state ? { state } : null }));
  assert.deepEqual(listAttributes(), [
    { name: 'web', 'updatestate.new': 'updating' },
    { name: 'web', 'updatestate.old': 'updating', 'updatestate.new': 'completed' },
  ]);
  for (const leader of [true, false])
    await put('node', makeNode({ id: 'n', description: { hostname: 'h1' }, manager_status: { leader } }));
  assert.deepEqual(listAttributes(), [{ name: 'h1', 'leader.old': 'true', 'leader.new': 'false' }]);
});

test('entries: a task makes one when it fails or completes a job, and none on its way', async () => {
  const { put, remove, all } = await setUp();
  await put('node', makeNode({ id: 'n', description: { hostname: 'h1' } }));
  assert.match(
    (await put('service', makeService({ id: 's', spec: { name: 'cron', mode: { replicated_job: {} } } }))).join(),
    /,job.started cron$/,
  );
  const task = (id: string, status: object) =>
    makeTask({ id, service_id: 's', service_name: 'cron', slot: 2, node_id: 'n', job_iteration: { index: 1 }, status });
  const before = all.length;
  for (const id of ['a', 'b'])
    for (const state of ['new', 'assigned', 'running']) await put('task', task(id, { state }));
  assert.equal(all.length, before);

  for (const [oom_kills, kills] of [
    [1, 1],
    [4, 3],
  ])
    assert.deepEqual(await put('task', task('a', { state: 'running', oom_kills })), [
      `task.oom_killed cron.2 kills=${kills}`,
    ]);

  const killed = { state: 'failed', err: 'out of memory', container_status: { exit_code: 137 } };
  assert.deepEqual(await put('task', task('a', killed)), [
    'task.failed cron.2 state=failed exit_code=137 error=out of memory',
  ]);
  assert.equal(all.at(-1)?.node, 'h1');
  assert.deepEqual([await put('task', task('a', killed)), await remove('task', 'a')], [[], []]);
  assert.deepEqual(await put('task', task('b', { state: 'complete' })), ['job.completed cron.2']);
});

test('entries: the loss and the return of a node are found under the services that ran on it', async () => {
  const { put, all } = await setUp();
  const node = (state: string) => makeNode({ id: 'n', description: { hostname: 'h1' }, status: { state } as object });
  const task = (service_name: string, status: object, node_id = 'n') =>
    makeTask({
      id: service_name,
      service_id: 's',
      service_name,
      service_labels: { [STACK_LABEL]: 'shop' },
      node_id,
      status,
    });
  await put('service', makeService({ id: 's', spec: { name: 'any' } }));
  await put('node', node('ready'));
  await put('task', task('web', { state: 'running' }));
  await put('task', task('ended', { state: 'shutdown' }));
  await put('task', task('elsewhere', { state: 'running' }, 'other'));
  await put('node', node('down'));
  await put('task', task('web', { state: 'failed', unheard: true }));
  await put('node', node('ready'));
  const about = (name: string): string[] =>
    all.filter((entry) => matchesQuery(parseTimelineQuery({ subjects: [name] }), entry)).map(({ type }) => type);
  const both = ['node.down', 'task.killed', 'node.back'];
  assert.deepEqual(['web', 'shop', 'ended', 'elsewhere'].map(about), [both, both, [], []]);
});

test('entries: of a node', async () => {
  const { put, remove } = await setUp();
  const node = (more = {}) =>
    makeNode({ id: 'n', description: { hostname: 'h1' }, status: { state: 'ready' }, ...more });
  assert.deepEqual(await put('node', makeNode({ id: 'n' })), []);
  assert.deepEqual(await put('node', node()), ['node.joined h1 role=worker']);
  assert.deepEqual(await put('node', node({ status: { state: 'down', reason_code: 'no_heartbeat' } })), [
    'node.down h1 reason=no_heartbeat',
  ]);
  assert.deepEqual(
    await put('node', node({ spec: { availability: 'drain', role: 'manager', labels: { zone: 'a' } } })),
    [
      'node.back h1',
      'node.availability h1 from=active to=drain',
      'node.role h1 from=worker to=manager',
      'node.updated h1 labels.zone:->a',
    ],
  );
  assert.deepEqual(await remove('node', 'n'), ['node.removed h1']);
});

test('entries: a secret or network is removed when the user asks, not when its last user has ended', async () => {
  const { put, remove, all } = await setUp();
  assert.deepEqual(await put('secret', makeSecret({ id: 's', spec: { name: 'key', data: Buffer.from(HIDDEN) } })), [
    'secret.created key',
  ]);
  assert.deepEqual(await put('secret', makeSecret({ id: 's', spec: { name: '' } })), ['secret.removed key']);
  assert.deepEqual(await remove('secret', 's'), []);
  await put('network', makeNetwork({ id: 'n', spec: { name: 'back' } }));
  assert.deepEqual(await put('network', makeNetwork({ id: 'n', spec: { name: 'back' }, pending_delete: true })), [
    'network.removed back',
  ]);
  assert.deepEqual(await remove('network', 'n'), []);
  assert.deepEqual(
    all.map(({ event }) => `${event?.type} ${event?.action}`),
    ['secret create', 'secret remove', 'network create', 'network update', 'network remove'],
  );
});

test('entries: of the cluster, backups and alerts, without their secrets', async () => {
  const { put, remove, all } = await setUp();
  const cluster = (token: string, spec = {}) => makeCluster({ id: 'c', spec, root_ca: { worker_join_token: token } });
  await put('cluster', cluster(HIDDEN));
  assert.deepEqual(
    await put('cluster', cluster(`${HIDDEN}!`, { heartbeat_period: 5e9, external_cas: [{ url: HIDDEN }] })),
    ['cluster.updated dispatcher_heartbeat:->5s external_ca:->[cfssl]', 'cluster.rotated what=worker_token'],
  );
  const target = (managers_status = {}) =>
    makeBackupTarget({
      id: 't',
      spec: { name: 'nas', address: '/mnt', credentials: { password: HIDDEN } },
      managers_status,
    });
  assert.deepEqual(await put('backup_target', target()), ['backup_target.created nas address:->/mnt']);
  assert.deepEqual(await put('backup_target', target({ failure: 'full' })), [
    'managers_backup.failed nas message=full',
  ]);

  const operation = { id: 'o', kind: 'move', node_id: 'n2' } as const;
  const volume = (more = {}) => makeVolume({ id: 'data', name: 'data', node_id: 'n1', has_data: true, ...more });
  assert.deepEqual(await put('volume', volume({ operation })), ['volume.started data operation=move to=n2']);
  assert.deepEqual(await put('volume', volume({ operation: { ...operation, progress: { bytes: 5 } } })), []);
  assert.deepEqual(await put('volume', volume({ node_id: 'n2', history: [{ ...operation, state: 'succeeded' }] })), [
    'volume.relocated data from=n1 to=n2',
    'volume.succeeded data operation=move to=n2',
  ]);
  const pair = (phase: string, more = {}) =>
    put(
      'volume',
      volume({ node_id: 'n2', in_use: true, policy: { standby: true }, standby: { phase, node_id: 'n1' }, ...more }),
    );
  assert.deepEqual(await pair('in_sync'), ['volume.standby_in_sync data standby=n1']);
  assert.deepEqual(await pair('leaving'), ['volume.standby_lost data standby=n1']);
  await pair('in_sync');
  assert.deepEqual(await pair('promoting', { operation: { id: 'f', promotion: 'failover', node_id: 'n1' } }), [
    'volume.started data operation=failover to=n1',
  ]);

  assert.deepEqual(await put('alert_channel', makeAlertChannel({ id: 'a', spec: { name: 'phone' } })), [
    'alert_channel.created phone',
  ]);
  assert.match(
    (await put('incident', makeIncident({ id: 'i', rule: 'node_down' }))).join(),
    /^incident.opened node_down/,
  );
  assert.match((await remove('incident', 'i')).join(), /^incident.closed node_down/);
  assert.ok(!JSON.stringify(all).includes(HIDDEN));
});

test('entries: a large change is cut, and says so', async () => {
  const { put, all } = await setUp();
  const env = Array.from({ length: 150 }, (_, i) => `V${i}=${'x'.repeat(1000)}`);
  await put('service', makeService({ id: 's', spec: { name: 'web', task_template: { container_spec: { env } } } }));
  assert.equal(all[0]?.differences.length, limits.timeline_differences_max);
  assert.ok(Number(all[0].facts['more_differences']) >= 50);
  assertEvery(all[0].differences, ({ new: value = '' }) => value.length <= limits.timeline_text_bytes_max);
});

test('timeline: a stack tells of its operations in place of its volumes, and a test is about the original', async () => {
  const { put, all } = await setUp();
  const operation = { id: 'o', kind: 'test', author: 'ana', set: { stack: 'shop' } } as const;
  const part = { id: 'o', kind: 'restore', stack: 'shop-rehearsal' } as const;
  await put('stack_backup', makeStackBackup({ id: part.stack, operation }));
  await put('volume', makeVolume({ id: 'v', name: 'v', operation: part }));
  await put('volume', makeVolume({ id: 'v', name: 'v', history: [{ ...part, state: 'failed' }] }));
  await put(
    'stack_backup',
    makeStackBackup({ id: part.stack, history: [{ ...operation, state: 'failed', message: 'full' }] }),
  );
  assert.deepEqual(
    all.map((entry) => describeEntry(entry)),
    ['ana started the test restore of stack shop', 'the test restore of stack shop failed: full'],
  );
});
