import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { swarmError } from '../../lib/errors.js';
import { STACK_LABEL } from '../../model/labels.js';
import { makeStackFollow } from '../../proto/follow-objects.js';
import { makeCluster, makeService, makeTask } from '../../proto/objects.js';
import type { ClusterApi } from '../../model/cluster-api.js';
import { ask, stage } from '../testing/api.js';

/** A cluster with services of these names. `late`: names that are taken between the check and the write. */
function clusterWith(names: string[], late: string[] = []) {
  const listed = { running_tasks: 0, desired_tasks: 0, completed_tasks: 0 };
  const api: Pick<ClusterApi, 'listServices' | 'createService'> = {
    listServices: () =>
      Promise.resolve({ services: names.map((name) => ({ ...listed, service: makeService({ spec: { name } }) })) }),
    createService: ({ spec }) => {
      const name = spec?.name ?? '';
      if ([...names, ...late].includes(name)) throw swarmError('NAME_CONFLICT', { kind: 'service', name });
      names.push(name);
      return Promise.resolve(makeService({ id: `id of ${name}`, spec: { name } }));
    },
  };
  return api;
}

/** Returns a function that posts to the services, and resolves with the answer. */
async function client(t: TestContext, cluster: Partial<ClusterApi>) {
  const { socket } = await stage(t, { cluster });
  return async (path: string, spec: object) => {
    const { status, text } = await ask(socket, `POST /services/${path}`, { body: JSON.stringify(spec) });
    return { status, body: JSON.parse(text) as unknown };
  };
}

test('create service: without a name, it gets that of its image, and the next one also gets a number', async (t) => {
  const spec = { TaskTemplate: { ContainerSpec: { Image: 'registry:5000/team/web:1.2@sha256:00' } } };
  const post = await client(t, clusterWith(['web-3'], ['web-2']));
  const made = [await post('create', spec), await post('create', spec)];
  assert.deepEqual(
    made.map(({ body }) => body),
    [{ ID: 'id of web' }, { ID: 'id of web-4' }],
  );
  assert.equal((await post('create', { ...spec, Name: 'web' })).status, 409);
});

test('update service: a warning explains why the limits for the load apply, and not the number that was sent', async (t) => {
  const web = (replicas: number) =>
    makeService({
      spec: { name: 'web', autoscale: { min: 1, max: 3, cpu_percent: 50 }, mode: { replicated: { replicas } } },
    });
  const cluster: Pick<ClusterApi, 'getService' | 'updateService'> = {
    getService: () => Promise.resolve(web(1)),
    updateService: () => Promise.resolve(web(3)),
  };
  const post = await client(t, cluster);
  const update = async (Replicas: number) =>
    (await post('web/update?version=1', { Name: 'web', Mode: { Replicated: { Replicas } } })).body;
  assert.deepEqual(await update(3), { Warnings: null });
  assert.match(JSON.stringify(await update(9)), /web has 3 replicas: the load decides .* from 1 to 3,/);
});

test('update service: a warning says that the update has paused the deploys from a branch', async (t) => {
  const service = makeService({ spec: { name: 'shop_web', labels: { [STACK_LABEL]: 'shop' } } });
  let follow = makeStackFollow({ id: 'shop', spec: { branch: 'main' } });
  const post = await client(t, {
    getService: () => Promise.resolve(service),
    listStackFollows: () => Promise.resolve({ follows: [follow] }),
    updateService: () => {
      follow = makeStackFollow({ ...follow, pause: { cause: 'edit' } });
      return Promise.resolve(service);
    },
  });
  const update = async () => (await post('shop_web/update?version=1', { Name: 'shop_web' })).body;
  assert.match(JSON.stringify(await update()), /stack shop now deploys no commits of branch main/);
  assert.deepEqual(await update(), { Warnings: null });
});

test('update service: the warnings are those of the swarm command, by the tasks that ran before it', async (t) => {
  const mounts = [{ type: 'volume', source: 'data', target: '/data' } as const];
  const db = makeService({ spec: { name: 'db', task_template: { container_spec: { mounts } } } });
  const task = makeTask({ id: 't', service_name: 'db', slot: 1, node_id: 'n1', spec: db.spec.task_template });
  const numbers = { created_tasks: 1, stopped_tasks: 0, stopped_first_tasks: 0, unplaced_tasks: 0 };
  let moves = [{ ...numbers, name: 'db', unplaced_reason: '', restarted_task_ids: ['t'], moved_task_ids: ['t'] }];
  const post = await client(t, {
    getService: () => Promise.resolve(db),
    getCluster: () => Promise.resolve(makeCluster({ spec: { on_loss: 'empty' } })),
    listVolumes: () => Promise.resolve({ volumes: [] }),
    preview: ({ specs: [spec] = [] }) =>
      Promise.resolve({
        services: spec?.task_template?.container_spec?.healthcheck ? moves : [],
        ingress_addresses_missing: 0,
        data_problems: [],
        questions: [],
        app_upgrade: null,
        downtimes: [],
      }),
    listTasks: () => Promise.resolve({ tasks: [task] }),
    listNodes: () => Promise.resolve({ nodes: [] }),
    updateService: ({ spec }) => {
      moves = [];
      return Promise.resolve(makeService({ spec }));
    },
  });
  const ContainerSpec = {
    Mounts: [{ Type: 'volume', Source: 'data', Target: '/data' }],
    Healthcheck: { Test: ['CMD', 'true'] },
  };
  const spec = {
    Name: 'db',
    TaskTemplate: { ContainerSpec },
    UpdateConfig: { FailureAction: 'rollback', Monitor: 10e9 },
  };
  assert.match(
    JSON.stringify((await post('db/update?version=1', spec)).body),
    /"db: its health check takes 1m30s to fail.*","db\.1 moves away from n1, but its local volume data stays there"/,
  );
});

test('update service: only "previous" rolls back; the docker command sends "none" with all other updates', async (t) => {
  const asked: unknown[] = [];
  const cluster: Pick<ClusterApi, 'getService' | 'updateService'> = {
    getService: () => Promise.resolve(makeService({ spec: { name: 'web' } })),
    updateService: ({ rollback }) => {
      asked.push(rollback);
      return Promise.resolve(makeService({ spec: { name: 'web' } }));
    },
  };
  const post = await client(t, cluster);
  for (const rollback of ['', 'none', 'previous'])
    await post(`web/update?version=1&rollback=${rollback}`, { Name: 'web' });
  assert.deepEqual(asked, [false, false, true]);
  assert.equal((await post('web/update?version=1&rollback=next', { Name: 'web' })).status, 400);
});
