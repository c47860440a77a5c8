/**
 * Decides whether the backups of a volume belong to a removed stack, and are deleted with its backup sets. In doubt,
 * they are kept. Pure.
 */
import { isRemoval } from '../../../model/revision/stack-history.js';
import { mountedVolumes } from '../../../model/stack/own-volumes.js';
import { hasStack } from '../../rules/objects/removed.js';
import type { StoreView } from '../../store/types.js';

export interface OwnershipEvidence {
  stack: string;
  /** The volumes that the user has named as the stack's (`--volume`). */
  named: readonly string[];
  /** The stacks that still have sets in the target. */
  withSets: readonly string[];
}

/**
 * `own` backups are deleted, and `foreign` ones are ignored. `staysSince` gives the reason for keeping doubtful ones.
 */
export type BackupOwnership = 'own' | 'foreign' | { staysSince: string };

/** A volume's id is its name, optionally followed by "@" and a service or a node. */
export const parseVolumeName = (id: string): string => id.replace(/@.*/, '');

/** `taggedStacks` are the stacks whose sets have included the volume, according to the tags of its snapshots. */
export function decideOwnership(
  view: StoreView,
  evidence: OwnershipEvidence,
  id: string,
  tagged: readonly string[],
): BackupOwnership {
  const { stack, named, withSets } = evidence;
  const name = parseVolumeName(id);
  const revisions = [...view.stackRevisions.values()];
  // The stacks whose files have defined the volume, as opposed to mounting it as an external volume.
  const definers = revisions
    .flatMap(({ services }) => services.flatMap(mountedVolumes))
    .flatMap(([volume, definer]) => (volume === name && definer !== undefined ? definer : []));
  const claimants = [...tagged, ...definers];
  const isClaimed = claimants.includes(stack) || named.includes(name);
  if (!isClaimed && (claimants.length > 0 || !name.startsWith(`${stack}_`))) return 'foreign';

  const others = claimants.filter((other) => other !== stack);
  const sharer = others.find((other) => tagged.includes(other) && withSets.includes(other));
  if (sharer !== undefined) return { staysSince: `the sets of the stack ${sharer} include it` };
  const mayReturn = (other: string): boolean => revisions.some((one) => one.stack === other && isRemoval(one));
  const user = others.find((other) => hasStack(view, other) || mayReturn(other));
  if (user !== undefined && !named.includes(name))
    return { staysSince: `the stack ${user} has used it too${advise(name)}` };
  if (isClaimed) return 'own';

  // "shop_test_db" may belong to the stack "shop" or to "shop_test". Only a name with one underscore is unambiguous.
  const services = view.volumes.get(id)?.services ?? [];
  const isOwnName = (one: string): boolean => one.startsWith(`${stack}_`) && one.split('_').length === 2;
  if (services.every((one) => one.startsWith(`${stack}_`)) && [name, ...services].some(isOwnName)) return 'own';
  return { staysSince: `nothing shows that it was this stack's${advise(name)}` };
}

const advise = (name: string): string => `. To delete them too, add --volume ${name}`;
