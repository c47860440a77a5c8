/**
 * Opens the parts that a manager needs before it can decide or serve anything: the store with the cluster's state, its
 * member of the raft group, and the server for calls from other nodes.
 */
import { swarmError } from '../lib/errors.js';
import { knownFeatures } from '../model/features/features.js';
import { isReaderNode } from '../model/node/readers.js';
import type { NodeAuthState } from '../proto/rpc/server.js';
import type { ClusterServer } from '../proto/rpc/transport.js';
import type { RaftMembership } from '../raft/membership.js';
import { wasDemoted } from './access/ca/demoted.js';
import { createWriteCheck } from './cluster/features/guards.js';
import { listManagerAddrs } from './cluster/members/addresses.js';
import { RaftJoinClient } from './cluster/members/join-client.js';
import { RemovedNodeTracker } from './cluster/members/removed-nodes.js';
import { openRaftGroup, type OpenedRaftGroup } from './cluster/members/open-group.js';
import { readBarrierWithDiagnosis } from './cluster/members/outage.js';
import { isRemovedVoterNeeded } from './cluster/members/quorum.js';
import { MIGRATIONS } from './cluster/migrations/list.js';
import { Migrator } from './cluster/migrations/migrator.js';
import { connectTimelinePeers } from './monitoring/timeline/peers.js';
import { Timeline } from './monitoring/timeline/timeline.js';
import { UsageHistory } from './monitoring/usage/history/history.js';
import { connectUsagePeers } from './monitoring/usage/history/peers.js';
import type { ManagerOptions } from './options.js';
import { admitTransaction } from './rules/placement/admission.js';
import { MemoryStore } from './store/memory-store.js';
import type { Store } from './store/types.js';

export interface ManagerFoundation extends OpenedRaftGroup {
  store: MemoryStore;
  migrator: Migrator;
  server: ClusterServer;
  /** Asks the other managers to admit this one to the raft group. */
  joinClient: RaftJoinClient;
  /** The cluster's event history and audit log. */
  timeline: Timeline;
  /** The history of the resource usage of nodes and tasks. */
  usage: UsageHistory;
  /** Aborted when the manager stops. */
  stopping: AbortController;
  /** Starts the server, unless it is already listening. */
  listen: () => Promise<void>;
  /**
   * The read barrier: resolves once this manager's store has applied everything that was committed before the call, and
   * has had the migrations that are due.
   */
  barrier: () => Promise<void>;
  /** Returns host:port of a manager. */
  addressOf: (nodeId: string) => string | undefined;
  /** Returns host:port of the leader, or undefined if this manager is the leader or there is none. */
  leaderAddr: () => string | undefined;
}

/**
 * Opens the store, the event and usage histories, and the raft member. `start.kind` is `found` (as in "to found") if
 * this manager creates a new cluster; otherwise `start.via` returns the managers to contact. Throws the errors of
 * `openRaftGroup`, after closing everything that was opened.
 */
export async function openFoundation(options: ManagerOptions): Promise<ManagerFoundation> {
  const { disk, transport: dialer, start, advertiseAddr, clock, random, log, onFatal, signal } = options;
  const store = new MemoryStore({ clock, check: createWriteCheck(knownFeatures), admit: admitTransaction });
  const { view } = store;
  const stopping = new AbortController();
  const abort = (): void => stopping.abort(swarmError('CANCELLED', { why: 'the manager is stopped' }));
  if (signal?.aborted) abort();
  signal?.addEventListener('abort', abort, { once: true });
  const commonOptions = { dialer, store, view, clock, random, log };
  const joinClient = new RaftJoinClient({
    ...commonOptions,
    addr: advertiseAddr,
    getManagerAddrs: () => [...(start.kind === 'found' ? [] : start.via()), ...listManagerAddrs(view, undefined)],
    signal: stopping.signal,
  });
  let isLeader = false;
  let membership = (): RaftMembership => ({ members: [] });
  const server = dialer.createServer(
    createPeerChecks(store, { leads: () => isLeader, membership: () => membership() }),
  );
  const timeline = new Timeline({
    ...commonOptions,
    openDb: (onLost) => disk.history('timeline', onLost),
    peers: () => connectTimelinePeers(view, dialer),
  });
  const usage = new UsageHistory({
    ...commonOptions,
    openDb: (onLost) => disk.history('usage', onLost),
    peers: () => connectUsagePeers(view, dialer),
  });
  let listening: Promise<unknown> | undefined;
  const listen = async (): Promise<void> => void (await (listening ??= server.listen()));
  try {
    const createsCluster = start.kind === 'found';
    const raftGroup = await openRaftGroup({
      ...commonOptions,
      disk,
      advertiseAddr,
      bootstrap: createsCluster,
      joinClient,
      listen,
      onFatal,
    });
    const { raft, raftTransport } = raftGroup;
    raft.onLeadership((leading) => (isLeader = leading));
    membership = () => raft.status().membership;
    const self = dialer.identity.current.nodeId;
    const migrator = new Migrator({ migrations: MIGRATIONS, store, group: raft, clock, log, onFatal });
    store.setWriteGate(() => migrator.waitIfDue());
    return {
      ...{ ...raftGroup, store, migrator, server, joinClient, timeline, usage, stopping, listen },
      barrier: async () => {
        await readBarrierWithDiagnosis({ ...commonOptions, group: raft, joinClient });
        await migrator.waitIfDue();
      },
      addressOf: (id) => (id === self ? advertiseAddr : raftTransport.findAddress(id)),
      leaderAddr: () => {
        const { leader } = raft.status();
        return leader === undefined || leader === self ? undefined : raftTransport.findAddress(leader);
      },
    };
  } catch (error) {
    stopping.abort();
    await Promise.all([server.close({ graceMs: 0 }), timeline.close(), usage.close()]);
    throw error;
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}

/**
 * Returns the checks by which the server authorizes a calling node: whether it was removed or demoted, and whether a
 * label of the node allows it to read the cluster's state (`isReader`).
 */
function createPeerChecks(
  store: Store,
  raftGroup: { leads: () => boolean; membership: () => RaftMembership },
): NodeAuthState {
  const removedNodes = new RemovedNodeTracker(store);
  // Only the leader knows all removed nodes. Another manager may not have received a new node yet.
  const isGone = (nodeId: string): boolean =>
    removedNodes.has(nodeId) || (raftGroup.leads() && !store.view.nodes.get(nodeId));
  return {
    isRemoved: (nodeId) => isGone(nodeId) && !isRemovedVoterNeeded(nodeId, raftGroup.membership(), isGone),
    wasDemoted: (facts) => wasDemoted(store.view.nodes.get(facts.nodeId), facts),
    isReader: (nodeId) => isReaderNode(store.view.nodes.get(nodeId)),
  };
}
