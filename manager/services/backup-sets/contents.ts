/**
 * Determines what the backup set of a stack contains: its volumes, its services, and the objects that they refer to.
 * Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { BACKUP_SETS_LEVEL } from '../../../model/features/table.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { isSameTask } from '../../../model/revision/version.js';
import { secretsOf } from '../../../model/route/secrets.js';
import { isMigration } from '../../../model/service/migration.js';
import { stackPolicyOf } from '../../../model/stack/backup.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { Service, SetManifest, SetVolume, StackBackupPolicy, Task, Volume } from '../../../proto/types.js';
import { asPartOfSet, planBackup } from '../../data/backups/backup-plan.js';
import { wantedVersions } from '../../rules/objects/folder-versions.js';
import { nodeLevel } from '../../rules/objects/levels.js';
import { shownNode } from '../../rules/volumes/find.js';
import type { StoreView, Table } from '../../store/types.js';
import { servicesOf } from '../deploys/stack.js';

const impossible = (stack: string, why: string): Error => swarmError('STACK_BACKUP_IMPOSSIBLE', { stack, why });

/** Throws NOT_FOUND, STACK_BACKUP_IMPOSSIBLE. */
export function policyOf(view: StoreView, stack: string): StackBackupPolicy {
  const services = servicesOf(view, stack);
  if (services.length === 0) throw swarmError('NOT_FOUND', { kind: 'stack', ref: stack });
  const policy = stackPolicyOf(services);
  if (policy) return policy;
  throw impossible(stack, 'add "x-backup: {to: TARGET}" at the top of its stack file, and deploy');
}

export const volumesOf = (view: StoreView, stack: string): Volume[] =>
  [...view.volumes.values()].filter(
    ({ stacks, has_data, has_driver }) => stacks.includes(stack) && has_data && !has_driver,
  );

/** Returns the volume's entry in a set. Its backup is filled in later. */
export const memberOf = (view: StoreView, { id, name, services, policy, node_id }: Volume): SetVolume => ({
  ...{ id, name, services, policy },
  node: shownNode(view, node_id),
  backup: makeBackupChoice(),
  bytes: 0,
});

/** Throws BACKUP_IMPOSSIBLE, STACK_BACKUP_IMPOSSIBLE. */
export function checkVolumes(view: StoreView, stack: string, volumes: readonly Volume[]): void {
  if (volumes.length > limits.set_volumes_max)
    throw impossible(
      stack,
      `it has more than ${limits.set_volumes_max} volumes. Leave some out with "x-backup: false"`,
    );
  for (const volume of volumes) {
    planBackup(view, asPartOfSet(view, volume));
    const node = view.nodes.get(volume.node_id);
    if (node && nodeLevel(node) < BACKUP_SETS_LEVEL)
      throw impossible(
        stack,
        `${shownNode(view, node.id)} has the volume ${volume.name}, but runs an older version of swarm-ts`,
      );
  }
}

/**
 * Describes a change after `since` because of which the stack's current code may not match data from that time. Returns
 * undefined if there is none.
 */
export function whyCodeDiffers(view: StoreView, stack: string, since: string): string | undefined {
  const changed = servicesOf(view, stack).find((service) => hasChangedSince(view, service, since));
  if (changed) return `${changed.spec.name} was deployed meanwhile`;
  const folder = wantedVersions(view, stack).find((version) => !version.is_data && version.since > since);
  return folder && `the project's files in ${folder.volume} have changed meanwhile`;
}

/** Returns the services with the networks, secrets, configs and variables that they refer to. */
export function collectObjects(
  view: StoreView,
  stack: string,
  services: Service[],
): Pick<SetManifest, 'services' | 'networks' | 'secrets' | 'configs' | 'variables'> {
  const variables = view.variableSets.get(stack) ?? null;
  const named = <Stored extends { id: string }>(
    table: Table<Stored>,
    idsOf: (spec: Service['spec']) => string[],
  ): Stored[] => [...new Set(services.flatMap(({ spec }) => idsOf(spec)))].flatMap((id) => table.get(id) ?? []);
  return {
    services,
    networks: named(view.networks, (spec) => spec.task_template.networks.map(({ target }) => target)),
    secrets: named(view.secrets, (spec) => [
      ...secretsOf(spec).map(({ secret_id }) => secret_id),
      ...(variables?.secret_ids ?? []),
    ]),
    variables,
    configs: named(view.configs, (spec) => spec.task_template.container_spec.configs.map(({ config_id }) => config_id)),
  };
}

function hasChangedSince(view: StoreView, { id, spec }: Service, moment: string): boolean {
  // A migration that completed later counts as a change even if its deploy is older, since the data lacks its result.
  const hasRun = ({ status, updated_at }: Task): boolean => status.state === 'complete' && updated_at > moment;
  const specs = servicesOf(view, spec.labels[STACK_LABEL] ?? '').map((service) => service.spec);
  if (spec.schedule === '' && isMigration(specs, spec.name) && [...view.tasks.byService(id)].some(hasRun)) return true;
  const history = view.serviceRevisions.byService(id);
  const then = history.findLast(({ created_at }) => created_at <= moment);
  return then ? !isSameTask(then.spec.task_template, spec.task_template) : history.length > 0;
}
