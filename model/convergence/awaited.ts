/** Describes what a service is waiting for when none of its tasks has an error. The text is shown as progress. */
import type { Service, Task } from '../../proto/types.js';
import { nodeName } from '../node/name.js';
import { isJob } from '../service/mode.js';
import { hasCheck } from '../service/monitor.js';
import { isPutOff, isUpdating } from '../service/update-state.js';
import { isTerminal, isWanted } from '../task/state.js';
import { isUpToDate } from '../task/up-to-date.js';
import { isLost, type Observed } from './observed.js';

export function awaitedBy(seen: Observed, service: Service): string {
  if (isPutOff(service) && !service.stopped) return `the ${service.update_status?.message}`;
  const open = [...(seen.tasks.get(service.id)?.values() ?? [])].filter(({ status }) => !isTerminal(status.state));
  const where = ({ node_id }: Task): string => {
    const node = seen.nodes.get(node_id);
    return node ? ` on ${nodeName(node)}` : '';
  };
  const wanted = open.filter((task) => isWanted(task) && !task.prepared_ahead);
  const lost = wanted.find((task) => isLost(seen, task));
  if (lost) return `waiting for a task${where(lost)}, which is down`;
  const stopping = open.find((task) => !isWanted(task) && task.status.state === 'running' && !isLost(seen, task));
  if (stopping) return `waiting for an old task${where(stopping)} to stop`;
  const present = wanted.filter((task) => isUpToDate(task, service, seen.nodes));
  const coming = present.find(({ status }) => status.state !== 'running');
  if (coming) return `waiting for a task${where(coming)} ${describeNextStep(coming)}`;
  if (isJob(service.spec) && present[0]) return `waiting for a task${where(present[0])} to complete`;
  const unconfirmed = present.find(({ status }) => status.unconfirmed);
  if (unconfirmed) return `waiting for further health checks of a task${where(unconfirmed)}`;
  if (isUpdating(service) && present.length > 0) return 'watching the new tasks before the update continues';
  return `waiting for the leader to ${service.stopped ? 'stop' : 'create or replace'} tasks`;
}

function describeNextStep({ status: { state, awaits_port }, desired_state, start_after, spec }: Task): string {
  if (state === 'new') return 'to get its addresses';
  if (state === 'pending') return 'to get a node';
  if (state === 'starting' && awaits_port) return 'to open its routed port';
  if (state === 'starting') return hasCheck(spec) ? 'to start and pass its checks' : 'to start';
  if (state !== 'ready') return 'to get its image and its container';
  return desired_state === 'ready' && start_after !== '' ? 'to start after its restart delay' : 'to start';
}
