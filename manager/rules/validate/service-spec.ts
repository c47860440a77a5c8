import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { withoutDigest } from '../../../model/image/reference.js';
import { parseConstraint } from '../../../model/service/constraint.js';
import { isJob } from '../../../model/service/mode.js';
import { computeNextScheduledTime } from '../../../model/service/schedule.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { getCodec } from '../../../proto/messages.js';
import type { Placement, RestartPolicy, ServiceSpec, UpdateConfig } from '../../../proto/types.js';
import { checkCanary } from './canary.js';
import { checkContainer } from './container.js';
import { checkNetworkAttachments } from './attachments.js';
import { checkDependencies } from './dependencies.js';
import { checkEndpoint } from './endpoint.js';
import { checkLabels } from './labels.js';
import { checkMode } from './mode.js';
import { checkNetworkOwner } from './pods.js';
import { checkCount, isDottedName, checkKnownEnum, specError } from './errors.js';
import { checkQuorum } from './quorum.js';
import { checkReadinessCheck } from './ready.js';
import { checkReferences } from './references.js';
import { checkResourceRequirements } from './resources.js';
import { checkRoutes } from './routes.js';
import { checkStandby } from './standby.js';
import { checkVolumePolicies } from './volumes.js';

const specCodec = getCodec<ServiceSpecInput, ServiceSpec>('ServiceSpec');

/**
 * Throws for the first part of a service's specification that no node could run, or that must be a mistake. Where
 * swarmkit rejects the same input, the message is swarmkit's.
 */
export function validateServiceSpec(spec: ServiceSpec): void {
  validateSpecWithoutReferences(spec);
  checkReferences(spec.task_template.container_spec);
}

/**
 * Like `validateServiceSpec`, but skips the references to secrets and configs, which may not be stored yet.
 *
 * Beyond Docker's settings, it checks canaries, quorum groups, HTTP routes, the service whose network namespace this
 * one shares (its network owner), and PostgreSQL standbys.
 */
export function validateSpecWithoutReferences(spec: ServiceSpec): void {
  checkName(spec.name);
  checkLabels(spec.labels);
  const task = spec.task_template;
  checkContainer(task.container_spec);
  checkResourceRequirements(task.resources);
  checkPlacement(task.placement);
  checkRestartPolicy(task.restart_policy);
  checkMode(spec);
  checkAutoUpdate(spec);
  checkCanary(spec);
  checkQuorum(spec);
  checkUpdateConfig('update', spec.update_config);
  checkUpdateConfig('rollback', spec.rollback_config);
  checkEndpoint(spec);
  checkRoutes(spec);
  checkNetworkAttachments(spec);
  checkNetworkOwner(spec);
  checkReadinessCheck(spec);
  checkDependencies(spec);
  checkVolumePolicies(spec);
  checkStandby(spec);
  checkKnownEnum('rebalance', spec.rebalance);
  checkSize(spec);
}

/** An upper bound: the protobuf encoding has at most this many bytes for each character of the JSON form. */
const BYTES_PER_CHARACTER = 3;

function checkSize(spec: ServiceSpec): void {
  // Avoids encoding small specifications.
  if (BYTES_PER_CHARACTER * JSON.stringify(spec).length <= limits.service_spec_bytes_max) return;
  const bytes = specCodec.encode(spec).length;
  const limit = limits.service_spec_bytes_max;
  if (bytes > limit)
    throw swarmError('LIMIT_REACHED', { what: `the size of the specification (${bytes} bytes)`, limit });
}

function checkName(name: string): void {
  if (name === '') throw specError('meta: name must be provided');
  if (name.length > limits.name_length_max) {
    throw specError(
      `name must be ${limits.name_length_max} characters or fewer: ${name.slice(0, 2 * limits.name_length_max)}`,
    );
  }
  if (!isDottedName(name)) throw specError(`name must be valid as a DNS name component: ${name}`);
}

function checkPlacement(placement: Placement | null): void {
  if (!placement) return;
  checkCount('placement constraints', placement.constraints, limits.constraints_max);
  checkCount('placement preferences', placement.preferences, limits.preferences_max);
  for (const constraint of placement.constraints) parseConstraint(constraint);
}

/**
 * Checks auto-update, which looks for a newer image on a schedule. Throws if the schedule is invalid, if a newer image
 * could never arrive, or if each new image would run a job again.
 */
function checkAutoUpdate(spec: ServiceSpec): void {
  if (spec.auto_update === '') return;
  computeNextScheduledTime(spec.auto_update, 0);
  const { image, never_pull } = spec.task_template.container_spec;
  if (never_pull) throw specError('auto-update needs a registry: nodes never pull the image of this service');
  if (withoutDigest(image) !== image && !/:[^/]+$/.test(withoutDigest(image))) {
    const why = `${image} is always the same. To keep it, use "swarm service update --auto-update '' ${spec.name}"`;
    throw specError(`auto-update needs an image with a tag, such as nginx:1.27: ${why}`);
  }
  if (isJob(spec) && spec.schedule === '')
    throw specError('auto-update would run this job again for each new image: give the job a schedule');
}

function checkRestartPolicy(policy: RestartPolicy | null): void {
  if (!policy) return;
  checkKnownEnum('restart condition', policy.condition);
  if ((policy.delay ?? 0) < 0) throw specError('TaskSpec: restart-delay cannot be negative');
  if ((policy.window ?? 0) < 0) throw specError('TaskSpec: restart-window cannot be negative');
}

function checkUpdateConfig(configName: 'update' | 'rollback', config: UpdateConfig | null): void {
  if (!config) return;
  checkKnownEnum(`${configName} order`, config.order);
  checkKnownEnum(`${configName} failure action`, config.failure_action);
  if (config.delay < 0) throw specError(`TaskSpec: ${configName}-delay cannot be negative`);
  if (config.monitor < 0) throw specError(`TaskSpec: ${configName}-monitor cannot be negative`);
  if (!(config.max_failure_ratio >= 0 && config.max_failure_ratio <= 1)) {
    throw specError(`TaskSpec: ${configName}-maxfailureratio cannot be less than 0 or bigger than 1`);
  }
}
