/**
 * Finds `x-on-loss`, `x-backup` and `x-shared` where they are misplaced or misspelled. Any other key that starts with
 * "x-" is ignored, but here the user would rely on backups that are never made. Files may use these names for their own
 * purposes too, so only values that look like ours count.
 */
import { nearest } from '../../lib/suggestion.js';
import type { MapEntry, StackNode } from '../yaml/parse.js';
import { entry, isYes, type ReadContext, warnAt } from './read.js';
import { ON_LOSS } from './volume-policy.js';

const WHERE = 'write it in the definition of the volume, under the top-level key "volumes"';

export function checkStrayPolicies(root: StackNode, context: ReadContext): void {
  const { problems } = context;
  const volumes = childrenOf(entry(root, 'volumes'));
  const services = childrenOf(entry(root, 'services'));
  const mounts = services.flatMap((service) => childrenOf(entry(service, 'volumes')));
  const inServices = services.flatMap((service) => [service, entry(service, 'deploy')]);
  const atVolumes = [
    ...mounts.flatMap((mount) => [mount, entry(mount, 'volume')]),
    ...volumes.flatMap((volume) => [entry(volume, 'x-backup'), entry(volume, 'driver_opts')]),
  ];
  // A service may have its own `x-shared: true`, which says nothing about a volume.
  const ofServices = inServices.flatMap(policiesIn).filter(({ meant }) => meant !== 'x-shared');
  for (const { keyAt, value } of [...ofServices, ...atVolumes.flatMap(policiesIn)])
    problems.add('UNKNOWN_KEY', keyAt, `${value.path} is in the wrong place: ${WHERE}`);
  const placed = volumes.flatMap(policiesIn);
  for (const { key, keyAt, value, meant } of placed)
    if (key !== meant) problems.add('UNKNOWN_KEY', keyAt, `${value.path} is misspelled: write "${meant}"`);
  // At the top level, it may be an anchor for the volumes.
  for (const { key, keyAt, meant } of policiesIn(root)) {
    if (placed.some((other) => other.meant === meant)) continue;
    warnAt(keyAt, context, `"${key}" has no effect here: ${WHERE}`);
  }
}

function childrenOf(node: StackNode | undefined): StackNode[] {
  if (node?.kind === 'list') return node.items;
  return node?.kind === 'map' ? [...node.entries.values()].map(({ value }) => value) : [];
}

function policiesIn(node: StackNode | undefined): (MapEntry & { meant: string })[] {
  return [...(node?.kind === 'map' ? node.entries.values() : [])].flatMap((one) => {
    const meant = /^x-/i.test(one.key) ? keyFor(one.value) : undefined;
    return meant !== undefined && nearest(one.key, [meant]).length > 0 ? [{ ...one, meant }] : [];
  });
}

/** Returns the key that takes such a value. */
function keyFor(value: StackNode): string | undefined {
  if (entry(value, 'to') ?? entry(value, 'method')) return 'x-backup';
  if (value.kind !== 'scalar') return undefined;
  if (isYes(String(value.value))) return 'x-shared';
  return ON_LOSS.some((word) => word === value.value) ? 'x-on-loss' : undefined;
}
