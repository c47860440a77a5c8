/** One round of synchronizing a DNS zone: reads the zone from its provider, plans each name, and sends the changes. */
import type { Clock, Millis } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { limits } from '../../../lib/limits.js';
import { runInSlices, mapInSteps } from '../../../lib/slices.js';
import type { DnsName } from '../../../proto/gen/swarm/v1/DnsName.js';
import { applyNamePlans } from './apply.js';
import { ZoneContents } from './contents.js';
import { listNamesToPlan, planName, type NamePlan, type ZonePlanInput } from './plan.js';
import type { DnsProvider } from './provider.js';

export interface DnsRoundResult {
  names: DnsName[];
  /**
   * The addresses that the swarm's records may still have although they were withdrawn, because a change was not made.
   */
  listed: Set<string>;
  /** What is left to do: names that were not tried, or only those that were refused. */
  remaining: 'untried' | 'refused' | undefined;
  /** Until when resolvers may have cached what was removed. */
  cachedUntil: Millis;
}

/** Throws DnsFailure. */
export async function runRound(
  provider: DnsProvider,
  input: Pick<ZonePlanInput, 'zone' | 'owner' | 'desiredStates'>,
  { clock, signal }: { clock: Clock; signal: AbortSignal },
): Promise<DnsRoundResult> {
  const { spec, status } = input.zone;
  const contents = new ZoneContents(spec.name, input.owner, await provider.list(signal));
  const planInput = { ...input, contents, now: clock.now() };
  const allNames = listNamesToPlan(planInput);
  const steps = mapInSteps(allNames.slice(0, limits.dns_names_max), (name) => planName(planInput, name));
  const plans = await runInSlices(steps, clock, signal);
  const failedBefore = new Set(status.names.filter(({ state }) => state === 'failed').map(({ name }) => name));
  const ordered = plans.toSorted((a, b) => Number(failedBefore.has(a.name)) - Number(failedBefore.has(b.name)));
  const unapplied = await applyNamePlans(ordered, (change) => provider.change(change, signal));

  const getNameStatus = ({ name, outcome }: NamePlan): DnsName | undefined => {
    if (!unapplied.has(name)) return outcome;
    const previous = status.names.find((entry) => entry.name === name);
    const detail = unapplied.get(name) ?? (previous?.state === 'failed' ? previous.detail : undefined);
    const unused_since = previous?.unused_since ?? '';
    return { name, state: detail ? 'failed' : 'waiting', detail: detail ?? 'other names come first', unused_since };
  };
  const excess = allNames.slice(limits.dns_names_max, limits.dns_names_max + 1).map((name): DnsName => {
    const more = allNames.length - limits.dns_names_max - 1;
    const detail = `a zone keeps at most ${limits.dns_names_max} names${more > 0 ? `; ${more} more are left out` : ''}`;
    return { name, state: 'failed', detail, unused_since: '' };
  });
  const names = [...plans.flatMap((plan) => getNameStatus(plan) ?? []), ...excess]
    .map((entry) => ({ ...entry, detail: truncateToBytes(entry.detail, limits.dns_detail_bytes_max) }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const unchangedRecords = plans
    .filter(({ name }) => unapplied.has(name))
    .flatMap(({ name }) => contents.getNameRecords(name).own);
  const cachedUntil = clock.now() + spec.ttl * 1000 + limits.dns_spread_ms;
  const isUntried = [...unapplied].some(([name, why]) => why === undefined && !failedBefore.has(name));
  const remaining = isUntried ? 'untried' : unapplied.size > 0 ? 'refused' : undefined;
  return { names, listed: new Set(unchangedRecords.map(({ value }) => value)), remaining, cachedUntil };
}
