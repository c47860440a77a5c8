/**
 * Shows the tasks of a node on the cluster map as chips: small labels with the task's name and state. New and removed
 * chips are animated, so that the user notices them. A `tone` is a status colour, and a task's `version` says whether
 * it runs the service's current version, an earlier one, or a canary.
 */
import './chips.css';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import type { TaskSummary } from '../../protocol/picture.js';
import { services } from '../link/cluster.js';
import { clock } from '../link/time.js';
import { TaskCell } from '../ui/cells.js';
import { TASK_PHASE_STATUSES } from '../ui/object-status.js';
import { isDimmed, setHoverTarget } from './highlight.js';
import { getServiceColour, sortTasks } from './service-order.js';
import { buildTaskUrl } from './task-details.js';

/** Must match the duration of the transition in chips.css. */
const LEAVE_ANIMATION_MS: Millis = 300;

export function TaskChips({ tasks }: { tasks: readonly TaskSummary[] }) {
  const leaving = useLeavingTasks(tasks);
  const initialIds = useRef(new Set(tasks.map(({ id }) => id)));
  const shown = sortTasks([...tasks, ...leaving]);
  return (
    // A chip that is removed while it is under the pointer gets no pointerleave event of its own.
    <ul class="map-chips" onPointerLeave={() => setHoverTarget()}>
      {shown.map((task) => (
        <li key={task.id} data-new={!initialIds.current.has(task.id) || undefined} inert={leaving.includes(task)}>
          <Chip task={task} />
        </li>
      ))}
      {shown.length === 0 && <li class="map-none">No tasks</li>}
    </ul>
  );
}

/** Returns the tasks that have just left the list, for the duration of their animation. */
function useLeavingTasks(tasks: readonly TaskSummary[]): TaskSummary[] {
  const shown = useRef(tasks);
  const [cleanupCount, setCleanupCount] = useState(0);
  const leaving = useMemo(
    () => shown.current.filter(({ id }) => !tasks.some((task) => task.id === id)),
    [tasks, cleanupCount],
  );
  shown.current = [...tasks, ...leaving];
  const hasLeaving = leaving.length > 0;
  useEffect(() => {
    if (!hasLeaving) return undefined;
    return clock.after(LEAVE_ANIMATION_MS, () => {
      shown.current = [];
      setCleanupCount(cleanupCount + 1);
    });
  }, [hasLeaving, cleanupCount]);
  return leaving;
}

function Chip({ task }: { task: TaskSummary }) {
  const { id, serviceId, slot, phase, version, why } = task;
  const service = services.get(serviceId);
  const { tone, word } = TASK_PHASE_STATUSES[phase];
  const image = service?.image.replace(/@.*/, '').replace(/.*\//, ''); // without digest and registry
  const note = phase === 'running' ? { current: image, old: 'earlier version', canary: 'canary' }[version] : word;
  return (
    <a
      class="map-chip"
      href={buildTaskUrl(id)}
      title={why || undefined}
      style={{ '--service': getServiceColour(serviceId) }}
      data-tone={tone}
      data-version={version}
      data-dimmed={isDimmed(serviceId) || undefined}
      onPointerEnter={() => setHoverTarget(service && { service: service.name })}
      onPointerLeave={() => setHoverTarget()}
    >
      <TaskCell phase={phase} version={version} />
      <span class="map-chip-name">
        <span class="name clip">{service?.name ?? 'removed service'}</span>
        {slot > 0 && <span class="soft">.{slot}</span>}
      </span>
      <span class="map-chip-note clip">{note}</span>
    </a>
  );
}
