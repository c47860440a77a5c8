/**
 * Converts a service's history to the revisions that the web UI lists, the newest first. They match `swarm service
 * history`.
 */
import type { Millis } from '../../../lib/clock.js';
import { familiarImage } from '../../../lib/human.js';
import { maskedDifferences } from '../../../model/access/passwords.js';
import { relapsesOf } from '../../../model/health/relapses.js';
import { revisionDifferences } from '../../../model/revision/changes.js';
import { isSameVersion } from '../../../model/revision/version.js';
import type { ServiceRevision } from '../../../proto/types.js';
import type { Role } from '../../protocol/messages.js';
import type { Revision } from '../../protocol/services.js';
import { differencesFor } from '../../../model/access/open-keys.js';
import type { State } from '../mirror.js';

export function revisionsOf(history: readonly ServiceRevision[], state: State, role: Role, now: Millis): Revision[] {
  const present = history.at(-1);
  if (!present) return [];
  const networks = [...state.networks.values()];
  const relapses = relapsesOf(history, state.tasks.byService(present.service_id), now);
  return history.toReversed().map((revision) => {
    const differences = revisionDifferences(revision, history, networks);
    return {
      number: revision.number,
      createdAt: revision.created_at,
      author: revision.author,
      cause: revision.cause,
      restores: revision.restores,
      deploy: revision.stack_revision,
      outcome: revision.outcome,
      hasRelapsed: relapses.has(revision.number),
      isInForce: isSameVersion(revision.spec, present.spec),
      image: familiarImage(revision.spec.task_template.container_spec.image),
      differences: differences ? maskedDifferences(differencesFor(role, differences)) : null,
    };
  });
}
