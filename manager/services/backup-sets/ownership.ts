/**
 * When a user deletes the backup sets of a removed stack, this decides for each backed-up volume whether its backups
 * belong to that stack, and are deleted too. If that is unclear, they are kept. Pure.
 */
import { isRemoval } from '../../../model/revision/stack-history.js';
import { listMountedVolumes } from '../../../model/stack/own-volumes.js';
import { hasStack } from '../../rules/objects/tombstones.js';
import type { StoreView } from '../../store/types.js';

export interface OwnershipEvidence {
  stack: string;
  /** The volumes that the user has named as the stack's (`--volume`). */
  named: readonly string[];
  /** The stacks that still have backup sets in the same backup storage. */
  withSets: readonly string[];
}

/**
 * `own` backups are deleted, and `foreign` ones (those of other stacks) are ignored. If the owner is unclear, the
 * backups stay, and `staysSince` says why (a text, not a time).
 */
export type BackupOwnership = 'own' | 'foreign' | { staysSince: string };

/** A volume's id is its name, optionally followed by "@" and a service or a node. */
export const parseVolumeName = (id: string): string => id.replace(/@.*/, '');

/**
 * `taggedStacks` are the stacks whose backup sets have included the volume, according to the tags of its restic
 * snapshots.
 */
export function decideOwnership(
  view: StoreView,
  evidence: OwnershipEvidence,
  id: string,
  taggedStacks: readonly string[],
): BackupOwnership {
  const { stack, named, withSets } = evidence;
  const name = parseVolumeName(id);
  const revisions = [...view.stackRevisions.values()];
  // The stacks whose files have defined the volume, as opposed to mounting it as an external volume.
  const definingStacks = revisions
    .flatMap(({ services }) => services.flatMap(listMountedVolumes))
    .flatMap(([volume, definingStack]) => (volume === name && definingStack !== undefined ? definingStack : []));
  const claimants = [...taggedStacks, ...definingStacks];
  const isClaimed = claimants.includes(stack) || named.includes(name);
  if (!isClaimed && (claimants.length > 0 || !name.startsWith(`${stack}_`))) return 'foreign';

  const others = claimants.filter((other) => other !== stack);
  const sharingStack = others.find((other) => taggedStacks.includes(other) && withSets.includes(other));
  if (sharingStack !== undefined) return { staysSince: `the sets of the stack ${sharingStack} include it` };
  /** Whether the other stack's removal can still be undone. */
  const isRecoverable = (other: string): boolean => revisions.some((one) => one.stack === other && isRemoval(one));
  const otherUser = others.find((other) => hasStack(view, other) || isRecoverable(other));
  if (otherUser !== undefined && !named.includes(name))
    return { staysSince: `the stack ${otherUser} has used it too${formatVolumeHint(name)}` };
  if (isClaimed) return 'own';

  // "shop_test_db" may belong to the stack "shop" or to "shop_test". Only a name with one underscore is unambiguous.
  const services = view.volumes.get(id)?.services ?? [];
  const isOwnName = (candidate: string): boolean =>
    candidate.startsWith(`${stack}_`) && candidate.split('_').length === 2;
  if (services.every((one) => one.startsWith(`${stack}_`)) && [name, ...services].some(isOwnName)) return 'own';
  return { staysSince: `nothing shows that it was this stack's${formatVolumeHint(name)}` };
}

const formatVolumeHint = (name: string): string => `. To delete them too, add --volume ${name}`;
