/**
 * Decides which volumes are deleted together with a stack. In case of doubt, a volume is kept. Several nodes may each
 * have a local volume of the same name: these are its "copies". Pure.
 */
import type { ServiceSpec, Volume } from '../../proto/types.js';
import { hasStackPrefix } from '../access/volume-owners.js';
import { STACK_LABEL, STANDBY_STACK_LABEL } from '../labels.js';
import { formatRecordName } from '../volume/host-folder.js';
import { resolveNodeIndependentVolumeName } from '../volume/names.js';
import { buildSlotTasks } from '../volume/policy.js';
import { listKnownCopies } from '../volume/refs.js';

export interface VolumeLocation {
  nodeId: string;
  name: string;
}

export interface RemovedCopy extends VolumeLocation {
  /** How users know an anonymous volume. */
  label?: string;
}

export interface VolumeOwnershipInput {
  /** The services that the stack has or had, the newest last. */
  specs: readonly ServiceSpec[];
  /** All services of the cluster. */
  live: readonly ServiceSpec[];
  /** The volumes that exist on the nodes' engines, each with the stack in its label. */
  found: readonly (VolumeLocation & { stack: string | undefined })[];
  /** The managers' records of volumes, which list the known copies of each. */
  records: readonly Volume[];
  /** By volume name: another stack that was removed, and would need the volume if a user undid that removal. */
  held: ReadonlyMap<string, string>;
}

export interface StackVolumeRemovalPlan {
  /**
   * The copies to delete. The true copy of a volume, which its tasks use, comes last, so that no other copy takes its
   * place.
   */
  copies: RemovedCopy[];
  /** For each volume that is kept, a sentence with the reason. */
  kept: string[];
}

export function planStackVolumeRemoval(
  stack: string,
  { specs, live, found, records, held: removedStackByVolume }: VolumeOwnershipInput,
): StackVolumeRemovalPlan {
  const stackByVolume = new Map([
    ...found.filter((entry) => entry.stack === stack).map(({ name }) => [name, stack] as const),
    // The specs override the labels, because a volume that has become external keeps the stack's label.
    ...specs.flatMap(listMountedVolumes),
  ]);
  /** The standby server of a database names its stack in a label of its own. */
  const otherServices = live.filter(({ labels }) => (labels[STACK_LABEL] ?? labels[STANDBY_STACK_LABEL]) !== stack);
  const serviceByVolume = new Map(
    otherServices.flatMap((spec) => listMountedVolumes(spec).map(([name]) => [name, spec.name])),
  );
  const result: StackVolumeRemovalPlan = { copies: [], kept: [] };
  for (const name of [...stackByVolume.keys()].filter((entry) => stackByVolume.get(entry) === stack).sort()) {
    const locations = found.filter((entry) => entry.name === name);
    const usingService = serviceByVolume.get(name);
    const volumeRecords = records.filter((record) => record.name === name);
    const labelStacks = locations.flatMap((entry) => entry.stack ?? []);
    const creators = labelStacks.length > 0 ? labelStacks : volumeRecords.flatMap((record) => record.creator || []);
    const creator = creators.find((entry) => entry !== stack);
    const removedStack = removedStackByVolume.get(name);
    // Compose or a user may have created the volume without the stack's label.
    const belongsToStack = labelStacks.includes(stack) || hasStackPrefix(name, stack);
    const reasonToKeep = [
      usingService && `service ${usingService} uses it`,
      removedStack && `a rollback of the removed stack ${removedStack} would use it`,
      creator && `stack ${creator} has created it`,
      !belongsToStack && 'no label shows that the stack has created it',
    ].find(Boolean);
    const knownCopies = volumeRecords.flatMap(listKnownCopies).reverse();
    const unknownCopies = locations.filter(
      ({ nodeId }) => !knownCopies.some((copy) => copy.nodeId === nodeId && copy.name === name),
    );
    if (locations.length + knownCopies.length === 0) continue;
    if (reasonToKeep) result.kept.push(`Volume ${name} stays, since ${reasonToKeep}.`);
    else
      result.copies.push(
        ...[...unknownCopies, ...knownCopies].map((entry) => ({ nodeId: entry.nodeId, name: entry.name })),
      );
  }
  // A slot's anonymous volume has no label, and a service of the same name would get it.
  for (const record of records) {
    const owner = record.anonymous?.service;
    if (!specs.some(({ name }) => name === owner)) continue;
    const user = otherServices.find(({ name }) => name === owner)?.name ?? serviceByVolume.get(record.name);
    const label = formatRecordName(record);
    if (user) result.kept.push(`Volume ${label} stays, since service ${user} uses it.`);
    else
      result.copies.push(
        ...listKnownCopies(record)
          .map(({ nodeId, name }) => ({ nodeId, name, label }))
          .reverse(),
      );
  }
  return result;
}

/**
 * Returns the name of each volume that the service mounts, with the stack whose file defines the volume. The stack is
 * undefined for an external volume. A name may be a template that depends on the slot, so it is resolved for each
 * replica.
 */
export function listMountedVolumes(spec: ServiceSpec): (readonly [name: string, stack: string | undefined])[] {
  const tasks = buildSlotTasks(spec);
  return spec.task_template.container_spec.mounts
    .filter(({ type, source }) => type === 'volume' && source !== '')
    .flatMap(({ source, volume_options: options }) =>
      tasks.map(
        (task) => [resolveNodeIndependentVolumeName(source, task) ?? source, options?.labels[STACK_LABEL]] as const,
      ),
    );
}
