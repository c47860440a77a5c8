/**
 * The progress card of a service: an update that is in progress, paused or recently completed, or the last run of a
 * job.
 */
import type { ServiceSummary } from '../../protocol/picture.js';
import type { Progress } from '../../protocol/services.js';
import { Card } from '../ui/layout.js';
import { troubleWith } from '../ui/standing.js';
import { Meter, Status } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';
import { Ago, Sentence } from '../ui/text.js';
import { tookText } from './ruler.js';
import { Waterfall } from './waterfall.js';

const TITLES = { update: 'Update', rollback: 'Rollback', run: 'Last run' };

function standingOf({ of, state }: Progress, trouble: Standing | undefined): Standing {
  if (state === 'under_way') return { tone: 'busy', word: 'Under way' };
  if (state === 'holding') return { tone: 'busy', word: 'Waits for promotion' };
  if (state === 'failed') return { tone: trouble?.tone ?? 'warn', word: of === 'run' ? 'Failed' : 'Paused' };
  // Avoid green if the service has a problem, since its tasks may have crashed after the update.
  return { tone: trouble ? 'idle' : 'good', word: 'Completed' };
}

export function ProgressCard({ service, progress }: { service: ServiceSummary; progress: Progress }) {
  const { of, state, done, wanted, count, sentences, since, until, bars } = progress;
  const standing = standingOf(progress, troubleWith('service', service.name));
  const isOver = state === 'completed';
  return (
    <Card
      title={TITLES[of]}
      aside={
        <>
          <span class="soft">
            Began <Ago time={since} />
            {isOver && until !== null && `, took ${tookText(until - since)}`}
          </span>
          <Status {...standing} />
        </>
      }
    >
      <div class="column">
        {(!isOver || sentences.length > 0) && (
          <div class="column tight service-progress">
            {!isOver && <strong>{count}</strong>}
            {!isOver && <Meter label={count} share={done / wanted} tone={standing.tone} />}
            {sentences.map((text) => (
              <p key={text} class="soft">
                <Sentence text={text} />
              </p>
            ))}
          </div>
        )}
        {bars.length > 0 ? (
          <Waterfall progress={progress} />
        ) : (
          isOver && <p class="soft">No tasks were created, or they are no longer in the task history.</p>
        )}
      </div>
    </Card>
  );
}
