/**
 * Disaster recovery. Rebuilds a raft group without consensus: from one survivor when the others are permanently lost,
 * or from a backup. Raft forbids both by design. So the new group gets a new `group` id. Any remaining members of the
 * old group are then rejected, and cannot bring back the old group's decisions. Only an operator may decide that the
 * others are lost.
 *
 * Each function makes one atomic, synced write to the storage of a member that is not running. A crash leaves either
 * the old group or the complete new one, and running the function again is harmless.
 */
import { assert } from '../lib/assert.js';
import { swarmError } from '../lib/errors.js';
import type { BufferList } from '../lib/pieces.js';
import { getLogOwner } from './bootstrap.js';
import type { StoredRaftState } from './core.js';
import { encodeMembership } from './membership.js';
import type { RaftLogEntry } from './messages.js';
import type { RaftStorage } from './storage.js';

export interface SingleMemberGroup {
  /** The only member. */
  readonly id: string;
  /** The new id of the raft group. */
  readonly group: string;
}

/**
 * The first state of a group. The log continues after `index`, so that versions derived from indexes never decrease.
 */
export interface RestoredState {
  readonly index: number;
  readonly data: BufferList;
  /** The first command to apply. */
  readonly command: Uint8Array;
}

/**
 * Returns the same log, followed by a configuration with this member alone. It keeps all entries, committed or not:
 * they may include an acknowledged write, and a new leader would keep them too (Raft paper, 5.4.1). The last
 * configuration in a log counts even if it is not committed (Ongaro's thesis, 4.1). So the member elects itself at its
 * next start and commits everything, and earlier joint configurations and learners have no effect. The new term is
 * higher than all terms in this log, with this member's vote.
 */
export function buildSingleMemberLog(
  stored: StoredRaftState,
  { id, group }: SingleMemberGroup,
  command?: Uint8Array,
): StoredRaftState {
  const term = stored.hardState.term + 1;
  const last = stored.snapshot.index + stored.entries.length;
  const added: Omit<RaftLogEntry, 'index'>[] = [{ term, kind: 'members', data: encodeMembership({ members: [id] }) }];
  if (command) added.unshift({ term, kind: 'command', data: command });
  return {
    hardState: { ...stored.hardState, term, vote: id, owner: id, group },
    snapshot: stored.snapshot,
    entries: [...stored.entries, ...added.map((entry, i) => ({ index: last + 1 + i, ...entry }))],
  };
}

/**
 * Leaves `id` as the only member of the group in `storage`, which must belong to it and must not be in use.
 * `buildLastCommand` creates the last command from the content of the log. Throws RAFT_GROUP_MISSING if there is no
 * state to continue from, RAFT_FOREIGN, and the errors of a storage that is damaged or in use.
 */
export async function forceSingleMember(
  storage: RaftStorage,
  newGroup: SingleMemberGroup,
  buildLastCommand?: (stored: StoredRaftState) => Promise<Uint8Array | undefined>,
): Promise<void> {
  const { dir } = storage;
  try {
    const stored = await storage.load();
    if (!stored || stored.snapshot.index === 0) throw swarmError('RAFT_GROUP_MISSING', { dir });
    const owner = getLogOwner(stored, newGroup.id);
    if (owner !== newGroup.id) throw swarmError('RAFT_FOREIGN', { dir, id: newGroup.id, owner });
    const { hardState, entries } = buildSingleMemberLog(stored, newGroup, await buildLastCommand?.(stored));
    await storage.save({ hardState, entries: entries.slice(stored.entries.length) });
  } finally {
    await storage.close();
  }
}

/** Creates a group with one member and the first state `state` in an empty `storage`. Throws RAFT_GROUP_EXISTS. */
export async function createGroupFromState(
  storage: RaftStorage,
  { id, group }: SingleMemberGroup,
  state: RestoredState,
): Promise<void> {
  const { index, data, command } = state;
  assert(index > 0, 'a member that joins has an empty log, which must be behind the snapshot');
  try {
    if (await storage.load()) throw swarmError('RAFT_GROUP_EXISTS', { dir: storage.dir });
    const [term, commit] = [1, index];
    await storage.save({
      hardState: { term, vote: id, commit, owner: id, group },
      snapshot: { index, term, members: [id], data },
      entries: [{ index: index + 1, term, kind: 'command', data: command }],
    });
  } finally {
    await storage.close();
  }
}
