/** Implements the steps of a promotion or demotion for the RoleReconciler (membership/role-reconciler.ts). */
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { addressForManager } from '../address/interfaces.js';
import type { Renewal } from '../identity/renewal.js';
import type { IdentityStore } from '../identity/store.js';
import type { RoleActs } from '../membership/role-reconciler.js';
import type { NodeFile } from '../state/node-file.js';
import type { CopyGuard } from './copy-guard.js';
import type { ManagerHost } from './manager-host.js';

interface Parts {
  identity: LiveIdentity;
  identities: IdentityStore;
  renewal: Renewal;
  file: NodeFile;
  manager: ManagerHost;
  copy: CopyGuard;
}

export function roleActs({ identity, identities, renewal, file, manager, copy }: Parts): RoleActs {
  return {
    facts: () => ({
      certified: identity.current.role,
      recorded: file.state.role,
      hasLog: manager.hasLog,
      running: manager.current !== undefined,
    }),
    renew: async () => (await renewal.now()).role,
    // Picks an advertise address for a new manager that joined without one. Throws ADVERTISE_MISSING.
    record: async (role) => {
      const { advertiseAddr, listenAddr, managers } = file.state;
      const addr = advertiseAddr || role === 'worker' ? advertiseAddr : await addressForManager(listenAddr, managers);
      if (role === 'worker') await identities.sealWith(undefined); // before `wipe` removes the encryption keys
      await file.updateRole(role, addr);
    },
    open: () => copy.openManager(),
    close: () => manager.close(),
    wipe: () => manager.wipe(),
  };
}
