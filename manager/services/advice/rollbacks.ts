/** Makes the writes of an advised rollback, with consent to all that it asks about data. */
import { swarmError } from '../../../lib/errors.js';
import type { AdvisedCommand } from '../../../model/advice/trials.js';
import type { ProposedServices } from '../../../model/dataset/comparison.js';
import { findRollbackTarget, hasRevisionFailed } from '../../../model/revision/stack-history.js';
import { sortForDeploy } from '../../../model/stack/deploy-order.js';
import { ANY_DATA_CONSENT, findDataRisks } from '../../rules/datasets/changes.js';
import { resolveService } from '../../rules/objects/resolve.js';
import { findLaterVersion } from '../../rules/specs/later-version.js';
import { buildRevisionRollback, buildServiceRollback } from '../../rules/specs/service-writes.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { buildRevisionContent, createStackRevision } from '../deploys/revision.js';
import { listStackServices } from '../deploys/stack.js';
import { applyStep } from '../deploys/steps.js';

type Rollback = AdvisedCommand & { kind: 'rollback' };
/** Later decisions must see the changes in the moment's view. */
type DraftWriter = (changes: readonly StoreChange[]) => void;

/** Returns the texts of its questions. Throws what the real command would throw. */
export const draftRollback = (moment: StoreMoment, rollback: Rollback, write: DraftWriter): string[] =>
  (rollback.stack === '' ? draftServiceRollback : draftStackRollback)(moment, rollback, write);

/** An earlier image on converted data is no way back, even with consent: it would fail, or damage the data. */
function listQuestions(moment: StoreMoment, proposed: ProposedServices, isStackRollback: boolean): string[] {
  for (const spec of proposed.specs) {
    const later = findLaterVersion(moment.view, spec, proposed.specs, isStackRollback);
    if (later) throw swarmError('EARLIER_IMAGE', { changes: `${spec.name}: ${later.risk}` });
  }
  return findDataRisks(moment, proposed).questions.map(({ text }) => text);
}

function draftServiceRollback(moment: StoreMoment, { service, revision }: Rollback, write: DraftWriter): string[] {
  const stored = resolveService(moment.view, service);
  const consent = { author: '', ...ANY_DATA_CONSENT };
  const changes = revision
    ? buildRevisionRollback(moment, stored, revision, consent)
    : buildServiceRollback(moment, stored, consent);
  const specs = changes.flatMap(({ kind, object }) => (kind === 'service' ? object.spec : []));
  const questions = listQuestions(moment, { specs, remove_services: [] }, false);
  write(changes);
  return questions;
}

function draftStackRollback(moment: StoreMoment, { stack, revision: number }: Rollback, write: DraftWriter): string[] {
  const history = moment.view.stackRevisions.byStack(stack);
  const target = number ? history.find((each) => each.number === number) : findRollbackTarget(history);
  if (!target) throw swarmError('NO_EARLIER_REVISION', { stack, condition: 'succeeded' });
  if (!number && hasRevisionFailed(target))
    throw swarmError('EARLIER_REVISION_FAILED', { stack, number: target.number });
  if (target.services.length === 0) throw swarmError('REVISION_EMPTY', { stack, number: target.number });
  const live = listStackServices(moment.view, stack);
  const removed = live.filter(({ spec }) => !target.services.some(({ name }) => name === spec.name));
  const changed = target.services.map((spec) => ({
    spec,
    current: live.find((service) => service.spec.name === spec.name) ?? null,
  }));
  const remove_services = removed.map(({ spec }) => spec.name);
  const questions = listQuestions(moment, { specs: target.services, remove_services }, true);
  const revision = createStackRevision(stack, (history.at(-1)?.number ?? 0) + 1, {
    ...buildRevisionContent({ removed, changed: sortForDeploy(changed) }, live, 'rolled_back'),
    restores: target.number,
    request_id: 'trial',
    consents: ['OLDER_DATA'],
  });
  for (const step of revision.steps) {
    const changes = applyStep({ ...moment, newId: () => `trial-${step.service}` }, revision, step);
    // A step that only records who is responsible for a service starts no task.
    if (step.removes || changes.some(({ kind }) => kind === 'service_revision')) write(changes);
  }
  return questions;
}
