/**
 * The Tasks card of a service, in the web UI, with a block (a small tile) for each task. If tasks of several versions
 * exist, they are grouped by version. `details.present` has a note for each current task, with its start time and the
 * last failure in its slot.
 */
import './slots.css';
import { ScrollText, Server } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { compareNaturally } from '../../../lib/human.js';
import type { ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import type { ServiceTaskDetails, TaskNote } from '../../protocol/services.js';
import { AdviceText } from '../actions/advice.js';
import { urls } from '../router.js';
import { nodes, listServiceTasks } from '../link/cluster.js';
import { now } from '../link/time.js';
import { buildTaskUrl } from '../map/task-details.js';
import { TerminalButton } from '../terminal/terminals.js';
import { Button, LinkButton } from '../ui/button.js';
import { TaskCell, TaskCells, formatPhaseCounts } from '../ui/cells.js';
import { Card } from '../ui/layout.js';
import { compareByUrgency, isJob, TASK_PHASE_STATUSES } from '../ui/object-status.js';
import { Tag } from '../ui/status.js';
import { formatCount, formatShortDuration } from '../ui/format.js';

const INITIAL_BLOCKS_MAX = 8;
const BLOCKS_PER_CLICK = 48;
const CELLS_MAX = 2_000;
const REASONS_MAX = 4;
const VERSIONS = ['canary', 'current', 'old'] as const;

export function ServiceTasksCard({ service, details }: { service: ServiceSummary; details: ServiceTaskDetails }) {
  const allTasks = listServiceTasks(service.id);
  // `progress.of` says what the service's progress card shows: for example a rollback, or the `run` of a job. For a job
  // that has finished, that card already shows everything.
  if (allTasks.length === 0 && details.progress?.of === 'run') return null;
  const isRollback = details.progress?.of === 'rollback';
  const titles = {
    canary: ['Canaries', service.image],
    current: [isRollback ? 'Earlier version' : 'New version', service.image],
    old: [isRollback ? 'Version being rolled back' : 'Old version', details.oldImages.join(', ')],
  };
  const hasSeveralVersions = allTasks.some(({ version }) => version !== 'current');
  const count = `${service.up} of ${service.wanted} ${isJob(service) ? 'done' : 'up'}`;
  return (
    <Card
      title="Tasks"
      aside={
        allTasks.length > 0 && (
          <>
            <span class="soft">{count}</span>
            <a class="link" href={urls.map({ service: service.name })}>
              On the map
            </a>
          </>
        )
      }
    >
      {allTasks.length === 0 && <p class="soft">{explainNoTasks(service)}</p>}
      <div class="column">
        {VERSIONS.map((version) => {
          const tasks = allTasks.filter((task) => task.version === version);
          const [title, image] = titles[version];
          return (
            tasks.length > 0 && (
              <div key={version} class="column tight">
                {hasSeveralVersions && (
                  <h3 class="slots-title">
                    {title} <span class="code soft">{image}</span>
                    {version === 'canary' && service.canaryPercent !== null && (
                      <Tag tone="busy">{service.canaryPercent}% of the requests</Tag>
                    )}
                  </h3>
                )}
                <VersionGroup service={service.name} tasks={tasks} notes={details.present} />
              </div>
            )
          );
        })}
      </div>
    </Card>
  );
}

function explainNoTasks(service: ServiceSummary): string {
  if (service.activity === 'stopped') return 'It has no tasks while it is stopped.';
  if (isJob(service)) return 'No task runs at present.';
  if (service.mode === 'global') return 'It has no task on any node.';
  return service.wanted === 0 ? 'It is scaled to 0.' : 'It has no tasks at present.';
}

const getTaskNodeName = ({ nodeId }: TaskSummary): string => nodes.get(nodeId)?.name ?? nodeId;
const compareBySlot = (a: TaskSummary, b: TaskSummary): number =>
  a.slot - b.slot || compareNaturally(getTaskNodeName(a), getTaskNodeName(b));

/**
 * If there are many tasks, each gets a small coloured square (a cell), and only those that most need attention get a
 * block.
 */
function VersionGroup({
  service,
  tasks,
  notes,
}: {
  service: string;
  tasks: TaskSummary[];
  notes: ServiceTaskDetails['present'];
}) {
  const [maxShown, setMaxShown] = useState(INITIAL_BLOCKS_MAX);
  const shown = tasks
    .toSorted(
      (a, b) => compareByUrgency(TASK_PHASE_STATUSES[a.phase], TASK_PHASE_STATUSES[b.phase]) || compareBySlot(a, b),
    )
    .slice(0, maxShown)
    .sort(compareBySlot);
  return (
    <>
      {tasks.length > INITIAL_BLOCKS_MAX && (
        <div class="slots-all">
          <TaskCells tasks={tasks} maxCells={CELLS_MAX} />
          <p class="soft small">{formatPhaseCounts(tasks)}</p>
        </div>
      )}
      <ul class="slots">
        {shown.map((task) => (
          <TaskBlock key={task.id} service={service} task={task} note={notes[task.id] ?? {}} />
        ))}
      </ul>
      <Reasons tasks={tasks} notes={notes} />
      {tasks.length > maxShown && (
        <Button variant="quiet" onClick={() => setMaxShown(maxShown + BLOCKS_PER_CLICK)}>
          Show {formatCount(Math.min(tasks.length - maxShown, BLOCKS_PER_CLICK), 'more task')}
        </Button>
      )}
    </>
  );
}

const getTaskTitle = (task: TaskSummary): string => (task.slot ? `Task ${task.slot}` : getTaskNodeName(task));

/**
 * All blocks have the same height, so that none moves when another task fails. Failure reasons are listed below the
 * blocks.
 */
function TaskBlock({ service, task, note }: { service: string; task: TaskSummary; note: TaskNote }) {
  const { id, slot, nodeId, phase } = task;
  const node = getTaskNodeName(task);
  const name = `${service}.${slot || node}`;
  const failure = phase === 'running' ? undefined : note.failure;
  // A task that waits to restart after a crash has no logs yet, so link to the logs of the crashed task.
  const logs = failure?.hasLogs ? { task: failure.task, at: failure.at } : { task: id };
  const hasLogs = failure?.hasLogs || phase === 'starting' || note.runsSince !== undefined;
  return (
    <li class="slot" data-tone={TASK_PHASE_STATUSES[phase].tone}>
      <TaskCell phase={phase} version={task.version} />
      <a class="name clip" href={buildTaskUrl(id)} title={`Details of ${name}`}>
        {getTaskTitle(task)}
      </a>
      <span class="slot-buttons">
        <TerminalButton variant="quiet" label={`Terminal in ${name}`} task={task} />
        {hasLogs && (
          <LinkButton
            variant="quiet"
            icon={ScrollText}
            label={`Logs of ${name}`}
            href={urls.logs({ service, ...logs })}
          />
        )}
      </span>
      <span class="slot-phase clip">
        <PhaseText task={task} note={note} />
      </span>
      {nodeId ? (
        <a class="slot-node clip" href={urls.node(node)} title={`Node ${node}`}>
          <Server /> {node}
        </a>
      ) : (
        <span class="slot-node">No node yet</span>
      )}
    </li>
  );
}

function PhaseText({ task: { phase }, note }: { task: TaskSummary; note: TaskNote }) {
  const { word } = TASK_PHASE_STATUSES[phase];
  const { runsSince, startsAt = 0, failure } = note;
  if (phase === 'running' && runsSince !== undefined)
    return <>{`Up ${failure ? 'again ' : ''}for ${formatShortDuration(Math.max(1_000, now.value - runsSince))}`}</>;
  const failureCount = phase === 'failed' && failure && failure.inARow > 1 ? ` ${failure.inARow}×` : '';
  return (
    <>{word + failureCount + (startsAt > now.value ? `, retry in ${formatShortDuration(startsAt - now.value)}` : '')}</>
  );
}

/** Lists why tasks wait or have failed. Each reason appears once, however many tasks share it. */
function Reasons({ tasks, notes }: { tasks: readonly TaskSummary[]; notes: ServiceTaskDetails['present'] }) {
  const getReason = (task: TaskSummary): string =>
    task.why.replace(/^task: /, '') || (notes[task.id]?.failure?.error ?? '');
  const reasons = [...Map.groupBy(tasks.filter(getReason).sort(compareBySlot), getReason)];
  if (reasons.length === 0) return null;
  return (
    <dl class="slots-reasons small">
      {reasons.slice(0, REASONS_MAX).map(([reason, affected]) => (
        <div key={reason}>
          <dt>{affected.length > 2 ? formatCount(affected.length, 'task') : affected.map(getTaskTitle).join(', ')}</dt>
          <dd>
            <AdviceText text={reason} stop="" />
          </dd>
        </div>
      ))}
      {reasons.length > REASONS_MAX && (
        <div>
          <dt>Others</dt>
          <dd>{formatCount(reasons.length - REASONS_MAX, 'more reason')}. Open a task to see its own.</dd>
        </div>
      )}
    </dl>
  );
}
