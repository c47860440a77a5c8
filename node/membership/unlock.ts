/**
 * Serves `swarm unlock`: with autolock, a restarted manager cannot decrypt its state until the user provides the unlock
 * key.
 */
import { hasCode, swarmError } from '../../lib/errors.js';
import type { UnlockRequest } from '../../proto/gen/swarm/v1/UnlockRequest.js';
import { parseUnlockKey } from '../../proto/unlock-key.js';
import type { HostMembership } from './membership.js';

/**
 * `membership.member` is the running node, and is unset while the node cannot start. `blocked` is the error that has
 * kept it from starting. Throws SWARM_NOT_LOCKED, NOT_IN_SWARM, UNLOCK_KEY_FORMAT or UNLOCK_KEY_WRONG, without changing
 * anything.
 */
export async function unlockSwarm(membership: HostMembership, request: UnlockRequest): Promise<void> {
  const { member, blocked } = membership;
  if (member) throw swarmError('SWARM_NOT_LOCKED', {});
  if (!hasCode(blocked, 'SWARM_LOCKED')) throw blocked ?? swarmError('NOT_IN_SWARM', {});
  await membership.resume(parseUnlockKey(request.unlock_key));
  membership.unblock();
}
