/** Recognizes a stack that has not changed since its last set, apart from the data in its volumes. */
import { createHash } from 'node:crypto';
import { formatBackupSetRepositoryId } from '../../../model/stack/backup.js';
import { listUncoveredData } from '../../../model/stack/folder-coverage.js';
import { getBackupMethod } from '../../../model/volume/methods/table.js';
import type { SetVolume } from '../../../proto/types.js';
import { listCurrentRepositories } from '../../data/backups/built-in/records.js';
import { listDesiredFolders } from '../../rules/objects/folder-versions.js';
import type { StoreView } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { collectObjects, requireStackPolicy } from './contents.js';
import { chooseSetServices } from './service-versions.js';

/**
 * Returns a digest of everything from which a set's archive is made, or "" unless all volumes have the method `freeze`:
 * no other method can tell that its data is unchanged. Objects count by their versions, so that it reveals no secret.
 */
export function computeSetContentId(
  view: StoreView,
  stack: string,
  volumes: readonly SetVolume[],
  missing: readonly { id: string }[],
): string {
  const areAllFrozen = volumes.every(({ policy }) => getBackupMethod(policy.backup ?? {}).freezesTasks);
  if (volumes.length === 0 || !areAllFrozen) return '';
  const { services, revision, warnings } = chooseSetServices(view, stack, volumes);
  const { networks, secrets, configs, variables } = collectObjects(view, stack, services);
  const target = view.backupTargets.byName(requireStackPolicy(view, stack).target);
  const objects = [...listStackServices(view, stack), ...networks, ...secrets, ...configs, variables, revision, target];
  const content = [
    objects.map((object) => [object?.id, object?.version]),
    volumes.map(({ id, node }) => [id, node]),
    listDesiredFolders(view, stack),
    warnings,
    ...listUncoveredData(view, stack).map(({ id }) => id),
    ...missing.map(({ id }) => ['missing', id]),
    ...listCurrentRepositories(view, formatBackupSetRepositoryId(stack))
      .map(({ id }) => id)
      .sort(),
  ];
  return createHash('sha256').update(JSON.stringify(content)).digest('hex').slice(0, 32);
}
