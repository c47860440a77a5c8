/** Stores which anonymous volumes the slots of a service keep (manager/rules/tasks/anonymous-volumes.ts). */
import { formatRfc3339 } from '../../../lib/clock.js';
import { wantsAnonymousData } from '../../../model/volume/anonymous.js';
import { markSplit, withCopy } from '../../../model/volume/copies.js';
import { makeVolume } from '../../../proto/objects.js';
import type { AnonymousMount } from '../../../proto/gen/swarm/v1/AnonymousMount.js';
import type { Service, Task } from '../../../proto/types.js';
import type { ReconcilePlan } from '../../rules/tasks/plan.js';
import { listSlotTasks } from '../../rules/tasks/task.js';
import {
  findDisplacedVolumes,
  findNewAnonymousVolumes,
  hasReportedVolumes,
  type DisplacedVolume,
} from '../../rules/tasks/anonymous-volumes.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';

/** This comes before any task is created or started. Returns whether it changed anything. */
export function recordAnonymousVolumes(plan: ReconcilePlan, service: Service): boolean {
  const { view } = plan;
  for (const task of view.tasks.byService(service.id)) {
    if (task.anonymous_volumes.length > 0) releaseCaches(plan, service, task);
    if (plan.changes.length === 0 && hasReportedVolumes(task)) {
      const slotTasks = listSlotTasks(view, task);
      const volumes = findNewAnonymousVolumes(view, service.spec, slotTasks).get(task);
      const displaced = findDisplacedVolumes(view, service.spec, slotTasks).find((each) => each.task === task);
      if (volumes) keepVolumes(plan, service, task, volumes);
      else if (displaced) keepAsSplitCopy(plan, displaced);
    }
    if (plan.changes.length > 0) return true;
  }
  return false;
}

function setTaskVolumes(plan: ReconcilePlan, task: Task, anonymous_volumes: AnonymousMount[]): void {
  plan.changes.push({ action: 'update', kind: 'task', object: { ...task, anonymous_volumes } });
}

function keepVolumes(plan: ReconcilePlan, { spec }: Service, task: Task, volumes: readonly AnonymousMount[]): void {
  const { slot, node_id } = task;
  for (const { name, target } of volumes) {
    const stored = plan.view.volumes.get(name);
    const owner = { anonymous: { service: spec.name, slot, target }, services: slot === 0 ? [] : [spec.name] };
    const data = { id: name, name, node_id, generation: 1, has_data: true, survey: 'due' } as const;
    const object = makeVolume({ ...(stored ?? data), ...owner });
    plan.changes.push({ action: stored ? 'update' : 'create', kind: 'volume', object });
  }
  setTaskVolumes(plan, task, [...task.anonymous_volumes, ...volumes]);
}

/** `swarm status` then names the volume, and its node no longer takes it for one that it may delete after some days. */
function keepAsSplitCopy(plan: ReconcilePlan, { task, volume, record }: DisplacedVolume): void {
  const copy = { node_id: task.node_id, name: volume.name, since: formatRfc3339(plan.now), ...markSplit('replica') };
  plan.changes.push(buildVolumeUpdate(withCopy(record, copy)));
  setTaskVolumes(plan, task, [...task.anonymous_volumes, volume]);
}

/** A label restarts no task, and must still let the task leave its node. The volume stays there, unused. */
function releaseCaches(plan: ReconcilePlan, { spec }: Service, task: Task): void {
  const wanted = task.anonymous_volumes.filter(({ target }) => wantsAnonymousData(spec, target));
  if (wanted.length === task.anonymous_volumes.length) return;
  for (const { name } of task.anonymous_volumes.filter((volume) => !wanted.includes(volume)))
    for (const record of plan.view.volumes.byName(name))
      if (record.anonymous) plan.changes.push(buildVolumeUpdate({ ...record, anonymous: null }));
  setTaskVolumes(plan, task, wanted);
}
