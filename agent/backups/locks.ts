/**
 * Decides which locks of a restic repository may be removed. The cluster runs restic in short-lived containers, each
 * called a "run", and a run that crashes leaves its lock behind. The host name in a lock identifies the run that holds
 * it, and its node. No I/O.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';

/** A lock, as `restic cat lock` prints it. */
export interface ResticLock {
  time: string;
  exclusive: boolean;
  hostname: string;
  username: string;
}

/** Returns the name of a run's container, which is also the container's host name. */
export const formatRunName = (nodeId: string, runId: string): string => `swarm-restic-${nodeId}-${runId}`;
const RUN_NAME = /^swarm-restic-(?<nodeId>\w+)-\w+$/;

/**
 * `restic unlock` removes all locks that are older than 30 minutes, whoever holds them. So it must not run while a
 * user's lock is close to that age.
 */
const SOON_STALE_MS = 29 * 60_000;

export interface LockContext {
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
  | { action: 'wait'; lock: ResticLock }
  /** The lock belongs to a user's own restic. */
  | { action: 'refuse'; lock: ResticLock };

/**
 * Decides what to do about the locks that block a restic command. A run on this node is dead if its container is gone.
 * A run on another node counts as dead once its lock is old enough.
 */
export function planLocks(locks: readonly ResticLock[], { nodeId, running, now, exclusive }: LockContext): LockPlan {
  const getAge = ({ time }: ResticLock): Millis => now - parseTime(time);
  const getNodeId = ({ hostname }: ResticLock): string | undefined => RUN_NAME.exec(hostname)?.groups?.['nodeId'];
  const isUserLock = (lock: ResticLock): boolean => getNodeId(lock) === undefined;
  const isDead = (lock: ResticLock): boolean =>
    getNodeId(lock) === nodeId ? !running.has(lock.hostname) : getAge(lock) > limits.restic_lock_dead_ms;
  const blocking = locks.filter((lock) => exclusive || lock.exclusive);
  if (blocking.length === 0) return { action: 'remove', runs: [] };
  const userLock = blocking.find(isUserLock) ?? locks.find((lock) => isUserLock(lock) && getAge(lock) > SOON_STALE_MS);
  if (userLock) return { action: 'refuse', lock: userLock };
  const liveLock = blocking.find((lock) => !isDead(lock));
  if (liveLock) return { action: 'wait', lock: liveLock };
  return { action: 'remove', runs: [...new Set(blocking.map(({ hostname }) => hostname))] };
}
