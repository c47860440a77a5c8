/**
 * This tab's summary of the cluster state, which the server keeps up to date through the call `picture`. It is stored
 * in signals, so a component re-renders when a part that it has read changes.
 */
import { batch, computed, signal } from '@preact/signals';
import type { Answers } from '../../../proto/gen/swarm/v1/Answers.js';
import type { Trial } from '../../../proto/gen/swarm/v1/Trial.js';
import type { NodeSummary, Outage, PictureChange, ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import { Table } from './table.js';

export const nodes = new Table<NodeSummary>(({ name }) => [name]);
export const services = new Table<ServiceSummary>(({ name }) => [name]);
export const tasks = new Table<TaskSummary>(({ serviceId, nodeId }) => [`service/${serviceId}`, `node/${nodeId}`]);
export const health = signal<PictureChange['health']>(undefined);
/** Request statistics, by service name. */
export const traffic = signal<ReadonlyMap<string, Answers | null>>(new Map());
/** Set while the server cannot confirm that this state is current. */
export const outage = signal<Outage | null>(null);
export const isLoaded = signal(false);

/** Several nodes can share a name: a host that leaves and joins again becomes a new node with the old name. */
export const nodesNamed = (name: string): NodeSummary[] => nodes.group(name);
/** Returns a unique reference to the node for a URL or an action: its name, or its id if other nodes share the name. */
export const refOfNode = ({ id, name }: NodeSummary): string => (nodesNamed(name).length > 1 ? id : name);
export const serviceNamed = (name: string): ServiceSummary | undefined => services.group(name)[0];
export const tasksOfService = (id: string): TaskSummary[] => tasks.group(`service/${id}`);
/** With the id "", returns the tasks that have no node. */
export const tasksOnNode = (id: string): TaskSummary[] => tasks.group(`node/${id}`);

/** Returns a name such as "web.2". For a global service, the node's name replaces the slot number. */
export function nameOfTask({ serviceId, slot, nodeId }: TaskSummary): string {
  return `${services.get(serviceId)?.name ?? 'removed service'}.${slot || (nodes.get(nodeId)?.name ?? nodeId)}`;
}

/** The problems that have one cause, as the managers' health rules report them in `health.troubles`. */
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

/**
 * Returns the problem groups that concern an object, the most severe first. The web UI does not judge health itself.
 */
export const troublesOf = (kind: Subject, name: string): readonly Trouble[] =>
  troublesBySubject.value.get(`${kind}/${name}`) ?? [];

/**
 * Problems identify a node only by its name. If nodes share a name, a `node_down` problem is attributed to the node
 * that is down, and all other problems to the node that is up.
 */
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
