/** The part of the cluster map that lists the tasks without a node, grouped by service. */
import { ChevronDown, ChevronUp } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { TaskSummary } from '../../protocol/picture.js';
import { urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { services } from '../link/cluster.js';
import { Button } from '../ui/button.js';
import { Card } from '../ui/layout.js';
import { WithResponse } from '../ui/states.js';
import { Sentence } from '../ui/text.js';
import { formatCount } from '../ui/format.js';
import { CellGrid } from './cell-grid.js';
import { sortTasks } from './service-order.js';
import { NodeVerdictList } from './placement-explanation.js';

export const UNPLACED_TASKS_ID = 'without-node';
const SERVICES_MAX = 10;
const CELLS_MAX = 16;

export function UnplacedTasks({ tasks }: { tasks: readonly TaskSummary[] }) {
  const [isExpanded, setExpanded] = useState(false);
  const byService = [...Map.groupBy(sortTasks(tasks), ({ serviceId }) => serviceId)];
  const shown = isExpanded ? byService : byService.slice(0, SERVICES_MAX);
  return (
    <div id={UNPLACED_TASKS_ID} class="map-tray" tabIndex={-1}>
      <Card title="Without a node" isFlush>
        <ul class="list">
          {shown.map(([id, members]) => (
            <WaitingService key={id} serviceId={id} tasks={members} />
          ))}
        </ul>
        {shown.length < byService.length && (
          <div class="table-more">
            <Button variant="quiet" onClick={() => setExpanded(true)}>
              Show all {byService.length} services
            </Button>
          </div>
        )}
      </Card>
    </div>
  );
}

function WaitingService({ serviceId, tasks }: { serviceId: string; tasks: readonly TaskSummary[] }) {
  const [isOpen, setOpen] = useState(false);
  const name = services.get(serviceId)?.name;
  /** The task whose reason for waiting (`why`) is shown for the whole service. */
  const example = tasks.find(({ why }) => why !== '') ?? tasks[0];
  const response = useServerCall('task.why', isOpen && example ? { id: example.id } : null);
  return (
    <li class="map-waiting">
      <div>
        <div class="row">
          {name ? (
            <a class="name" href={urls.service(name)}>
              {name}
            </a>
          ) : (
            'removed service'
          )}
          <span class="soft small">{formatCount(tasks.length, 'task')}</span>
          <CellGrid tasks={tasks.slice(0, CELLS_MAX)} columns={Math.min(tasks.length, CELLS_MAX)} />
        </div>
        <p class="soft">
          <Sentence text={example?.why || 'waiting for the scheduler'} />
        </p>
      </div>
      <Button icon={isOpen ? ChevronUp : ChevronDown} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Reasons by node
      </Button>
      {isOpen && (
        <WithResponse response={response}>{({ verdicts }) => <NodeVerdictList verdicts={verdicts} />}</WithResponse>
      )}
    </li>
  );
}
