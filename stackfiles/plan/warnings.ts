/**
 * Warnings that only the plan of a stack deploy can give. The general warnings about services are in
 * model/warnings/rules.ts.
 */
import { listNetworkOptionWarnings } from '../../model/network/options.js';
import { listSecretRefs } from '../../model/route/secrets.js';
import { joinsStoppedStack, describeStoppedServices } from '../../model/service/stopped.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { Service } from '../../proto/types.js';
import { STACK_LABEL } from '../convert/convert.js';
import type { NetworkOperation, PlanOperation, DeployPlan } from './operations.js';
import { isVersionName } from '../../model/stack/payload-versions.js';
import { getBaseName, getObjectVersion } from './objects.js';

/** `services`: all current services of the cluster. */
export function listPlanWarnings(plan: DeployPlan, services: readonly Service[]): Warning[] {
  const { operations } = plan;
  const aboutNetworks = operations.flatMap((operation) =>
    operation.kind === 'network' ? listNetworkOperationWarnings(operation) : [],
  );
  const aboutVersions = operations.flatMap((operation) => listOldVersionWarnings(operation, services));
  return [...(plan.warnings ?? []), ...listStoppedWarnings(plan, services), ...aboutNetworks, ...aboutVersions];
}

/**
 * Warns that the deploy does not start services that a user has stopped. A new service counts as stopped if its stack
 * is.
 */
export function listStoppedWarnings(plan: DeployPlan, services: readonly Service[]): Warning[] {
  const { stack, operations } = plan;
  const wanted = operations.flatMap((operation) => (operation.kind === 'service' && operation.spec ? [operation] : []));
  const stopped = wanted.filter(
    ({ name, current, spec }) =>
      current?.stopped ?? (plan.stopped?.includes(name) || joinsStoppedStack(spec, services)),
  );
  if (stopped.length === 0) return [];
  const note =
    stopped.length === wanted.length
      ? `stack ${stack} is stopped. Use "swarm stack start ${stack}" to start it`
      : describeStoppedServices(stopped.map(({ name }) => name));
  return [createWarning('services_stopped', `${note}. A deploy only stores the changes`)];
}

/**
 * Warns about services outside the stack that use an earlier version of a secret or config. Changed content becomes a
 * new version (`NAME.v2`), and this deploy does not update those services.
 */
function listOldVersionWarnings(operation: PlanOperation, services: readonly Service[]): Warning[] {
  const { kind, name, current, spec } = operation;
  if ((kind !== 'secret' && kind !== 'config') || !spec) return [];
  if (current && getObjectVersion(current) === getObjectVersion({ spec })) return [];
  const baseName = getBaseName({ spec });
  const consumers = services.filter(({ spec: consumer }) => {
    const { configs } = consumer.task_template.container_spec;
    const names =
      kind === 'secret'
        ? listSecretRefs(consumer).map((ref) => ref.secret_name)
        : configs.map((ref) => ref.config_name);
    const isOutsideStack = consumer.labels[STACK_LABEL] !== spec.labels[STACK_LABEL];
    return isOutsideStack && names.some((usedName) => usedName !== name && isVersionName(usedName, baseName));
  });
  return consumers.map(({ spec: { name: consumer, labels } }) => {
    const stack = labels[STACK_LABEL];
    const next = stack === undefined ? 'you update it' : `you deploy stack ${stack}`;
    return createWarning(
      'consumer_keeps_version',
      `${consumer}: it keeps its version of ${kind} ${baseName} until ${next}`,
    );
  });
}

const formatValue = (value: unknown): string => (value === null ? 'none' : JSON.stringify(value));

/** An existing network is never changed. `kept`: the fields in which it differs from the file. */
function listNetworkOperationWarnings({ name, action, spec, kept }: NetworkOperation): Warning[] {
  if (action === 'create') return listNetworkOptionWarnings(name, { driver: spec.driver_config?.options ?? {} });
  if (kept.length === 0) return [];
  const fields = kept.map(
    ({ field, old, new: value }) => `${field} (${formatValue(old)}, in the file ${formatValue(value)})`,
  );
  return [
    createWarning(
      'network_stays_unchanged',
      `network ${name} already exists with different ${fields.join(', ')}: it stays unchanged until you remove it`,
    ),
  ];
}
