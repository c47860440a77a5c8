import { swarmError } from '../../../lib/errors.js';
import type { Cluster, NodeRole } from '../../../proto/types.js';

/** Throws USAGE if the token is empty: managers omit the tokens from their responses to roles other than `admin`. */
export function getJoinToken({ root_ca }: Cluster, role: NodeRole): string {
  const token = root_ca[`${role}_join_token`];
  if (token === '') throw swarmError('USAGE', { why: 'a join token needs the role admin' });
  return token;
}
