/**
 * Client and server of the gRPC calls with which managers replicate the resource usage history to each other.
 * `AddMinute` sends one minute's measurements. A block holds the usage in a longer time range, and its `place`
 * identifies that range.
 */
import type { HistoryPeer } from '../../../../lib/history/catch-up.js';
import type { UsageCopiesHandlers } from '../../../../proto/gen/swarm/v1/UsageCopies.js';
import { UsageCopies } from '../../../../proto/load.js';
import { unary } from '../../../../proto/rpc/client.js';
import { unary as unaryHandler } from '../../../../proto/rpc/handlers.js';
import type { ManagerDialer } from '../../../../proto/rpc/transport.js';
import { listPeerAddrs } from '../../../cluster/members/addresses.js';
import type { StoreView } from '../../../store/types.js';
import type { UsagePeerCalls } from './copies.js';

/** A block has megabytes, and the link to another manager may be slow. */
const BLOCK_TIMEOUT_MS = 60_000;

export function connectUsagePeers(view: StoreView, dialer: ManagerDialer): HistoryPeer<UsagePeerCalls>[] {
  return listPeerAddrs(view, dialer.identity.current.nodeId).map((addr) => {
    const client = dialer.connect(UsageCopies, addr);
    return {
      addr,
      addMinute: async (minute, signal) => void (await unary(client, 'AddMinute', minute, { signal })),
      listBlocks: async (signal) => (await unary(client, 'ListBlocks', {}, { signal })).places,
      getBlock: (place, signal) => unary(client, 'GetBlock', place, { signal, timeoutMs: BLOCK_TIMEOUT_MS }),
      close: () => client.close(),
    };
  });
}

export const createUsageCopyHandlers = (history: UsagePeerCalls): UsageCopiesHandlers => ({
  AddMinute: unaryHandler((minute, { signal }) => history.addMinute(minute, signal).then(() => ({}))),
  ListBlocks: unaryHandler(async (_, { signal }) => ({ places: await history.listBlocks(signal) })),
  GetBlock: unaryHandler((place, { signal }) => history.getBlock(place, signal)),
});
