/** Rules for a cluster that had no faults and no changes for long enough. */
import { TASK_LABEL, NODE_LABEL } from '../../../engine/labels.js';
import { must } from '../../../lib/assert.js';
import type { StoreView } from '../../../manager/store/types.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import { isJob } from '../../../model/service/mode.js';
import { isTerminal } from '../../../model/task/state.js';
import { findCopyOnNode } from '../../../model/volume/copies.js';
import { listDoubtKinds } from '../../../model/volume/doubts.js';
import { rule } from '../../context.js';
import type { Cluster } from '../cluster.js';
import type { Host } from '../host/host.js';
import { SERVICE_LABEL } from '../host/meter.js';
import { checkNetworks } from './networks-at-rest.js';
import { checkRoutes } from './routes.js';

export function checkAtRest(cluster: Cluster): void {
  const { view, members: hosts } = cluster;
  checkMembers(cluster);
  for (const host of hosts) checkContainers(host, view);
  for (const volume of view.volumes.values()) checkVolume(volume, view);
  for (const service of view.services.values()) {
    if (isJob(service.spec)) checkJob(service, view);
    else checkService(service, view, hosts);
  }
  for (const host of hosts) checkNetworks(host, view);
  for (const host of hosts) checkRoutes(host, view);
  checkOneState(cluster);
}

/** Checks that all nodes are ready, and that exactly those manage and vote that should. */
function checkMembers({ view, members }: Cluster): void {
  const wanted = [...view.nodes.values()].flatMap(({ id, spec }) => (spec.role === 'manager' ? id : []));
  for (const { id, manager, raftFolder } of members) {
    const { status, manager_status: stored } = must(view.nodes.get(id), 'the node of a member');
    rule(status.state === 'ready', 'nodes return', () => `${id} is ${status.state}: ${status.message}`);
    const { members: voters = [], learners = [] } = manager?.metricsSource.raft.status().membership ?? {};
    const hasRole = wanted.includes(id)
      ? stored?.reachability === 'reachable' &&
        learners.length === 0 &&
        voters.toSorted().join() === wanted.sort().join()
      : !manager && !stored && !raftFolder;
    rule(
      hasRole,
      'roles settle',
      () => `${id} has ${JSON.stringify({ stored, voters, learners })}; wanted: ${wanted.join()}`,
    );
  }
}

function checkOneState({ view, managers }: Cluster): void {
  const others = managers.filter(({ metricsSource }) => metricsSource.store.view !== view);
  const latest = others.length > 0 && contentOf(view);
  for (const { metricsSource } of others) {
    const isSame = contentOf(metricsSource.store.view) === latest;
    rule(isSame, 'one state', () => `${metricsSource.raft.status().id} has another state than the latest`);
  }
}
/** The order in a table may differ, as after a snapshot. */
function contentOf(view: StoreView): string {
  const { nodes, services, tasks, networks, secrets, volumes, stackRevisions } = view;
  const all = [nodes, services, tasks, networks, secrets, volumes, stackRevisions].flatMap((table) => [
    ...table.values(),
  ]);
  return JSON.stringify(all.sort((a, b) => (a.id < b.id ? -1 : 1)));
}

/** Checks that each container belongs to a task, and that the task's status is true. */
function checkContainers({ id, engine, filesOfTasks }: Host, view: StoreView): void {
  for (const { labels, state } of engine.containers) {
    const task = view.tasks.get(labels[TASK_LABEL] ?? '');
    rule(labels[NODE_LABEL] === id, 'own containers', () => `${id} runs a container of ${String(labels[NODE_LABEL])}`);
    rule(task !== undefined, 'no orphans', () => `${id} has a container of a task that is gone: ${state}`);
    const says = task.status.state === 'running';
    rule(says === (state === 'running'), 'true status', () => `${told(task)}: its container is ${state} on ${id}`);
  }
  for (const taskId of filesOfTasks) {
    const task = view.tasks.get(taskId);
    const isLive = task !== undefined && !isTerminal(task.status.state);
    rule(isLive, 'secrets go with their tasks', () => `${id} has files of ${task ? told(task) : taskId}`);
  }
}

/** Checks that the service runs as requested: the number of tasks, the version, and only on allowed nodes. */
function checkService(service: Service, view: StoreView, hosts: readonly Host[]): void {
  const { id, spec, update_status: update } = service;
  const { image } = spec.task_template.container_spec;
  const tasks = [...view.tasks.byService(id)];
  const story = (): string => `${spec.name}: ${tasks.map(told).join('; ')}`;
  const active = [...view.nodes.values()].filter(({ spec: node }) => node.availability === 'active');
  const wanted = spec.mode?.global ? active.length : (spec.mode?.replicated?.replicas ?? 1);
  const running = hosts.flatMap((host) =>
    host.engine.containers.filter(({ labels, state }) => labels[SERVICE_LABEL] === id && state === 'running'),
  );
  const state = update?.state ?? 'completed';
  rule(!['updating', 'rollback_started'].includes(state), 'updates end', () => `${spec.name} is ${state}; ${story()}`);
  rule(running.length === wanted, 'as many as wanted', () => `${running.length} of ${wanted} run; ${story()}`);
  for (const { config, labels } of running) {
    rule(config.Image === image, 'the wanted version', () => `${config.Image} runs, not ${image}; ${story()}`);
    const node = view.nodes.get(labels[NODE_LABEL] ?? '');
    rule(node?.spec.availability !== 'drain', 'drained', () => `one runs on ${String(node?.id)}; ${story()}`);
  }
  const slots = new Set(
    running
      .map(({ labels }) => view.tasks.get(labels[TASK_LABEL] ?? ''))
      .map((task) => `${String(task?.slot)} ${task?.slot === 0 ? task.node_id : ''}`),
  );
  rule(slots.size === running.length, 'one for each slot', story);
}

function checkVolume(volume: Volume, view: StoreView): void {
  const { name, operation, hold, survey } = volume;
  rule(listDoubtKinds(volume).length === 0, 'doubts end', () => JSON.stringify(volume));
  rule(!operation && !hold && survey === 'done', 'operations end', () => JSON.stringify(volume));
  for (const task of view.tasks.byVolume(name)) {
    const isStale = findCopyOnNode(volume, task.node_id)?.state === 'stale';
    rule(!isStale || isTerminal(task.status.state), 'no stale copy', () => `${name}: ${told(task)}`);
  }
}

function checkJob({ id, spec }: Service, view: StoreView): void {
  const tasks = [...view.tasks.byService(id)];
  const open = tasks.filter(
    ({ desired_state: desired, status }) => desired !== 'shutdown' && status.state !== 'complete',
  );
  rule(open.length === 0, 'jobs end', () => `${spec.name}: ${open.map(told).join('; ')}`);
}

const told = ({ id, slot, node_id, desired_state, status, spec }: Task): string =>
  `${id.slice(0, 5)} slot ${slot} on ${node_id || 'no node'} ${spec.container_spec.image} wanted ${desired_state} is ${status.state}${status.err && ` (${status.err})`}`;
