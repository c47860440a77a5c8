/**
 * Sends the changes of many names to a DNS provider in batches. A refused batch is split in halves, so that one refused
 * name blocks no other.
 */
import { limits } from '../../../lib/limits.js';
import type { NamePlan } from './plan.js';
import { DnsFailure, type RecordChange } from './provider.js';

const countRecords = ({ remove, add }: RecordChange): number => remove.length + add.length;

/** For each name whose change was not made: why it was refused, or undefined if it was not tried. */
export type UnappliedNames = Map<string, string | undefined>;

/** Throws any DnsFailure except a refusal. */
export async function applyNamePlans(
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
