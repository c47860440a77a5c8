/**
 * Finds the changes in the timeline that preceded a failure, the most closely related first. It never claims that a
 * change is the cause.
 */
import type { ServiceSpec } from '../../proto/types.js';
import type { EntryType, TimelineEntry } from './types.js';

/**
 * How a change is related to a failure, from closest to most distant. `payload` is a secret or config of the service.
 */
export const RELATIONS = ['service', 'payload', 'dependency', 'node', 'stack', 'other'] as const;
export type Relation = (typeof RELATIONS)[number];

/** The names of the objects that a failure may depend on. An empty string means none. */
export interface Surroundings {
  service: string;
  stack: string;
  node: string;
  secrets: string[];
  configs: string[];
  dependencies: string[];
}

/** `spec` is the spec of the failed service, or undefined if the service has been removed. */
export function surroundingsOf(
  { service, stack, node }: Pick<TimelineEntry, 'service' | 'stack' | 'node'>,
  spec: ServiceSpec | undefined,
): Surroundings {
  const container = spec?.task_template.container_spec;
  return {
    service,
    stack,
    node,
    secrets: container?.secrets.map(({ secret_name }) => secret_name) ?? [],
    configs: container?.configs.map(({ config_name }) => config_name) ?? [],
    dependencies: spec?.depends_on.map((dependency) => dependency.service) ?? [],
  };
}

/** The entry types that can make something fail. The other types only report progress or results. */
export const CAUSES: readonly EntryType[] = [
  'service.created',
  'service.updated',
  'service.restarted',
  'service.scaled',
  'service.stopped',
  'service.started',
  'service.removed',
  'canary.switched',
  'canary.promoted',
  'deploy.started',
  'node.down',
  'node.back',
  'node.availability',
  'node.role',
  'node.updated',
  'node.removed',
  'secret.created',
  'secret.updated',
  'secret.removed',
  'config.created',
  'config.updated',
  'config.removed',
  'network.created',
  'network.removed',
  'volume.started',
  'volume.relocated',
  'stack_backup.started',
  'backup_target.updated',
  'backup_target.removed',
  'cluster.updated',
  'cluster.rotated',
  'cluster.recovered',
  'task.visited',
  'run.started',
];

const OF_A_RELATION_MAX = 3;

export interface Suspect {
  relation: Relation;
  entry: TimelineEntry;
}

/**
 * Returns the latest few changes of each relation before the entry `failureKey`. `entries` must have the types in
 * POSSIBLE_CAUSE_TYPES, and may be unsorted or contain duplicates.
 */
export function changesBefore(key: string, around: Surroundings, entries: readonly TimelineEntry[]): Suspect[] {
  const suspects = [...new Map(entries.map((entry) => [entry.key, entry])).values()]
    .filter((entry) => entry.key < key)
    .sort((a, b) => (a.key < b.key ? 1 : -1))
    .map((entry) => ({ relation: relationOf(entry, around), entry }));
  return RELATIONS.flatMap((wanted) =>
    suspects.filter(({ relation }) => relation === wanted).slice(0, OF_A_RELATION_MAX),
  );
}

function relationOf({ subject, service, stack, node, affected }: TimelineEntry, around: Surroundings): Relation {
  const { kind = '', name = '' } = subject ?? {};
  if (service !== '' && service === around.service) return 'service';
  if ((kind === 'secret' && around.secrets.includes(name)) || (kind === 'config' && around.configs.includes(name)))
    return 'payload';
  if (around.dependencies.includes(service)) return 'dependency';
  if (kind === 'node' && (node === around.node || affected.includes(around.service || around.stack))) return 'node';
  if (around.dependencies.some((dependency) => affected.includes(dependency))) return 'dependency';
  return stack !== '' && stack === around.stack ? 'stack' : 'other';
}
