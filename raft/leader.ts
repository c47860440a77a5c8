/**
 * The raft leader's logic: appending, replicating and committing entries, membership changes and heartbeats. Section
 * numbers refer to the raft paper, and "thesis" to Ongaro's dissertation.
 *
 * Heartbeats and their replies also carry two timings, in ticks. `delay` is how late an overloaded member's timers
 * fire, and extends the election timeout, which `getSilenceTimeout` returns. `rest` is an extra pause until the next
 * heartbeat while the group is idle, and `restMax` is the longest pause that a follower accepts.
 */
import { swarmError } from '../lib/errors.js';
import {
  getEntrySize,
  type AppendReply,
  type RaftLogEntry,
  type HeartbeatReply,
  type SnapshotReply,
} from './messages.js';
import { toDelayField, updateGroupDelay } from './delay.js';
import { ForwardReplyCache } from './forward-state.js';
import {
  changeMembership,
  encodeMembership,
  getAllMembers,
  isJoint,
  leaveJoint,
  type MemberChange,
  type RaftMembership,
} from './membership.js';
import { FollowerProgress } from './progress.js';
import { computeQuorumIndex, isQuorum } from './quorum.js';
import { HeartbeatRounds } from './read-state.js';
import { concludeRounds, openRound } from './reads.js';
import { countRestAsOldLeaderSilence, computeRestTicks, toRestField } from './rest.js';
import { SnapshotSender } from './snapshot-sending.js';
import { continueTransfer, tickTransfer } from './transfer.js';
import {
  becomeFollower,
  getSilenceTimeout,
  resetElectionTimer,
  send,
  type CoreState,
  type LeaderRole,
} from './state.js';

/**
 * How many replies to proposals that followers have forwarded are cached for each member. A retry of an older proposal
 * gets no reply, and its caller learns that the outcome is unknown.
 */
const FORWARD_REPLIES_MAX = 10_000;
const DEFAULT_INFLIGHT_CHUNKS = 4;

export function becomeLeader(state: CoreState): void {
  const { log } = state;
  const leader: LeaderRole = {
    name: 'leader',
    progress: new Map(),
    rounds: new HeartbeatRounds(),
    inbound: new ForwardReplyCache(FORWARD_REPLIES_MAX),
    uncommittedBytes: 0,
    transfer: undefined,
  };
  syncFollowers(state, leader);
  countRestAsOldLeaderSilence(state, leader);
  for (const entry of log.getRange(log.committed, log.lastIndex)) leader.uncommittedBytes += getEntrySize(entry);
  state.role = leader;
  state.heartbeatElapsed = 0;
  resetElectionTimer(state);
  appendEntry(state, leader, createNextEntry(state, 'noop', new Uint8Array()));
}

/** Appends a command to the leader's log. `replicate` sends it. It is committed when a majority has it on disk. */
export function propose(state: CoreState, leader: LeaderRole, data: Uint8Array): RaftLogEntry {
  rejectIfTransferring(leader);
  const limit = state.config.uncommittedBytesMax;
  const entry = createNextEntry(state, 'command', data);
  if (leader.uncommittedBytes + getEntrySize(entry) > limit) {
    throw swarmError('LIMIT_REACHED', { what: 'the raft log not yet committed (bytes)', limit });
  }
  appendEntry(state, leader, entry);
  return entry;
}

function rejectIfTransferring({ transfer }: LeaderRole): void {
  if (transfer) throw swarmError('RAFT_TRANSFERRING', { to: transfer.to });
}

function createNextEntry(state: CoreState, kind: RaftLogEntry['kind'], data: Uint8Array): RaftLogEntry {
  return { index: state.log.lastIndex + 1, term: state.term, kind, data };
}

function appendEntry(state: CoreState, leader: LeaderRole, entry: RaftLogEntry): void {
  state.log.push(entry);
  leader.uncommittedBytes += getEntrySize(entry);
}

/**
 * Appends the configuration that results from the changes. It takes effect at once (thesis, 4.1). Only one change may
 * be pending, and only after an entry of the leader's own term is committed. Otherwise, two leaders could each commit a
 * change that the other does not know (Ongaro, "bug in single-server membership changes", raft-dev, 2015). Throws
 * RAFT_MEMBERS_BUSY, RAFT_LAST_MEMBER, RAFT_TRANSFERRING.
 */
export function proposeMembers(state: CoreState, leader: LeaderRole, changes: readonly MemberChange[]): RaftLogEntry {
  const { log, term } = state;
  rejectIfTransferring(leader);
  if (log.membershipIndex > log.committed || isJoint(log.membership)) {
    throw swarmError('RAFT_MEMBERS_BUSY', { why: 'another change is under way' });
  }
  if (log.termAt(log.committed) !== term) {
    throw swarmError('RAFT_MEMBERS_BUSY', { why: 'the leader has only just been elected' });
  }
  return appendMembership(state, leader, changeMembership(log.membership, changes));
}

function appendMembership(state: CoreState, leader: LeaderRole, membership: RaftMembership): RaftLogEntry {
  const entry = createNextEntry(state, 'members', encodeMembership(membership));
  appendEntry(state, leader, entry);
  syncFollowers(state, leader);
  return entry;
}

/**
 * Updates the list of followers. The leader replicates to all members of the latest configuration, and to removed
 * members until their removal is committed.
 */
function syncFollowers(state: CoreState, leader: LeaderRole): void {
  const { log, config } = state;
  const peers = new Set([...getAllMembers(log.membership), ...getAllMembers(log.membershipAt(log.committed))]);
  peers.delete(config.id);
  for (const id of peers) {
    if (leader.progress.has(id)) continue;
    leader.progress.set(
      id,
      new FollowerProgress(log.lastIndex + 1, config.inflightAppendsMax, config.inflightBytesMax),
    );
  }
  for (const [id, progress] of leader.progress) {
    if (peers.has(id)) continue;
    if (progress.state === 'replicate') sendEmptyAppend(state, id, progress); // so that it learns of its removal
    leader.progress.delete(id);
  }
}

/**
 * Handles the commit of the latest configuration: drops removed members, and leaves a joint configuration (thesis,
 * 4.3).
 */
function finishMembershipChange(state: CoreState, leader: LeaderRole): void {
  const { membership } = state.log;
  syncFollowers(state, leader);
  if (isJoint(membership)) appendMembership(state, leader, leaveJoint(membership));
}

/** Whether `replicate` has anything to send. */
export function isReplicationDue({ log }: CoreState, leader: LeaderRole): boolean {
  for (const progress of leader.progress.values())
    if (progress.hasMessageDue(log.lastIndex, log.committed)) return true;
  return false;
}

/**
 * Sends every follower the entries that it lacks, within the limits of flow control. It runs once for each batch of
 * raft output (a Ready), not for each proposal or reply, so that one append contains many small entries and commits.
 */
export function replicate(state: CoreState, leader: LeaderRole): void {
  const { log } = state;
  for (const [id, progress] of leader.progress) {
    while (progress.hasMessageDue(log.lastIndex, log.committed)) sendNext(state, id, progress);
  }
}

function sendNext(state: CoreState, to: string, progress: FollowerProgress): void {
  const { log, term } = state;
  if (progress.snapshotSender) return sendChunk(state, to, progress.snapshotSender);
  const prevIndex = progress.next - 1;
  const prevTerm = log.termAt(prevIndex);
  if (prevTerm === undefined) {
    const {
      appendBytesMax,
      snapshotChunkBytes = appendBytesMax,
      snapshotChunksMax = DEFAULT_INFLIGHT_CHUNKS,
    } = state.config;
    const sender = new SnapshotSender(log.snapshot, snapshotChunkBytes, snapshotChunksMax);
    progress.beginSnapshot(sender);
    return sendChunk(state, to, sender);
  }
  const entries = log.getAfter(prevIndex, state.config.appendBytesMax);
  progress.recordSent(entries, log.committed);
  send(state, { kind: 'append', to, term, prevIndex, prevTerm, entries, commit: log.committed });
}

function sendChunk(state: CoreState, to: string, sender: SnapshotSender): void {
  send(state, {
    kind: 'snapshot',
    to,
    term: state.term,
    snapshot: sender.snapshot,
    ...sender.nextChunk(),
    total: sender.total,
  });
}

/**
 * Commits the entries that a majority has on disk, this member included. The last of them must be of the leader's own
 * term, since an entry of an earlier term may still be replaced although a majority has it (5.4.2, figure 8).
 */
export function advanceCommit(state: CoreState, leader: LeaderRole): void {
  const { log } = state;
  const { id: self } = state.config;
  const index = computeQuorumIndex(log.membership, (id) =>
    id === self ? log.stable : (leader.progress.get(id)?.match ?? 0),
  );
  if (index <= log.committed || log.termAt(index) !== state.term) return;
  for (const entry of log.getRange(log.committed, index)) leader.uncommittedBytes -= getEntrySize(entry);
  const before = log.committed;
  log.commitTo(index);
  if (log.membershipIndex <= index && (log.membershipIndex > before || isJoint(log.membership)))
    finishMembershipChange(state, leader);
}

export function onAppendReply(state: CoreState, message: AppendReply): void {
  const leader = state.role;
  const progress = leader.name === 'leader' ? leader.progress.get(message.from) : undefined;
  if (leader.name !== 'leader' || !progress) return;
  progress.markActive();
  const { conflict } = message;
  if (!conflict) {
    if (progress.recordAccepted(message.index)) advanceCommit(state, leader);
    continueTransfer(state, leader, message.from);
  } else {
    progress.recordRejected(message.index, state.log.findConflictHint(conflict.index, conflict.term).index);
  }
}

export function onSnapshotReply(state: CoreState, { from, index, offset }: SnapshotReply): void {
  const progress = state.role.name === 'leader' ? state.role.progress.get(from) : undefined;
  progress?.markActive();
  const sender = progress?.snapshotSender;
  if (sender?.snapshot.index === index) sender.acknowledge(offset);
}

export function onHeartbeatReply(state: CoreState, message: HeartbeatReply): void {
  const leader = state.role;
  const progress = leader.name === 'leader' ? leader.progress.get(message.from) : undefined;
  if (leader.name !== 'leader' || !progress) return;
  progress.delay = message.delay ?? 0;
  progress.restMax = message.rest ?? 0;
  progress.applied = message.applied ?? 0;
  progress.handleHeartbeatReply(getSilenceTimeout(state), state.log.snapshot.index);
  progress.round = Math.max(progress.round, message.round ?? 0);
  concludeRounds(state, leader);
  continueTransfer(state, leader, message.from);
  if (progress.state === 'replicate' && progress.match < progress.next - 1)
    sendEmptyAppend(state, message.from, progress);
}

/**
 * Checks whether unanswered appends were lost. It sends an empty append that follows all of them. If entries are
 * missing, the follower rejects it, and the leader starts to probe.
 */
function sendEmptyAppend(state: CoreState, to: string, progress: FollowerProgress): void {
  const prevIndex = progress.next - 1;
  const prevTerm = state.log.termAt(prevIndex);
  if (prevTerm === undefined) return progress.resetToProbe(); // compacted meanwhile, so the follower needs a snapshot
  send(state, { kind: 'append', to, term: state.term, prevIndex, prevTerm, entries: [], commit: state.log.committed });
}

export function tickLeader(state: CoreState, leader: LeaderRole): void {
  const { config, term } = state;
  tickTransfer(state, leader);
  for (const progress of leader.progress.values()) progress.tick();
  tickLearners(state, leader);
  if (++state.electionElapsed >= getSilenceTimeout(state)) {
    state.electionElapsed = 0;
    if (!checkQuorum(state, leader)) return becomeFollower(state, term, undefined);
  }
  if (++state.heartbeatElapsed < config.heartbeatTicks) return;
  broadcastHeartbeat(state, leader);
}

/** A learner keeps up while it answers often enough for `checkQuorum`, and has applied nearly all committed entries. */
function tickLearners(state: CoreState, leader: LeaderRole): void {
  const { log, config } = state;
  for (const id of log.membership.learners ?? []) {
    const progress = leader.progress.get(id);
    if (!progress) continue; // this member itself
    const { match, applied, silentTicks } = progress;
    const isNear = match > 0 && log.isCommittedWithin(Math.min(match, applied), config.appendBytesMax);
    progress.probation.tick(isNear && silentTicks < getSilenceTimeout(state));
  }
}

/**
 * Sends a round of heartbeats. They announce the leader, check that members still follow it, and contain the commit
 * index as far as each follower's log is known to agree. Rounds are numbered: once a majority has replied to one, the
 * reads that waited for it are confirmed.
 */
export function broadcastHeartbeat(state: CoreState, leader: LeaderRole): void {
  const { log, term } = state;
  state.heartbeatElapsed = 0;
  updateGroupDelay(state, leader);
  state.rest = computeRestTicks(state, leader);
  const timing = { ...toDelayField(Math.max(state.delay.own, state.delay.group)), ...toRestField(state.rest) };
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
function checkQuorum(state: CoreState, leader: LeaderRole): boolean {
  const { id: self } = state.config;
  const hasQuorum = isQuorum(state.log.membership, (id) => id === self || leader.progress.get(id)?.active === true);
  for (const progress of leader.progress.values()) progress.active = false;
  return hasQuorum;
}
