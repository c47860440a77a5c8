/** Reads which git branches stacks follow. */
import type { ClusterAccess } from '../../model/cluster-access.js';
import type { StackFollow } from '../../proto/types.js';

/** Without `stack`, returns those of all stacks. */
export async function fetchStackFollows(
  { cluster, call }: ClusterAccess<'listStackFollows'>,
  stack = '',
): Promise<StackFollow[]> {
  return (await cluster.listStackFollows({ stack }, call)).follows;
}
