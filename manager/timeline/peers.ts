/** Both ends of the calls in which managers copy the timeline from each other. */
import type { TimelineCopiesHandlers } from '../../proto/gen/swarm/v1/TimelineCopies.js';
import { TimelineCopies } from '../../proto/load.js';
import { unary } from '../../proto/rpc/client.js';
import { unary as handler } from '../../proto/rpc/handlers.js';
import type { Dialer } from '../../proto/rpc/transport.js';
import type { StoreView } from '../store/types.js';
import type { Peer } from './catch-up.js';
import type { Timeline } from './timeline.js';

/** Connects to the other managers. Those that are known to be away come last, since they take long to fail. */
export function peersOf(view: StoreView, dialer: Dialer): Peer[] {
  const others = [...view.nodes.values()].flatMap(({ id, manager_status: status }) =>
    status?.addr && id !== dialer.identity.current.nodeId ? [status] : [],
  );
  others.sort((a, b) => Number(a.reachability === 'unreachable') - Number(b.reachability === 'unreachable'));
  return others.map(({ addr }) => {
    const client = dialer.connect(TimelineCopies, addr);
    return {
      addr,
      fetch: async (budget, wanted, signal) => {
        const { span, entries } = await unary(client, 'Fetch', { budget, span: wanted }, { signal });
        return span ? { span, entries } : undefined;
      },
      close: () => client.close(),
    };
  });
}

export const copyHandlers = (timeline: Timeline): TimelineCopiesHandlers => ({
  Fetch: handler(async ({ budget, span }) => (span && (await timeline.firstRun(budget, span))) ?? {}),
});
