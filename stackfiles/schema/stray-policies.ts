/**
 * Finds the volume policy keys `x-on-loss`, `x-backup`, `x-shared` and `x-standby` where they are misplaced or
 * misspelled. Other unknown "x-" keys are ignored, but here the user would rely on protection that does not exist.
 * Files may use these names for their own purposes too, so only values that look like a policy count.
 */
import { nearest } from '../../lib/suggestion.js';
import type { MapEntry, StackNode } from '../yaml/parse.js';
import { entry, isYes, type ReadContext, warnAt } from './read.js';
import { isAnchored, isStackPolicy, whyNoStackPolicy } from './stack-backup.js';
import { ON_LOSS } from './volume-policy.js';

const FLAGS = ['x-shared', 'x-standby'];
const WHERE = 'write it in the definition of the volume, under the top-level key "volumes"';
const AT_TOP = 'write it at the top level of the file, where it covers the whole stack';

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
  // A service may have a boolean extension field of the same name for its own purposes, so that is not an error.
  const strays = inServices.flatMap(policiesIn);
  const ofServices = strays.filter(({ meant }) => !FLAGS.includes(meant));
  for (const { keyAt, value } of strays.filter(({ meant }) => meant === 'x-standby'))
    warnAt(keyAt, context, `${value.path} has no effect here: ${WHERE}`);
  for (const { keyAt, value } of [...ofServices, ...atVolumes.flatMap(policiesIn)])
    problems.add('UNKNOWN_KEY', keyAt, `${value.path} is in the wrong place: ${isStackPolicy(value) ? AT_TOP : WHERE}`);
  const placed = volumes.flatMap(policiesIn);
  for (const { key, keyAt, value, meant } of placed)
    if (key !== meant) problems.add('UNKNOWN_KEY', keyAt, `${value.path} is misspelled: write "${meant}"`);
  const used = new Set(placed.map(({ meant }) => meant));
  for (const one of root.kind === 'map' ? root.entries.values() : []) {
    const why = whyIdleAtTop(one, used);
    if (why !== undefined) warnAt(one.keyAt, context, `"${one.key}" has no effect here: ${why}`);
  }
}

/**
 * Returns why a top-level key has no effect. `used`: the policy keys that volumes have, for which the top level may
 * hold a YAML template.
 */
function whyIdleAtTop({ key, value }: MapEntry, used: ReadonlySet<string>): string | undefined {
  if (key === 'x-backup') return isAnchored(value) && used.has(key) ? undefined : whyNoStackPolicy(value);
  const meant = meantKey(key, value);
  if (meant === 'x-backup' && isStackPolicy(value)) return 'to back up the stack, write "x-backup"';
  return meant === undefined || used.has(meant) ? undefined : WHERE;
}

function childrenOf(node: StackNode | undefined): StackNode[] {
  if (node?.kind === 'list') return node.items;
  return node?.kind === 'map' ? [...node.entries.values()].map(({ value }) => value) : [];
}

function policiesIn(node: StackNode | undefined): (MapEntry & { meant: string })[] {
  return [...(node?.kind === 'map' ? node.entries.values() : [])].flatMap((one) => {
    const meant = meantKey(one.key, one.value);
    return meant === undefined ? [] : [{ ...one, meant }];
  });
}

function meantKey(key: string, value: StackNode): string | undefined {
  return /^x-/i.test(key) ? nearest(key, keysFor(value))[0] : undefined;
}

/** Returns the policy keys that accept a value of this shape. */
function keysFor(value: StackNode): string[] {
  if (entry(value, 'to') ?? entry(value, 'method')) return ['x-backup'];
  if (value.kind !== 'scalar') return [];
  if (isYes(String(value.value))) return FLAGS;
  return ON_LOSS.some((word) => word === value.value) ? ['x-on-loss'] : [];
}
