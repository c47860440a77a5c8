/**
 * Converts the stored versions of a service's spec (its revisions) to the list that the web UI shows, the newest first.
 * It matches `swarm service history`. `state` is the server's cached copy of the cluster's state. In each entry:
 * - `restores` is the revision that a rollback returned to.
 * - `deploy` is the number of the stack's deploy that made the revision.
 * - `hasRelapsed`: it was stable at first, but its latest tasks failed repeatedly.
 * - `isInForce`: the service has its spec now.
 */
import type { Millis } from '../../../lib/clock.js';
import { formatFamiliarImage } from '../../../lib/human.js';
import { maskDifferences } from '../../../model/access/passwords.js';
import { findRelapsedRevisions } from '../../../model/health/relapses.js';
import { diffServiceRevision } from '../../../model/revision/changes.js';
import { isSameVersion } from '../../../model/revision/version.js';
import type { ServiceRevision } from '../../../proto/types.js';
import type { Role } from '../../protocol/messages.js';
import type { ServiceRevisionSummary } from '../../protocol/services.js';
import { hideDifferenceValues } from '../../../model/access/visible-keys.js';
import type { MirrorState } from '../mirror.js';

export function toRevisionSummaries(
  history: readonly ServiceRevision[],
  state: MirrorState,
  role: Role,
  now: Millis,
): ServiceRevisionSummary[] {
  const current = history.at(-1);
  if (!current) return [];
  const networks = [...state.networks.values()];
  const relapses = findRelapsedRevisions(history, state.tasks.byService(current.service_id), now);
  return history.toReversed().map((revision) => {
    const differences = diffServiceRevision(revision, history, networks);
    return {
      number: revision.number,
      createdAt: revision.created_at,
      author: revision.author,
      cause: revision.cause,
      restores: revision.restores,
      deploy: revision.stack_revision,
      outcome: revision.outcome,
      hasRelapsed: relapses.has(revision.number),
      isInForce: isSameVersion(revision.spec, current.spec),
      image: formatFamiliarImage(revision.spec.task_template.container_spec.image),
      differences: differences ? maskDifferences(hideDifferenceValues(role, differences)) : null,
    };
  });
}
