import { formatBytes, formatTwoDecimals } from '../../../../lib/format.js';
import type { Task } from '../../../../proto/types.js';
import { countReservedByKind, groupResourcesByKind, listNamedReservations } from '../generic-resources.js';
import { formatNodeCount, type PlacementRequirement } from './filter.js';

const formatCpus = (nanos: number): string => formatTwoDecimals(nanos / 1e9);

/**
 * A filter of the scheduler: requires a node that has enough free CPUs, memory and generic resources for the task's
 * reservations. Returns undefined if the task reserves nothing. Tasks with the same reservations get the same `key`.
 * `dependsOnNodeOnly` is false because the result also depends on the node's other tasks.
 */
export const requireResources = (task: Task): PlacementRequirement | undefined => {
  const reservations = task.spec.resources?.reservations;
  if (!reservations) return undefined;
  const { nano_cpus, memory_bytes } = reservations;
  const generic = countReservedByKind(reservations);
  const namedResources = listNamedReservations(reservations);
  if (nano_cpus === 0 && memory_bytes === 0 && generic.size === 0) return undefined;
  return {
    key: [
      nano_cpus,
      memory_bytes,
      ...[...generic].flat(),
      ...namedResources.map(({ kind, value }) => `${kind}=${value}`),
    ].join(' '),
    dependsOnNodeOnly: false,
    fits: (info) => {
      if (nano_cpus > info.freeCpus || memory_bytes > info.freeMemory) return false;
      for (const [kind, count] of generic) if (count > info.generic.countFree(kind)) return false;
      return namedResources.every((named) => info.generic.isFree(named));
    },
    listRejections: (info) => {
      const reasons: string[] = [];
      const total = info.node.description?.resources;
      if (nano_cpus > info.freeCpus) {
        const availability = `${formatCpus(info.freeCpus)} of ${formatCpus(total?.nano_cpus ?? 0)} free`;
        reasons.push(`cpus: ${formatCpus(nano_cpus)} asked, ${availability}`);
      }
      if (memory_bytes > info.freeMemory) {
        const availability = `${formatBytes(info.freeMemory)} of ${formatBytes(total?.memory_bytes ?? 0)} free`;
        reasons.push(`memory: ${formatBytes(memory_bytes)} asked, ${availability}`);
      }
      const offered = groupResourcesByKind(total?.generic_resources ?? []);
      for (const [kind, count] of generic) {
        const free = info.generic.countFree(kind);
        if (count > free) reasons.push(`${kind}: ${count} asked, ${free} of ${offered.get(kind)?.total ?? 0} free`);
      }
      for (const named of namedResources)
        if (!info.generic.isFree(named))
          reasons.push(`${named.kind}: "${named.value}" is not there, or another task has it`);
      return reasons;
    },
    explain: (count) => `insufficient resources on ${formatNodeCount(count)}`,
  };
};
