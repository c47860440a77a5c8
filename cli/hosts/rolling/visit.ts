/** Inspects the swarm and its hosts before a rolling upgrade or reboot. */
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import type { Node } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { unary } from '../../call.js';
import { findNode } from '../../commands/node/self.js';
import { unlock } from '../../commands/swarm/unlock.js';
import type { Host } from '../host.js';
import type { Hosts } from '../hosts.js';
import { viewOf, type SwarmView } from '../view.js';
import { untilHealthy } from '../wait.js';
import type { Visit } from './plan.js';
import { expected } from './round.js';

/** How long to wait for a leader, since an interrupted run may just have restarted a manager. */
const ELECTION_MS: Millis = 15_000;

/** Fetches the swarm's state. Prompts for the unlock key only if the connected manager is locked. */
export async function firstView(app: App, { dryRun }: { dryRun?: boolean }): Promise<SwarmView> {
  const { state, manager } = await unary(app.local, 'GetStatus', {});
  const unlocks = state === 'locked' && !dryRun;
  if (unlocks) await unlock(app);
  if (unlocks || manager?.quorum === false)
    await untilHealthy(app.io.clock, async () => void (await viewOf(app.cluster)), { timeout: ELECTION_MS });
  return viewOf(app.cluster);
}

/** Throws NOT_FOUND and AMBIGUOUS. */
export const idsOf = (app: App, refs: readonly string[] = []): Promise<string[]> =>
  Promise.all(refs.map(async (ref) => (await findNode(app, ref)).id));

export interface Visited<Survey> {
  /** Both maps are keyed by node id. */
  hosts: Map<string, Host>;
  visits: Map<string, Visit<Survey>>;
  /** Queries the connected manager, and falls back to the other managers through their hosts. */
  view: () => Promise<SwarmView>;
}

/** Inspects one host at a time, because ssh may prompt the user. */
export async function visitNodes<Survey>(
  app: App,
  pool: Hosts,
  nodes: readonly Node[],
  survey: (host: Host) => Promise<Survey>,
): Promise<Visited<Survey>> {
  const [hosts, visits] = [new Map<string, Host>(), new Map<string, Visit<Survey>>()];
  app.io.err('Checking the hosts.\n');
  for (const node of nodes) {
    try {
      const host = pool.of(node);
      hosts.set(node.id, host);
      visits.set(node.id, { survey: await survey(host), status: await host.status() });
    } catch (error) {
      visits.set(node.id, { failure: expected(error) });
    }
  }
  const managers = nodes.flatMap(({ id, manager_status }) => (manager_status && hosts.get(id)) ?? []);
  const view = firstOf([() => viewOf(app.cluster), ...managers.map((host) => () => host.view())]);
  return { hosts, visits, view };
}

/** Returns a function that tries the sources in turn, beginning with the source that succeeded last. */
function firstOf<T>(sources: readonly (() => Promise<T>)[]): () => Promise<T> {
  let at = 0;
  const ask = async (left: number): Promise<T> => {
    try {
      return await must(sources[at], 'a source')();
    } catch (error) {
      at = (at + 1) % sources.length;
      if (left === 0) throw error;
      return ask(left - 1);
    }
  };
  return () => ask(sources.length - 1);
}
