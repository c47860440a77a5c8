/** Warnings about a service's volumes that can be derived from its specification alone. */
import type { Mount, ServiceSpec, VolumePolicy } from '../../proto/types.js';
import { localVolumes } from '../service/local-volumes.js';
import { isJob } from '../service/mode.js';
import { isBound } from '../volume/binding.js';
import { methodOf } from '../volume/methods/table.js';
import { firstTaskOf, whyUntracked } from '../volume/policy.js';

export function policyWarnings(spec: ServiceSpec): string[] {
  return spec.volumes.flatMap((policy) =>
    [sharedWarnings, onLossWarnings, methodWarnings].flatMap((rule) => rule(spec, policy)),
  );
}

function sharedWarnings(spec: ServiceSpec, { source, shared_by_tasks }: VolumePolicy): string[] {
  const why = shared_by_tasks ? (whyUntracked(spec, source) ?? whyUnbound(spec, source)) : undefined;
  return why === undefined ? [] : [`${spec.name}: x-shared changes nothing for the volume ${source}: ${why}`];
}

function onLossWarnings(spec: ServiceSpec, { source, on_loss }: VolumePolicy): string[] {
  // A job runs where the service with the data does, so its own setting does not matter.
  if (on_loss === 'inherit' || on_loss === 'empty' || isJob(spec)) return [];
  const why = whyUntracked(spec, source) ?? whyUnbound(spec, source);
  return why === undefined
    ? []
    : [`${spec.name}: on-loss "${on_loss}" changes nothing for the volume ${source}: ${why}`];
}

function whyUnbound(spec: ServiceSpec, source: string): string | undefined {
  if (isBound(spec, source, firstTaskOf(spec))) return undefined;
  if (spec.mode.global ?? spec.mode.global_job) return 'each task of a global service uses the copy of its own node';
  return `each replica uses the copy of the node on which it starts. ${bySlot(source)}`;
}

const bySlot = (source: string): string =>
  `To give each replica its own persistent data, name the volume "${source}-{{.Task.Slot}}"`;

function methodWarnings(spec: ServiceSpec, { source, backup }: VolumePolicy): string[] {
  if (!backup || (backup.service !== '' && backup.service !== spec.name)) return []; // that service gets the warnings
  return methodOf(backup).warnings?.(spec, source, backup) ?? [];
}

/**
 * Warns if a mount loses its driver options. A mount without options accepts any existing volume with its name, since
 * somebody may have created that volume by hand.
 */
export function droppedOptionWarnings(spec: ServiceSpec, before: ServiceSpec): string[] {
  const hasOptions = ({ volume_options: options }: Mount): boolean =>
    Object.keys(options?.driver_config?.options ?? {}).length > 0;
  const had = before.task_template.container_spec.mounts.filter(hasOptions).map(({ source }) => source);
  return localVolumes(spec.task_template)
    .filter((source) => had.includes(source))
    .map(
      (source) =>
        `${spec.name}: nodes that have the volume ${source} keep its driver options, and other nodes create an empty one. To use a local volume everywhere, give it another name`,
    );
}
