/** Shows the tasks of a node as named chips. New and removed chips are animated, so that the user notices them. */
import './chips.css';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Millis } from '../../../lib/clock.js';
import type { TaskSummary } from '../../protocol/picture.js';
import { services } from '../link/cluster.js';
import { clock } from '../link/time.js';
import { Cell } from '../ui/cells.js';
import { PHASES } from '../ui/standing.js';
import { isDimmed, pointAt } from './light.js';
import { colourOf, inOrder } from './roster.js';
import { addressOfTask } from './task-details.js';

/** Must match the duration of the transition in chips.css. */
const LEAVING: Millis = 300;

export function Chips({ tasks }: { tasks: readonly TaskSummary[] }) {
  const leaving = useLeaving(tasks);
  const first = useRef(new Set(tasks.map(({ id }) => id)));
  const shown = inOrder([...tasks, ...leaving]);
  return (
    // A chip that is removed while it is under the pointer gets no pointerleave event of its own.
    <ul class="map-chips" onPointerLeave={() => pointAt()}>
      {shown.map((task) => (
        <li key={task.id} data-new={!first.current.has(task.id) || undefined} inert={leaving.includes(task)}>
          <Chip task={task} />
        </li>
      ))}
      {shown.length === 0 && <li class="map-none">No tasks</li>}
    </ul>
  );
}

/** Returns the tasks that have just left the list, for the duration of their animation. */
function useLeaving(tasks: readonly TaskSummary[]): TaskSummary[] {
  const shown = useRef(tasks);
  const [sweeps, setSweeps] = useState(0);
  const leaving = useMemo(
    () => shown.current.filter(({ id }) => !tasks.some((task) => task.id === id)),
    [tasks, sweeps],
  );
  shown.current = [...tasks, ...leaving];
  const isAny = leaving.length > 0;
  useEffect(() => {
    if (!isAny) return undefined;
    return clock.after(LEAVING, () => {
      shown.current = [];
      setSweeps(sweeps + 1);
    });
  }, [isAny, sweeps]);
  return leaving;
}

function Chip({ task }: { task: TaskSummary }) {
  const { id, serviceId, slot, phase, version, why } = task;
  const service = services.get(serviceId);
  const { tone, word } = PHASES[phase];
  const image = service?.image.replace(/@.*/, '').replace(/.*\//, ''); // without digest and registry
  const note = phase === 'running' ? { current: image, old: 'earlier version', canary: 'canary' }[version] : word;
  return (
    <a
      class="map-chip"
      href={addressOfTask(id)}
      title={why || undefined}
      style={{ '--service': colourOf(serviceId) }}
      data-tone={tone}
      data-version={version}
      data-dimmed={isDimmed(serviceId) || undefined}
      onPointerEnter={() => pointAt(service && { service: service.name })}
      onPointerLeave={() => pointAt()}
    >
      <Cell phase={phase} version={version} />
      <span class="map-chip-name">
        <span class="name clip">{service?.name ?? 'removed service'}</span>
        {slot > 0 && <span class="soft">.{slot}</span>}
      </span>
      <span class="map-chip-note clip">{note}</span>
    </a>
  );
}
