/** Lists a service's terminated tasks, as far as the managers still keep them. */
import { ScrollText } from 'lucide-preact';
import type { EndedTask, ServiceTaskDetails } from '../../protocol/services.js';
import { urls } from '../router.js';
import { buildTaskUrl } from '../map/task-details.js';
import { LinkButton } from '../ui/button.js';
import { EmptyState } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import type { DisplayStatus } from '../ui/tone.js';
import { RelativeTime } from '../ui/text.js';
import { formatCount } from '../ui/format.js';
import { formatElapsed } from './waterfall-scale.js';

/** Past failures are amber, since red is reserved for current problems. */
export const TERMINAL_STATUSES: Record<EndedTask['end'], DisplayStatus> = {
  failed: { tone: 'warn', word: 'Failed' },
  rejected: { tone: 'warn', word: 'Rejected' },
  lost: { tone: 'warn', word: 'Node lost' },
  done: { tone: 'good', word: 'Done' },
  stopped: { tone: 'idle', word: 'Stopped' },
};

export function EndedTasks({ service, tasks: { ended, moreEnded } }: { service: string; tasks: ServiceTaskDetails }) {
  if (ended.length === 0)
    return (
      <EmptyState title="No task has ended">
        <p>Tasks that fail or are replaced appear here, with their exit code and their logs.</p>
      </EmptyState>
    );
  return (
    <ul class="list">
      {ended.map((task) => (
        <EndedTaskItem key={task.id} service={service} task={task} />
      ))}
      <li class="soft small">
        <p>
          {moreEnded > 0 && `${formatCount(moreEnded, 'older task')} not shown. `}
          The managers keep the last few tasks of each slot. The{' '}
          <a href={urls.timeline({ subject: service })}>timeline</a> goes back further.
        </p>
      </li>
    </ul>
  );
}

function EndedTaskItem({ service, task }: { service: string; task: EndedTask }) {
  const { id, label, end, at, ranFor, exitCode, error, image, hasLogs } = task;
  const details = [
    ranFor !== null && `ran for ${formatElapsed(ranFor)}`,
    exitCode !== null && `exit code ${exitCode}`,
    image,
  ];
  return (
    <li class="service-record">
      <div class="column tight">
        <div class="row">
          <a class="name" href={buildTaskUrl(id)}>
            {label}
          </a>
          <StatusBadge {...TERMINAL_STATUSES[end]} />
          <span class="soft small">
            <RelativeTime time={at} /> · {details.filter(Boolean).join(' · ')}
          </span>
        </div>
        {error && <pre class="output">{error}</pre>}
      </div>
      {hasLogs && (
        <LinkButton
          variant="quiet"
          icon={ScrollText}
          label={`Logs at the end of ${label}`}
          href={urls.logs({ service, task: id, at })}
        >
          Logs
        </LinkButton>
      )}
    </li>
  );
}
