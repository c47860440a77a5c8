/**
 * Warns that a rollback does not restore the volume and backup policies of the earlier revision, but keeps the current
 * ones (see version.ts).
 */
import { sameMessage } from '../../proto/objects.js';
import type { ServiceSpec, VolumePolicy } from '../../proto/types.js';
import { namedVolumes } from '../volume/policy.js';

const KEYS: Record<Exclude<keyof VolumePolicy, 'source'>, string> = {
  standby: 'x-standby',
  backup: 'x-backup',
  on_loss: 'x-on-loss',
  shared_by_tasks: 'x-shared',
};

/** `target` are the services in the revision to roll back to, and `current` the services whose policies are kept. */
export function keptPolicyWarnings(wanted: readonly ServiceSpec[], present: readonly ServiceSpec[]): string[] {
  const warnings = wanted.flatMap((earlier) => {
    const live = present.find(({ name }) => name === earlier.name);
    if (!live) return [];
    const mounted = namedVolumes(live.task_template);
    const sources = namedVolumes(earlier.task_template).filter((source) => mounted.includes(source));
    return [
      ...sources.flatMap((source) => ofVolume(source, earlier, live)),
      ...warning('x-backup of the stack', earlier.stack_backup, live.stack_backup),
    ];
  });
  return [...new Set(warnings)];
}

function ofVolume(source: string, ...specs: [earlier: ServiceSpec, live: ServiceSpec]): string[] {
  const [earlier, live] = specs.map(({ volumes }) => volumes.find((policy) => policy.source === source));
  return (Object.keys(KEYS) as (keyof typeof KEYS)[]).flatMap((field) =>
    warning(`${KEYS[field]} of volume ${source}`, earlier?.[field], live?.[field]),
  );
}

const isSet = (value: unknown): boolean => Boolean(value) && value !== 'inherit';

function warning(key: string, earlier: unknown, live: unknown): string[] {
  if (!isSet(live))
    return isSet(earlier) ? [`a rollback does not bring back ${key}. Deploy a stack file that has the key`] : [];
  return sameMessage([earlier], [live]) ? [] : [`a rollback keeps the current ${key}. Only a deploy changes the key`];
}
