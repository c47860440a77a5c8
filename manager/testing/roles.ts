/** For tests: a cluster with the stacks "shop" and "bank", and callers with each role. `deploy` has only "shop". */
import { SimClock } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import type { ClusterCall } from '../../model/cluster-api.js';
import { STACK_LABEL } from '../../model/labels.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { getCodec, getServiceMethods } from '../../proto/messages.js';
import { makeCluster, makeServiceSpec } from '../../proto/objects.js';
import type { Role } from '../../proto/rpc/caller.js';
import type { ServiceSpec } from '../../proto/types.js';
import { apiWith } from './api.js';
import { storeWith } from './store.js';

/** Is in every place of the stack "bank" that may hold a password. */
export const PASSWORD = 'hunter2';

export function callAs(role: Role, shared: string[] = []): ClusterCall {
  const holder = { id: 'g1', name: 'ci', role, stacks: role === 'deploy' ? ['shop'] : [], shared };
  return { caller: { kind: 'user', holder }, signal: new AbortController().signal };
}

/** Fills in the fields that a request of this method leaves out. */
export function whole<Request>(method: string, request: object): Request {
  const { requestType = '' } = getServiceMethods('Control')[method.charAt(0).toUpperCase() + method.slice(1)] ?? {};
  return getCodec<object, object>(requestType).canonical(request) as Request;
}

export const labelsOf = (stack: string): Record<string, string> => ({ [STACK_LABEL]: stack });

export function serviceOf(stack: string, name: string, more: ServiceSpecInput = {}): ServiceSpec {
  const container_spec = { image: 'app:1', ...more.task_template?.container_spec };
  return makeServiceSpec({
    name: `${stack}_${name}`,
    labels: labelsOf(stack),
    ...more,
    task_template: { networks: [{ target: 'none' }], ...more.task_template, container_spec },
  });
}

const nothing = (): Promise<never> => Promise.reject(new Error('this cluster keeps no history'));

export async function twoStacks() {
  const clock = new SimClock();
  const root_ca = { worker_join_token: PASSWORD, manager_join_token: PASSWORD };
  const cluster = makeCluster({ id: 'c', feature_level: FEATURE_LEVEL, root_ca });
  const store = await storeWith(clock, [{ action: 'create', kind: 'cluster', object: cluster }]);
  const api = apiWith({ store, clock, random: new SeededRandom(1), timeline: nothing, getUsage: nothing });
  const ask = (call: ClusterCall, method: string, request: object = {}): Promise<unknown> =>
    (Reflect.get(api, method) as (request: object, call: ClusterCall) => Promise<unknown>)(
      whole(method, request),
      call,
    );
  const asAdmin = (method: string, request: object = {}) => ask(callAs('admin'), method, request);

  const secret = { password: PASSWORD };
  for (const [stack, labels, data] of [
    ['shop', labelsOf('shop'), Buffer.from('open')],
    ['bank', { ...labelsOf('bank'), ...secret }, Buffer.from(PASSWORD)],
  ] as const) {
    await asAdmin('createSecret', { spec: { name: `${stack}_key`, labels, data } });
    await asAdmin('createConfig', { spec: { name: `${stack}_conf`, labels, data } });
    await asAdmin('createNetwork', { spec: { name: `${stack}_net`, labels } });
  }
  await asAdmin('createService', { spec: serviceOf('shop', 'web') });
  const volume_options = { labels: secret, driver_config: { name: 'local', options: secret } };
  const db = serviceOf('bank', 'db', {
    labels: { ...labelsOf('bank'), ...secret },
    task_template: {
      container_spec: {
        ...{ env: [`KEY=${PASSWORD}`], command: [PASSWORD], args: [PASSWORD], labels: secret, annotations: secret },
        healthcheck: { test: ['CMD', PASSWORD] },
        mounts: [{ type: 'volume', source: 'bank_data', target: '/data', volume_options }],
      },
      log_driver: { name: 'splunk', options: secret },
      ready: { command: [PASSWORD] },
    },
  });
  await asAdmin('createService', { spec: db });
  return { clock, store, api, ask, asAdmin, db };
}
