/**
 * Turns a deploy request into a revision of the stack, the stored record that the leader then carries out. In the
 * request, `restores` is the number of the revision to which a rollback returns, or 0. `follows` is the id of the last
 * request that the client's plan has seen. `rollback_within` is how long after a successful deploy a failure still
 * causes a rollback. Pure.
 */
import { truncateToBytes } from '../../../lib/truncate.js';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { allowAddedRoutes } from '../../../model/access/confinement-update.js';
import { checkRenamesPruned } from '../../../model/directories/renames.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { decodeConsent } from '../../../model/questions/consent.js';
import { checkAnswered, type Question } from '../../../model/questions/question.js';
import { sanitizeCommit } from '../../../model/revision/commit.js';
import { listDockerServices } from '../../../model/revision/docker-services.js';
import { validateRollbackWithin } from '../../../model/revision/rollback-within.js';
import { findDeploySources } from '../../../model/revision/sources.js';
import {
  isSameStack,
  isRevisionInProgress,
  findLastRequestedRevision,
  findRollbackTarget,
  listRevisionsSinceRemoval,
} from '../../../model/revision/stack-history.js';
import { validateStackSize } from '../../../model/revision/stack-size.js';
import type { DeployStackRequest } from '../../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { GrantHolder } from '../../../proto/rpc/caller.js';
import type { Service, StackRevision } from '../../../proto/types.js';
import { createConfinement } from '../../access/roles/confinement.js';
import { findDataRisks } from '../../rules/datasets/changes.js';
import { assertServiceVersion } from '../../rules/objects/versions.js';
import { isRollForward, planUpgradeGate } from '../../rules/specs/app-upgrades.js';
import { toValidatedSpec } from '../../rules/specs/service-writes.js';
import { withStoredIds } from '../../rules/validate/against-stored.js';
import { checkNotNegative, fieldError, withServiceContext } from '../../rules/validate/errors.js';
import { checkClusterRoutes } from '../../rules/validate/routes.js';
import { withCreatedSecrets } from '../../store/draft.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';
import { listStepConsents, withReadableConsents } from './consents.js';
import { checkConversion } from './conversion.js';
import { planDefinitionUpdate, planSources, withDefinition } from './definitions.js';
import { listChangedFolders, withFolders } from './folders.js';
import { captureFoundState } from './found-revision.js';
import { listOrphanedRevisions } from './retention.js';
import { withRemovalUndone } from './removal.js';
import { buildRevisionContent, endRevision, createStackRevision, writeRevision, type DeployWork } from './revision.js';
import { checkObjectsExist, collectLogins, mayEndInRollback } from './rollback.js';
import { listServicesAwaitedByRoutes } from './route-moves.js';
import { getRegistryLogin, listStackServices } from './stack.js';
import { isChangingStep } from './steps.js';
import {
  findRestoredValues,
  listReplacedVariables,
  recordDeployedValues,
  withUpdatedReferences,
  type VariableUpdate,
} from './variables.js';

export interface AcceptedDeploy {
  changes: StoreChange[];
  /** False if the request needs no revision. */
  isStored: boolean;
  /** The revision that the request describes, even if it is not stored. */
  requested: StackRevision;
}

interface Requester {
  author: string;
  /** The requesting user's name and role. Undefined for an administrator without a named certificate or sign-in. */
  holder?: GrantHolder | undefined;
  /** What the user must have accepted if the request changes anything, besides the questions about directories. */
  questions?: readonly Question[];
}

/**
 * Returns the writes that store the deploy. `initialSnapshot` is a view of the cluster store with the current time.
 * `variableUpdate` has the changes to the stack's stored variables that come with the deploy. Throws DEPLOY_OVERTAKEN,
 * open questions, VOLUME_HAS_SERVER, STACK_TOO_LARGE, OUT_OF_DATE, and the errors of invalid specifications.
 */
export function acceptDeploy(
  initialSnapshot: StoreMoment,
  request: DeployStackRequest,
  { author, holder, questions = [] }: Requester,
  variableUpdate?: VariableUpdate,
): AcceptedDeploy {
  const variableChanges = variableUpdate?.changes ?? [];
  const view = withCreatedSecrets(initialSnapshot.view, variableChanges);
  const snapshot = { ...initialSnapshot, view };
  const { stack, id, restores, rollback_on_failure, rollback_within, timeout, convert_folders: folders } = request;
  const stored = view.stackRevisions.byStack(stack);
  /** The revisions of an earlier stack of this name, whose removal cannot be undone. */
  const orphaned = listOrphanedRevisions(view, stored);
  const history = stored.filter((revision) => !orphaned.includes(revision));
  checkRequest(request, history);
  const liveServices = listStackServices(view, stack);
  const work = planWork(view, request, liveServices, variableUpdate);
  checkRenamesPruned(
    liveServices.filter((service) => !work.removed.includes(service)).map(({ spec }) => spec),
    work.changed.map(({ spec }) => spec),
  );
  checkClusterRoutes(
    view,
    { specs: work.changed.map(({ spec }) => spec), removed: request.remove_services },
    snapshot.now,
  );
  /**
   * Changes that were made outside of a deploy (the "found state") get a revision of their own first, so that a
   * rollback can return to them.
   */
  const untrackedState = captureFoundState(snapshot, listRevisionsSinceRemoval(history), liveServices);
  const nextNumber = (stored.at(-1)?.number ?? 0) + 1;
  const untrackedRevisions = untrackedState
    ? [
        withFolders(
          snapshot,
          createStackRevision(stack, nextNumber, { ...untrackedState, sources: findDeploySources(history) }),
        ),
      ]
    : [];
  const content = buildRevisionContent(work, liveServices, restores === 0 ? 'deployed' : 'rolled_back');
  const rollbackTarget = history.find(({ number }) => number === restores);
  const sourcesToStore = planSources(view, request, findDeploySources(history, rollbackTarget));
  /**
   * The restrictions ("confinements") of each changed service. They apply if a user with the limited role `deploy`
   * makes this request, or had deployed the version that a rollback restores.
   */
  const confinements = work.changed.flatMap(({ spec }) => {
    const { name } = spec;
    const current = view.services.byName(name);
    const former = rollbackTarget?.confinements[name];
    const confinement =
      createConfinement(view, holder, stack, current) ?? (former && allowAddedRoutes(former, current?.spec, spec));
    return confinement ? [[name, confinement] as const] : [];
  });
  const possibleUpgrades = work.changed.flatMap(({ spec }) =>
    restores === 0 || isRollForward(view, spec) ? spec : [],
  );
  const gate = request.skip_backup ? null : planUpgradeGate(view, possibleUpgrades, request.rehearse);
  const consent = decodeConsent(request);
  const dataQuestions = listDataQuestions(snapshot, request, work, liveServices);
  /**
   * `sources` are the files that the deploy has read, and `deployed_values` the variables' values. `routes_await` names
   * the services that must run before HTTP routes switch. `conversion` is set if the deploy copies host folders into
   * volumes. `logins` are registry credentials.
   */
  const drafted = createStackRevision(stack, nextNumber + untrackedRevisions.length, {
    ...content,
    confinements: { ...content.confinements, ...Object.fromEntries(confinements) },
    docker_services: listDockerServices(liveServices),
    author,
    name: getReleaseName(request, history),
    commit: sanitizeCommit((rollbackTarget ?? request).commit),
    sources: sourcesToStore.sources,
    deployed_values: rollbackTarget
      ? findRestoredValues(history, rollbackTarget)
      : recordDeployedValues(view, request, content.services, variableUpdate),
    request_id: id,
    consents: listStepConsents(
      view,
      work.changed.map(({ spec }) => spec),
      dataQuestions,
      consent,
    ),
    upgrade_gate: gate && { ...gate, replaced_variables: listReplacedVariables(view, stack, variableUpdate) },
    skips_backup: request.skip_backup === true,
    restores,
    rollback_on_failure,
    timeout,
    rollback_within,
    routes_await: restores === 0 ? listServicesAwaitedByRoutes(view, work, history.at(-1)) : [],
    conversion: folders.length > 0 ? { folders, phase: 'copying', paused: [] } : null,
    logins: Object.fromEntries(
      work.changed.map(({ spec }) => [spec.name, getRegistryLogin(spec)] as const).filter(([, login]) => login),
    ),
  });
  /**
   * The revision with the versions of its project folders (uploaded folders that tasks mount). `lost_folders` are those
   * whose files no manager has any more.
   */
  const baseRevision = withFolders(snapshot, drafted, { target: rollbackTarget, lost: request.lost_folders });
  const last = history.at(-1);
  if (variableChanges.length === 0 && !isNeeded(snapshot, baseRevision, last)) {
    const changes = planDefinitionUpdate(view, history, untrackedRevisions[0], sourcesToStore, request);
    return { changes, isStored: false, requested: baseRevision };
  }
  checkObjectsExist(snapshot, baseRevision);
  checkConversion(view, baseRevision);
  checkRehearsal(request, baseRevision);
  checkAnswered([...dataQuestions, ...questions], consent);
  const automaticRollbackTarget = mayEndInRollback(baseRevision)
    ? findRollbackTarget([...history, ...untrackedRevisions, baseRevision])
    : undefined;
  // `former_logins` are the registry credentials that an automatic rollback would need. Inherit those of a deploy that
  // this one supersedes, since that deploy may already have removed a service with its credentials.
  const inherited =
    automaticRollbackTarget && automaticRollbackTarget === findRollbackTarget(history) ? last?.former_logins : {};
  const requested = withRemovalUndone(history, {
    ...withReadableConsents(view, baseRevision),
    former_logins: { ...collectLogins(automaticRollbackTarget, liveServices), ...inherited },
  });
  [...untrackedRevisions, requested].forEach(validateStackSize);
  const message = `revision ${requested.number} has taken over`;
  const superseded =
    last && isRevisionInProgress(last)
      ? [writeRevision('update', endRevision(snapshot, last, { state: 'superseded', message }))]
      : [];
  const created = [...untrackedRevisions, requested].map((revision) => writeRevision('create', revision));
  const changes = [
    ...orphaned.map((revision) => writeRevision('remove', revision)),
    ...superseded,
    ...variableChanges,
    ...created,
  ];
  return { changes: withDefinition(changes, sourcesToStore.newDefinition), isStored: true, requested };
}

function listDataQuestions(
  snapshot: StoreMoment,
  { remove_services, inactive_services }: DeployStackRequest,
  work: DeployWork,
  liveServices: readonly Service[],
): Question[] {
  const specs = work.changed.map(({ spec }) => spec);
  const named = new Set([...specs.map(({ name }) => name), ...remove_services, ...(inactive_services?.values ?? [])]);
  const orphans = liveServices.map(({ spec }) => spec.name).filter((name) => !named.has(name));
  return findDataRisks(snapshot, { specs, remove_services, orphans }).questions;
}

function checkRequest(request: DeployStackRequest, history: readonly StackRevision[]): void {
  const { stack, id, follows, restores, services, remove_services } = request;
  if (stack === '') throw swarmError('MISSING_FIELD', { field: 'stack', expected: 'the name of a stack' });
  if (id === '') throw swarmError('MISSING_FIELD', { field: 'id', expected: 'an id that no other request has' });
  checkNotNegative('timeout', request.timeout);
  validateRollbackWithin(request.rollback_within);
  if (request.rollback_within > 0 && !request.rollback_on_failure)
    throw fieldError('rollback_on_failure', 'false', 'true, since rollback_within is set');
  for (const names of [remove_services, services.map(({ spec }) => spec?.name ?? '')]) {
    const duplicate = names.find((name, index) => names.indexOf(name) !== index);
    if (duplicate !== undefined) throw fieldError('service', duplicate, 'each name only once');
  }
  const lastRequest = findLastRequestedRevision(history);
  if (lastRequest && lastRequest.request_id !== follows) {
    throw swarmError('DEPLOY_OVERTAKEN', {
      stack,
      number: lastRequest.number,
      by: lastRequest.author && ` by ${lastRequest.author}`,
    });
  }
  if (restores === 0) return;
  if (!history.some(({ number }) => number === restores))
    throw fieldError('restores', restores, 'a revision that is kept');
  if (request.set_variables.length > 0) throw fieldError('restores', restores, '0, since set_variables is set');
  if (request.rollback_on_failure)
    throw fieldError('rollback_on_failure', 'true', 'false: a rollback is not rolled back');
}

function checkRehearsal({ rehearse, skip_backup, restores }: DeployStackRequest, revision: StackRevision): void {
  const createError = (why: string): Error => swarmError('REHEARSAL_IMPOSSIBLE', { why });
  if (rehearse && skip_backup) throw createError('a rehearsal restores a new backup, so leave out --no-backup');
  if (rehearse && restores !== 0) throw createError('a rollback is not rehearsed');
  if (revision.upgrade_gate?.rehearses && revision.conversion)
    throw createError('no backup has the folders yet. First deploy with --convert-folders and the old images');
}

function getReleaseName({ name, restores }: DeployStackRequest, history: readonly StackRevision[]): string {
  const text = name || (history.find(({ number }) => number === restores)?.name ?? '');
  return truncateToBytes(text.replace(/[\p{Cc}\s]+/gu, ' ').trim(), limits.release_name_bytes_max);
}

/**
 * Returns the services that the deploy removes and changes. `keeps_replicas`: the service is autoscaled, so its replica
 * count stays. `forces`: its tasks restart even if it is unchanged. `run_skipped`: a restored job does not run again. A
 * `version` of 0 skips the check for concurrent changes.
 */
function planWork(
  view: StoreView,
  request: DeployStackRequest,
  liveServices: readonly Service[],
  variableUpdate?: VariableUpdate,
): DeployWork {
  const byName = new Map(liveServices.map((service) => [service.spec.name, service]));
  const removed = request.remove_services.flatMap((name) => byName.get(name) ?? []);
  for (const { spec } of removed) byName.delete(spec.name);
  const changed = request.services.map(({ spec: input, version, keeps_replicas, forces, run_skipped }) => {
    const parsedSpec = withServiceContext(input?.name ?? '', () =>
      withStoredIds(view, withUpdatedReferences(toValidatedSpec(input), variableUpdate)),
    );
    if (parsedSpec.labels[STACK_LABEL] !== request.stack) {
      throw fieldError(
        `label ${STACK_LABEL} of service ${parsedSpec.name}`,
        parsedSpec.labels[STACK_LABEL] ?? '',
        `"${request.stack}"`,
      );
    }
    const current = byName.get(parsedSpec.name) ?? null;
    const spec = current && version > 0 ? assertServiceVersion(current, version).current(parsedSpec) : parsedSpec;
    return { current, spec, keeps_replicas, forces, run_skipped: run_skipped && current !== null };
  });
  return { removed, changed };
}

/**
 * Whether the request needs a new revision. Even a request that changes no service may need one: to retry a failed
 * deploy, or to give a running deploy stricter rollback rules or another timeout. A `timeout` of 0 means no limit.
 */
function isNeeded(snapshot: StoreMoment, requested: StackRevision, last: StackRevision | undefined): boolean {
  if (requested.steps.some((step) => isChangingStep(snapshot, requested, step))) return true;
  if (listChangedFolders(snapshot.view, requested).length > 0) return true;
  if (!last || last.state === 'succeeded') return false;
  // The cause of the last failure may be gone. Only a new revision can succeed, and clear the problem in `swarm
  // status`.
  if (!isRevisionInProgress(last)) return true;
  const isStricter =
    (requested.rollback_on_failure && !last.rollback_on_failure) ||
    requested.rollback_within > last.rollback_within ||
    (requested.timeout > 0 && requested.timeout !== last.timeout);
  return isStricter || last.state === 'applying' || !isSameStack(last.services, requested.services);
}
