/**
 * A trial manager, for dry runs of commands. It has the control API, the store and the allocator of a real manager, so
 * it rejects the same requests. But its state is only in memory, it runs no tasks, and it connects to nothing.
 */
import { swarmError } from '../lib/errors.js';
import { generateId } from '../lib/id.js';
import { NO_SAMPLES } from '../model/health/problem.js';
import type { ControlHandlers } from '../proto/gen/swarm/v1/Control.js';
import { LiveIdentity } from '../proto/rpc/identity.js';
import { createTlsDialer } from '../proto/rpc/transport.js';
import type { Cluster, Node } from '../proto/types.js';
import { createCluster } from './access/ca/cluster.js';
import { issueForSelf } from './access/ca/sign.js';
import { createClusterApi } from './control/api.js';
import { createControlHandlers } from './control/grpc.js';
import { LeaderLink } from './control/leader-link.js';
import type { LoopOptions } from './loops/keyed-loop.js';
import { LogBroker } from './monitoring/logs/merged-logs.js';
import { Allocator } from './routes/allocator/allocator.js';
import { planNewCluster } from './routes/allocator/ingress.js';
import { validateAddressing } from './rules/validate/addressing.js';
import { MemoryStore } from './store/memory-store.js';
import { findIngress } from './store/references.js';
import type { Store } from './store/types.js';

interface Options extends Omit<LoopOptions, 'store'> {
  addressing: Pick<Cluster, 'default_addr_pool' | 'subnet_size' | 'data_path_port'>;
  nodes: readonly Node[];
}

/** Resolves when the state is as after `swarm init` and `swarm join`. Throws INVALID_SPEC where `swarm init` would. */
export async function startTrialManager({
  addressing,
  nodes,
  ...options
}: Options): Promise<{ control: ControlHandlers; stop: () => Promise<void> }> {
  const { clock, random } = options;
  validateAddressing(addressing);
  const cluster = await createCluster({ spec: {}, now: clock.now(), random, addressing });
  const id = generateId(random);
  const identity = new LiveIdentity(await issueForSelf({ cluster, nodeId: id, now: clock.now(), random }));
  const store = new MemoryStore({ clock });
  let commit = 0;
  store.attach({ propose: (data) => Promise.resolve().then(() => store.apply(++commit, data)) });
  await store.update(() => planNewCluster(cluster, random, { ipv6: false }));
  for (const object of nodes) await store.update(() => [{ action: 'create', kind: 'node', object }]);

  const allocator = new Allocator({ ...options, store });
  const allocated = waitForIngress(store);
  allocator.start();
  await allocated;

  const barrier = (): Promise<void> => Promise.resolve();
  const dialer = createTlsDialer(identity, clock);
  /**
   * Everything that needs nodes or registries throws, such as the event history (`timeline`) and uploads of the local
   * files that stacks mount (`filesets`).
   */
  const api = createClusterApi({
    ...options,
    store,
    identity,
    dialer,
    leaderLink: new LeaderLink(dialer),
    barrier,
    leaderAddr: () => undefined,
    samples: NO_SAMPLES, // the nodes' resource usage, of which a trial has no measurements
    // No raft node runs here, so the API sees this manager as the only member and the leader.
    group: {
      status: () => ({ id, role: 'leader', leader: id, commit, membership: { members: [id] } }),
      readBarrier: barrier,
    },
    registry: { distribution: throwUnavailable },
    logs: new LogBroker({ store, clock, logReader: { read: throwUnavailable }, callNode: throwUnavailable }),
    dial: throwUnavailable,
    timeline: throwUnavailable,
    getUsage: throwUnavailable,
    callNode: throwUnavailable,
    uploads: {
      listMissing: throwUnavailable,
      receive: throwUnavailable,
      preload: throwUnavailable,
      load: throwUnavailable,
    },
    filesets: throwUnavailable,
    // The audit events for users' access to containers.
    auditEvents: {
      publishAuditEvent: throwUnavailable,
      onAuditEvent: throwUnavailable,
      recordImageLoad: throwUnavailable,
    },
    // The network diagnostics that a manager asks nodes to run.
    networkDiagnostics: {
      verifyNetworks: throwUnavailable,
      testPaths: throwUnavailable,
      findListeners: () => Promise.resolve({ listeners: [] }),
    },
  });
  return { control: createControlHandlers(api), stop: () => allocator.stop() };
}

/** Resolves when the allocator has allocated the ingress network, which then has a `state`. */
function waitForIngress(store: Store): Promise<void> {
  return new Promise((resolve) => {
    const unwatch = store.watch(() => {
      if (!findIngress(store.view.networks.values())?.state) return;
      unwatch();
      resolve();
    });
  });
}

function throwUnavailable(): never {
  throw swarmError('USAGE', { why: 'a trial cannot reach nodes or registries' });
}
