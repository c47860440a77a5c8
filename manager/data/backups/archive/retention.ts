/** Which parts of a volume's log are no longer needed. Pure. */
import { groupBy } from '../../../../lib/group-by.js';
import { partsSince } from '../../../../model/volume/archive.js';
import type { ArchivePart } from '../../../../model/volume/calls/archive.js';
import type { Base } from '../../../../model/volume/calls/backup.js';

/** The log of a chain stays from its oldest base backup on. `chain`: the present one, whose first may be on its way. */
export function needlessParts(parts: readonly ArchivePart[], bases: readonly Base[], chain: string): ArchivePart[] {
  const beginnings = [...groupBy(bases, (base) => base.chain)].map(([chain, own]) => ({
    chain,
    first: own.map(({ first }) => first).sort()[0] ?? '',
  }));
  if (!bases.some((base) => base.chain === chain)) beginnings.push({ chain, first: '' });
  const needed = new Set(beginnings.flatMap((beginning) => partsSince(beginning, parts)));
  return parts.filter((part) => !needed.has(part));
}
