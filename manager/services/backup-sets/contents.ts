/**
 * Determines what the backup set of a stack (its backup as a whole, as of one moment) contains: its volumes, its
 * services, and the objects that they refer to. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { isServiceHeldAtGate } from '../../../model/app-upgrade/state.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { listSecretRefs } from '../../../model/route/secrets.js';
import { isMigration } from '../../../model/service/migration.js';
import { explainMissingStackBackups } from '../../../model/stack/backup.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { MissingVolume } from '../../../proto/gen/swarm/v1/MissingVolume.js';
import type { Service, SetManifest, SetVolume, StackBackupPolicy, Task, Volume } from '../../../proto/types.js';
import { findBackupRefusal, withBackupSetPolicy } from '../../data/backups/backup-plan.js';
import { findActiveSkip } from '../../data/backups/built-in/skips.js';
import { listDesiredFolderVersions } from '../../rules/objects/folder-versions.js';
import { findSetPolicy } from '../../rules/volumes/default-backup-view.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import type { ReadonlyTable } from '../../store/object-table.js';
import { listStackServices } from '../deploys/stack.js';
import { toMissingVolume } from './missing.js';
import { formatVolumeSetting } from '../../../model/service/label-settings.js';
import { isBusyWithOwnBackup, isOptionalVolume } from './secondary-sets.js';

const createBackupError = (stack: string, why: string): Error => swarmError('STACK_BACKUP_IMPOSSIBLE', { stack, why });

/**
 * Returns the stack's backup settings, which come from the key `x-backup` at the top of its stack file. Throws
 * NOT_FOUND, STACK_BACKUP_IMPOSSIBLE.
 */
export function requireStackPolicy(view: StoreView, stack: string): StackBackupPolicy {
  const services = listStackServices(view, stack);
  if (services.length === 0) throw swarmError('NOT_FOUND', { kind: 'stack', ref: stack });
  const policy = findSetPolicy(view, stack);
  if (policy) return policy;
  throw createBackupError(stack, explainMissingStackBackups(services, view.cluster()));
}

/**
 * Returns the stack's local volumes that have data. Volumes with a driver are not backed up, and `x-on-loss: empty` has
 * given up the data of a lost one.
 */
export const listBackupSetVolumes = (view: StoreView, stack: string): Volume[] =>
  [...view.volumes.values()]
    .filter(({ stacks, has_data, has_driver }) => stacks.includes(stack) && has_data && !has_driver)
    .filter((volume) => !isTrueCopyLost(volume, view) || resolveOnLossPolicy(volume, view.cluster()) !== 'empty');

/** Returns the volume's entry in a backup set. Its backup is filled in later. */
export const toBackupSetVolume = (
  view: StoreView,
  { id, name, services, policy, anonymous, host_folder, node_id }: Volume,
): SetVolume => ({
  ...{ id, name, services, policy, anonymous, host_folder },
  node: formatNodeName(view, node_id),
  backup: makeBackupChoice(),
  bytes: 0,
});

/**
 * Divides the stack's volumes into those that a set can have now, and those that it would lack. `isJudged` selects the
 * volumes to check. Throws BACKUP_IMPOSSIBLE or STACK_BACKUP_IMPOSSIBLE if none is sound.
 */
export function planBackupSetVolumes(
  view: StoreView,
  stack: string,
  isJudged: (volume: Volume) => boolean = () => true,
): { sound: Volume[]; missing: MissingVolume[] } {
  const volumes = listBackupSetVolumes(view, stack);
  if (volumes.length > limits.set_volumes_max)
    throw createBackupError(
      stack,
      `it has more than ${limits.set_volumes_max} volumes. Leave some out with ${formatVolumeSetting('x-backup', 'false', 'VOLUME')}`,
    );
  const refusals = volumes.filter(isJudged).flatMap((volume) => {
    const error = findSetRefusal(view, volume);
    return error ? { volume, error } : [];
  });
  const sound = volumes.filter((volume) => !refusals.some((refusal) => refusal.volume === volume));
  if (refusals[0] && sound.length === 0) throw refusals[0].error;
  const lacked = refusals.filter(({ volume }) => !isOptionalVolume(view, stack, volume));
  return { sound, missing: lacked.map(({ volume, error }) => toMissingVolume(volume, error.message)) };
}

/** Returns why the volume cannot be part of a set now, if it cannot. */
export function findSetRefusal(view: StoreView, volume: Volume): Error | undefined {
  const skip = findActiveSkip(volume);
  const why = isBusyWithOwnBackup(view, volume) ? 'its own backup is being made or tested' : skip?.message;
  if (why !== undefined) return swarmError('BACKUP_IMPOSSIBLE', { name: volume.name, why });
  return findBackupRefusal(view, withBackupSetPolicy(view, volume));
}

/**
 * Describes a change of the stack's code after the time `since`, because of which the current code may not fit data
 * from that time. Returns undefined if there is none.
 */
export function findCodeChange(view: StoreView, stack: string, since: string): string | undefined {
  const changed = listStackServices(view, stack).find(
    (service) => !isServiceHeldAtGate(service) && hasChangedSince(view, service, since),
  );
  if (changed) return `${changed.spec.name} was deployed meanwhile`;
  /**
   * Code may also be in a volume that deploys fill with files from the stack file's folder (the project). A volume with
   * `is_data` gets no such files.
   */
  const folder = listDesiredFolderVersions(view, stack).find((version) => !version.is_data && version.since > since);
  return folder && `the project's files in ${folder.volume} have changed meanwhile`;
}

/**
 * Returns the services with the networks, secrets and configs that they refer to, and the variables (as in a .env file)
 * that the cluster stores for the stack.
 */
export function collectObjects(
  view: StoreView,
  stack: string,
  services: Service[],
): Pick<SetManifest, 'services' | 'networks' | 'secrets' | 'configs' | 'variables'> {
  const variables = view.variableSets.get(stack) ?? null;
  const collectReferenced = <Stored extends { id: string }>(
    table: ReadonlyTable<Stored>,
    getIds: (spec: Service['spec']) => string[],
  ): Stored[] => [...new Set(services.flatMap(({ spec }) => getIds(spec)))].flatMap((id) => table.get(id) ?? []);
  return {
    services,
    networks: collectReferenced(view.networks, (spec) => spec.task_template.networks.map(({ target }) => target)),
    secrets: collectReferenced(view.secrets, (spec) => [
      ...listSecretRefs(spec).map(({ secret_id }) => secret_id),
      ...(variables?.secret_ids ?? []),
    ]),
    variables,
    configs: collectReferenced(view.configs, (spec) =>
      spec.task_template.container_spec.configs.map(({ config_id }) => config_id),
    ),
  };
}

function hasChangedSince(view: StoreView, { id, spec }: Service, since: string): boolean {
  // A migration (a service that others wait for to complete) that completed later counts as a change even if its deploy
  // is older, since the data lacks its result.
  const hasCompletedSince = ({ status, updated_at }: Task): boolean =>
    status.state === 'complete' && updated_at > since;
  const specs = listStackServices(view, spec.labels[STACK_LABEL] ?? '').map((service) => service.spec);
  if (spec.schedule === '' && isMigration(specs, spec.name) && [...view.tasks.byService(id)].some(hasCompletedSince))
    return true;
  const history = view.serviceRevisions.byService(id);
  const revisionAtThatTime = history.findLast(({ created_at }) => created_at <= since);
  return revisionAtThatTime
    ? !isSameTaskTemplate(revisionAtThatTime.spec.task_template, spec.task_template)
    : history.length > 0;
}
