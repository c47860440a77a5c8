import type { HostApi } from '../../api/host.js';
import type { LocalNodeHandlers } from '../../proto/gen/swarm/v1/LocalNode.js';
import { unary } from '../../proto/rpc/handlers.js';
import { createRecoveryHandlers, type RecoveryApi } from '../../proto/rpc/backup-service.js';

/** What the daemon offers to users of its own host. */
export interface LocalNodeApi extends HostApi, RecoveryApi {}

/** Returns the gRPC handlers of the LocalNode service, which the `swarm` CLI calls on this host. */
export function createLocalNodeHandlers(daemon: LocalNodeApi): LocalNodeHandlers {
  return {
    GetStatus: unary(() => daemon.status()),
    Init: unary((request) => daemon.init(request)),
    Join: unary((request) => daemon.join(request)),
    Leave: unary((request) => daemon.leave(request)),
    Unlock: unary(async (request) => {
      await daemon.unlock(request);
      return {};
    }),
    ...createRecoveryHandlers(daemon),
  };
}
