import assert from 'node:assert/strict';
import test from 'node:test';
import { EXEC_LABEL } from '../../../model/labels.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeNode, makeServiceSpec } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { createStoreDraft } from '../../store/draft.js';
import { AlertWorld } from '../../testing/alerts.js';
import { checkClusterForStandby, checkStandby } from './standby.js';

const data = { type: 'volume', source: 'data', target: '/data' } as const;
const policy = { source: 'data', standby: true };
const db = (spec: ServiceSpecInput = {}, container: ContainerSpecInput = {}): ServiceSpec =>
  makeServiceSpec({
    name: 'db',
    volumes: [policy],
    ...spec,
    task_template: {
      networks: [{ target: 'net' }],
      container_spec: { mounts: [data], ...container },
      ...spec.task_template,
    },
  });

test('x-standby is refused for a service that could not fail over', () => {
  checkStandby(db({ mode: { replicated: { replicas: 0 } } }, { args: ['-c', 'work_mem=8MB'] }));
  checkStandby(db({}, { mounts: [data, { ...data, source: 'init' }], project_mounts: [{ volume: 'init' }] }));
  const dumps = { type: 'bind', source: '/srv/dumps', target: '/dumps' } as const;
  checkStandby(db({ labels: { 'swarm.shared-paths': '/srv' } }, { mounts: [data, dumps] }));
  checkStandby(db({ stack_backup: { target: 't' }, volumes: [{ ...policy, backup: { method: 'postgres' } }] }));
  const cases: [ServiceSpec, RegExp][] = [
    [db({ mode: { replicated: { replicas: 2 } } }), /at most one replica/],
    [db({ mode: { global: {} } }), /global/],
    [db({ mode: { replicated_job: {} } }), /a job/],
    [db({ autoscale: {} }), /autoscaled/],
    [db({ task_template: { network_owner: 'vpn' } }), /network namespace/],
    [db({ task_template: { networks: [] } }), /overlay network/],
    [db({ volumes: [{ ...policy, shared_by_tasks: true }] }), /must not be shared/],
    [db({ volumes: [{ ...policy, on_loss: 'empty' }] }), /"empty"/],
    [db({ stack_backup: { target: 't' } }), /the method "stop"/],
    [db({}, { mounts: [{ ...data, volume_options: { driver_config: { name: 'nfs' } } }] }), /a driver/],
    [db({}, { mounts: [{ ...data, read_only: true }] }), /read-only/],
    [db({}, { mounts: [data, { ...data, source: 'wal' }] }), /the volume wal/],
    [db({}, { mounts: [data, { ...data, source: 'certs', read_only: true }] }), /the volume certs/],
    [db({}, { mounts: [data, dumps] }), /may write to \/srv\/dumps/],
    [db({ labels: { [EXEC_LABEL]: 'off' } }), /remove the label/],
    [db({}, { mounts: [{ ...data, volume_options: { subpath: 'pg' } }] }), /only a part/],
    [db({}, { command: ['run.sh'] }), /entrypoint/],
    [db({}, { args: ['sh', '-c', 'postgres'] }), /must be "postgres"/],
    [db({}, { args: ['postgres', '-c', 'synchronous_standby_names=*'] }), /the managers set/],
    [db({}, { args: ['--Synchronous-Standby-Names='] }), /the managers set/],
  ];
  for (const [spec, why] of cases) assert.throws(() => checkStandby(spec), why);
});

test('only adding x-standby needs three managers', async () => {
  const view = createStoreDraft((await AlertWorld.start()).store.view);
  const setRole = (id: string, role: 'manager' | 'worker') => view.nodes.put(makeNode({ id, spec: { role } }));
  for (const id of ['n1', 'n2', 'n3']) setRole(id, 'manager');
  checkClusterForStandby(view, db());
  setRole('n3', 'worker');
  assert.throws(() => checkClusterForStandby(view, db(), db({ volumes: [] })), /needs 3 managers.* has 2/);
  checkClusterForStandby(view, db(), db());
});
