/**
 * Shows the rollout of a stack's revision until it ends. If the revision is rolled back, the rollback's progress
 * appears below it.
 */
import './stacks.css';
import { parseTime } from '../../../lib/clock.js';
import type { Revision, ServiceProgress } from '../../protocol/stacks.js';
import { to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { now } from '../link/time.js';
import { Trials } from '../services/trials.js';
import { byUrgency } from '../ui/standing.js';
import { Answered } from '../ui/states.js';
import { Meter, Notice, ToneIcon } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';
import { Sentence } from '../ui/text.js';
import { spanText } from '../ui/words.js';
import { keyIn, originText } from './standing.js';

const SERVICES_MAX = 20;

const PHASES: Record<ServiceProgress['phase'], Standing> = {
  queued: { tone: 'idle', word: 'Not started' },
  waiting: { tone: 'busy', word: 'Under way' },
  awaits_promotion: { tone: 'busy', word: 'Waits for a promotion' },
  done: { tone: 'good', word: 'Done' },
  failed: { tone: 'bad', word: 'Failed' },
};

export function DeployProgress({ stack, revision: number }: { stack: string; revision: number }) {
  return (
    <Answered answer={useAnswer('stack.progress', { stack, revision: number })}>
      {({ revision, services, rollback, obstacle, warnings }) => (
        <div class="column">
          <div role="status">
            <Headline revision={revision} />
          </div>
          {[obstacle, ...warnings].filter(Boolean).map((text) => (
            <Notice key={text} tone="warn">
              <Sentence text={text} />
            </Notice>
          ))}
          {services.length > 0 && <Services stack={stack} services={services} />}
          {revision.isUnderWay && <Trials stack={stack} />}
          {rollback > 0 && <DeployProgress stack={stack} revision={rollback} />}
        </div>
      )}
    </Answered>
  );
}

function Headline({ revision }: { revision: Revision }) {
  const { number, state, message, createdAt, endedAt } = revision;
  const span = spanText(Math.max(1_000, (endedAt === '' ? now.value : parseTime(endedAt)) - parseTime(createdAt)));
  const [tone, what] = (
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
          Revision {number} {what}
        </strong>
        <span>{originText(revision)}</span>
        <span class="push soft" aria-hidden={revision.isUnderWay}>
          {span}
        </span>
      </div>
      {message && (
        <p>
          <Sentence text={message} />
        </p>
      )}
    </Notice>
  );
}

/** For a large stack, shows only the services that most need attention, in the order of the deploy. */
function Services({ stack, services }: { stack: string; services: readonly ServiceProgress[] }) {
  const urgent = new Set(
    services.toSorted((a, b) => byUrgency(PHASES[a.phase], PHASES[b.phase])).slice(0, SERVICES_MAX),
  );
  const done = services.filter(({ phase }) => phase === 'done').length;
  return (
    <ul class="stacks-progress" aria-label="Services">
      {services
        .filter((one) => urgent.has(one))
        .map(({ name, phase, text, share, remarks }, index) => (
          <li key={index}>
            <ToneIcon tone={PHASES[phase].tone} />
            <a class="name clip" href={to.service(name)}>
              {keyIn(stack, name)}
            </a>
            <Meter label={PHASES[phase].word} share={share} tone={PHASES[phase].tone} />
            <span class="soft small">{text}</span>
            {remarks.map((remark) => (
              <p key={remark} class="small">
                <Sentence text={remark} />
              </p>
            ))}
          </li>
        ))}
      {services.length > urgent.size && (
        <li class="soft small">
          <p>
            {done} of {services.length} services are done.
          </p>
        </li>
      )}
    </ul>
  );
}
