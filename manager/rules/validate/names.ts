import { swarmError } from '../../../lib/errors.js';

interface Named {
  spec: { name: string };
}

/**
 * Throws NAME_CONFLICT if one of `others` has the same name, ignoring case, as in Docker. DNS ignores case too, so two
 * such objects would get each other's connections. The cluster store's own uniqueness check cannot do this. It must
 * stay case-sensitive, since a stored raft log may have names that differ only in case, and must still replay.
 */
export function checkNameFree(kind: 'service' | 'network', others: Iterable<Named>, name: string): void {
  const lowerCaseName = name.toLowerCase();
  for (const { spec } of others)
    if (spec.name.toLowerCase() === lowerCaseName) throw swarmError('NAME_CONFLICT', { kind, name: spec.name });
}
