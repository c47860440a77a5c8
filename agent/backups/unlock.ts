/**
 * Runs restic commands that lock a repository, and removes stale locks that block them. A lock records the host name of
 * its holder, which for our restic containers is the container's name. A lock is stale if that container is dead.
 * Messages and `plan.runs` call such a container a "run".
 */
import { sleep } from '../../lib/clock.js';
import { hasCode, swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { ResticContainer } from './restic-container.js';
import { BACKUP_LABEL } from './deps.js';
import { planLocks, type ResticLock, type LockPlan } from './locks.js';
import { Restic } from './restic.js';

const LOCK_ID = /^[\da-f]{64}$/;
/** How often locks are cleared before giving up on a repository that is still locked. */
const UNLOCK_ATTEMPTS_MAX = 3;

/**
 * Runs `work`, and retries it after clearing a lock that blocked it. Throws REPOSITORY_LOCKED. Work that needs an
 * exclusive lock fails at once if a live container holds a lock, since such work is only cleanup that the next backup
 * repeats.
 */
export async function withLockRecovery<Result>(
  restic: Restic,
  { exclusive }: { exclusive: boolean },
  work: () => Promise<Result>,
): Promise<Result> {
  for (let attempts = 0; ; attempts++) {
    try {
      return await work();
    } catch (error) {
      if (!hasCode(error, 'REPOSITORY_LOCKED') || attempts === UNLOCK_ATTEMPTS_MAX) throw error;
    }
    await clearLocks(restic, { exclusive });
  }
}

/**
 * Removes the blocking locks of dead containers, and waits for those of containers that may be alive. Throws for a lock
 * of a user's own restic (action 'refuse').
 */
async function clearLocks(restic: Restic, { exclusive }: { exclusive: boolean }): Promise<void> {
  const { deps, signal } = restic.container;
  const deadline = deps.clock.monotonic() + limits.restic_lock_dead_ms + limits.restic_lock_poll_ms;
  for (;;) {
    const plan = await inspectLocks(restic, exclusive);
    if (plan.action === 'remove') {
      for (const deadContainerName of plan.runs) await unlockAs(restic, deadContainerName);
      return;
    }
    if (plan.action === 'refuse' || exclusive || deps.clock.monotonic() > deadline)
      throw createLockedError(restic, plan);
    await sleep(deps.clock, limits.restic_lock_poll_ms, signal);
  }
}

async function inspectLocks(restic: Restic, exclusive: boolean): Promise<LockPlan> {
  const { engine, nodeId, clock } = restic.container.deps;
  const locks: ResticLock[] = [];
  for (const id of (await restic.run(['list', 'locks', '--no-lock'])).lines.filter((line) => LOCK_ID.test(line))) {
    const lock = await restic.runJson<ResticLock>(['cat', 'lock', id, '--no-lock']).catch((error: unknown) => {
      if (!hasCode(error, 'RESTIC_FAILED')) throw error; // otherwise the lock was just released
    });
    if (lock) locks.push(lock);
  }
  // List the containers after the locks, so that a container that starts in between is not mistaken for dead.
  const containers = await engine.listContainers({ [BACKUP_LABEL]: nodeId });
  return planLocks(locks, {
    nodeId,
    // No restic is running in our own container now, so a lock with its name is left over from an earlier command.
    running: new Set(containers.map(({ name }) => name).filter((name) => name !== restic.container.name)),
    now: clock.now(),
    exclusive,
  });
}

/**
 * Removes the locks of one dead container. restic cannot remove a specific lock, but `restic unlock` removes the locks
 * that carry the current host name and whose process is gone. So we start a container with the same host name. If
 * `unlock` happens to get the process id that the lock records, it considers the lock alive. So we repeat the command,
 * which then gets a higher process id.
 */
function unlockAs(
  { container: { deps, target, held, grant, signal }, folder }: Restic,
  hostname: string,
): Promise<void> {
  return ResticContainer.use(deps, { target, held, grant, signal, hostname }, async (container) => {
    const restic = new Restic(container, folder);
    await restic.run(['unlock'], { isAcceptable: () => true });
    await restic.run(['unlock']);
  });
}

function createLockedError({ address }: Restic, { action, lock }: Exclude<LockPlan, { action: 'remove' }>): SwarmError {
  const since = `last renewed at ${lock.time.replace(/\.\d+/, '')}`;
  if (action === 'wait') {
    const advice = 'If that run is dead, a later backup removes its lock';
    return swarmError('REPOSITORY_LOCKED', { address, holder: `the run ${lock.hostname}, ${since}`, advice });
  }
  const holder = `the restic of ${lock.username || 'a user'} on ${lock.hostname}, ${since}`;
  const advice = 'Wait until it has ended. If it no longer runs, use "restic unlock" there';
  return swarmError('REPOSITORY_LOCKED', { address, holder, advice });
}
