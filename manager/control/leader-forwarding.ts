import type { ClusterCall } from '../../model/cluster-api.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import type { FindListenersRequest } from '../../proto/gen/swarm/v1/FindListenersRequest.js';
import type { FindListenersResponse } from '../../proto/gen/swarm/v1/FindListenersResponse.js';
import type { PlanRebootRequest } from '../../proto/gen/swarm/v1/PlanRebootRequest.js';
import type { PlanRebootResponse } from '../../proto/gen/swarm/v1/PlanRebootResponse.js';
import type { TestPathsRequest } from '../../proto/gen/swarm/v1/TestPathsRequest.js';
import type { TestPathsResponse } from '../../proto/gen/swarm/v1/TestPathsResponse.js';
import type { UpdateNodeRequest } from '../../proto/gen/swarm/v1/UpdateNodeRequest.js';
import type { VerifyNetworksResponse } from '../../proto/gen/swarm/v1/VerifyNetworksResponse.js';
import { asStoredNode } from '../../proto/objects.js';
import type { Caller } from '../../proto/rpc/caller.js';
import { unary } from '../../proto/rpc/client.js';
import type { Node } from '../../proto/types.js';
import { createNotLeaderError } from '../loops/not-leader.js';
import { servePlanReboot, type RebootOptions } from '../services/reboots/requests.js';
import type { LeaderLink } from './leader-link.js';

/**
 * Forwards to the leader the calls of the cluster's API that only the leader can serve.
 *
 * `NetworkDiagnostics` are checks that query all nodes: they verify each node's network setup, test the network paths
 * between nodes, and find listening ports. Only the leader can run them, since only it knows to which manager each
 * node's agent is connected.
 */
export interface NetworkDiagnostics {
  verifyNetworks: () => Promise<VerifyNetworksResponse>;
  testPaths: (request: TestPathsRequest) => Promise<TestPathsResponse>;
  findListeners: (request: FindListenersRequest) => Promise<FindListenersResponse>;
}

export interface LeaderForwardingOptions {
  /** The implementation of the diagnostics, which is called if this manager is the leader. */
  networkDiagnostics: NetworkDiagnostics;
  /** Returns host:port of the leader, or undefined if this manager is the leader or there is none. */
  leaderAddr: () => string | undefined;
  leaderLink: LeaderLink;
}

/**
 * Updates a node. A drain with a time limit is forwarded to the leader, so that the deadline is computed with the same
 * clock that later checks it. Other managers' clocks may be wrong. A caller of kind 'node' is a manager that has
 * already forwarded the call, so it is not forwarded again. While the managers do not agree on the leader, the clock of
 * the called manager is used.
 */
export async function updateNode(
  nodes: { update: (request: UpdateNodeRequest) => Promise<Node> },
  request: UpdateNodeRequest,
  { leaderAddr, leaderLink }: Pick<LeaderForwardingOptions, 'leaderAddr' | 'leaderLink'>,
  { caller, author = '' }: Pick<ClusterCall, 'caller' | 'author'>,
): Promise<Node> {
  const addr = request.drain_time === undefined || caller.kind === 'node' ? undefined : leaderAddr();
  if (addr === undefined) return nodes.update(request);
  return asStoredNode(await leaderLink.call(addr, (leader) => unary(leader, 'UpdateNode', request, { author })));
}

/**
 * Serves a request about a planned reboot of a node. The action 'begin' is forwarded to the leader, so that the
 * reboot's deadline is computed with the same clock that later checks it.
 */
export function planReboot(
  request: PlanRebootRequest,
  options: RebootOptions & Pick<LeaderForwardingOptions, 'leaderAddr' | 'leaderLink'>,
  { caller, author = '' }: Pick<ClusterCall, 'caller' | 'author'>,
): Promise<PlanRebootResponse> {
  const addr = request.action !== 'begin' || caller.kind === 'node' ? undefined : options.leaderAddr();
  if (addr === undefined) return servePlanReboot(options, request);
  return options.leaderLink.call(addr, (leader) => unary(leader, 'PlanReboot', request, { author }));
}

/** The nodes are queried in parallel, and each has a few seconds to answer. */
const DIAGNOSTICS_TIMEOUT_MS = 60_000;

/**
 * Returns diagnostics that run on the leader. A call from another manager is never forwarded: the two may not agree on
 * the leader yet, and might send it back and forth.
 */
export function routeDiagnostics(options: LeaderForwardingOptions, caller: Caller): NetworkDiagnostics {
  const { networkDiagnostics: localDiagnostics } = options;
  const runOnLeader = async <Result>(
    runLocally: () => Promise<Result>,
    forward: (leader: ControlClient) => Promise<Result>,
  ): Promise<Result> => {
    const addr = options.leaderAddr();
    if (addr === undefined) return runLocally();
    if (caller.kind === 'node') throw createNotLeaderError(addr);
    return options.leaderLink.call(addr, forward);
  };
  const callOptions = { timeoutMs: DIAGNOSTICS_TIMEOUT_MS };
  return {
    verifyNetworks: () =>
      runOnLeader(localDiagnostics.verifyNetworks, (leader) => unary(leader, 'VerifyNetworks', {}, callOptions)),
    testPaths: (request) =>
      runOnLeader(
        () => localDiagnostics.testPaths(request),
        (leader) => unary(leader, 'TestPaths', request, callOptions),
      ),
    findListeners: (request) =>
      runOnLeader(
        () => localDiagnostics.findListeners(request),
        (leader) => unary(leader, 'FindListeners', request, callOptions),
      ),
  };
}
