/** Serves the output of a commit's deploy while it runs. Only the leader has it, so other managers ask the leader. */
import type { ClusterCall } from '../../model/cluster-api.js';
import type { ReadFollowLogRequest } from '../../proto/gen/swarm/v1/ReadFollowLogRequest.js';
import type { ReadFollowLogResponse } from '../../proto/gen/swarm/v1/ReadFollowLogResponse.js';
import { unary } from '../../proto/rpc/client.js';
import { createStackLogRedactor } from '../rules/objects/variables.js';
import type { LiveLogs } from '../services/follows/live-logs.js';
import type { Store } from '../store/types.js';
import type { LeaderForwardingOptions } from './leader-forwarding.js';

const LEADER_TIMEOUT_MS = 5_000;

export interface FollowLogOptions extends Pick<LeaderForwardingOptions, 'leaderAddr' | 'leaderLink'> {
  store: Store;
  /** Unset in a manager that runs no programs. */
  liveLogs?: LiveLogs | undefined;
}

/** A call from another manager is never forwarded: the two may not agree on the leader yet. */
export async function readFollowLog(
  { store, liveLogs, leaderAddr, leaderLink }: FollowLogOptions,
  request: ReadFollowLogRequest,
  { caller }: ClusterCall,
): Promise<ReadFollowLogResponse> {
  const none = { lines: [], next: request.from };
  if (store.view.stackFollows.get(request.stack)?.attempt?.id !== request.attempt_id) return none;
  const addr = caller.kind === 'node' ? undefined : leaderAddr();
  if (addr !== undefined)
    return leaderLink.call(addr, (leader) => unary(leader, 'ReadFollowLog', request, { timeoutMs: LEADER_TIMEOUT_MS }));
  const { lines, next } = liveLogs?.read(request) ?? none;
  return { lines: lines.length > 0 ? lines.map(createStackLogRedactor(store.view, request.stack)) : [], next };
}
