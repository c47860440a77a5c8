/**
 * Validation and expiry of grants. A grant gives the holder of one credential (a client certificate, a sign-in link or
 * a web UI sign-in) access to the swarm under a name and a role, for a limited time.
 */
import { createHash } from 'node:crypto';
import { parseTime, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { ROLES } from '../../lib/roles.js';
import { isStackPattern } from '../../lib/stack-patterns.js';
import type { Cluster, Grant } from '../../proto/types.js';
import { formatShareCommand, isHostShare, isObjectShare, OBJECT_SHARE_KINDS } from './shares.js';

interface GrantStoreView {
  cluster(): Cluster | undefined;
  grants: { values(): Iterable<Grant> };
}

/** Credentials are looked up by hash, so that neither the store nor the timing of a comparison reveals them. */
export const hashCredential = (credential: string | Uint8Array): string =>
  createHash('sha256').update(credential).digest('hex');

const invalidFieldError = (field: string, value: string, expected: string): Error =>
  swarmError('INVALID_FIELD', { field, value: value.slice(0, 100), expected });

/** Validates the name of the person or machine that gets access. Throws INVALID_FIELD. */
export function validateHolderName(name: string): void {
  if (!/^[\w@.-]{1,64}$/.test(name))
    throw invalidFieldError('name', name, 'up to 64 letters, digits and any of @ . _ -');
}

const STACK_NAME = /^[a-zA-Z0-9][\w.-]{0,127}$/;

/**
 * Validates a grant's role, and for the role `deploy` the stacks that the user may change and the resources outside
 * them that the user may use (`shared`). Throws INVALID_FIELD, USAGE or LIMIT_REACHED.
 */
export function validateGrantScope({ role, stacks, shared }: Pick<Grant, 'role' | 'stacks' | 'shared'>): void {
  if (!ROLES.some((each) => each === role)) throw invalidFieldError('--role', String(role), ROLES.join(', '));
  if (role === 'deploy' && stacks.length === 0)
    throw swarmError('USAGE', { why: 'the role deploy needs --stack, with the name of a stack that it may change' });
  if (role !== 'deploy' && stacks.length + shared.length > 0)
    throw swarmError('USAGE', { why: `--stack and --share are only for the role deploy, and not for ${role}` });
  if (Math.max(stacks.length, shared.length) > limits.grant_names_max)
    throw swarmError('LIMIT_REACHED', { what: 'the number of --stack or --share', limit: limits.grant_names_max });
  for (const stack of stacks)
    if (!STACK_NAME.test(stack) && !isStackPattern(stack))
      throw invalidFieldError(
        '--stack',
        stack,
        'the name of one stack, or a pattern such as "pr-*": letters, digits and "-", with "-*" at the end',
      );
  for (const share of shared.filter((each) => !isObjectShare(each))) {
    const expected = isHostShare(share)
      ? `an object of the swarm. To share a part of the hosts, use "${formatShareCommand(stacks[0] ?? '', [share.slice(0, 100)])}"`
      : `KIND:NAME, such as network:proxy. The kinds are ${OBJECT_SHARE_KINDS.join(', ')}`;
    throw invalidFieldError('--share', share, expected);
  }
}

/**
 * Returns the current epoch for a kind of credential: a string that each grant stores when it is issued, and whose
 * change invalidates all those grants at once. For certificates, it is the hash of the API's root CA. For other grants,
 * it is the time of the cluster's last recovery, since the recovered state may lack revocations.
 */
export function computeGrantEpoch(view: GrantStoreView, credential: Grant['credential']): string {
  const { recovered_at = '', api_ca } = view.cluster() ?? {};
  return credential === 'certificate' ? hashCredential(api_ca?.certificate ?? '') : recovered_at;
}

/**
 * Returns 0 for a grant that has expired, or is from another epoch. Each manager checks by its own clock, because
 * removing the grant from the store needs a quorum.
 */
export const computeGrantTimeLeft = (view: GrantStoreView, grant: Grant, now: Millis): Millis =>
  grant.epoch === computeGrantEpoch(view, grant.credential) ? Math.max(0, parseTime(grant.until) - now) : 0;

export const listValidGrants = (view: GrantStoreView, now: Millis): Grant[] =>
  [...view.grants.values()].filter((grant) => computeGrantTimeLeft(view, grant, now) > 0);
