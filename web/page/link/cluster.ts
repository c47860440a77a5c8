/** The tab's copy of the picture. A component that reads a part of it is drawn again when that part changes. */
import { batch, computed, signal } from '@preact/signals';
import type { Answers } from '../../../proto/gen/swarm/v1/Answers.js';
import type { Trial } from '../../../proto/gen/swarm/v1/Trial.js';
import type { NodeSummary, Outage, PictureChange, ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import { Table } from './table.js';

export const nodes = new Table<NodeSummary>(({ name }) => [name]);
export const services = new Table<ServiceSummary>(({ name }) => [name]);
export const tasks = new Table<TaskSummary>(({ serviceId, nodeId }) => [`service/${serviceId}`, `node/${nodeId}`]);
export const health = signal<PictureChange['health']>(undefined);
/** By the name of the service. */
export const traffic = signal<ReadonlyMap<string, Answers | null>>(new Map());
export const outage = signal<Outage | null>(null);
export const isLoaded = signal(false);

/** A host that has joined again has the name of the node that it was before. */
export const nodesNamed = (name: string): NodeSummary[] => nodes.group(name);
/** Returns what means this node alone, in an address or an action: its name, or its id if others have that name. */
export const refOfNode = ({ id, name }: NodeSummary): string => (nodesNamed(name).length > 1 ? id : name);
export const serviceNamed = (name: string): ServiceSummary | undefined => services.group(name)[0];
export const tasksOfService = (id: string): TaskSummary[] => tasks.group(`service/${id}`);
/** "": the tasks without a node. */
export const tasksOnNode = (id: string): TaskSummary[] => tasks.group(`node/${id}`);

/** Returns "web.2", or the node's name in place of the number for a global service. */
export function nameOfTask({ serviceId, slot, nodeId }: TaskSummary): string {
  return `${services.get(serviceId)?.name ?? 'removed service'}.${slot || (nodes.get(nodeId)?.name ?? nodeId)}`;
}

export type Trouble = NonNullable<PictureChange['health']>['troubles'][number];
export type Subject = 'service' | 'stack' | 'node' | 'volume' | 'network';
export type { Answers, Trial };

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

/** Problems give only the name of their node. Of two nodes with one name, only the one that is down has that problem. */
export function troublesOfNode({ name, isUp }: NodeSummary): readonly Trouble[] {
  const isDown = ({ problems }: Trouble): boolean =>
    problems.some(({ rule, labels }) => rule === 'node_down' && labels.node === name);
  const all = troublesOf('node', name);
  return nodesNamed(name).length > 1 ? all.filter((trouble) => isDown(trouble) !== isUp) : all;
}

export const applyChange = (change: PictureChange): void => batch(() => apply(change));

function apply(change: PictureChange): void {
  const isWhole = change.isWhole === true;
  if (change.nodes) nodes.apply(change.nodes, isWhole);
  if (change.services) services.apply(change.services, isWhole);
  if (change.tasks) tasks.apply(change.tasks, isWhole);
  if (change.health) health.value = change.health;
  if (change.traffic) traffic.value = new Map(change.traffic.map(({ service, answers }) => [service, answers]));
  if (change.outage !== undefined) outage.value = change.outage;
  if (isWhole) isLoaded.value = true;
}
