/**
 * A group with nothing to do rests: its leader sends heartbeats less often, and says in each for how many ticks more
 * it will be silent. Followers do not count these ticks against it, unless they wait for it. So a write or a read
 * notices a lost leader as soon as ever, and only a group that nobody uses notices it later, by one rest at most.
 *
 * Like any timeout, a rest decides when a member stands for election, and never who may win.
 */
import type { Message } from './messages.js';
import type { CoreState, Leader } from './state.js';

/** A follower's driver sleeps for this much longer than the rest, so that the next heartbeat comes first. */
const SLACK_TICKS = 2;

/** Returns the field for a message. It is omitted without a rest. */
export function restIn(ticks = 0): { rest?: number } {
  return ticks > 0 ? { rest: ticks } : {};
}

/** Returns the rest that the leader may announce now. Followers of earlier versions allow none. */
export function restAllowed(state: CoreState, leader: Leader): number {
  if (!isSettled(state, leader)) return 0;
  return Math.min(state.config.restTicks ?? 0, ...[...leader.progress.values()].map(({ restMax }) => restMax));
}

/**
 * Whether all members have the whole log, and answer. One that misses a heartbeat ends the rest well before it stands
 * for election, so the others hear the leader and refuse it.
 */
function isSettled({ log, config }: CoreState, { progress, transfer }: Leader): boolean {
  if (transfer || log.committed < log.lastIndex) return false;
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
  return state.role.name === 'leader' ? isSettled(state, state.role) : !waitsForLeader(state);
}

/** A leader's rest ends unless the message is what it expects, since the sender may be counting its silence. */
export function noteMessage(state: CoreState, message: Message): void {
  const { role } = state;
  if (message.from === state.rested?.leader) state.rested.ticks = 0;
  if (role.name !== 'leader') return;
  if (message.kind !== 'heartbeat-reply' || message.round !== role.rounds.number) state.rest = 0;
}

/** A new leader counts the last rest as silence of the old one, so that it is not declared gone later because of it. */
export function countRestAsSilence(state: CoreState, { progress }: Leader): void {
  const { rested } = state;
  const old = rested && progress.get(rested.leader);
  if (old) old.silentTicks = rested.ticks;
  state.rested = undefined;
}

/** Counts one tick. Returns true if it is one of the rest, which counts for no timeout. */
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
export function idleTicks(state: CoreState): number {
  const { role, rest, electionElapsed } = state;
  if (!isResting(state)) return 0;
  if (role.name !== 'leader') return electionElapsed > 0 ? rest : rest + SLACK_TICKS;
  return [...role.progress.values()].every(({ round }) => round === role.rounds.number) ? rest : 0;
}
