/**
 * Computes the operations that roll a stack back to one of its revisions. The removal of a stack is recorded as a
 * revision too. Its `removal.replicas` has the replica counts at that time, and `removal.target` is the number of the
 * revision that served until then. Jobs and migrations whose version has already run successfully are skipped, unless
 * they only copy assets. Pure.
 */
import { swarmError } from '../../lib/errors.js';
import { STACK_LABEL } from '../../model/labels.js';
import { listClusterNetworks } from '../../model/network/needs.js';
import { listKeptPolicyWarnings } from '../../model/revision/kept-policies.js';
import { hasVersionSucceeded, hasVersion, findRemovalAfter } from '../../model/revision/stack-history.js';
import { collectReferencedIds } from '../../model/revision/successors.js';
import { buildRollbackSpec } from '../../model/revision/version.js';
import { listSecretRefs } from '../../model/route/secrets.js';
import { isAssetJob } from '../../model/service/asset-jobs.js';
import { canSkipOnRollback } from '../../model/service/migration.js';
import { isOneOffJob, getServiceMode } from '../../model/service/mode.js';
import { sortForDeploy } from '../../model/stack/deploy-order.js';
import { parseVariableSecretName } from '../../model/variables/names.js';
import type { ObjectName } from '../../proto/gen/swarm/v1/ObjectName.js';
import { makeNetwork } from '../../proto/objects.js';
import type { Config, Network, Secret, Service, ServiceSpec, StackRevision } from '../../proto/types.js';
import type { DeployPlan, ServiceOperation } from './operations.js';
import { listRollbackWarnings } from './rollback-warnings.js';
import { planServiceChange, planServiceRemovals } from './services.js';

export interface RollbackInput {
  /** The revision to return to. */
  target: StackRevision;
  /** All stored revisions of the stack, oldest first. */
  revisions: readonly StackRevision[];
  /** All services of the cluster. */
  services: readonly Service[];
  networks: readonly Network[];
  secrets: readonly Secret[];
  configs: readonly Config[];
  /** The objects that were removed with the stack, and that the managers can create again. */
  recoverable?: readonly ObjectName[];
}

/**
 * Changes only services. Networks, secrets, configs and volumes stay, so that the rollback can be undone. Throws
 * REVISION_UNRESTORABLE with all reasons; the caller must then change nothing. A rollback keeps the services' current
 * policies, such as backup settings, and warns about that.
 */
export function planRollback(input: RollbackInput): DeployPlan {
  const { target, revisions, services, recoverable = [] } = input;
  const { stack, number } = target;
  const neededIds = collectReferencedIds(target.services);
  const objectsToRecreate = recoverable.filter(({ id }) => neededIds.has(id));
  const networks = [
    ...input.networks,
    ...objectsToRecreate.flatMap(({ kind, id, name }) =>
      kind === 'network' ? makeNetwork({ id, spec: { name } }) : [],
    ),
  ];
  const { replicas = {}, stopped = [] } = findRemovalAfter(revisions, number)?.removal ?? {};
  const byName = new Map(services.map((service) => [service.spec.name, service]));
  const pairs = target.services.map((spec) => ({ current: byName.get(spec.name) ?? null, spec }));
  const reasons = pairs.flatMap(({ current, spec }) =>
    listRollbackBlockers(current, spec, input).map((reason) => `\n  ${spec.name}: ${reason}`),
  );
  if (reasons.length > 0) throw swarmError('REVISION_UNRESTORABLE', { stack, number, reasons: reasons.join('') });
  const addedSinceTarget = services.filter(
    ({ spec }) => spec.labels[STACK_LABEL] === stack && !target.services.some(({ name }) => name === spec.name),
  );
  const restored = pairs.map(({ current, spec }) => ({
    current,
    spec: current ? buildRollbackSpec(spec, current.spec) : withReplicas(spec, replicas[spec.name]),
  }));
  const operations = [
    ...planServiceRemovals(addedSinceTarget),
    ...sortForDeploy(restored).map(({ current, spec }) => planServiceChange(current, spec, networks)),
  ];
  const liveSpecs = services.map(({ spec }) => spec);
  const skipped = target.services.filter(
    (spec) =>
      canSkipOnRollback(target.services, spec) &&
      !isAssetJob(target.services, spec) &&
      hasVersionSucceeded(spec, target, revisions),
  );
  return {
    stack,
    restores: number,
    ...(objectsToRecreate.length > 0 && { recovered: objectsToRecreate }),
    ...(stopped.length > 0 && { stopped }),
    skipped: skipped.map(({ name }) => name),
    warnings: [...listRollbackWarnings(target, revisions), ...listKeptPolicyWarnings(target.services, liveSpecs)],
    operations: operations.map((operation) => ({ ...operation, why: describeOutOfBandChange(operation, revisions) })),
  };
}

const withReplicas = (spec: ServiceSpec, replicas: number | undefined): ServiceSpec =>
  spec.mode.replicated && replicas !== undefined ? { ...spec, mode: { ...spec.mode, replicated: { replicas } } } : spec;

function listRollbackBlockers(current: Service | null, spec: ServiceSpec, input: RollbackInput): string[] {
  if (current && current.spec.labels[STACK_LABEL] !== input.target.stack)
    return ['a service outside the stack has this name now'];
  if (current && getServiceMode(current.spec) !== getServiceMode(spec))
    return [
      `it was ${getServiceMode(spec).replace('_', '-')}, and the mode of a service cannot change: remove it first`,
    ];
  if (current && hasVersion([current.spec], spec)) return [];
  return [...listMissingObjects(spec, input), ...(mayNeverHaveRun(spec, input) ? [UNFINISHED_JOB] : [])];
}

/** Compares ids: another object with the same name does not count, since it may have other content. */
function listMissingObjects(
  spec: ServiceSpec,
  { secrets, configs, networks, recoverable = [] }: RollbackInput,
): string[] {
  const { task_template: task } = spec;
  const isMissing = (stored: readonly { id: string }[], wantedId: string): boolean =>
    ![...stored, ...recoverable].some(({ id }) => id === wantedId);
  const usable = networks.filter(({ pending_delete }) => !pending_delete);
  return [
    // Skip the secrets that hold stored variables. They never appear in `secrets`, but exist as long as the revision
    // does.
    ...listSecretRefs(spec)
      .filter((ref) => !parseVariableSecretName(ref.secret_name))
      .flatMap((ref) => (isMissing(secrets, ref.secret_id) ? `secret ${ref.secret_name}` : [])),
    ...task.container_spec.configs.flatMap((ref) =>
      isMissing(configs, ref.config_id) ? `config ${ref.config_name}` : [],
    ),
    ...listClusterNetworks(task).flatMap(({ target }) => (isMissing(usable, target) ? `network ${target}` : [])),
  ].map((what) => `${what} has been removed`);
}

const UNFINISHED_JOB = 'no deploy has succeeded with this version of the job, and a rollback does not run it';

/**
 * Whether this version of a job may never have completed. A rollback to such a failed deploy would ship its code
 * without its migration.
 */
function mayNeverHaveRun(spec: ServiceSpec, { target, revisions }: RollbackInput): boolean {
  // Do not block the return to the revision that served until the stack was removed, since there may be no better one.
  // The rollback then runs the job.
  if (findRemovalAfter(revisions, target.number)?.removal?.target === target.number) return false;
  return isOneOffJob(spec) && !isAssetJob(target.services, spec) && !hasVersionSucceeded(spec, target, revisions);
}

/**
 * Returns a note if the operation also undoes a change that no revision has made: a manual change, `docker stack
 * deploy`, or an automatic update. Otherwise returns "".
 */
function describeOutOfBandChange(
  { action, name, current }: ServiceOperation,
  revisions: readonly StackRevision[],
): string {
  const latest = revisions.at(-1);
  if (!latest || action === 'unchanged') return '';
  // Compare with all revisions since the last successful one, because a deploy that has not succeeded may have left a
  // service as it was before.
  const lastSuccessIndex = revisions.findLastIndex(({ state }) => state === 'succeeded');
  const candidates = revisions.slice(Math.max(lastSuccessIndex, 0));
  const hasService = ({ services }: StackRevision): boolean => services.some((spec) => spec.name === name);
  const isExpected = candidates.some((revision) =>
    current ? hasVersion(revision.services, current.spec) : !hasService(revision),
  );
  if (isExpected) return '';
  const what = !current ? 'removed' : candidates.some(hasService) ? 'changed' : 'created';
  return `${what} since revision ${latest.number}, and not by "swarm stack deploy"`;
}
