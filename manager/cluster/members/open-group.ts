/**
 * Starts this manager's raft node, as a member of the raft group that the managers form. A `group` string is the id of
 * that raft group.
 */
import type { Clock } from '../../../lib/clock.js';
import { generateId } from '../../../lib/id.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import { getAllMembers } from '../../../raft/membership.js';
import { RaftNode } from '../../../raft/node.js';
import { GrpcRaftTransport } from '../../../raft/transport-grpc.js';
import type { MemoryStore } from '../../store/memory-store.js';
import type { ApplyResult } from '../../store/types.js';
import { findManagerAddr } from './addresses.js';
import type { RaftJoinClient } from './join-client.js';
import type { LogStorage, ManagerDisk } from './disk.js';

interface Options {
  disk: ManagerDisk;
  store: MemoryStore;
  dialer: ManagerDialer;
  advertiseAddr: string;
  /** Whether to create a new raft group with this manager as its only member. */
  bootstrap: boolean;
  /** Asks the leader of an existing raft group to admit this manager. */
  joinClient: RaftJoinClient;
  /** Starts to listen at this manager's address: the leader calls back before it admits a manager. */
  listen: () => Promise<void>;
  clock: Clock;
  random: Random;
  log: Log;
  onFatal: (error: unknown) => void;
}

export interface OpenedRaftGroup {
  raft: RaftNode<ApplyResult>;
  raftTransport: GrpcRaftTransport;
  storage: LogStorage;
}

/**
 * Opens this manager's raft node in one of three ways: in a new raft group, from its existing log, or, if it has no
 * log, by joining an existing group. Only the last case waits for other managers. Throws the errors of `RaftNode.open`
 * and `RaftJoinClient.joinWithRetry`.
 */
export async function openRaftGroup(options: Options): Promise<OpenedRaftGroup> {
  const { store, dialer, joinClient, clock, random, onFatal } = options;
  const id = dialer.identity.current.nodeId;
  const log = options.log.child({ component: 'raft' });
  /** Addresses of the other managers, until this manager's copy of the cluster store has them. */
  const initialPeerAddrs = new Map<string, string>();
  let group: string | undefined;
  const joinGroup = async (): Promise<string> => {
    await options.listen();
    const admitted = await joinClient.joinWithRetry();
    for (const { node_id, addr } of admitted.managers) initialPeerAddrs.set(node_id, addr);
    group = admitted.group; // set early: the leader may call before the log exists
    return admitted.group;
  };
  const transport = new GrpcRaftTransport({
    id,
    group: () => group ?? '',
    dialer,
    advertiseAddr: options.advertiseAddr,
    findStoredAddress: (member) => findManagerAddr(store.view, member) ?? initialPeerAddrs.get(member),
    clock,
    random,
    log,
    onRefused: (peer, error) => log.warn({ peer, code: error.code }, error.message),
  });
  const start = options.bootstrap ? { bootstrap: [id], group: generateId(random) } : { join: true, group: joinGroup };
  const storage = options.disk.raftLog();
  try {
    const raft = await RaftNode.open({
      id,
      storage,
      stateMachine: store,
      transport,
      clock,
      random,
      log,
      onFatal,
      snapshotEntries: () => store.view.cluster()?.spec.raft?.snapshot_interval ?? 0,
      onGroup: (id) => (group = id),
      ...start,
    });
    raft.onMembership((membership) => transport.setMembers(getAllMembers(membership)));
    return { raft, raftTransport: transport, storage };
  } catch (error) {
    await transport.close();
    throw error;
  }
}
