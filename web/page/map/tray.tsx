/** The part of the cluster map that lists the tasks without a node, grouped by service. */
import { ChevronDown, ChevronUp } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { groupBy } from '../../../lib/group-by.js';
import type { TaskSummary } from '../../protocol/picture.js';
import { to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { services } from '../link/cluster.js';
import { Button } from '../ui/button.js';
import { Card } from '../ui/layout.js';
import { Answered } from '../ui/states.js';
import { Sentence } from '../ui/text.js';
import { countText } from '../ui/words.js';
import { Field } from './field.js';
import { inOrder } from './roster.js';
import { Verdicts } from './why.js';

export const TRAY_ID = 'without-node';
const SERVICES_MAX = 10;
const CELLS_MAX = 16;

export function Tray({ tasks }: { tasks: readonly TaskSummary[] }) {
  const [isWhole, setWhole] = useState(false);
  const all = [...groupBy(inOrder(tasks), ({ serviceId }) => serviceId)];
  const shown = isWhole ? all : all.slice(0, SERVICES_MAX);
  return (
    <div id={TRAY_ID} class="map-tray" tabIndex={-1}>
      <Card title="Without a node" isFlush>
        <ul class="list">
          {shown.map(([id, members]) => (
            <Waiting key={id} serviceId={id} tasks={members} />
          ))}
        </ul>
        {shown.length < all.length && (
          <div class="table-more">
            <Button look="quiet" onClick={() => setWhole(true)}>
              Show all {all.length} services
            </Button>
          </div>
        )}
      </Card>
    </div>
  );
}

function Waiting({ serviceId, tasks }: { serviceId: string; tasks: readonly TaskSummary[] }) {
  const [isOpen, setOpen] = useState(false);
  const name = services.get(serviceId)?.name;
  const example = tasks.find(({ why }) => why !== '') ?? tasks[0];
  const answer = useAnswer('task.why', isOpen && example ? { id: example.id } : null);
  return (
    <li class="map-waiting">
      <div>
        <div class="row">
          {name ? (
            <a class="name" href={to.service(name)}>
              {name}
            </a>
          ) : (
            'removed service'
          )}
          <span class="soft small">{countText(tasks.length, 'task')}</span>
          <Field tasks={tasks.slice(0, CELLS_MAX)} columns={Math.min(tasks.length, CELLS_MAX)} />
        </div>
        <p class="soft">
          <Sentence text={example?.why || 'waiting for the scheduler'} />
        </p>
      </div>
      <Button icon={isOpen ? ChevronUp : ChevronDown} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Reasons by node
      </Button>
      {isOpen && <Answered answer={answer}>{({ verdicts }) => <Verdicts verdicts={verdicts} />}</Answered>}
    </li>
  );
}
