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
export type FailureRelation = (typeof RELATIONS)[number];

/** The names of the objects that a failure may depend on. An empty string means none. */
export interface FailureContext {
  service: string;
  stack: string;
  node: string;
  secrets: string[];
  configs: string[];
  dependencies: string[];
}

/** `spec` is the spec of the failed service, or undefined if the service has been removed. */
export function buildFailureContext(
  { service, stack, node }: Pick<TimelineEntry, 'service' | 'stack' | 'node'>,
  spec: ServiceSpec | undefined,
): FailureContext {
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

/**
 * The entry types that can make something fail. The other types only report progress or results. 'task.visited' means
 * that a user has accessed a task's container, 'run.started' is a one-off task, 'canary.*' concerns the trial tasks of
 * a new version, 'cluster.rotated' is a rotation of keys or tokens, and 'volume.started' is an operation on a volume,
 * such as a move.
 */
export const POSSIBLE_CAUSE_TYPES: readonly EntryType[] = [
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

const CHANGES_PER_RELATION_MAX = 3;

export interface PrecedingChange {
  relation: FailureRelation;
  entry: TimelineEntry;
}

/**
 * Returns the latest few changes of each relation before the entry `failureKey`. Keys sort in the order in which things
 * happened. `entries` must have the types in POSSIBLE_CAUSE_TYPES, and may be unsorted or contain duplicates.
 */
export function listPrecedingChanges(
  failureKey: string,
  context: FailureContext,
  entries: readonly TimelineEntry[],
): PrecedingChange[] {
  const changes = [...new Map(entries.map((entry) => [entry.key, entry])).values()]
    .filter((entry) => entry.key < failureKey)
    .sort((a, b) => (a.key < b.key ? 1 : -1))
    .map((entry) => ({ relation: classifyRelation(entry, context), entry }));
  return RELATIONS.flatMap((group) =>
    changes.filter(({ relation }) => relation === group).slice(0, CHANGES_PER_RELATION_MAX),
  );
}

/**
 * An entry's `subject` is the changed object. For an entry about a node, `affected` names the services and stacks with
 * tasks there.
 */
function classifyRelation(
  { subject, service, stack, node, affected }: TimelineEntry,
  context: FailureContext,
): FailureRelation {
  const { kind = '', name = '' } = subject ?? {};
  if (service !== '' && service === context.service) return 'service';
  if ((kind === 'secret' && context.secrets.includes(name)) || (kind === 'config' && context.configs.includes(name)))
    return 'payload';
  if (context.dependencies.includes(service)) return 'dependency';
  if (kind === 'node' && (node === context.node || affected.includes(context.service || context.stack))) return 'node';
  if (context.dependencies.some((dependency) => affected.includes(dependency))) return 'dependency';
  return stack !== '' && stack === context.stack ? 'stack' : 'other';
}
