/** Implements the steps of a promotion or demotion for the RoleReconciler (membership/role-reconciler.ts). */
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { resolvePromotedAddress } from '../address/interfaces.js';
import type { CertificateRenewer } from '../identity/renewal.js';
import type { IdentityStore } from '../identity/store.js';
import type { RoleActions } from '../membership/role-reconciler.js';
import type { NodeFile } from '../state/node-file.js';
import type { CloneGuard } from './clone-guard.js';
import type { ManagerHost } from './manager-host.js';

interface RoleActionDependencies {
  identity: LiveIdentity;
  identities: IdentityStore;
  renewer: CertificateRenewer;
  file: NodeFile;
  manager: ManagerHost;
  cloneGuard: CloneGuard;
}

export function createRoleActions({
  identity,
  identities,
  renewer,
  file,
  manager,
  cloneGuard,
}: RoleActionDependencies): RoleActions {
  return {
    getState: () => ({
      certificateRole: identity.current.role,
      storedRole: file.state.role,
      hasLog: manager.hasLog,
      isManagerRunning: manager.current !== undefined,
    }),
    renew: async () => (await renewer.renewNow()).role,
    // Picks an advertise address for a new manager that joined without one. Throws ADVERTISE_MISSING.
    storeRole: async (role) => {
      const { advertiseAddr, listenAddr, managers } = file.state;
      const addr =
        advertiseAddr || role === 'worker' ? advertiseAddr : await resolvePromotedAddress(listenAddr, managers);
      if (role === 'worker') await identities.sealWith(undefined); // before `wipe` removes the encryption keys
      await file.updateRole(role, addr);
    },
    open: () => cloneGuard.openManager(),
    close: () => manager.close(),
    wipe: () => manager.wipe(),
  };
}
