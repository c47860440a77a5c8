/**
 * Adapts raft's timeouts to overloaded machines. Normally members wait `electionTicks` for each other. On a busy
 * machine, the messages of a live member are late, and an election would do more harm than good. So each member
 * measures the delay of its own ticks and reports it to the leader. The leader sends the longest delay to the group,
 * and all members wait that much longer (`getSilenceTimeout` is `electionTicks` plus the delay).
 *
 * Longer timeouts are safe, since raft's safety does not depend on clocks. Read leases are short enough for
 * `electionTicks` alone.
 */
import { getSilenceTimeout, type CoreState, type LeaderRole } from './state.js';

/** Limits how long one member's report can leave the group without a leader. */
export const DELAY_TICKS_MAX = 60;

/** Sets the delay of this member's ticks, as measured by the timer that delivers them. */
export function setOwnDelay(state: CoreState, ticks: number): void {
  applyDelay(state, { ...state.delay, own: clampDelay(ticks) });
}

/** Sets the longest delay in the group, as reported by the leader. */
export function setGroupDelay(state: CoreState, ticks = 0): void {
  applyDelay(state, { ...state.delay, group: clampDelay(ticks) });
}

/**
 * Updates the group's longest delay from the followers' reports. Followers that have stopped responding do not count,
 * or the last report of a dead one would apply forever.
 */
export function updateGroupDelay(state: CoreState, { progress }: LeaderRole): void {
  const responsive = [...progress.values()].filter(({ silentTicks }) => silentTicks < getSilenceTimeout(state));
  setGroupDelay(state, Math.max(0, ...responsive.map(({ delay }) => delay)));
}

/** Returns the `delay` field of a message. It is omitted if there is no delay, which is the usual case. */
export function toDelayField(ticks: number): { delay?: number } {
  return ticks > 0 ? { delay: ticks } : {};
}

const clampDelay = (ticks: number): number => Math.min(Math.max(0, Math.ceil(ticks)), DELAY_TICKS_MAX);

/** Sets the delay, and adjusts the current election timeout by the difference. */
function applyDelay(state: CoreState, delay: CoreState['delay']): void {
  const before = getSilenceTimeout(state);
  state.delay = delay;
  state.electionTimeout += getSilenceTimeout(state) - before;
}
