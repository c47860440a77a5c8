/** Stores which anonymous volumes the slots of a service keep (manager/rules/tasks/anonymous-volumes.ts). */
import { formatRfc3339 } from '../../../lib/clock.js';
import { ANONYMOUS_CONTENT_LEVEL } from '../../../model/features/levels.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getAnonymousOnLoss, mayBeData, selectMoreValuable } from '../../../model/volume/anonymous-content.js';
import { wantsAnonymousData } from '../../../model/volume/anonymous.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { markSplit, withCopy } from '../../../model/volume/copies.js';
import { isSameMessage, makeVolume } from '../../../proto/objects.js';
import type { AnonymousMount } from '../../../proto/gen/swarm/v1/AnonymousMount.js';
import type { AnonymousOwner } from '../../../proto/gen/swarm/v1/AnonymousOwner.js';
import type { Service, ServiceSpec, Task, Volume } from '../../../proto/types.js';
import { getClusterLevel } from '../../rules/objects/levels.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { hasTerminated, listSlotTasks } from '../../rules/tasks/task.js';
import {
  findDisplacedVolumes,
  findNewAnonymousVolumes,
  findVolumesOfRemovedSlot,
  hasReportedVolumes,
  listLeftRecords,
  toAnonymousMount,
  toRemovedSpec,
  type DisplacedVolume,
} from '../../rules/tasks/anonymous-volumes.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';

type TaskStep = (plan: ReconcilePlan, service: Service, task: Task) => void;

/** This comes before any task is created or started. Returns whether it changed anything. */
export function recordAnonymousVolumes(plan: ReconcilePlan, service: Service): boolean {
  const hasRecords = [...plan.view.volumes.byOwner(service.spec.name)].length > 0;
  const tasks = [...plan.view.tasks.byService(service.id)].filter(
    (task) => hasRecords || task.anonymous_volumes.length > 0 || hasReportedVolumes(task),
  );
  for (const step of [releaseCaches, updateContents, recordReportedVolumes, recordLeftVolumes])
    for (const task of tasks) {
      step(plan, service, task);
      if (plan.changes.length > 0) return true;
    }
  return false;
}

/** Returns whether it changed anything. The task reaper waits for this. */
export function recordVolumesOfRemovedService(plan: ReconcilePlan, serviceId: string): boolean {
  const { view } = plan;
  for (const task of [...view.tasks.byService(serviceId)].filter(hasReportedVolumes)) {
    const volumes = findVolumesOfRemovedSlot(view, listSlotTasks(view, task)).get(task);
    if (!volumes) continue;
    keepVolumes(plan, { spec: toRemovedSpec(task), docker_semantics: false }, task, volumes);
    return true;
  }
  return false;
}

function setTaskVolumes(plan: ReconcilePlan, task: Task, anonymous_volumes: AnonymousMount[]): void {
  const reused_volumes = task.reused_volumes.filter(
    ({ name }) => !anonymous_volumes.some((each) => each.name === name),
  );
  plan.changes.push({ action: 'update', kind: 'task', object: { ...task, anonymous_volumes, reused_volumes } });
}

const knowsContents = (view: StoreView): boolean => getClusterLevel(view) >= ANONYMOUS_CONTENT_LEVEL;

function withStack(view: StoreView, owner: AnonymousOwner, { labels }: ServiceSpec): AnonymousOwner {
  const stack = labels[STACK_LABEL];
  return stack !== undefined && knowsContents(view) ? { ...owner, stack } : owner;
}

/** The tracker derives the same policy, but a task must not leave a store before it has. */
const withOwner = (record: Volume, anonymous: AnonymousOwner): Volume => ({
  ...record,
  anonymous,
  policy: { ...record.policy, on_loss: getAnonymousOnLoss(anonymous) },
});

const recordReportedVolumes: TaskStep = (plan, service, task) => {
  if (!task.status.written_anonymous_volumes.some(mayBeData)) return;
  const { view } = plan;
  const slotTasks = listSlotTasks(view, task);
  const volumes = findNewAnonymousVolumes(view, service.spec, slotTasks).get(task);
  const displaced = findDisplacedVolumes(view, service.spec, slotTasks).find((each) => each.task === task);
  if (volumes) keepVolumes(plan, service, task, volumes);
  else if (displaced) keepAsSplitCopy(plan, displaced);
};

function keepVolumes(
  plan: ReconcilePlan,
  { spec, docker_semantics }: Pick<Service, 'spec' | 'docker_semantics'>,
  task: Task,
  volumes: readonly AnonymousMount[],
): void {
  const { slot, node_id } = task;
  const mounts = volumes.map(({ name, target, content }) => {
    const stored = plan.view.volumes.get(name);
    const found = content && knowsContents(plan.view) && { content, image: task.spec.container_spec.image };
    const mayExpire = docker_semantics && (!stored || stored.anonymous?.docker_semantics);
    const place = { service: spec.name, slot, target };
    const owner = withStack(plan.view, { ...place, ...found, ...(mayExpire && { docker_semantics }) }, spec);
    const data = { id: name, name, node_id, generation: 1, has_data: true, survey: 'due' } as const;
    const record = makeVolume({ ...(stored ?? data), services: slot === 0 ? [] : [spec.name] });
    plan.changes.push({ action: stored ? 'update' : 'create', kind: 'volume', object: withOwner(record, owner) });
    return toAnonymousMount(name, owner);
  });
  setTaskVolumes(plan, task, [...task.anonymous_volumes, ...mounts]);
}

/** Takes what the task's node has found into the records, and from there into the task. */
const updateContents: TaskStep = (plan, { spec }, task) => {
  const { view } = plan;
  if (!knowsContents(view)) return;
  const mounts = task.anonymous_volumes.map((mount) => {
    const record = view.volumes.get(mount.name);
    if (!record?.anonymous) return mount;
    const owner = withStack(view, computeOwner(view, record, record.anonymous, task), spec);
    if (!isSameMessage(owner, record.anonymous)) plan.changes.push(buildVolumeUpdate(withOwner(record, owner)));
    return toAnonymousMount(mount.name, owner);
  });
  if (!hasTerminated(task) && !isSameMessage(mounts, task.anonymous_volumes)) setTaskVolumes(plan, task, mounts);
};

function computeOwner(view: StoreView, record: Volume, owner: AnonymousOwner, task: Task): AnonymousOwner {
  const found = task.status.written_anonymous_volumes.find(({ name }) => name === record.name)?.content;
  const content = found ? selectMoreValuable(found, owner.content) : owner.content;
  // The upgrade from 0.25.0 must not end a wait for uploads, and must not disturb an operation.
  const isDrained = view.nodes.get(record.node_id)?.spec.availability === 'drain';
  const mustWait = !volumeAllows(view, record, 'change of records') || (content === 'files' && isDrained);
  if (!content || (owner.content === undefined && mustWait)) return owner;
  return { ...(!hasTerminated(task) && { image: task.spec.container_spec.image }), ...owner, content };
}

const recordLeftVolumes: TaskStep = (plan, { spec }, task) => {
  const left = listLeftRecords(plan.view, spec, task, listSlotTasks(plan.view, task));
  plan.changes.push(...left.map(buildVolumeUpdate));
};

/** `swarm status` then names the volume, and its node no longer takes it for one that it may delete after some days. */
function keepAsSplitCopy(plan: ReconcilePlan, { task, volume, record }: DisplacedVolume): void {
  const copy = { node_id: task.node_id, name: volume.name, since: formatRfc3339(plan.now), ...markSplit('replica') };
  plan.changes.push(buildVolumeUpdate(withCopy(record, copy)));
  setTaskVolumes(plan, task, [...task.anonymous_volumes, volume]);
}

/**
 * A label restarts no task, and must still let the task leave its node. So must the finding that a volume which 0.25.0
 * has recorded is a cache. The volume stays there.
 */
const releaseCaches: TaskStep = (plan, { spec }, task) => {
  const { view } = plan;
  // In an ended task, the entry keeps its report from being recorded again.
  const isCache = ({ name, target }: AnonymousMount): boolean =>
    !wantsAnonymousData(spec, target) || (!hasTerminated(task) && !mayBeData(view.volumes.get(name)?.anonymous ?? {}));
  const caches = task.anonymous_volumes.filter(isCache);
  if (caches.length === 0) return;
  const wanted = task.anonymous_volumes.filter((volume) => !caches.includes(volume));
  setTaskVolumes(plan, task, wanted);
  // Until then, the record shows the other tasks that it is a cache.
  const isLastUser = ({ name }: Volume): boolean =>
    [...view.tasks.byVolume(name)].every((other) => other.id === task.id || hasTerminated(other));
  for (const record of caches.flatMap(({ name }) => view.volumes.get(name) ?? []))
    if (record.anonymous && isLastUser(record)) plan.changes.push(buildVolumeUpdate({ ...record, anonymous: null }));
};
