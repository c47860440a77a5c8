/** Rules for a cluster that had no faults and no changes for long enough. */
import { TASK_LABEL, NODE_LABEL } from '../../engine/labels.js';
import { must } from '../../lib/assert.js';
import type { StoreView } from '../../manager/store/types.js';
import { bytesOf } from '../../manager/testing/store.js';
import type { Service, Task, Volume } from '../../proto/types.js';
import { isJob } from '../../model/service/mode.js';
import { isTerminal } from '../../model/task/state.js';
import { copyOn } from '../../model/volume/copies.js';
import { rule } from '../context.js';
import type { Machine } from './machine.js';
import type { SimManager } from './manager.js';

const SERVICE_LABEL = 'com.docker.swarm.service.id';

export function checkAtRest(managers: readonly SimManager[], machines: readonly Machine[]): void {
  const stores = managers.map(({ id, running }) => must(running, `manager ${id}`).store);
  const [first, ...others] = stores;
  const view = must(first, 'a manager').view;
  for (const [i, other] of others.entries())
    rule(
      bytesOf(must(first, 'a manager')).equals(bytesOf(other)),
      'one state',
      () => `${String(managers[i + 1]?.id)} has another state than ${String(managers[0]?.id)}`,
    );
  for (const machine of machines) checkContainers(machine, view);
  for (const volume of view.volumes.values()) checkVolume(volume, view);
  for (const service of view.services.values()) {
    if (isJob(service.spec)) checkJob(service, view);
    else checkService(service, view, machines);
  }
}

/** Checks that each container belongs to a task, and that the task's status is true. */
function checkContainers({ id, engine }: Machine, view: StoreView): void {
  for (const { labels, state } of engine.containers) {
    const task = view.tasks.get(labels[TASK_LABEL] ?? '');
    rule(labels[NODE_LABEL] === id, 'own containers', () => `${id} runs a container of ${String(labels[NODE_LABEL])}`);
    rule(task !== undefined, 'no orphans', () => `${id} has a container of a task that is gone: ${state}`);
    const says = task.status.state === 'running';
    rule(says === (state === 'running'), 'true status', () => `${told(task)}: its container is ${state} on ${id}`);
  }
}

/** Checks that the service runs as requested: the number of tasks, the version, and only on allowed nodes. */
function checkService(service: Service, view: StoreView, machines: readonly Machine[]): void {
  const { id, spec, update_status: update } = service;
  const { image } = spec.task_template.container_spec;
  const tasks = [...view.tasks.byService(id)];
  const story = (): string => `${spec.name}: ${tasks.map(told).join('; ')}`;
  const active = [...view.nodes.values()].filter(({ spec: node }) => node.availability === 'active');
  const wanted = spec.mode?.global ? active.length : (spec.mode?.replicated?.replicas ?? 1);
  const running = machines.flatMap((machine) =>
    machine.engine.containers.filter(({ labels, state }) => labels[SERVICE_LABEL] === id && state === 'running'),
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
  rule(!operation && !hold && survey === 'done', 'operations end', () => JSON.stringify(volume));
  for (const task of view.tasks.byVolume(name)) {
    const isStale = copyOn(volume, task.node_id)?.state === 'stale';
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
