/** Both ends of the calls in which managers copy the resource history. */
import type { UsageCopiesHandlers } from '../../../proto/gen/swarm/v1/UsageCopies.js';
import { UsageCopies } from '../../../proto/load.js';
import { unary } from '../../../proto/rpc/client.js';
import { unary as handler } from '../../../proto/rpc/handlers.js';
import type { Dialer } from '../../../proto/rpc/transport.js';
import type { StoreView } from '../../store/types.js';
import type { Copy, Peer } from './copies.js';

/** A block has megabytes, and the way to another manager may be slow. */
const BLOCK_TIMEOUT_MS = 60_000;

export function usagePeers(view: StoreView, dialer: Dialer): Peer[] {
  return [...view.nodes.values()].flatMap(({ id, manager_status: status }): Peer[] => {
    if (!status?.addr || id === dialer.identity.current.nodeId) return [];
    const client = dialer.connect(UsageCopies, status.addr);
    return [
      {
        addr: status.addr,
        addMinute: async (minute, signal) => void (await unary(client, 'AddMinute', minute, { signal })),
        listBlocks: async (signal) => (await unary(client, 'ListBlocks', {}, { signal })).places,
        getBlock: (place, signal) => unary(client, 'GetBlock', place, { signal, timeoutMs: BLOCK_TIMEOUT_MS }),
        close: () => client.close(),
      },
    ];
  });
}

export const usageHandlers = (copy: Copy): UsageCopiesHandlers => ({
  AddMinute: handler((minute, { signal }) => copy.addMinute(minute, signal).then(() => ({}))),
  ListBlocks: handler(async (_, { signal }) => ({ places: await copy.listBlocks(signal) })),
  GetBlock: handler((place, { signal }) => copy.getBlock(place, signal)),
});
