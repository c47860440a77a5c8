import assert from 'node:assert/strict';
import test from 'node:test';
import { inspect } from 'node:util';
import { hasCode } from '../../../lib/errors.js';
import { collectItems, type LazyList } from '../../../lib/listing.js';
import { CLUSTER_CALL_ROLES } from '../../../model/access/table.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { diffServiceRevision } from '../../../model/revision/changes.js';
import { describeDifference } from '../../../model/words/differences.js';
import { getServiceMethods } from '../../../proto/messages.js';
import { makeTask } from '../../../proto/objects.js';
import type { Role } from '../../../proto/rpc/caller.js';
import type { Service, ServiceRevision, StackRevision } from '../../../proto/types.js';
import { compareStacks } from '../../../stackfiles/plan/compare.js';
import { callAs, labelsOf, PASSWORD, serviceOf, twoStacks, whole } from '../../testing/roles.js';

/** These repeat the table on purpose, so that no role is set or changed in passing. All other calls need `admin`. */
const FOR_VIEW = `getCluster listNodes getNode listServices getService getRevisionNeeds listServiceRevisions
  listStackRevisions listTasks getTask explainTask listSecrets getSecret listConfigs getConfig listNetworks getNetwork
  listAlertChannels getHealth listSilences listBackups listVolumes getVolume measureVolumes watch
  serviceLogs searchLogs timeline getUsage listRoutes listDnsZones getDnsZone listAnonymousVolumes
  listStackBackups listBackupSets countDisruptions listStackVariables listStackFollows listRemovedStacks
  readFollowLog`.split(/\s+/);
const FOR_DEPLOY =
  `createService updateService removeService promote setStopped deployStack recoverObjects preview resolveImage
  createSecret updateSecret removeSecret matchSecret createConfig updateConfig removeConfig createNetwork removeNetwork
  findListeners setMaintenance prepareRun followRun endRun findImageVolumes controlStackFollow unfollowStack
  commitFilesets uploadFileset previewFileset findProjectVolumes setStackVariables getStackDefinition
  getBuildSecrets`.split(/\s+/);

const METHODS = Object.keys(getServiceMethods('Control'))
  .filter((name) => !name.startsWith('Stream'))
  .map((name) => name.charAt(0).toLowerCase() + name.slice(1));

test('roles: every call, with every role', async () => {
  assert.deepEqual(Object.keys(CLUSTER_CALL_ROLES).sort(), [...METHODS].sort());
  const allowed = { view: FOR_VIEW, deploy: [...FOR_VIEW, ...FOR_DEPLOY], admin: METHODS };
  for (const role of ['view', 'deploy', 'admin'] as const) {
    const { ask } = await twoStacks();
    const call = { ...callAs(role), signal: AbortSignal.abort() };
    for (const method of METHODS) {
      // Most empty requests fail, but only after the check of the role.
      const error = await ask(
        call,
        method,
        method.startsWith('listBackup') ? { ref: 'data', stack: 'shop' } : {},
      ).catch((thrown: unknown) => thrown);
      assert.equal(hasCode(error, 'ACCESS_REFUSED'), !allowed[role].includes(method), `${method} as ${role}`);
    }
  }
});

async function asText(answer: unknown): Promise<string> {
  const isLazy = (value: unknown) => Symbol.asyncIterator in Object(value) || Symbol.iterator in Object(value);
  const parts = Object.values(answer as object).map((value: unknown) =>
    typeof value === 'object' && isLazy(value) && !Buffer.isBuffer(value)
      ? collectItems(value as LazyList<unknown>)
      : value,
  );
  const text = inspect(await Promise.all(parts), { depth: null });
  return text.replace(/<Buffer ([\da-f ]+)>/g, (_, hex: string) =>
    Buffer.from(hex.replaceAll(' ', ''), 'hex').toString(),
  );
}

test('roles: no answer shows a password of another stack, or a join token', async () => {
  const { api, store, ask, asAdmin, db } = await twoStacks();
  const { id: service_id, version } = store.view.services.byName('bank_db') ?? assert.fail();
  const task = { id: 't1', service_id, service_name: db.name, service_labels: db.labels, spec: db.task_template };
  await store.update(() => [{ action: 'create', kind: 'task', object: makeTask(task) }]);
  await asAdmin('updateService', { ref: 'bank_db', version: version.index, spec: { ...db, sticky: true } });
  await asAdmin('deployStack', { stack: 'bank', id: 'r1', services: [{ spec: db }] });

  const watched = async (call: ClusterCall): Promise<object> => {
    const [events, done] = [[] as object[], new AbortController()];
    const request = { kinds: ['service', 'task', 'secret', 'config', 'network'] };
    const write = (event: { synced?: unknown }) => (events.push(event), event.synced && done.abort(), true);
    await api.watch(whole('watch', request), { ...call, signal: done.signal }, { write, onDrain: () => undefined });
    return { events };
  };
  const reads: [string, object][] = [
    ['getCluster', {}],
    ['listServices', {}],
    ['getService', { ref: 'bank_db' }],
    ['listServiceRevisions', { ref: 'bank_db' }],
    ['listStackRevisions', { stack: 'bank', with_services: true }],
    ['listTasks', {}],
    ['getTask', { ref: 't1' }],
    ['explainTask', { ref: 't1' }],
    ['listSecrets', {}],
    ['getSecret', { ref: 'bank_key' }],
    ['listConfigs', { with_data: true }],
    ['getConfig', { ref: 'bank_conf' }],
    ['listNetworks', {}],
    ['getNetwork', { ref: 'bank_net' }],
    ['watch', {}],
  ];
  for (const role of ['view', 'deploy', 'admin'] as const)
    for (const [method, request] of reads) {
      const answer = await (method === 'watch' ? watched(callAs(role)) : ask(callAs(role), method, request));
      assert.equal((await asText(answer)).includes(PASSWORD), role === 'admin', `${method} as ${role}`);
    }
  assert.match(await asText(await ask(callAs('deploy'), 'getConfig', { ref: 'shop_conf' })), /open/);
  assert.doesNotMatch(await asText(await ask(callAs('view'), 'getConfig', { ref: 'shop_conf' })), /open/);
});

test('roles: a filter by a label confirms no guess', async () => {
  const { store, ask, db } = await twoStacks();
  const { id: service_id } = store.view.services.byName(db.name) ?? assert.fail();
  const task = makeTask({ id: 't1', service_id, service_name: db.name, service_labels: db.labels });
  await store.update(() => [{ action: 'create', kind: 'task', object: task }]);
  const count = async (role: Role, method: string, ...values: string[]): Promise<number> => {
    const answer = await ask(callAs(role), method, { filters: { label: { values } } });
    return (await collectItems(Object.values(answer as object)[0] as LazyList<unknown>)).length;
  };
  for (const method of ['listServices', 'listTasks', 'listSecrets', 'listConfigs', 'listNetworks'])
    for (const role of ['view', 'deploy', 'admin'] as const) {
      assert.equal(await count(role, method, `password=${PASSWORD}`), role === 'admin' ? 1 : 0, `${method} as ${role}`);
      assert.equal(await count(role, method, 'password', `${STACK_LABEL}=bank`), 1, `${method} as ${role}`);
    }
  await ask(callAs('deploy'), 'createService', {
    spec: serviceOf('shop', 'api', { labels: { ...labelsOf('shop'), tier: 'back' } }),
  });
  const [own, other] = [
    await count('deploy', 'listServices', 'tier=back'),
    await count('deploy', 'listServices', 'tier=x'),
  ];
  assert.deepEqual([own, other], [1, 0]);
});

test('roles: a history shows which hidden values have changed, and nothing that depends on them', async () => {
  const historyOf = async (first: string, second: string) => {
    const { store, ask, asAdmin } = await twoStacks();
    const specWith = (password: string) =>
      serviceOf('bank', 'api', {
        task_template: { container_spec: { env: ['SAME=1', `PW=${password}`], args: [password] } },
      });
    await asAdmin('createService', { spec: specWith('initial') });
    await asAdmin('deployStack', { stack: 'bank', id: 'r1', services: [{ spec: specWith(first) }] });
    for (const password of [first, second, first, second]) {
      const version = store.view.services.byName('bank_api')?.version.index;
      await asAdmin('updateService', { ref: 'bank_api', version, spec: specWith(password) });
    }
    const view = async <Answer>(method: string, request: object) =>
      (await ask(callAs('view'), method, request)) as Answer;
    const now = await view<Service>('getService', { ref: 'bank_api' });
    const { revisions } = await view<{ revisions: ServiceRevision[] }>('listServiceRevisions', { ref: 'bank_api' });
    const stack = await view<{ revisions: StackRevision[] }>('listStackRevisions', {
      stack: 'bank',
      with_services: true,
    });
    const deployed = stack.revisions.at(-1)?.services.filter(({ name }) => name === 'bank_api') ?? [];
    return {
      history: revisions.slice(1).map((one) => diffServiceRevision(one, revisions, [])?.map(({ key }) => key)),
      sinceDeploy: compareStacks(deployed, [now.spec], []).flatMap(({ differences }) =>
        differences.map(describeDifference),
      ),
      sinceLast: compareStacks(
        revisions.slice(-1).map(({ spec }) => spec),
        [now.spec],
        [],
      ),
      all: [revisions.map(({ spec }) => spec), deployed],
    };
  };
  const shown = await historyOf('one', 'two');
  assert.deepEqual(shown.history, Array(4).fill(['command', 'environment.PW']));
  assert.deepEqual(shown.sinceDeploy, [
    'command: ["(hidden 2)"] -> ["(hidden)"]',
    'environment.PW: "(hidden 2)" -> "(hidden)"',
  ]);
  assert.deepEqual(shown.sinceLast, []);
  assert.deepEqual(await historyOf('three', 'four'), shown);
});
