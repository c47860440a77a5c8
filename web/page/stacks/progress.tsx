/**
 * Shows the rollout of a stack's revision until it ends. If the revision is rolled back, the rollback's progress
 * appears below it. A `tone` is a status colour, and `share` is the completed fraction.
 */
import './stacks.css';
import { ScrollText, Undo2 } from 'lucide-preact';
import { parseTime } from '../../../lib/clock.js';
import type { DeployFailureDetails, StackRevisionSummary, ServiceProgress } from '../../protocol/stacks.js';
import { AdviceText } from '../actions/advice.js';
import { ActionButton } from '../actions/action-button.js';
import { getRollbackLabel, toRollbackAction } from '../actions/rollback-action.js';
import { urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { now } from '../link/time.js';
import { CanaryCards } from '../services/canary-cards.js';
import { LinkButton } from '../ui/button.js';
import { compareByUrgency } from '../ui/object-status.js';
import { WithResponse } from '../ui/states.js';
import { Meter, Notice, ToneIcon } from '../ui/status.js';
import type { DisplayStatus } from '../ui/tone.js';
import { formatShortDuration } from '../ui/format.js';
import { stripStackPrefix, describeRevisionOrigin } from './stack-status.js';

const SERVICES_MAX = 20;

const PHASE_STATUSES: Record<ServiceProgress['phase'], DisplayStatus> = {
  queued: { tone: 'idle', word: 'Not started' },
  waiting: { tone: 'busy', word: 'Under way' },
  awaits_promotion: { tone: 'busy', word: 'Waits for a promotion' },
  done: { tone: 'good', word: 'Done' },
  failed: { tone: 'bad', word: 'Failed' },
};

/**
 * `rollback` is the number of the revision that rolls this one back, or 0. `obstacle` says why the progress may be out
 * of date, or is "".
 */
export function DeployProgress({ stack, revision: number }: { stack: string; revision: number }) {
  return (
    <WithResponse response={useServerCall('stack.progress', { stack, revision: number })}>
      {({ revision, services, rollback, obstacle, warnings, log = [], failure }) => (
        <div class="column">
          <div role="status">
            <Headline revision={revision} />
          </div>
          {[obstacle, ...warnings].filter(Boolean).map((text) => (
            <Notice key={text} tone="warn">
              <AdviceText text={text} />
            </Notice>
          ))}
          {services.length > 0 && (
            <ServiceProgressList stack={stack} services={services} shownCause={revision.message} />
          )}
          {log.length > 0 && <pre class="output">{log.join('\n')}</pre>}
          {revision.isUnderWay && <CanaryCards stack={stack} />}
          {failure ? (
            <Aftermath stack={stack} number={number} failure={failure} rollback={rollback} />
          ) : (
            rollback > 0 && <DeployProgress stack={stack} revision={rollback} />
          )}
        </div>
      )}
    </WithResponse>
  );
}

/**
 * A `faulty` revision was rolled out successfully, but then had a problem such as crashes or HTTP errors. While
 * `applying`, the leader stores the services' specifications, and while `converging`, it waits for their tasks.
 */
function Headline({ revision }: { revision: StackRevisionSummary }) {
  const { number, state, message, createdAt, endedAt } = revision;
  const elapsed = formatShortDuration(
    Math.max(1_000, (endedAt === '' ? now.value : parseTime(endedAt)) - parseTime(createdAt)),
  );
  const [tone, stateText] = (
    {
      applying: ['busy', 'is under way'],
      converging: ['busy', 'is under way'],
      succeeded: ['good', 'has succeeded'],
      faulty: ['bad', 'is faulty'],
      failed: ['bad', 'has failed'],
      superseded: ['idle', 'was superseded'],
      untried: ['idle', 'is stored, and its services are stopped'],
    } as const
  )[state];
  return (
    <Notice tone={tone}>
      <div class="row">
        <strong>
          Revision {number} {stateText}
        </strong>
        <span>{describeRevisionOrigin(revision)}</span>
        <span class="push soft" aria-hidden={revision.isUnderWay}>
          {elapsed}
        </span>
      </div>
      {message && (
        <p>
          <AdviceText text={message} />
        </p>
      )}
    </Notice>
  );
}

interface AftermathProps {
  stack: string;
  number: number;
  failure: DeployFailureDetails;
  rollback: number;
}

/** The progress ends with the failure, so this looks for the revision that follows it, such as a user's rollback. */
function Aftermath({ stack, number, failure, rollback }: AftermathProps) {
  const { revisions = [] } = useServerCall('stack.revisions', { stack }).data ?? {};
  const next = rollback || revisions.findLast((revision) => revision.number > number)?.number;
  return (
    <>
      {failure.tasks.map(({ name, lines }) => (
        <div key={name} class="column tight">
          <span class="soft small">Last lines of {name}</span>
          <pre class="output">{lines.join('\n')}</pre>
        </div>
      ))}
      {next ? <DeployProgress stack={stack} revision={next} /> : <FailureActions stack={stack} {...failure} />}
    </>
  );
}

const FailureActions = ({ stack, serving, goodRevision, upgradeRestore }: DeployFailureDetails & { stack: string }) => (
  <>
    {serving.map((text) => (
      <p key={text}>
        <AdviceText text={text} />
      </p>
    ))}
    {upgradeRestore && <p>The new image may have converted the data. Only a restore brings back the old data.</p>}
    <div class="row">
      {upgradeRestore && (
        <ActionButton variant="primary" icon={Undo2} action={toRollbackAction(upgradeRestore)}>
          {getRollbackLabel(upgradeRestore)}
        </ActionButton>
      )}
      {goodRevision > 0 && (
        <ActionButton icon={Undo2} action={{ kind: 'roll-back-stack', stack, revision: goodRevision }}>
          Roll back
        </ActionButton>
      )}
      <LinkButton icon={ScrollText} href={urls.logs({ stack })}>
        Logs
      </LinkButton>
    </div>
  </>
);

interface ServiceProgressListProps {
  stack: string;
  services: readonly ServiceProgress[];
  /** The headline has this text, so no service repeats it. */
  shownCause: string;
}

/** For a large stack, shows only the services that most need attention, in the order of the deploy. */
function ServiceProgressList({ stack, services, shownCause }: ServiceProgressListProps) {
  const urgent = new Set(
    services
      .toSorted((a, b) => compareByUrgency(PHASE_STATUSES[a.phase], PHASE_STATUSES[b.phase]))
      .slice(0, SERVICES_MAX),
  );
  const doneCount = services.filter(({ phase }) => phase === 'done').length;
  return (
    <ul class="stacks-progress" aria-label="Services">
      {services
        .filter((service) => urgent.has(service))
        .map(({ name, phase, text, share, remarks }, index) => (
          <li key={index}>
            <ToneIcon tone={PHASE_STATUSES[phase].tone} />
            <a class="name clip" href={urls.service(name)}>
              {stripStackPrefix(stack, name)}
            </a>
            <Meter label={PHASE_STATUSES[phase].word} share={share} tone={PHASE_STATUSES[phase].tone} />
            <span class="soft small">{text}</span>
            {remarks
              .filter((remark) => !shownCause.endsWith(remark))
              .map((remark) => (
                <p key={remark} class="small">
                  <AdviceText text={remark} />
                </p>
              ))}
          </li>
        ))}
      {services.length > urgent.size && (
        <li class="soft small">
          <p>
            {doneCount} of {services.length} services are done.
          </p>
        </li>
      )}
    </ul>
  );
}
