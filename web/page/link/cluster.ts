/**
 * This browser tab's summary of the cluster state, which the server keeps up to date. It is stored in Preact signals,
 * so a component re-renders when a part that it has read changes. The argument of a `ReactiveTable` returns the keys
 * under which `listGroup` finds a row.
 */
import { batch, computed, signal } from '@preact/signals';
import type { Answers } from '../../../proto/gen/swarm/v1/Answers.js';
import type { Trial } from '../../../proto/gen/swarm/v1/Trial.js';
import type {
  NodeSummary,
  SummaryOutage,
  ClusterSummaryUpdate,
  ServiceSummary,
  TaskSummary,
} from '../../protocol/picture.js';
import { ReactiveTable } from './table.js';

export const nodes = new ReactiveTable<NodeSummary>(({ name }) => [name]);
export const services = new ReactiveTable<ServiceSummary>(({ name }) => [name]);
export const tasks = new ReactiveTable<TaskSummary>(({ serviceId, nodeId }) => [
  `service/${serviceId}`,
  `node/${nodeId}`,
]);
/**
 * The managers' health report: the open problems, the alert silences, and the services that run canaries, which are
 * trial tasks of a new version (`Trial`).
 */
export const health = signal<ClusterSummaryUpdate['health']>(undefined);
/** HTTP statistics from the reverse proxies (`Answers`: requests, errors and latency), by service name. */
export const traffic = signal<ReadonlyMap<string, Answers | null>>(new Map());
/** Set while the server cannot confirm that this state is current. */
export const outage = signal<SummaryOutage | null>(null);
export const isLoaded = signal(false);

/** Several nodes can share a name: a host that leaves and joins again becomes a new node with the old name. */
export const listNodesByName = (name: string): NodeSummary[] => nodes.listGroup(name);
/** Returns a unique reference to the node for a URL or an action: its name, or its id if other nodes share the name. */
export const getNodeRef = ({ id, name }: NodeSummary): string => (listNodesByName(name).length > 1 ? id : name);
export const findServiceByName = (name: string): ServiceSummary | undefined => services.listGroup(name)[0];
export const listServiceTasks = (id: string): TaskSummary[] => tasks.listGroup(`service/${id}`);
/** With the id "", returns the tasks that have no node. */
export const listNodeTasks = (id: string): TaskSummary[] => tasks.listGroup(`node/${id}`);

/** Returns a name such as "web.2". For a global service, the node's name replaces the slot number. */
export function formatTaskName({ serviceId, slot, nodeId }: TaskSummary): string {
  return `${services.get(serviceId)?.name ?? 'removed service'}.${slot || (nodes.get(nodeId)?.name ?? nodeId)}`;
}

/** A group of problems that have the same cause, as the managers' health rules report them in `health.troubles`. */
export type ReportedProblemGroup = NonNullable<ClusterSummaryUpdate['health']>['troubles'][number];
export type ProblemSubjectKind = 'service' | 'stack' | 'node' | 'volume' | 'network';
export type { Answers, Trial };

const problemGroupsBySubject = computed(() => {
  const bySubject = new Map<string, ReportedProblemGroup[]>();
  for (const group of health.value?.troubles ?? []) {
    const keys = group.problems.flatMap(({ labels }) => Object.entries(labels).map((pair) => pair.join('/')));
    for (const key of new Set(keys)) bySubject.set(key, [...(bySubject.get(key) ?? []), group]);
  }
  return bySubject;
});

/**
 * Returns the problem groups that concern an object, the most severe first. The web UI does not judge health itself.
 */
export const listProblemGroups = (kind: ProblemSubjectKind, name: string): readonly ReportedProblemGroup[] =>
  problemGroupsBySubject.value.get(`${kind}/${name}`) ?? [];

/**
 * Problems identify a node only by its name. If nodes share a name, a `node_down` problem is attributed to the node
 * that is down, and all other problems to the node that is up.
 */
export function listNodeProblemGroups({ name, isUp }: NodeSummary): readonly ReportedProblemGroup[] {
  const isNodeDown = ({ problems }: ReportedProblemGroup): boolean =>
    problems.some(({ rule, labels }) => rule === 'node_down' && labels.node === name);
  const groups = listProblemGroups('node', name);
  return listNodesByName(name).length > 1 ? groups.filter((group) => isNodeDown(group) !== isUp) : groups;
}

export const applySummaryUpdate = (update: ClusterSummaryUpdate): void => batch(() => applyUpdate(update));

function applyUpdate(update: ClusterSummaryUpdate): void {
  const replacesAll = update.isWhole === true;
  if (update.nodes) nodes.apply(update.nodes, replacesAll);
  if (update.services) services.apply(update.services, replacesAll);
  if (update.tasks) tasks.apply(update.tasks, replacesAll);
  if (update.health) health.value = update.health;
  if (update.traffic) traffic.value = new Map(update.traffic.map(({ service, answers }) => [service, answers]));
  if (update.outage !== undefined) outage.value = update.outage;
  if (replacesAll) isLoaded.value = true;
}
