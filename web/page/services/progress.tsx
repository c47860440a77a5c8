/**
 * The progress card of a service: an update that is in progress, paused or recently completed, or the last run of a
 * job. The field `of` says whether it is an update, a rollback or a job's run. In the state `holding`, canaries are up
 * and wait for a user to promote them. A `tone` is a status colour, and `bars` are the tasks' rows in the waterfall
 * chart.
 */
import type { ServiceSummary } from '../../protocol/picture.js';
import type { ServiceRolloutProgress } from '../../protocol/services.js';
import { AdviceText } from '../actions/advice.js';
import { Card } from '../ui/layout.js';
import { findProblemStatus } from '../ui/object-status.js';
import { Meter, StatusBadge } from '../ui/status.js';
import type { DisplayStatus } from '../ui/tone.js';
import { RelativeTime } from '../ui/text.js';
import { formatElapsed } from './waterfall-scale.js';
import { Waterfall } from './waterfall.js';

const TITLES = { update: 'Update', rollback: 'Rollback', run: 'Last run' };

function getProgressStatus(
  { of, state }: ServiceRolloutProgress,
  problemStatus: DisplayStatus | undefined,
): DisplayStatus {
  if (state === 'under_way') return { tone: 'busy', word: 'Under way' };
  if (state === 'holding') return { tone: 'busy', word: 'Waits for promotion' };
  if (state === 'failed') return { tone: problemStatus?.tone ?? 'warn', word: of === 'run' ? 'Failed' : 'Paused' };
  // Avoid green if the service has a problem, since its tasks may have crashed after the update.
  return { tone: problemStatus ? 'idle' : 'good', word: 'Completed' };
}

export function ProgressCard({ service, progress }: { service: ServiceSummary; progress: ServiceRolloutProgress }) {
  const { of, state, done, wanted, count, sentences, since, until, bars } = progress;
  const status = getProgressStatus(progress, findProblemStatus('service', service.name));
  const isCompleted = state === 'completed';
  return (
    <Card
      title={TITLES[of]}
      aside={
        <>
          <span class="soft">
            Began <RelativeTime time={since} />
            {isCompleted && until !== null && `, took ${formatElapsed(until - since)}`}
          </span>
          <StatusBadge {...status} />
        </>
      }
    >
      <div class="column">
        {(!isCompleted || sentences.length > 0) && (
          <div class="column tight service-progress">
            {!isCompleted && <strong>{count}</strong>}
            {!isCompleted && <Meter label={count} share={done / wanted} tone={status.tone} />}
            {sentences.map((text) => (
              <p key={text} class="soft">
                <AdviceText text={text} />
              </p>
            ))}
          </div>
        )}
        {bars.length > 0 ? (
          <Waterfall progress={progress} />
        ) : (
          isCompleted && <p class="soft">No tasks were created, or they are no longer in the task history.</p>
        )}
      </div>
    </Card>
  );
}
