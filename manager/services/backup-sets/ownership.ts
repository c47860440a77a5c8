/** Decides whether the backups of a volume go with those of a removed stack. In doubt, they stay. Pure. */
import { isRemoval } from '../../../model/revision/stack-history.js';
import { mountedVolumes } from '../../../model/stack/own-volumes.js';
import { hasStack } from '../../rules/objects/removed.js';
import type { StoreView } from '../../store/types.js';

export interface OwnershipEvidence {
  stack: string;
  /** Names of the volumes that the user counts as the stack's. */
  named: readonly string[];
  /** The stacks that still have sets in the target. */
  withSets: readonly string[];
}

export type BackupOwnership = 'own' | 'foreign' | { staysSince: string };

/** An id is the volume's name, perhaps with "@" and a service or a node. */
export const parseVolumeName = (id: string): string => id.replace(/@.*/, '');

/** `tagged`: the stacks whose sets have included the volume. */
export function decideOwnership(
  view: StoreView,
  evidence: OwnershipEvidence,
  id: string,
  tagged: readonly string[],
): BackupOwnership {
  const { stack, named, withSets } = evidence;
  const name = parseVolumeName(id);
  const revisions = [...view.stackRevisions.values()];
  // The stacks whose files have defined the volume, and not only mounted it as an external one.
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

  // "shop_test_db" may be of the stack "shop" or of "shop_test". A name with one underscore has only one reading.
  const services = view.volumes.get(id)?.services ?? [];
  const isOwnName = (one: string): boolean => one.startsWith(`${stack}_`) && one.split('_').length === 2;
  if (services.every((one) => one.startsWith(`${stack}_`)) && [name, ...services].some(isOwnName)) return 'own';
  return { staysSince: `nothing shows that it was this stack's${advise(name)}` };
}

const advise = (name: string): string => `. To delete them too, add --volume ${name}`;
