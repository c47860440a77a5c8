import type { Manager } from '../../manager/manager.js';
import type { Faults } from '../../agent/faults.js';
import { clientNames } from '../address/interfaces.js';
import { listenerFault } from '../host-faults.js';
import type { Membership } from '../membership/membership.js';
import type { TeamPage } from '../page/team-page.js';
import type { Part } from '../parts.js';
import type { DaemonOptions } from './options.js';

/** Serves the web UI on the network if `swarmd --ui` is set. Otherwise its code is not even loaded. */
export function pageServer(options: DaemonOptions, membership: Membership, faults: Faults): Part {
  const { page: settings, interfaces } = options;
  if (!settings) return {};
  let manager: Manager | undefined;
  let page: TeamPage | undefined;
  membership.watch({
    onManager: (present) => {
      manager = present;
      page?.follow(manager);
    },
  });
  return {
    start: async () => {
      const { TeamPage } = await import('../page/team-page.js');
      page = await TeamPage.create({
        ...options,
        settings,
        names: () => clientNames(settings.names, membership.member?.state.advertiseAddr, interfaces()),
        onOutcome: (err) => faults.noteError(listenerFault('--ui'), err),
        whyNoManager: () => membership.whyNoManager(),
      });
      page.follow(manager);
    },
    stop: () => page?.close(),
  };
}
