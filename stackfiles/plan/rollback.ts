/**
 * Computes the operations that roll a stack back to one of its revisions. Jobs and migrations whose version has already
 * run successfully are skipped. Pure.
 */
import { swarmError } from '../../lib/errors.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { STACK_LABEL } from '../../model/labels.js';
import { storedNetworks } from '../../model/network/needs.js';
import { keptPolicyWarnings } from '../../model/revision/kept-policies.js';
import { hasProvedItself, hasVersion, removalAfter } from '../../model/revision/stack-history.js';
import { objectIdsOf } from '../../model/revision/successors.js';
import { restoredSpec } from '../../model/revision/version.js';
import { secretsOf } from '../../model/route/secrets.js';
import { isSkippable } from '../../model/service/migration.js';
import { isOneOffJob, modeOf } from '../../model/service/mode.js';
import { inDeployOrder } from '../../model/stack/deploy-order.js';
import { valueNameOf } from '../../model/variables/names.js';
import type { ObjectName } from '../../proto/gen/swarm/v1/ObjectName.js';
import { makeNetwork } from '../../proto/objects.js';
import type { Config, Network, Secret, Service, ServiceSpec, StackRevision } from '../../proto/types.js';
import type { Plan, ServiceOperation } from './operations.js';
import { rollbackWarnings, staleVolumeWarnings } from './rollback-warnings.js';
import { changeTo, removal } from './services.js';

export interface RollbackInput {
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
  /** The feature level of the cluster. */
  level?: number;
}

/**
 * Changes only services. Networks, secrets, configs and volumes stay, so that the rollback can be undone. Throws
 * REVISION_UNRESTORABLE with all reasons; the caller must then change nothing.
 */
export function planRollback(input: RollbackInput): Plan {
  const { target, revisions, services, recoverable = [], level = FEATURE_LEVEL } = input;
  const { stack, number } = target;
  const needed = objectIdsOf(target.services);
  const recovered = recoverable.filter(({ id }) => needed.has(id));
  const networks = [
    ...input.networks,
    ...recovered.flatMap(({ kind, id, name }) => (kind === 'network' ? makeNetwork({ id, spec: { name } }) : [])),
  ];
  const { replicas = {}, target: served } = removalAfter(revisions, number)?.removal ?? {};
  const byName = new Map(services.map((service) => [service.spec.name, service]));
  const pairs = target.services.map((spec) => ({ current: byName.get(spec.name) ?? null, spec }));
  const reasons = pairs.flatMap(({ current, spec }) =>
    obstacles(current, spec, input).map((why) => `\n  ${spec.name}: ${why}`),
  );
  if (reasons.length > 0) throw swarmError('REVISION_UNRESTORABLE', { stack, number, reasons: reasons.join('') });
  const added = services.filter(
    ({ spec }) => spec.labels[STACK_LABEL] === stack && !target.services.some(({ name }) => name === spec.name),
  );
  const restored = pairs.map(({ current, spec }) => ({
    current,
    spec: current ? restoredSpec(spec, current.spec) : scaled(spec, replicas[spec.name]),
  }));
  const operations = [
    ...removal(added),
    ...inDeployOrder(restored).map(({ current, spec }) => changeTo(current, spec, networks)),
  ];
  const live = services.map(({ spec }) => spec);
  const skipped = target.services.filter(
    (spec) => isSkippable(target.services, spec, level) && hasProvedItself(spec, target, revisions),
  );
  const stale = skipped.filter((spec) => (byName.has(spec.name) ? !hasVersion(live, spec) : served !== number));
  return {
    stack,
    restores: number,
    ...(recovered.length > 0 && { recovered }),
    skipped: skipped.map(({ name }) => name),
    warnings: [
      ...rollbackWarnings(target, revisions),
      ...keptPolicyWarnings(target.services, live),
      ...stale.flatMap((spec) => staleVolumeWarnings(spec, target)),
    ],
    operations: operations.map((operation) => ({ ...operation, why: otherChange(operation, revisions) })),
  };
}

const scaled = (spec: ServiceSpec, replicas: number | undefined): ServiceSpec =>
  spec.mode.replicated && replicas !== undefined ? { ...spec, mode: { ...spec.mode, replicated: { replicas } } } : spec;

function obstacles(current: Service | null, spec: ServiceSpec, input: RollbackInput): string[] {
  if (current && current.spec.labels[STACK_LABEL] !== input.target.stack)
    return ['a service outside the stack has this name now'];
  if (current && modeOf(current.spec) !== modeOf(spec))
    return [`it was ${modeOf(spec).replace('_', '-')}, and the mode of a service cannot change: remove it first`];
  if (current && hasVersion([current.spec], spec)) return [];
  return [...missingObjects(spec, input), ...(mayNeverHaveRun(spec, input) ? [UNFINISHED_JOB] : [])];
}

/** Compares ids: another object with the same name does not count, since it may have other content. */
function missingObjects(spec: ServiceSpec, { secrets, configs, networks, recoverable = [] }: RollbackInput): string[] {
  const { task_template: task } = spec;
  const lacks = (stored: readonly { id: string }[], wanted: string): boolean =>
    ![...stored, ...recoverable].some(({ id }) => id === wanted);
  const usable = networks.filter(({ pending_delete }) => !pending_delete);
  return [
    // The secrets that hold stored variables are never listed, and exist as long as the revision does.
    ...secretsOf(spec)
      .filter((ref) => !valueNameOf(ref.secret_name))
      .flatMap((ref) => (lacks(secrets, ref.secret_id) ? `secret ${ref.secret_name}` : [])),
    ...task.container_spec.configs.flatMap((ref) => (lacks(configs, ref.config_id) ? `config ${ref.config_name}` : [])),
    ...storedNetworks(task).flatMap(({ target }) => (lacks(usable, target) ? `network ${target}` : [])),
  ].map((what) => `${what} has been removed`);
}

const UNFINISHED_JOB = 'no deploy has succeeded with this version of the job, and a rollback does not run it';

/**
 * Whether this version of a job may never have completed. A rollback to such a failed deploy would ship its code
 * without its migration.
 */
function mayNeverHaveRun(spec: ServiceSpec, { target, revisions }: RollbackInput): boolean {
  // A removed stack may have no better revision to return to. The job is then run.
  if (removalAfter(revisions, target.number)?.removal?.target === target.number) return false;
  return isOneOffJob(spec) && !hasProvedItself(spec, target, revisions);
}

/**
 * Returns a note if the operation also undoes a change that no revision has made: a manual change, `docker stack
 * deploy`, or an automatic update. Otherwise returns "".
 */
function otherChange({ action, name, current }: ServiceOperation, revisions: readonly StackRevision[]): string {
  const last = revisions.at(-1);
  if (!last || action === 'unchanged') return '';
  // A deploy that has not succeeded may have left a service as it was before.
  const since = revisions.findLastIndex(({ state }) => state === 'succeeded');
  const possible = revisions.slice(Math.max(since, 0));
  const has = ({ services }: StackRevision): boolean => services.some((spec) => spec.name === name);
  const isExpected = possible.some((revision) =>
    current ? hasVersion(revision.services, current.spec) : !has(revision),
  );
  if (isExpected) return '';
  const what = !current ? 'removed' : possible.some(has) ? 'changed' : 'created';
  return `${what} since revision ${last.number}, and not by "swarm stack deploy"`;
}
