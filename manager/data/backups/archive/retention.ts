/** Decides which parts (stored pieces) of a database's WAL archive are no longer needed. Pure. */
import { groupBy } from '../../../../lib/group-by.js';
import { listPartsSinceBase } from '../../../../model/volume/archive.js';
import type { ArchivePart } from '../../../../model/volume/calls/archive.js';
import type { BaseBackup } from '../../../../model/volume/calls/backup.js';

/**
 * The WAL of a chain (one unbroken history) is kept from its oldest base backup on. `chain` is the current chain, which
 * is kept even without a base backup, since its first one may still be running.
 */
export function listObsoleteParts(
  parts: readonly ArchivePart[],
  bases: readonly BaseBackup[],
  chain: string,
): ArchivePart[] {
  const chainStarts = [...groupBy(bases, (base) => base.chain)].map(([chain, chainBases]) => ({
    chain,
    first: chainBases.map(({ first }) => first).sort()[0] ?? '',
  }));
  if (!bases.some((base) => base.chain === chain)) chainStarts.push({ chain, first: '' });
  const needed = new Set(chainStarts.flatMap((start) => listPartsSinceBase(start, parts)));
  return parts.filter((part) => !needed.has(part));
}
