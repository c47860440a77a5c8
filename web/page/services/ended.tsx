/** Lists a service's terminated tasks, as far as the managers still keep them. */
import { ScrollText } from 'lucide-preact';
import type { EndedTask, ServiceTasks } from '../../protocol/services.js';
import { to } from '../address.js';
import { addressOfTask } from '../map/task-details.js';
import { LinkButton } from '../ui/button.js';
import { Empty } from '../ui/states.js';
import { Status } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';
import { Ago } from '../ui/text.js';
import { countText } from '../ui/words.js';
import { tookText } from './ruler.js';

/** Past failures are amber, since red is reserved for current problems. */
export const ENDS: Record<EndedTask['end'], Standing> = {
  failed: { tone: 'warn', word: 'Failed' },
  rejected: { tone: 'warn', word: 'Rejected' },
  lost: { tone: 'warn', word: 'Node lost' },
  done: { tone: 'good', word: 'Done' },
  stopped: { tone: 'idle', word: 'Stopped' },
};

export function EndedTasks({ service, tasks: { ended, moreEnded } }: { service: string; tasks: ServiceTasks }) {
  if (ended.length === 0)
    return (
      <Empty title="No task has ended">
        <p>Tasks that fail or are replaced appear here, with their exit code and their logs.</p>
      </Empty>
    );
  return (
    <ul class="list">
      {ended.map((task) => (
        <Ended key={task.id} service={service} task={task} />
      ))}
      <li class="soft small">
        <p>
          {moreEnded > 0 && `${countText(moreEnded, 'older task')} not shown. `}
          The managers keep the last few tasks of each slot. The{' '}
          <a href={to.timeline({ subject: service })}>timeline</a> goes back further.
        </p>
      </li>
    </ul>
  );
}

function Ended({ service, task }: { service: string; task: EndedTask }) {
  const { id, label, end, at, ranFor, exitCode, error, image, hasLogs } = task;
  const facts = [ranFor !== null && `ran for ${tookText(ranFor)}`, exitCode !== null && `exit code ${exitCode}`, image];
  return (
    <li class="service-record">
      <div class="column tight">
        <div class="row">
          <a class="name" href={addressOfTask(id)}>
            {label}
          </a>
          <Status {...ENDS[end]} />
          <span class="soft small">
            <Ago time={at} /> · {facts.filter(Boolean).join(' · ')}
          </span>
        </div>
        {error && <pre class="output">{error}</pre>}
      </div>
      {hasLogs && (
        <LinkButton
          look="quiet"
          icon={ScrollText}
          label={`Logs at the end of ${label}`}
          href={to.logs({ service, task: id, at })}
        >
          Logs
        </LinkButton>
      )}
    </li>
  );
}
