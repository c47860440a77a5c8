/**
 * The only path through which the credentials of backup targets reach nodes.
 *
 * - Writes: `password_known_to` of targets, before a worker gets their password.
 * - Never: lets a worker get a password that is reserved for the managers' backups.
 */
import { swarmError } from '../../../lib/errors.js';
import { PASSWORDS_LEVEL } from '../../../model/features/table.js';
import type { CallName, RequestOf } from '../../../model/volume/calls/calls.js';
import { hasSamePassword, hasStore, reservedFor, whyReserved } from '../../../model/volume/target-passwords.js';
import { makeBackupTarget } from '../../../proto/objects.js';
import type { BackupTarget, BackupTargetSpec } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { shownNode } from '../../rules/volumes/find.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';

/** Wraps `callNode` with the guard. The calls may then also throw TARGET_RESERVED. */
export const guardingPasswords =
  (store: Store, callNode: CallNode): CallNode =>
  async (nodeId, name, request, options) => {
    const spec = targetIn(request);
    if (spec && !hasStore(store.view.nodes.get(nodeId))) {
      const decide = (view: StoreView): StoreChange[] => beforeWorkerGets(view, spec, nodeId);
      if (decide(store.view).length > 0) await store.update(decide);
    }
    return callNode(nodeId, name, request, options);
  };

const targetIn = (request: RequestOf<CallName>): BackupTargetSpec | undefined =>
  'repository' in request ? request.repository.target : 'target' in request ? request.target : undefined;

function beforeWorkerGets(view: StoreView, spec: BackupTargetSpec, nodeId: string): StoreChange[] {
  // A new or changed target is tested before it is stored, so `spec` may not be in the store.
  const holder = reservedFor(view, asStored(view, spec));
  if (holder)
    throw swarmError('TARGET_RESERVED', { node: shownNode(view, nodeId), why: whyReserved(spec, holder.spec) });
  if (clusterLevel(view) < PASSWORDS_LEVEL) return [];
  return [...view.backupTargets.values()]
    .filter((each) => hasSamePassword(each.spec, spec) && each.password_known_to !== 'workers')
    .map((each) => ({ action: 'update', kind: 'backup_target', object: { ...each, password_known_to: 'workers' } }));
}

const asStored = (view: StoreView, spec: BackupTargetSpec): BackupTarget =>
  makeBackupTarget({ password_known_to: 'managers', ...view.backupTargets.byName(spec.name), spec });
