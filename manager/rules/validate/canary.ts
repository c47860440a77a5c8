/** Validates the canary settings of a service. */
import { limits } from '../../../lib/limits.js';
import { isMeshPort, getPublishedPorts } from '../../../model/network/needs.js';
import { listRoutePorts } from '../../../model/route/ports.js';
import { listLocalVolumes } from '../../../model/service/local-volumes.js';
import { isJob } from '../../../model/service/mode.js';
import { isTraefikRoutingToTasks } from '../../../model/service/traefik.js';
import type { Canary, ServiceSpec } from '../../../proto/types.js';
import { checkNotNegative, fieldError, specError } from './errors.js';

export function checkCanary(spec: ServiceSpec): void {
  const { canary } = spec;
  if (!canary) return;
  if (isJob(spec)) throw specError('a job cannot have canaries: it has no running version to keep');
  if (spec.mode.global) throw specError('a global service cannot have canaries: only replicated services can');
  if (canary.tasks > limits.service_tasks_max)
    throw fieldError('canary tasks', canary.tasks, `all, or a number from 1 to ${limits.service_tasks_max}`);
  checkNotNegative('canary promote', canary.promote_after);
  checkTraffic(spec, canary);
  checkCanRunBesideOldTask(spec);
}

/**
 * `traffic` is the percentage of HTTP requests that the canaries get. If it is undefined, a canary counts as one task
 * among the others.
 */
function checkTraffic(spec: ServiceSpec, { traffic }: Canary): void {
  if (traffic === undefined) return;
  if (traffic > 99) throw fieldError('canary traffic', `${traffic}%`, '0% to 99%');
  if (traffic > 0 && listRoutePorts(spec).length === 0) {
    const reason = 'a virtual IP or a published port counts a canary as one task among the others, or not at all';
    throw specError(
      `canary traffic ${traffic}% needs a route: ${reason}. Add a route, or set the traffic to 0 or no value`,
    );
  }
  if (traffic === 0 && isTraefikRoutingToTasks(spec.labels)) {
    const remedy = 'Add the label traefik.swarm.lbswarm=true, so that it uses the virtual IP';
    throw specError(`canaries with traffic 0 would get requests from Traefik, which connects to all tasks. ${remedy}`);
  }
}

/** A canary is a second task in its slot, and may be placed on the same node as the old task. */
function checkCanRunBesideOldTask(spec: ServiceSpec): void {
  const createError = (reason: string, remedy: string): Error =>
    specError(`a canary cannot run beside the old task, since ${reason}. ${remedy}, or use no canaries`);
  const port = getPublishedPorts(spec).find((one) => !isMeshPort(one));
  if (port) throw createError(`port ${port.target_port} is published in host mode`, 'Publish it in ingress mode');
  const localVolumeNames = listLocalVolumes(spec.task_template);
  const writableMount = spec.task_template.container_spec.mounts.find(
    ({ type, source, read_only }) => type === 'volume' && localVolumeNames.includes(source) && !read_only,
  );
  if (writableMount)
    throw createError(`both would write to the local volume ${writableMount.source}`, 'Mount it read-only');
}
