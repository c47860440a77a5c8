/**
 * Inspects the swarm and its hosts before a rolling upgrade or reboot. A "view" is a snapshot of the swarm's nodes, as
 * the managers see them.
 */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { callUnary } from '../../call.js';
import { findNode } from '../../commands/node/self.js';
import { promptAndUnlock } from '../../commands/swarm/unlock.js';
import type { ManagedHost } from '../host.js';
import type { HostPool } from '../host-pool.js';
import { fetchSwarmView, type SwarmView } from '../view.js';
import { pollUntilHealthy } from '../wait.js';
import type { HostInspection } from './plan.js';
import { getExpectedErrorMessage } from './run-rolling.js';

/** How long to wait for a leader, since an interrupted upgrade or reboot may just have restarted a manager. */
const ELECTION_TIMEOUT_MS: Millis = 15_000;

/**
 * Fetches the swarm's state. Prompts for the unlock key only if the connected manager is locked (autolock). After an
 * unlock, or if the manager has no quorum, first waits for a leader.
 */
export async function fetchInitialView(app: App, { dryRun }: { dryRun?: boolean }): Promise<SwarmView> {
  const { state, manager } = await callUnary(app.local, 'GetStatus', {});
  const needsUnlock = state === 'locked' && !dryRun;
  if (needsUnlock) await promptAndUnlock(app);
  if (needsUnlock || manager?.quorum === false)
    await pollUntilHealthy(app.io.clock, async () => void (await fetchSwarmView(app.cluster)), {
      timeout: ELECTION_TIMEOUT_MS,
    });
  return fetchSwarmView(app.cluster);
}

/** Throws NOT_FOUND and AMBIGUOUS. */
export const resolveNodeIds = (app: App, refs: readonly string[] = []): Promise<string[]> =>
  Promise.all(refs.map(async (ref) => (await findNode(app, ref)).id));

export interface InspectedHosts<HostFacts> {
  /** Both maps are keyed by node id. */
  hosts: Map<string, ManagedHost>;
  inspections: Map<string, HostInspection<HostFacts>>;
  /** Queries the connected manager, and falls back to the other managers through their hosts. */
  fetchView: () => Promise<SwarmView>;
}

/**
 * Calls `collectFacts` on each node's host, and returns its result as `survey`, with the status of the host's daemon.
 * Inspects one host at a time, because ssh may prompt the user.
 */
export async function inspectHosts<HostFacts>(
  app: App,
  pool: HostPool,
  nodes: readonly Node[],
  collectFacts: (host: ManagedHost) => Promise<HostFacts>,
): Promise<InspectedHosts<HostFacts>> {
  const [hosts, inspections] = [new Map<string, ManagedHost>(), new Map<string, HostInspection<HostFacts>>()];
  app.io.err('Checking the hosts.\n');
  for (const node of nodes) {
    try {
      const host = pool.openNode(node);
      hosts.set(node.id, host);
      inspections.set(node.id, { survey: await collectFacts(host), status: await host.status() });
    } catch (error) {
      inspections.set(node.id, { failure: getExpectedErrorMessage(error) });
    }
  }
  const managers = nodes.flatMap(({ id, manager_status }) => (manager_status && hosts.get(id)) ?? []);
  const fetchView = withFailover([() => fetchSwarmView(app.cluster), ...managers.map((host) => () => host.view())]);
  return { hosts, inspections, fetchView };
}

/** Returns a function that tries the sources in turn, beginning with the source that succeeded last. */
function withFailover<T>(sources: readonly (() => Promise<T>)[]): () => Promise<T> {
  let index = 0;
  const tryNext = async (retriesLeft: number): Promise<T> => {
    try {
      return await must(sources[index], 'a source')();
    } catch (error) {
      index = (index + 1) % sources.length;
      if (retriesLeft === 0) throw error;
      return tryNext(retriesLeft - 1);
    }
  };
  return () => tryNext(sources.length - 1);
}
