import { formatBytes, twoDecimals } from '../../../../lib/format.js';
import type { Task } from '../../../../proto/types.js';
import { asksOf, kindsOf, namesOf } from '../generic-resources.js';
import { nodes, type Demand } from './filter.js';

const formatCpus = (nanos: number): string => twoDecimals(nanos / 1e9);

/** Requires a node that has enough free CPUs, memory and generic resources for the task's reservations. */
export const resources = (task: Task): Demand | undefined => {
  const reservations = task.spec.resources?.reservations;
  if (!reservations) return undefined;
  const { nano_cpus, memory_bytes } = reservations;
  const generic = asksOf(reservations);
  const names = namesOf(reservations);
  if (nano_cpus === 0 && memory_bytes === 0 && generic.size === 0) return undefined;
  return {
    key: [nano_cpus, memory_bytes, ...[...generic].flat(), ...names.map(({ kind, value }) => `${kind}=${value}`)].join(
      ' ',
    ),
    isOfNode: false,
    fits: (info) => {
      if (nano_cpus > info.freeCpus || memory_bytes > info.freeMemory) return false;
      for (const [kind, count] of generic) if (count > info.generic.free(kind)) return false;
      return names.every((one) => info.generic.isFree(one));
    },
    refusals: (info) => {
      const reasons: string[] = [];
      const total = info.node.description?.resources;
      if (nano_cpus > info.freeCpus) {
        const figures = `${formatCpus(info.freeCpus)} of ${formatCpus(total?.nano_cpus ?? 0)} free`;
        reasons.push(`cpus: ${formatCpus(nano_cpus)} asked, ${figures}`);
      }
      if (memory_bytes > info.freeMemory) {
        const figures = `${formatBytes(info.freeMemory)} of ${formatBytes(total?.memory_bytes ?? 0)} free`;
        reasons.push(`memory: ${formatBytes(memory_bytes)} asked, ${figures}`);
      }
      const offered = kindsOf(total?.generic_resources ?? []);
      for (const [kind, count] of generic) {
        const free = info.generic.free(kind);
        if (count > free) reasons.push(`${kind}: ${count} asked, ${free} of ${offered.get(kind)?.total ?? 0} free`);
      }
      for (const one of names)
        if (!info.generic.isFree(one)) reasons.push(`${one.kind}: "${one.value}" is not there, or another task has it`);
      return reasons;
    },
    explain: (count) => `insufficient resources on ${nodes(count)}`,
  };
};
