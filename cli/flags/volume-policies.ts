/**
 * The flags that set a service's policies for its volumes: `--on-loss` (what a task does if the node with its volume is
 * lost) and `--shared-volume` (all tasks use one copy).
 */
import { swarmError } from '../../lib/errors.js';
import { DEFAULT_AUTO_RESTORE } from '../../model/volume/auto-restore.js';
import {
  filterMountedPolicies,
  listNamedVolumeSources,
  listOnLossVolumes,
  withVolumePolicy,
} from '../../model/volume/policy.js';
import type { ServiceSpec } from '../../proto/types.js';
import { parseChoice } from './units.js';

/**
 * Applies `--on-loss [VOLUME=]CHOICE`. The choices are to wait for the node, to restore a backup on another node, or to
 * start with an empty volume. An empty CHOICE means the cluster's default ('inherit'). Without VOLUME, the choice
 * applies to all volumes that can have it, and an entirely empty `value` resets all mounted volumes. The mount flags must already
 * be applied to `spec`.
 */
export function setOnLoss(spec: ServiceSpec, flag: string, value: string): void {
  const separator = value.lastIndexOf('=');
  const choice = value.slice(separator + 1);
  const on_loss = choice === '' ? 'inherit' : parseChoice(flag, choice, ['wait', 'restore', 'empty']);
  const mounted = listNamedVolumeSources(spec.task_template);
  const sources =
    separator < 0
      ? listOnLossVolumes(spec.task_template)
      : mounted.filter((name) => name === value.slice(0, separator));
  if (sources.length === 0 && value !== '') throw createNotMountedError(flag, value, separator < 0 ? [] : mounted);
  const change = { on_loss, ...(on_loss !== 'restore' && DEFAULT_AUTO_RESTORE) } as const;
  for (const source of value === '' ? mounted : sources) spec.volumes = withVolumePolicy(spec.volumes, source, change);
}

/** `value` is VOLUME, VOLUME=true or VOLUME=false. The mount flags must already be applied. */
export function setShared(spec: ServiceSpec, flag: string, value: string): void {
  const source = value.replace(/=(true|false)$/, '');
  const mounted = listNamedVolumeSources(spec.task_template);
  if (!mounted.includes(source)) throw createNotMountedError(flag, value, mounted);
  const isSeparate = value.endsWith('=false');
  spec.volumes = withVolumePolicy(spec.volumes, source, { shared_by_tasks: !isSeparate, separate_copies: isSeparate });
}

function createNotMountedError(flag: string, value: string, mounted: readonly string[]): Error {
  const expected =
    mounted.length === 0
      ? 'a service with a named local volume, as from --mount source=data,target=/data'
      : `a volume that the service mounts: ${mounted.join(', ')}`;
  return swarmError('INVALID_FIELD', { field: flag, value, expected });
}

/** Removes the policies of volumes that are no longer mounted. */
export function pruneVolumePolicies(spec: ServiceSpec): void {
  spec.volumes = filterMountedPolicies(spec.volumes, spec.task_template);
}
