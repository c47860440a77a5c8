/**
 * The dialog with the details of a task. It opens when the URL has the parameter `task`, and any view can include it.
 */
import './task-details.css';
import { ScrollText } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { shortenId } from '../../../lib/human.js';
import type { ResourceAmounts, TaskDetails } from '../../protocol/tasks.js';
import { AdviceText } from '../actions/advice.js';
import { buildUrlWithParams, getQueryParam, setQueryParams, urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { formatTaskName, tasks } from '../link/cluster.js';
import { NodeLink } from '../nodes/node-link.js';
import { TerminalButton } from '../terminal/terminals.js';
import { Button, LinkButton } from '../ui/button.js';
import { TaskCell } from '../ui/cells.js';
import { Dialog } from '../ui/dialog.js';
import { DescriptionList } from '../ui/layout.js';
import { TASK_PHASE_STATUSES } from '../ui/object-status.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { Notice, StatusBadge, Tag } from '../ui/status.js';
import { RelativeTime } from '../ui/text.js';
import { formatSize, formatCpus } from '../ui/format.js';
import { PlacementExplanation } from './placement-explanation.js';

export const VERSION_LABELS = { old: 'Earlier version', canary: 'Canary' };

/** Returns the URL that opens a task's details over the current view. That view must contain `<TaskDetailsHost />`. */
export const buildTaskUrl = (id: string): string => buildUrlWithParams({ task: id });

export function TaskDetailsHost() {
  const id = getQueryParam('task');
  return id === '' ? null : <TaskDialog id={id} />;
}

const close = (): void => setQueryParams({ task: '' });

function TaskDialog({ id }: { id: string }) {
  const response = useServerCall('task.details', { id });
  const { data, failure } = response;
  const summary = tasks.get(id);
  return (
    <Dialog
      title={data?.name ?? (summary ? formatTaskName(summary) : 'Task')}
      onClose={close}
      footer={data && data.service !== '' && <Links task={data} />}
    >
      {failure?.code === 'NOT_FOUND' ? (
        <EmptyState title="Task not found">
          The managers keep only the last few tasks of each slot, and none of removed slots or services.
        </EmptyState>
      ) : (
        <WithResponse response={response} lines={8}>
          {(task) => <Body key={id} task={task} />}
        </WithResponse>
      )}
    </Dialog>
  );
}

/** A task that has not run has no logs, so the link leads to the service's logs, which include earlier tasks. */
const Links = ({ task: { summary, service, hasRun } }: { task: TaskDetails }) => (
  <>
    <LinkButton icon={ScrollText} href={urls.logs(hasRun ? { service, task: summary.id } : { service })}>
      {hasRun ? 'Logs' : 'Logs of the service'}
    </LinkButton>
    <TerminalButton task={summary} onOpen={close}>
      Terminal
    </TerminalButton>
  </>
);

/**
 * The dialog's content. The `phase` is `lost` if the task's node is down. `why` says why the task waits or has failed,
 * `tone` is the status colour, and `word` is the status label.
 */
function Body({ task }: { task: TaskDetails }) {
  const { summary, service, state, why, warning, exitCode } = task;
  const { id, phase, nodeId, version } = summary;
  const { tone, word } = TASK_PHASE_STATUSES[phase];
  const [isExplanationRequested, setExplanationRequested] = useState(false);
  const showsExplanation = isExplanationRequested || phase === 'waiting' || phase === 'lost';
  return (
    <>
      <div class="row">
        <StatusBadge tone={tone} word={word} />
        {version !== 'current' && <Tag>{VERSION_LABELS[version]}</Tag>}
      </div>
      {why && !showsExplanation && (
        <Notice tone={tone}>
          <AdviceText text={why} />
        </Notice>
      )}
      {showsExplanation && <PlacementExplanation id={id} fallback={why} tone={tone} />}
      {warning && (
        <Notice tone="warn">
          <AdviceText text={warning} />
        </Notice>
      )}
      <DescriptionList
        items={[
          [
            'Service',
            service && (
              <a class="link name" href={urls.service(service)}>
                {service}
              </a>
            ),
          ],
          [
            'Node',
            nodeId && (
              <span class="row task-node">
                <NodeLink id={nodeId} />
                {!showsExplanation && (
                  <Button variant="quiet" onClick={() => setExplanationRequested(true)}>
                    Why this node?
                  </Button>
                )}
              </span>
            ),
          ],
          [
            'State',
            <>
              {state}
              {exitCode !== null && ` with exit code ${exitCode}`}, <RelativeTime time={task.since} />
            </>,
          ],
          ['Created', <RelativeTime time={task.createdAt} />],
          ['Image', <code>{task.image}</code>],
          ['Addresses', task.addresses.length > 0 && <Addresses networks={task.addresses} />],
          ['Ports on the node', task.ports.join(', ')],
          ['Reserves', formatResources(task.reservations) || <span class="soft">nothing</span>],
          ['Limits', formatResources(task.limits) || <span class="soft">none</span>],
          ['Task', <code>{id}</code>],
          ['Container', task.containerId && <code>{shortenId(task.containerId)}</code>],
        ]}
      />
      {task.others.length > 0 && <OtherSlotTasks others={task.others} />}
    </>
  );
}

const formatResources = ({ cpus, memory }: ResourceAmounts): string =>
  [cpus && formatCpus(cpus), memory && formatSize(memory)].filter(Boolean).join(' and ');

const Addresses = ({ networks }: { networks: TaskDetails['addresses'] }) => (
  <ul>
    {networks.map(({ network, addresses }, index) => (
      <li key={index} class="row task-address">
        <code>{addresses.join(', ')}</code>
        {network && (
          <a class="link" href={urls.network(network)}>
            {network}
          </a>
        )}
      </li>
    ))}
  </ul>
);

const OtherSlotTasks = ({ others }: { others: TaskDetails['others'] }) => (
  <section class="column tight">
    <h3>Other tasks of its slot</h3>
    <ul class="task-others">
      {others.map(({ summary: { id, phase, version, why }, createdAt }) => (
        <li key={id}>
          <a href={buildTaskUrl(id)}>
            <TaskCell phase={phase} version={version} />
            <span>{TASK_PHASE_STATUSES[phase].word}</span>
            <span class="clip soft">{why}</span>
            <span class="soft">
              <RelativeTime time={createdAt} />
            </span>
          </a>
        </li>
      ))}
    </ul>
  </section>
);
