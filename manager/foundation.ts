/** What a manager needs before it can decide or serve anything: its store, its raft member and its server. */
import { swarmError } from '../lib/errors.js';
import { knownFeatures } from '../model/features/features.js';
import { isReader } from '../model/node/readers.js';
import type { Standings } from '../proto/rpc/server.js';
import type { ClusterServer } from '../proto/rpc/transport.js';
import type { Membership } from '../raft/membership.js';
import { wasDemoted } from './access/ca/demoted.js';
import { writeCheck } from './cluster/features/guards.js';
import { managerAddrs } from './cluster/members/addresses.js';
import { Admission } from './cluster/members/admission.js';
import { Departed } from './cluster/members/departed.js';
import { openGroup, type OpenedGroup } from './cluster/members/open-group.js';
import { barrier } from './cluster/members/outage.js';
import { isStillNeeded } from './cluster/members/quorum.js';
import { peersOf } from './monitoring/timeline/peers.js';
import { Timeline } from './monitoring/timeline/timeline.js';
import { UsageHistory } from './monitoring/usage/history/history.js';
import { usagePeers } from './monitoring/usage/history/peers.js';
import type { ManagerOptions } from './options.js';
import { MemoryStore } from './store/memory-store.js';
import type { Store } from './store/types.js';

export interface Foundation extends OpenedGroup {
  store: MemoryStore;
  server: ClusterServer;
  admission: Admission;
  timeline: Timeline;
  usage: UsageHistory;
  /** Aborted when the manager stops. */
  stopping: AbortController;
  /** Starts the server, unless it is already listening. */
  listen: () => Promise<void>;
  /** The read barrier: resolves once this manager's store has applied everything that was committed before the call. */
  barrier: () => Promise<void>;
  /** Returns host:port of a manager. */
  addressOf: (nodeId: string) => string | undefined;
  /** Returns host:port of the leader, or undefined if this manager is the leader or there is none. */
  leaderAddr: () => string | undefined;
}

/** Throws the errors of `openGroup`, after closing everything that was opened. */
export async function openFoundation(options: ManagerOptions): Promise<Foundation> {
  const { disk, transport: dialer, start, advertiseAddr, clock, random, log, onFatal, signal } = options;
  const store = new MemoryStore({ clock, check: writeCheck(knownFeatures) });
  const { view } = store;
  const stopping = new AbortController();
  const abort = (): void => stopping.abort(swarmError('CANCELLED', { why: 'the manager is stopped' }));
  if (signal?.aborted) abort();
  signal?.addEventListener('abort', abort, { once: true });
  const shared = { dialer, store, view, clock, random, log };
  const admission = new Admission({
    ...shared,
    addr: advertiseAddr,
    via: () => [...(start.kind === 'found' ? [] : start.via()), ...managerAddrs(view, undefined)],
    signal: stopping.signal,
  });
  let leads = false;
  let membership = (): Membership => ({ members: [] });
  const server = dialer.server(standingsIn(store, { leads: () => leads, membership: () => membership() }));
  const timeline = new Timeline({
    ...shared,
    openDb: (onLost) => disk.history('timeline', onLost),
    peers: () => peersOf(view, dialer),
  });
  const usage = new UsageHistory({
    ...shared,
    openDb: (onLost) => disk.history('usage', onLost),
    peers: () => usagePeers(view, dialer),
  });
  let listening: Promise<unknown> | undefined;
  const listen = async (): Promise<void> => void (await (listening ??= server.listen()));
  try {
    const found = start.kind === 'found';
    const group = await openGroup({ ...shared, disk, advertiseAddr, found, admission, listen, onFatal });
    const { raft, raftTransport } = group;
    raft.onLeadership((leading) => (leads = leading));
    membership = () => raft.status().membership;
    const self = dialer.identity.current.nodeId;
    return {
      ...{ ...group, store, server, admission, timeline, usage, stopping, listen },
      barrier: () => barrier({ ...shared, group: raft, admission }),
      addressOf: (id) => (id === self ? advertiseAddr : raftTransport.addressOf(id)),
      leaderAddr: () => {
        const { leader } = raft.status();
        return leader === undefined || leader === self ? undefined : raftTransport.addressOf(leader);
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
 * Returns the checks by which the server authorizes a calling node: whether it was removed or demoted, and whether it
 * may read.
 */
function standingsIn(store: Store, group: { leads: () => boolean; membership: () => Membership }): Standings {
  const departed = new Departed(store);
  // Only the leader knows all removed nodes. Another manager may not have received a new node yet.
  const isGone = (nodeId: string): boolean => departed.has(nodeId) || (group.leads() && !store.view.nodes.get(nodeId));
  return {
    isRemoved: (nodeId) => isGone(nodeId) && !isStillNeeded(nodeId, group.membership(), isGone),
    wasDemoted: (facts) => wasDemoted(store.view.nodes.get(facts.nodeId), facts),
    isReader: (nodeId) => isReader(store.view.nodes.get(nodeId)),
  };
}
