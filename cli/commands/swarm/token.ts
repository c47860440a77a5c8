import { swarmError } from '../../../lib/errors.js';
import type { Cluster, NodeRole } from '../../../proto/types.js';

/** Managers leave the tokens out of their answers to other roles than `admin`. Throws USAGE. */
export function joinTokenOf({ root_ca }: Cluster, role: NodeRole): string {
  const token = root_ca[`${role}_join_token`];
  if (token === '') throw swarmError('USAGE', { why: 'a join token needs the role admin' });
  return token;
}
