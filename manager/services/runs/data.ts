/**
 * For a one-off run (`swarm run`), finds the node with its service's data, and who else may write to that data. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { isJob } from '../../../model/service/job-runs.js';
import { localVolumes } from '../../../model/service/local-volumes.js';
import { taskName } from '../../../model/task/name.js';
import { isTerminal } from '../../../model/task/state.js';
import { admits } from '../../../model/volume/arbiter.js';
import { bindingsOf } from '../../../model/volume/binding.js';
import { lastingName, volumeNamesOf, writesTo, type Mounter } from '../../../model/volume/names.js';
import { operationOf } from '../../../model/volume/operation-words.js';
import { firstTaskOf } from '../../../model/volume/policy.js';
import type { Mount, Service, Task } from '../../../proto/types.js';
import type { Origin } from '../../rules/tasks/run-origin.js';
import { shownNode } from '../../rules/volumes/find.js';
import { awaitsCertainty } from '../../rules/volumes/waits.js';
import type { StoreView } from '../../store/types.js';

/** Whether the mount's data outlives the container. */
export const isLasting = ({ type, source }: Mount): boolean => type !== 'tmpfs' && source !== '';

export type Home = Pick<Task, 'slot' | 'node_id' | 'expected_volumes' | 'volume_marks'>;

export const ANYWHERE: Home = { slot: 1, node_id: '', expected_volumes: [], volume_marks: {} };

/**
 * Returns where a run finds the service's data: on the node with the true (authoritative) copies of its volumes, or
 * else where one of its tasks has run. Throws RUN_WITHOUT_DATA if the run would get an empty volume, or one whose state
 * is uncertain.
 */
export function homeOf({ service, task }: Origin, view: StoreView): Home {
  const { name, task_template: template } = service.spec;
  if (!template.container_spec.mounts.some(isLasting)) return ANYWHERE;
  const refused = (why: string): Error => swarmError('RUN_WITHOUT_DATA', { name, why });
  const guide = task ?? bestOf([...view.tasks.byService(service.id)], view);
  const mounter: Mounter = { ...firstTaskOf(service.spec, service.id), slot: guide?.slot ?? 1 };
  const bound = bindingsOf(mounter, service.spec, view).flatMap(({ volume }) => volume ?? []);
  const node_id = bound[0]?.node_id ?? guide?.node_id ?? '';
  if (node_id === '' && localVolumes(template).length > 0) throw refused('none of its tasks has had its volumes yet');
  if (node_id === '') return ANYWHERE;
  if (bound.some((volume) => volume.node_id !== node_id)) throw refused('its volumes are on different nodes');

  const expected_volumes = volumeNamesOf(mounter);
  const records = expected_volumes.flatMap((each) => [...view.volumes.byName(each)]);
  const here = records.filter((volume) => volume.node_id === node_id);
  for (const volume of here) {
    if (volume.hold || !admits(view, volume, 'run'))
      throw refused(`${operationOf(volume)} of ${volume.name} is under way`);
    const doubt = awaitsCertainty(view, volume, true);
    if (doubt) throw refused(doubt.err);
  }
  const stale = records.find(({ copies }) => copies.some((copy) => copy.node_id === node_id && copy.state === 'stale'));
  if (stale && !here.some((volume) => volume.name === stale.name))
    throw refused(`the copy of ${stale.name} on node ${shownNode(view, node_id)} is stale`);
  if (!isOpen(node_id, view))
    throw refused(`it is on node ${shownNode(view, node_id)}, which takes no tasks at present`);
  const volume_marks = Object.fromEntries(here.flatMap((volume) => (volume.mark ? [[volume.name, volume.mark]] : [])));
  return { slot: mounter.slot, node_id, expected_volumes, volume_marks };
}

function isOpen(nodeId: string, view: StoreView): boolean {
  const node = view.nodes.get(nodeId);
  return node?.status.state === 'ready' && node.spec.availability === 'active';
}

/**
 * Of each slot's last task with a container, returns the one in the lowest slot, preferring nodes that are ready and
 * active. `tasks` must be sorted oldest first.
 */
function bestOf(tasks: readonly Task[], view: StoreView): Task | undefined {
  const placed = tasks.filter(({ status, prepared_ahead }) => status.container_status?.container_id && !prepared_ahead);
  const last = new Map(placed.map((task) => [taskName(task), task]));
  const bySlot = [...last.values()].sort((a, b) => a.slot - b.slot);
  return bySlot.find(({ node_id }) => isOpen(node_id, view)) ?? bySlot[0];
}

/** Returns the names of the services and runs that may write to a mount of the run, now or after a restart. */
export function writersOf(mount: Mount, run: Task, source: Service, view: StoreView): string[] {
  const mayStart = (service: Service): boolean =>
    !service.stopped && !isJob(service) && service.spec.mode.replicated?.replicas !== 0;
  const name = mount.type === 'volume' ? lastingName(mount.source, run) : undefined;
  const tasks =
    name === undefined
      ? [...view.tasks.byService(source.id)]
      : [...view.tasks.byVolume(name)].filter((task) => writesTo(task, name));
  const writers = tasks.filter(({ status, service_id }) => {
    const service = view.services.get(service_id);
    return !isTerminal(status.state) || (service !== undefined && mayStart(service));
  });
  const names = writers.map((task) => (task.run ? taskName(task) : task.service_name));
  return mayStart(source) ? [source.spec.name, ...names] : names;
}
