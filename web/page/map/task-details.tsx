/**
 * The dialog with the details of a task. It opens when the URL has the parameter `task`, and any view can include it.
 */
import './task-details.css';
import { ScrollText } from 'lucide-preact';
import { useState } from 'preact/hooks';
import { shortId } from '../../../lib/human.js';
import type { Amounts, TaskDetails as Details } from '../../protocol/tasks.js';
import { addressWith, param, setParams, to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { nameOfTask, tasks } from '../link/cluster.js';
import { NodeLink } from '../nodes/node-link.js';
import { TerminalButton } from '../terminal/terminals.js';
import { Button, LinkButton } from '../ui/button.js';
import { Cell } from '../ui/cells.js';
import { Dialog } from '../ui/dialog.js';
import { Facts } from '../ui/layout.js';
import { PHASES } from '../ui/standing.js';
import { Answered, Empty } from '../ui/states.js';
import { Notice, Status, Tag } from '../ui/status.js';
import { Ago, Sentence } from '../ui/text.js';
import { bytesText, cpusText } from '../ui/words.js';
import { Why } from './why.js';

export const VERSIONS = { old: 'Earlier version', canary: 'Canary' };

/** Returns the URL that opens a task's details over the current view. That view must contain `<TaskDetailsHost />`. */
export const addressOfTask = (id: string): string => addressWith({ task: id });

export function TaskDetails() {
  const id = param('task');
  return id === '' ? null : <TaskDialog id={id} />;
}

const close = (): void => setParams({ task: '' });

function TaskDialog({ id }: { id: string }) {
  const answer = useAnswer('task.details', { id });
  const { data, failure } = answer;
  const known = tasks.get(id);
  return (
    <Dialog
      title={data?.name ?? (known ? nameOfTask(known) : 'Task')}
      onClose={close}
      footer={data && data.service !== '' && <Links task={data} />}
    >
      {failure?.code === 'NOT_FOUND' ? (
        <Empty title="Task not found">
          The managers keep only the last few tasks of each slot, and none of removed slots or services.
        </Empty>
      ) : (
        <Answered answer={answer} lines={8}>
          {(task) => <Body key={id} task={task} />}
        </Answered>
      )}
    </Dialog>
  );
}

/** A task that has not run has no logs, so the link leads to the service's logs, which include earlier tasks. */
const Links = ({ task: { summary, service, hasRun } }: { task: Details }) => (
  <>
    <LinkButton icon={ScrollText} href={to.logs(hasRun ? { service, task: summary.id } : { service })}>
      {hasRun ? 'Logs' : 'Logs of the service'}
    </LinkButton>
    <TerminalButton task={summary} onOpen={close}>
      Terminal
    </TerminalButton>
  </>
);

function Body({ task }: { task: Details }) {
  const { summary, service, state, why, warning, exitCode } = task;
  const { id, phase, nodeId, version } = summary;
  const { tone, word } = PHASES[phase];
  const [isAsked, setAsked] = useState(false);
  const isExplained = isAsked || phase === 'waiting' || phase === 'lost';
  return (
    <>
      <div class="row">
        <Status tone={tone} word={word} />
        {version !== 'current' && <Tag>{VERSIONS[version]}</Tag>}
      </div>
      {why && !isExplained && (
        <Notice tone={tone}>
          <Sentence text={why} />
        </Notice>
      )}
      {isExplained && <Why id={id} known={why} tone={tone} />}
      {warning && (
        <Notice tone="warn">
          <Sentence text={warning} />
        </Notice>
      )}
      <Facts
        facts={[
          [
            'Service',
            service && (
              <a class="link name" href={to.service(service)}>
                {service}
              </a>
            ),
          ],
          [
            'Node',
            nodeId && (
              <span class="row task-node">
                <NodeLink id={nodeId} />
                {!isExplained && (
                  <Button look="quiet" onClick={() => setAsked(true)}>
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
              {exitCode !== null && ` with exit code ${exitCode}`}, <Ago time={task.since} />
            </>,
          ],
          ['Created', <Ago time={task.createdAt} />],
          ['Image', <code>{task.image}</code>],
          ['Addresses', task.addresses.length > 0 && <Addresses of={task.addresses} />],
          ['Ports on the node', task.ports.join(', ')],
          ['Reserves', amountsText(task.reservations) || <span class="soft">nothing</span>],
          ['Limits', amountsText(task.limits) || <span class="soft">none</span>],
          ['Task', <code>{id}</code>],
          ['Container', task.containerId && <code>{shortId(task.containerId)}</code>],
        ]}
      />
      {task.others.length > 0 && <Others others={task.others} />}
    </>
  );
}

const amountsText = ({ cpus, memory }: Amounts): string =>
  [cpus && cpusText(cpus), memory && bytesText(memory)].filter(Boolean).join(' and ');

const Addresses = ({ of }: { of: Details['addresses'] }) => (
  <ul>
    {of.map(({ network, addresses }, index) => (
      <li key={index} class="row task-address">
        <code>{addresses.join(', ')}</code>
        {network && (
          <a class="link" href={to.network(network)}>
            {network}
          </a>
        )}
      </li>
    ))}
  </ul>
);

const Others = ({ others }: { others: Details['others'] }) => (
  <section class="column tight">
    <h3>Other tasks of its slot</h3>
    <ul class="task-others">
      {others.map(({ summary: { id, phase, version, why }, createdAt }) => (
        <li key={id}>
          <a href={addressOfTask(id)}>
            <Cell phase={phase} version={version} />
            <span>{PHASES[phase].word}</span>
            <span class="clip soft">{why}</span>
            <span class="soft">
              <Ago time={createdAt} />
            </span>
          </a>
        </li>
      ))}
    </ul>
  </section>
);
