/** Turns a deploy request into a revision of the stack. Once that is stored, the leader runs the deploy. Pure. */
import { cut } from '../../../lib/cut.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { allowGainedRoutes } from '../../../model/access/confined-by.js';
import { FAULTS_LEVEL, SOURCES_LEVEL } from '../../../model/features/table.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { checkRollbackWithin } from '../../../model/revision/rollback-within.js';
import { boundedSources, sourcesOf } from '../../../model/revision/sources.js';
import {
  isSameStack,
  isUnderWay,
  lastRequested,
  rollbackTarget,
  sinceRemoval,
} from '../../../model/revision/stack-history.js';
import { checkStackSize } from '../../../model/revision/stack-size.js';
import type { DeployStackRequest } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { Holder } from '../../../proto/rpc/caller.js';
import type { Service, StackRevision } from '../../../proto/types.js';
import { createConfinement } from '../../access/roles/confined.js';
import { checkNoOlderData } from '../../rules/directories/older-data.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { assertServiceVersion } from '../../rules/objects/versions.js';
import { readSpec } from '../../rules/specs/service-writes.js';
import type { Moment } from '../../rules/tasks/plan.js';
import { withStoredIds } from '../../rules/validate/against-stored.js';
import { atLeastZero, invalid, ofService } from '../../rules/validate/problem.js';
import { checkSites } from '../../rules/validate/routes.js';
import { withCreatedSecrets } from '../../store/draft.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import { checkConversion } from './conversion.js';
import { changedFolders, withFolders } from './folders.js';
import { foundState } from './found.js';
import { forgottenOf } from './kept.js';
import { undoing } from './removal.js';
import { contentOf, ended, revisionOf, write, type Work } from './revision.js';
import { checkObjectsExist, loginsFor } from './rollback.js';
import { awaitedByRoutes } from './route-moves.js';
import { loginOf, servicesOf } from './stack.js';
import { isChange } from './steps.js';
import { findRestoredValues, recordDeployedValues, withUpdatedReferences, type VariableUpdate } from './variables.js';

export interface Acceptance {
  /** Empty if the request needs no revision. */
  changes: StoreChange[];
  /** The revision that the request describes, even if it is not stored. */
  asked: StackRevision;
}

interface Asker {
  author: string;
  /** The user's grant. Undefined for an administrator without a named grant. */
  holder?: Holder | undefined;
}

/** Throws DEPLOY_OVERTAKEN, OLDER_DATA, STACK_TOO_LARGE, OUT_OF_DATE, and the validation errors of specifications. */
export function accept(
  before: Moment,
  request: DeployStackRequest,
  { author, holder }: Asker,
  update?: VariableUpdate,
): Acceptance {
  const valueChanges = update?.changes ?? [];
  const view = withCreatedSecrets(before.view, valueChanges);
  const moment = { ...before, view };
  const { stack, id, restores, rollback_on_failure, rollback_within, timeout, convert_folders: folders } = request;
  const stored = view.stackRevisions.byStack(stack);
  const forgotten = forgottenOf(view, stored);
  const history = stored.filter((revision) => !forgotten.includes(revision));
  checkRequest(request, history);
  const live = servicesOf(view, stack);
  const work = planWork(view, request, live, update);
  checkSites(view, { specs: work.changed.map(({ spec }) => spec), removed: request.remove_services }, moment.now);
  const state = foundState(moment, sinceRemoval(history), live);
  const next = (stored.at(-1)?.number ?? 0) + 1;
  const found = state ? [withFolders(moment, revisionOf(stack, next, state))] : [];
  const content = contentOf(work, live, restores === 0 ? 'deployed' : 'rolled_back');
  const restored = history.find(({ number }) => number === restores);
  const confinements = work.changed.flatMap(({ spec }) => {
    const { name } = spec;
    const present = view.services.byName(name);
    const former = restored?.confinements[name];
    const confinement =
      createConfinement(view, holder, present) ?? (former && allowGainedRoutes(former, present?.spec, spec));
    return confinement ? [[name, confinement] as const] : [];
  });
  const drafted = revisionOf(stack, next + found.length, {
    ...content,
    confinements: { ...content.confinements, ...Object.fromEntries(confinements) },
    author,
    name: clusterLevel(view) < FAULTS_LEVEL ? '' : nameOf(request, history),
    sources:
      clusterLevel(view) < SOURCES_LEVEL ? null : boundedSources(request.sources ?? sourcesOf(history, restored)),
    deployed_values: restored
      ? findRestoredValues(history, restored)
      : recordDeployedValues(view, request, content.services, update),
    request_id: id,
    accept_older_data: request.accept_older_data ?? false,
    restores,
    rollback_on_failure,
    timeout,
    rollback_within,
    routes_await: restores === 0 ? awaitedByRoutes(view, work, history.at(-1)) : [],
    conversion: folders.length > 0 ? { folders, phase: 'copying', paused: [] } : null,
    logins: Object.fromEntries(
      work.changed.map(({ spec }) => [spec.name, loginOf(spec)] as const).filter(([, login]) => login),
    ),
  });
  const plain = withFolders(moment, drafted, { target: restored, lost: request.lost_folders });
  const last = history.at(-1);
  if (valueChanges.length === 0 && !isNeeded(moment, plain, last)) return { changes: [], asked: plain };
  checkObjectsExist(moment, plain);
  checkConversion(view, plain);
  if (!plain.accept_older_data)
    checkNoOlderData(
      moment,
      work.changed.map(({ spec }) => spec),
      request.remove_services,
    );
  const target = rollback_on_failure ? rollbackTarget([...history, ...found, plain]) : undefined;
  // Inherit the logins that a superseded deploy has saved for its rollback, since it may have removed a service
  // already.
  const inherited = target && target === rollbackTarget(history) ? last?.former_logins : {};
  const asked = undoing(history, {
    ...plain,
    former_logins: { ...loginsFor(target, live), ...inherited },
  });
  [...found, asked].forEach(checkStackSize);
  const message = `revision ${asked.number} has taken over`;
  const superseded =
    last && isUnderWay(last) ? [write('update', ended(moment, last, { state: 'superseded', message }))] : [];
  const created = [...found, asked].map((one) => write('create', one));
  return {
    changes: [...forgotten.map((one) => write('remove', one)), ...superseded, ...valueChanges, ...created],
    asked,
  };
}

function checkRequest(request: DeployStackRequest, history: readonly StackRevision[]): void {
  const { stack, id, follows, restores, services, remove_services } = request;
  if (stack === '') throw swarmError('MISSING_FIELD', { field: 'stack', expected: 'the name of a stack' });
  if (id === '') throw swarmError('MISSING_FIELD', { field: 'id', expected: 'an id that no other request has' });
  atLeastZero('timeout', request.timeout);
  checkRollbackWithin(request.rollback_within);
  if (request.rollback_within > 0 && !request.rollback_on_failure)
    throw invalid('rollback_on_failure', 'false', 'true, since rollback_within is set');
  for (const names of [remove_services, services.map(({ spec }) => spec?.name ?? '')]) {
    const twice = names.find((name, at) => names.indexOf(name) !== at);
    if (twice !== undefined) throw invalid('service', twice, 'each name only once');
  }
  const winner = lastRequested(history);
  if (winner && winner.request_id !== follows) {
    throw swarmError('DEPLOY_OVERTAKEN', { stack, number: winner.number, by: winner.author && ` by ${winner.author}` });
  }
  if (restores === 0) return;
  if (!history.some(({ number }) => number === restores))
    throw invalid('restores', restores, 'a revision that is kept');
  if (request.set_variables.length > 0) throw invalid('restores', restores, '0, since set_variables is set');
  if (request.rollback_on_failure) throw invalid('rollback_on_failure', 'true', 'false: a rollback is not rolled back');
}

function nameOf({ name, restores }: DeployStackRequest, history: readonly StackRevision[]): string {
  const text = name || (history.find(({ number }) => number === restores)?.name ?? '');
  return cut(text.replace(/[\p{Cc}\s]+/gu, ' ').trim(), limits.release_name_bytes_max);
}

function planWork(
  view: StoreView,
  request: DeployStackRequest,
  live: readonly Service[],
  update?: VariableUpdate,
): Work {
  const byName = new Map(live.map((service) => [service.spec.name, service]));
  const removed = request.remove_services.flatMap((name) => byName.get(name) ?? []);
  for (const { spec } of removed) byName.delete(spec.name);
  const changed = request.services.map(({ spec: input, version, keeps_replicas, forces, run_skipped }) => {
    const read = ofService(input?.name ?? '', () =>
      withStoredIds(view, withUpdatedReferences(readSpec(input), update)),
    );
    if (read.labels[STACK_LABEL] !== request.stack) {
      throw invalid(
        `label ${STACK_LABEL} of service ${read.name}`,
        read.labels[STACK_LABEL] ?? '',
        `"${request.stack}"`,
      );
    }
    const current = byName.get(read.name) ?? null;
    const spec = current && version > 0 ? assertServiceVersion(current, version).current(read) : read;
    return { current, spec, keeps_replicas, forces, run_skipped: run_skipped && current !== null };
  });
  return { removed, changed };
}

/**
 * Whether the request needs a new revision. Even if it changes no service, it may change what happens to the last
 * deploy.
 */
function isNeeded(moment: Moment, asked: StackRevision, last: StackRevision | undefined): boolean {
  if (asked.steps.some((step) => isChange(moment, asked, step))) return true;
  if (changedFolders(moment.view, asked).length > 0) return true;
  if (!last || last.state === 'succeeded') return false;
  // The cause of the last failure may be gone. Only a new revision can succeed, and clear the problem in `swarm
  // status`.
  if (!isUnderWay(last)) return true;
  const asksMore =
    (asked.rollback_on_failure && !last.rollback_on_failure) ||
    asked.rollback_within > last.rollback_within ||
    (asked.timeout > 0 && asked.timeout !== last.timeout);
  return asksMore || last.state === 'applying' || !isSameStack(last.services, asked.services);
}
