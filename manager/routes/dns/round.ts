/** One round of synchronizing a DNS zone: reads the zone from its provider, plans each name, and sends the changes. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { limits } from '../../../lib/limits.js';
import { inSlices, mapInSteps } from '../../../lib/slices.js';
import type { DnsName } from '../../../proto/gen/swarm/v1/DnsName.js';
import { apply } from './apply.js';
import { Contents } from './contents.js';
import { namesOf, planName, type NamePlan, type Situation } from './plan.js';
import type { DnsProvider } from './provider.js';

export interface Round {
  names: DnsName[];
  /**
   * The addresses that the swarm's records may still have although they were withdrawn, because a change was not made.
   */
  listed: Set<string>;
  /** What is left to do: names that were not tried, or only those that were refused. */
  rest: 'untried' | 'refused' | undefined;
  /** Until when resolvers may have cached what was removed. */
  cachedUntil: Millis;
}

/** Throws DnsFailure. */
export async function runRound(
  provider: DnsProvider,
  given: Pick<Situation, 'zone' | 'owner' | 'desiredStates'>,
  { clock, signal }: { clock: Clock; signal: AbortSignal },
): Promise<Round> {
  const { spec, status } = given.zone;
  const contents = new Contents(spec.name, given.owner, await provider.list(signal));
  const situation = { ...given, contents, now: clock.now() };
  const all = namesOf(situation);
  const steps = mapInSteps(all.slice(0, limits.dns_names_max), (name) => planName(situation, name));
  const plans = await inSlices(steps, clock, signal);
  const refused = new Set(status.names.filter(({ state }) => state === 'failed').map(({ name }) => name));
  const inTurn = plans.toSorted((a, b) => Number(refused.has(a.name)) - Number(refused.has(b.name)));
  const undone = await apply(inTurn, (change) => provider.change(change, signal));

  const outcomeOf = ({ name, outcome }: NamePlan): DnsName | undefined => {
    if (!undone.has(name)) return outcome;
    const before = status.names.find((one) => one.name === name);
    const detail = undone.get(name) ?? (before?.state === 'failed' ? before.detail : undefined);
    const unused_since = before?.unused_since ?? '';
    return { name, state: detail ? 'failed' : 'waiting', detail: detail ?? 'other names come first', unused_since };
  };
  const excess = all.slice(limits.dns_names_max, limits.dns_names_max + 1).map((name): DnsName => {
    const more = all.length - limits.dns_names_max - 1;
    const detail = `a zone keeps at most ${limits.dns_names_max} names${more > 0 ? `; ${more} more are left out` : ''}`;
    return { name, state: 'failed', detail, unused_since: '' };
  });
  const names = [...plans.flatMap((plan) => outcomeOf(plan) ?? []), ...excess]
    .map((one) => ({ ...one, detail: cut(one.detail, limits.dns_detail_bytes_max) }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const left = plans.filter(({ name }) => undone.has(name)).flatMap(({ name }) => contents.of(name).own);
  const cachedUntil = clock.now() + spec.ttl * 1000 + limits.dns_spread_ms;
  const isUntried = [...undone].some(([name, why]) => why === undefined && !refused.has(name));
  const rest = isUntried ? 'untried' : undone.size > 0 ? 'refused' : undefined;
  return { names, listed: new Set(left.map(({ value }) => value)), rest, cachedUntil };
}
