/**
 * A manager for dry runs of commands. It has the control API, the store and the allocator of a real manager, so it
 * rejects the same requests. But its state is only in memory, it runs no tasks, and it connects to nothing.
 */
import { swarmError } from '../lib/errors.js';
import { newId } from '../lib/id.js';
import { NOTHING_MEASURED } from '../model/health/problem.js';
import type { ControlHandlers } from '../proto/gen/swarm/v1/Control.js';
import { LiveIdentity } from '../proto/rpc/identity.js';
import { tlsDialer } from '../proto/rpc/transport.js';
import type { Cluster, Node } from '../proto/types.js';
import { createCluster } from './access/ca/cluster.js';
import { issueForSelf } from './access/ca/sign.js';
import { clusterApi } from './control/api.js';
import { controlHandlers } from './control/grpc.js';
import { LeaderLink } from './control/leader-link.js';
import type { LoopOptions } from './loops/keyed-loop.js';
import { MergedLogs } from './monitoring/logs/merged-logs.js';
import { Allocator } from './routes/allocator/allocator.js';
import { clusterWithIngress } from './routes/allocator/ingress.js';
import { validateAddressing } from './rules/validate/addressing.js';
import { MemoryStore } from './store/memory-store.js';
import { ingressOf } from './store/references.js';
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
  const id = newId(random);
  const identity = new LiveIdentity(await issueForSelf({ cluster, nodeId: id, now: clock.now(), random }));
  const store = new MemoryStore({ clock });
  let commit = 0;
  store.attach({ propose: (data) => Promise.resolve().then(() => store.apply(++commit, data)) });
  await store.update(() => clusterWithIngress(cluster, random, { ipv6: false }));
  for (const object of nodes) await store.update(() => [{ action: 'create', kind: 'node', object }]);

  const allocator = new Allocator({ ...options, store });
  const allocated = ingressAllocated(store);
  allocator.start();
  await allocated;

  const barrier = (): Promise<void> => Promise.resolve();
  const dialer = tlsDialer(identity, clock);
  const api = clusterApi({
    ...options,
    store,
    identity,
    dialer,
    leaderLink: new LeaderLink(dialer),
    barrier,
    leaderAddr: () => undefined,
    measured: NOTHING_MEASURED,
    group: {
      status: () => ({ id, role: 'leader', leader: id, commit, membership: { members: [id] } }),
      readBarrier: barrier,
    },
    registry: { distribution: unavailable },
    logs: new MergedLogs({ store, clock, lines: { read: unavailable }, callNode: unavailable }),
    dial: unavailable,
    timeline: unavailable,
    getUsage: unavailable,
    callNode: unavailable,
    uploads: { missing: unavailable, receive: unavailable, preload: unavailable, load: unavailable },
    filesets: unavailable,
    visits: { announce: unavailable, onAuditEvent: unavailable, noteLoad: unavailable },
    questions: { verifyNetworks: unavailable, testPaths: unavailable, findListeners: unavailable },
  });
  return { control: controlHandlers(api), stop: () => allocator.stop() };
}

function ingressAllocated(store: Store): Promise<void> {
  return new Promise((resolve) => {
    const unwatch = store.watch(() => {
      if (!ingressOf(store.view.networks.values())?.state) return;
      unwatch();
      resolve();
    });
  });
}

function unavailable(): never {
  throw swarmError('USAGE', { why: 'a trial cannot reach nodes or registries' });
}
