/**
 * One round of synchronizing a DNS zone with the host names of the swarm's routes: reads the zone from its provider,
 * plans the record changes for each DNS name, and sends them. `owner` is the cluster id, which identifies the records
 * in the zone that the swarm owns.
 */
import type { Clock, Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { mapInSteps, runInSlices } from '../../../lib/slices.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import type { DnsName } from '../../../proto/gen/swarm/v1/DnsName.js';
import { ZoneContents } from './contents.js';
import type { NamePlan, ZonePlanInput } from './plan.js';
import { listNamesToPlan, planName } from './plan.js';
import type { DnsProvider, RecordChange } from './provider.js';
import { DnsFailure } from './provider.js';

export interface DnsRoundResult {
  /** The status of each DNS name, for users. `unused_since` says since when no route has needed the name. */
  names: DnsName[];
  /**
   * The addresses in the swarm's records whose planned change was not made. These addresses may still be in DNS, even
   * if they should have been withdrawn.
   */
  listed: Set<string>;
  /**
   * What is left to do. `untried`: some names were not tried. `refused`: only names that the provider has refused are
   * left. Undefined: nothing.
   */
  remaining: 'untried' | 'refused' | undefined;
  /** Until when resolvers may have cached what was removed. */
  cachedUntil: Millis;
}

/** Throws DnsFailure. */
export async function runDnsSyncRound(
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
  /**
   * Names that failed in the last round come last, so that they do not use up the limit on refusals before the others
   * are tried.
   */
  const ordered = plans.toSorted((a, b) => Number(failedBefore.has(a.name)) - Number(failedBefore.has(b.name)));
  const unapplied = await applyNamePlans(ordered, (change) => provider.change(change, signal));

  const getNameStatus = ({ name, outcome }: NamePlan): DnsName | undefined => {
    if (!unapplied.has(name)) return outcome;
    const previous = status.names.find((entry) => entry.name === name);
    const detail = unapplied.get(name) ?? (previous?.state === 'failed' ? previous.detail : undefined);
    const unused_since = previous?.unused_since ?? '';
    return { name, state: detail ? 'failed' : 'waiting', detail: detail ?? 'other names come first', unused_since };
  };
  const overLimitStatus = allNames.slice(limits.dns_names_max, limits.dns_names_max + 1).map((name): DnsName => {
    const more = allNames.length - limits.dns_names_max - 1;
    const detail = `a zone keeps at most ${limits.dns_names_max} names${more > 0 ? `; ${more} more are left out` : ''}`;
    return { name, state: 'failed', detail, unused_since: '' };
  });
  const names = [...plans.flatMap((plan) => getNameStatus(plan) ?? []), ...overLimitStatus]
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

/** For each name whose change was not made: why it was refused, or undefined if it was not tried. */
type UnappliedNames = Map<string, string | undefined>;

/**
 * Sends the changes of many names to a DNS provider in batches. A refused batch is split in halves, so that one refused
 * name blocks no other. Throws any DnsFailure except a refusal.
 */
async function applyNamePlans(
  plans: readonly NamePlan[],
  send: (change: RecordChange) => Promise<void>,
): Promise<UnappliedNames> {
  const batches = splitIntoBatches(plans.filter((plan) => countRecords(plan) > 0));
  const unapplied: UnappliedNames = new Map();
  for (let refusals = 0; refusals < limits.dns_refusals_max;) {
    const batch = batches.shift();
    if (!batch) break;
    try {
      await send({ remove: batch.flatMap(({ remove }) => remove), add: batch.flatMap(({ add }) => add) });
    } catch (error) {
      if (!(error instanceof DnsFailure) || error.kind !== 'refused') throw error;
      refusals++;
      const [first] = batch;
      if (first && batch.length === 1) unapplied.set(first.name, error.message);
      else batches.unshift(batch.slice(0, batch.length >> 1), batch.slice(batch.length >> 1));
    }
  }
  for (const { name } of batches.flat()) unapplied.set(name, undefined);
  return unapplied;
}

function splitIntoBatches(plans: readonly NamePlan[]): NamePlan[][] {
  const batches: NamePlan[][] = [];
  let room = 0;
  for (const plan of plans) {
    if (countRecords(plan) > room) {
      batches.push([]);
      room = limits.dns_batch_records_max;
    }
    batches.at(-1)?.push(plan);
    room -= countRecords(plan);
  }
  return batches;
}

const countRecords = ({ remove, add }: RecordChange): number => remove.length + add.length;
