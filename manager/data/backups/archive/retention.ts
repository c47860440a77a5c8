/** Decides which parts (stored pieces) of a database's WAL archive are no longer needed. Pure. */
import { groupBy } from '../../../../lib/group-by.js';
import { partsSince } from '../../../../model/volume/archive.js';
import type { ArchivePart } from '../../../../model/volume/calls/archive.js';
import type { Base } from '../../../../model/volume/calls/backup.js';

/**
 * The WAL of a chain (one unbroken history) is kept from its oldest base backup on. `chain` is the current chain, which
 * is kept even without a base backup, since its first one may still be running.
 */
export function needlessParts(parts: readonly ArchivePart[], bases: readonly Base[], chain: string): ArchivePart[] {
  const beginnings = [...groupBy(bases, (base) => base.chain)].map(([chain, own]) => ({
    chain,
    first: own.map(({ first }) => first).sort()[0] ?? '',
  }));
  if (!bases.some((base) => base.chain === chain)) beginnings.push({ chain, first: '' });
  const needed = new Set(beginnings.flatMap((beginning) => partsSince(beginning, parts)));
  return parts.filter((part) => !needed.has(part));
}
