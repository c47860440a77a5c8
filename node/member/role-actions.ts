/**
 * Implements the steps of promoting this node to a manager, or demoting it to a worker: renew the certificate, store
 * the role in node.json (`file`), start (`open`) or stop (`close`) the manager, and delete (`wipe`) its raft log and
 * encryption keys. Those keys also encrypt the private key of the node, which a demotion must therefore decrypt first.
 * The RoleReconciler decides which step is next.
 */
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
  /** Refuses to start the manager on a machine that runs with a copy of another node's state directory. */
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
      if (role === 'worker') await identities.sealWith(undefined); // stores the private key unencrypted
      await file.updateRole(role, addr);
    },
    open: () => cloneGuard.openManager(),
    close: () => manager.close(),
    wipe: () => manager.wipe(),
  };
}
