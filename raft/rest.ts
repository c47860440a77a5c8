/**
 * Lets the leader of an idle raft group send heartbeats less often. The group is "idle" while all members have the
 * whole log and respond. Each heartbeat then announces a "rest": the number of extra ticks until the next heartbeat.
 * Followers do not count these ticks toward their election timeout, unless they have a write or a read that waits for
 * the leader. So writes and reads detect a lost leader as fast as ever, and only an unused group detects it later, by
 * one rest at most. Like any timeout, a rest affects when a member stands for election, and never who may win.
 *
 * - `state.rest`: the ticks of the current rest that are still to come.
 * - `state.rested`, on a follower: the ticks of rest that have already passed since the leader's last message.
 * - `restMax`, `silentTicks` and `round`, which the leader keeps for each follower: the longest rest that the follower
 *   accepts, the ticks since the follower's last message, and the last heartbeat that the follower has replied to.
 */
import type { PeerMessage } from './messages.js';
import type { CoreState, LeaderRole } from './state.js';

/** A follower's timer sleeps for this much longer than the rest, so that the next heartbeat comes first. */
const SLACK_TICKS = 2;

/** Returns the `rest` field of a message. It is omitted if there is no rest. */
export function toRestField(ticks = 0): { rest?: number } {
  return ticks > 0 ? { rest: ticks } : {};
}

/** Returns the rest that the leader may announce now. */
export function computeRestTicks(state: CoreState, leader: LeaderRole): number {
  if (!isGroupIdle(state, leader)) return 0;
  return Math.min(state.config.restTicks ?? 0, ...[...leader.progress.values()].map(({ restMax }) => restMax));
}

/**
 * Whether all members have the whole log, and respond. If a follower misses a heartbeat, the leader ends the rest well
 * before that follower stands for election. So the other followers have heard from the leader by then, and refuse to
 * vote for that follower.
 */
function isGroupIdle({ log, config }: CoreState, { progress, transfer }: LeaderRole): boolean {
  if (transfer || log.committed < log.lastIndex) return false;
  // The ticks of a rest would not count toward a learner's probation.
  if (log.membership.learners?.some((id) => progress.get(id)?.probation.isPassed === false)) return false;
  for (const { match, restMax, silentTicks } of progress.values()) {
    if (restMax === 0 || match < log.lastIndex || silentTicks >= config.electionTicks / 2) return false;
  }
  return true;
}

/** Whether a follower has a proposal or a read that only a leader can complete. */
function waitsForLeader({ log, outbound, reads }: CoreState): boolean {
  return outbound.waiting.size > 0 || reads.issued > reads.confirmed || log.committed < log.lastIndex;
}

function isResting(state: CoreState): boolean {
  if (state.rest === 0) return false;
  return state.role.name === 'leader' ? isGroupIdle(state, state.role) : !waitsForLeader(state);
}

/**
 * Call this for each incoming message. A leader ends its rest on any message but the reply to its latest heartbeat,
 * since the sender's election timeout may be running.
 */
export function updateRestOnMessage(state: CoreState, message: PeerMessage): void {
  const { role } = state;
  if (message.from === state.rested?.leader) state.rested.ticks = 0;
  if (role.name !== 'leader') return;
  if (message.kind !== 'heartbeat-reply' || message.round !== role.rounds.number) state.rest = 0;
}

/**
 * Call this on a new leader. It starts the old leader's `silentTicks` at the ticks that this member has rested since it
 * last heard from the old leader. Otherwise the rest would delay declaring the old leader failed.
 */
export function countRestAsOldLeaderSilence(state: CoreState, { progress }: LeaderRole): void {
  const { rested } = state;
  const oldLeader = rested && progress.get(rested.leader);
  if (oldLeader) oldLeader.silentTicks = rested.ticks;
  state.rested = undefined;
}

/** Counts one tick. Returns true if the tick belongs to a rest, and so counts toward no timeout. */
export function tickRest(state: CoreState): boolean {
  const { role } = state;
  if (!isResting(state)) {
    state.rest = role.name === 'leader' ? 0 : Math.max(0, state.rest - 1);
    return false;
  }
  state.rest--;
  if (state.rested) state.rested.ticks++;
  if (role.name !== 'leader') return true;
  for (const progress of role.progress.values()) if (progress.round < role.rounds.number) progress.tick();
  return true;
}

/** Returns how many of the next ticks will lead to no message and no change of role, if nothing else happens. */
export function countIdleTicks(state: CoreState): number {
  const { role, rest, electionElapsed } = state;
  if (!isResting(state)) return 0;
  if (role.name !== 'leader') return electionElapsed > 0 ? rest : rest + SLACK_TICKS;
  return role.progress.values().every(({ round }) => round === role.rounds.number) ? rest : 0;
}
