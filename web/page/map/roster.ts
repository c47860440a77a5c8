/**
 * The order and the colours of the services on the cluster map. Unlike the table `services`, this list does not change
 * whenever a task starts.
 */
import { computed, untracked } from '@preact/signals';
import { naturalOrder } from '../../../lib/human.js';
import type { ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import { services } from '../link/cluster.js';

/** The numbers of the --series-N colours, without pink, which could be mistaken for a failure. */
const COLOURS = [1, 2, 4, 3, 6];

/** Changes only when a service is added, removed or renamed, or moves to another stack. */
const everybody = computed(() =>
  services
    .all()
    .map(({ id, stack, name }) => `${id} ${stack} ${name}`)
    .sort()
    .join('\n'),
);

export const roster = computed((): Pick<ServiceSummary, 'id' | 'stack' | 'name'>[] => {
  void everybody.value;
  return untracked(() => services.all()).sort((a, b) => naturalOrder(a.stack, b.stack) || naturalOrder(a.name, b.name));
});

const ranks = computed(() => new Map(roster.value.map(({ id }, rank) => [id, rank])));

export const colourOf = (serviceId: string): string =>
  `var(--series-${COLOURS[(ranks.value.get(serviceId) ?? 0) % COLOURS.length]})`;

/** Sorts by service and slot, so that a task keeps its position while its state changes. */
export function inOrder(tasks: readonly TaskSummary[]): TaskSummary[] {
  const known = ranks.value;
  const rankOf = ({ serviceId }: TaskSummary): number => known.get(serviceId) ?? known.size;
  return tasks.toSorted((a, b) => rankOf(a) - rankOf(b) || a.slot - b.slot || (a.id < b.id ? -1 : 1));
}
