/**
 * Validates a service's readiness check (`x-ready`), whose failure keeps traffic away from a task without replacing it.
 * If the check names no port, the candidates are the service's published ports and the ports of its HTTP routes.
 */
import { getPublishedPorts } from '../../../model/network/needs.js';
import { listRoutePorts } from '../../../model/route/ports.js';
import { isJob } from '../../../model/service/mode.js';
import { findReadyCheckProblem, listCandidatePorts } from '../../../model/service/ready-check.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { specError } from './errors.js';

export function checkReadinessCheck(spec: ServiceSpec): void {
  const { ready, networks } = spec.task_template;
  if (!ready) return;
  const hasNetwork = networks.every(({ target }) => target !== 'none');
  const ports = listCandidatePorts(getPublishedPorts(spec), listRoutePorts(spec));
  const reason = findReadyCheckProblem(ready, { ports, isJob: isJob(spec), hasNetwork });
  if (reason !== undefined) throw specError(`readiness check (x-ready, --ready-…): ${reason}`);
}
