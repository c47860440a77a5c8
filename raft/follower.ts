/**
 * How a raft follower handles the leader's appends, heartbeats and snapshots. Section numbers refer to the raft paper.
 *
 * Heartbeats carry two additions to standard raft, both measured in ticks:
 * - `delay`: how late the timers of an overloaded member fire. It extends all timeouts.
 * - `rest`: an extra pause before the next heartbeat, which the leader announces while the group is idle.
 *   `config.restTicks` is the longest pause that this member accepts, `state.rest` is what remains of the current
 *   pause, and `state.rested` counts how much of it has passed.
 */
import { assert } from '../lib/assert.js';
import { swarmError } from '../lib/errors.js';
import type { BufferList } from '../lib/pieces.js';
import { toDelayField, setGroupDelay } from './delay.js';
import type { AppendRequest, Heartbeat, InstallSnapshot } from './messages.js';
import { toRestField } from './rest.js';
import { SnapshotReceiver } from './snapshot-receiving.js';
import { becomeFollower, send, type CoreState } from './state.js';

/** Follows the sender, which must be the leader of the current term. A candidate gives way to it (5.2). */
function followLeader(state: CoreState, leader: string): void {
  assert(state.role.name !== 'leader', `${leader} and ${state.config.id} do not both lead term ${state.term}`);
  state.leaderSilence = state.rest = 0;
  state.rested = undefined;
  if (state.role.name === 'follower' && state.role.leader === leader) state.electionElapsed = 0;
  else becomeFollower(state, state.term, leader);
}

function acknowledgeAppend(state: CoreState, to: string, index: number): void {
  send(state, { kind: 'append-reply', to, term: state.term, index });
}

export function onAppend(state: CoreState, message: AppendRequest): void {
  const { log } = state;
  const { from, prevIndex, prevTerm, entries } = message;
  followLeader(state, from);
  if (prevIndex < log.committed) return acknowledgeAppend(state, from, log.committed);
  if (!log.matches(prevIndex, prevTerm)) {
    const conflict = log.findConflictHint(prevIndex, prevTerm);
    return send(state, { kind: 'append-reply', to: from, term: state.term, index: prevIndex, conflict });
  }
  log.merge(entries);
  const last = prevIndex + entries.length;
  log.commitTo(Math.min(message.commit, last));
  acknowledgeAppend(state, from, last);
}

/**
 * Replies with the heartbeat's round number, this member's own delay, the longest pause that it accepts, and its last
 * applied entry. Throws RAFT_LOG_OLD if this log lacks entries that this member has acknowledged earlier.
 */
export function onHeartbeat(state: CoreState, message: Heartbeat): void {
  followLeader(state, message.from);
  setGroupDelay(state, message.delay);
  const { restTicks = 0 } = state.config;
  state.rest = Math.min(message.rest ?? 0, restTicks);
  state.rested = { leader: message.from, ticks: 0 };
  // The heartbeat's commit index covers only what this member has acknowledged to this leader. If the log is empty,
  // those acknowledgements may have come from an earlier member with the same id.
  const { lastIndex } = state.log;
  if (lastIndex > 0) {
    if (message.commit > lastIndex) throw swarmError('RAFT_LOG_OLD', { last: lastIndex, confirmed: message.commit });
    state.log.commitTo(message.commit);
  }
  const { from, round } = message;
  const replyFields = {
    ...(round !== undefined && { round }),
    ...toDelayField(state.delay.own),
    ...toRestField(restTicks),
    // The log counts a snapshot as applied at once, but restoring it may take long.
    applied: state.log.pendingSnapshot ? 0 : state.log.applied,
  };
  send(state, { kind: 'heartbeat-reply', to: from, term: state.term, ...replyFields });
}

/**
 * Stores a chunk and reports the progress to the leader. Returns the whole snapshot (as a list of buffers) when it is
 * complete. `state.incoming` collects the chunks.
 */
function receiveSnapshotChunk(state: CoreState, message: InstallSnapshot): BufferList | undefined {
  const { from, snapshot } = message;
  if (!state.incoming || state.incoming.isOlderThan(message)) state.incoming = new SnapshotReceiver(message);
  const { incoming } = state;
  if (!incoming.matches(message)) return undefined; // a late chunk of an older snapshot
  incoming.addChunk(message);
  const { index } = snapshot;
  send(state, { kind: 'snapshot-reply', to: from, term: state.term, index, offset: incoming.received });
  return incoming.completeData;
}

export function onSnapshot(state: CoreState, message: InstallSnapshot): void {
  const { log } = state;
  const { snapshot, from } = message;
  followLeader(state, from);
  if (snapshot.index > log.committed) {
    if (log.matches(snapshot.index, snapshot.term)) {
      log.commitTo(snapshot.index); // the log has these entries, so the entries after them are kept (section 7)
    } else {
      const data = receiveSnapshotChunk(state, message);
      if (!data) return;
      log.restore({ ...snapshot, data });
    }
  }
  state.incoming = undefined;
  acknowledgeAppend(state, from, log.committed);
}
