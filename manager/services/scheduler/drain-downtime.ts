/** Predicts which services are unavailable for some time when a node is drained. Pure. */
import type { Millis } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { getNodeName } from '../../../model/node/name.js';
import { listVolumesUsedByTask } from '../../../model/volume/binding.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { DrainedTask } from '../../../proto/gen/swarm/v1/DrainedTask.js';
import type { Node, Service, Task } from '../../../proto/types.js';
import { addPodMemberDowntimes, predictDowntime } from '../../rules/disruption/downtime.js';
import type { StoreView } from '../../store/types.js';

type TasksByFate = ReadonlyMap<DrainedTask['fate'], readonly Task[]>;

/** `drainTime` is the time until the drain's deadline. With Infinity, tasks that cannot move keep running. */
export function predictDrainDowntimes(
  view: StoreView,
  node: Node,
  drainTime: Millis,
  tasks: TasksByFate,
): ServiceDowntime[] {
  const ids = new Set([...tasks.values()].flat().map(({ service_id }) => service_id));
  const services = [...ids].flatMap((id) => view.services.get(id) ?? []);
  return addPodMemberDowntimes(
    view,
    services.flatMap((service) => predictForService(view, service, getNodeName(node), drainTime, tasks).slice(0, 1)),
  );
}

/** Returns the possible downtimes, the longest first. */
function predictForService(
  view: StoreView,
  service: Service,
  node: string,
  drainTime: Millis,
  tasks: TasksByFate,
): ServiceDowntime[] {
  const select = (...fates: DrainedTask['fate'][]): Task[] => fates.flatMap((fate) => tasks.get(fate) ?? []);
  const findServiceTask = (fate: DrainedTask['fate']): Task | undefined =>
    select(fate).find(({ service_id }) => service_id === service.id);
  // A deadline this short passes before any move has finished.
  const interrupted = drainTime < limits.move_trial_ms ? select('moves') : [];
  const overdue = drainTime === Infinity ? [] : [...select('no_place', 'awaits_volume'), ...interrupted];
  const code = findServiceTask('awaits_volume')
    ? 'data_on_node'
    : findServiceTask('no_place')
      ? 'no_other_node'
      : 'deadline';
  const follower = findServiceTask('follows_volume');
  const subject = (follower && listVolumesUsedByTask(follower, view)[0]?.name) ?? '';
  return [
    ...predictDowntime(view, service, 'drain', select('stops'), { node }),
    ...predictDowntime(view, service, 'drain', overdue, { node, exclusion: { code }, isAtDeadline: true }),
    ...predictDowntime(view, service, 'volume_move', select('follows_volume'), {
      exclusion: { code: 'volume_move', subject },
    }),
    ...predictDowntime(view, service, 'move', select('moves')),
  ];
}
