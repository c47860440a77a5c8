/**
 * Finds volume policy keys where they are misplaced or misspelled. These keys are `x-on-loss` (what happens when a
 * volume's node is lost), `x-backup` (backups), `x-shared` (several tasks use one copy of the volume) and `x-standby`.
 *
 * Other unknown "x-" keys are ignored, but if these were, the user would rely on backups or failover that do not exist.
 * Files may use these names for their own purposes too, so only values that look like a policy count.
 */
import { findNearestWords } from '../../lib/suggestion.js';
import { createWarning } from '../../model/warnings/warning.js';
import type { MapEntry, StackNode } from '../yaml/parse.js';
import { findChild, isYes, type ReadContext, warnAt } from './read.js';
import { isAnchored, isStackPolicy, explainNotStackPolicy } from './stack-backup.js';
import { ON_LOSS } from './volume-policy.js';

const BOOLEAN_KEYS = ['x-shared', 'x-standby'];
const VOLUME_HINT = 'write it in the definition of the volume, under the top-level key "volumes"';
const TOP_LEVEL_HINT = 'write it at the top level of the file, where it covers the whole stack';

export function checkStrayPolicies(root: StackNode, context: ReadContext): void {
  const { problems } = context;
  const volumes = listChildren(findChild(root, 'volumes'));
  const services = listChildren(findChild(root, 'services'));
  const mounts = services.flatMap((service) => listChildren(findChild(service, 'volumes')));
  const serviceNodes = services.flatMap((service) => [service, findChild(service, 'deploy')]);
  const volumeRelatedNodes = [
    ...mounts.flatMap((mount) => [mount, findChild(mount, 'volume')]),
    ...volumes.flatMap((volume) => [findChild(volume, 'x-backup'), findChild(volume, 'driver_opts')]),
  ];
  // A service may have a boolean extension field of the same name for its own purposes, so that is not an error.
  const servicePolicies = serviceNodes.flatMap(findPolicyEntries);
  const misplacedInServices = servicePolicies.filter(({ meant: intendedKey }) => !BOOLEAN_KEYS.includes(intendedKey));
  for (const { keyAt, value } of servicePolicies.filter(({ meant: intendedKey }) => intendedKey === 'x-standby'))
    warnAt(keyAt, context, createWarning('standby_on_service', `${value.path} has no effect here: ${VOLUME_HINT}`));
  for (const { keyAt, value } of [...misplacedInServices, ...volumeRelatedNodes.flatMap(findPolicyEntries)])
    problems.add(
      'UNKNOWN_KEY',
      keyAt,
      `${value.path} is in the wrong place: ${isStackPolicy(value) ? TOP_LEVEL_HINT : VOLUME_HINT}`,
    );
  const volumePolicies = volumes.flatMap(findPolicyEntries);
  for (const { key, keyAt, value, meant: intendedKey } of volumePolicies)
    if (key !== intendedKey) problems.add('UNKNOWN_KEY', keyAt, `${value.path} is misspelled: write "${intendedKey}"`);
  const keysUsedByVolumes = new Set(volumePolicies.map(({ meant: intendedKey }) => intendedKey));
  for (const mapEntry of root.kind === 'map' ? root.entries.values() : []) {
    const reason = explainIgnoredTopLevelKey(mapEntry, keysUsedByVolumes);
    if (reason !== undefined)
      warnAt(
        mapEntry.keyAt,
        context,
        createWarning('top_level_extension', `"${mapEntry.key}" has no effect here: ${reason}`),
      );
  }
}

/**
 * Returns why a top-level key has no effect. `keysUsedByVolumes`: the policy keys that volumes have, for which the top
 * level may define a YAML anchor.
 */
function explainIgnoredTopLevelKey(
  { key, value }: MapEntry,
  keysUsedByVolumes: ReadonlySet<string>,
): string | undefined {
  if (key === 'x-backup')
    return isAnchored(value) && keysUsedByVolumes.has(key) ? undefined : explainNotStackPolicy(value);
  const intendedKey = guessIntendedKey(key, value);
  if (intendedKey === 'x-backup' && isStackPolicy(value)) return 'to back up the stack, write "x-backup"';
  return intendedKey === undefined || keysUsedByVolumes.has(intendedKey) ? undefined : VOLUME_HINT;
}

function listChildren(node: StackNode | undefined): StackNode[] {
  if (node?.kind === 'list') return node.items;
  return node?.kind === 'map' ? [...node.entries.values()].map(({ value }) => value) : [];
}

/** Returns the entries of a mapping that look like a policy. `meant` is the correctly spelled key. */
function findPolicyEntries(node: StackNode | undefined): (MapEntry & { meant: string })[] {
  return [...(node?.kind === 'map' ? node.entries.values() : [])].flatMap((mapEntry) => {
    const intendedKey = guessIntendedKey(mapEntry.key, mapEntry.value);
    return intendedKey === undefined ? [] : [{ ...mapEntry, meant: intendedKey }];
  });
}

function guessIntendedKey(key: string, value: StackNode): string | undefined {
  return /^x-/i.test(key) ? findNearestWords(key, listKeysAccepting(value))[0] : undefined;
}

/**
 * Returns the policy keys that accept a value of this shape. A backup policy is recognized by its keys `to` (the
 * destination) and `method`.
 */
function listKeysAccepting(value: StackNode): string[] {
  if (findChild(value, 'to') ?? findChild(value, 'method')) return ['x-backup'];
  if (findChild(value, 'action') && (findChild(value, 'after') ?? findChild(value, 'max_age'))) return ['x-on-loss'];
  if (value.kind !== 'scalar') return [];
  if (isYes(String(value.value))) return BOOLEAN_KEYS;
  return ON_LOSS.some((word) => word === value.value) ? ['x-on-loss'] : [];
}
