import { swarmError } from '../../../lib/errors.js';

interface Named {
  spec: { name: string };
}

/**
 * Throws NAME_CONFLICT if one of `others` has the same name, ignoring case, as in Docker. DNS ignores case too, so each
 * object would get the other's connections. The store's own check is case-sensitive: managers of earlier versions apply
 * the same log, and must reach the same result.
 */
export function checkNameFree(kind: 'service' | 'network', others: Iterable<Named>, name: string): void {
  const lowerCaseName = name.toLowerCase();
  for (const { spec } of others)
    if (spec.name.toLowerCase() === lowerCaseName) throw swarmError('NAME_CONFLICT', { kind, name: spec.name });
}
