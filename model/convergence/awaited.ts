/** Describes what a service is waiting for when none of its tasks has an error. The text is shown as progress. */
import type { Service, Task } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { isJob } from '../service/mode.js';
import { hasHealthOrReadyCheck } from '../service/monitor.js';
import { isUpdateDeferred, isUpdating } from '../service/update-state.js';
import { isTerminal, isDesiredToRun } from '../task/state.js';
import { isUpToDate } from '../task/up-to-date.js';
import { isOnDownNode, type ObservedState } from './observed.js';

export function describeServiceWait(observed: ObservedState, service: Service): string {
  if (isUpdateDeferred(service) && !service.stopped) return `the ${service.update_status?.message}`;
  const active = [...(observed.tasks.get(service.id)?.values() ?? [])].filter(
    ({ status }) => !isTerminal(status.state),
  );
  const formatLocation = ({ node_id }: Task): string => {
    const node = observed.nodes.get(node_id);
    return node ? ` on ${getNodeName(node)}` : '';
  };
  const desired = active.filter((task) => isDesiredToRun(task) && !task.prepared_ahead);
  const lost = desired.find((task) => isOnDownNode(observed, task));
  if (lost) return `waiting for a task${formatLocation(lost)}, which is down`;
  const stopping = active.find(
    (task) => !isDesiredToRun(task) && task.status.state === 'running' && !isOnDownNode(observed, task),
  );
  if (stopping) return `waiting for an old task${formatLocation(stopping)} to stop`;
  const upToDate = desired.filter((task) => isUpToDate(task, service, observed.nodes));
  const notRunning = upToDate.find(({ status }) => status.state !== 'running');
  if (notRunning) return `waiting for a task${formatLocation(notRunning)} ${describeNextStep(notRunning)}`;
  if (isJob(service.spec) && upToDate[0]) return `waiting for a task${formatLocation(upToDate[0])} to complete`;
  const unconfirmed = upToDate.find(({ status }) => status.unconfirmed);
  if (unconfirmed) return `waiting for further health checks of a task${formatLocation(unconfirmed)}`;
  if (isUpdating(service) && upToDate.length > 0) return 'watching the new tasks before the update continues';
  return `waiting for the leader to ${service.stopped ? 'stop' : 'create or replace'} tasks`;
}

function describeNextStep({ status: { state, awaits_port }, desired_state, start_after, spec }: Task): string {
  if (state === 'new') return 'to get its addresses';
  if (state === 'pending') return 'to get a node';
  if (state === 'starting' && awaits_port) return 'to open its routed port';
  if (state === 'starting') return hasHealthOrReadyCheck(spec) ? 'to start and pass its checks' : 'to start';
  if (state !== 'ready') return 'to get its image and its container';
  return desired_state === 'ready' && start_after !== '' ? 'to start after its restart delay' : 'to start';
}
