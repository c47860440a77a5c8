/** Tells the user of `init`, `join` or `restore` what a former swarm has left on this host. */
import { adviseOnLeftovers, describeLeftovers, findLeftovers } from '../../agent/former-swarm/leftovers.js';
import type { Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { raceWithAbort, runWithTimeout } from '../../lib/timeout.js';
import type { MemberDependencies } from '../member/dependencies.js';

const ENGINE_TIMEOUT: Millis = 5_000;

/** Never throws: the host is a member by now, even without an engine, and `swarm status` reports the same later. */
export async function listFormerSwarmWarnings(
  { engine, clock, log }: MemberDependencies,
  nodeId: string,
): Promise<string[]> {
  try {
    const leftovers = await runWithTimeout(clock, { ms: ENGINE_TIMEOUT }, (signal) =>
      raceWithAbort(findLeftovers(engine, nodeId), signal),
    );
    if (!leftovers) return [];
    return [`a former swarm has left ${describeLeftovers(leftovers)}. ${adviseOnLeftovers(leftovers, 'on this host')}`];
  } catch (error) {
    log.warn({ err: getErrorMessage(error) }, 'cannot look for containers of a former swarm');
    return [];
  }
}
