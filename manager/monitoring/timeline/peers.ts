/**
 * Client and server of the gRPC call with which managers copy the timeline from each other.
 *
 * `Fetch` asks for the entries of one retention class (`budget`) within a range of raft commits (`span`). The other
 * manager may have gaps, so it returns only the first contiguous part of that range that it has, with the `span` of
 * that part. A response without a `span` means that it has none of the range.
 */
import type { HistoryPeer } from '../../../lib/history/catch-up.js';
import type { TimelineCopiesHandlers } from '../../../proto/gen/swarm/v1/TimelineCopies.js';
import { TimelineCopies } from '../../../proto/load.js';
import { unary } from '../../../proto/rpc/client.js';
import { unary as unaryHandler } from '../../../proto/rpc/handlers.js';
import type { ManagerDialer } from '../../../proto/rpc/transport.js';
import { listPeerAddrs } from '../../cluster/members/addresses.js';
import type { StoreView } from '../../store/types.js';
import type { TimelinePeerCalls } from './gaps.js';
import type { Timeline } from './timeline.js';

export function connectTimelinePeers(view: StoreView, dialer: ManagerDialer): HistoryPeer<TimelinePeerCalls>[] {
  return listPeerAddrs(view, dialer.identity.current.nodeId).map((addr) => {
    const client = dialer.connect(TimelineCopies, addr);
    return {
      addr,
      fetch: async (budget, requested, signal) => {
        const { span, entries } = await unary(client, 'Fetch', { budget, span: requested }, { signal });
        return span ? { span, entries } : undefined;
      },
      close: () => client.close(),
    };
  });
}

export const createTimelineCopyHandlers = (timeline: Timeline): TimelineCopiesHandlers => ({
  Fetch: unaryHandler(async ({ budget, span }) => (span && (await timeline.readFirstRun(budget, span))) ?? {}),
});
