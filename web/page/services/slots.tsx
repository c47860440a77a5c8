/**
 * The Tasks card of a service, with a block for each task. If tasks of several versions exist, they are grouped by
 * version.
 */
import './slots.css';
import { ScrollText, Server } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { groupBy } from '../../../lib/group-by.js';
import { naturalOrder } from '../../../lib/human.js';
import type { ServiceSummary, TaskSummary } from '../../protocol/picture.js';
import type { ServiceTasks, TaskNote } from '../../protocol/services.js';
import { to } from '../address.js';
import { nodes, tasksOfService } from '../link/cluster.js';
import { now } from '../link/time.js';
import { addressOfTask } from '../map/task-details.js';
import { TerminalButton } from '../terminal/terminals.js';
import { Button, LinkButton } from '../ui/button.js';
import { Cell, Cells, phasesText } from '../ui/cells.js';
import { Card } from '../ui/layout.js';
import { byUrgency, isJob, PHASES } from '../ui/standing.js';
import { Tag } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { countText, spanText } from '../ui/words.js';

const BLOCKS_MAX = 8;
const MORE_BLOCKS = 48;
const CELLS_MAX = 2_000;
const REASONS_MAX = 4;
const VERSIONS = ['canary', 'current', 'old'] as const;

export function Slots({ service, more }: { service: ServiceSummary; more: ServiceTasks }) {
  const all = tasksOfService(service.id);
  // For a job that has finished, the progress card of its last run already shows everything.
  if (all.length === 0 && more.progress?.of === 'run') return null;
  const isBack = more.progress?.of === 'rollback';
  const titles = {
    canary: ['Canaries', service.image],
    current: [isBack ? 'Earlier version' : 'New version', service.image],
    old: [isBack ? 'Version being rolled back' : 'Old version', more.oldImages.join(', ')],
  };
  const isMixed = all.some(({ version }) => version !== 'current');
  const count = `${service.up} of ${service.wanted} ${isJob(service) ? 'done' : 'up'}`;
  return (
    <Card
      title="Tasks"
      aside={
        all.length > 0 && (
          <>
            <span class="soft">{count}</span>
            <a class="link" href={to.map({ service: service.name })}>
              On the map
            </a>
          </>
        )
      }
    >
      {all.length === 0 && <p class="soft">{whyNone(service)}</p>}
      <div class="column">
        {VERSIONS.map((version) => {
          const tasks = all.filter((task) => task.version === version);
          const [title, image] = titles[version];
          return (
            tasks.length > 0 && (
              <div key={version} class="column tight">
                {isMixed && (
                  <h3 class="slots-title">
                    {title} <span class="code soft">{image}</span>
                    {version === 'canary' && service.canaryPercent !== null && (
                      <Tag tone="busy">{service.canaryPercent}% of the requests</Tag>
                    )}
                  </h3>
                )}
                <Group service={service.name} tasks={tasks} notes={more.present} />
              </div>
            )
          );
        })}
      </div>
    </Card>
  );
}

function whyNone(service: ServiceSummary): string {
  if (service.activity === 'stopped') return 'It has no tasks while it is stopped.';
  if (isJob(service)) return 'No task runs at present.';
  if (service.mode === 'global') return 'It has no task on any node.';
  return service.wanted === 0 ? 'It is scaled to 0.' : 'It has no tasks at present.';
}

const nodeNameOf = ({ nodeId }: TaskSummary): string => nodes.get(nodeId)?.name ?? nodeId;
const byPlace = (a: TaskSummary, b: TaskSummary): number =>
  a.slot - b.slot || naturalOrder(nodeNameOf(a), nodeNameOf(b));

/** If there are many tasks, each gets a small cell, and only those that most need attention get a block. */
function Group({ service, tasks, notes }: { service: string; tasks: TaskSummary[]; notes: ServiceTasks['present'] }) {
  const [most, setMost] = useState(BLOCKS_MAX);
  const shown = tasks
    .toSorted((a, b) => byUrgency(PHASES[a.phase], PHASES[b.phase]) || byPlace(a, b))
    .slice(0, most)
    .sort(byPlace);
  return (
    <>
      {tasks.length > BLOCKS_MAX && (
        <div class="slots-all">
          <Cells tasks={tasks} most={CELLS_MAX} />
          <p class="soft small">{phasesText(tasks)}</p>
        </div>
      )}
      <ul class="slots">
        {shown.map((task) => (
          <Block key={task.id} service={service} task={task} note={notes[task.id] ?? {}} />
        ))}
      </ul>
      <Reasons tasks={tasks} notes={notes} />
      {tasks.length > most && (
        <Button look="quiet" onClick={() => setMost(most + MORE_BLOCKS)}>
          Show {countText(Math.min(tasks.length - most, MORE_BLOCKS), 'more task')}
        </Button>
      )}
    </>
  );
}

const titleOf = (task: TaskSummary): string => (task.slot ? `Task ${task.slot}` : nodeNameOf(task));

/**
 * All blocks have the same height, so that none moves when another task fails. Failure reasons are listed below the
 * blocks.
 */
function Block({ service, task, note }: { service: string; task: TaskSummary; note: TaskNote }) {
  const { id, slot, nodeId, phase } = task;
  const node = nodeNameOf(task);
  const name = `${service}.${slot || node}`;
  const failure = phase === 'running' ? undefined : note.failure;
  // A task that waits to restart after a crash has no logs yet, so link to the logs of the crashed task.
  const logs = failure?.hasLogs ? { task: failure.task, at: failure.at } : { task: id };
  const hasLogs = failure?.hasLogs || phase === 'starting' || note.runsSince !== undefined;
  return (
    <li class="slot" data-tone={PHASES[phase].tone}>
      <Cell phase={phase} version={task.version} />
      <a class="name clip" href={addressOfTask(id)} title={`Details of ${name}`}>
        {titleOf(task)}
      </a>
      <span class="slot-buttons">
        <TerminalButton look="quiet" label={`Terminal in ${name}`} task={task} />
        {hasLogs && (
          <LinkButton look="quiet" icon={ScrollText} label={`Logs of ${name}`} href={to.logs({ service, ...logs })} />
        )}
      </span>
      <span class="slot-phase clip">
        <PhaseText task={task} note={note} />
      </span>
      {nodeId ? (
        <a class="slot-node clip" href={to.node(node)} title={`Node ${node}`}>
          <Server /> {node}
        </a>
      ) : (
        <span class="slot-node">No node yet</span>
      )}
    </li>
  );
}

function PhaseText({ task: { phase }, note }: { task: TaskSummary; note: TaskNote }) {
  const { word } = PHASES[phase];
  const { runsSince, startsAt = 0, failure } = note;
  if (phase === 'running' && runsSince !== undefined)
    return <>{`Up ${failure ? 'again ' : ''}for ${spanText(Math.max(1_000, now.value - runsSince))}`}</>;
  const times = phase === 'failed' && failure && failure.inARow > 1 ? ` ${failure.inARow}×` : '';
  return <>{word + times + (startsAt > now.value ? `, retry in ${spanText(startsAt - now.value)}` : '')}</>;
}

/** Lists why tasks wait or have failed. Each reason appears once, however many tasks share it. */
function Reasons({ tasks, notes }: { tasks: readonly TaskSummary[]; notes: ServiceTasks['present'] }) {
  const whyOf = (task: TaskSummary): string =>
    task.why.replace(/^task: /, '') || (notes[task.id]?.failure?.error ?? '');
  const reasons = [...groupBy(tasks.filter(whyOf).sort(byPlace), whyOf)];
  if (reasons.length === 0) return null;
  return (
    <dl class="slots-reasons small">
      {reasons.slice(0, REASONS_MAX).map(([why, hurt]) => (
        <div key={why}>
          <dt>{hurt.length > 2 ? countText(hurt.length, 'task') : hurt.map(titleOf).join(', ')}</dt>
          <dd>
            <Sentence text={why} stop="" />
          </dd>
        </div>
      ))}
      {reasons.length > REASONS_MAX && (
        <div>
          <dt>Others</dt>
          <dd>{countText(reasons.length - REASONS_MAX, 'more reason')}. Open a task to see its own.</dd>
        </div>
      )}
    </dl>
  );
}
