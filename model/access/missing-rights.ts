/** The refusal of a change by the role `deploy`. It lists all that is missing, so that one command can grant it. */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { formatShareCommand, minimizeShares } from './shares.js';

export interface MissingRight {
  /** Such as "it", or the name of a service. */
  subject: string;
  /** Such as "mounts /srv/media of its node". */
  text: string;
  /** The share that would allow it. */
  share?: string;
  /** What else can be done. Default, if there is no share: an administrator deploys it. */
  remedy?: string;
  /** Replaces the refusal if nothing else is missing. */
  error?: SwarmError;
}

/** The command names all shares anyway, and must fit into the stored message of a commit. */
const SHAREABLE_DESCRIBED_MAX = 8;

export const adviseOnShares = (stack: string, shares: readonly string[]): string =>
  `An administrator can allow that with "${formatShareCommand(stack, minimizeShares(shares))}"`;

/** Throws UNCONFINED unless the list is empty. */
export function checkNoRightMissing(what: string, stack: string, rights: readonly MissingRight[]): void {
  const missing = [...Map.groupBy(rights, ({ share, text }) => share ?? text).values()].flatMap(
    ([first]) => first ?? [],
  );
  if (missing.length === 0) return;
  if (missing.length === 1 && missing[0]?.error) throw missing[0].error;
  const shares = missing.flatMap(({ share }) => share ?? []);
  const forbidden = missing.filter(({ share }) => share === undefined);
  const shareable = missing.filter(({ share }) => share !== undefined);
  const omitted = shareable.splice(SHAREABLE_DESCRIBED_MAX).length;
  const more = omitted > 0 ? `; and ${omitted} more` : '';
  const adminRemedy = 'An administrator can do that, best in a stack of its own';
  const listRemedies = (list: readonly MissingRight[], fallback?: string): string[] => [
    ...new Set(list.flatMap(({ remedy = fallback }) => remedy ?? [])),
  ];
  const shareAdvice = shares.length === 0 ? [] : [adviseOnShares(stack, shares), ...listRemedies(shareable)];
  const isMixed = shares.length > 0 && forbidden.length > 0;
  const remedies = [
    ...shareAdvice,
    ...(isMixed ? [`No share allows the rest: ${describeRights(forbidden)}`] : []),
    ...listRemedies(forbidden, adminRemedy),
  ];
  const why = shares.length > 0 ? describeRights(shareable) + more : describeRights(forbidden);
  throw swarmError('UNCONFINED', { what, why, remedy: remedies.join('. ') });
}

const describeRights = (rights: readonly MissingRight[]): string =>
  [...Map.groupBy(rights, ({ subject }) => subject)]
    .map(([subject, own]) => `${subject} ${own.map(({ text }) => text).join(', ')}`)
    .join('; ');
