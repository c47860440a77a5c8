/**
 * Lists the revisions of a service (the stored versions of its spec), each with a button to roll back to it. `outage`
 * is set while the server cannot confirm that its cluster state is current. A status is shown as a `tone` (its colour)
 * and a `word` (its label).
 */
import { Undo2 } from 'lucide-preact';
import { useState } from 'preact/hooks';
import type { ServiceSummary } from '../../protocol/picture.js';
import type { ServiceRevisionSummary } from '../../protocol/services.js';
import { ActionButton } from '../actions/action-button.js';
import { urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { outage } from '../link/cluster.js';
import { Button } from '../ui/button.js';
import { findProblemStatus } from '../ui/object-status.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { StatusBadge, Tag } from '../ui/status.js';
import type { DisplayStatus } from '../ui/tone.js';
import { RelativeTime, Differences } from '../ui/text.js';
import { formatCount } from '../ui/format.js';

const REVISIONS_MAX = 4;
const DIFFERENCES_MAX = 5;

export function ServiceRevisionList({ service }: { service: ServiceSummary }) {
  const response = useServerCall('service.revisions', { service: service.name });
  const [isExpanded, setExpanded] = useState(false);
  if (!response.data && outage.value)
    return (
      <EmptyState title="The revisions cannot be read now">
        <p>They appear when a majority of the managers answers again.</p>
      </EmptyState>
    );
  return (
    <WithResponse response={response}>
      {(revisions) => (
        <>
          {revisions.length === 0 && <EmptyState title="No revision is recorded yet" />}
          <ol class="list">
            {revisions.slice(0, isExpanded ? undefined : REVISIONS_MAX).map((revision, index) => (
              <RevisionItem key={revision.number} service={service} revision={revision} isCurrent={index === 0} />
            ))}
          </ol>
          {!isExpanded && revisions.length > REVISIONS_MAX && (
            <div class="table-more">
              <Button variant="quiet" onClick={() => setExpanded(true)}>
                Show {formatCount(revisions.length - REVISIONS_MAX, 'older revision')}
              </Button>
            </div>
          )}
        </>
      )}
    </WithResponse>
  );
}

/** `untried`: the revision has not run yet, or its update is not over. */
const OUTCOME_STATUSES: Record<ServiceRevisionSummary['outcome'], DisplayStatus> = {
  well: { tone: 'good', word: 'Stable' },
  failed: { tone: 'warn', word: 'Failed' },
  untried: { tone: 'idle', word: 'Not verified' },
};

/** `problemStatus`: the service's current problem, if this is its current revision. */
function getRevisionStatus(
  { outcome, hasRelapsed }: ServiceRevisionSummary,
  problemStatus: DisplayStatus | undefined,
): DisplayStatus {
  if (hasRelapsed) return { tone: problemStatus?.tone ?? 'warn', word: 'Stable, then crashed' };
  if (outcome === 'well' && problemStatus)
    return { tone: problemStatus.tone, word: `Stable, but now: ${problemStatus.word.toLowerCase()}` };
  return outcome === 'failed' && problemStatus
    ? { ...OUTCOME_STATUSES.failed, tone: problemStatus.tone }
    : OUTCOME_STATUSES[outcome];
}

/** `restores` is the number of the revision that a rollback returned to, or 0 if that one is no longer kept. */
function describeCause({ cause, author, restores }: ServiceRevisionSummary): string {
  const by = author && ` by ${author}`;
  const descriptions = {
    found: 'Existed before the history began',
    created: `Created${by}`,
    updated: `Updated${by}`,
    auto_updated: 'Updated automatically',
    rolled_back: `Rolled back${restores > 0 ? ` to ${restores}` : ''}${by}`,
  };
  return descriptions[cause];
}

/**
 * `deploy` is the number of the stack deploy that created the revision, or 0. `isInForce`: the service has this
 * revision's spec now. After a rollback, that is true of an older revision too.
 */
function RevisionItem({
  service,
  revision,
  isCurrent,
}: {
  service: ServiceSummary;
  revision: ServiceRevisionSummary;
  isCurrent: boolean;
}) {
  const { number, createdAt, deploy, isInForce } = revision;
  const { name, stack } = service;
  return (
    <li class="service-record">
      <div class="column tight">
        <div>
          <div class="row">
            <h3>Revision {number}</h3>
            {isCurrent && <Tag tone="busy">current</Tag>}
            <StatusBadge {...getRevisionStatus(revision, isCurrent ? findProblemStatus('service', name) : undefined)} />
          </div>
          <p class="soft small">
            <bdi>{describeCause(revision)}</bdi>, <RelativeTime time={createdAt} />
            {deploy > 0 && stack && (
              <>
                , in{' '}
                <a href={urls.stack(stack)}>
                  revision {deploy} of stack {stack}
                </a>
              </>
            )}
          </p>
        </div>
        <Changes {...revision} />
      </div>
      {!isInForce && (
        <ActionButton
          icon={Undo2}
          label={`Return to this one: revision ${number}`}
          action={{ kind: 'roll-back', service: name, revision: number }}
        >
          Return to this one
        </ActionButton>
      )}
    </li>
  );
}

/** `differences` is null if the previous revision is no longer kept. Then only the image is shown. */
function Changes({ differences, image }: ServiceRevisionSummary) {
  const [isExpanded, setExpanded] = useState(false);
  const allDifferences = differences ?? [{ key: 'image', old: null, new: image }];
  const shown = isExpanded ? allDifferences : allDifferences.slice(0, DIFFERENCES_MAX);
  return (
    <>
      <Differences differences={shown} />
      {shown.length < allDifferences.length && (
        <div>
          <Button variant="quiet" onClick={() => setExpanded(true)}>
            Show {formatCount(allDifferences.length - shown.length, 'more change')}
          </Button>
        </div>
      )}
    </>
  );
}
