/** Reads which git branches stacks follow. */
import type { ClusterAccess } from '../../model/cluster-access.js';
import { SwarmError } from '../../lib/errors.js';
import type { ReadFollowLogRequest } from '../../proto/gen/swarm/v1/ReadFollowLogRequest.js';
import type { ReadFollowLogResponse } from '../../proto/gen/swarm/v1/ReadFollowLogResponse.js';
import type { StackFollow } from '../../proto/types.js';

/** Without `stack`, returns those of all stacks. */
export async function fetchStackFollows(
  { cluster, call }: ClusterAccess<'listStackFollows'>,
  stack = '',
): Promise<StackFollow[]> {
  return (await cluster.listStackFollows({ stack }, call)).follows;
}

/**
 * Returns lines that the deploy of a commit has printed so far. They only accompany its result, so there are none while
 * the leader does not answer, or is of 0.24.0.
 */
export function fetchLiveLog(
  { cluster, call }: ClusterAccess<'readFollowLog'>,
  request: ReadFollowLogRequest,
): Promise<ReadFollowLogResponse> {
  return cluster.readFollowLog(request, call).catch((error: unknown) => {
    if (!(error instanceof SwarmError)) throw error;
    return { lines: [], next: request.from };
  });
}
