/**
 * Guards the passwords of backup targets. Every remote call that sends a target's credentials to a node goes through
 * this wrapper. Before a worker gets a password, the wrapper records that in the target's `password_known_to`. It
 * refuses the call if the password is reserved for backups of the managers' own state, which workers must not be able
 * to read.
 */
import { swarmError } from '../../../lib/errors.js';
import { BUILT_IN_TARGET } from '../../../model/volume/built-in.js';
import type { NodeCallName, NodeCallRequest } from '../../../model/volume/calls/calls.js';
import {
  hasSamePassword,
  isOrBecomesManager,
  findReservingTarget,
  describePasswordReservation,
} from '../../../model/volume/target-passwords.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import type { BackupTarget, BackupTargetSpec } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';

/** Wraps `callNode` with the guard. The calls may then also throw TARGET_RESERVED. */
export const withPasswordGuard =
  (store: Store, callNode: CallNode): CallNode =>
  async (nodeId, name, request, options) => {
    const spec = findRequestTarget(request);
    if (spec && spec.name !== BUILT_IN_TARGET && !isOrBecomesManager(store.view.nodes.get(nodeId))) {
      const decide = (view: StoreView): StoreChange[] => buildDisclosureWrites(view, spec, nodeId);
      if (decide(store.view).length > 0) await store.update(decide);
    }
    return callNode(nodeId, name, request, options);
  };

export const findRequestTarget = (request: NodeCallRequest<NodeCallName>): BackupTargetSpec | undefined =>
  'repository' in request ? request.repository.target : 'target' in request ? request.target : undefined;

/**
 * Returns the writes which record that a worker gets this password, in all targets that have it. Throws
 * TARGET_RESERVED.
 */
function buildDisclosureWrites(view: StoreView, spec: BackupTargetSpec, nodeId: string): StoreChange[] {
  // A new or changed target is tested before it is stored, so `spec` may not be in the store.
  const reservedBy = findReservingTarget(view, toStoredTarget(view, spec));
  if (reservedBy)
    throw swarmError('TARGET_RESERVED', {
      node: formatNodeName(view, nodeId),
      why: describePasswordReservation(spec, reservedBy.spec),
    });
  return [...view.backupTargets.values()]
    .filter((each) => hasSamePassword(each.spec, spec) && each.password_known_to !== 'workers')
    .map((each) => ({ action: 'update', kind: 'backup_target', object: { ...each, password_known_to: 'workers' } }));
}

const toStoredTarget = (view: StoreView, spec: BackupTargetSpec): BackupTarget =>
  makeBackupTarget({ password_known_to: 'managers', ...view.backupTargets.byName(spec.name), spec });
