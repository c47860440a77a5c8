/**
 * Validates the canary settings of a service. A canary is a task of the new version that runs beside the old tasks
 * until it is promoted.
 */
import { limits } from '../../../lib/limits.js';
import { isMeshPort, portsOf } from '../../../model/network/needs.js';
import { routePortsOf } from '../../../model/route/ports.js';
import { localVolumes } from '../../../model/service/local-volumes.js';
import { isJob } from '../../../model/service/mode.js';
import { isFoundByTasks } from '../../../model/service/traefik.js';
import type { Canary, ServiceSpec } from '../../../proto/types.js';
import { atLeastZero, invalid, problem } from './problem.js';

export function checkCanary(spec: ServiceSpec): void {
  const { canary } = spec;
  if (!canary) return;
  if (isJob(spec)) throw problem('a job cannot have canaries: it has no running version to keep');
  if (spec.mode.global) throw problem('a global service cannot have canaries: only replicated services can');
  if (canary.tasks > limits.service_tasks_max)
    throw invalid('canary tasks', canary.tasks, `all, or a number from 1 to ${limits.service_tasks_max}`);
  atLeastZero('canary promote', canary.promote_after);
  checkTraffic(spec, canary);
  checkRunsBeside(spec);
}

function checkTraffic(spec: ServiceSpec, { traffic }: Canary): void {
  if (traffic === undefined) return;
  if (traffic > 99) throw invalid('canary traffic', `${traffic}%`, '0% to 99%');
  if (traffic > 0 && routePortsOf(spec).length === 0) {
    const why = 'a virtual IP or a published port counts a canary as one task among the others, or not at all';
    throw problem(`canary traffic ${traffic}% needs a route: ${why}. Add a route, or set the traffic to 0 or no value`);
  }
  if (traffic === 0 && isFoundByTasks(spec.labels)) {
    const way = 'Add the label traefik.swarm.lbswarm=true, so that it uses the virtual IP';
    throw problem(`canaries with traffic 0 would get requests from Traefik, which connects to all tasks. ${way}`);
  }
}

/** A canary is a second task in its slot, and may be placed on the same node as the old task. */
function checkRunsBeside(spec: ServiceSpec): void {
  const refusal = (why: string, way: string): Error =>
    problem(`a canary cannot run beside the old task, since ${why}. ${way}, or use no canaries`);
  const port = portsOf(spec).find((one) => !isMeshPort(one));
  if (port) throw refusal(`port ${port.target_port} is published in host mode`, 'Publish it in ingress mode');
  const local = localVolumes(spec.task_template);
  const written = spec.task_template.container_spec.mounts.find(
    ({ type, source, read_only }) => type === 'volume' && local.includes(source) && !read_only,
  );
  if (written) throw refusal(`both would write to the local volume ${written.source}`, 'Mount it read-only');
}
