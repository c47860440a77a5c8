/**
 * Warns that a rollback does not restore the volume and backup policies of the earlier revision, but keeps the current
 * ones (so that it never stops the backups). Users set the policies with `x-` keys in the stack file: `x-standby` gives
 * a PostgreSQL database a standby server, `x-backup` schedules backups, `x-on-loss` says what tasks do if the volume's
 * node is lost, and `x-shared` lets several tasks use the volume at once.
 */
import { isSameMessage } from '../../proto/objects.js';
import type { ServiceSpec, VolumePolicy } from '../../proto/types.js';
import { listNamedVolumeSources } from '../volume/policy.js';

const STACK_FILE_KEYS: Record<Exclude<keyof VolumePolicy, 'source'>, string> = {
  standby: 'x-standby',
  backup: 'x-backup',
  on_loss: 'x-on-loss',
  restore_after: 'x-on-loss.after',
  restore_max_age: 'x-on-loss.max_age',
  shared_by_tasks: 'x-shared',
};

/** `target` are the services in the revision to roll back to, and `current` the services whose policies are kept. */
export function listKeptPolicyWarnings(target: readonly ServiceSpec[], current: readonly ServiceSpec[]): string[] {
  const warnings = target.flatMap((earlier) => {
    const live = current.find(({ name }) => name === earlier.name);
    if (!live) return [];
    const mounted = listNamedVolumeSources(live.task_template);
    const sources = listNamedVolumeSources(earlier.task_template).filter((source) => mounted.includes(source));
    return [
      ...sources.flatMap((source) => listVolumeWarnings(source, earlier, live)),
      ...describeKeptPolicy('x-backup of the stack', earlier.stack_backup, live.stack_backup),
    ];
  });
  return [...new Set(warnings)];
}

function listVolumeWarnings(source: string, ...specs: [earlier: ServiceSpec, live: ServiceSpec]): string[] {
  const [earlier, live] = specs.map(({ volumes }) => volumes.find((policy) => policy.source === source));
  return (Object.keys(STACK_FILE_KEYS) as (keyof typeof STACK_FILE_KEYS)[]).flatMap((field) =>
    describeKeptPolicy(`${STACK_FILE_KEYS[field]} of volume ${source}`, earlier?.[field], live?.[field]),
  );
}

/** `inherit` is the default of `on_loss`, and means the cluster's setting. */
const isSet = (value: unknown): boolean => Boolean(value) && value !== 'inherit';

function describeKeptPolicy(key: string, earlier: unknown, live: unknown): string[] {
  if (!isSet(live))
    return isSet(earlier) ? [`a rollback does not bring back ${key}. Deploy a stack file that has the key`] : [];
  return isSameMessage([earlier], [live]) ? [] : [`a rollback keeps the current ${key}. Only a deploy changes the key`];
}
