import { assert } from '../lib/assert.js';
import { swarmError } from '../lib/errors.js';
import type { StoredRaftState } from './core.js';
import type { RaftNodeOptions } from './node-options.js';

/**
 * Returns the stored raft log of this member. Without one, it creates and stores the first state of a new group
 * (`options.bootstrap` lists its members), or an empty log if the member is to join a group (`options.join`).
 */
export async function loadOrBootstrap<R>(options: RaftNodeOptions<R>): Promise<StoredRaftState> {
  const { id, storage, bootstrap } = options;
  const { dir } = storage;
  const stored = await storage.load();
  if (stored && bootstrap) throw swarmError('RAFT_GROUP_EXISTS', { dir });
  if (stored) {
    const owner = getLogOwner(stored, id);
    // This member must not use the votes of another.
    if (owner !== id) throw swarmError('RAFT_FOREIGN', { dir, id, owner });
    return stored;
  }
  const initial = await buildInitialState(options);
  await storage.save(initial);
  return initial;
}

/**
 * Returns the member that the log belongs to. Logs in the oldest storage format do not record an owner. Such a log
 * counts as the member's own if `id` is among its members.
 */
export function getLogOwner({ hardState, snapshot: { members } }: StoredRaftState, id: string): string {
  return hardState.owner ?? (members.includes(id) ? id : members.join(', '));
}

async function buildInitialState<R>(options: RaftNodeOptions<R>): Promise<StoredRaftState> {
  const { id, bootstrap, join, stateMachine } = options;
  const { dir } = options.storage;
  /**
   * The id of the raft group. It is stored with the log, and tells a group that was rebuilt after a disaster from the
   * old one.
   */
  const group = typeof options.group === 'function' ? await options.group() : options.group;
  const ownership = { owner: id, ...(group !== undefined && { group }) };
  if (join) {
    const snapshot = { index: 0, term: 0, members: [], data: [] };
    return { hardState: { term: 0, vote: '', commit: 0, ...ownership }, snapshot, entries: [] };
  }
  if (!bootstrap) throw swarmError('RAFT_GROUP_MISSING', { dir });
  assert(bootstrap.includes(id), `${id} is one of the group's first members`);
  // The index is 1, not 0, so that a later member with an empty log always gets this snapshot, and with it the members.
  const snapshot = { index: 1, term: 1, members: [...bootstrap].sort(), data: [...stateMachine.snapshot()] };
  return { hardState: { term: 1, vote: '', commit: 1, ...ownership }, snapshot, entries: [] };
}
