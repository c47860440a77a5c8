import type { Manager } from '../../manager/manager.js';
import type { FaultTracker } from '../../agent/faults.js';
import { listClientFacingNames } from '../address/interfaces.js';
import { createListenerFault } from '../host-faults.js';
import type { HostMembership } from '../membership/membership.js';
import type { SharedWebUi } from '../page/shared-web-ui.js';
import type { LifecyclePart } from '../parts.js';
import type { SwarmdOptions } from './options.js';

/**
 * Returns the component of the daemon that serves the web UI on the network. `options.page` has the web UI's settings,
 * and is only set with `swarmd --ui`. Without it, the component does nothing, and the web UI's code is not even loaded.
 * `membership` tells whether this host is in a swarm and runs a manager. `faults` raises an alert if the web UI cannot
 * be served.
 */
export function createWebUiPart(
  options: SwarmdOptions,
  membership: HostMembership,
  faults: FaultTracker,
): LifecyclePart {
  const { page: settings, interfaces } = options;
  if (!settings) return {};
  let manager: Manager | undefined;
  let webUi: SharedWebUi | undefined;
  membership.watch({
    onManager: (current) => {
      manager = current;
      webUi?.setManager(manager);
    },
  });
  return {
    start: async () => {
      const { SharedWebUi } = await import('../page/shared-web-ui.js');
      webUi = await SharedWebUi.create({
        ...options,
        settings,
        names: () => listClientFacingNames(settings.names, membership.member?.state.advertiseAddr, interfaces()),
        onOutcome: (err) => faults.reportError(createListenerFault('--ui'), err),
        createNoManagerError: () => membership.createNoManagerError(),
      });
      webUi.setManager(manager);
    },
    stop: () => webUi?.close(),
  };
}
