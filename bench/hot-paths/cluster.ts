/** Stores without raft, and the cluster that several cases share. */
import { SystemClock } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import type { MemoryStore } from '../../manager/store/memory-store.js';
import type { StoreChange } from '../../manager/store/types.js';
import { localStore } from '../../manager/testing/store.js';
import { STACK_LABEL } from '../../model/labels.js';
import { makeNetwork, makeNode, makeService, makeTask } from '../../proto/objects.js';
import type { Network, Node, Service, Task } from '../../proto/types.js';
import { times } from './case.js';

export const clock = new SystemClock();
export const GATEWAY = '10.0.0.1';
/** Tasks of each service, and on each node. */
export const REPLICAS = 10;
export const STACK_SERVICES = 5;

/** Creates the objects in the order of the keys. */
export async function storeOf(objects: {
  network?: Network[];
  node: Node[];
  service: Service[];
  task?: Task[];
}): Promise<MemoryStore> {
  const store = localStore(clock);
  for (const [kind, list] of Object.entries(objects)) await create(store, kind, list);
  return store;
}

export async function create(store: MemoryStore, kind: string, objects: readonly object[]): Promise<void> {
  const changes = objects.map((object) => ({ action: 'create', kind, object }) as StoreChange);
  while (changes.length > 0) {
    const batch = changes.splice(0, limits.transaction_changes_max);
    await store.update(() => batch);
  }
}

const address = (first: number, index: number): string =>
  `10.${first + (index >> 16)}.${(index >> 8) & 255}.${index & 255}`;
export const taskAddress = (index: number): string => address(64, index);

/** All tasks run in one network, so every node must know all of them. */
export function runningCluster(tasks: number): Promise<MemoryStore> {
  const count = tasks / REPLICAS;
  const spec = { container_spec: { image: 'shop:1', env: ['MODE=production'] }, networks: [{ target: 'net' }] };
  const ipam = [{ subnet: '10.0.0.0/9', gateway: GATEWAY }];
  const labelService = (index: number) => ({ [STACK_LABEL]: `stack${Math.floor(index / STACK_SERVICES)}` });
  return storeOf({
    network: [makeNetwork({ id: 'net', spec: { name: 'net' }, state: { vni: 4097, ipam } })],
    node: times(count, (i) => makeNode({ id: `node${i}`, status: { state: 'ready', addr: address(128, i + 1) } })),
    service: times(count, (i) =>
      makeService({
        id: `service${i}`,
        spec: { name: `service${i}`, labels: labelService(i), task_template: spec },
        endpoint: { virtual_ips: [{ network_id: 'net', addr: `${address(1, i)}/9` }] },
      }),
    ),
    task: times(tasks, (i) => {
      const service = `service${Math.floor(i / REPLICAS)}`;
      return makeTask({
        id: `task${i}`,
        service_id: service,
        service_name: service,
        service_labels: labelService(Math.floor(i / REPLICAS)),
        slot: 1 + (i % REPLICAS),
        node_id: `node${i % count}`,
        spec,
        desired_state: 'running',
        status: { state: 'running' },
        networks: [{ network_id: 'net', addresses: [`${taskAddress(i)}/9`] }],
      });
    }),
  });
}
