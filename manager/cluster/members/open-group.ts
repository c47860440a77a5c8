import type { Clock } from '../../../lib/clock.js';
import { newId } from '../../../lib/id.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { Dialer } from '../../../proto/rpc/transport.js';
import { everybodyIn } from '../../../raft/membership.js';
import { RaftNode } from '../../../raft/node.js';
import { GrpcRaftTransport } from '../../../raft/transport-grpc.js';
import type { MemoryStore } from '../../store/memory-store.js';
import type { ApplyResult } from '../../store/types.js';
import { managerAddr } from './addresses.js';
import type { Admission } from './admission.js';
import type { LogStorage, ManagerDisk } from './disk.js';

interface Options {
  disk: ManagerDisk;
  store: MemoryStore;
  dialer: Dialer;
  advertiseAddr: string;
  /** Whether to create a new group with this manager as its only member. */
  found: boolean;
  /** Gets this manager into an existing group. */
  admission: Admission;
  /** Starts to listen at this manager's address: the leader calls back before it admits a manager. */
  listen: () => Promise<void>;
  clock: Clock;
  random: Random;
  log: Log;
  onFatal: (error: unknown) => void;
}

export interface OpenedGroup {
  raft: RaftNode<ApplyResult>;
  raftTransport: GrpcRaftTransport;
  storage: LogStorage;
}

/**
 * Opens this manager's member of the raft group: in a new group, with its existing log, or, without a log, after the
 * leader has admitted it. Only the last case waits for other managers. Throws the errors of `RaftNode.open` and
 * `RaftJoinClient.joinWithRetry`.
 */
export async function openGroup(options: Options): Promise<OpenedGroup> {
  const { store, dialer, admission, clock, random, onFatal } = options;
  const id = dialer.identity.current.nodeId;
  const log = options.log.child({ component: 'raft' });
  /** Addresses of the other managers, until this store has them. */
  const contacts = new Map<string, string>();
  let group: string | undefined;
  const enter = async (): Promise<string> => {
    await options.listen();
    const admitted = await admission.enter();
    for (const { node_id, addr } of admitted.managers) contacts.set(node_id, addr);
    group = admitted.group; // the leader may call before the log exists
    return admitted.group;
  };
  const transport = new GrpcRaftTransport({
    id,
    group: () => group ?? '',
    dialer,
    advertiseAddr: options.advertiseAddr,
    addrOf: (member) => managerAddr(store.view, member) ?? contacts.get(member),
    clock,
    random,
    log,
    onRefused: (peer, error) => log.warn({ peer, code: error.code }, error.message),
  });
  const start = options.found ? { bootstrap: [id], group: newId(random) } : { join: true, group: enter };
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
    raft.onMembership((membership) => transport.members(everybodyIn(membership)));
    return { raft, raftTransport: transport, storage };
  } catch (error) {
    await transport.close();
    throw error;
  }
}
