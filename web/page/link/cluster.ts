/** The tab's copy of the picture. A component that reads a part of it is drawn again when that part changes. */
import { batch, computed, signal } from '@preact/signals';
import type { NodeSummary, Outage, PictureChange, ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import { follow } from './calls.js';
import { Table } from './table.js';

export const nodes = new Table<NodeSummary>();
export const services = new Table<ServiceSummary>(({ name }) => [name]);
export const tasks = new Table<TaskSummary>(({ serviceId, nodeId }) => [`service/${serviceId}`, `node/${nodeId}`]);
export const health = signal<PictureChange['health']>(undefined);
export const outage = signal<Outage | null>(null);
export const isLoaded = signal(false);

export const serviceNamed = (name: string): ServiceSummary | undefined => services.group(name)[0];
export const tasksOfService = (id: string): TaskSummary[] => tasks.group(`service/${id}`);
/** "": the tasks without a node. */
export const tasksOnNode = (id: string): TaskSummary[] => tasks.group(`node/${id}`);

/** Returns "web.2", or the node's name in place of the number for a global service. */
export function nameOfTask({ serviceId, slot, nodeId }: TaskSummary): string {
  return `${services.get(serviceId)?.name ?? 'removed service'}.${slot || (nodes.get(nodeId)?.name ?? nodeId)}`;
}

export type Trouble = NonNullable<PictureChange['health']>['troubles'][number];
export type Subject = 'service' | 'stack' | 'node' | 'volume';

const troublesBySubject = computed(() => {
  const found = new Map<string, Trouble[]>();
  for (const trouble of health.value?.troubles ?? []) {
    const keys = trouble.problems.flatMap(({ labels }) => Object.entries(labels).map((pair) => pair.join('/')));
    for (const key of new Set(keys)) found.set(key, [...(found.get(key) ?? []), trouble]);
  }
  return found;
});

/** Returns what the cluster's rules find wrong with it, the worst first. The page has no verdict of its own. */
export const troublesOf = (kind: Subject, name: string): readonly Trouble[] =>
  troublesBySubject.value.get(`${kind}/${name}`) ?? [];

export function followPicture(): void {
  follow('picture', () => ({}), { onItem: (change) => batch(() => apply(change)), onEnd: () => undefined });
}

function apply(change: PictureChange): void {
  const isWhole = change.isWhole === true;
  if (change.nodes) nodes.apply(change.nodes, isWhole);
  if (change.services) services.apply(change.services, isWhole);
  if (change.tasks) tasks.apply(change.tasks, isWhole);
  if (change.health) health.value = change.health;
  if (change.outage !== undefined) outage.value = change.outage;
  if (isWhole) isLoaded.value = true;
}
