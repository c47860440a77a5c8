/**
 * The raft leader's logic: appending, replicating and committing entries, membership changes and heartbeats. Section
 * numbers refer to the raft paper, and "thesis" to Ongaro's dissertation.
 */
import { swarmError } from '../lib/errors.js';
import { entryBytes, type AppendReply, type Entry, type HeartbeatReply, type SnapshotReply } from './messages.js';
import { delayIn, noteFollowersDelay } from './delay.js';
import { Inbound } from './forward-state.js';
import {
  changeMembership,
  encodeMembership,
  everybodyIn,
  isJoint,
  leaveJoint,
  type MemberChange,
  type Membership,
} from './membership.js';
import { Progress } from './progress.js';
import { agreedIndex, isQuorum } from './quorum.js';
import { Rounds } from './read-state.js';
import { concludeRounds, openRound } from './reads.js';
import { countRestAsSilence, restAllowed, restIn } from './rest.js';
import { SnapshotSending } from './snapshot-sending.js';
import { continueTransfer, tickTransfer } from './transfer.js';
import { becomeFollower, patience, resetElectionTimer, send, type CoreState, type Leader } from './state.js';

/**
 * How many replies to forwarded proposals are cached for each member. A retry of an older proposal gets no reply, and
 * its caller learns that the outcome is unknown.
 */
const FORWARDS_REMEMBERED = 10_000;
const CHUNKS_UNDER_WAY = 4;

export function becomeLeader(state: CoreState): void {
  const { log } = state;
  const leader: Leader = {
    name: 'leader',
    progress: new Map(),
    rounds: new Rounds(),
    inbound: new Inbound(FORWARDS_REMEMBERED),
    uncommittedBytes: 0,
    transfer: undefined,
  };
  meetPeers(state, leader);
  countRestAsSilence(state, leader);
  for (const entry of log.between(log.committed, log.lastIndex)) leader.uncommittedBytes += entryBytes(entry);
  state.role = leader;
  state.heartbeatElapsed = 0;
  resetElectionTimer(state);
  push(state, leader, nextEntry(state, 'noop', new Uint8Array()));
}

/** Appends a command to the leader's log. `replicate` sends it. It is committed when a majority has it on disk. */
export function propose(state: CoreState, leader: Leader, data: Uint8Array): Entry {
  refuseInTransfer(leader);
  const limit = state.config.uncommittedBytesMax;
  const entry = nextEntry(state, 'command', data);
  if (leader.uncommittedBytes + entryBytes(entry) > limit) {
    throw swarmError('LIMIT_REACHED', { what: 'the raft log not yet committed (bytes)', limit });
  }
  push(state, leader, entry);
  return entry;
}

function refuseInTransfer({ transfer }: Leader): void {
  if (transfer) throw swarmError('RAFT_TRANSFERRING', { to: transfer.to });
}

function nextEntry(state: CoreState, kind: Entry['kind'], data: Uint8Array): Entry {
  return { index: state.log.lastIndex + 1, term: state.term, kind, data };
}

function push(state: CoreState, leader: Leader, entry: Entry): void {
  state.log.push(entry);
  leader.uncommittedBytes += entryBytes(entry);
}

/**
 * Appends the configuration that results from the changes. It takes effect at once (thesis, 4.1). Only one change may
 * be pending, and only after an entry of the leader's own term is committed. Otherwise, two leaders could each commit a
 * change that the other does not know (Ongaro, "bug in single-server membership changes", raft-dev, 2015). Throws
 * RAFT_MEMBERS_BUSY, RAFT_LAST_MEMBER, RAFT_TRANSFERRING.
 */
export function proposeMembers(state: CoreState, leader: Leader, changes: readonly MemberChange[]): Entry {
  const { log, term } = state;
  refuseInTransfer(leader);
  if (log.membershipIndex > log.committed || isJoint(log.membership)) {
    throw swarmError('RAFT_MEMBERS_BUSY', { why: 'another change is under way' });
  }
  if (log.termAt(log.committed) !== term) {
    throw swarmError('RAFT_MEMBERS_BUSY', { why: 'the leader has only just been elected' });
  }
  return pushMembers(state, leader, changeMembership(log.membership, changes));
}

function pushMembers(state: CoreState, leader: Leader, membership: Membership): Entry {
  const entry = nextEntry(state, 'members', encodeMembership(membership));
  push(state, leader, entry);
  meetPeers(state, leader);
  return entry;
}

/**
 * Updates the list of followers. The leader replicates to all members of the latest configuration, and to removed
 * members until their removal is committed.
 */
function meetPeers(state: CoreState, leader: Leader): void {
  const { log, config } = state;
  const peers = new Set([...everybodyIn(log.membership), ...everybodyIn(log.membershipAt(log.committed))]);
  peers.delete(config.id);
  for (const id of peers) {
    if (leader.progress.has(id)) continue;
    leader.progress.set(id, new Progress(log.lastIndex + 1, config.inflightAppendsMax, config.inflightBytesMax));
  }
  for (const [id, progress] of leader.progress) {
    if (peers.has(id)) continue;
    if (progress.state === 'replicate') askWhereItStands(state, id, progress); // so that it learns of its removal
    leader.progress.delete(id);
  }
}

/**
 * Handles the commit of the latest configuration: drops removed members, and leaves a joint configuration (thesis,
 * 4.3).
 */
function settle(state: CoreState, leader: Leader): void {
  const { membership } = state.log;
  meetPeers(state, leader);
  if (isJoint(membership)) pushMembers(state, leader, leaveJoint(membership));
}

/** Whether `replicate` has anything to send. */
export function isDue({ log }: CoreState, leader: Leader): boolean {
  for (const progress of leader.progress.values()) if (progress.due(log.lastIndex, log.committed)) return true;
  return false;
}

/**
 * Sends every follower the entries that it lacks, within the limits of flow control. It runs once for each Ready, not
 * for each proposal or reply, so that one append contains many small entries and commits.
 */
export function replicate(state: CoreState, leader: Leader): void {
  const { log } = state;
  for (const [id, progress] of leader.progress) {
    while (progress.due(log.lastIndex, log.committed)) sendNext(state, id, progress);
  }
}

function sendNext(state: CoreState, to: string, progress: Progress): void {
  const { log, term } = state;
  if (progress.sending) return sendChunk(state, to, progress.sending);
  const prevIndex = progress.next - 1;
  const prevTerm = log.termAt(prevIndex);
  if (prevTerm === undefined) {
    const { appendBytesMax, snapshotChunkBytes = appendBytesMax, snapshotChunksMax = CHUNKS_UNDER_WAY } = state.config;
    const sending = new SnapshotSending(log.snapshot, snapshotChunkBytes, snapshotChunksMax);
    progress.beginSnapshot(sending);
    return sendChunk(state, to, sending);
  }
  const entries = log.after(prevIndex, state.config.appendBytesMax);
  progress.sent(entries, log.committed);
  send(state, { kind: 'append', to, term, prevIndex, prevTerm, entries, commit: log.committed });
}

function sendChunk(state: CoreState, to: string, sending: SnapshotSending): void {
  send(state, {
    kind: 'snapshot',
    to,
    term: state.term,
    snapshot: sending.snapshot,
    ...sending.take(),
    total: sending.total,
  });
}

/**
 * Commits the entries that a majority has on disk, this member included. The last of them must be of the leader's own
 * term, since an entry of an earlier term may still be replaced although a majority has it (5.4.2, figure 8).
 */
export function commit(state: CoreState, leader: Leader): void {
  const { log } = state;
  const { id: self } = state.config;
  const index = agreedIndex(log.membership, (id) => (id === self ? log.stable : (leader.progress.get(id)?.match ?? 0)));
  if (index <= log.committed || log.termAt(index) !== state.term) return;
  for (const entry of log.between(log.committed, index)) leader.uncommittedBytes -= entryBytes(entry);
  const before = log.committed;
  log.commitTo(index);
  if (log.membershipIndex <= index && (log.membershipIndex > before || isJoint(log.membership))) settle(state, leader);
}

export function onAppendReply(state: CoreState, message: AppendReply): void {
  const leader = state.role;
  const progress = leader.name === 'leader' ? leader.progress.get(message.from) : undefined;
  if (leader.name !== 'leader' || !progress) return;
  progress.heard();
  const { conflict } = message;
  if (!conflict) {
    if (progress.accepted(message.index)) commit(state, leader);
    continueTransfer(state, leader, message.from);
  } else {
    progress.rejected(message.index, state.log.lastNotAfter(conflict.index, conflict.term).index);
  }
}

export function onSnapshotReply(state: CoreState, { from, index, offset }: SnapshotReply): void {
  const progress = state.role.name === 'leader' ? state.role.progress.get(from) : undefined;
  progress?.heard();
  const sending = progress?.sending;
  if (sending?.snapshot.index === index) sending.acknowledged(offset);
}

export function onHeartbeatReply(state: CoreState, message: HeartbeatReply): void {
  const leader = state.role;
  const progress = leader.name === 'leader' ? leader.progress.get(message.from) : undefined;
  if (leader.name !== 'leader' || !progress) return;
  progress.delay = message.delay ?? 0;
  progress.restMax = message.rest ?? 0;
  progress.alive(patience(state), state.log.snapshot.index);
  progress.round = Math.max(progress.round, message.round ?? 0);
  concludeRounds(state, leader);
  continueTransfer(state, leader, message.from);
  if (progress.state === 'replicate' && progress.match < progress.next - 1)
    askWhereItStands(state, message.from, progress);
}

/**
 * Checks whether unanswered appends were lost. It sends an empty append that follows all of them. If entries are
 * missing, the follower rejects it, and the leader starts to probe.
 */
function askWhereItStands(state: CoreState, to: string, progress: Progress): void {
  const prevIndex = progress.next - 1;
  const prevTerm = state.log.termAt(prevIndex);
  if (prevTerm === undefined) return progress.suspect(); // compacted meanwhile, so the follower needs a snapshot
  send(state, { kind: 'append', to, term: state.term, prevIndex, prevTerm, entries: [], commit: state.log.committed });
}

export function tickLeader(state: CoreState, leader: Leader): void {
  const { config, term } = state;
  tickTransfer(state, leader);
  for (const progress of leader.progress.values()) progress.tick();
  if (++state.electionElapsed >= patience(state)) {
    state.electionElapsed = 0;
    if (!heardFromQuorum(state, leader)) return becomeFollower(state, term, undefined);
  }
  if (++state.heartbeatElapsed < config.heartbeatTicks) return;
  heartbeat(state, leader);
}

/**
 * Sends a round of heartbeats. They announce the leader, check that members still follow it, and contain the commit
 * index as far as each follower's log is known to agree.
 */
export function heartbeat(state: CoreState, leader: Leader): void {
  const { log, term } = state;
  state.heartbeatElapsed = 0;
  noteFollowersDelay(state, leader);
  state.rest = restAllowed(state, leader);
  const timing = { ...delayIn(Math.max(state.delay.own, state.delay.told)), ...restIn(state.rest) };
  const round = openRound(state, leader);
  for (const [to, { match }] of leader.progress) {
    send(state, { kind: 'heartbeat', to, term, round, commit: Math.min(match, log.committed), ...timing });
  }
  concludeRounds(state, leader);
}

/**
 * Check-quorum (thesis, 6.2): a leader that is cut off from the majority steps down, so that its clients need not wait
 * for it.
 */
function heardFromQuorum(state: CoreState, leader: Leader): boolean {
  const { id: self } = state.config;
  const heard = isQuorum(state.log.membership, (id) => id === self || leader.progress.get(id)?.active === true);
  for (const progress of leader.progress.values()) progress.active = false;
  return heard;
}
