/**
 * Decides which locks of a restic repository may be removed. A "run" is one restic container of the cluster. The host
 * name in a lock identifies the run that holds it. Pure.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

/** A lock, as `restic cat lock` prints it. */
export interface Lock {
  time: string;
  exclusive: boolean;
  hostname: string;
  username: string;
}

/** Returns the name of a run's container, which is also the container's host name. */
export const runName = (nodeId: string, runId: string): string => `swarm-restic-${nodeId}-${runId}`;
const RUN_NAME = /^swarm-restic-(?<nodeId>\w+)-\w+$/;

/**
 * `restic unlock` removes all locks that are older than 30 minutes, whoever holds them. So it must not run while a
 * user's lock is close to that age.
 */
const SOON_STALE_MS = 29 * 60_000;

export interface LockFacts {
  nodeId: string;
  /** Names of the runs that have a container on this node. */
  running: ReadonlySet<string>;
  now: Millis;
  /** Whether the command needs exclusive access to the repository. Otherwise, only exclusive locks block it. */
  exclusive: boolean;
}

export type LockPlan =
  /** Remove the locks of these dead runs. An empty list means that the blocking locks have disappeared. */
  | { action: 'remove'; runs: string[] }
  /**
   * The lock belongs to a run that may be alive. Wait until the lock is released, or is old enough to count as dead.
   */
  | { action: 'wait'; lock: Lock }
  /** The lock belongs to a user's own restic. */
  | { action: 'refuse'; lock: Lock };

export function planLocks(locks: readonly Lock[], { nodeId, running, now, exclusive }: LockFacts): LockPlan {
  const ageOf = ({ time }: Lock): Millis => now - parseTime(time);
  const nodeOf = ({ hostname }: Lock): string | undefined => RUN_NAME.exec(hostname)?.groups?.['nodeId'];
  const isUsers = (lock: Lock): boolean => nodeOf(lock) === undefined;
  const isDead = (lock: Lock): boolean =>
    nodeOf(lock) === nodeId ? !running.has(lock.hostname) : ageOf(lock) > limits.restic_lock_dead_ms;
  const inTheWay = locks.filter((lock) => exclusive || lock.exclusive);
  if (inTheWay.length === 0) return { action: 'remove', runs: [] };
  const users = inTheWay.find(isUsers) ?? locks.find((lock) => isUsers(lock) && ageOf(lock) > SOON_STALE_MS);
  if (users) return { action: 'refuse', lock: users };
  const living = inTheWay.find((lock) => !isDead(lock));
  if (living) return { action: 'wait', lock: living };
  return { action: 'remove', runs: [...new Set(inTheWay.map(({ hostname }) => hostname))] };
}
