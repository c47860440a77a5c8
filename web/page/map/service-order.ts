/**
 * The order and the colours of the services on the cluster map, the web UI's view of the nodes and their tasks. The
 * browser's cache `services` changes whenever a task starts. This list does not, which avoids needless rendering.
 */
import { computed, untracked } from '@preact/signals';
import { compareNaturally } from '../../../lib/human.js';
import type { ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import { services } from '../link/cluster.js';

/** The numbers of the --series-N colours, without pink, which could be mistaken for a failure. */
const COLOURS = [1, 2, 4, 3, 6];

/** Changes only when a service is added, removed or renamed, or moves to another stack. */
const membershipKey = computed(() =>
  services
    .list()
    .map(({ id, stack, name }) => `${id} ${stack} ${name}`)
    .sort()
    .join('\n'),
);

/** Depends only on `membershipKey`: it reads that signal, and reads `services` without subscribing. */
export const orderedServices = computed((): Pick<ServiceSummary, 'id' | 'stack' | 'name'>[] => {
  void membershipKey.value;
  return untracked(() => services.list()).sort(
    (a, b) => compareNaturally(a.stack, b.stack) || compareNaturally(a.name, b.name),
  );
});

const ranks = computed(() => new Map(orderedServices.value.map(({ id }, rank) => [id, rank])));

export const getServiceColour = (serviceId: string): string =>
  `var(--series-${COLOURS[(ranks.value.get(serviceId) ?? 0) % COLOURS.length]})`;

/** Sorts by service and slot, so that a task keeps its position while its state changes. */
export function sortTasks(tasks: readonly TaskSummary[]): TaskSummary[] {
  const rankById = ranks.value;
  const getRank = ({ serviceId }: TaskSummary): number => rankById.get(serviceId) ?? rankById.size;
  return tasks.toSorted((a, b) => getRank(a) - getRank(b) || a.slot - b.slot || (a.id < b.id ? -1 : 1));
}
