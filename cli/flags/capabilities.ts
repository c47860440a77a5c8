/**
 * --cap-add and --cap-drop, with Docker's rules (docker/cli, opts/capabilities.go and the reference of `service
 * update`).
 */
import { swarmError } from '../../lib/errors.js';
import { normalizeCapability, suggestCapability, isCapability } from '../../model/service/capabilities.js';
import { getContainerSpec, type ServiceDraft } from './draft.js';

const ALL = 'ALL';
/** On update: clears the list of added (or dropped) capabilities. */
const RESET = 'RESET';

/**
 * Adding a capability that was dropped only removes it from the dropped list. Otherwise it joins the added list.
 * Dropping works the same way, and adding wins if one command does both. The lists are sorted, so that equal settings
 * give equal specifications.
 * Throws INVALID_FIELD for an unknown name, except for a name that the service already has, which must stay removable.
 */
export function applyCapabilityFlags(draft: ServiceDraft): void {
  if (!draft.capabilities) return;
  const spec = getContainerSpec(draft);
  let added = new Set(spec.capability_add.map(normalizeCapability));
  let dropped = new Set(spec.capability_drop.map(normalizeCapability));
  const known = new Set([...added, ...dropped]);
  for (const [flag, names] of Object.entries(draft.capabilities)) {
    const unknownName = names.find((name) => !isCapability(name) && !known.has(normalizeCapability(name)));
    if (unknownName === undefined) continue;
    const details = { field: `--cap-${flag}`, value: unknownName, expected: 'Linux has no such capability' };
    throw swarmError('INVALID_FIELD', details, { suggestion: suggestCapability(unknownName) });
  }
  const add = new Set(draft.capabilities.add.map(normalizeCapability));
  const drop = new Set(draft.capabilities.drop.map(normalizeCapability));
  if (add.delete(RESET)) added = new Set();
  if (drop.delete(RESET)) dropped = new Set();
  for (const name of drop) if (!add.has(name) && !added.delete(name)) dropped.add(name);
  for (const name of add) if (!dropped.delete(name)) added.add(name);
  spec.capability_add = toSortedList(added);
  spec.capability_drop = toSortedList(dropped);
}

const toSortedList = (names: ReadonlySet<string>): string[] => (names.has(ALL) ? [ALL] : [...names].sort());
