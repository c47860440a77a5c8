/** Runs the commands that lock a repository, and removes the locks of dead runs that are in their way. */
import { sleep } from '../../lib/clock.js';
import { hasCode, swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { ResticContainer } from './container.js';
import { BACKUP_LABEL } from './deps.js';
import { planLocks, type Lock, type LockPlan } from './locks.js';
import { Restic } from './restic.js';

const ID = /^[\da-f]{64}$/;
/** Removals after which a repository that is still locked stays so. */
const REMOVALS_MAX = 3;

/**
 * Repeats `work` after it has met a lock that can go. Throws REPOSITORY_LOCKED. Work that needs the repository alone
 * only tidies up, and does not wait for another run: the next backup does it.
 */
export async function pastLocks<Result>(
  restic: Restic,
  { exclusive }: { exclusive: boolean },
  work: () => Promise<Result>,
): Promise<Result> {
  for (let removals = 0; ; removals++) {
    try {
      return await work();
    } catch (error) {
      if (!hasCode(error, 'REPOSITORY_LOCKED') || removals === REMOVALS_MAX) throw error;
    }
    await clearLocks(restic, { exclusive });
  }
}

async function clearLocks(restic: Restic, { exclusive }: { exclusive: boolean }): Promise<void> {
  const { deps, signal } = restic.container;
  const until = deps.clock.monotonic() + limits.restic_lock_dead_ms + limits.restic_lock_poll_ms;
  for (;;) {
    const plan = await look(restic, exclusive);
    if (plan.action === 'remove') {
      for (const run of plan.runs) await unlockAs(restic, run);
      return;
    }
    if (plan.action === 'refuse' || exclusive || deps.clock.monotonic() > until) throw locked(restic, plan);
    await sleep(deps.clock, limits.restic_lock_poll_ms, signal);
  }
}

async function look(restic: Restic, exclusive: boolean): Promise<LockPlan> {
  const { engine, nodeId, clock } = restic.container.deps;
  const locks: Lock[] = [];
  for (const id of (await restic.run(['list', 'locks', '--no-lock'])).lines.filter((line) => ID.test(line))) {
    const lock = await restic.json<Lock>(['cat', 'lock', id, '--no-lock']).catch((error: unknown) => {
      if (!hasCode(error, 'RESTIC_FAILED')) throw error; // otherwise its owner has just removed it
    });
    if (lock) locks.push(lock);
  }
  // After the locks, so that a run that begins in between is not taken for dead.
  const containers = await engine.listContainers({ [BACKUP_LABEL]: nodeId });
  return planLocks(locks, {
    nodeId,
    // No restic runs in this container now, so a lock with its name is left from an earlier command.
    running: new Set(containers.map(({ name }) => name).filter((name) => name !== restic.container.name)),
    now: clock.now(),
    exclusive,
  });
}

/**
 * restic cannot remove one lock. But `unlock` removes those with its own host name whose process is gone, so it runs
 * under the name of the dead run. If it happens to get that run's process id, it finds itself. The second time it has
 * a higher one.
 */
function unlockAs({ container: { deps, target, signal }, folder }: Restic, hostname: string): Promise<void> {
  return ResticContainer.use(deps, { target, signal, hostname }, async (container) => {
    const restic = new Restic(container, folder);
    await restic.run(['unlock'], { accepts: () => true });
    await restic.run(['unlock']);
  });
}

function locked({ address }: Restic, { action, lock }: Exclude<LockPlan, { action: 'remove' }>): SwarmError {
  const since = `last renewed at ${lock.time.replace(/\.\d+/, '')}`;
  if (action === 'wait') {
    const advice = 'If that run is dead, a later backup removes its lock';
    return swarmError('REPOSITORY_LOCKED', { address, holder: `the run ${lock.hostname}, ${since}`, advice });
  }
  const holder = `the restic of ${lock.username || 'a user'} on ${lock.hostname}, ${since}`;
  const advice = 'Wait until it has ended. If it no longer runs, use "restic unlock" there';
  return swarmError('REPOSITORY_LOCKED', { address, holder, advice });
}
